// Opens a share-partition: from the replicated state, or, if the group never read the partition, by the group's
// settings. Its start is stored before any member gets a record, so that the next leader begins there, too.
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "share_partitions.hpp"

namespace jackdaw::broker {

using metadata::share_partition_change;
using protocol::error_code;

void share_partitions::with_open(const share_key& key, done_function then) {
  if (find(key) != nullptr) return then({error_code::none, {}});
  auto& waiting = opening_[key];
  waiting.push_back(std::move(then));
  if (waiting.size() > 1) return;
  store_.with_open(key.partition, [this, key](open_outcome found) {
    if (!found) return opened(key, found.error());
    read_progress(key, **found);
  });
}

void share_partitions::read_progress(const share_key& key, hosted_partition& p) {
  outside_.read_progress(key, p.epoch, [this, key, epoch = p.epoch](share_outside::progress found) {
    if (found.error != error_code::none)
      return opened(key, {found.error, "the group's progress in this partition can't be read"});
    if (found.state.start.value() >= 0) return begin(key, epoch, found.state, false);
    find_start(key, epoch, std::move(found.state));
  });
}

void share_partitions::find_start(const share_key& key, leader_epoch epoch, share_partition_change state) {
  const auto* p = store_.find_open(key.partition);
  if (p == nullptr || p->as_leading() == nullptr || p->epoch != epoch)
    return opened(key, {error_code::not_leader_or_follower, "another broker leads the partition by now"});
  const auto config = config_of(key.group);
  const offset end = config.read_committed ? p->log->last_stable_offset(p->high_watermark()) : p->high_watermark();
  state.start = config.start.where == share_start::kind::earliest ? p->log->log_start_offset() : end;
  if (config.start.where != share_start::kind::since) return begin(key, epoch, state, true);
  struct search {
    log::timestamp_lookup lookup;
    result<std::optional<log::timestamp_and_offset>> outcome = std::optional<log::timestamp_and_offset>{};
  };
  auto s =
      std::make_shared<search>(search{p->log->find_timestamp(subtract_ms(shard_.now.wall, config.start.age_ms), end)});
  shard_.env.run_on_worker(
      work_class::read, [s] { s->outcome = s->lookup.run(); },
      [this, s, key, epoch, state = std::move(state)]() mutable {
        if (!s->outcome) return opened(key, {error_code::kafka_storage_error, s->outcome.error().detail});
        if (const auto& first = *s->outcome) state.start = first->at;
        begin(key, epoch, state, true);
      });
}

void share_partitions::begin(const share_key& key, leader_epoch epoch, const share_partition_change& state,
                             bool is_new) {
  const auto limits = limits_of(config_of(key.group));
  auto made = std::make_unique<led_share>(led_share{
      share_partition(state.start, state.batches, limits), epoch, state.state_epoch, ++last_number_, !is_new, {}});
  if (!is_led(key, *made))
    return opened(key, {error_code::not_leader_or_follower, "another broker leads the partition by now"});
  if (is_new) made->core.begins();
  if (const auto old = open_.find(key); old != open_.end())
    drop(old, {error_code::not_leader_or_follower, "the partition has a new leader"});
  auto& s = *open_.emplace(key, std::move(made)).first->second;
  if (is_new) s.unsent.emplace_back([this, key](const partition_problem& outcome) { opened(key, outcome); });
  changed(key, s);
  if (!is_new) opened(key, {error_code::none, {}});
}

void share_partitions::opened(const share_key& key, const partition_problem& outcome) {
  const auto waiting = opening_.extract(key);
  JD_ASSERT(waiting, key.group, key.partition.partition.value());
  for (auto& then : waiting.mapped()) then(outcome);
}

}  // namespace jackdaw::broker
