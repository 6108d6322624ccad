#include "directory_scrub.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <set>
#include <utility>

#include "directory_watch.hpp"
#include "entry/shard_calls.hpp"
#include "jackdaw/base/config_lookup.hpp"
#include "partitions/storage/log_scrub.hpp"
#include "partitions/topic_settings.hpp"

namespace jackdaw::broker {
namespace {

// 0 if the scrub of this directory must stop.
std::int64_t scrub_rate(const shard_state& s, std::size_t directory) {
  if (!s.is_in_service || s.partitions.is_closed() || s.storage().is_failed(directory)) return 0;
  return setting<std::int64_t>(config_scope::broker, "jackdaw.scrub.bytes.per.second",
                               layers_for_broker(*s.image, s.config()));
}

// One run of a pass, until it is complete or has to stop.
class directory_scrub {
 public:
  directory_scrub(shard_state& control_shard, std::size_t directory)
      : shard_(control_shard), directory_(directory), status_(control_shard.scrubs[directory]) {}

  task<> run() {
    const auto data = shard_.server().storage;
    const auto load = [&] { return log::load_scrub_progress(data->disk(), data->directory_path(directory_)); };
    const bool is_listed = co_await list_logs();
    if (!is_listed || logs_.empty()) co_return;
    if (!status_.progress) status_.progress = co_await on_worker(shard_, work_class::upkeep, load);
    auto& progress = *status_.progress;
    if (!progress.is_due(shard_.now.wall)) co_return;
    if (!progress.log) progress.started = shard_.now.wall;
    for (auto at = progress.log ? logs_.lower_bound(*progress.log) : logs_.begin(); at != logs_.end(); ++at) {
      if (std::exchange(progress.log, *at) != *at) progress.cursor = {};
      const bool is_complete = co_await verify_log();
      if (!is_complete) co_return;
    }
    progress = {.started = progress.started, .completed = shard_.now.wall};
    co_await save();
  }

 private:
  static constexpr duration saved_every = std::chrono::minutes(1);
  static constexpr duration retry_backoff = std::chrono::seconds(1);
  static constexpr int retries_max = 60;
  static constexpr duration rate_read_every = std::chrono::seconds(10);

  // False if a shard is stalled or closed.
  task<bool> list_logs() {
    for (const auto& [name, found] : shard_.storage().found()) {
      const bool had_records = found.recovery_point.value > found.log_start_offset.value;
      if (found.directory == directory_ && had_records) logs_.insert(name);  // it may not be open yet
    }
    const auto list = [directory = directory_](shard_state& s) { return logs_to_scrub(s.partitions, directory); };
    for (std::uint32_t i = 0; i < shard_.shard_count(); ++i) {
      const shard_id owner{i};
      if (!shard_.monitor().needs(owner).open_logs) continue;
      const auto response = co_await unless_stalled(shard_, owner, list);
      if (!response || !*response) co_return false;
      logs_.insert((*response)->begin(), (*response)->end());
    }
    co_return true;
  }

  // False if the scrub must stop. A log that stays busy waits for the next pass.
  task<bool> verify_log() {
    for (int retries = 0; retries < retries_max;) {
      const auto rate = co_await wait_for_rate();
      if (rate == 0) co_return false;
      const auto found = co_await run_step(log::scrub_step_bytes(rate));
      if (!found) {
        ++retries;
        co_await pause(shard_, retry_backoff);
        continue;
      }
      retries = 0;
      status_.bytes += found->bytes;
      last_step_bytes_ = found->bytes;
      if (found->disk_error) shard_.directories->suspect(directory_);
      if (!found->next) break;
      status_.progress->cursor = *found->next;
    }
    co_return true;
  }

  // Waits until the next step may start, and returns the rate, which can change meanwhile.
  task<std::int64_t> wait_for_rate() {
    if (shard_.now.steady >= next_save_) co_await save();
    for (;;) {
      const auto rate = scrub_rate(shard_, directory_);
      if (rate == 0 || !last_step_bytes_) co_return rate;
      const auto left = last_step_at_ + log::scrub_step_interval(*last_step_bytes_, rate) - shard_.now.steady;
      if (left <= duration::zero()) co_return rate;
      co_await pause(shard_, std::min(left, rate_read_every));
    }
  }

  task<std::optional<log::scrub_result>> run_step(std::uint64_t max_bytes) {
    last_step_at_ = shard_.now.steady;
    const auto& name = *status_.progress->log;
    const auto* topic = shard_.image->find_topic(name.topic);
    if (topic == nullptr || !topic->has(name.partition)) co_return log::scrub_result{};
    const scrub_request request{name, {topic->id(), name.partition}, directory_, status_.progress->cursor, max_bytes};
    auto call = unless_stalled(shard_, shard_.owner_of(topic->id(), name.partition),
                               [request](shard_state& s) { return scrub_log(s, &s.partitions, request); });
    auto response = co_await std::move(call);
    if (!response) co_return std::nullopt;
    co_return std::move(*response);
  }

  task<> save() {
    next_save_ = shard_.now.steady + saved_every;
    if (shard_.partitions.is_closed() || shard_.storage().is_failed(directory_)) co_return;
    const auto data = shard_.server().storage;
    const auto progress = *status_.progress;
    co_await on_worker(shard_, work_class::upkeep, [&] {
      if (data->check_place(directory_))
        log::save_scrub_progress(data->disk(), data->directory_path(directory_), progress);
    });
  }

  shard_state& shard_;
  std::size_t directory_;
  scrub_status& status_;
  std::set<log::topic_partition> logs_;
  time_point last_step_at_;
  std::optional<std::uint64_t> last_step_bytes_;
  time_point next_save_ = shard_.now.steady + saved_every;
};

task<> scrub_directory(shard_state& control_shard, std::size_t directory) {
  control_shard.scrubs[directory].is_running = true;
  directory_scrub scrub(control_shard, directory);
  co_await scrub.run();
  control_shard.scrubs[directory].is_running = false;
}

}  // namespace

void start_due_scrubs(shard_state& control_shard) {
  for (std::size_t i = 0; i < control_shard.storage().directory_count(); ++i) {
    const auto& status = control_shard.scrubs[i];
    const bool is_due = !status.progress || status.progress->is_due(control_shard.now.wall);
    if (is_due && !status.is_running && scrub_rate(control_shard, i) != 0)
      control_shard.tasks.spawn(scrub_directory(control_shard, i));
  }
}

}  // namespace jackdaw::broker
