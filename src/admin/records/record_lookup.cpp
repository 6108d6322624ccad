// Reads the record at one offset.
#include "batch_search.hpp"
#include "jackdaw/protocol/batch_filter.hpp"
#include "record_requests.hpp"

namespace jackdaw::admin {
namespace {

std::string record_address_name(const record_address& address) {
  return "offset " + std::to_string(address.at.value()) + " of " +
         record_partition_name(address.topic, address.partition);
}

failure unreadable_record(const record_address& address, const std::string& why,
                          failure_kind kind = failure_kind::failed) {
  return {kind, "Cannot read " + record_address_name(address) + ": " + why};
}

// The window has no batches if the offset does not exist.
fetched_windows fetch_record_batch(net::client& client, const record_address& address, record_memory& memory) {
  using code = protocol::error_code;
  constexpr int attempts_max = 5;
  fetch_window window{address.partition, address.at, 128 << 10};
  for (int attempts = 1;; ++attempts) {
    const auto& topic = load_record_topic(client, address.topic);
    if (!memory.try_hold(record_memory::fetching, fetch_memory(window.bytes)))
      throw unreadable_record(address, oversized_batch_reason(window.bytes));
    auto fetched = fetch_windows(client, topic, {window}, false);
    memory.shrink(record_memory::fetching, static_cast<std::size_t>(window.bytes));
    auto& got = fetched.windows.front();
    const bool is_empty = got.error == code::none && !got.is_throttled && got.end <= address.at;
    if (is_empty && (got.data == nullptr || got.data->high_watermark <= address.at))
      static_cast<partition_outcome&>(got) = confirm_log_end(client, topic, address.partition, address.at, false);
    if (got.error == code::topic_authorization_failed) throw refused("topic '" + address.topic + "'", got.error);
    if (got.error == code::offset_out_of_range || got.first > address.at) return fetched;
    if (got.error == code::none && !got.is_truncated && !got.is_throttled) return fetched;
    if (attempts == attempts_max || got.error == code::network_exception) {
      const auto why = got.is_throttled ? "the fetch quota is exceeded" : std::string(name_of(got.error));
      throw unreadable_record(address, got.cause.empty() ? why : got.cause, failure_kind::unreachable);
    }
    window.bytes = std::max(window.bytes, got.largest_batch_bytes);
    if (!got.is_truncated) client.poll(retry_pause);
  }
}

// Only a read_committed fetch lists the aborted transactions. Its records are not needed.
record_transaction transaction_of_batch(net::client& client, const record_address& address,
                                        const protocol::batch_view& batch) {
  const auto& topic = load_record_topic(client, address.topic);
  const auto fetched = fetch_windows(client, topic, {{address.partition, address.at, 1024}}, true);
  const auto& got = fetched.windows.front();
  if (got.error == protocol::error_code::none && got.data != nullptr) {
    if (address.at >= got.data->last_stable_offset) return record_transaction::open;
    if (!protocol::batch_filter(*got.data).accepts(batch)) return record_transaction::aborted;
    if (got.end > address.at) return record_transaction::committed;
  }
  throw unreadable_record(address, "the state of its transaction is unavailable", failure_kind::unreachable);
}

}  // namespace

void with_record(net::client& client, const record_address& address, record_memory& memory,
                 const std::function<void(const protocol::record_view&, const record_origin&)>& use) {
  const auto fetched = fetch_record_batch(client, address, memory);
  const auto& batches = fetched.windows.front().batches;
  if (!batches.empty() && batches.front().base_offset() <= address.at) {
    record_origin origin{batches.front().compressed_by().value_or(protocol::codec::none)};
    if (batches.front().is_transactional()) origin.transaction = transaction_of_batch(client, address, batches.front());
    offset_span span{address.at, address.at + 1};
    const auto read =
        bounded_batch_reader(memory).read(batches.front(), span, [&](const protocol::record_view& record) {
          use(record, origin);
          return false;
        });
    if (!read) throw unreadable_record(address, read.error().detail);
    if (span.first == span.end) return;
  }
  throw failure(failure_kind::not_found,
                "No record at " + record_address_name(address) +
                    ": it was deleted or compacted, is a transaction marker, or has not been written yet");
}

formatted_record read_record(net::client& client, const record_address& address, const record_formats& formats,
                             record_memory& memory) {
  formatted_record out;
  with_record(client, address, memory, [&](const protocol::record_view& record, const record_origin& origin) {
    memory.hold(record_memory::results, 3 * formats.text_bytes_max);
    out = record_formatter(client, address.topic, formats, memory).format(address.partition, record);
    out.transaction = origin.transaction;
  });
  return out;
}

}  // namespace jackdaw::admin
