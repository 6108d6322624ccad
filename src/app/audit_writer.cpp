#include "audit_writer.hpp"

#include <chrono>
#include <deque>
#include <utility>

#include "audit_files.hpp"
#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/disk/threads.hpp"
#include "jackdaw/net/log.hpp"

namespace jackdaw::app {
namespace {

using audit_clock = std::chrono::steady_clock;

constexpr std::size_t audit_queue_bytes = 16 << 20;
constexpr auto audit_write_period = std::chrono::milliseconds(100);
constexpr auto audit_sync_period = std::chrono::seconds(1);
constexpr auto audit_rate_period = std::chrono::minutes(1);
constexpr auto audit_stop_timeout = std::chrono::seconds(5);
// In the order of audit::series.
constexpr std::string_view audit_series_names[] = {audit::changes_log_name, "activity", "attempts"};

timestamp_ms audit_time() { return {to_ms(std::chrono::system_clock::now().time_since_epoch())}; }

audit::record lifecycle_record(std::string_view operation, timestamp_ms time) {
  return {.kind = audit::record_kind::lifecycle,
          .time = time,
          .operation = std::string(operation),
          .result = operation == audit::unclean_stop_operation ? audit::outcome::failed : audit::outcome::success};
}

// Whether a period has passed since `last`, which then becomes the current time.
bool has_elapsed(audit_clock::time_point& last, duration period) {
  const auto now = audit_clock::now();
  if (now - last < period) return false;
  last = now;
  return true;
}

}  // namespace

struct audit_writer::output {
  audit::series which;
  audit_files files;
  std::deque<audit::record> batch{};  // kept until it is written, while new records wait in the queue
  std::uint64_t published = 0;
  bool is_failing = false;
};

std::shared_ptr<audit_writer> audit_writer::create(const broker_config& config) {
  return setting<bool>(config, "jackdaw.audit.enable") ? std::make_shared<audit_writer>(config) : nullptr;
}

audit_writer::audit_writer(const broker_config& config)
    : node_(config.node_id),
      directory_(setting<std::string>(config, "jackdaw.audit.dir")),
      max_bytes_(static_cast<std::uint64_t>(setting<std::int64_t>(config, "jackdaw.audit.max.bytes"))),
      interval_(duration_of_ms(setting<std::int64_t>(config, "jackdaw.audit.interval.ms"))),
      queue_(audit_queue_bytes) {
  for (const auto name : audit_series_names) extents_.push_back({.name = name});
}

void audit_writer::start(const std::string& metadata_directory, const std::string& cluster_id) {
  if (directory_.empty()) directory_ = metadata_directory + "/audit";
  net::server_log().info("Audit log enabled (directory={})", directory_);
  thread_ = disk::start_essential_thread("the audit log", [this, cluster_id, now = audit_time()] {
    disk::configure_thread("audit", 0);
    run(cluster_id, now);
  });
}

audit_writer::~audit_writer() {
  stop();
  if (thread_.joinable()) thread_.join();
}

bool audit_writer::stop() {
  if (!thread_.joinable()) return true;
  std::unique_lock lock(mutex_);
  is_stopping_ = true;
  changed_.notify_all();
  const bool has_finished = changed_.wait_for(lock, audit_stop_timeout, [this] { return is_finished_; });
  is_finished_ = true;
  lock.unlock();
  if (has_finished) return true;
  net::server_log().error("Audit log write timed out during shutdown: records may be lost (directory={})", directory_);
  return false;
}

void audit_writer::submit(audit::record entry) {
  const std::lock_guard lock(mutex_);
  queue_.push(std::move(entry));
}

audit::sink_statistics audit_writer::statistics() const noexcept {
  const std::lock_guard lock(mutex_);
  auto all = queue_.statistics();
  all.written = written_;
  all.write_errors = write_errors_;
  return all;
}

std::vector<audit::series_extent> audit_writer::extents() const {
  const std::lock_guard lock(mutex_);
  return extents_;
}

audit_writer::output audit_writer::output_of(audit::series which, const std::string& cluster_id,
                                             std::uint64_t max_bytes) const {
  const std::string name(audit_series_names[static_cast<std::size_t>(which)]);
  return {which, audit_files(directory_, {cluster_id, node_, name}, max_bytes)};
}

// The thread polls, so that submit() needs no system call and each write has a batch of records.
void audit_writer::run(const std::string& cluster_id, timestamp_ms started_at) {
  auto changes = output_of(audit::series::changes, cluster_id, max_bytes_ / 4);
  auto activity = output_of(audit::series::activity, cluster_id, max_bytes_ / 4 * 3);
  auto attempts = output_of(audit::series::attempts, cluster_id, max_bytes_ / 4);
  const auto write = [&](output& out, bool must_sync) {
    // Activity has the space that changes do not use yet, so an upgrade from 0.3.0 deletes no files.
    activity.files.share_limit(changes.files.size_bytes());
    write_series(out, must_sync);
  };
  for (auto* out : {&changes, &activity}) out->batch.push_back(lifecycle_record(audit::start_operation, started_at));
  auto synced_at = audit_clock::now();
  auto reported_at = synced_at;
  auto reset_at = synced_at;
  for (bool is_last = false; !is_last;) {
    const bool must_sync = has_elapsed(synced_at, audit_sync_period);
    for (auto* out : {&changes, &activity, &attempts}) {
      if (must_sync || !out->is_failing) write(*out, must_sync);
      if (must_sync) publish_extent(*out);
    }
    std::unique_lock lock(mutex_);
    is_last = changed_.wait_for(lock, audit_write_period, [this] { return is_stopping_; });
    if (is_last || has_elapsed(reported_at, interval_)) queue_.report_suppressed();
    if (has_elapsed(reset_at, audit_rate_period)) queue_.reset_rate_limits();
  }
  // After a failure, the first pass writes the old batch and the second one writes the queue.
  for (auto* out : {&changes, &attempts, &activity, &changes, &attempts, &activity}) write(*out, true);
  // Without a stop record, the next startup reports that records may be missing.
  if (!changes.is_failing && !attempts.is_failing && !activity.is_failing) {
    for (auto* out : {&changes, &activity}) {
      out->batch.push_back(lifecycle_record(audit::stop_operation, audit_time()));
      write(*out, true);
    }
  }
  const std::lock_guard lock(mutex_);
  is_finished_ = true;
  changed_.notify_all();
}

void audit_writer::write_series(output& out, bool must_sync) {
  if (!out.files.is_recovered()) {
    if (const auto recovered = out.files.recover(); !recovered) return publish(out, recovered);
    if (out.which != audit::series::attempts && out.files.was_interrupted())
      out.batch.push_front(lifecycle_record(audit::unclean_stop_operation, out.batch.front().time));
  }
  if (out.batch.empty()) {
    const std::lock_guard lock(mutex_);
    if (!queue_.empty()) out.batch = queue_.take(out.which);
  }
  auto outcome = out.files.write(out.batch);
  if (outcome && must_sync) outcome = out.files.sync();
  publish(out, outcome);
}

void audit_writer::publish_extent(const output& out) {
  const auto index = static_cast<std::size_t>(out.which);
  auto extent = out.files.read_extent();
  extent.name = audit_series_names[index];
  const std::lock_guard lock(mutex_);
  extents_[index] = extent;
}

void audit_writer::publish(output& out, const result<void>& outcome) {
  const bool is_failing = !outcome;
  const bool has_changed = std::exchange(out.is_failing, is_failing) != is_failing;
  const std::lock_guard lock(mutex_);
  written_ += out.files.written() - std::exchange(out.published, out.files.written());
  if (is_failing) ++write_errors_;
  // After stop() has timed out, the loggers may no longer exist.
  if (!has_changed || is_finished_) return;
  if (outcome) return net::server_log().info("Audit log write succeeded again (directory={})", directory_);
  net::server_log().error("Audit log write failed: {}. The node retries, and drops records when its queue is full",
                          outcome.error().detail);
}

}  // namespace jackdaw::app
