#include "marker_batch.hpp"

#include <cstring>

namespace jackdaw::broker {

std::shared_ptr<buffer> marker_batch(const marker_fields& marker, timestamp_ms now) {
  const auto bytes = protocol::encode_marker(marker, now);
  auto frame = std::make_shared<buffer>(bytes.size());
  std::memcpy(frame->data(), bytes.data(), bytes.size());
  return frame;
}

append_job_ptr marker_job(const partition_key& key, const marker_fields& marker, timestamp_ms now) {
  auto job = std::make_unique<append_job>();
  job->frame = marker_batch(marker, now);
  auto& item = job->items.emplace_back();
  item.topic_id = key.topic_id;
  item.partition = key.partition;
  item.records = {job->frame->data(), job->frame->size()};
  item.transaction = transaction_part::marker;
  return job;
}

}  // namespace jackdaw::broker
