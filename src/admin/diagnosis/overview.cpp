#include "jackdaw/admin/overview.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <tuple>

#include "config_findings.hpp"
#include "jackdaw/admin/activity.hpp"
#include "jackdaw/admin/authorized_operations.hpp"
#include "jackdaw/admin/configs.hpp"
#include "jackdaw/admin/link_findings.hpp"
#include "jackdaw/admin/node_problems.hpp"
#include "jackdaw/admin/nodes.hpp"
#include "jackdaw/admin/quorum.hpp"
#include "jackdaw/admin/rebalance_history.hpp"
#include "jackdaw/base/counted.hpp"

namespace jackdaw::admin {
namespace {

overview_totals overview_totals_of(const statistics& measured) {
  overview_totals sum;
  sum.groups = std::ssize(measured.groups);
  for (const auto& topic : measured.topics) {
    (topic.is_internal ? sum.internal_partitions : sum.partitions) += topic.partitions;
    if (topic.is_internal) continue;
    ++sum.topics;
    if (!topic.usage) {
      sum.is_complete = false;
      continue;
    }
    sum.size_bytes += topic.usage->size_bytes;
    sum.remote_bytes += topic.usage->remote_bytes.value_or(0);
    sum.records += topic.usage->records;
    sum.rates.add(topic.usage->rates);
    const auto& lag = topic.usage->lag;
    if (lag && sum.lag) {
      sum.lag->records += lag->records;
      sum.lag->seconds = std::max(sum.lag->seconds, lag->seconds);
    } else {
      sum.lag.reset();
      sum.is_complete = false;
    }
  }
  return sum;
}

// Ties are sorted by name.
template <class Row, class Rank>
std::vector<Row> overview_top(std::vector<Row> rows, const Rank& rank) {
  const auto end = rows.begin() + std::min<std::ptrdiff_t>(std::ssize(rows), 5);
  std::partial_sort(rows.begin(), end, rows.end(), [&rank](const Row& a, const Row& b) {
    return rank(a) != rank(b) ? rank(a) > rank(b) : a.name < b.name;
  });
  return {rows.begin(), end};
}

// A dedicated controller that is down shows up nowhere else.
void add_voter_findings(net::client& client, const cluster_summary& cluster, health_findings& out, omissions& omitted) {
  const auto quorum = attempt([&client] { return read_quorum(client); });
  if (!quorum) return omitted.push_back({broker_id{}, std::string(quorum.error().reason())});
  if (!cluster.up.contains(quorum->leader)) {
    for (const auto& disk : quorum->leader_disks) {
      const auto problem = disk_slow_or_saturated(quorum->leader, disk, "controller");
      out.push_back({problem.name, finding_severity::warning, problem.found, affected_type::quorum, {}});
    }
  }
  for (const auto& member : quorum->members) {
    if (member.has_stale_metadata) {
      const std::vector affected{std::to_string(member.id.value())};
      std::erase_if(out, [&](const auto& f) { return f.problem == "broker_down" && f.resources == affected; });
      out.push_back(finding_from(broker_metadata_stale(member.id)));
    }
    if (member.role != "voter" || cluster.down.contains(member.id) || cluster.unresponsive.contains(member.id))
      continue;
    if (const auto problem = voter_behind(member.id, member.caught_up_ms_ago))
      out.push_back({problem->name, finding_severity::warning, problem->found, affected_type::quorum, {}});
  }
}

health_findings node_findings(net::client& client, const statistics& measured, omissions& omitted) {
  const auto& cluster = measured.cluster;
  auto out = broker_findings(measured);
  std::vector<broker_id> responding;
  std::ranges::set_difference(cluster.up, cluster.unresponsive, std::back_inserter(responding));
  const auto no_controller = controller_problem(client, responding, omitted);
  if (no_controller) out.push_back(finding_from(*no_controller));
  // Each refresh would otherwise log authorization failures.
  if (!cluster.may_describe) return out;
  for (const auto& problem : disk_and_certificate_problems(client, responding, omitted))
    out.push_back(finding_from(problem));
  if (!no_controller && cluster.controller != broker_id{}) add_voter_findings(client, cluster, out, omitted);
  for (const auto& problem : check_links(client, omitted)) out.push_back(finding_from(problem));
  return out;
}

// A broker cannot test a port mapping from behind it, but it knows whether clients arrive through it.
std::map<broker_id, std::vector<mapped_listener>> unconfirmed_mappings(net::client& client,
                                                                       const cluster_summary& cluster,
                                                                       omissions& omitted) {
  std::set<broker_id> responding;
  std::ranges::set_difference(cluster.up, cluster.unresponsive, std::inserter(responding, responding.end()));
  std::map<broker_id, std::vector<mapped_listener>> out;
  std::vector<broker_id> mapped;
  for (const auto& [id, values] : read_broker_configs(client, responding, listener_config_keys())) {
    if (!values) {
      omitted.push_back({id, std::string(values.error().reason())});
    } else if (auto listeners = mapped_listeners_in(*values, cluster.up.size() > 1); !listeners.empty()) {
      out.emplace(id, std::move(listeners));
      mapped.push_back(id);
    }
  }
  for (const auto& entry : read_activity(client, mapped, omitted)) {
    const auto& confirmed = entry.second.confirmed_listeners;
    auto& listeners = out[entry.first];
    std::erase_if(listeners, [&confirmed](const mapped_listener& l) { return confirmed.contains(l.name); });
    if (listeners.empty()) out.erase(entry.first);
  }
  return out;
}

// The console's requests never use the advertised addresses, so they succeed even if every client fails.
void check_advertised_ports(net::client& client, cluster_overview& out, omissions& omitted) {
  const auto unconfirmed = unconfirmed_mappings(client, out.cluster, omitted);
  if (unconfirmed.empty()) return;
  // Behind a port mapping, all brokers would have the same finding.
  const auto& [first, listeners] = *unconfirmed.begin();
  out.findings.emplace_back(finding_from(advertised_port_differs(first, listeners.front()))).severity =
      finding_severity::info;
  broker_ids brokers;
  for (const auto& entry : unconfirmed) brokers.push_back(entry.first);
  out.unchecked.push_back("No client has reached " + name_brokers(brokers) + " through the advertised port yet.");
}

void check_idle_throttle(net::client& client, health_findings& out, omissions& omitted) {
  const auto found = find_throttle_rates(client, &omitted);
  if (!found.is_set() || !list_moves(client).empty()) return;
  const auto problem = replication_throttled(found);
  out.push_back({problem.name, finding_severity::info, problem.found, affected_type::reassignment, {}});
}

// Sends no request that would be denied, because each refresh would log an authorization failure.
void check_broker_configs(net::client& client, cluster_overview& out, omissions& omitted) {
  if (!allows(authorized_cluster_operations(client), metadata::acl_operation::describe_configs)) {
    out.unchecked.emplace_back("Advertised ports and replication throttles require DESCRIBE_CONFIGS on the cluster.");
    return;
  }
  check_advertised_ports(client, out, omitted);
  if (out.cluster.controller != broker_id{}) check_idle_throttle(client, out.findings, omitted);
}

bool is_assigned_records(const group_description& group, const std::vector<topic_statistics>& topics) {
  for (const auto& member : group.members) {
    for (const auto& assigned : member.assigned) {
      const auto topic = std::ranges::lower_bound(topics, assigned.first, {}, &topic_statistics::name);
      if (topic != topics.end() && topic->name == assigned.first && topic->usage.value_or(topic_usage{}).records > 0)
        return true;
    }
  }
  return false;
}

// A group without a history was formed under an earlier coordinator.
bool is_group_older_than(coordinators& directory, const std::string& group, std::chrono::milliseconds age) {
  const auto found = read_rebalances(directory, group);
  const auto& rebalances = found.history.rebalances;
  return rebalances.empty() || wall_clock_ms() - rebalances.front().began_ms >= age.count();
}

// A consumer that fails before its first commit has no lag. Each such group costs requests, so the check is bounded.
health_findings uncommitted_findings(net::client& client, const statistics& measured, std::chrono::seconds after) {
  constexpr std::size_t checked_max = 20;
  constexpr std::size_t listed_max = 5;
  const auto deadline = net::client::clock::now() + std::chrono::milliseconds(500);
  auto directory = coordinators::in_node(client);
  std::vector<std::string> names;
  std::size_t checked = 0;
  for (const auto& g : measured.groups) {
    if (!g.state || g.members == 0 || g.topics > 0 || g.type == "share") continue;
    if (g.type == "classic" && g.protocol_type != "consumer") continue;
    if (++checked > checked_max || net::client::clock::now() > deadline) break;
    const auto is_overdue = attempt([&] {
      return is_group_older_than(directory, g.name, after) &&
             is_assigned_records(describe_group(directory, g.name), measured.topics);
    });
    if (is_overdue && *is_overdue) names.push_back(g.name);
  }
  if (names.empty()) return {};
  const finding found{
      counted(names.size(), "group") + " without committed offsets",
      "members are assigned partitions that contain records, but have committed nothing, so the lag is unknown",
      "check the consumer's log for a failure in its first batch. No action is needed if it stores offsets "
      "elsewhere or is waiting for new records"};
  names.resize(std::min(names.size(), listed_max));
  // Not a warning, because some applications never commit.
  return {health_finding{"group_without_offsets", finding_severity::info, found, affected_type::group, names}};
}

health_status overview_status(const health_findings& sorted, bool is_complete) {
  const auto worst = sorted.empty() ? finding_severity::info : sorted.front().severity;
  if (worst == finding_severity::critical) return health_status::critical;
  if (worst == finding_severity::warning) return health_status::warning;
  return is_complete ? health_status::healthy : health_status::unknown;
}

}  // namespace

cluster_overview read_overview(net::client& client, std::chrono::seconds stuck_after, omissions& omitted) {
  cluster_overview out;
  for (const auto& node : list_nodes(client, node_kind::broker).nodes)
    out.bootstrap_servers.push_back(to_string(node.at));
  auto measured =
      read_statistics(client, {.topics = true, .groups = true, .health = true, .stuck_after = stuck_after}, omitted);
  out.cluster = measured.cluster;
  out.findings = node_findings(client, measured, omitted);
  for (const auto& some :
       {degraded_findings(measured), client_findings(measured), uncommitted_findings(client, measured, stuck_after)})
    out.findings.insert(out.findings.end(), some.begin(), some.end());
  if (out.cluster.has_hidden_resources)
    out.unchecked.emplace_back("Topics and groups on which you lack DESCRIBE were not checked.");
  if (out.cluster.may_describe) {
    const auto checked = attempt([&] { check_broker_configs(client, out, omitted); });
    if (!checked) omitted.push_back({broker_id{}, std::string(checked.error().reason())});
  } else {
    out.unchecked.emplace_back(
        "Only your topics and groups were checked. The other checks and the charts require DESCRIBE on the cluster.");
  }
  std::ranges::stable_sort(out.findings, {}, &health_finding::severity);
  out.status = overview_status(out.findings, omitted.empty() && out.unchecked.empty());

  out.totals = overview_totals_of(measured);
  std::erase_if(measured.topics, [](const auto& topic) { return topic.is_internal; });
  out.busiest_topics = overview_top(std::move(measured.topics), [](const topic_statistics& topic) {
    const auto usage = topic.usage.value_or(topic_usage{});
    return std::pair(usage.rates.bytes_in + usage.rates.bytes_out, usage.size_bytes);
  });
  out.lagging_groups = overview_top(std::move(measured.groups), [](const group_statistics& group) {
    const auto lag = group.lag.value_or(consumer_lag{});
    return std::tuple(lag.stuck_partitions > 0 && group.members > 0, lag.seconds, lag.records);
  });
  return out;
}

}  // namespace jackdaw::admin
