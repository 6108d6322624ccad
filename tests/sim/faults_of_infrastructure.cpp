// Faults of real networks: short cuts, firewalls, stalled connections, DNS outages, reused addresses, and the loss of a
// node for as long as it takes.
#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "entry/shard_state.hpp"
#include "fault.hpp"
#include "member/cluster_member.hpp"
#include "world.hpp"

namespace jackdaw::sim {
namespace {

bool leads_quorum(sim_node& n) {
  const auto* raft = n.is_serving() ? n.state(0).metadata->raft() : nullptr;
  return raft != nullptr && raft->is_leader();
}

sim_node* find_quorum_leader(world& w) {
  for (const auto& n : w.nodes()) {
    if (leads_quorum(*n)) return n.get();
  }
  return nullptr;
}

// Whether `holds` is true of every partition in the newest committed metadata.
template <class Predicate>
bool all_partitions(world& w, Predicate holds) {
  return std::all_of(w.topics().begin(), w.topics().end(), [&](const auto& topic) {
    for (std::int32_t p = 0; p < topic.partitions; ++p) {
      const auto* state = w.newest_image()->find_partition(topic.id, partition_id{p});
      if (state == nullptr || !holds(*state)) return false;
    }
    return true;
  });
}

// The active controller or any node; null unless the cluster has recovered from earlier faults.
sim_node* pick_from_healthy_cluster(world& w, random_source& random) {
  auto* leader = find_quorum_leader(w);
  const auto is_in_sync = [](const auto& p) { return p.isr.all().size() == p.replicas.all().size(); };
  const bool all_serve = std::all_of(w.nodes().begin(), w.nodes().end(), [](const auto& n) { return n->is_serving(); });
  if (leader == nullptr || !all_serve || !all_partitions(w, is_in_sync)) return nullptr;
  return random.one_in(3) ? leader : w.nodes()[random.below(w.nodes().size())].get();
}

constexpr option_rule short_cut_options[] = {
    fault_every, fault_odds, {"lasts", option_type::wait, "200ms-4s"}, {"gap", option_type::wait, "5s"}};

// Unlike those of `cut`, these cuts never add up to a longer one. Clients still reach the node.
class short_cut final : public fault {
 public:
  explicit short_cut(const option_values& o) : options_(o) {}
  bool strike(world& w, random_source& random) override {
    const auto* n = w.time().now() < next_ ? nullptr : pick_from_healthy_cluster(w, random);
    if (n == nullptr) return false;
    constexpr std::string_view directions[] = {"inbound", "outbound", "two-way", "two-way"};
    const auto direction = directions[random.below(std::size(directions))];
    const auto id = n->id().value();
    for (host_id other = 1; other <= w.layout().size(); ++other) {
      if (other != id && direction != "outbound") w.net().block(other, id, true);
      if (other != id && direction != "inbound") w.net().block(id, other, true);
    }
    const auto lasts = options_.wait("lasts", random);
    next_ = w.time().now() + lasts + options_.wait("gap", random);
    w.time().after(lasts, [&w] { w.net().unblock_all(); });
    w.told().say(0, w.time().now(), fmt::format("{} cut of node {} for {} s", direction, id, in_seconds(lasts)));
    w.struck(fmt::format("short cut, {}", direction));
    return true;
  }

 private:
  option_values options_;
  duration next_{};
};

// The active controller in half of the cases, if there is one.
host_id pick_node(world& w, random_source& random) {
  const auto* leader = find_quorum_leader(w);
  if (leader != nullptr && random.one_in(2)) return leader->id().value();
  return w.nodes()[random.below(w.nodes().size())]->id().value();
}

constexpr option_rule reject_options[] = {fault_every, fault_odds, {"lasts", option_type::wait, "200ms-3s"}};

// The other nodes conclude within milliseconds that the process has died. The node itself notices nothing until its
// timeouts expire, and clients still reach it.
class firewall_reject final : public fault {
 public:
  explicit firewall_reject(const option_values& o) : options_(o) {}
  bool strike(world& w, random_source& random) override {
    if (w.time().now() < next_ || w.nodes().size() < 2) return false;
    const auto id = pick_node(w, random);
    const auto lasts = options_.wait("lasts", random);
    next_ = w.time().now() + lasts;
    w.net().set_rejecting(id, true);
    // The firewall also resets the other end of the node's own connections, but the node does not learn of it.
    for (host_id other = 1; other <= w.layout().size(); ++other) {
      if (other != id) w.net().block(id, other, true);
    }
    w.time().after(lasts, [&w, id] {
      w.net().set_rejecting(id, false);
      for (host_id other = 1; other <= w.layout().size(); ++other) w.net().block(id, other, false);
    });
    w.told().say(0, w.time().now(), fmt::format("node {} rejects other nodes for {} s", id, in_seconds(lasts)));
    w.struck("firewall rejects other nodes");
    return true;
  }

 private:
  option_values options_;
  duration next_{};
};

constexpr option_rule stall_options[] = {fault_every,
                                         fault_odds,
                                         {"lasts", option_type::wait, "500ms-5s"},
                                         {"from", option_type::word, "nodes", "nodes clients"},
                                         {"resets", option_type::percent, "50%"}};

// Requests arrive seconds late, usually after their sender has retried on another connection.
class stalled_connections final : public fault {
 public:
  explicit stalled_connections(const option_values& o) : options_(o) {}
  bool strike(world& w, random_source& random) override {
    const bool is_from_clients = options_.word("from") == "clients";
    const auto from = is_from_clients ? first_client : pick_node(w, random);
    const auto to = is_from_clients ? w.any_broker(random).value() : pick_node(w, random);
    const auto lasts = options_.wait("lasts", random);
    auto stalled = w.net().stall(from, to, lasts);
    if (stalled.empty()) return false;
    if (options_.happens("resets", random)) {
      const auto reset_after = std::chrono::milliseconds(10 + random.below(500));
      w.time().after(reset_after, [&w, stalled = std::move(stalled)] {
        for (const auto& l : stalled) w.net().reset_user(*l);
      });
    }
    const auto sender = is_from_clients ? std::string("clients") : fmt::format("node {}", from);
    w.told().say(0, w.time().now(),
                 fmt::format("connections from {} to node {} stall for {} s", sender, to, in_seconds(lasts)));
    w.struck(is_from_clients ? "stalled connections of clients" : "stalled connections between nodes");
    return true;
  }

 private:
  option_values options_;
};

constexpr option_rule failover_options[] = {fault_every, fault_odds, {"within", option_type::wait, "30s"}};

// The node stays away until the others have taken over, so its return cannot hide a failover that never completes.
class failover final : public fault {
 public:
  explicit failover(const option_values& o) : options_(o) {}
  bool strike(world& w, random_source& random) override {
    auto* n = lost_ == nullptr ? pick_from_healthy_cluster(w, random) : nullptr;
    if (n == nullptr || !w.can_be_spared(*n)) return false;
    lost_ = n;
    const bool is_silent = random.one_in(2);
    n->crash(testing::crash_kind::process, is_silent);
    n->keep_down(true);
    w.struck(is_silent ? "failover from a lost machine" : "failover from a killed process");
    await_takeover(w, w.time().now() + options_.wait("within", random));
    return true;
  }

 private:
  void await_takeover(world& w, duration deadline) {
    const bool has_controller = find_quorum_leader(w) != nullptr;
    const auto has_moved = [this](const auto& p) { return p.leader != broker_id{} && !p.isr.contains(lost_->id()); };
    if (has_controller && all_partitions(w, has_moved)) return std::exchange(lost_, nullptr)->keep_down(false);
    if (w.time().now() >= deadline) {
      return w.violated("failover completes", fmt::format("without node {}, {}", lost_->id().value(),
                                                          has_controller ? "a partition has no leader or a stale ISR"
                                                                         : "no controller is active"));
    }
    w.time().after(std::chrono::milliseconds(100), [this, &w, deadline] { await_takeover(w, deadline); });
  }

  option_values options_;
  sim_node* lost_ = nullptr;
};

constexpr option_rule dns_options[] = {fault_every, fault_odds, {"lasts", option_type::wait, "1s-10s"}};

// Does not end with the other faults: a cluster must be able to recover during an outage.
class dns_outage final : public fault {
 public:
  explicit dns_outage(const option_values& o) : options_(o) {}
  bool strike(world& w, random_source& random) override {
    auto& fails_after = w.net().names.fails_after;
    if (fails_after) return false;
    fails_after = std::chrono::milliseconds(random.one_in(2) ? 1 : 10'000);
    const auto lasts = options_.wait("lasts", random);
    w.time().after(lasts, [&fails_after] { fails_after.reset(); });
    w.told().say(0, w.time().now(),
                 fmt::format("DNS lookups fail after {} s, for {} s", in_seconds(*fails_after), in_seconds(lasts)));
    w.struck("DNS outage");
    return true;
  }

 private:
  option_values options_;
};

constexpr option_rule address_options[] = {
    fault_every, fault_odds, {"lasts", option_type::wait, "100ms-2s"}, {"stale", option_type::wait, "1s-15s"}};

// A node restarts with another address. If a second node has that address, they restart together and exchange them.
class address_reuse final : public fault {
 public:
  explicit address_reuse(const option_values& o) : options_(o) {}
  bool strike(world& w, random_source& random) override {
    auto* first = pick_from_healthy_cluster(w, random);
    if (first == nullptr) return false;
    auto& names = w.net().names;
    const int released = names.address_of(first->id().value());
    const int taken = 1 + static_cast<int>(random.below(w.nodes().size() + 1));
    if (taken == released) return false;
    for (const auto& n : w.nodes()) names.cache_until(n->id().value(), w.time().now() + options_.wait("stale", random));
    const auto second = names.node_at(taken);
    restart_at(w, *first, taken, random);
    if (second) restart_at(w, w.node(broker_id{*second}), released, random);
    w.struck(second ? "exchange of addresses" : "new address");
    return true;
  }

 private:
  void restart_at(world& w, sim_node& n, int address, random_source& random) const {
    n.crash(testing::crash_kind::process, false);
    n.say(fmt::format("gets the address 10.0.0.{}", address));
    w.net().names.assign(n.id().value(), address);
    start_later(w, n, options_.wait("lasts", random));
  }

  option_values options_;
};

template <class Fault>
std::unique_ptr<fault> make_infrastructure_fault(const option_values& o) {
  return std::make_unique<Fault>(o);
}

}  // namespace

std::span<const fault_kind> infrastructure_faults() {
  static const fault_kind kinds[] = {{{"short_cut", short_cut_options}, make_infrastructure_fault<short_cut>},
                                     {{"reject", reject_options}, make_infrastructure_fault<firewall_reject>},
                                     {{"stall", stall_options}, make_infrastructure_fault<stalled_connections>},
                                     {{"failover", failover_options}, make_infrastructure_fault<failover>},
                                     {{"dns", dns_options}, make_infrastructure_fault<dns_outage>},
                                     {{"addresses", address_options}, make_infrastructure_fault<address_reuse>}};
  return kinds;
}

}  // namespace jackdaw::sim
