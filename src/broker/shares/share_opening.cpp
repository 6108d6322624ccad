// Opens a share-partition: from the replicated state, or, if the group never read the partition, by the group's
// settings. Its start is stored before any member gets a record, so that the next leader begins there, too.
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "share_partitions.hpp"

namespace jackdaw::broker {

using protocol::error_code;

// All fetches that need the share-partition wait for one opening.
task<error_code> share_partitions::ensure_open(share_key key) {
  if (find(key) != nullptr) co_return error_code::none;
  co_return co_await wait_for<error_code>([&](resumer<error_code> done) {
    auto& waiting = opening_[key];
    waiting.push_back(std::move(done));
    if (waiting.size() > 1) return;
    tasks_.spawn(then_call(open(key), [this, key](error_code outcome) {
      const auto ended = opening_.extract(key);
      JD_ASSERT(ended, key.group, key.partition.partition.value());
      for (auto& resume_fetch : ended.mapped()) resume_fetch(outcome);
    }));
  });
}

task<error_code> share_partitions::open(share_key key) {
  const auto found =
      co_await wait_for<open_outcome>([&](auto done) { store_.with_open(key.partition, std::move(done)); });
  if (!found) co_return found.error().code;
  const leader_epoch epoch = (*found)->epoch();
  const bool was_unallocated = (*found)->is_placeholder();
  auto progress = co_await wait_for<share_outside::progress>(
      [&](auto done) { outside_.read_progress(key, epoch, std::move(done)); });
  auto& state = progress.state;
  const bool is_new = state.start.value() < 0;
  if (is_new && was_unallocated) state.start = offset{0};
  if (progress.error == error_code::none && is_new && !was_unallocated)
    progress.error = co_await find_start(key, epoch, &state.start);
  if (progress.error != error_code::none) co_return progress.error;

  const auto limits = limits_of(config_of(key.group));
  auto made = std::make_unique<led_share>(led_share{
      share_partition(state.start, state.batches, limits), epoch, state.state_epoch, ++last_number_, !is_new, {}});
  if (!is_led(key, *made)) co_return error_code::not_leader_or_follower;
  if (is_new) made->core.begins();
  if (const auto old = open_.find(key); old != open_.end())
    drop(old, {error_code::not_leader_or_follower, "the partition has a new leader"});
  auto& s = *open_.emplace(key, std::move(made)).first->second;
  changed(key, s);
  if (!is_new) co_return error_code::none;
  // The start is written at the end of the batch.
  const auto stored = co_await wait_for<partition_problem>([&](auto done) { s.unsent.emplace_back(std::move(done)); });
  co_return stored.code;
}

task<error_code> share_partitions::find_start(share_key key, leader_epoch epoch, offset* start) {
  const auto* p = store_.find_open(key.partition);
  if (p == nullptr || p->as_leading() == nullptr || p->epoch() != epoch) co_return error_code::not_leader_or_follower;
  const auto config = config_of(key.group);
  const offset end = config.read_committed ? p->last_stable_offset() : p->high_watermark();
  *start = config.start.where == share_start::kind::earliest ? p->log().log_start_offset() : end;
  if (config.start.where != share_start::kind::since) co_return error_code::none;
  // The member's other partitions must not wait for tiered storage. The downloads continue, and a later fetch uses
  // them.
  const auto deadline = shard_.now.steady;
  const timestamp_query query{key.partition, subtract_ms(shard_.now.wall, config.start.age_ms), end, deadline};
  const auto first = co_await store_.reads().search(query);
  // The fetch skips the partition after a transient error, and waits instead of returning it.
  const bool is_transient =
      !first && (first.error().code == errc::unreachable || first.error().code == errc::timed_out);
  if (!first) co_return is_transient ? error_code::coordinator_load_in_progress : error_code::kafka_storage_error;
  if (*first) *start = (*first)->at;
  co_return error_code::none;
}

}  // namespace jackdaw::broker
