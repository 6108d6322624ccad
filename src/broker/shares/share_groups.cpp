#include "share_groups.hpp"

#include <algorithm>
#include <utility>

#include "context/calls.hpp"
#include "context/node_pools.hpp"
#include "entry/api_notation.hpp"
#include "entry/shard_calls.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/controller/features.hpp"
#include "jackdaw/protocol/messages/read_share_group_state.hpp"
#include "jackdaw/protocol/messages/write_share_group_state.hpp"
#include "share_fetch.hpp"

namespace jackdaw::broker {

using metadata::share_partition_change;
using protocol::error_code;

namespace {

std::int16_t share_level(const metadata::image& image) noexcept {
  return image.feature_level(controller::share_groups_feature);
}

struct share_pools final : feature_pools {
  explicit share_pools(const broker_config& config)
      : sessions(static_cast<std::size_t>(setting<std::int64_t>(config, "group.share.max.share.sessions"))) {}
  shared_budget sessions;
};

}  // namespace

namespace api_notation {

constexpr api_entry share_apis[] = {
    repeatable(by_coordinator(
        row(api_key::share_group_heartbeat, 1, 1, handle_share_group_heartbeat, {{read, group}, {describe, topic}}))),
    repeatable(by_coordinator(
        row(api_key::share_group_describe, 1, 1, handle_share_group_describe, {{describe, group}, {describe, topic}}))),
    row(api_key::share_fetch, 1, 2, handle_share_fetch, {{read, group}, {read, topic}}),
    row(api_key::share_acknowledge, 1, 2, handle_share_acknowledge, {{read, group}, {read, topic}}),
    repeatable(by_coordinator(node_row(api_key::read_share_group_state, 0, 0, handle_read_share_group_state))),
    repeatable(by_coordinator(node_row(api_key::write_share_group_state, 0, 1, handle_write_share_group_state))),
    repeatable(by_coordinator(row(api_key::describe_share_group_offsets, 0, 1, handle_describe_share_group_offsets,
                                  {{describe, group}, {describe, topic}}))),
    by_coordinator(row(api_key::alter_share_group_offsets, 0, 0, handle_alter_share_group_offsets,
                       {{read, group}, {read, topic}})),
    by_coordinator(row(api_key::delete_share_group_offsets, 0, 0, handle_delete_share_group_offsets,
                       {{remove, group}, {read, topic}})),
};

}  // namespace api_notation

constinit const feature_definition share_groups::definition{
    .attach = [](shard_state& shard) { shard.features.add<share_groups>(shard); },
    .add_pools = [](const server_info& server, node_pools& pools) { pools.features.add<share_pools>(server.config); },
    .apis = api_notation::share_apis};

bool has_share_groups(const metadata::image& image) noexcept { return share_level(image) >= 1; }
bool has_dead_letter_queues(const metadata::image& image) noexcept {
  return share_level(image) >= controller::dead_letters_level;
}

share_groups::share_groups(shard_state& shard)
    : partitions(shard, shard.partitions, *this),
      sessions(shard.pools().features.get<share_pools>().sessions),
      shard_(shard) {
  shard.fetch_listeners.push_back(this);
}

share_groups::~share_groups() = default;

// ---- members that are connected here

void share_groups::end_session(std::uint64_t number) {
  const fetch_key key{shard_.id(), number};
  if (const auto owners = owners_.extract(number)) {
    for (const auto owner : owners.mapped())
      shard_.env.post(owner, [key](broker::shard& s) { shares_of(s.state()).partitions.end_session(key); });
  }
  // A fetch that waits for records by this session is answered now: the answers to the member's later requests come
  // behind it.
  for (const auto& [id, fetch] : fetches) {
    if (fetch->session() == number) records_available({shard_.id(), id});
  }
}

void share_groups::connection_closed(connection_id connection) {
  for (auto at = fetches.begin(); at != fetches.end();) {
    if (at->second->connection() == connection) {
      at->second->stop_waiting();
      at = fetches.erase(at);
    } else {
      ++at;
    }
  }
  for (const auto number : sessions.remove_all_of(connection)) end_session(number);
}

void share_groups::data_arrived(std::uint64_t fetch_id) {
  if (const auto found = fetches.find(fetch_id); found != fetches.end()) found->second->look_again();
}

void share_groups::records_available(fetch_key waiting) {
  shard_.env.post(waiting.home, [id = waiting.fetch_id](broker::shard& s) { shares_of(s.state()).data_arrived(id); });
}

// ---- the groups' progress, at the coordinator

void share_groups::read_progress(const share_key& key, leader_epoch epoch, unique_function<void(progress)> done) {
  protocol::read_share_group_state_request asked;
  asked.group_id = key.group;
  auto& topic = asked.topics.emplace_back();
  topic.topic_id = key.partition.topic_id;
  auto& p = topic.partitions.emplace_back();
  p.partition = key.partition.partition;
  p.leader_epoch = epoch;
  start_call(shard_, to_this_node(), asked, [done = std::move(done)](const auto& answer) mutable {
    progress found;
    if (!answer || answer->body.results.size() != 1 || answer->body.results[0].partitions.size() != 1) {
      found.error = error_code::coordinator_not_available;
      return done(std::move(found));
    }
    const auto& row = answer->body.results[0].partitions[0];
    found.error = row.error_code;
    found.state.state_epoch = row.state_epoch;
    found.state.start = row.start_offset;
    for (const auto& b : row.state_batches) {
      found.state.batches.push_back({b.first_offset, b.last_offset,
                                     static_cast<metadata::share_record_state>(b.delivery_state), b.delivery_count});
    }
    done(std::move(found));
  });
}

void share_groups::write_progress(const std::string& group, std::vector<share_partition_change> changes,
                                  unique_function<void(std::vector<error_code>)> done) {
  protocol::write_share_group_state_request asked;
  asked.group_id = group;
  std::vector<partition_key> keys;
  for (const auto& c : changes) {
    keys.push_back({c.topic, c.partition});
    if (asked.topics.empty() || asked.topics.back().topic_id != c.topic) asked.topics.emplace_back().topic_id = c.topic;
    auto& p = asked.topics.back().partitions.emplace_back();
    p.partition = c.partition;
    p.state_epoch = c.state_epoch;
    p.leader_epoch = c.leader_epoch;
    p.start_offset = c.start;
    p.delivery_complete_count = c.complete_count;
    for (const auto& b : c.batches)
      p.state_batches.push_back({b.first, b.last, static_cast<std::int8_t>(b.state), b.delivery_count, {}});
  }
  start_call(shard_, to_this_node(), asked,
             [keys = std::move(keys), done = std::move(done)](const auto& answer) mutable {
               std::map<partition_key, error_code> code_by_partition;
               if (answer) {
                 for (const auto& topic : answer->body.results) {
                   for (const auto& p : topic.partitions)
                     code_by_partition[{topic.topic_id, p.partition}] = p.error_code;
                 }
               }
               std::vector<error_code> codes;
               for (const auto& key : keys) {
                 const auto row = code_by_partition.find(key);
                 codes.push_back(row == code_by_partition.end() ? error_code::coordinator_not_available : row->second);
               }
               done(std::move(codes));
             });
}

}  // namespace jackdaw::broker
