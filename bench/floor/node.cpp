#include "node.hpp"

#include <algorithm>

#include "jackdaw/protocol/record_batch.hpp"

namespace jackdaw::bench {
namespace {

constexpr std::size_t correlation_id_at = 4;  // after the API key and version
constexpr std::int32_t forwarded = -1;        // the correlation ID of requests from a leader; clients count up from 0

void add(std::vector<std::byte>& to, bytes_view bytes) { to.insert(to.end(), bytes.begin(), bytes.end()); }

}  // namespace

result<void> node::handle(connection& from, mutable_bytes frame) {
  if (const auto sender = std::ranges::find(followers_, &from, &follower::link); sender != followers_.end()) {
    ++sender->acknowledged;
    commit();
    return {};
  }
  if (frame.size() < correlation_id_at + sizeof forwarded) return fail(errc::corrupt, "truncated request header");
  const bool is_leader = !followers_.empty() && load_be<std::int32_t>(frame.data() + correlation_id_at) != forwarded;
  if (is_leader && load_be<std::int16_t>(frame.data()) == protocol::fetch_request::api_key) return fetch(from, frame);
  appended_.clear();
  auto response = answer(frame, options_, [this](std::string_view topic, partition_id partition, mutable_bytes batch) {
    appended_.emplace_back(partition, batch);
    return files_.append(topic, partition, batch);
  });
  if (!response) return response.error();
  if (is_leader && !appended_.empty()) {
    store_be(frame.data() + correlation_id_at, forwarded);
    replicate(from, frame, std::move(*response));
  } else {
    add(from.out, *response);
  }
  return {};
}

void node::replicate(connection& producer, bytes_view frame, std::vector<std::byte> response) {
  std::byte size[4];
  store_be(size, static_cast<std::int32_t>(frame.size()));
  for (const follower& each : followers_) {
    send(*each.link, size);
    send(*each.link, frame);
  }
  uncommitted_request& request = uncommitted_.emplace_back();
  request.producer = &producer;
  request.response = std::move(response);
  request.batches.reserve(appended_.size());
  for (const auto& [partition, batch] : appended_) {
    request.batches.emplace_back(partition, std::vector<std::byte>(batch.begin(), batch.end()));
  }
}

void node::commit() {
  const std::uint64_t replicated = std::ranges::min(followers_, {}, &follower::acknowledged).acknowledged;
  for (; committed_ < replicated; ++committed_, uncommitted_.pop_front()) {
    const uncommitted_request& request = uncommitted_.front();
    send(*request.producer, request.response);
    for (const auto& [partition, batch] : request.batches) {
      for (subscription& each : subscriptions_[partition.value()]) {
        if (each.unsent.empty()) each.reader->ready.push_back(&each);
        add(each.unsent, batch);
        each.high_watermark = protocol::batch_view(batch).next_offset();
        wake(*each.reader);
      }
    }
  }
}

result<void> node::fetch(connection& from, bytes_view frame) {
  protocol::reader in(frame);
  const auto header = protocol::decode_request_header(in);
  if (!header) return header.error();
  const auto request = protocol::decode_message<protocol::fetch_request>(in, header->api_version);
  if (!request) return request.error();
  consumer& reader = consumers_[&from];
  if (reader.socket == nullptr) {
    reader.socket = &from;
    for (const auto& topic : request->topics) {
      reader.topic = topic.topic;
      for (const auto& entry : topic.partitions) {
        subscriptions_[entry.partition.value()].push_back({&reader, entry.partition, offset{0}, {}});
      }
    }
  }
  reader.id = header->correlation_id;
  reader.version = header->api_version;
  reader.is_waiting = true;
  if (request->max_wait_ms == 0 || !reader.ready.empty()) wake(reader);
  return {};
}

void node::wake(consumer& reader) {
  if (std::exchange(reader.is_waiting, false)) woken_.push_back(&reader);
}

void node::respond(consumer& reader) {
  fetch_response_.session_id = 1;
  fetch_response_.responses.resize(1);
  auto& topic = fetch_response_.responses.front();
  topic.topic = reader.topic;
  topic.partitions.clear();
  for (const subscription* each : reader.ready) {
    auto& entry = topic.partitions.emplace_back();
    entry.partition_index = each->partition;
    entry.high_watermark = entry.last_stable_offset = each->high_watermark;
    entry.records = protocol::records_view::of(each->unsent);
  }
  send(*reader.socket, protocol::encode_response_frame(reader.id, fetch_response_, reader.version).bytes);
  for (subscription* each : reader.ready) each->unsent.clear();
  reader.ready.clear();
}

void node::send(connection& to, bytes_view bytes) {
  if (to.out.empty()) to_flush_.push_back(&to);  // otherwise a flush is already due, or is waiting for the socket
  add(to.out, bytes);
}

void node::finish_pass(std::vector<connection*>& to_flush) {
  for (consumer* reader : woken_) respond(*reader);
  woken_.clear();
  to_flush.clear();
  to_flush.swap(to_flush_);
}

}  // namespace jackdaw::bench
