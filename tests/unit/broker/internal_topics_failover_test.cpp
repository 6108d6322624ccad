// Three nodes: readers of committed offsets, while leaders of that topic and the coordinator change.
#include <gmock/gmock.h>

#include <map>

#include "jackdaw/protocol/messages/list_offsets.hpp"
#include "jackdaw/protocol/messages/offset_commit.hpp"
#include "replication_fixture.hpp"
#include "state_topic_words.hpp"

namespace jackdaw::testing {
namespace {

using std::chrono::seconds;

class internal_topics_failover : public replication_test {
 protected:
  void begin() {
    ASSERT_NO_FATAL_FAILURE(start_all());
    submit([this](const metadata::image&, random_source&) {
      metadata::partition_state s;
      s.replicas = s.isr = broker_list{n1, n2, n3};
      s.leader = n1;
      const uuid other{33, 44};
      return std::vector<metadata::record>{
          metadata::topic_created{"__consumer_offsets", topic}, metadata::partition_created{topic, partition_id{0}, s},
          metadata::topic_created{"t", other}, metadata::partition_created{other, partition_id{0}, s}};
    });
    ASSERT_TRUE(cluster.run_until([this] { return leads(n1); }));
  }
  // Until somebody takes it.
  void commit(std::int64_t at) {
    protocol::offset_commit_request asked;
    asked.group_id = "g";
    asked.generation_id_or_member_epoch = -1;
    auto& t = asked.topics.emplace_back();
    t.name = "t";
    t.partitions.emplace_back().committed_offset = offset{at};
    for (int tries = 0; tries < 50; ++tries) {
      const auto to = cluster.ids().at(random.below(3));
      if (!cluster.is_up(to) || !cluster.is_ready(to)) continue;
      const auto a = client.send<protocol::offset_commit_response>(to, 0, 8, asked);
      cluster.run_until([&] { return a->times != 0; }, seconds(10));
      if (a->arrived && a->body.topics.at(0).partitions.at(0).error_code == error_code::none) return;
    }
    FAIL() << "nobody takes offsets";
  }
  void elect_one_in_sync(broker_id id) {
    decide([id](auto& s) {
      if (!s.isr.contains(id)) return;
      s.leader = id;
      ++s.leader_epoch;
    });
  }
  // What whoever leads says; -1 if that can't be said now.
  std::int64_t ask_end() {
    for (const auto id : cluster.ids()) {
      if (!leads(id)) continue;
      protocol::list_offsets_request asked;
      asked.replica_id = broker_id{-1};
      auto& t = asked.topics.emplace_back();
      t.name = "__consumer_offsets";
      t.partitions.emplace_back().timestamp = -1;
      const auto a = client.send<protocol::list_offsets_response>(id, 0, 7, asked);
      cluster.run_until([&] { return a->times != 0; }, seconds(10));
      if (!a->arrived) continue;
      const auto& row = a->body.topics.at(0).partitions.at(0);
      if (row.error_code == error_code::none) return row.offset.value();
    }
    return -1;
  }
  std::vector<std::string> told_at(broker_id id) {
    std::vector<std::string> all;
    auto* p = at(id);
    if (p == nullptr) return {"not open"};
    for (offset from = p->log().log_start_offset(); from < p->log().log_end_offset();) {
      const auto bytes = read_at(const_cast<log::partition_log&>(p->log()), from);
      const auto some = in_words(bytes);
      if (some.empty()) return {"cannot be read"};
      all.insert(all.end(), some.begin(), some.end());
      from = from + static_cast<std::int64_t>(some.size());
    }
    return all;
  }
  bool says_last(std::int64_t value) {
    for (const auto id : cluster.ids()) {
      if (!leads(id)) continue;
      const auto all = told_at(id);
      if (!all.empty() && all.back() == "g t-0=" + std::to_string(value)) return true;
    }
    return false;
  }
};

TEST_P(internal_topics_failover, what_is_told_never_goes_back) {
  ASSERT_NO_FATAL_FAILURE(begin());
  std::int64_t value = 0;
  std::int64_t end = 0;
  for (int round = 0; round < 12; ++round) {
    ASSERT_NO_FATAL_FAILURE(commit(++value));
    if (random.one_in(3)) elect_one_in_sync(cluster.ids().at(random.below(3)));
    if (random.one_in(5)) {
      const auto id = cluster.ids().at(random.below(3));
      ASSERT_TRUE(cluster.run_until([&] { return has_isr(id, {n1, n2, n3}); })) << "or records may be lost";
      kill(id, random.one_in(2) ? crash_kind::process : crash_kind::power);
      cluster.run_for(seconds(random.below(4)));
      cluster.start(id);
      ASSERT_TRUE(cluster.run_until([&] { return cluster.is_ready(id); }));
    }
    const auto now = ask_end();
    if (now < 0) continue;
    EXPECT_GE(now, end);
    end = now;
  }
  ASSERT_TRUE(cluster.run_until([&] { return ask_end() >= 0 && says_last(value); })) << value;
  for (const auto id : cluster.ids()) {
    if (!leads(id)) continue;
    std::int64_t last = 0;
    for (const auto& line : told_at(id)) {
      ASSERT_TRUE(line.starts_with("g t-0=")) << line;
      const auto told = std::stoll(line.substr(6));
      EXPECT_GT(told, last) << line;
      last = told;
    }
  }
}

INSTANTIATE_TEST_SUITE_P(seeds, internal_topics_failover, ::testing::Range<std::uint64_t>(1, 1 + replication_seeds()));

}  // namespace
}  // namespace jackdaw::testing
