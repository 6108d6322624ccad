#include "record_requests.hpp"

#include "common/offset_lookup.hpp"
#include "jackdaw/admin/offsets.hpp"
#include "jackdaw/protocol/batch_filter.hpp"

namespace jackdaw::admin {
namespace {

// Groups a request's partitions by leader, and finds the result that belongs to a partition of a response.
struct leader_routing {
  std::map<broker_id, std::vector<std::size_t>> by_leader;
  std::map<partition_id, std::size_t> index;
  std::vector<broker_id> leaders;

  void add(const net::topic_metadata& topic, partition_id partition, partition_outcome& out) {
    const std::size_t position = index.size();
    index.emplace(partition, position);
    out.leader = record_leader(topic, partition);
    if (out.leader.value() < 0) {
      out.error = protocol::error_code::leader_not_available;
      return;
    }
    if (!by_leader.contains(out.leader)) leaders.push_back(out.leader);
    by_leader[out.leader].push_back(position);
  }

  void add_causes(const omissions& failed, std::vector<fetched_window>& out) {
    for (const auto& [leader, cause] : failed) {
      for (const auto i : by_leader[leader]) out[i].cause = cause;
    }
  }
};

void split_fetched_batches(const protocol::fetch_response::partition_data& data, fetched_window& out) {
  out.data = &data;
  out.error = data.error_code;
  out.log_start = data.log_start_offset;
  const bytes_view bytes = data.records ? data.records->bytes() : bytes_view();
  protocol::batch_filter visible(data);
  protocol::batch_iterator batches(bytes);
  for (auto next = batches.next(); next && *next && (*next)->magic() == protocol::batch_magic; next = batches.next()) {
    const auto& batch = **next;
    if (out.bytes == 0) out.first = batch.base_offset();
    out.end = batch.next_offset();
    out.bytes += std::ssize(batch.bytes());
    out.largest_batch_bytes = std::max(out.largest_batch_bytes, std::ssize(batch.bytes()));
    if (visible.accepts(batch)) out.batches.push_back(batch);
  }
  if (out.bytes != 0 || bytes.size() < protocol::batch_header_bytes) return;
  const protocol::batch_view header(bytes);
  const auto size = protocol::peek_batch_size(bytes);
  if (!size || header.magic() != protocol::batch_magic) {
    out.error = protocol::error_code::corrupt_message;
    return;
  }
  out.is_truncated = true;
  out.first = header.base_offset();
  out.end = header.next_offset();
  out.largest_batch_bytes = static_cast<std::int64_t>(*size);
}

}  // namespace

const net::topic_metadata& load_record_topic(net::client& client, const std::string& name) {
  need(client.refresh_metadata(std::vector{name}));
  const auto* topic = client.metadata().topic(name);
  auto code = topic != nullptr ? topic->error : protocol::error_code::unknown_topic_or_partition;
  if (code == protocol::error_code::none && topic->partitions.empty())
    code = protocol::error_code::leader_not_available;
  if (code != protocol::error_code::none) throw refused("topic '" + name + "'", code);
  return *topic;
}

broker_id record_leader(const net::topic_metadata& topic, partition_id partition) {
  const auto index = static_cast<std::size_t>(partition.value());
  if (index < topic.partitions.size()) return topic.partitions[index].leader;
  throw failure(failure_kind::not_found,
                "Partition " + record_partition_name(topic.name, partition) + " does not exist");
}

std::string record_partition_name(std::string_view topic, partition_id partition) {
  return std::string(topic) + '-' + std::to_string(partition.value());
}

std::string oversized_batch_reason(std::int64_t bytes) {
  return "the batch of " + std::to_string(bytes) + " bytes exceeds the memory limit";
}

std::vector<listed_offset> list_record_offsets(net::client& client, const net::topic_metadata& topic,
                                               const std::vector<partition_id>& partitions, std::int64_t timestamp,
                                               bool is_read_committed) {
  std::vector<offset_lookup> lookups;
  for (const auto partition : partitions) lookups.push_back({topic.name, partition, record_leader(topic, partition)});
  look_up_offsets(client, lookups, timestamp, is_read_committed);
  std::vector<listed_offset> out;
  for (const auto& lookup : lookups)
    out.push_back(
        {{lookup.code, lookup.leader, lookup.transport_error ? lookup.transport_error->detail : ""}, lookup.at});
  return out;
}

partition_outcome confirm_log_end(net::client& client, const net::topic_metadata& topic, partition_id partition,
                                  offset at, bool is_read_committed) {
  const auto end = list_record_offsets(client, topic, {partition}, latest_offset, is_read_committed).front();
  const bool has_grown = end.error == protocol::error_code::none && at < end.at;
  return {has_grown ? protocol::error_code::offset_not_available : end.error, end.leader, end.cause};
}

fetched_windows fetch_windows(net::client& client, const net::topic_metadata& topic,
                              const std::vector<fetch_window>& windows, bool is_read_committed) {
  fetched_windows out;
  leader_routing routing;
  for (const auto& window : windows) routing.add(topic, window.partition, out.windows.emplace_back());
  const auto make = [&](broker_id to, std::int16_t) {
    protocol::fetch_request request;
    request.max_bytes = 0;
    request.isolation_level = is_read_committed ? 1 : 0;
    auto& entry = request.topics.emplace_back();
    entry.topic = topic.name;
    entry.topic_id = topic.id;
    for (const auto i : routing.by_leader[to]) {
      auto& p = entry.partitions.emplace_back();
      p.partition = windows[i].partition;
      p.fetch_offset = windows[i].from;
      p.partition_max_bytes = static_cast<std::int32_t>(windows[i].bytes);
      request.max_bytes += p.partition_max_bytes;
    }
    return request;
  };
  omissions silent;
  out.responses = fan_out<protocol::fetch_response>(client, routing.leaders, make, silent);
  routing.add_causes(silent, out.windows);
  for (const auto& [leader, response] : out.responses) {
    const auto& requested = routing.by_leader[leader];
    for (const auto i : requested) out.windows[i].error = response.body.error_code;
    for (const auto& entry : response.body.responses) {
      for (const auto& p : entry.partitions) split_fetched_batches(p, out.windows[routing.index.at(p.partition_index)]);
    }
    const auto is_empty = [&](std::size_t i) { return out.windows[i].end == no_offset; };
    const bool has_records = !std::all_of(requested.begin(), requested.end(), is_empty);
    for (const auto i : requested) {
      out.windows[i].is_crowded_out = has_records && is_empty(i);
      out.windows[i].is_throttled = !has_records && response.body.throttle_time_ms > 0;
    }
  }
  return out;
}

}  // namespace jackdaw::admin
