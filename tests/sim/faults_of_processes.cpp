// Processes that die, are stopped and started, or stand still; clocks that are wrong.
#include <algorithm>

#include "fault.hpp"
#include "files_of_logs.hpp"
#include "jackdaw/protocol/record_batch.hpp"
#include "world.hpp"

namespace jackdaw::sim {

void start_later(world& w, sim_node& n, duration wait) {
  w.time().after(wait, [&w, &n, life = n.life()] {
    if (!w.are_faults_over() && n.life() == life) n.start();
  });
}

namespace {

using testing::crash_kind;

crash_kind kind_of(const std::string& word, random_source& random) {
  if (word == "process") return crash_kind::process;
  if (word == "power") return crash_kind::power;
  if (word == "worst") return crash_kind::worst;
  constexpr crash_kind kinds[] = {crash_kind::process, crash_kind::power, crash_kind::worst};
  return kinds[random.below(3)];
}

// A majority of brokers and one of voters stay up, unless the line says that all may go.
sim_node* pick_serving(world& w, random_source& random, bool may_be_last) {
  std::vector<sim_node*> up;
  for (auto& n : w.nodes()) {
    if (n->is_serving() && (may_be_last || w.can_be_spared(*n))) up.push_back(n.get());
  }
  return up.empty() ? nullptr : up[random.below(up.size())];
}

constexpr option_rule crash_options[] = {fault_every,
                                         fault_odds,
                                         {"lasts", option_type::wait, "50ms-2s"},
                                         {"kind", option_type::word, "any", "process power worst any"},
                                         {"noticed", option_type::percent, "60%"},
                                         {"all", option_type::word, "no", "yes no"},
                                         {"when", option_type::word, "any", "any safe return"}};

class crash final : public fault {
 public:
  explicit crash(const option_values& o) : options_(o) {}
  bool strike(world& w, random_source& random) override {
    auto* n = pick_serving(w, random, options_.word("all") == "yes");
    if (n == nullptr || !is_time_for(w, *n)) return false;
    const auto kind = kind_of(options_.word("kind"), random);
    n->crash(kind, !options_.happens("noticed", random));
    w.struck(kind == crash_kind::process ? "crash of a process" : "power cut");
    start_later(w, *n, options_.wait("lasts", random));
    return true;
  }

 private:
  bool is_time_for(const world& w, const sim_node& n) const {
    const auto& when = options_.word("when");
    if (when == "safe") return w.is_safe_without(n.id());
    if (when == "any") return true;
    // Another one has just come back, and may have something to catch up with.
    return std::any_of(w.nodes().begin(), w.nodes().end(), [&](const auto& other) {
      return other.get() != &n && other->is_serving() && other->served_for() < std::chrono::milliseconds(20);
    });
  }

  option_values options_;
};

constexpr option_rule blackout_options[] = {fault_every,
                                            fault_odds,
                                            {"lasts", option_type::wait, "10ms-2s"},
                                            {"kind", option_type::word, "process", "process power worst any"},
                                            {"truncates", option_type::word, "no", "yes no"}};

// Removes whole batches from the unsynced end of each log, which leaves no trace.
void truncate_logs(world& w, sim_node& n, random_source& random) {
  for (log_number log = 0; log < w.log_count(); ++log) {
    const auto& topic = w.topic_of(log).name;
    const auto partition = w.partition_of(log).second;
    const auto path = last_segment(n.disk(), n.path_of(topic, partition));
    if (path.empty()) continue;
    const auto synced = checkpoint_of(n.disk(), "/data/recovery-point-offset-checkpoint", topic, partition);
    const auto bytes = n.disk().content(path);
    std::vector<std::size_t> starts;
    protocol::batch_iterator batches(bytes);
    for (auto batch = batches.next(); batch && *batch; batch = batches.next()) {
      if ((*batch)->base_offset() >= synced) starts.push_back(batches.position() - (*batch)->size_bytes());
    }
    if (starts.empty()) continue;
    const auto size = starts[starts.size() - 1 - random.below(std::min<std::size_t>(starts.size(), 8))];
    if (n.disk().open(path, log::open_mode::write_existing).value()->truncate(size)) w.struck("truncated log");
  }
}

// All at once; they come back one after the other.
class blackout final : public fault {
 public:
  explicit blackout(const option_values& o) : options_(o) {}
  bool strike(world& w, random_source& random) override {
    const auto kind = kind_of(options_.word("kind"), random);
    const bool truncates = options_.word("truncates") == "yes" && w.is_whole();
    for (auto& n : w.nodes()) {
      n->crash(kind, false);
      start_later(w, *n, options_.wait("lasts", random));
    }
    if (truncates) truncate_logs(w, *w.brokers()[random.below(w.brokers().size())], random);
    w.struck("blackout");
    return true;
  }

 private:
  option_values options_;
};

constexpr option_rule leaderless_options[] = {fault_every,
                                              fault_odds,
                                              {"lasts", option_type::wait, "500ms-3s"},
                                              {"next", option_type::wait, "20ms-600ms"}};  // until the next one dies

// Of a partition that gets other replicas one leader after the other dies, until it has none: the first ones are back
// before the last one, which alone has everything.
class leaderless final : public fault {
 public:
  explicit leaderless(const option_values& o) : options_(o) {}
  bool strike(world& w, random_source& random) override {
    std::vector<place> moving;
    for (const auto& t : w.topics()) {
      for (std::int32_t p = 0; p < t.partitions; ++p) {
        const auto* state = w.newest_image()->find_partition(t.id, partition_id{p});
        if (state != nullptr && !state->adding_replicas.empty()) moving.push_back({t.id, partition_id{p}});
      }
    }
    if (moving.empty()) return false;
    kill_leader(w, random, moving[random.below(moving.size())]);
    w.struck("partition without a leader");
    return true;
  }

 private:
  struct place {
    uuid topic;
    partition_id partition;
  };
  void kill_leader(world& w, random_source& random, const place& at) {
    const auto* state = w.newest_image()->find_partition(at.topic, at.partition);
    if (w.are_faults_over() || state == nullptr || state->leader.value() < 0) return;
    auto& n = w.node(state->leader);
    if (n.is_up()) {
      n.crash(crash_kind::process, false);
      start_later(w, n, options_.wait("lasts", random));
    }
    w.time().after(options_.wait("next", random), [this, &w, &random, at] { kill_leader(w, random, at); });
  }

  option_values options_;
};

constexpr option_rule diverge_options[] = {fault_every, fault_odds, {"lasts", option_type::wait, "500ms-2s"}};

// The two replicas of a tiered partition lead in turn, each while the other is down. The second is killed at its first
// upload, so the first often returns with a log that is longer than the remote log, but has diverged from it.
class diverge final : public fault {
 public:
  explicit diverge(const option_values& o) : options_(o) {}
  bool strike(world& w, random_source& random) override {
    if (!w.is_whole()) return false;
    const auto [index, number] = w.partition_of(static_cast<log_number>(random.below(w.log_count())));
    const auto topic = w.topics().at(index).id;
    const auto* state = w.newest_image()->find_partition(topic, partition_id{number});
    if (state == nullptr || state->replicas.size() != 2 || state->isr.size() != 2) return false;
    const broker_id follower = state->replicas[state->replicas[0] == state->leader ? 1 : 0];
    const turns t{topic, partition_id{number}, &w.node(state->leader), &w.node(follower),
                  options_.wait("lasts", random)};
    t.second->crash(crash_kind::process, false);
    w.time().after(t.lasts, [&w, t] { replace_first(w, t); });
    w.struck("diverging leaders");
    return true;
  }

 private:
  struct turns {
    uuid topic;
    partition_id partition;
    sim_node* first;
    sim_node* second;
    duration lasts;
  };
  static void replace_first(world& w, const turns& t) {
    const auto* state = w.newest_image()->find_partition(t.topic, t.partition);
    if (w.are_faults_over() || state == nullptr) return;
    const auto epoch = state->leader_epoch;
    t.first->crash(crash_kind::process, false);
    start_later(w, *t.second, {});
    replace_second_after_upload(w, t, epoch);
  }
  static void replace_second_after_upload(world& w, const turns& t, leader_epoch first_epoch) {
    if (w.are_faults_over()) return;
    const auto* remote = w.newest_image()->find_remote_log(t.topic, t.partition);
    if (remote == nullptr || remote->ranges.empty() || remote->ranges.back().last_epoch <= first_epoch) {
      return w.time().after(std::chrono::milliseconds(10),
                            [&w, t, first_epoch] { replace_second_after_upload(w, t, first_epoch); });
    }
    t.second->crash(crash_kind::process, false);
    start_later(w, *t.first, {});
    start_later(w, *t.second, t.lasts);
  }

  option_values options_;
};

constexpr option_rule restart_options[] = {fault_every, fault_odds, {"lasts", option_type::wait, "10ms-500ms"}};

class restart final : public fault {
 public:
  explicit restart(const option_values& o) : options_(o) {}
  bool strike(world& w, random_source& random) override {
    auto* n = pick_serving(w, random, false);
    if (n == nullptr) return false;
    const auto wait = options_.wait("lasts", random);
    n->stop([&w, n, wait] { start_later(w, *n, wait); });
    w.struck("restart");
    return true;
  }

 private:
  option_values options_;
};

constexpr option_rule pause_options[] = {fault_every, fault_odds, {"lasts", option_type::wait, "20ms-3s"}};

class pause final : public fault {
 public:
  explicit pause(const option_values& o) : options_(o) {}
  bool strike(world& w, random_source& random) override {
    auto& n = *w.nodes()[random.below(w.nodes().size())];
    if (!n.is_up() || n.is_paused()) return false;
    n.pause(options_.wait("lasts", random));
    w.struck("pause");
    return true;
  }

 private:
  option_values options_;
};

constexpr option_rule clock_options[] = {fault_every,
                                         fault_odds,
                                         {"wall", option_type::wait, "0ms-20s"},
                                         {"rate", option_type::count, "0-2000"}};  // millionths

class wrong_clock final : public fault {
 public:
  explicit wrong_clock(const option_values& o) : options_(o) {}
  bool strike(world& w, random_source& random) override {
    auto& clock = w.nodes()[random.below(w.nodes().size())]->clock();
    const auto sign = [&] { return random.one_in(2) ? 1 : -1; };
    clock.set_wall_error(sign() * options_.wait("wall", random).count() / 1'000'000);
    clock.set_rate(w.time().now(), sign() * options_.range("rate").draw(random));
    w.struck("jump of a clock");
    return true;
  }
  void heal(world& w) override {
    for (auto& n : w.nodes()) {
      n->clock().set_rate(w.time().now(), 0);
      n->clock().set_wall_error(0);
    }
  }

 private:
  option_values options_;
};

template <class Fault>
std::unique_ptr<fault> made(const option_values& o) {
  return std::make_unique<Fault>(o);
}

}  // namespace

std::span<const fault_kind> process_faults() {
  static const fault_kind kinds[] = {{{"crash", crash_options}, made<crash>},
                                     {{"blackout", blackout_options}, made<blackout>},
                                     {{"leaderless", leaderless_options}, made<leaderless>},
                                     {{"diverge", diverge_options}, made<diverge>},
                                     {{"restart", restart_options}, made<restart>},
                                     {{"pause", pause_options}, made<pause>},
                                     {{"clock", clock_options}, made<wrong_clock>}};
  return kinds;
}

}  // namespace jackdaw::sim
