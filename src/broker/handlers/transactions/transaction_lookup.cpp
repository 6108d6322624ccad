#include "transaction_lookup.hpp"

#include "entry/remote_groups.hpp"
#include "entry/shard_calls.hpp"

namespace jackdaw::broker {
namespace {

// The coordinator aborts the ongoing transactions of fenced producers, unless it runs an earlier release.
fenced_transactions::transaction_set committable_in(const coordinator::transaction_table& table, producer_id below) {
  fenced_transactions::transaction_set found;
  for (const auto& [id, t] : table.all()) {
    using enum metadata::transaction_state;
    if (t->producer_id >= below || (t->state != ongoing && t->state != prepare_commit)) continue;
    for (const auto& p : t->partitions) found.emplace(t->producer_id, partition_key{p.topic_id, p.partition});
  }
  return found;
}

}  // namespace

task<std::optional<fenced_transactions::transaction_set>> find_committable_transactions(shard_state& shard,
                                                                                        producer_id below) {
  const coordinator::state_filter filter{.include_transactions = true, .only_committable = true};
  const auto groups = co_await on_shard(shard, control_shard_id,
                                        [&](shard_state& there) { return read_current_groups(there, filter); });
  if (!groups) co_return std::nullopt;
  co_return co_await on_worker(shard, work_class::bulk, [&] { return committable_in(groups->transactions(), below); });
}

}  // namespace jackdaw::broker
