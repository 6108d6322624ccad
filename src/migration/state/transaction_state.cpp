#include "transaction_state.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "jackdaw/coordinator/transactions/transaction_messages.hpp"
#include "jackdaw/protocol/messages/transaction_log_value.hpp"
#include "state_part.hpp"

namespace jackdaw::migration {
namespace {

constexpr std::int8_t dead_transaction_status = 6;
constexpr producer_epoch last_client_epoch{INT16_MAX - 1};

std::vector<metadata::transaction_partition> existing_transaction_partitions(
    const protocol::transaction_log_value& value, const metadata::image& image) {
  if (!value.transaction_partitions) return {};
  std::set<metadata::transaction_partition> partitions;
  for (const auto& entry : *value.transaction_partitions) {
    const auto* topic = image.find_topic(entry.topic);
    for (const auto index : entry.partition_ids) {
      if (topic != nullptr && topic->has(partition_id{index}))
        partitions.insert({topic->name(), topic->id(), partition_id{index}});
    }
  }
  return {partitions.begin(), partitions.end()};
}

// With transaction version 2, EndTxn bumps the epoch, and a retry still has the epoch before. Kafka does not store it.
void infer_previous_epoch(metadata::transaction_stored& t, producer_id previous_id) {
  if (t.version < coordinator::epoch_per_transaction || t.state <= metadata::transaction_state::ongoing) return;
  if (t.producer_epoch > producer_epoch{0}) {
    t.previous_id = t.producer_id;
    t.previous_epoch = t.producer_epoch - std::int16_t{1};
  } else if (previous_id >= producer_id{0}) {
    t.previous_id = previous_id;
    t.previous_epoch = last_client_epoch;
  }
}

}  // namespace

result<std::optional<metadata::transaction_stored>> import_transaction(const std::string& id, const live_record& record,
                                                                       const metadata::image& image, findings& found) {
  if (record.type != 0) return unknown_state_record(record);
  protocol::transaction_log_value value;
  if (auto decoded = decode_state_value(record, value); !decoded) return decoded.error();
  if (value.transaction_status == dead_transaction_status) return std::optional<metadata::transaction_stored>{};
  if (value.transaction_status < 0 || value.transaction_status > dead_transaction_status ||
      value.producer_id < producer_id{0} || value.transaction_timeout_ms < 0)
    return invalid_state_record(record);
  metadata::transaction_stored t;
  t.transactional_id = id;
  t.producer_id = value.producer_id;
  t.producer_epoch = std::max(value.producer_epoch, producer_epoch{0});
  t.timeout_ms = value.transaction_timeout_ms;
  t.state = static_cast<metadata::transaction_state>(value.transaction_status);
  t.version = value.client_transaction_version;
  t.started_at = {value.transaction_start_timestamp_ms};
  t.changed_at = {value.transaction_last_update_timestamp_ms};
  infer_previous_epoch(t, value.previous_producer_id);
  const bool is_ongoing = t.state == metadata::transaction_state::ongoing;
  if (is_ongoing || coordinator::is_prepared(t.state)) t.partitions = existing_transaction_partitions(value, image);
  if (coordinator::is_prepared(t.state)) t.next_id = std::max(value.next_producer_id, producer_id{});
  if (is_ongoing && t.producer_epoch > last_client_epoch) {
    // Leaves room for the epoch bump of the abort, whose marker then has the epoch of the records.
    t.producer_epoch = last_client_epoch;
    t.version = 0;
  }
  if (is_ongoing && value.next_producer_id >= producer_id{0}) {
    found.push_back({severity::blocker, "two_phase_commit",
                     "A transaction is being recovered by two-phase commit, which Jackdaw does not support.",
                     "Start Kafka and let the application complete the transaction."});
  }
  return std::optional(std::move(t));
}

pending_outcome outcome_of_pending(const metadata::transaction_stored& t, partition_id partition, producer_epoch epoch,
                                   timestamp_ms written_at) {
  using enum metadata::transaction_state;
  if (t.state == complete_commit || t.state == complete_abort) {
    // Kafka lost the marker. Only the outcome of the last transaction is still known.
    const bool is_of_last = t.version >= coordinator::epoch_per_transaction
                                ? t.previous_id == t.producer_id && epoch == t.previous_epoch
                                : epoch == t.producer_epoch && written_at >= t.started_at && written_at <= t.changed_at;
    if (!is_of_last) return pending_outcome::unknown;
  } else if (std::ranges::none_of(t.partitions, [partition](const auto& p) {
               return coordinator::is_offsets_partition(p) && p.partition == partition;
             })) {
    return pending_outcome::unknown;
  }
  if (t.state == ongoing) return pending_outcome::open;
  return t.state == prepare_commit || t.state == complete_commit ? pending_outcome::committed
                                                                 : pending_outcome::aborted;
}

coordinator::state_records export_transaction(metadata::transaction_stored t, const metadata::image& image) {
  // Kafka lists partitions by name, and another topic can have the name of a deleted one.
  std::erase_if(t.partitions, [&image](const auto& p) { return image.find_topic(p.topic_id) == nullptr; });
  if (coordinator::is_prepared(t.state)) coordinator::complete(t, t.changed_at);
  coordinator::group_table table;
  table.replay(t);
  return coordinator::records_of(coordinator::state_topic::transactions, {table, image}, t.transactional_id);
}

}  // namespace jackdaw::migration
