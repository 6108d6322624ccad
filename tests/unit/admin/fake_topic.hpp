// A transport that serves Metadata, ListOffsets, Fetch and Produce for one topic from memory.
#pragma once

#include <functional>

#include "jackdaw/net/client.hpp"
#include "jackdaw/protocol/messages/fetch.hpp"
#include "jackdaw/protocol/messages/list_offsets.hpp"
#include "jackdaw/protocol/messages/produce.hpp"
#include "jackdaw/protocol/messages/write_txn_markers.hpp"
#include "jackdaw/protocol/record_builder.hpp"

namespace jackdaw::admin {

struct fake_log {
  struct stored_batch {
    std::vector<std::byte> bytes;
    bool ends_segment = false;
  };
  std::vector<stored_batch> batches;
  std::vector<protocol::fetch_response::aborted_transaction> aborted;
  offset start{0};
  offset end{0};
  broker_id leader{1};
  bool has_stale_high_watermark = false;  // a new leader that cannot serve its records yet

  void append(protocol::batch_builder& builder) {
    const auto batch = builder.finish().value();
    batches.push_back({{batch.bytes().begin(), batch.bytes().end()}});
    end = batch.next_offset();
  }
  void append(const std::string& value, protocol::codec codec = protocol::codec::none) {
    protocol::batch_options options;
    options.base_offset = end;
    options.compression.type = codec;
    protocol::batch_builder builder(options);
    builder.add({{end.value()}, std::nullopt, as_bytes(value), {}});
    append(builder);
  }
};

struct fake_topic {
  uuid id{1, 1};
  std::vector<fake_log> logs;
  std::function<void()> before_request = [] {};
  protocol::error_code produce_error = protocol::error_code::none;
  std::optional<errc> produce_failure;
  broker_id unresponsive_broker{INT32_MAX};
  int timeouts = 0;
  int fetches = 0;
  std::size_t fetched_partitions = 0;
  int produces = 0;
  protocol::error_code marker_error = protocol::error_code::none;
};

class fake_topic_transport final : public net::client_transport {
 public:
  explicit fake_topic_transport(fake_topic& topic) : topic_(topic) {}
  bool poll(std::chrono::milliseconds, int) override { return false; }
  bool is_idle() const noexcept override { return true; }
  // Makes a scan that does not advance fail instead of hang.
  bool has_expired() const noexcept override { return topic_.fetches > 5000; }

  void send(net::raw_request request, broker_id to) override {
    topic_.before_request();
    to_ = to;
    if (to == topic_.unresponsive_broker) {
      ++topic_.timeouts;
      return request.done(fail(errc::timed_out, "timed out"));
    }
    if (request.key == protocol::api_key::produce && topic_.produce_failure)
      return request.done(fail(*topic_.produce_failure, "failed"));
    switch (request.key) {
      case protocol::api_key::metadata: return serve<protocol::metadata_request>(request);
      case protocol::api_key::list_offsets: return serve<protocol::list_offsets_request>(request);
      case protocol::api_key::fetch: return serve<protocol::fetch_request>(request);
      case protocol::api_key::produce: return serve<protocol::produce_request>(request);
      case protocol::api_key::write_txn_markers: return serve<protocol::write_txn_markers_request>(request);
      default: return request.done(fail(errc::unsupported, "not implemented"));
    }
  }

 private:
  template <class Request>
  void serve(net::raw_request& raw) {
    constexpr auto version = Request::version_max;
    constexpr std::size_t header_bytes = 4 + 10 + std::string_view("jackdaw").size() + 1;
    const auto frame = raw.encode(version, {}).value();
    const auto request = protocol::decode_message<Request>(bytes_view(frame).subspan(header_bytes), version).value();
    const auto response = protocol::encode_response_frame({}, respond(request), version).bytes;
    net::raw_reply reply{buffer(response.size() - 4), version};
    std::memcpy(reply.frame.data(), response.data() + 4, reply.frame.size());
    raw.done(std::move(reply));
  }

  const fake_log& log_of(partition_id id) const { return topic_.logs.at(static_cast<std::size_t>(id.value())); }

  protocol::metadata_response respond(const protocol::metadata_request&) const {
    protocol::metadata_response out;
    auto& topic = out.topics.emplace_back();
    topic.name = "t";
    topic.topic_id = topic_.id;
    std::int32_t index = 0;
    for (const auto& log : topic_.logs) {
      topic.partitions.emplace_back().partition_index = partition_id{index++};
      topic.partitions.back().leader_id = log.leader;
    }
    return out;
  }

  protocol::write_txn_markers_response respond(const protocol::write_txn_markers_request&) const {
    protocol::write_txn_markers_response out;
    out.markers.emplace_back().topics.emplace_back().partitions.emplace_back().error_code = topic_.marker_error;
    return out;
  }

  protocol::list_offsets_response respond(const protocol::list_offsets_request& request) const {
    protocol::list_offsets_response out;
    auto& rows = out.topics.emplace_back().partitions;
    out.topics.back().name = request.topics.at(0).name;
    for (const auto& p : request.topics.at(0).partitions) {
      const auto& log = log_of(p.partition_index);
      rows.emplace_back().partition_index = p.partition_index;
      rows.back().offset = p.timestamp == -1 ? log.end : log.start;
      if (p.timestamp == -1 && log.has_stale_high_watermark)
        rows.back().error_code = protocol::error_code::offset_not_available;
      if (log.leader != to_) rows.back().error_code = protocol::error_code::not_leader_or_follower;
    }
    return out;
  }

  protocol::produce_response respond(const protocol::produce_request&) {
    ++topic_.produces;
    protocol::produce_response out;
    out.responses.emplace_back().partition_responses.emplace_back().error_code = topic_.produce_error;
    return out;
  }

  // Like the console's transport, truncates an oversized first batch to max_bytes.
  protocol::fetch_response respond(const protocol::fetch_request& request) {
    ++topic_.fetches;
    topic_.fetched_partitions += request.topics.at(0).partitions.size();
    records_.clear();
    protocol::fetch_response out;
    auto& rows = out.responses.emplace_back().partitions;
    std::int64_t left = request.max_bytes;
    for (const auto& p : request.topics.at(0).partitions) {
      const auto& log = log_of(p.partition);
      auto& row = rows.emplace_back();
      row.partition_index = p.partition;
      row.log_start_offset = log.start;
      row.aborted_transactions = log.aborted;
      if (p.fetch_offset < log.start || p.fetch_offset > log.end)
        row.error_code = protocol::error_code::offset_out_of_range;
      if (log.leader != to_) row.error_code = protocol::error_code::not_leader_or_follower;
      if (row.error_code != protocol::error_code::none || log.has_stale_high_watermark) continue;
      auto& bytes = records_.emplace_back();
      for (const auto& batch : log.batches) {
        if (protocol::batch_view(batch.bytes).last_offset() < p.fetch_offset) continue;
        const auto size = std::ssize(batch.bytes);
        if (left != request.max_bytes && (size > left || std::ssize(bytes) + size > p.partition_max_bytes)) break;
        bytes.insert(bytes.end(), batch.bytes.begin(), batch.bytes.begin() + std::min(size, left));
        left -= size;
        if (batch.ends_segment) break;
      }
      row.records = protocol::records_view::of(bytes);
    }
    return out;
  }

  fake_topic& topic_;
  broker_id to_;
  std::vector<std::vector<std::byte>> records_;
};

}  // namespace jackdaw::admin
