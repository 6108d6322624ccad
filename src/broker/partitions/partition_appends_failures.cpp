// Rejects batches for their sequence, and converts a failed append into the client's error, metrics and a log line.
#include <fmt/format.h>

#include "partition_appends.hpp"

namespace jackdaw::broker {

using metrics::metric;
using protocol::error_code;

namespace {

error_code to_error_code(log::append_error e) {
  switch (e) {
    case log::append_error::none: return error_code::none;
    case log::append_error::corrupt_message: return error_code::corrupt_message;
    case log::append_error::invalid_record: return error_code::invalid_record;
    case log::append_error::invalid_timestamp: return error_code::invalid_timestamp;
    case log::append_error::message_too_large: return error_code::message_too_large;
    case log::append_error::record_list_too_large: return error_code::record_list_too_large;
    case log::append_error::unsupported_for_message_format: return error_code::unsupported_for_message_format;
    case log::append_error::unsupported_compression_type: return error_code::unsupported_compression_type;
    case log::append_error::out_of_order_sequence_number: return error_code::out_of_order_sequence_number;
    case log::append_error::unknown_producer_id: return error_code::unknown_producer_id;
    case log::append_error::invalid_producer_epoch: return error_code::invalid_producer_epoch;
    case log::append_error::invalid_txn_state: return error_code::invalid_txn_state;
    case log::append_error::transaction_coordinator_fenced: return error_code::transaction_coordinator_fenced;
    case log::append_error::kafka_storage_error: return error_code::kafka_storage_error;
    case log::append_error::unexpected_offset: return error_code::unknown_server_error;
  }
  return error_code::unknown_server_error;
}

// As Kafka counts failures: batches that are too large or arrive damaged aren't counted.
bool is_failure(log::append_error e) noexcept {
  return e != log::append_error::message_too_large && e != log::append_error::record_list_too_large &&
         e != log::append_error::corrupt_message;
}

}  // namespace

// Runs before the verification of a transaction, which a batch that must be retried does not need.
bool partition_appends::is_rejected_for_sequence(hosted_partition& p, append_item& item, const append_job& job) {
  if (item.retry && !item.retry->original()) {
    count_failure(p);
    refuse(item, error_code::kafka_storage_error,
           "failed to read the batch that this one may repeat: " + item.retry->original().error().detail);
    return true;
  }
  const auto batch = batch_sequence::of(item.records);
  if (!batch || job.sequences != sequence_policy::ordered) return false;
  const auto producer = p.log->progress_of(batch->producer, batch->epoch);
  // After an abort, librdkafka can reuse sequences, in batches that it may have sent to the previous leader.
  const bool is_in_doubt = producer.aborted_at && *producer.aborted_at < p.as_leading()->core.epoch_start();
  const auto expected = producer.is_known && !is_in_doubt ? std::optional(producer.next_sequence) : std::nullopt;
  if (!p.as_leading()->gaps.must_retry(*batch, expected)) return false;
  count_failure(p);
  // Every client retries this error without resetting its sequences.
  refuse(item, error_code::not_enough_replicas,
         "an earlier batch of this producer may be outstanding; retry the batches in order");
  return true;
}

std::optional<verification_queue::producer_key> partition_appends::conclude(const append_item& item) {
  const auto batch = item.error != error_code::none ? batch_sequence::of(item.records) : std::nullopt;
  auto* p = batch ? table_.find({item.topic_id, item.partition}) : nullptr;
  if (auto* l = p != nullptr ? p->as_leading() : nullptr) {
    // librdkafka does not retry CORRUPT_MESSAGE. An unknown producer's later batches must wait after any error, because
    // the log would accept them, and the producer may split this batch and send it again.
    const bool is_retriable = (protocol::is_retriable(item.error) && item.error != error_code::corrupt_message) ||
                              !p->log->progress_of(batch->producer, batch->epoch).is_known;
    l->gaps.note_rejected(*batch, is_retriable, shard_.now.steady);
  }
  if (!item.verdict || item.must_be_verified || item.check) return std::nullopt;
  return verification_queue::key_of(item);
}

void partition_appends::record_failure(hosted_partition& p, append_item& item, log::append_outcome outcome) {
  item.error = to_error_code(outcome.error);
  // Without it, the Java client retries forever.
  if (item.error == error_code::unknown_producer_id) item.log_start_offset = outcome.log_start_offset;
  is_failure(outcome.error) ? count_failure(p) : p.traffic->add<metric::produce_requests>();
  item.error_message = std::move(outcome.message);
  for (auto& e : outcome.record_errors) item.refusals.push_back({e.batch_index, std::move(e.message)});
  if (outcome.error == log::append_error::kafka_storage_error) {
    progress_.write_failed(p.key(), p.directory, outcome.storage);
    log_failed_write(p, item.error_message);
  }
}

// Only now and then, since clients try again and again.
void partition_appends::log_failed_write(hosted_partition& p, const std::string& why) {
  constexpr auto logged_again_after = std::chrono::minutes(1);
  const auto now = shard_.now.steady;
  if (p.appends.failure_logged && now - *p.appends.failure_logged < logged_again_after) return;
  p.appends.failure_logged = now;
  shard_.log(log_level::error, fmt::format("Log append failed (partition={}): {}", log::directory_name(p.name), why));
}

}  // namespace jackdaw::broker
