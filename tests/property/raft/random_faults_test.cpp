// Clusters under random loss, delay, reordering, doubling, cuts, crashes with half-done writes, snapshots, changes of
// the voters and transfers. What must hold is checked on the way: one leader for each term, committed entries never
// lost or changed (both in testing::cluster), logs that agree where terms agree; and when the faults end, all catch up.
#include <gtest/gtest.h>

#include <tuple>

#include "unit/raft/replaced_disks.hpp"

namespace jackdaw::raft {
namespace {

using std::chrono::milliseconds;
using testing::cluster;
using testing::node_name;
using testing::test_node;

// A node that reports a full copy has every record, whether it came from an entry or from a snapshot.
void check_applied(const cluster& c) {
  for (const auto& [id, n] : c.nodes) {
    if (!n.raft) continue;
    for (std::int64_t index = 1; const std::string& line : n.applied) {
      const std::string whole = std::to_string(index) + ":" + c.committed.at(raft_index{index}).second;
      JD_ASSERT(line == whole || (n.raft->is_partial() && line == testing::reduced_text(whole)), id.value(), line);
      ++index;
    }
  }
}

void expect_two_full_observers(cluster& c) {
  const voter_set& voters = c.raft(c.leader()).voters();
  int observers = 0;
  int full = 0;
  for (const auto& [id, n] : c.nodes) {
    if (n.is_broker && !voters.contains(id)) {
      ++observers;
      full += n.raft->is_partial() ? 0 : 1;
    } else {
      EXPECT_FALSE(n.raft->is_partial()) << "node " << id.value();
    }
  }
  EXPECT_EQ(full, std::min(observers, 2));
}

class storm {
 public:
  enum class disks { stay, are_replaced, are_lost };
  storm(int voters, int observers, std::uint64_t seed, disks what)
      : c_(voters, seed, observers),
        size_(voters + observers),
        replaces_disks_(what == disks::are_replaced),
        loses_disks_(what == disks::are_lost) {
    c_.config.append_bytes_max = 200;
    c_.config.appends_in_flight_max = 4;
    c_.config.cache_bytes_max = 500;
    c_.config.entries_behind_snapshot = 5;
    c_.config.committed_bytes_max = 300;
    c_.settles_between_ticks = false;
    for (int i = 1; i <= size_; ++i) c_.restart(i);
    // Some storms are mild, so that much gets done; others are not.
    loss_ = 2 + random().below(30);
    trouble_ = 20 + random().below(400);
    if (replaces_disks_) learn_disks();
  }

  void use_partial_copies() {
    has_partial_copies_ = true;
    c_.config.full_observer_timeout = std::chrono::seconds(2);
    for (int i = 1; i <= size_; ++i) {
      c_.node(i).is_broker = !c_.first_voters.contains(node_name(i));
      c_.restart(i);
    }
  }

  void run(int steps) {
    for (int i = 0; i < steps; ++i) {
      step();
      if (i % 50 == 0) check_logs();
    }
  }

  void step() {
    c_.now += milliseconds(random().below(20));
    for (auto& [id, n] : c_.nodes) {
      if (n.raft && n.raft->wake_at() <= c_.now) n.raft->tick(c_.now);
      c_.pump(id);
      if (random().one_in(3)) c_.sync(id, 1 + random().below(3));
    }
    deliver_some();
    if (random().one_in(3)) propose();
    if (random().one_in(trouble_)) trouble();
    if (random().one_in(60)) change_something();
    if (replaces_disks_ && random().one_in(20)) mind_disks();
    if (has_partial_copies_ && random().one_in(500)) change_role(any());
  }

  void change_role(int i) {
    c_.node(i).is_broker = !c_.node(i).is_broker;
    c_.restart(i);
  }

  // All know the set that tells whose disk is which.
  void learn_disks() {
    tell_directories(c_);
    c_.advance(std::chrono::seconds(1));
    JD_ASSERT(knows_directories(c_));
  }

  // Nodes ask for their place again and again. Another disk goes once the last one is a voter's again.
  void mind_disks() {
    const int leader = c_.leader();
    if (leader == 0) return;
    const int i = any();
    const raft_node& leads = c_.raft(leader);
    const bool is_settled = leads.has_committed_in_term() && leads.voters_at(leads.commit_index()) == leads.voters();
    // A majority is left, so that work goes on.
    const bool may_go = is_settled && knows_directories(c_) && leads.voters().size() > 2;
    if (!ask_for_place(c_, i) && may_go && leads.voters().contains(node_name(i)) && random().one_in(10)) {
      replace_disk(c_, i);
      ++replaced_;
    }
    c_.pump(node_name(leader));
  }

  void deliver_some() {
    for (std::uint64_t n = random().below(c_.wire.size() + 1); n > 0 && !c_.wire.empty(); --n) {
      const auto at =
          c_.wire.begin() + static_cast<std::ptrdiff_t>(random().below(std::min<std::size_t>(c_.wire.size(), 8)));
      const message m = *at;
      if (!random().one_in(10)) c_.wire.erase(at);  // else it comes again
      if (!random().one_in(loss_)) c_.deliver(m);
    }
    while (c_.wire.size() > 300) c_.wire.pop_front();
  }

  void propose() {
    const int i = any();
    if (!c_.node(i).raft || !c_.raft(i).is_leader()) return;
    const std::string text = "p" + std::to_string(++proposed_);
    const std::string mixed[] = {text, text + "+offsets", "+" + text};
    c_.propose(i, has_partial_copies_ ? mixed[random().below(3)] : text);
  }

  // Also of a majority, as long as one node has the last entry that was committed: no log may begin beside its own.
  void lose_disk(int i) {
    if (c_.committed.empty()) return;
    const auto& [last, what] = *c_.committed.rbegin();
    const auto has_last = [&](const auto& n) {
      const auto& log = n.second.disk->log();
      return n.first != node_name(i) && std::any_of(log.begin(), log.end(), [&](const entry& e) {
               return e.position() == log_position{last, what.first};
             });
    };
    if (std::none_of(c_.nodes.begin(), c_.nodes.end(), has_last)) return;
    replace_disk(c_, i);
    ++replaced_;
  }

  void trouble() {
    const int i = any();
    test_node& n = c_.node(i);
    if (loses_disks_ && random().one_in(4)) return lose_disk(i);
    switch (random().below(6)) {
      case 0:
      case 1:
        if (n.raft) {
          c_.crash(i, random().below(n.disk->pending() + 1));
        } else {
          c_.start(i);
        }
        break;
      case 2: c_.isolate(i, random().one_in(2)); break;
      case 3: c_.cut.insert({node_name(any()), node_name(any())}); break;
      default: c_.heal();
    }
    for (int k = 1; k <= size_; ++k) {
      if (!c_.node(k).raft && random().one_in(2)) c_.start(k);
    }
  }

  void change_something() {
    const int i = any();
    test_node& n = c_.node(i);
    if (!n.raft) return;
    switch (random().below(5)) {
      case 0:
      case 1:
        if (!n.applied.empty()) c_.take_snapshot(i);
        break;
      case 2: (void)n.raft->transfer_leadership(broker_id{}, c_.now); break;
      case 3: {
        const int other = any();
        // One of three that is gone for good leaves none to spare.
        if (replaces_disks_ && !knows_directories(c_)) break;
        if (n.raft->voters().contains(node_name(other))) {
          if (n.raft->voters().size() > 2) (void)n.raft->remove_voter(node_name(other), c_.now);
        } else {
          (void)n.raft->add_voter({node_name(other), c_.node(other).directory, "host", 1}, c_.now);
        }
        break;
      }
      case 4: n.raft->peer_changed(n.raft->leader(), false, c_.now); break;
    }
    c_.pump(node_name(i));
  }

  // Log matching (3.5): equal index and term mean equal entries up to there; and what is committed is on a majority.
  void check_logs() {
    std::map<std::tuple<raft_index, raft_term, bool>, std::string> seen;  // true: reduced
    for (const auto& [id, n] : c_.nodes) {
      for (const entry& e : n.disk->log()) {
        const auto compare = [&](bool is_reduced, const std::string& text) {
          const auto at = seen.try_emplace({e.index, e.term, is_reduced}, text).first;
          JD_ASSERT(at->second == text, "logs differ at", e.index.value(), e.term.value());
        };
        const std::string whole(as_text(e.bytes()));
        compare(true, e.kind == entry_kind::data ? testing::reduced_text(whole) : whole);
        if (!n.disk->is_partial()) compare(false, whole);
      }
    }
    if (has_partial_copies_) check_applied(c_);
  }

  // Without faults everything that was committed reaches everybody, and new proposals are committed.
  void calm() {
    c_.heal();
    for (int i = 1; i <= size_; ++i) {
      if (!c_.node(i).raft) c_.start(i);
    }
    c_.advance(std::chrono::seconds(has_partial_copies_ ? 40 : 20));
    const int leader = c_.leader();
    ASSERT_NE(leader, 0);
    ASSERT_TRUE(c_.propose(leader, "the end"));
    c_.advance(std::chrono::seconds(3));
    ASSERT_FALSE(c_.committed.empty());
    EXPECT_EQ(c_.committed.rbegin()->second.second, "the end");
    const auto expected = c_.committed.rbegin()->first.value();
    for (const auto& [id, n] : c_.nodes) {
      EXPECT_EQ(static_cast<std::int64_t>(n.applied.size()), expected) << "node " << id.value();
      EXPECT_TRUE(n.raft->is_partial() || n.applied == c_.node(leader).applied) << "node " << id.value();
    }
    check_applied(c_);
    expect_two_full_observers(c_);
    std::int64_t next = 1;
    for (const auto& [index, what] : c_.committed) EXPECT_EQ(index.value(), next++) << "an entry was skipped";
  }

  std::size_t committed() const { return c_.committed.size(); }
  std::size_t terms() const { return c_.leaders.size(); }
  int replaced() const { return replaced_; }

 private:
  random_source& random() { return c_.random; }
  int any() { return 1 + static_cast<int>(random().below(static_cast<std::uint64_t>(size_))); }

  cluster c_;
  int size_;
  bool has_partial_copies_ = false;
  bool replaces_disks_;
  bool loses_disks_;
  int replaced_ = 0;
  std::uint64_t loss_ = 0;
  std::uint64_t trouble_ = 0;
  int proposed_ = 0;
};

class random_faults : public ::testing::TestWithParam<std::uint64_t> {};

TEST_P(random_faults, lose_nothing_that_was_committed) {
  const std::uint64_t seed = GetParam();
  SCOPED_TRACE("seed " + std::to_string(seed));
  std::cerr << "seed " << seed;
  const int voters = seed % 3 == 0 ? 5 : 3;
  storm s(voters, static_cast<int>(seed % 2), seed, seed % 5 == 0 ? storm::disks::are_replaced : storm::disks::stay);
  s.run(4000);
  s.calm();
  std::cerr << ": " << s.committed() << " entries committed, " << s.terms() << " leaders, " << s.replaced()
            << " disks replaced\n";
}

TEST_P(random_faults, partial_copies_are_never_taken_for_full_ones) {
  const std::uint64_t seed = GetParam();
  SCOPED_TRACE("seed " + std::to_string(seed));
  storm s(3, 4, seed, storm::disks::stay);
  s.use_partial_copies();
  s.run(4000);
  s.calm();
}

// Until a majority is lost, which ends all work.
TEST_P(random_faults, begin_no_second_log_beside_the_one_that_is_left) {
  const std::uint64_t seed = GetParam();
  SCOPED_TRACE("seed " + std::to_string(seed));
  std::cerr << "seed " << seed;
  storm s(seed % 3 == 0 ? 5 : 3, 0, seed, storm::disks::are_lost);
  s.run(4000);
  std::cerr << ": " << s.committed() << " entries committed, " << s.replaced() << " disks lost\n";
}

INSTANTIATE_TEST_SUITE_P(seeds, random_faults, ::testing::Range(std::uint64_t{1}, std::uint64_t{151}));

}  // namespace
}  // namespace jackdaw::raft
