#include "source_offsets.hpp"

#include "jackdaw/protocol/messages/fetch.hpp"
#include "jackdaw/protocol/messages/list_offsets.hpp"
#include "jackdaw/protocol/messages/offset_for_leader_epoch.hpp"
#include "jackdaw/protocol/record_batch.hpp"

namespace jackdaw::broker {
namespace {

constexpr std::int64_t latest_timestamp = -1;
constexpr std::int64_t earliest_timestamp = -2;
// Gets the log end offset instead of the high watermark, with the permissions of a consumer.
constexpr broker_id debugging_replica{-2};
constexpr std::int16_t fetch_by_name_version = 12;

// The partitions of one leader, with their positions in the caller's list.
using leader_partitions = std::map<std::pair<std::string_view, partition_id>, std::size_t>;

std::map<broker_id, leader_partitions> by_leader(const source_partition_list& asked) {
  std::map<broker_id, leader_partitions> leaders;
  for (std::size_t i = 0; i < asked.size(); ++i) {
    if (asked[i].at.leader.value() >= 0) leaders[asked[i].at.leader][{asked[i].topic, asked[i].index}] = i;
  }
  return leaders;
}

struct offset_query {
  std::int64_t timestamp;
  bool is_read_committed;
  bool includes_unreplicated;
  offset link::source_offsets::*into;
};
constexpr offset_query start_query{earliest_timestamp, false, false, &link::source_offsets::start};
constexpr offset_query high_watermark_query{latest_timestamp, false, false, &link::source_offsets::end};
constexpr offset_query last_stable_query{latest_timestamp, true, false, &link::source_offsets::last_stable};
constexpr offset_query log_end_query{latest_timestamp, false, true, &link::source_offsets::end};

// Some services accept ListOffsets only from consumers.
bool is_replica_id_rejected(protocol::error_code code) {
  using protocol::error_code;
  return code == error_code::invalid_request || code == error_code::unsupported_version ||
         code == error_code::cluster_authorization_failed || code == error_code::policy_violation;
}

task<bool> list_at_leader(source_client* client, const source_partition_list* asked, const leader_partitions* led,
                          offset_query query, std::vector<link::source_offsets>* out) {
  protocol::list_offsets_request request;
  const bool is_as_replica = query.includes_unreplicated && client->features().has_log_end_offset;
  request.replica_id = is_as_replica ? debugging_replica : broker_id{-1};
  request.isolation_level = query.is_read_committed ? 1 : 0;
  for (const auto& [name, i] : *led) {
    if (request.topics.empty() || request.topics.back().name != name.first)
      request.topics.emplace_back().name = name.first;
    request.topics.back().partitions.push_back({name.second, (*asked)[i].at.epoch, query.timestamp, {}});
  }
  const auto response = co_await call(to_source(*client, (*asked)[led->begin()->second].at.leader), request);
  if (!response) co_return false;
  for (const auto& topic : response->body.topics) {
    for (const auto& p : topic.partitions) {
      if (is_as_replica && is_replica_id_rejected(p.error_code)) client->note_hidden_log_end();
      const auto found = led->find({topic.name, p.partition_index});
      if (found != led->end() && p.error_code == protocol::error_code::none)
        (*out)[found->second].*query.into = std::max(p.offset, no_offset);
    }
  }
  co_return true;
}

// The end comes last, so that it is never below the start.
task<> list_bounds_at_leader(source_client* client, const source_partition_list* asked, const leader_partitions* led,
                             std::vector<link::source_offsets>* out) {
  const bool has_responded = co_await list_at_leader(client, asked, led, start_query, out);
  if (has_responded) co_await list_at_leader(client, asked, led, high_watermark_query, out);
}

task<> list_one_at_leader(source_client* client, const source_partition_list* asked, const leader_partitions* led,
                          offset_query query, std::vector<link::source_offsets>* out) {
  const bool had_log_end = client->features().has_log_end_offset;
  co_await list_at_leader(client, asked, led, query, out);
  if (query.includes_unreplicated && had_log_end && !client->features().has_log_end_offset)
    co_await list_at_leader(client, asked, led, query, out);
}

task<> find_at_leader(source_client* client, const source_partition_list* asked, const leader_partitions* led,
                      const std::vector<leader_epoch>* epochs, std::vector<metadata::fork_point>* out) {
  protocol::offset_for_leader_epoch_request request;
  request.replica_id = broker_id{-1};
  for (const auto& [name, i] : *led) {
    if (request.topics.empty() || request.topics.back().topic != name.first)
      request.topics.emplace_back().topic = name.first;
    request.topics.back().partitions.push_back({name.second, (*asked)[i].at.epoch, (*epochs)[i], {}});
  }
  const auto response = co_await call(to_source(*client, (*asked)[led->begin()->second].at.leader), request);
  if (!response) co_return;
  for (const auto& topic : response->body.topics) {
    for (const auto& p : topic.partitions) {
      const auto found = led->find({topic.topic, p.partition});
      if (found != led->end() && p.error_code == protocol::error_code::none)
        (*out)[found->second] = {p.leader_epoch, p.end_offset};
    }
  }
}

}  // namespace

void add_partitions(source_partition_list& to, const std::string& name, const link::source_topic& topic) {
  std::int32_t index = 0;
  for (const auto& p : topic.partitions) to.push_back({name, partition_id{index++}, p});
}

task<std::vector<link::source_offsets>> list_source_offsets(source_client* client, const source_partition_list* asked,
                                                            offset_kinds kinds) {
  std::vector<link::source_offsets> out(asked->size());
  const auto leaders = by_leader(*asked);
  std::vector<task<>> parts;
  for (const auto& [id, led] : leaders) {
    if (kinds == offset_kinds::start_and_end) {
      parts.push_back(list_bounds_at_leader(client, asked, &led, &out));
      continue;
    }
    // The ListOffsets requests are pipelined. Their order does not matter, because a promotion reads the offsets
    // again and requires the same values, and an offset barrier uses each value by itself.
    parts.push_back(list_one_at_leader(client, asked, &led, start_query, &out));
    if (kinds == offset_kinds::for_promotion)
      parts.push_back(list_one_at_leader(client, asked, &led, last_stable_query, &out));
    parts.push_back(list_one_at_leader(client, asked, &led, log_end_query, &out));
  }
  co_await when_all(std::move(parts));
  co_return out;
}

task<std::vector<metadata::fork_point>> find_epoch_ends(source_client* client, const source_partition_list* asked,
                                                        const std::vector<leader_epoch>* epochs) {
  std::vector<metadata::fork_point> out(asked->size(), {leader_epoch{}, no_offset});
  const auto leaders = by_leader(*asked);
  std::vector<task<>> parts;
  for (const auto& [id, led] : leaders) parts.push_back(find_at_leader(client, asked, &led, epochs, &out));
  co_await when_all(std::move(parts));
  co_return out;
}

task<std::optional<leader_epoch>> find_batch_epoch(source_client* client, const source_partition_ref* asked,
                                                   offset at) {
  protocol::fetch_request request;
  request.max_wait_ms = request.min_bytes = 0;
  request.max_bytes = 1;
  request.topics.emplace_back().topic = asked->topic;
  auto& entry = request.topics.back().partitions.emplace_back();
  entry.partition = asked->index;
  entry.current_leader_epoch = asked->at.epoch;
  entry.fetch_offset = at;
  entry.partition_max_bytes = 1;
  const auto response =
      co_await call(to_source(*client, asked->at.leader), with_version(fetch_by_name_version, request));
  if (!response || response->body.responses.empty() || response->body.responses[0].partitions.empty())
    co_return std::nullopt;
  const auto& row = response->body.responses[0].partitions[0];
  if (row.error_code != protocol::error_code::none) co_return std::nullopt;
  const auto batch = protocol::batch_iterator(row.records ? row.records->bytes() : bytes_view()).next();
  co_return batch&&* batch && (*batch)->base_offset() <= at ? (*batch)->leader_epoch() : leader_epoch();
}

}  // namespace jackdaw::broker
