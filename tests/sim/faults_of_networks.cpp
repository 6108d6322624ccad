// Connections that break, and ways on which nothing passes any more, in one direction or both.
#include <vector>

#include "fault.hpp"
#include "world.hpp"

namespace jackdaw::sim {
namespace {

void block(world& w, host_id from, host_id to, duration lasts) {
  if (w.net().is_blocked(from, to)) return;
  w.net().block(from, to, true);
  w.told().say(0, w.time().now(), "nothing passes from " + std::to_string(from) + " to " + std::to_string(to));
  w.time().after(lasts, [&w, from, to] {
    if (!w.are_faults_over()) w.net().block(from, to, false);
  });
}

constexpr option_rule cut_options[] = {fault_every,
                                       fault_odds,
                                       {"lasts", option_type::wait, "50ms-3s"},
                                       {"one_way", option_type::percent, "40%"},
                                       {"whole", option_type::percent, "50%"}};  // a node from all others

class cut final : public fault {
 public:
  explicit cut(const option_values& o) : options_(o) {}
  bool strike(world& w, random_source& random) override {
    const auto count = w.nodes().size();
    if (count < 2) return false;
    const auto a = 1 + static_cast<host_id>(random.below(count));
    const bool is_whole = options_.happens("whole", random);
    const auto other = 1 + static_cast<host_id>(random.below(count - 1));
    const bool is_one_way = options_.happens("one_way", random);
    const auto lasts = options_.wait("lasts", random);
    for (host_id b = 1; b <= static_cast<host_id>(count); ++b) {
      if (b == a || (!is_whole && b != other + (other >= a ? 1 : 0))) continue;
      block(w, a, b, lasts);
      if (!is_one_way) block(w, b, a, lasts);
    }
    w.struck(is_one_way ? "cut in one direction" : "cut");
    return true;
  }
  void heal(world& w) override { w.net().unblock_all(); }

 private:
  option_values options_;
};

constexpr option_rule link_cut_options[] = {fault_every,
                                            fault_odds,
                                            {"lasts", option_type::wait, "50ms-2s"},
                                            {"whole", option_type::percent, "30%"},
                                            {"resets", option_type::percent, "30%"}};

// Cuts or resets the connections that one broker of the other cluster, or all of them, have opened to this one.
class link_cut final : public fault {
 public:
  explicit link_cut(const option_values& o) : options_(o) {}
  bool strike(world& w, random_source& random) override {
    if (w.peer() == nullptr) return false;
    const auto chosen = w.peer()->any_broker(random);
    const bool is_whole = options_.happens("whole", random);
    const bool resets = options_.happens("resets", random);
    const auto lasts = options_.wait("lasts", random);
    for (const auto& remote : w.peer()->brokers()) {
      if (!is_whole && remote->id() != chosen) continue;
      const auto from = remote_hosts + remote->id().value();
      for (const auto& local : w.brokers()) {
        if (resets) {
          w.net().break_between(from, local->id().value());
          continue;
        }
        block(w, from, local->id().value(), lasts);
        block(w, local->id().value(), from, lasts);
      }
    }
    w.struck(resets ? "reset between clusters" : "cut between clusters");
    return true;
  }

 private:
  option_values options_;
};

constexpr option_rule vanish_options[] = {fault_every,
                                          fault_odds,
                                          {"lasts", option_type::wait, "200ms-8s"},
                                          {"node", option_type::word, "any", "any full_observer"}};

// A machine without its cable: its process goes on, alone.
class vanish final : public fault {
 public:
  explicit vanish(const option_values& o) : options_(o) {}
  bool strike(world& w, random_source& random) override {
    auto& n = *w.nodes()[random.below(w.nodes().size())];
    const auto id = n.id().value();
    if (w.net().is_away(id) || !n.is_serving() || !w.can_be_spared(n)) return false;
    if (options_.word("node") == "full_observer" && !is_replaceable_full_observer(w, n)) return false;
    w.net().take_away(id);
    w.told().say(0, w.time().now(), "node " + std::to_string(id) + " vanishes");
    w.time().after(options_.wait("lasts", random), [&w, id] {
      if (!w.are_faults_over()) w.net().bring_back(id);
    });
    w.struck("vanished machine");
    return true;
  }
  void heal(world& w) override { w.net().unblock_all(); }

 private:
  option_values options_;
};

constexpr option_rule split_options[] = {fault_every, fault_odds, {"lasts", option_type::wait, "500ms-4s"}};

// The nodes fall into two groups that don't hear of each other.
class split final : public fault {
 public:
  explicit split(const option_values& o) : options_(o) {}
  bool strike(world& w, random_source& random) override {
    std::vector<host_id> here;
    std::vector<host_id> there;
    for (const auto& n : w.nodes()) (random.one_in(2) ? here : there).push_back(n->id().value());
    if (here.empty() || there.empty()) return false;
    const auto lasts = options_.wait("lasts", random);
    for (const auto a : here) {
      for (const auto b : there) {
        block(w, a, b, lasts);
        block(w, b, a, lasts);
      }
    }
    w.struck("split");
    return true;
  }
  void heal(world& w) override { w.net().unblock_all(); }

 private:
  option_values options_;
};

constexpr option_rule break_options[] = {fault_every, fault_odds, {"from", option_type::word, "any", "any clients"}};

// Between two nodes, or between a node and its clients.
class break_connections final : public fault {
 public:
  explicit break_connections(const option_values& o) : breaks_nodes_(o.word("from") == "any") {}
  bool strike(world& w, random_source& random) override {
    const auto a = 1 + static_cast<host_id>(random.below(w.nodes().size()));
    const auto b = breaks_nodes_ && random.one_in(2) ? 1 + static_cast<host_id>(random.below(w.nodes().size()))
                                                     : first_client + static_cast<host_id>(random.below(20));
    if (w.net().break_between(a, b) == 0) return false;
    w.struck("broken connection");
    return true;
  }

 private:
  bool breaks_nodes_;
};

constexpr option_rule slow_options[] = {
    fault_every, fault_odds, {"lasts", option_type::wait, "100ms-3s"}, {"delay", option_type::wait, "1ms-50ms"}};

class slow_network final : public fault {
 public:
  explicit slow_network(const option_values& o) : options_(o) {}
  bool strike(world& w, random_source& random) override {
    w.net().odds.delay_max = options_.wait("delay", random);
    w.time().after(options_.wait("lasts", random), [&w] { w.net().odds = w.scenario().network; });
    w.struck("slow network");
    return true;
  }
  void heal(world& w) override { w.net().odds = w.scenario().network; }

 private:
  option_values options_;
};

template <class Fault>
std::unique_ptr<fault> made_network(const option_values& o) {
  return std::make_unique<Fault>(o);
}

}  // namespace

std::span<const fault_kind> network_faults() {
  static const fault_kind kinds[] = {{{"cut", cut_options}, made_network<cut>},
                                     {{"link_cut", link_cut_options}, made_network<link_cut>},
                                     {{"vanish", vanish_options}, made_network<vanish>},
                                     {{"split", split_options}, made_network<split>},
                                     {{"break", break_options}, made_network<break_connections>},
                                     {{"slow_network", slow_options}, made_network<slow_network>}};
  return kinds;
}

}  // namespace jackdaw::sim
