// Random sequences of writes, changes of the leader, moves between directories, deaths and lost messages: what was
// acknowledged stays, and in the end all replicas have the same bytes.
#include "jackdaw/protocol/messages/alter_replica_log_dirs.hpp"
#include "replication_fixture.hpp"

namespace jackdaw::testing {
namespace {

constexpr int partitions_of_topic = 3;

class random_replication : public replication_test {
 protected:
  random_replication()
      : replication_test({"replica.lag.time.max.ms=2000", "log.dirs=/data/a,/data/b", "metadata.log.dir=/data/a"}) {}

  // As the newest state that somebody has says; -1 if it is down.
  broker_id leader_of(std::int32_t partition) {
    const metadata::partition_state* newest = nullptr;
    for (const auto id : cluster.ids()) {
      if (!cluster.is_up(id)) continue;
      const auto* s = state_at(id, partition);
      if (s != nullptr && (newest == nullptr || s->partition_epoch > newest->partition_epoch)) newest = s;
    }
    return newest != nullptr && newest->leader.value() > 0 && cluster.is_up(newest->leader) ? newest->leader
                                                                                            : broker_id{-1};
  }
  void write_some() {
    for (auto left = 1 + random.below(5); left > 0; --left) {
      const auto partition = static_cast<std::int32_t>(random.below(partitions_of_topic));
      const auto to = leader_of(partition);
      if (to == broker_id{-1}) continue;
      const auto value = "v" + std::to_string(next_value++) + ";";
      sent.push_back({partition, value, send(to, value, -1, {}, partition)});
      if (random.one_in(2)) cluster.run_for(milliseconds(random.below(3)));
    }
  }
  // One that is in sync and not `without`, which is out of it from now on if it died.
  void elect_another(std::int32_t partition, broker_id without, bool is_dead) {
    const auto pick = random.next();
    decide(
        [=, this](metadata::partition_state& s) {
          std::vector<broker_id> isr;
          for (const auto id : s.isr) {
            if (!is_dead || id != without) isr.push_back(id);
          }
          std::vector<broker_id> may;
          for (const auto id : isr) {
            if (id != without && cluster.is_up(id)) may.push_back(id);
          }
          if (may.empty() || (is_dead && s.leader != without)) return;
          s.isr = broker_list(std::span<const broker_id>(isr));
          s.leader = may[pick % may.size()];
          ++s.leader_epoch;
        },
        partition);
  }
  void one_dies_and_comes_back() {
    const auto ids = cluster.ids();
    const auto victim = ids[random.below(ids.size())];
    kill(victim, crash_kind::process, random.one_in(2));
    if (random.one_in(2)) cluster.run_for(milliseconds(random.below(100)));
    for (int p = 0; p < partitions_of_topic; ++p) elect_another(p, victim, true);
    write_some();
    cluster.run_for(milliseconds(random.below(3000)));
    cluster.start(victim);
    ASSERT_TRUE(cluster.run_until([&] { return cluster.is_ready(victim); }));
  }
  void one_is_cut_off_for_a_while() {
    const auto ids = cluster.ids();
    const auto victim = ids[random.below(ids.size())];
    cluster.cut_off(victim);
    write_some();
    for (int p = 0; p < partitions_of_topic; ++p) {
      if (random.one_in(2)) elect_another(p, victim, false);
    }
    write_some();
    cluster.run_for(milliseconds(random.below(4000)));
    cluster.cut_off(victim, false);
  }
  // Of any broker, whether it leads or follows; some are there already.
  void all_replicas_of_one_move() {
    const auto ids = cluster.ids();
    const auto at = ids[random.below(ids.size())];
    protocol::alter_replica_log_dirs_request asked;
    auto& directory = asked.dirs.emplace_back();
    directory.path = random.one_in(2) ? "/data/a" : "/data/b";
    auto& t = directory.topics.emplace_back();
    t.name = "t";
    for (int p = 0; p < partitions_of_topic; ++p) t.partitions.push_back(partition_id{p});
    static_cast<void>(client.send<protocol::alter_replica_log_dirs_response>(at, 0, 2, asked));
    if (random.one_in(2)) write_some();
  }
  bool are_equal() {
    for (int p = 0; p < partitions_of_topic; ++p) {
      const auto end = end_at(n1, p);
      if (!all_have(end, p) || !has_isr(n1, {n1, n2, n3})) return false;
    }
    return true;
  }
  std::vector<std::byte> bytes_at(broker_id id, std::int32_t partition) {
    std::vector<std::byte> all;
    auto& log = log_at(id, partition);
    while (true) {
      const auto from = next_after(all, log.log_start_offset());
      if (from >= log.log_end_offset()) return all;
      const auto some = read_at(log, from);
      if (some.empty()) return all;
      all.insert(all.end(), some.begin(), some.end());
    }
  }
  static offset next_after(bytes_view bytes, offset start) {
    protocol::batch_iterator batches(bytes);
    while (true) {
      const auto b = batches.next();
      if (!b || !*b) return start;
      start = (*b)->next_offset();
    }
  }

  using milliseconds = std::chrono::milliseconds;
  struct one_sent {
    std::int32_t partition;
    std::string value;
    produced answer;
  };
  std::vector<one_sent> sent;
  int next_value = 0;
};

TEST_P(random_replication, ends_with_equal_logs_that_have_all_that_was_acknowledged) {
  SCOPED_TRACE("seed " + std::to_string(GetParam()));
  cluster.lost_percent = random.below(3) * 2;
  cluster.doubled_percent = random.below(3) * 2;
  ASSERT_NO_FATAL_FAILURE(start_all());
  ASSERT_NO_FATAL_FAILURE(make_topic(partitions_of_topic, {{"segment.bytes", "1048576"}}));
  for (int step = 0; step < 12; ++step) {
    write_some();
    cluster.run_for(milliseconds(random.below(200)));
    if (random.one_in(3)) all_replicas_of_one_move();
    switch (random.below(4)) {
      case 0: ASSERT_NO_FATAL_FAILURE(one_dies_and_comes_back()); break;
      case 1: one_is_cut_off_for_a_while(); break;
      case 2: elect_another(static_cast<std::int32_t>(random.below(partitions_of_topic)), broker_id{-1}, false); break;
      default: break;
    }
  }
  ASSERT_TRUE(cluster.run_until([this] { return are_equal(); }));
  int acknowledged = 0;
  for (int p = 0; p < partitions_of_topic; ++p) {
    const auto content = bytes_at(n1, p);
    EXPECT_EQ(bytes_at(n2, p), content) << p;
    EXPECT_EQ(bytes_at(n3, p), content) << p;
    const std::string text(as_text(content));
    for (const auto& s : sent) {
      if (s.partition != p || !s.answer->arrived) continue;
      if (row_of(s.answer).error_code != error_code::none) continue;
      ++acknowledged;
      EXPECT_NE(text.find(s.value), std::string::npos) << s.value << " is lost";
    }
  }
  EXPECT_GT(acknowledged, 0);
}

INSTANTIATE_TEST_SUITE_P(seeds, random_replication, ::testing::Range(std::uint64_t{1}, 2 * replication_seeds() + 1));

}  // namespace
}  // namespace jackdaw::testing
