#include "topic_reader.hpp"

#include <algorithm>

#include "jackdaw/protocol/record_batch.hpp"
#include "request_template.hpp"

namespace jackdaw::bench {
namespace {

constexpr std::int16_t fetch_version = 12;  // the newest that names topics
constexpr std::int32_t usual_wait_ms = 500;

}  // namespace

topic_reader::topic_reader(int port, std::string topic, std::span<const std::int32_t> partitions, bool uses_session)
    : socket_(port), topic_(std::move(topic)) {
  request_.min_bytes = 1;
  request_.session_epoch = uses_session ? 0 : -1;
  request_.topics.emplace_back().topic = topic_;
  for (const std::int32_t partition : partitions) positions_[partition] = offset{0};
  do {
    fetch(0);
    while (!take_answer()) {
    }
  } while (!delivered_.empty());
  fetch(usual_wait_ms);
}

const std::vector<std::int32_t>& topic_reader::receive() {
  if (take_answer()) fetch(usual_wait_ms);
  return delivered_;
}

void topic_reader::fetch(std::int32_t max_wait_ms) {
  auto& entries = request_.topics.front().partitions;
  entries.clear();
  for (const auto& [partition, position] : positions_) {
    if (request_.session_id != 0 && std::ranges::find(delivered_, partition) == delivered_.end()) continue;
    auto& entry = entries.emplace_back();
    entry.partition = partition_id{partition};
    entry.fetch_offset = position;
    entry.partition_max_bytes = 1024 * 1024;
  }
  request_.max_wait_ms = max_wait_ms;
  socket_.send(frame_of(request_, fetch_version));
}

bool topic_reader::take_answer() {
  delivered_.clear();
  socket_.receive();
  const bytes_view frame = socket_.next_frame();
  if (frame.empty()) return false;
  const auto response = protocol::decode_response<protocol::fetch_response>(frame, fetch_version);
  if (!response) give_up(to_string(response.error()));
  request_outcome outcome;
  outcome.note(response->body.error_code);
  request_.session_id = response->body.session_id;
  if (request_.session_id != 0) ++request_.session_epoch;
  for (const auto& topic : response->body.responses) {
    for (const auto& row : topic.partitions) {
      outcome.note(row.error_code);
      if (!row.records) continue;
      offset& position = positions_.at(row.partition_index.value());
      protocol::batch_iterator batches({row.records->data, row.records->size});
      while (const auto batch = batches.next().value()) {
        position = batch->next_offset();
        delivered_.push_back(row.partition_index.value());
      }
    }
  }
  if (!outcome.error.empty()) give_up(outcome.error);
  return true;
}

}  // namespace jackdaw::bench
