// A node that ran alone grows into three: the others join as observers, become voters, and get replicas.
#include "jackdaw/base/initial_controllers.hpp"
#include "jackdaw/log/log_directory.hpp"
#include "jackdaw/protocol/messages/add_raft_voter.hpp"
#include "jackdaw/protocol/messages/alter_partition_reassignments.hpp"
#include "jackdaw/protocol/messages/describe_quorum.hpp"
#include "replication_fixture.hpp"

namespace jackdaw::testing {
namespace {

class growing_cluster : public replication_test {
 protected:
  // Nobody is formatted: the first one's settings name nobody, the others' name it.
  void configure(bool joins_by_itself) {
    cluster.set(n1, {"controller.quorum.voters="});
    for (const auto id : {n2, n3}) {
      cluster.set(id, {"controller.quorum.voters=", "controller.quorum.bootstrap.servers=node1:9093",
                       std::string("controller.quorum.auto.join.enable=") + (joins_by_itself ? "true" : "false")});
    }
  }
  void start(broker_id id) {
    cluster.start(id);
    ASSERT_TRUE(cluster.run_until([&] { return cluster.is_ready(id); })) << id.value();
  }
  std::size_t voters(broker_id id) { return cluster.state(id).metadata->raft()->voters().size(); }
  bool have_voters(std::size_t count) {
    const auto ids = cluster.ids();
    return std::all_of(ids.begin(), ids.end(), [&](broker_id id) { return !cluster.is_up(id) || voters(id) == count; });
  }
  template <class Response, class Request>
  auto ask(broker_id to, std::int16_t version, const Request& request) {
    const auto answer = client.send<Response>(to, 0, version, request);
    EXPECT_TRUE(cluster.run_until([&] { return answer->arrived; }));
    return answer;
  }
  error_code add_voter(broker_id id) {
    protocol::add_raft_voter_request asked;
    asked.cluster_id.reset();
    asked.voter_id = id;
    asked.voter_directory_id = cluster.state(id).storage().metadata_directory_id();
    const auto host = "node" + std::to_string(id.value());
    auto& l = asked.listeners.emplace_back();
    l.name = "CONTROLLER";
    l.host = host;
    l.port = 9093;
    return ask<protocol::add_raft_voter_response>(n1, 0, asked)->body.error_code;
  }
  // Id and disk of each, as the leader tells them.
  std::map<broker_id, uuid> observers() {
    protocol::describe_quorum_request asked;
    auto& t = asked.topics.emplace_back();
    t.topic_name = "__cluster_metadata";
    t.partitions.emplace_back();
    const auto answer = ask<protocol::describe_quorum_response>(n1, 2, asked);
    std::map<broker_id, uuid> found;
    for (const auto& o : answer->body.topics.at(0).partitions.at(0).observers)
      found.emplace(o.replica_id, o.replica_directory_id);
    return found;
  }
  // The first one's topic, which it had alone.
  void make_topic_of_one() {
    submit([this](const metadata::image&, random_source&) {
      metadata::partition_state s;
      s.replicas = s.isr = broker_list{n1};
      s.leader = n1;
      return std::vector<metadata::record>{metadata::topic_created{"t", topic},
                                           metadata::partition_created{topic, partition_id{0}, s}};
    });
  }
  void reassign_to_all() {
    protocol::alter_partition_reassignments_request asked;
    asked.timeout_ms = 10'000;
    auto& t = asked.topics.emplace_back();
    t.name = "t";
    auto& p = t.partitions.emplace_back();
    p.replicas = std::vector{n1, n2, n3};
    const auto answer = ask<protocol::alter_partition_reassignments_response>(n2, 0, asked);
    ASSERT_EQ(answer->body.error_code, error_code::none);
    ASSERT_EQ(answer->body.responses.at(0).partitions.at(0).error_code, error_code::none);
  }
  void write_some(int count) {
    for (int i = 0; i < count; ++i) ASSERT_EQ(write(n1, std::to_string(i)).error_code, error_code::none);
  }
};

TEST_P(growing_cluster, loses_nothing_and_goes_on_without_the_first_node) {
  configure(true);
  ASSERT_NO_FATAL_FAILURE(start(n1));
  ASSERT_NO_FATAL_FAILURE(make_topic_of_one());
  ASSERT_NO_FATAL_FAILURE(write_some(5));
  for (const auto id : {n2, n3}) ASSERT_NO_FATAL_FAILURE(start(id));
  ASSERT_TRUE(cluster.run_until([&] { return have_voters(3); }));
  ASSERT_NO_FATAL_FAILURE(reassign_to_all());
  ASSERT_TRUE(cluster.run_until([&] { return has_isr(n1, {n1, n2, n3}) && has_isr(n2, {n1, n2, n3}); }));
  ASSERT_NO_FATAL_FAILURE(write_some(5));
  const auto all = content_at(n1);
  ASSERT_EQ(all.size(), 10U);

  kill(n1);
  ASSERT_TRUE(cluster.run_until([&] { return leads(n2) || leads(n3); }));
  EXPECT_EQ(content_at(leads(n2) ? n2 : n3), all);
  // It was alone when it began, and its settings say so still.
  ASSERT_NO_FATAL_FAILURE(start(n1));
  ASSERT_TRUE(cluster.run_until([&] { return has_isr(n1, {n1, n2, n3}); }));
  EXPECT_TRUE(have_voters(3));
}

// A node that is alone doesn't look for silent peers, so its first peer has to wake that watch.
TEST_P(growing_cluster, the_first_node_notices_a_later_one_that_vanishes) {
  configure(false);
  ASSERT_NO_FATAL_FAILURE(start(n1));
  ASSERT_NO_FATAL_FAILURE(make_topic_of_one());
  cluster.run_for(std::chrono::seconds(5));
  for (const auto id : {n2, n3}) ASSERT_NO_FATAL_FAILURE(start(id));
  ASSERT_NO_FATAL_FAILURE(reassign_to_all());
  ASSERT_TRUE(cluster.run_until([&] { return has_isr(n1, {n1, n2, n3}); }));
  elect(n2);
  ASSERT_TRUE(cluster.run_until([&] { return leads(n2) && !leads(n1) && has_isr(n2, {n1, n2, n3}); }));
  cluster.cut_off(n2);
  EXPECT_TRUE(cluster.run_until([&] { return leads(n1) || leads(n3); }, std::chrono::seconds(1)));
}

TEST_P(growing_cluster, the_first_node_takes_no_idle_time_for_a_pause_while_its_only_peer_is_away) {
  configure(false);
  for (const auto id : {n1, n2}) ASSERT_NO_FATAL_FAILURE(start(id));
  for (const auto id : {n2, n1}) cluster.shut_down(id);
  cluster.run_for(std::chrono::seconds(1));  // so that no message of n2 is still under way
  cluster.cut_off(n2);
  ASSERT_NO_FATAL_FAILURE(start(n1));
  cluster.run_for(std::chrono::seconds(20));
  ASSERT_NE(cluster.state(n1).image->find_broker(n2), nullptr);
  for (const auto& line : cluster.said(n1)) EXPECT_EQ(line.find("Process paused"), std::string::npos) << line;
}

TEST_P(growing_cluster, has_those_as_voters_that_are_added_and_no_others) {
  configure(false);
  for (const auto id : cluster.ids()) ASSERT_NO_FATAL_FAILURE(start(id));
  cluster.run_for(std::chrono::seconds(5));
  EXPECT_TRUE(have_voters(1));
  std::map<broker_id, uuid> others;
  for (const auto id : {n2, n3}) others.emplace(id, cluster.state(id).storage().metadata_directory_id());
  EXPECT_EQ(observers(), others);
  EXPECT_EQ(add_voter(n3), error_code::none);
  EXPECT_TRUE(cluster.run_until([&] { return have_voters(2); }));
  EXPECT_EQ(add_voter(n3), error_code::duplicate_voter);
}

TEST_P(growing_cluster, takes_a_node_back_that_has_lost_its_disk) {
  configure(true);
  for (const auto id : cluster.ids()) ASSERT_NO_FATAL_FAILURE(start(id));
  ASSERT_TRUE(cluster.run_until([&] { return have_voters(3); }));
  ASSERT_NO_FATAL_FAILURE(make_topic_of_one());
  const auto old = cluster.state(n3).storage().metadata_directory_id();
  kill(n3);
  ASSERT_TRUE(cluster.disk(n3).remove_all("/data"));
  ASSERT_NO_FATAL_FAILURE(start(n3));
  const auto disk = cluster.state(n3).storage().metadata_directory_id();
  ASSERT_NE(disk, old);
  ASSERT_TRUE(cluster.run_until([&] {
    const auto* v = cluster.state(n1).metadata->raft()->voters().find(n3);
    return v != nullptr && v->directory == disk;
  }));
  EXPECT_NE(cluster.state(n3).metadata->committed()->find_topic("t"), nullptr);
  EXPECT_TRUE(cluster.run_until([&] { return have_voters(3); }));
}

// Only its own settings could tell it that there are others.
TEST_P(growing_cluster, refuses_to_mix_with_a_first_node_that_lost_its_disk_and_began_anew) {
  configure(true);
  for (const auto id : cluster.ids()) ASSERT_NO_FATAL_FAILURE(start(id));
  ASSERT_TRUE(cluster.run_until([&] { return have_voters(3); }));
  kill(n1);
  ASSERT_TRUE(cluster.run_until([&] { return controller().has_value(); }));
  ASSERT_TRUE(cluster.disk(n1).remove_all("/data"));
  cluster.start(n1);
  std::vector<std::string> failures;
  ASSERT_TRUE(cluster.run_until([&] { return !(failures = cluster.take_failures(n1)).empty(); }));
  EXPECT_NE(failures.front().find("controller.quorum.bootstrap.servers"), std::string::npos) << failures.front();
  kill(n1);
  ASSERT_TRUE(cluster.disk(n1).remove_all("/data"));
  cluster.set(n1, {"controller.quorum.voters=", "controller.quorum.bootstrap.servers=node2:9093,node3:9093"});
  ASSERT_NO_FATAL_FAILURE(start(n1));
  EXPECT_TRUE(cluster.run_until([&] { return have_voters(3); }));
}

TEST_P(growing_cluster, begins_with_several_that_were_formatted_for_it) {
  std::vector<initial_controller> all;
  for (const auto id : cluster.ids())
    all.push_back({id, {"node" + std::to_string(id.value()), 9093}, {7, static_cast<std::uint64_t>(id.value())}});
  for (const auto& c : all) {
    auto& disk = cluster.disk(c.id);
    ASSERT_TRUE(log::log_directory::open(disk, "/data", {"4L6g3nShT-eMCtK--X86sw", c.id, c.directory}, uuid{}));
    const auto text = encode_initial_controllers(all);
    ASSERT_TRUE(log::replace_file(disk, "/data" + std::string(initial_controllers_file), as_bytes(text), true));
    cluster.set(c.id, {"controller.quorum.voters=", "controller.quorum.bootstrap.servers=node1:9093,node2:9093"});
  }
  ASSERT_NO_FATAL_FAILURE(start_all());
  EXPECT_TRUE(have_voters(3));
  for (const auto& c : all)
    EXPECT_EQ(cluster.state(n1).metadata->raft()->voters().find(c.id)->directory, c.directory) << c.id.value();
}

INSTANTIATE_TEST_SUITE_P(seeds, growing_cluster, ::testing::Range(std::uint64_t{1}, replication_seeds() + 1));

}  // namespace
}  // namespace jackdaw::testing
