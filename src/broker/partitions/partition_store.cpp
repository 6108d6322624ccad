#include "partition_store.hpp"

#include <fmt/format.h>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/log/jobs.hpp"
#include "jackdaw/log/segment_insertion.hpp"

namespace jackdaw::broker {

using protocol::error_code;

partition_store::partition_store(shard_context& context, partition_events& events)
    : partition_host(context),
      events_(events),
      files_(shard, table_),
      configs_(shard),
      throttle_(shard, configs_),
      progress_(shard, events, table_),
      steps_(shard, events, table_, progress_, throttle_, sources_),
      lost_(shard, events),
      roles_(shard, table_, configs_, progress_, steps_, lost_, extensions),
      unwritable_(shard, table_,
                  {[this](partition& p) { roles_.mark_unwritable(p); },
                   [this](const partition_key& key) { lost_.cannot_write(key); },
                   [this](partition& p) { roles_.writable_again(p); }, [this] { opener_.open_followed(); }}),
      flushes_(shard, table_, files_, roles_, progress_, [this] { end_of_batch(); }),
      journal_(shard, table_, flushes_, [this] { end_of_batch(); }),
      opener_(*this, events, table_, configs_, roles_, progress_, flushes_, lost_,
              [this](std::size_t directory, const log::topic_partition& name, const uuid& topic) {
                changes_.discard_directory(directory, name, topic);
              }),
      housekeeping_(shard, events, table_),
      mover_(shard, events, configs_),
      cleaner_(shard, table_, progress_, housekeeping_),
      repairer_(shard, table_, roles_, {shard, sources_},
                {shard, flushes_, progress_, housekeeping_, mover_, cleaner_}),
      changes_(shard, events, table_, configs_, roles_, lost_, opener_, flushes_, mover_, cleaner_),
      handovers_(shard, table_),
      appends_(shard, table_, roles_, progress_, opener_, extensions),
      deletions_(shard, table_, progress_, sources_),
      reads_(shard, table_, roles_, progress_, deletions_, throttle_, opener_, sources_),
      comparisons_(shard, table_) {
  progress_.when_write_fails(
      [this](const partition_key& key, std::size_t directory) { unwritable_.write_failed(key, directory); });
}

// ---- what follows a partition's changes

void partition_store::on_append(partition& p, std::int32_t records, std::size_t bytes, log::flush_decision flush) {
  flushes_.on_appended(p, flush);
  journal_.want(p);
  shard.monitor().count_appended(shard.id(), bytes);
  if (p.as_leading() == nullptr) return progress_.follower_appended(p, static_cast<std::int64_t>(bytes));
  table_.activity().topics.count(p.traffic(), {.bytes_in = bytes, .records_in = static_cast<std::uint64_t>(records)},
                                 shard.now.steady);
  progress_.appended(p, static_cast<std::int64_t>(bytes));
  hung_syncs_.on_append(p);
  roles_.appended(p);
}

void partition_store::on_stored(partition& p) {
  journal_.want(p);
  hung_syncs_.on_stored(p);
  if (p.is_following()) return steps_.stored(p);
  progress_.stored(p);
  roles_.appended(p);
}

void partition_store::on_offsets_changed(partition& p) {
  progress_.note_checkpoints(p);
  if (p.is_following()) steps_.resume_later(p);  // DeleteRecords waits for a fetch that reports the log start offset
}

void partition_store::make_durable(partition& p) {
  journal_.want(p);
  if (wants_flush(p)) flushes_.want(p);
  if (p.log().needs_repair()) flushes_.recover(p.key());
}

void partition_store::resume_later(const partition_key& key) {
  shard.env.post(shard.id(), [this, key](broker::shard&) { resume_waiting(key); });
}

// The queue is empty meanwhile, so work that a continuation releases goes before the operations that arrived later.
void partition_store::resume_waiting(const partition_key& key) {
  auto* p = table_.find(key);
  if (p == nullptr) return;
  for (auto& [kind, then] : p->take_waiting()) {
    p = table_.find(key);
    p != nullptr && p->must_wait(kind) ? p->wait(kind, std::move(then)) : then(p);
  }
}

// ---- requests

void partition_store::open_if_led(const partition_key& key) {
  if (!opener_.allocations().contains(key)) opener_.with_led(key, [](const open_outcome&) {});
}

void partition_store::with_open(const partition_key& key, opened_function then) {
  if (auto* p = opener_.placeholder(key); p != nullptr && p->as_leading() != nullptr) return then(p);
  opener_.with_led(key, std::move(then));
}

// Another shard may own the partition that was read. Nothing is kept of a topic that was deleted meanwhile.
void partition_store::count_sent(const uuid& topic, std::uint64_t bytes, std::int64_t records) {
  if (bytes == 0 || shard.image->find_topic(topic) == nullptr) return;
  auto& topics = table_.activity().topics;
  topics.count(*topics.of(topic),
               {.bytes_out = bytes, .records_out = static_cast<std::uint64_t>(std::max<std::int64_t>(records, 0))},
               shard.now.steady);
}

void partition_store::isr_refused(const partition_key& key, leader_epoch epoch, std::uint64_t number) {
  if (auto* p = table_.find(key)) roles_.isr_refused(*p, epoch, number);
  opener_.allocations().rejected(key);
}

// ---- time

void partition_store::end_of_batch() {
  unwritable_.end_of_batch();
  reads_.end_of_batch();
  files_.keep([this](partition& p) { flushes_.want(p); });
  journal_.begin();
  flushes_.begin();
  steps_.end_of_batch();
}

void partition_store::housekeeping() {
  // Retention applies to unused logs, too. At start, opening them would only delay others.
  // Until the broker has joined the cluster, its metadata may lack the topics of those logs.
  if (shard.is_let_in(*shard.image) && !std::exchange(all_opened_, true)) opener_.open_all_found();
  for (auto* extension : extensions) extension->before_retention();
  housekeeping_.begin_round();
}

void partition_store::expire_producers() {
  table_.for_each([this](partition& p) {
    p.maintain([this](log::partition_log& log) { log.expire_producers(shard.now.wall); });
    if (auto* l = p.as_leading()) l->gaps.expire(shard.now.steady);
  });
}

protocol::error_code partition_store::move(partition& p, std::size_t directory, std::string resumed) {
  if (p.is_placeholder()) {
    opener_.prefer_directory(p, directory);
    return error_code::none;
  }
  const auto* state = shard.image->find_partition(p.topic_id(), p.name().partition);
  if (state != nullptr && lost_.is_older_copy(*state)) return protocol::error_code::kafka_storage_error;
  mover_.move(p, directory, std::move(resumed));
  return protocol::error_code::none;
}

void partition_store::resume_moves() {
  for (const auto& found : shard.storage().futures()) {
    const auto* topic = found.tp ? shard.image->find_topic(found.tp->topic) : nullptr;
    const bool is_known = topic != nullptr && topic->has(found.tp->partition);
    // A copy of an unknown partition stays where it is: nothing says that it may be removed.
    if (!is_known || shard.owner_of(topic->id(), found.tp->partition) != shard.id()) continue;
    opener_.with_held({topic->id(), found.tp->partition}, [this, &found](open_outcome opened) {
      if (!opened || (*opened)->is_placeholder()) return;
      if ((*opened)->directory() == found.directory) return remove_unused(shard, {found.path});
      static_cast<void>(move(**opened, found.directory, found.path));
    });
  }
}

// ---- the end

void partition_store::close(unique_function<void()> done) {
  is_closed_ = true;
  roles_.close();
  appends_.close();
  deletions_.close();
  comparisons_.close();
  opener_.close();
  mover_.close();
  cleaner_.close();
  repairer_.close();
  steps_.close();
  unwritable_.close();
  flushes_.close();
  journal_.close();
  end_of_batch();
  shard.tasks.spawn(then_call(close_logs(), std::move(done)));
}

// The leases aren't recalled: a log has to learn of the end of each sync, cut and move before it is closed.
task<> partition_store::end_work() {
  co_await opener_.idle();
  const auto leases = awaited_leases(writers);
  // A flush that is only wanted has no lease before it begins.
  for (flushes_.begin(); leases.are_out() || !changes_.is_idle(); flushes_.begin()) {
    co_await leases.returned(shard);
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
  std::vector<partition::waiting_operation> waiting;
  table_.for_each([&](partition& p) {
    p.recall_leases();
    flushes_.cancel_timer(p);
    if (p.health().has_unresolved_loss(p.log().log_end_offset(), log::has_open_transaction(p.log())))
      events_.closed_uncleanly();
    roles_.resign(p, error_code::not_leader_or_follower, "the broker is shutting down");
    rows.push_back({p.directory(), p.name(), p.topic_id(), {}, {}, p.high_watermark()});
    logs.push_back(p.take_log());
    std::ranges::move(p.take_waiting(), std::back_inserter(waiting));
  });
  table_.clear();
  for (auto& one : waiting) one.then(nullptr);
  changes_.begin_closing();
  const auto closed = co_await on_worker(
      shard, work_class::sync, [&logs, &disk = shard.disk()] { return log::close_logs(disk, std::move(logs)); });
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
  shard.log(log_level::error, fmt::format("Failed to close {}: {}", what, to_string(why)));
  events_.closed_uncleanly();
}

}  // namespace jackdaw::broker
