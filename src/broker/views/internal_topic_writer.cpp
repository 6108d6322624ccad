#include "internal_topic_writer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <utility>

#include "followed_partition.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/registry/topic_view.hpp"
#include "view_batches.hpp"

namespace jackdaw::broker {

using protocol::error_code;

namespace {

constexpr std::int32_t view_read_bytes = 1 << 20;
constexpr std::uint64_t whatever_comes = std::numeric_limits<std::uint64_t>::max();

read_job_ptr job_to_read(const partition_key& key, offset from, resumer<read_job_ptr> done) {
  auto job = std::make_unique<read_job>();
  auto& target = job->items.emplace_back().target;
  target.topic_id = key.topic_id;
  target.partition = key.partition;
  target.fetch_offset = from;
  target.max_bytes = view_read_bytes;
  job->max_bytes = view_read_bytes;
  job->reader.replica = broker_id{-2};  // to the log's end: records that aren't committed yet will be
  job->done = std::move(done);
  return job;
}

append_job_ptr job_to_append(const partition_key& key, std::shared_ptr<buffer> batch, resumer<error_code> done) {
  auto job = std::make_unique<append_job>();
  job->frame = std::move(batch);
  job->wait_for_all = true;
  job->timeout_ms = static_cast<std::int32_t>(internal_topic_writer::waits_at_most / std::chrono::milliseconds(1));
  auto& item = job->items.emplace_back();
  item.topic_id = key.topic_id;
  item.partition = key.partition;
  item.records = job->frame->span();
  job->done = [done = std::move(done)](const append_job_ptr& filled) mutable { done(filled->items.front().error); };
  return job;
}

}  // namespace

void internal_topic_writer::apply(const metadata::image& image) {
  topics_.clear();
  for (const auto& [id, name] : views_of(image)) topics_.emplace(id, name);
  auto& sources = partitions_.sources();
  sources.internal = this;
  sources.internal_topics.clear();
  for (const auto& [id, name] : topics_) sources.internal_topics.push_back(id);
}

// ---- readers

void internal_topic_writer::look(const partition_key& key, bool all_until_now, unique_function<void()> then) {
  const auto found = views_.find(key);
  auto v = found != views_.end() ? found->second : begin(key);
  if (v != nullptr && !v->is_busy && !is_current(*v)) v = begin_anew(v);
  if (v == nullptr) return then();
  v->looked_at = shard_.now.steady;
  if (!all_until_now && v->written > 0 && is_current(*v)) return then();
  v->waiting.push_back({reports_requested_ + 1, shard_.now.steady + waits_at_most, std::move(then)});
  request_report();
}

task<> internal_topic_writer::wait_until_readable(partition_key key) {
  co_await wait_for([&](resumer<> done) { look(key, false, std::move(done)); });
}

// A view is also in use while a client waits for new records.
bool internal_topic_writer::is_in_use(const view& v) const {
  if (!v.waiting.empty() || shard_.now.steady < v.looked_at + follows_for) return true;
  const auto* p = partitions_.find_open(v.key);
  return p != nullptr && std::ranges::any_of(p->readers().cursors,
                                             [](const read_cursor& c) { return !c.reader->terms.reader.is_replica(); });
}

void internal_topic_writer::release(view& v, std::uint64_t up_to, time_point now) {
  std::vector<view::waiter> ready;
  for (auto at = v.waiting.begin(); at != v.waiting.end();) {
    if (at->report <= up_to || at->until <= now) {
      ready.push_back(std::move(*at));
      at = v.waiting.erase(at);
    } else {
      ++at;
    }
  }
  for (auto& w : ready) w.then();
}

void internal_topic_writer::stop() {
  is_stopped_ = true;
  for (auto& [key, v] : std::exchange(views_, {})) release(*v, whatever_comes, shard_.now.steady);
  newest_ = {};
}

// ---- its log

internal_topic_writer::view_ptr internal_topic_writer::begin(const partition_key& key) {
  const auto topic = topics_.find(key.topic_id);
  const auto* known = shard_.image->find_topic(key.topic_id);
  if (is_stopped_ || topic == topics_.end() || known == nullptr || !known->has(key.partition)) return nullptr;
  auto v = std::make_shared<view>(key, topic->second, known->partition_count());
  views_.emplace(key, v);
  tasks_.spawn(read_log(v));
  if (!std::exchange(is_polling_, true)) tasks_.spawn(poll_state());
  return v;
}

task<> internal_topic_writer::read_log(view_ptr v) {
  co_await next_turn(shard_);  // the caller has yet to add its reader to `waiting`
  const auto opened =
      co_await wait_for<open_outcome>([&](auto done) { partitions_.with_open(v->key, std::move(done)); });
  if (!opened) co_return give_up(v);
  v->epoch = (*opened)->epoch();
  for (offset from = (*opened)->log().log_start_offset();;) {
    const auto filled = co_await wait_for<read_job_ptr>(
        [&](auto done) { partitions_.reads().read_logs(job_to_read(v->key, from, std::move(done))); });
    const auto& piece = filled->items.front();
    // After an unclean end this broker leads in another epoch while the log is read.
    if (piece.error != error_code::none && !is_current(*v)) co_return static_cast<void>(begin_anew(v));
    if (piece.error != error_code::none) co_return give_up(v);
    if (piece.records.size == 0) break;
    const auto found = co_await on_worker(shard_, work_class::read,
                                          [&] { return read_into(*v->content, piece.records, from, v->epoch); });
    if (!found.outcome) {
      shard_.log(log_level::error,
                 fmt::format("Failed to read an internal topic (partition={} topic={}): {}", v->key.partition.value(),
                             v->content->topic(), to_string(found.outcome.error())));
    }
    if (!found.outcome || found.next <= from) co_return give_up(v);
    v->position = std::max(v->position, found.position);
    from = found.next;
  }
  v->is_busy = false;
  co_await catch_up(v);
}

// Waiting readers get what the log has, or learn which broker leads the partition.
void internal_topic_writer::give_up(const view_ptr& v) {
  const auto found = views_.find(v->key);
  if (found != views_.end() && found->second == v) views_.erase(found);
  release(*v, whatever_comes, shard_.now.steady);
}

// In another epoch another broker may have written to the partition, and may lead it. Readers that wait for the old
// view wait for the new one.
internal_topic_writer::view_ptr internal_topic_writer::begin_anew(const view_ptr& v) {
  const auto found = views_.find(v->key);
  if (found == views_.end() || found->second != v) return nullptr;
  views_.erase(found);
  auto next = begin(v->key);
  if (next != nullptr) {
    next->looked_at = v->looked_at;
    next->waiting = std::move(v->waiting);
  } else {
    release(*v, whatever_comes, shard_.now.steady);
  }
  return next;
}

bool internal_topic_writer::is_current(const view& v) const {
  const auto* p = partitions_.find_open(v.key);
  return p != nullptr && p->as_leading() != nullptr && p->epoch() == v.epoch;
}

// ---- the state

void internal_topic_writer::request_report() {
  if (awaits_report_ || is_stopped_) return;
  awaits_report_ = true;
  ++reports_requested_;
  tasks_.spawn(then_call(reporter_.next_report(), [this](state_report report) { on_report(std::move(report)); }));
}

void internal_topic_writer::on_report(state_report report) {
  awaits_report_ = false;
  if (is_stopped_) return;
  newest_.is_partial = report.is_partial;
  if (!report.is_partial) fetches_fail_since_.reset();
  for (auto& [key, v] : views_) {
    if (needs_fetches(*v)) continue;
    // A copy becomes full only through a snapshot, so the report then marks all names as changed.
    v->fetched = {};
    v->changed.add(report.changed);
    v->seen = reports_requested_;
  }
  // Kept also when no client reads just now: the next report has only what is new.
  if (report.state != nullptr) newest_.state = std::move(report.state);
  if (report.schemas != nullptr) newest_.schemas = std::move(report.schemas);
  newest_.image = std::move(report.image);
  newest_.position = report.position;
  const auto all = views_;
  bool is_more_wanted = false;
  for (const auto& [key, v] : all) {
    if (needs_fetches(*v)) tasks_.spawn(fetch_state(v));
    tasks_.spawn(catch_up(v));
    is_more_wanted = is_more_wanted || std::any_of(v->waiting.begin(), v->waiting.end(),
                                                   [this](const auto& w) { return w.report > reports_requested_; });
  }
  if (is_more_wanted) request_report();
}

// Appends what the log lacks by the newest report, then lets the readers go on. The next report begins it again.
task<> internal_topic_writer::catch_up(view_ptr v) {
  while (!v->is_busy && !is_stopped_) {
    const auto* topic = shard_.image->find_topic(v->key.topic_id);
    if (!is_current(*v) || topic == nullptr) co_return static_cast<void>(begin_anew(v));
    if (!v->to_write.empty()) {
      const bool may_continue = co_await write_batch(v);
      if (!may_continue) co_return;
      co_await next_turn(shard_);  // there may be very many batches
      continue;
    }
    // The leader before this one may have known a newer state: then a report brings it soon.
    const auto* source = source_of(*v, topic->partition_count());
    if (source == nullptr || source->position < v->position) co_return;
    if (!v->content->is_concerned(v->changed, topic->partition_count())) {
      v->changed = {};
      v->written = v->seen;
      co_return release(*v, v->written, shard_.now.steady);
    }
    co_await find_missing(v, *source, topic->partition_count());
  }
}

// A few changed groups are compared here. All groups may be very many, and schemas large, so a worker thread compares
// them.
task<> internal_topic_writer::find_missing(view_ptr v, state_report source, std::int32_t partitions) {
  const auto changed = std::exchange(v->changed, {});
  const auto now = shard_.now.wall;
  v->position = source.position;
  auto missing = v->content->missing_little(source, changed, partitions, now);
  if (!missing) {
    v->is_busy = true;
    missing = co_await on_worker(shard_, work_class::read,
                                 [&] { return v->content->missing(source, changed, partitions, now); });
    v->is_busy = false;
  }
  std::move(missing->begin(), missing->end(), std::back_inserter(v->to_write));
}

// False: the batch is tried again with the next report.
task<bool> internal_topic_writer::write_batch(view_ptr v) {
  auto batch = make_batch(v->to_write, v->records_max, v->position, shard_.now.wall);
  v->is_busy = true;
  const auto outcome = co_await wait_for<error_code>(
      [&](auto done) { partitions_.append(job_to_append(v->key, std::move(batch.bytes), std::move(done))); });
  v->is_busy = false;
  const bool is_too_large = outcome == error_code::message_too_large || outcome == error_code::record_list_too_large;
  if (is_too_large && batch.count > 1) {
    v->records_max = 1;
    co_return true;
  }
  if (is_too_large) {
    const auto topic = v->content->topic();
    // The keys of `_schemas` are JSON that names subject and version; the keys of the other topics are binary.
    const std::string key =
        topic == registry::schemas_topic ? fmt::format(" {}", as_text(v->to_write.front().key)) : "";
    shard_.log(
        log_level::warning,
        fmt::format("Internal topic record skipped: record{} of {} exceeds the topic's max.message.bytes", key, topic));
  }
  // The batch is in the log, but some replica hasn't got it yet.
  const bool is_late = outcome == error_code::request_timed_out;
  if (outcome != error_code::none && !is_late && !is_too_large) {
    if (!is_current(*v)) begin_anew(v);
    co_return false;
  }
  for (; batch.count > 0; --batch.count) {
    const auto& c = v->to_write.front();
    v->content->holds(c.key, c.value ? std::optional<bytes_view>(*c.value) : std::nullopt);
    v->to_write.pop_front();
  }
  if (v->to_write.empty()) v->records_max = view_records_max;
  co_return true;
}

// Runs while any partition is followed.
task<> internal_topic_writer::poll_state() {
  for (;;) {
    co_await pause(shard_, looks_every);
    const auto all = views_;
    for (const auto& [key, v] : all) {
      release(*v, 0, shard_.now.steady);
      if (!v->is_busy && !is_in_use(*v)) give_up(v);
    }
    if (is_stopped_) co_return;
    if (views_.empty()) break;
    request_report();
  }
  is_polling_ = false;
  fetches_fail_since_.reset();
  newest_ = {};
  reporter_.leave();
}

}  // namespace jackdaw::broker
