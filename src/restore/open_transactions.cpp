// Decides the transactions that are open at the end of a remote log that cannot be restored to the checkpoint.
#include <algorithm>

#include "jackdaw/tier/discovery.hpp"
#include "tails.hpp"

namespace jackdaw::restore {
namespace {

// Whether the checkpoint's state proves that a committed transaction in the partition was decided before it.
bool is_decided_in(const snapshot& state, const tier::log_sample& limit, const log::producer_description& producer) {
  // A leader is sampled after the state is captured, so it can have records that the state does not show. Those beyond
  // the end of a missing sample are restored only if they are from an earlier leader epoch.
  const bool precedes_state = limit.is_missing && producer.transaction_start >= limit.end;
  for (const auto& r : state.records) {
    const auto* t = std::get_if<metadata::transaction_stored>(&r);
    if (t == nullptr || t->producer_id != producer.id) continue;
    if (t->producer_epoch != producer.epoch) return producer.epoch < t->producer_epoch;
    if (t->state == metadata::transaction_state::prepare_commit) return true;
    // Below transaction.version 2, the state can show the producer's next transaction. Aborting exposes nothing, and
    // the partition is reported in survey::torn_partitions.
    const bool is_ongoing =
        t->state == metadata::transaction_state::ongoing && std::ranges::any_of(t->partitions, [&limit](const auto& p) {
          return p.topic_id == limit.topic && p.partition == limit.partition;
        });
    return precedes_state && !is_ongoing;
  }
  return precedes_state;
}

}  // namespace

// Without a tail, the restored leader commits a transaction that is open at the end of the remote log, unless the last
// index lists it as aborted. That is its real outcome, but it may have been decided after the checkpoint.
result<restore_point> remote_log_at(tier::object_store& store, const tier::log_location& where, const snapshot& state,
                                    const tier::log_sample& limit, const restore_point& uploaded) {
  if (uploaded.log.ranges.empty()) return remote_log_before(store, where, limit, uploaded, false);
  const auto last = tier::find_segment(store, where, uploaded.log.ranges, uploaded.log.end - 1);
  const auto index = last ? tier::load_index(store, where, *last) : last.error();
  const auto replica = index ? tier::load_replica_state(store, where, *index) : index.error();
  if (!replica && !tier::is_lost(replica.error())) return replica.error();
  std::vector<log::producer_description> open;
  // If the state is unreadable, the leader commits nothing.
  if (replica) {
    if (auto producers = log::describe_snapshot(replica->producer_snapshot)) open = std::move(*producers);
  }
  std::erase_if(open, [&index](const auto& producer) {
    return producer.transaction_start == no_offset || std::ranges::any_of(index->aborted, [&](const auto& aborted) {
             return aborted.id == producer.id && aborted.first_offset == producer.transaction_start;
           });
  });
  // Uploads end at or below the last stable offset, so an earlier leader uploaded only decided transactions.
  const auto later = std::erase_if(open, [&](const auto& producer) {
    return !(limit.is_missing && last->upload_epoch < limit.epoch) && producer.transaction_start >= limit.last_stable &&
           !is_decided_in(state, limit, producer);
  });
  auto point = remote_log_before(store, where, limit, uploaded, later > 0);
  if (!point || !point->tail) return point;
  for (const auto& producer : open) {
    if (producer.transaction_start < point->tail->end) point->tail->committed.push_back(producer.id);
  }
  return point;
}

}  // namespace jackdaw::restore
