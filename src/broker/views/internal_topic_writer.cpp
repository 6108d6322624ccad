#include "internal_topic_writer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/registry/topic_view.hpp"
#include "view_batches.hpp"

namespace jackdaw::broker {

using coordinator::state_change;
using protocol::error_code;

namespace {

constexpr std::int32_t view_read_bytes = 1 << 20;
constexpr std::size_t view_records_max = 1000;  // of a batch
constexpr std::uint64_t whatever_comes = std::numeric_limits<std::uint64_t>::max();

}  // namespace

// A partition that is followed. While it is busy (its log is read, a worker compares, a batch is being written) only
// that work touches `content`.
struct internal_topic_writer::view {
  struct waiter {
    std::uint64_t report = 0;  // the first that has all that the reader wants
    time_point until;
    unique_function<void()> then;
  };

  view(const partition_key& k, std::string_view topic, std::int32_t partitions)
      : key(k), content(content_of(topic, k.partition, partitions)) {
    changed.are_all = true;
  }

  partition_key key;
  const std::unique_ptr<view_content> content;
  leader_epoch epoch;       // in which its log was read
  raft_index position{-1};  // its log has at least the state of this position
  coordinator::changed_names changed;
  std::deque<state_change> to_write;
  std::size_t records_max = view_records_max;
  std::uint64_t seen = 0;  // the last report whose changes are in `changed`
  std::uint64_t told = 0;  // the last whose changes its log has; 0: none yet
  bool is_busy = true;
  time_point looked_at;
  std::vector<waiter> waiting;
};

void internal_topic_writer::apply(const metadata::image& image) {
  topics_.clear();
  for (const auto& [id, name] : views_of(image)) topics_.emplace(id, name);
}

// ---- readers

void internal_topic_writer::look(const partition_key& key, bool all_until_now, unique_function<void()> then) {
  const auto found = views_.find(key);
  auto v = found != views_.end() ? found->second : begin(key);
  if (v != nullptr && !v->is_busy && !is_current(*v)) v = begin_anew(v);
  if (v == nullptr) return then();
  v->looked_at = shard_.now.steady;
  if (!all_until_now && v->told > 0 && is_current(*v)) return then();
  v->waiting.push_back({asked_ + 1, shard_.now.steady + waits_at_most, std::move(then)});
  ask();
}

void internal_topic_writer::read(read_job_ptr job) {
  std::vector<partition_key> keys;
  if (!topics_.empty() && !job->reader.is_replica()) {
    for (const auto& item : job->items) {
      if (is_one(item.target.topic_id)) keys.push_back({item.target.topic_id, item.target.partition});
    }
  }
  if (keys.empty()) return partitions_.read(std::move(job));
  struct held_read {
    read_job_ptr job;
    std::size_t left;
  };
  auto held = std::make_shared<held_read>(held_read{std::move(job), keys.size()});
  for (const auto& key : keys) {
    look(key, false, [this, held] {
      if (--held->left == 0) partitions_.read(std::move(held->job));
    });
  }
}

// A view is also in use while a client waits for new records.
bool internal_topic_writer::is_in_use(const view& v) const {
  if (!v.waiting.empty() || shard_.now.steady < v.looked_at + follows_for) return true;
  const auto* p = partitions_.find_open(v.key);
  return p != nullptr &&
         std::any_of(p->watchers.begin(), p->watchers.end(), [](const auto& w) { return !w.is_replica; });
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
  // Posted, because the caller has yet to add its reader to `waiting`.
  shard_.env.post(shard_.id(), [this, v](broker::shard&) { open(v); });
  if (!std::exchange(is_ticking_, true)) shard_.timers.schedule(shard_.now.steady + looks_every, [this] { tick(); });
  return v;
}

void internal_topic_writer::open(const view_ptr& v) {
  partitions_.with_open(v->key, [this, v](open_outcome found) {
    if (!found) return give_up(v);
    v->epoch = (*found)->epoch;
    read_log(v, (*found)->log->log_start_offset());
  });
}

void internal_topic_writer::read_log(const view_ptr& v, offset from) {
  auto job = std::make_unique<read_job>();
  auto& item = job->items.emplace_back();
  item.target.topic_id = v->key.topic_id;
  item.target.partition = v->key.partition;
  item.target.fetch_offset = from;
  item.target.max_bytes = view_read_bytes;
  job->max_bytes = view_read_bytes;
  job->reader.replica = broker_id{-2};  // to the log's end: records that aren't committed yet will be
  job->done = [this, v, from](read_job_ptr filled) {
    const auto& read = filled->items.front();
    // After an unclean end this broker leads in another epoch while the log is read.
    if (read.error != error_code::none && !is_current(*v)) return static_cast<void>(begin_anew(v));
    if (read.error != error_code::none) return give_up(v);
    if (read.records.size == 0) {
      v->is_busy = false;
      return go_on(v);
    }
    auto piece = std::make_shared<file_slice>(read.records);
    auto found = std::make_shared<read_batches>();
    shard_.env.run_on_worker(
        work_class::read, [v, piece, found, from] { *found = read_into(*v->content, *piece, from); },
        [this, v, found, from] {
          if (!found->outcome) {
            shard_.log(log_level::error, fmt::format("partition {} of {} can't be read: {}", v->key.partition.value(),
                                                     v->content->topic(), to_string(found->outcome.error())));
          }
          if (!found->outcome || found->next <= from) return give_up(v);
          v->position = std::max(v->position, found->position);
          read_log(v, found->next);
        });
  };
  partitions_.read(std::move(job));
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
  return p != nullptr && p->as_leading() != nullptr && p->epoch == v.epoch;
}

// ---- the state

void internal_topic_writer::ask() {
  if (is_asking_ || is_stopped_) return;
  is_asking_ = true;
  ++asked_;
  reporter_.ask([this](state_report report) { learn(std::move(report)); });
}

void internal_topic_writer::learn(state_report report) {
  is_asking_ = false;
  if (is_stopped_) return;
  for (auto& [key, v] : views_) {
    v->changed.add(report.changed);
    v->seen = asked_;
  }
  // Kept also when no client reads just now: the next report has only what is new.
  if (report.state != nullptr) newest_.state = std::move(report.state);
  if (report.schemas != nullptr) newest_.schemas = std::move(report.schemas);
  newest_.image = std::move(report.image);
  const auto all = views_;
  bool is_more_wanted = false;
  for (const auto& [key, v] : all) {
    go_on(v);
    is_more_wanted = is_more_wanted || std::any_of(v->waiting.begin(), v->waiting.end(),
                                                   [this](const auto& w) { return w.report > asked_; });
  }
  if (is_more_wanted) ask();
}

void internal_topic_writer::go_on(const view_ptr& v) {
  const auto* topic = shard_.image->find_topic(v->key.topic_id);
  if (v->is_busy || is_stopped_) return;
  if (!is_current(*v) || topic == nullptr) {
    begin_anew(v);
    return;
  }
  if (!v->to_write.empty()) return write(v);
  // The leader before this one may have known a newer state: then a report brings it soon.
  if (newest_.state == nullptr || newest_.image->position().index < v->position) return;
  if (v->content->is_concerned(v->changed, topic->partition_count())) return compare(v);
  v->changed = {};
  v->told = v->seen;
  release(*v, v->told, shard_.now.steady);
}

// A few changed groups are compared here. All groups may be very many, and schemas large, so a worker thread compares
// them.
void internal_topic_writer::compare(const view_ptr& v) {
  const auto partitions = shard_.image->find_topic(v->key.topic_id)->partition_count();
  auto changed = std::exchange(v->changed, {});
  v->position = newest_.image->position().index;
  if (auto little = v->content->missing_little(newest_, changed, partitions, shard_.now.wall)) {
    std::move(little->begin(), little->end(), std::back_inserter(v->to_write));
    return go_on(v);
  }
  v->is_busy = true;
  auto missing = std::make_shared<std::vector<state_change>>();
  shard_.env.run_on_worker(
      work_class::read,
      [v, newest = newest_, changed = std::move(changed), missing, partitions, now = shard_.now.wall] {
        *missing = v->content->missing(newest, changed, partitions, now);
      },
      [this, v, missing] {
        std::move(missing->begin(), missing->end(), std::back_inserter(v->to_write));
        v->is_busy = false;
        go_on(v);
      });
}

void internal_topic_writer::write(const view_ptr& v) {
  v->is_busy = true;
  auto batch = make_batch(v->to_write, v->records_max, v->position, shard_.now.wall);
  auto job = std::make_unique<append_job>();
  job->frame = std::move(batch.bytes);
  job->wait_for_all = true;
  job->timeout_ms =
      static_cast<std::int32_t>(std::chrono::duration_cast<std::chrono::milliseconds>(waits_at_most).count());
  auto& item = job->items.emplace_back();
  item.topic_id = v->key.topic_id;
  item.partition = v->key.partition;
  item.records = job->frame->span();
  job->done = [this, v, count = batch.count](const append_job_ptr& filled) {
    written(v, count, filled->items.front().error);
  };
  partitions_.append(std::move(job));
}

// What couldn't be written is tried again with the next report.
void internal_topic_writer::written(const view_ptr& v, std::size_t count, error_code outcome) {
  v->is_busy = false;
  const bool is_too_large = outcome == error_code::message_too_large || outcome == error_code::record_list_too_large;
  if (is_too_large && count > 1) {
    v->records_max = 1;
    return go_on_later(v);
  }
  if (is_too_large) {
    const auto topic = v->content->topic();
    // The keys of `_schemas` are JSON that names subject and version; those of the other topics are binary.
    const std::string key =
        topic == registry::schemas_topic ? fmt::format(" {}", as_text(v->to_write.front().key)) : "";
    shard_.log(
        log_level::warning,
        fmt::format("the record{} of {} is larger than the topic's max.message.bytes, and left out", key, topic));
  }
  // The batch is in the log, but some replica hasn't got it yet.
  const bool is_late = outcome == error_code::request_timed_out;
  if (outcome != error_code::none && !is_late && !is_too_large) {
    if (!is_current(*v)) begin_anew(v);
    return;
  }
  for (; count > 0; --count) {
    const auto& c = v->to_write.front();
    v->content->holds(c.key, c.value ? std::optional<bytes_view>(*c.value) : std::nullopt);
    v->to_write.pop_front();
  }
  if (v->to_write.empty()) v->records_max = view_records_max;
  go_on_later(v);
}

// There may be very many batches, so the shard's other messages have their turn between them.
void internal_topic_writer::go_on_later(const view_ptr& v) {
  shard_.env.post(shard_.id(), [this, v](broker::shard&) { go_on(v); });
}

// ---- time

void internal_topic_writer::tick() {
  is_ticking_ = false;
  const auto all = views_;
  for (const auto& [key, v] : all) {
    release(*v, 0, shard_.now.steady);
    if (!v->is_busy && !is_in_use(*v)) give_up(v);
  }
  if (is_stopped_) return;
  if (views_.empty()) {
    newest_ = {};
    return reporter_.leave();
  }
  is_ticking_ = true;
  shard_.timers.schedule(shard_.now.steady + looks_every, [this] { tick(); });
  ask();
}

}  // namespace jackdaw::broker
