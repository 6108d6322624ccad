// Converts a failed append into the client's error, metrics and a log line.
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

bool partition_appends::is_new_producer(const hosted_partition& p, const append_item& item) {
  const protocol::batch_view batch(item.records);
  return !p.log->progress_of(batch.producer_id(), batch.producer_epoch()).is_known;
}

bool partition_appends::affects_later_batches(const hosted_partition& p, const append_item& item) {
  if (item.error == error_code::kafka_storage_error) return true;
  if (item.error == error_code::out_of_order_sequence_number || !batch_sequence::of(item.records).is_set())
    return false;
  // An unknown producer may split this batch and send it again, so its later batches must still wait.
  return !is_new_producer(p, item);
}

bool partition_appends::reject_unless_earliest(const hosted_partition& p, append_item& item) {
  const auto error = rejections_.error_unless_earliest(item);
  if (error == error_code::none) return false;
  count_failure(p);
  refuse(item, error, "an earlier batch of this producer may have been rejected; retry the batches in order");
  rejections_.note_rejected(item);
  return true;
}

void partition_appends::record_failure(hosted_partition& p, append_item& item, log::append_outcome outcome) {
  item.error = to_error_code(outcome.error);
  if (item.error == error_code::out_of_order_sequence_number && item.may_follow_failure &&
      reject_unless_earliest(p, item))
    return;
  if (affects_later_batches(p, item)) rejections_.note_rejected(item);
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
