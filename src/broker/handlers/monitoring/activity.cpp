#include "activity.hpp"

#include <algorithm>

#include "context/disk_monitor.hpp"
#include "coordinator/active_coordinator.hpp"
#include "entry/shard_calls.hpp"
#include "handlers/handlers.hpp"

namespace jackdaw::broker {
namespace {

constexpr std::size_t corrupt_ranges_per_shard = 100;

activity_report report_of(shard_state& s) {
  activity_report r;
  const auto network = s.env.network();
  r.connections = s.connections.size();
  r.accepted = s.activity.accepted;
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

}  // namespace

task<activity_report> gather_activity(shard_state& shard) {
  activity_report sum;
  if (const auto& certificates = shard.server().certificates) sum.certificates = certificates();
  for (const auto& feature : shard.features) feature->describe_node(sum);
  auto parts = co_await gather_from_shards(shard, [](shard_state& there) { return report_of(there); });
  for (auto& part : parts) {
    if (part) sum.add(std::move(*part));
  }
  co_return sum;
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
  return m;
}

}  // namespace jackdaw::broker
