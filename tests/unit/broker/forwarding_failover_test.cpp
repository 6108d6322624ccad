// The active controller dies with requests of other brokers' clients in flight: each is answered once, and done at most
// once.
#include <cstdlib>
#include <functional>
#include <map>

#include "forwarding_fixture.hpp"
#include "jackdaw/protocol/messages/incremental_alter_configs.hpp"

namespace jackdaw::testing {
namespace {

std::uint64_t seeds() {
  const char* wanted = std::getenv("JACKDAW_SEEDS");
  return wanted != nullptr ? std::strtoull(wanted, nullptr, 10) : 20;
}

class forwarding_failover : public ::testing::TestWithParam<std::uint64_t>, protected forwarding_nodes {
 protected:
  forwarding_failover() : forwarding_nodes(GetParam()) { cluster.lost_percent = random.below(3); }

  // What is checked once all is answered.
  struct sent {
    std::function<int()> times;
    std::function<void()> check;
  };

  bool all_answered() const {
    return std::all_of(in_flight.begin(), in_flight.end(), [](const auto& s) { return s.times() != 0; });
  }
  broker_id any_other() {
    const auto ids = others();
    return ids[random.below(ids.size())];
  }
  std::uint32_t any_shard() { return static_cast<std::uint32_t>(random.below(2)); }

  template <class Response, class Request>
  std::shared_ptr<cluster_answer<Response>> begin(std::int16_t version, const Request& request) {
    return client.send<Response>(any_other(), any_shard(), version, request);
  }
  // Done twice it would find that it is there.
  void begin_create() {
    const std::string name = "c" + std::to_string(next++);
    const auto a = begin<protocol::create_topics_response>(7, create(name));
    in_flight.push_back(
        {[a] { return a->times; }, [this, a, name] { check(a->body.topics.at(0).error_code, name, 2); }});
  }
  // Done twice it would find that it has as many.
  void begin_grow(const std::string& name) {
    const auto a = begin<protocol::create_partitions_response>(3, grow(name, 7));
    in_flight.push_back(
        {[a] { return a->times; }, [this, a, name] { check(a->body.results.at(0).error_code, name, 7); }});
  }
  void check(error_code code, const std::string& name, std::int32_t partitions) {
    ++outcomes[code];
    EXPECT_TRUE(code == error_code::none || code == error_code::not_controller)
        << static_cast<int>(code) << ' ' << name;
    if (code != error_code::none) return;
    const auto* topic = cluster.state(*leader()).metadata->committed()->find_topic(name);
    ASSERT_NE(topic, nullptr) << name << " was created, and is lost";
    EXPECT_EQ(topic->partition_count(), partitions);
  }
  // Each group's by one connection, one after the other.
  void begin_commits(const std::string& group, int count) {
    const auto at = any_other();
    const auto shard = any_shard();
    for (int i = 1; i <= count; ++i) {
      const auto a = client.send<protocol::offset_commit_response>(at, shard, 8, commit(group, "base", i));
      in_flight.push_back({[a] { return a->times; },
                           [this, a, group, i] {
                             const auto code = a->body.topics.at(0).partitions.at(0).error_code;
                             ++outcomes[code];
                             EXPECT_TRUE(code == error_code::none || code == error_code::not_coordinator ||
                                         code == error_code::coordinator_not_available)
                                 << static_cast<int>(code);
                             if (code == error_code::none) last_committed[group] = i;
                           }});
    }
  }
  void begin_read() {
    protocol::offset_fetch_request asked;
    asked.groups.emplace_back().group_id = "g";
    asked.groups[0].topics.reset();
    const auto a = begin<protocol::offset_fetch_response>(9, asked);
    in_flight.push_back(
        {[a] { return a->times; },
         [a] { EXPECT_EQ(a->body.groups.at(0).error_code, error_code::none) << "it can be asked again"; }});
  }

  std::vector<sent> in_flight;
  std::map<error_code, int> outcomes;
  std::map<std::string, int> last_committed;
  int next = 0;
};

TEST_P(forwarding_failover, each_request_is_answered_once_and_done_at_most_once) {
  SCOPED_TRACE("seed " + std::to_string(GetParam()));
  ASSERT_NO_FATAL_FAILURE(start_all());
  ask<protocol::create_topics_response>(any_other(), 0, 7, create("base"));
  std::vector<std::string> small;
  for (int i = 0; i < 12; ++i) {
    small.push_back("small" + std::to_string(i));
    ask<protocol::create_topics_response>(any_other(), 0, 7, create(small.back()));
  }
  for (int round = 0; round < 3; ++round) {
    const auto dies = *leader();
    for (int i = 0; i < 4; ++i) {
      begin_create();
      begin_grow(small.back());
      small.pop_back();
      begin_commits("g" + std::to_string(round * 4 + i), 3);
      begin_read();
      cluster.run_for(std::chrono::microseconds(random.below(800)));
    }
    cluster.run_for(std::chrono::microseconds(random.below(3000)));
    cluster.kill(dies, crash_kind::power, random.one_in(2));
    client.forget(dies);
    for (int i = 0; i < 3; ++i) {
      begin_create();
      cluster.run_for(std::chrono::milliseconds(random.below(400)));
    }
    ASSERT_TRUE(cluster.run_until([this] { return all_answered(); }, std::chrono::seconds(30)));
    // Nobody is answered later once more.
    cluster.run_for(std::chrono::seconds(1));
    ASSERT_TRUE(leader().has_value());
    for (const auto& s : in_flight) {
      EXPECT_EQ(s.times(), 1);
      s.check();
    }
    in_flight.clear();
    cluster.start(dies);
    ASSERT_TRUE(cluster.run_until([&] { return leader() && knows_leader(dies); }));
    for (const auto& [group, at] : last_committed) EXPECT_GE(committed(any_other(), any_shard(), group), at) << group;
  }
  EXPECT_GT(outcomes[error_code::none], 0);
}

TEST_P(forwarding_failover, a_change_that_comes_while_the_quorum_is_handed_over_waits_for_the_next_leader) {
  SCOPED_TRACE("seed " + std::to_string(GetParam()));
  cluster.lost_percent = 0;
  ASSERT_NO_FATAL_FAILURE(start_all());
  const auto old = *leader();
  cluster.hand_over(old, [] {});
  ASSERT_TRUE(cluster.run_until([&] { return cluster.state(old).metadata->raft()->is_transferring(); }));
  const auto here = client.send<protocol::create_topics_response>(old, 0, 7, create("here"));
  const auto far = client.send<protocol::create_topics_response>(any_other(), any_shard(), 7, create("far"));
  ASSERT_TRUE(cluster.run_until([&] { return here->times != 0 && far->times != 0; }));
  for (const auto& a : {here, far}) EXPECT_EQ(a->body.topics.at(0).error_code, error_code::none);
  EXPECT_NE(leader(), old);
}

TEST_P(forwarding_failover, a_config_change_in_flight_is_retried_with_the_next_controller) {
  SCOPED_TRACE("seed " + std::to_string(GetParam()));
  cluster.lost_percent = 0;
  ASSERT_NO_FATAL_FAILURE(start_all());
  ask<protocol::create_topics_response>(any_other(), 0, 7, create("base"));
  protocol::incremental_alter_configs_request request;
  auto& topic = request.resources.emplace_back();
  topic.resource_type = static_cast<std::int8_t>(metadata::config_resource::topic);
  topic.resource_name = "base";
  auto& config = topic.configs.emplace_back();
  config.name = "segment.ms";
  config.value = "2000";

  const auto old = *leader();
  const bool is_killed = GetParam() % 2 == 0;
  const auto via = is_killed || random.one_in(2) ? any_other() : old;
  const auto& raft = *cluster.state(old).metadata->raft();
  const auto last = raft.last_index();
  const auto response = client.send<protocol::incremental_alter_configs_response>(via, 0, 1, request);
  ASSERT_TRUE(cluster.run_until([&] { return raft.last_index() > last; }));
  if (is_killed) {
    cluster.kill(old, crash_kind::power, true);
    client.forget(old);
  } else {
    cluster.cut_off(old);
    ASSERT_TRUE(cluster.run_until([&] { return !raft.is_leader(); }));
    cluster.cut_off(old, false);
  }
  ASSERT_TRUE(cluster.run_until([&] { return response->arrived; }));
  EXPECT_EQ(response->body.responses.at(0).error_code, error_code::none);
  EXPECT_EQ(cluster.state(via).image->configs(metadata::config_resource::topic, "base").at("segment.ms"), "2000");
}

INSTANTIATE_TEST_SUITE_P(seeds, forwarding_failover, ::testing::Range(std::uint64_t{1}, seeds() + 1));

}  // namespace
}  // namespace jackdaw::testing
