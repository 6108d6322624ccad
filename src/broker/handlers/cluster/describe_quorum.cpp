// DescribeQuorum (KIP-595, KIP-836): the leader of the metadata quorum, and how far each of its members is.
#include "jackdaw/protocol/messages/describe_quorum.hpp"

#include <chrono>
#include <optional>

#include "context/disk_monitor.hpp"
#include "entry/request_checks.hpp"
#include "entry/shard_calls.hpp"
#include "handlers/handlers.hpp"
#include "jackdaw/protocol/controller_disks.hpp"
#include "jackdaw/protocol/messages/broker_activity.hpp"
#include "jackdaw/protocol/stale_metadata.hpp"
#include "member/cluster_member.hpp"

namespace jackdaw::broker {
namespace {

using protocol::describe_quorum_request;
using protocol::describe_quorum_response;
using protocol::error_code;

constexpr std::string_view metadata_topic = "__cluster_metadata";

// The raft node's state, read on shard 0 and taken to the request's home shard.
struct quorum_state {
  bool is_leader = false;
  broker_id leader;
  std::int64_t term = 0;
  std::int64_t high_watermark = 0;
  struct member {
    raft::voter node;
    std::int64_t end = 0;
    bool is_voter = true;
    // How long ago the leader last heard from this member, and last saw it caught up; nothing: never.
    std::optional<duration> heard{};
    std::optional<duration> caught_up{};
    bool has_stale_metadata = false;
  };
  std::vector<member> members;
  std::vector<disk_problem> disks;
};

// The name of the listener that the voters' endpoints belong to.
const std::string& quorum_listener(const broker_config& c) {
  return c.controller_listeners.empty() ? c.inter_broker_listener : c.controller_listeners.front().name;
}

std::optional<duration> age(time_point then, time_point now) {
  if (then == time_point{}) return std::nullopt;
  return now - then;
}

quorum_state::member describe(const raft::voter& node, const raft::progress& p, time_point now) {
  return {node, p.match.value(), p.voter, age(p.heard, now), age(p.caught_up, now)};
}

quorum_state read_quorum(const shard_state& control_shard) {
  quorum_state q;
  const auto* raft = control_shard.metadata ? control_shard.metadata->raft() : nullptr;
  if (raft == nullptr) return q;
  q.is_leader = raft->is_leader();
  q.leader = raft->leader();
  q.disks = control_shard.disks->problems();
  q.term = raft->term().value();
  // Kafka counts from offset 0, raft's index from 1: "the end" is the same number.
  q.high_watermark = raft->commit_index().value();
  const auto now = control_shard.now.steady;
  for (const auto& voter : control_shard.metadata->controllers()) {
    const auto follower = raft->followers().find(voter.id);
    if (voter.id == control_shard.node_id()) {
      q.members.push_back({voter, raft->last_index().value(), true, duration{}, duration{}});
    } else if (follower != raft->followers().end() && follower->second.voter) {
      q.members.push_back(describe(voter, follower->second, now));
    } else {
      q.members.push_back({voter, -1, true});
    }
  }
  for (const auto& [id, progress] : raft->followers()) {
    if (!progress.voter) q.members.push_back(describe(raft::voter{id, progress.directory, "", 0}, progress, now));
  }
  const auto* watch = control_shard.metadata->watch();
  for (auto& m : q.members) m.has_stale_metadata = watch != nullptr && watch->has_stale_metadata(m.node.id);
  return q;
}

// -1: never.
std::int64_t moment(std::optional<duration> ago, timestamp_ms now) {
  return ago ? now.value - std::chrono::duration_cast<std::chrono::milliseconds>(*ago).count() : -1;
}

describe_quorum_response::partition_data describe(const quorum_state& q, bool is_refused, timestamp_ms now) {
  describe_quorum_response::partition_data p;
  p.error_message.reset();
  if (!q.is_leader || is_refused) {
    p.error_code = error_code::not_leader_or_follower;
    return p;
  }
  p.leader_id = q.leader;
  p.leader_epoch = leader_epoch{static_cast<std::int32_t>(q.term)};
  p.high_watermark = offset{q.high_watermark};
  for (const auto& m : q.members) {
    auto& row = m.is_voter ? p.current_voters.emplace_back() : p.observers.emplace_back();
    row.replica_id = m.node.id;
    row.replica_directory_id = m.node.directory;
    row.log_end_offset = offset{m.end};
    row.last_fetch_timestamp = moment(m.heard, now);
    row.last_caught_up_timestamp = moment(m.caught_up, now);
    if (m.has_stale_metadata) row.unknown_tags.add({protocol::stale_metadata_tag, {}});
  }
  return p;
}

// Whether the request asks for the metadata log's only partition, and for nothing else.
bool is_about_metadata(const describe_quorum_request& asked) {
  return asked.topics.size() == 1 && asked.topics.front().topic_name == metadata_topic &&
         asked.topics.front().partitions.size() == 1 &&
         asked.topics.front().partitions.front().partition_index.value() == 0;
}

void refuse(request& r, const describe_quorum_request& asked) {
  describe_quorum_response message;
  message.error_message.reset();
  for (const auto& t : asked.topics) {
    auto& topic = message.topics.emplace_back();
    topic.topic_name = t.topic_name;
    for (const auto& p : t.partitions) {
      auto& row = topic.partitions.emplace_back();
      row.partition_index = p.partition_index;
      row.error_code = error_code::unknown_topic_or_partition;
      row.error_message.reset();
    }
  }
  r.respond(message);
}

std::vector<std::byte> encode_disks(const std::vector<disk_problem>& disks) {
  protocol::broker_activity message;
  for (const auto& d : disks) copy_disk_problem(d, message.disks.emplace_back());
  std::vector<std::byte> bytes(message.encoded_size(0));
  protocol::writer out(bytes);
  message.encode(out, 0);
  return bytes;
}

void answer(request& r, const quorum_state& q) {
  describe_quorum_response message;
  message.error_message.reset();
  auto& topic = message.topics.emplace_back();
  topic.topic_name = metadata_topic;
  topic.partitions.push_back(describe(q, r.is_refused(), r.home().now.wall));
  for (const auto& m : q.members) {
    if (!m.is_voter) continue;
    auto& node = message.nodes.emplace_back();
    node.node_id = m.node.id;
    if (m.node.host.empty()) continue;
    auto& listener = node.listeners.emplace_back();
    listener.name = quorum_listener(r.home().config());
    listener.host = m.node.host;
    listener.port = m.node.port;
  }
  const auto disks = encode_disks(q.disks);
  if (q.is_leader && !r.is_refused() && !q.disks.empty())
    message.unknown_tags.add({protocol::controller_disks_tag, disks});
  r.respond(message);
}

}  // namespace

task<> handle_describe_quorum(request_ptr r) {
  describe_quorum_request asked;
  if (!r->decode(asked)) co_return;
  if (!is_about_metadata(asked)) co_return refuse(*r, asked);
  // A replaced leader steps down instead of confirming its leadership.
  if (!r->is_refused() && r->home().controller.is_here) {
    co_await is_leadership_confirmed(r->home());
  }
  const auto state =
      co_await on_shard(r->home(), control_shard_id, [](shard_state& there) { return read_quorum(there); });
  if (!state.is_leader && r->can_requeue()) co_return request::requeue(std::move(r));
  answer(*r, state);
}

}  // namespace jackdaw::broker
