// Three nodes in one thread: who dies, stops or falls silent is fenced, and others lead its partitions.
#include <gtest/gtest.h>

#include "entry/shard_state.hpp"
#include "jackdaw/controller/features.hpp"
#include "jackdaw/controller/topics.hpp"
#include "member/cluster_member.hpp"
#include "test_cluster.hpp"

namespace jackdaw::testing {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

class failover : public ::testing::TestWithParam<std::uint64_t> {
 protected:
  failover() : cluster(GetParam(), 3, {"broker.session.timeout.ms=3000"}) {}

  std::optional<broker_id> controller() {
    for (const auto id : cluster.ids()) {
      if (cluster.is_up(id) && cluster.state(id).metadata->is_active_controller()) return id;
    }
    return std::nullopt;
  }
  void start_all() {
    for (const auto id : cluster.ids()) cluster.start(id);
    ASSERT_TRUE(cluster.run_until([&] {
      const auto ids = cluster.ids();
      return std::all_of(ids.begin(), ids.end(), [&](broker_id id) { return cluster.is_ready(id); });
    }));
  }
  void create(const std::string& name, std::int32_t partitions) {
    protocol::create_topics_request request;
    auto& topic = request.topics.emplace_back();
    topic.name = name;
    topic.num_partitions = partitions;
    topic.replication_factor = 3;
    bool is_done = false;
    auto& zero = cluster.state(*controller());
    zero.metadata->submit(
        [&](const metadata::image& image, random_source& random) {
          return controller::create_topics(image, request, zero.config(), random).records;
        },
        [&](const result<void>& outcome) {
          EXPECT_TRUE(outcome) << to_string(outcome.error());
          is_done = true;
        });
    ASSERT_TRUE(cluster.run_until([&] { return is_done; }));
  }
  const metadata::image& image(broker_id of) { return *cluster.state(of).metadata->committed(); }
  // Whether `of` knows a leader of each partition that isn't one of `dead`.
  bool all_led_without(broker_id of, std::set<broker_id> dead) {
    const auto* topic = image(of).find_topic("t");
    if (topic == nullptr) return false;
    for (partition_id p{0}; p.value() < topic->partition_count(); p = partition_id{p.value() + 1}) {
      const auto leader = topic->partition(p).leader;
      if (leader == broker_id{} || dead.contains(leader)) return false;
    }
    return true;
  }
  bool none_in_sync(broker_id of, broker_id dead) {
    const auto* topic = image(of).find_topic("t");
    for (partition_id p{0}; p.value() < topic->partition_count(); p = partition_id{p.value() + 1}) {
      if (topic->partition(p).isr.contains(dead)) return false;
    }
    return true;
  }
  broker_id other_than(broker_id id) { return id == broker_id{1} ? broker_id{2} : broker_id{1}; }

  test_cluster cluster;
};

TEST_P(failover, whose_death_is_noticed_is_replaced_within_a_moment_also_if_it_was_the_controller) {
  ASSERT_NO_FATAL_FAILURE(start_all());
  ASSERT_NO_FATAL_FAILURE(create("t", 12));
  const auto dead = *controller();
  const auto survivor = other_than(dead);
  const auto began = cluster.now();
  cluster.kill(dead, crash_kind::process);
  ASSERT_TRUE(cluster.run_until([&] { return all_led_without(survivor, {dead}); }, seconds(5)));
  EXPECT_LE(cluster.now() - began, milliseconds(700)) << "less than an election timeout, split vote included";
  ASSERT_TRUE(cluster.run_until([&] { return none_in_sync(survivor, dead); }, seconds(5)));
  EXPECT_TRUE(image(survivor).find_broker(dead)->fenced);

  cluster.start(dead);
  ASSERT_TRUE(cluster.run_until([&] { return cluster.is_ready(dead); }, seconds(10)));
  EXPECT_TRUE(cluster.run_until([&] { return !image(survivor).find_broker(dead)->fenced; }, seconds(1)));
}

TEST_P(failover, who_has_died_is_named_to_clients_until_its_session_is_over) {
  ASSERT_NO_FATAL_FAILURE(start_all());
  const auto dead = *controller();
  const auto survivor = other_than(dead);
  const auto is_named = [&] { return cluster.state(survivor).is_named(*image(survivor).find_broker(dead)); };
  const auto is_fenced = [&] { return image(survivor).find_broker(dead)->fenced; };
  cluster.kill(dead, crash_kind::process);
  ASSERT_TRUE(cluster.run_until(is_fenced, seconds(5)));
  cluster.run_for(milliseconds(100));
  EXPECT_TRUE(is_named());
  cluster.run_for(seconds(3));
  EXPECT_FALSE(is_named());
  cluster.start(dead);
  ASSERT_TRUE(cluster.run_until([&] { return !is_fenced(); }, seconds(10)));
  EXPECT_TRUE(is_named());
}

TEST_P(failover, frozen_broker_is_omitted_from_metadata_when_its_session_expires) {
  ASSERT_NO_FATAL_FAILURE(start_all());
  const auto lead = *controller();
  const auto frozen = other_than(lead);
  const auto is_listed = [&](broker_id at) { return !image(at).find_broker(frozen)->is_omitted(); };
  const auto is_fenced = [&] { return image(lead).find_broker(frozen)->fenced; };
  cluster.pause(frozen);
  cluster.run_for(seconds(2));
  EXPECT_TRUE(is_listed(lead));
  ASSERT_TRUE(cluster.run_until(is_fenced, seconds(5)));
  cluster.run_for(milliseconds(500));
  for (const auto id : cluster.ids()) {
    if (id == frozen) continue;
    EXPECT_FALSE(is_listed(id)) << id.value();
  }
  cluster.go_on(frozen);
  ASSERT_TRUE(cluster.run_until([&] { return !is_fenced(); }, seconds(10)));
  EXPECT_TRUE(is_listed(lead));
  EXPECT_FALSE(image(lead).find_broker(frozen)->unreachable);
}

TEST_P(failover, partitions_are_looked_at_once_for_one_broker_that_dies) {
  ASSERT_NO_FATAL_FAILURE(start_all());
  ASSERT_NO_FATAL_FAILURE(create("t", 12));
  const auto lead = *controller();
  const auto dead = other_than(lead);
  cluster.run_for(milliseconds(500));
  const auto before = cluster.state(lead).metadata->watch()->walks();
  cluster.kill(dead, crash_kind::process);
  ASSERT_TRUE(cluster.run_until([&] { return none_in_sync(lead, dead) && all_led_without(lead, {dead}); }, seconds(5)));
  cluster.run_for(milliseconds(500));
  EXPECT_EQ(cluster.state(lead).metadata->watch()->walks(), before + 1);
}

TEST_P(failover, repeated_shutdown_heartbeats_do_not_restart_the_walk) {
  ASSERT_NO_FATAL_FAILURE(start_all());
  ASSERT_NO_FATAL_FAILURE(create("t", 12));
  cluster.run_for(seconds(1));  // the brokers complete their registrations, which also starts walks
  const auto lead = *controller();
  const auto stopping = other_than(lead);
  auto& member = *cluster.state(lead).metadata;
  const broker::heartbeat_request request{stopping, image(lead).find_broker(stopping)->epoch, raft_index{}, false,
                                          true};
  const auto before = member.watch()->walks();
  member.submit([&](const metadata::image& newest,
                    random_source&) { return controller::begin_shutdown(newest, request.id, request.epoch).records; },
                [](const result<void>&) {});
  int responses = 0;
  for (int i = 0; i < 5; ++i) member.registrar().on_request(request, [&responses](const auto&) { ++responses; });
  ASSERT_TRUE(cluster.run_until([&] { return responses == 5; }, seconds(5)));
  EXPECT_LE(member.watch()->walks(), before + 2) << "one for the record, and one for the first heartbeat";
  EXPECT_TRUE(cluster.run_until([&] { return all_led_without(lead, {stopping}); }, seconds(5)));
}

TEST_P(failover, a_broker_that_is_silent_is_fenced_after_its_session_and_comes_back_by_itself) {
  ASSERT_NO_FATAL_FAILURE(start_all());
  ASSERT_NO_FATAL_FAILURE(create("t", 12));
  const auto lead = *controller();
  const auto silent = other_than(lead);
  cluster.cut_off(silent);
  cluster.run_for(milliseconds(2500));
  EXPECT_FALSE(image(lead).find_broker(silent)->fenced);
  EXPECT_TRUE(all_led_without(lead, {silent}) && none_in_sync(lead, silent)) << "others lead long before";
  ASSERT_TRUE(cluster.run_until([&] { return image(lead).find_broker(silent)->fenced; }, seconds(5)));
  cluster.cut_off(silent, false);
  ASSERT_TRUE(cluster.run_until([&] { return controller() && !image(*controller()).find_broker(silent)->fenced; },
                                seconds(10)));
}

TEST_P(failover, who_stops_in_order_leads_nothing_any_more_and_the_quorum_has_another_leader_before_it_ends) {
  ASSERT_NO_FATAL_FAILURE(start_all());
  ASSERT_NO_FATAL_FAILURE(create("t", 12));
  const auto leaving = *controller();
  bool is_over = false;
  cluster.hand_over(leaving, [&] { is_over = true; });
  ASSERT_TRUE(cluster.run_until([&] { return is_over; }, seconds(5)));
  EXPECT_TRUE(all_led_without(leaving, {leaving}));
  EXPECT_FALSE(cluster.state(leaving).metadata->is_active_controller());
  EXPECT_TRUE(cluster.run_until([&] { return controller().has_value() && *controller() != leaving; }, seconds(1)));
  EXPECT_TRUE(image(*controller()).find_broker(leaving)->shutting_down);
}

TEST_P(failover, who_stops_when_nobody_decides_any_more_doesnt_wait_for_long) {
  ASSERT_NO_FATAL_FAILURE(start_all());
  const auto last = other_than(*controller());
  for (const auto id : cluster.ids()) {
    if (id != last) cluster.kill(id, crash_kind::process);
  }
  cluster.run_for(milliseconds(300));
  bool is_over = false;
  cluster.hand_over(last, [&] { is_over = true; });
  EXPECT_TRUE(cluster.run_until([&] { return is_over; }, seconds(4)))
      << "a second, and what it takes to see that nobody leads";
}

TEST_P(failover, a_second_process_of_the_same_id_takes_over_and_the_first_one_ends) {
  ASSERT_NO_FATAL_FAILURE(start_all());
  const auto lead = *controller();
  const auto twice = other_than(lead);
  broker::registration_request r;
  r.cluster_id = cluster.state(lead).server().cluster_id;
  r.registration.id = twice;
  r.registration.incarnation = uuid{77, 78};
  r.registration.features = controller::features_of_registration();
  cluster.state(lead).metadata->registrar().on_request(r, [](const broker::broker_answer&) {});
  std::vector<std::string> failures;
  ASSERT_TRUE(cluster.run_until([&] { return !(failures = cluster.take_failures(twice)).empty(); }, seconds(5)));
  EXPECT_NE(failures.front().find("node.id"), std::string::npos) << failures.front();
}

// Somebody copied a node's settings to another machine, and forgot node.id.
TEST_P(failover, a_node_with_the_id_of_a_live_broker_is_refused) {
  ASSERT_NO_FATAL_FAILURE(start_all());
  const auto lead = *controller();
  const auto twice = other_than(lead);
  broker::registration_request r;
  r.cluster_id = cluster.state(lead).server().cluster_id;
  r.registration.incarnation = uuid{77, 78};
  r.registration.features = controller::features_of_registration();
  r.voter_directory = uuid{79, 80};
  const auto ask = [&](broker_id id) {
    protocol::error_code code = protocol::error_code::unknown_server_error;
    r.registration.id = id;
    cluster.state(lead).metadata->registrar().on_request(r,
                                                         [&code](const broker::broker_answer& a) { code = a.error; });
    cluster.run_for(seconds(1));
    return code;
  };
  for (const auto id : {twice, lead}) EXPECT_EQ(ask(id), protocol::error_code::duplicate_broker_registration);
  cluster.run_for(seconds(2));
  for (const auto id : {twice, lead}) EXPECT_TRUE(cluster.take_failures(id).empty());
  cluster.kill(twice, crash_kind::process);
  cluster.run_for(seconds(2));
  EXPECT_EQ(ask(twice), protocol::error_code::none);
}

INSTANTIATE_TEST_SUITE_P(seeds, failover, ::testing::Range(std::uint64_t{1}, std::uint64_t{11}));

}  // namespace
}  // namespace jackdaw::testing
