// Production checks of the nodes' number, placement and addresses.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "check_evidence.hpp"
#include "jackdaw/base/counted.hpp"
#include "jackdaw/base/replica_counts.hpp"
#include "reported_listeners.hpp"

namespace jackdaw::admin {
namespace {

constexpr std::size_t production_nodes_min = full_replication_factor;

std::string voter_subject(broker_id id) { return "voter " + std::to_string(id.value()); }

void check_broker_count(check_evidence& e) {
  e.applies();
  const auto count = e.facts().brokers.size();
  if (count < production_nodes_min) e.violation("", "the cluster has " + counted(count, "broker"));
}

void check_voter_count(check_evidence& e) {
  e.applies();
  const auto* voters = e.known("", e.facts().voters);
  if (voters != nullptr && voters->size() < production_nodes_min)
    e.violation("", "the quorum has " + counted(voters->size(), "voter"));
}

// By subject. Brokers behind one load balancer share a client host, so the inter-broker listener identifies a machine.
using node_hosts = std::vector<std::pair<std::string, std::string>>;

node_hosts inter_broker_hosts(check_evidence& e) {
  node_hosts hosts;
  for (const auto& broker : e.facts().brokers) {
    const auto subject = broker_subject(broker.id);
    const auto* configs = e.known(subject, broker.configs, {"listeners"});
    if (configs == nullptr) continue;
    const auto listeners = advertised_listeners_in(*configs);
    const auto found = std::ranges::find(listeners, inter_broker_listener_in(*configs), &reported_listener::name);
    hosts.emplace_back(subject, found == listeners.end() || found->host.empty() ? broker.host : found->host);
  }
  return hosts;
}

node_hosts voter_hosts(check_evidence& e) {
  node_hosts hosts;
  const auto* voters = e.known("", e.facts().voters);
  if (voters == nullptr || voters->size() == 1) return hosts;  // a sole voter needs no endpoint
  for (const auto& voter : *voters) {
    if (voter.host.empty()) {
      e.unknown(voter_subject(voter.id), "the quorum reports no endpoint");
    } else {
      hosts.emplace_back(voter_subject(voter.id), voter.host);
    }
  }
  return hosts;
}

void check_separate_hosts(check_evidence& e) {
  for (const auto& hosts : {inter_broker_hosts(e), voter_hosts(e)}) {
    if (hosts.size() > 1) e.applies();
    std::map<std::string, std::vector<std::string>> nodes;
    for (const auto& [node, host] : hosts) nodes[is_loopback_listener_host(host) ? "localhost" : host].push_back(node);
    for (const auto& [host, sharing] : nodes) {
      if (sharing.size() == 1) continue;
      for (const auto& node : sharing) e.violation(node, "several nodes run on " + host);
    }
  }
}

void check_host_names(check_evidence& e) {
  e.applies();
  for (const auto& hosts : {inter_broker_hosts(e), voter_hosts(e)}) {
    for (const auto& [node, host] : hosts) {
      if (host.find(':') != std::string::npos || host.find_first_not_of("0123456789.") == std::string::npos)
        e.violation(node, host + " is an IP address");
    }
  }
}

void check_advertised_listeners(check_evidence& e) {
  e.applies();
  e.for_each_broker({"listeners"}, [&e](const std::string& broker, const config_values& configs) {
    if (std::ranges::all_of(advertised_listeners_in(configs), is_loopback_listener_host, &reported_listener::host))
      e.violation(broker, "only loopback addresses are advertised");
  });
}

void check_broker_racks(check_evidence& e) {
  e.applies();
  std::set<std::string> racks;
  for (const auto& broker : e.facts().brokers) {
    if (broker.rack.empty()) e.violation(broker_subject(broker.id), "broker.rack is not set");
    racks.insert(broker.rack);
  }
  if (racks.size() == 1 && !racks.contains("")) e.violation("", "all brokers are in rack " + *racks.begin());
}

void check_voter_racks(check_evidence& e) {
  const auto* voters = e.known("", e.facts().voters);
  if (voters == nullptr) return;
  e.applies();
  const auto& brokers = e.facts().brokers;
  std::map<std::string, std::size_t> by_rack;
  for (const auto& voter : *voters) {
    const auto broker = std::ranges::find(brokers, voter.id, &production_broker::id);
    if (broker == brokers.end()) {
      e.needs_person(voter_subject(voter.id), "a dedicated controller reports no rack");
    } else if (broker->rack.empty()) {
      e.unknown(voter_subject(voter.id), "broker.rack is not set");
    } else {
      ++by_rack[broker->rack];
    }
  }
  for (const auto& [rack, count] : by_rack) {
    if (2 * count >= voters->size())
      e.violation("", fmt::format("rack {} has {} of {}", rack, count, counted(voters->size(), "voter")));
  }
}

void check_self_healing_enabled(check_evidence& e) {
  // Rebuilding a replica needs a broker that does not have one.
  if (e.facts().brokers.size() > production_nodes_min) e.expect_broker_config("jackdaw.self.healing.enable", "true");
}

constexpr production_check availability_table[] = {
    {"broker_count", check_broker_count, "The cluster has at least three brokers",
     "add brokers, so that topics can have three replicas"},
    {"voter_count", check_voter_count, "The metadata quorum has at least three voters",
     "start more controllers, and add each with `jackdaw quorum add-voter`"},
    {"separate_hosts", check_separate_hosts, "No two brokers, and no two voters, share a host",
     "run each broker and each voter on its own machine"},
    {"broker_racks", check_broker_racks, "Brokers are spread over racks",
     "set `broker.rack` to each broker's rack or availability zone, and use more than one"},
    {"voter_racks", check_voter_racks, "A majority of the voters survives the loss of a rack",
     "spread the voters over three racks; offset commits, rebalances and transactions stop without a majority"},
    {"advertised_listeners", check_advertised_listeners, "Brokers advertise addresses for other machines",
     "set `advertised.listeners` to addresses that clients can reach"},
    {"host_names", check_host_names, "Nodes address each other by host name",
     "use stable host names for the inter-broker and controller listeners, because IP addresses can change"},
    {"self_healing", check_self_healing_enabled, "Self-healing is enabled if there are more than three brokers",
     "run `jackdaw config set broker default jackdaw.self.healing.enable=true`"},
};

}  // namespace

std::span<const production_check> availability_checks() { return availability_table; }

}  // namespace jackdaw::admin
