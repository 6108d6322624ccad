#include "activity.hpp"

#include <algorithm>

#include "context/disk_monitor.hpp"
#include "coordinator/active_coordinator.hpp"
#include "entry/shard_calls.hpp"
#include "handlers/handlers.hpp"
#include "member/cluster_member.hpp"
#include "metrics/waiting_writes.hpp"

namespace jackdaw::broker {
namespace {

constexpr std::size_t corrupt_ranges_per_shard = 100;

activity_report report_of(shard_state& s) {
  activity_report r;
  const auto network = s.env.network();
  r.connections = s.connections.size();
  r.accepted = s.activity.accepted;
  r.confirmed_listeners = s.activity.confirmed_listeners;
  r.received_bytes = network.received_bytes;
  r.sent_bytes = network.sent_bytes;
  for (std::int16_t key = 0; key < static_cast<std::int16_t>(request_times::api_keys); ++key)
    r.answered.add(key, s.activity.times.answers_to(key));
  r.memory = {{"connections", network.memory}, {"fetch_sessions", s.sessions.use()}};
  if (const auto* c = s.groups()) r.memory.emplace_back("groups", c->groups().use());
  r.slowest = s.activity.slowest.list(s.now.steady);
  r.pauses = s.activity.pauses.list(s.now.steady);
  if (s.disks) r.disks = s.disks->problems();
  s.partitions.repairer().for_each_range([&r](const partition& p, const missing_range& range) {
    if (r.corrupt.size() == corrupt_ranges_per_shard) return;
    r.corrupt.push_back({p.name().topic, p.name().partition, range.first, range.end - 1, p.as_leading() != nullptr,
                         range.copy == missing_range::copy_state::missing});
  });
  s.partitions.roles().for_each_unready_leader([&r](const partition& p) {
    r.unready_leaders.push_back({p.name().topic, p.name().partition, std::string(p.as_preparing()->obstacle)});
  });
  for (const auto& feature : s.features) feature->describe_shard(r);
  return r;
}

struct replica_delays {
  std::vector<replica::slow_followers::evidence> slow;
  std::map<broker_id, replica_wait> awaited;
};

replica_delays replica_delays_of(shard_state& s) {
  replica_delays out{{}, find_awaited_replicas(s)};
  if (s.id() == control_shard_id && s.metadata) out.slow = s.metadata->liveness().slow_followers().slow();
  return out;
}

void add_excluded_brokers(const metadata::image& image, protocol::broker_activity& out) {
  for (const auto& [id, b] : image.brokers()) {
    if (b->is_excluded() && !b->fenced)
      out.excluded_brokers.push_back({id, {b->excluded_by.begin(), b->excluded_by.end()}, {}});
    if (b->unreachable || b->is_omitted()) out.excluded_brokers.push_back({id, {}, {}});
  }
}

}  // namespace

task<> add_sick_brokers(shard_state& shard, protocol::broker_activity* out) {
  const auto parts = co_await gather_from_shards(shard, [](shard_state& there) { return replica_delays_of(there); });
  const auto now = shard.now.steady;
  std::map<broker_id, replica_wait> awaited;
  duration stall{};
  for (std::uint32_t i = 0; i < parts.size(); ++i) {
    if (!parts[i]) {
      stall =
          std::max({stall, shard_monitor::stalled_after, now - std::min(now, shard.monitor().busy_since(shard_id{i}))});
      continue;
    }
    for (const auto& s : parts[i]->slow)
      out->slow_followers.push_back({s.follower, to_ms(s.delay), to_ms(s.other_delay), to_ms(now - s.since), {}});
    for (const auto& [id, wait] : parts[i]->awaited)
      awaited[id] = {awaited[id].partitions + wait.partitions, std::max(awaited[id].longest, wait.longest)};
  }
  for (const auto& [id, wait] : awaited)
    out->awaited_replicas.push_back({id, wait.partitions, to_ms(wait.longest), {}});
  if (stall != duration::zero()) out->awaited_replicas.push_back({shard.node_id(), 0, to_ms(stall), {}});
  add_excluded_brokers(*shard.image, *out);
}

task<activity_report> gather_activity(shard_state& shard) {
  activity_report sum;
  if (const auto& certificates = shard.server().certificates) sum.certificates = certificates();
  for (const auto& feature : shard.features) feature->describe_node(sum);
  auto parts = co_await gather_from_shards(shard, [](shard_state& there) { return report_of(there); });
  for (auto& part : parts) {
    if (part) {
      sum.add(std::move(*part));
    } else {
      sum.lacks_shards = true;
    }
  }
  co_return sum;
}

void add_production_facts(const server_info& server, protocol::broker_activity& out) {
  out.file_descriptor_limit = server.machine.file_descriptor_limit;
  for (const auto& [directory, type] : server.machine.file_systems) out.file_systems.push_back({directory, type, {}});
  // The JAAS configuration, which is secret, can specify the signing keys.
  for (const auto& policy : server.login_policies) {
    if (policy.serves(security::oauth_mechanism) && policy.tokens.keys_url.empty())
      out.unsigned_token_listeners.emplace_back(policy.listener);
  }
}

protocol::broker_activity to_message(const activity_report& report) {
  protocol::broker_activity m;
  const auto number = [](std::uint64_t n) { return static_cast<std::int64_t>(n); };
  m.connections = number(report.connections);
  m.accepted = number(report.accepted);
  m.received_bytes = number(report.received_bytes);
  m.sent_bytes = number(report.sent_bytes);
  for (std::int16_t key = 0; key < static_cast<std::int16_t>(answer_counts::keys); ++key) {
    if (const auto count = report.answered.of(key); count != 0) m.apis.push_back({key, number(count), {}});
  }
  for (const auto& [kind, use] : report.memory) {
    m.memory.push_back({kind, number(use.used_bytes), number(use.limit_bytes), number(use.refused), {}});
  }
  for (const auto& r : report.slowest) {
    auto& row = m.slowest.emplace_back();
    row.began_ms = r.began.value;
    row.took_us = std::chrono::duration_cast<std::chrono::microseconds>(r.took).count();
    row.api_key = r.api_key;
    row.api_version = r.api_version;
    row.client_id = r.client_id;
    row.peer_address = r.peer_address;
    row.request_bytes = number(r.request_bytes);
    row.answer_bytes = number(r.answer_bytes);
  }
  for (const auto& c : report.certificates) m.certificates.push_back({c.listener, c.until.value, {}});
  for (const auto& c : report.corrupt)
    m.corrupt.push_back({c.topic, c.partition, c.first_offset, c.last_offset, c.is_leader, c.lacks_copy, {}});
  for (const auto& u : report.unready_leaders) m.unready_leaders.push_back({u.topic, u.partition, u.obstacle, {}});
  for (const auto& d : report.disks) copy_disk_problem(d, m.disks.emplace_back());
  m.pauses = static_cast<std::int32_t>(report.pauses.size());
  if (!report.pauses.empty()) m.longest_pause_ms = to_ms(std::ranges::max(report.pauses));
  copy_store_problems(report.store, m);
  m.has_upload_status = !report.lacks_shards;
  for (const auto& topic : report.delayed.topics()) m.delayed_upload_topics.push_back(topic);
  for (const auto& listener : report.confirmed_listeners) m.confirmed_listeners.push_back(listener);
  return m;
}

}  // namespace jackdaw::broker
