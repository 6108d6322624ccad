#include "transaction_lookup.hpp"

#include "context/calls.hpp"
#include "entry/remote_groups.hpp"
#include "entry/shard_calls.hpp"
#include "jackdaw/protocol/messages/init_producer_id.hpp"

namespace jackdaw::broker {
namespace {

// Includes the ongoing transactions of fenced producers that the coordinator has not aborted yet.
fenced_transactions::transaction_set committable_in(const coordinator::transaction_table& table, producer_id below) {
  fenced_transactions::transaction_set found;
  for (const auto& [id, t] : table.all()) {
    using enum metadata::transaction_state;
    if (t->producer_id >= below || (t->state != ongoing && t->state != prepare_commit && t->state != prepare_abort))
      continue;
    const bool is_committing = t->state == prepare_commit;
    // A producer can add partitions with protocol 1, and commit with protocol 2.
    const bool raises_epoch =
        is_committing && (coordinator::has_raised_epoch(*t) || t->version >= coordinator::epoch_per_transaction);
    const committable_transaction listed{t->producer_epoch,   is_committing, raises_epoch,
                                         t->transactional_id, t->timeout_ms, t->state == prepare_abort};
    for (const auto& p : t->partitions)
      found.emplace(std::pair(t->producer_id, partition_key{p.topic_id, p.partition}), listed);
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

// With the producer's epoch, the request has no effect on a later instance of the producer.
task<> abort_ongoing_transaction(shard_state& shard, producer_id producer, committable_transaction transaction) {
  protocol::init_producer_id_request message;
  message.transactional_id = transaction.transactional_id;
  message.transaction_timeout_ms = transaction.timeout_ms;
  message.producer_id = producer;
  message.producer_epoch = transaction.epoch;
  const auto deadline = shard.now.steady + std::chrono::seconds(5);
  [[maybe_unused]] const auto response = co_await call(shard, to_this_node(), with_version(4, message), deadline);
}

}  // namespace jackdaw::broker
