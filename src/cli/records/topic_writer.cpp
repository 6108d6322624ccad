#include "topic_writer.hpp"

#include <fmt/format.h>

#include <random>

#include "jackdaw/base/counted.hpp"
#include "jackdaw/protocol/messages/add_partitions_to_txn.hpp"
#include "jackdaw/protocol/messages/end_txn.hpp"
#include "jackdaw/protocol/messages/init_producer_id.hpp"
#include "stop_signals.hpp"

namespace jackdaw::cli {

using protocol::error_code;
using std::chrono::milliseconds;
using clock = std::chrono::steady_clock;

namespace {

void check_record_size(std::size_t bytes, std::string_view setting, std::size_t limit) {
  if (bytes <= limit) return;
  failure why{exit_status::failed,
              fmt::format("record too large: {} bytes; increase {} (currently {})", bytes, setting, limit)};
  why.code = error_code::message_too_large;
  throw failure(why);
}

}  // namespace

topic_writer::topic_writer(context& ctx, std::string topic, const writing_options& options)
    : client_(ctx.client()),
      topic_(std::move(topic)),
      options_(options),
      producer_(client_, options.producer, std::random_device{}()),
      directory_(client_, coordinators::coordinated::transactions) {}

void topic_writer::wait_for_topic() {
  const auto until = clock::now() + options_.block_max;
  for (milliseconds pause(2);; pause = std::min(pause * 2, retry_pause)) {
    const auto fresh = client_.refresh_metadata(std::vector{topic_}, true);
    if (!fresh && fresh.error().code != errc::closed && fresh.error().code != errc::timed_out)
      throw failure(fresh.error());
    const auto* known = fresh ? client_.metadata().topic(topic_) : nullptr;
    if (known != nullptr && known->error == error_code::none && !known->partitions.empty()) return;
    if (known != nullptr && known->error != error_code::none && !is_retriable(known->error))
      throw refused("topic '" + topic_ + "'", known->error);
    if (clock::now() >= until || is_stop_signalled()) {
      failure why{exit_status::failed,
                  fmt::format("topic '{}' not found within {} ms: {}", topic_, options_.block_max.count(),
                              fresh ? "create it with kafka-topics --create" : fresh.error().detail)};
      why.code = error_code::request_timed_out;
      throw failure(why);
    }
    for (const auto next = clock::now() + pause; clock::now() < next;) client_.poll(pause);
  }
}

void topic_writer::open() {
  if (handle_) return;
  wait_for_topic();
  options_.producer.transactional_id.empty() ? need(producer_.start()) : init_transactions();
  handle_ = need(producer_.add_topic(topic_, milliseconds(0)));
}

void topic_writer::send(const protocol::new_record& record) {
  open();
  const auto size = protocol::batch_builder::size_bound(record) + protocol::batch_header_bytes;
  check_record_size(size, "max.request.size", options_.producer.request_bytes_max);
  check_record_size(size, "buffer.memory", options_.producer.buffer_bytes);
  if (!options_.producer.transactional_id.empty() && !is_in_transaction_) begin_transaction();
  std::optional<partition_id> partition;
  if (options_.partitioner == partitioning::round_robin) {
    partition = partition_id{
        static_cast<std::int32_t>(turn_++ % static_cast<std::uint64_t>(producer_.partition_count(*handle_)))};
  }
  const auto buffered = producer_.buffered_bytes();
  need(producer_.send(*handle_, partition, record));
  // Full batches leave while the caller is busy with more records.
  const auto batch_bytes = std::max<std::size_t>(options_.producer.batch_bytes, 1);
  if (buffered / batch_bytes != producer_.buffered_bytes() / batch_bytes) producer_.step(milliseconds(0));
}

void topic_writer::pace(clock::time_point start, std::uint64_t sent, double per_second) {
  while (per_second >= 0 && !is_stop_signalled()) {
    const double ahead = per_second == 0 ? 1
                                         : static_cast<double>(sent) / per_second -
                                               std::chrono::duration<double>(clock::now() - start).count();
    if (ahead <= 0) return;
    producer_.step(std::chrono::ceil<milliseconds>(std::chrono::duration<double>(std::min(ahead, 0.1))));
  }
}

template <class Request, class Code>
auto topic_writer::ask_transaction_coordinator(const Request& request, const Code& code_of, std::int16_t version_max) {
  const auto& name = options_.producer.transactional_id;
  for (const auto until = clock::now() + options_.block_max;; client_.poll(milliseconds(2))) {
    auto answered = ask_coordinator<typename Request::response>(
        directory_, name, [&](std::int16_t) { return request; }, code_of, version_max);
    const error_code code = code_of(answered.body);
    if (code == error_code::none) return answered;
    // The markers of the transaction before are still being written.
    if (code != error_code::concurrent_transactions || clock::now() >= until)
      throw refused(directory_.named(name), code);
  }
}

void topic_writer::init_transactions() {
  constexpr std::int16_t last_without_two_phases = 5;
  protocol::init_producer_id_request request;
  request.transactional_id = options_.producer.transactional_id;
  request.transaction_timeout_ms = static_cast<std::int32_t>(options_.transaction_timeout.count());
  const auto answered = ask_transaction_coordinator(
      request, [](const auto& body) { return body.error_code; }, last_without_two_phases);
  id_ = answered.body.producer_id;
  epoch_ = answered.body.producer_epoch;
  producer_.take_new_id(id_, epoch_);
}

// All partitions are added at once, so that no record waits for the coordinator.
void topic_writer::begin_transaction() {
  constexpr std::int16_t last_of_clients = 3;
  protocol::add_partitions_to_txn_request request;
  request.v3_and_below_transactional_id = options_.producer.transactional_id;
  request.v3_and_below_producer_id = id_.value();
  request.v3_and_below_producer_epoch = epoch_.value();
  auto& topic = request.v3_and_below_topics.emplace_back();
  topic.name = topic_;
  for (std::int32_t p = 0; p < producer_.partition_count(*handle_); ++p) topic.partitions.emplace_back(p);
  const auto first_error = [](const protocol::add_partitions_to_txn_response& body) {
    for (const auto& t : body.results_by_topic_v3_and_below) {
      for (const auto& p : t.results_by_partition) {
        if (p.partition_error_code != error_code::none) return p.partition_error_code;
      }
    }
    return error_code::none;
  };
  ask_transaction_coordinator(request, first_error, last_of_clients);
  is_in_transaction_ = true;
}

void topic_writer::commit() {
  constexpr std::int16_t last_that_keeps_the_epoch = 4;
  producer_.flush();
  if (!std::exchange(is_in_transaction_, false)) return;
  protocol::end_txn_request request;
  request.transactional_id = options_.producer.transactional_id;
  request.producer_id = id_;
  request.producer_epoch = epoch_;
  request.committed = producer_.records_failed() == 0;
  ask_transaction_coordinator(
      request, [](const auto& body) { return body.error_code; }, last_that_keeps_the_epoch);
  if (!request.committed)
    throw failure{exit_status::failed, "transaction aborted: " + producer_.first_failure()->detail};
}

void require_no_lost_records(std::uint64_t lost) {
  if (lost != 0) throw failure{exit_status::failed, counted(lost, "record") + " could not be produced"};
}

}  // namespace jackdaw::cli
