#include "partition_store.hpp"

#include <fmt/format.h>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/log/jobs.hpp"

namespace jackdaw::broker {

using protocol::error_code;

partition_store::partition_store(shard_context& shard, partition_events& events)
    : shard_(shard),
      events_(events),
      files_(shard, table_),
      configs_(shard),
      throttle_(shard, configs_),
      progress_(shard, events, table_),
      steps_(shard, events, table_, files_, progress_, throttle_, needs_of_followers()),
      lost_(shard, events),
      roles_(shard, table_, configs_, progress_, steps_, lost_),
      unwritable_(shard, table_,
                  {[this](hosted_partition& p) { roles_.mark_unwritable(p); },
                   [this](const partition_key& key) { lost_.cannot_write(key); },
                   [this](hosted_partition& p) { roles_.writable_again(p); }, [this] { opener_.open_followed(); }}),
      flushes_(shard, table_, files_, roles_, progress_, [this] { end_of_batch(); }),
      opener_(shard, events, table_, configs_, roles_, progress_, flushes_, lost_,
              [this](std::size_t directory, const log::topic_partition& name, const uuid& topic) {
                changes_.discard_directory(directory, name, topic);
              }),
      housekeeping_(shard, table_, progress_, flushes_),
      mover_(shard, events, table_, configs_, files_, flushes_, progress_, housekeeping_),
      cleaner_(shard, table_, progress_, housekeeping_, mover_),
      changes_(shard, events, table_, configs_, roles_, lost_, opener_, flushes_, mover_, cleaner_),
      mirrors_(shard, table_, files_, roles_, flushes_, progress_, opener_, housekeeping_),
      appends_(shard, table_, configs_, files_, roles_, flushes_, progress_, opener_, mirrors_),
      deletions_(shard, table_, progress_),
      reads_(shard, table_, files_, roles_, progress_, deletions_, throttle_, opener_),
      comparisons_(shard, table_, files_, roles_) {
  progress_.when_follower_holds([this](hosted_partition& p) { steps_.resume_steps(p); });
  progress_.when_write_fails(
      [this](const partition_key& key, std::size_t directory) { unwritable_.write_failed(key, directory); });
}

follower_needs partition_store::needs_of_followers() {
  return {[this](hosted_partition& p) { flushes_.want(p); },
          [this](hosted_partition& p, std::int64_t records) { flushes_.on_appended(p, records); },
          [this](const partition_key& key) { flushes_.repair(key); },
          [this](hosted_partition& p) {
            if (const auto* topic = shard_.image->find_topic(p.topic_id)) roles_.follow(p, *topic);
          },
          [this] { return housekeeping_.between_rounds(); }};
}

void partition_store::with_open(const partition_key& key, opened_function then) {
  if (auto* p = opener_.placeholder(key); p != nullptr && p->as_leading() != nullptr) return then(p);
  opener_.with_led(key, std::move(then));
}

// Another shard may own the partition that was read. Nothing is kept of a topic that was deleted meanwhile.
void partition_store::count_sent(const uuid& topic, std::uint64_t bytes, std::int64_t records) {
  if (bytes == 0 || shard_.image->find_topic(topic) == nullptr) return;
  auto& topics = table_.activity().topics;
  topics.count(*topics.of(topic),
               {.bytes_out = bytes, .records_out = static_cast<std::uint64_t>(std::max<std::int64_t>(records, 0))},
               shard_.now.steady);
}

void partition_store::isr_refused(const partition_key& key, leader_epoch epoch, std::uint64_t number) {
  if (auto* p = table_.find(key)) roles_.isr_refused(*p, epoch, number);
  opener_.allocations().rejected(key);
}

// ---- time

void partition_store::end_of_batch() {
  unwritable_.end_of_batch();
  progress_.tell_watchers();
  files_.keep([this](hosted_partition& p) { flushes_.want(p); });
  flushes_.begin();
  steps_.end_of_batch();
}

void partition_store::housekeeping() {
  // Retention applies to unused logs, too. At start, opening them would only delay others.
  // Until the broker has joined the cluster, its metadata may lack the topics of those logs.
  if (shard_.is_let_in(*shard_.image) && !std::exchange(all_opened_, true)) opener_.open_all_found();
  // Without a store, this is the only check of tiered logs.
  if (!shard_.image->remote_topics().empty()) check_tiered_logs();
  housekeeping_.begin_round(mover_);
}

void partition_store::expire_producers() {
  table_.for_each([this](hosted_partition& p) {
    p.log->expire_producers(shard_.now.wall);
    if (auto* l = p.as_leading()) l->gaps.expire(shard_.now.steady);
  });
}

protocol::error_code partition_store::move(hosted_partition& p, std::size_t directory, std::string resumed) {
  if (p.is_placeholder) {
    opener_.prefer_directory(p, directory);
    return error_code::none;
  }
  const auto* state = shard_.image->find_partition(p.topic_id, p.name.partition);
  if (state != nullptr && lost_.is_older_copy(*state)) return protocol::error_code::kafka_storage_error;
  mover_.move(p, directory, std::move(resumed));
  return protocol::error_code::none;
}

void partition_store::resume_moves() {
  for (const auto& found : shard_.storage().futures()) {
    const auto* topic = found.tp ? shard_.image->find_topic(found.tp->topic) : nullptr;
    const bool is_known = topic != nullptr && topic->has(found.tp->partition);
    // A copy of an unknown partition stays where it is: nothing says that it may be removed.
    if (!is_known || shard_.owner_of(topic->id(), found.tp->partition) != shard_.id()) continue;
    opener_.with_held({topic->id(), found.tp->partition}, [this, &found](open_outcome opened) {
      if (!opened || (*opened)->is_placeholder) return;
      if ((*opened)->directory == found.directory) return remove_unused(shard_, {found.path});
      static_cast<void>(move(**opened, found.directory, found.path));
    });
  }
}

// ---- the end

void partition_store::close(unique_function<void()> done) {
  appends_.fenced().close();
  deletions_.close();
  comparisons_.close();
  opener_.close();
  mover_.close();
  cleaner_.close();
  steps_.close();
  unwritable_.close();
  flushes_.close();
  end_of_batch();
  shard_.tasks.spawn(then_call(close_logs(), std::move(done)));
}

// The leases aren't recalled: a log has to learn of the end of each sync, cut and move before it is closed.
task<> partition_store::end_work() {
  co_await opener_.idle();
  const auto leases = table_.leases();
  // A flush that is only wanted has no lease before it begins.
  for (flushes_.begin(); leases.are_out() || !changes_.is_idle(); flushes_.begin()) {
    co_await leases.returned(shard_);
    co_await changes_.idle();
  }
}

// A worker closes the logs: with very many, or on a slow disk, that takes its time, and other nodes still ask this
// shard.
task<> partition_store::close_logs() {
  co_await end_work();
  // Logs that were not checked in this run must be checked in the next.
  if (!opener_.is_all_trusted()) events_.closed_uncleanly();
  std::vector<std::unique_ptr<log::partition_log>> logs;
  std::vector<checkpoint_row> rows;
  std::vector<unique_function<void()>> refused;
  table_.for_each([&](hosted_partition& p) {
    p.leases.recall();
    flushes_.cancel_timer(p);
    if (p.is_damaged) events_.closed_uncleanly();  // the controller doesn't know yet
    roles_.resign(p, error_code::not_leader_or_follower, "the broker is shutting down");
    rows.push_back({p.directory, p.name, p.topic_id, {}, {}, p.high_watermark()});
    logs.push_back(std::move(p.log));
    for (auto& append : p.resume_appends()) refused.push_back(std::move(append));
  });
  table_.clear();
  for (auto& append : refused) append();
  changes_.begin_closing();
  const auto closed = co_await on_worker(
      shard_, work_class::sync, [&logs, &disk = shard_.disk()] { return log::close_logs(disk, std::move(logs)); });
  JD_ASSERT(closed.size() == rows.size(), closed.size(), rows.size());
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (!closed[i].outcome) closing_failed(log::directory_name(rows[i].name), closed[i].outcome.error());
    rows[i].recovery_point = closed[i].recovery_point;
    rows[i].log_start = closed[i].log_start_offset;
  }
  events_.checkpoints_moved(std::move(rows));
  co_await changes_.end_closing();
}

void partition_store::closing_failed(const std::string& what, const error& why) {
  shard_.log(log_level::error, fmt::format("Failed to close {}: {}", what, to_string(why)));
  events_.closed_uncleanly();
}

}  // namespace jackdaw::broker
