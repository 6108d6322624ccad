// What the cluster's state says of a replica holds for the log on one disk (KIP-858).
#include "jackdaw/controller/partitions.hpp"
#include "placement.hpp"
#include "walk_support.hpp"

namespace jackdaw::controller {
namespace {

using protocol::error_code;

constexpr uuid disk(std::uint64_t number) { return {9, number}; }

class directories : public ::testing::Test {
 protected:
  directories() {
    c_.eligible_replicas().brokers(3).topic("t", 2, {broker_id(1), broker_id(2)});
    c_.topic("alone", 1, {broker_id(1)});
  }

  void restart(int broker, std::vector<uuid> disks, bool clean = true) {
    registration r;
    r.id = broker_id(broker);
    r.incarnation = uuid{6, ++starts_};
    if (clean && c_.image().find_broker(r.id) != nullptr) r.previous_epoch = c_.epoch_of(broker);
    r.directories = std::move(disks);
    r.features = features_of_registration();
    c_.apply(register_broker(c_.image(), r, broker_epoch(static_cast<std::int64_t>(5000 + starts_)), false).records);
    c_.walk();
    c_.unfence(broker);
  }
  error_code report(int broker, const uuid& where, const std::string& topic = "t", int partition = 0) {
    protocol::assign_replicas_to_dirs_request asked;
    asked.broker_id = broker_id(broker);
    asked.broker_epoch = c_.epoch_of(broker);
    auto& d = asked.directories.emplace_back();
    d.id = where;
    auto& t = d.topics.emplace_back();
    t.topic_id = c_.id_of(topic);
    t.partitions.emplace_back().partition_index = partition_id(partition);
    const auto decided = assign_replicas(c_.image(), asked, c_.config_);
    records_ = decided.records.size();
    c_.apply(decided.records);
    return decided.reply.directories.at(0).topics.at(0).partitions.at(0).error_code;
  }
  // Both have caught up.
  void join() {
    for (int p = 0; p < 2; ++p) {
      auto s = c_.state("t", p);
      s.isr = s.replicas;
      c_.change("t", s, p);
    }
  }
  std::string now(const std::string& topic = "t", int partition = 0) const { return text(c_.state(topic, partition)); }
  uuid named(int broker, const std::string& topic = "t", int partition = 0) const {
    return c_.state(topic, partition).directories.of(broker_id(broker));
  }

  walking_cluster c_;
  std::size_t records_ = 0;

 private:
  std::uint64_t starts_ = 0;
};

// Broker 1 leads alone when its disk is replaced; broker 2 has less than it had, but more than it has now.
TEST_F(directories, a_broker_with_another_disk_has_lost_its_right_to_lead) {
  c_.fence(2).fence(1);
  restart(1, {disk(7)});
  c_.unfence(2);
  EXPECT_EQ(now(), "leader -1 last 1");
  EXPECT_EQ(now("alone"), "leader -1 elr 1 last 1") << "the old disk may be back";
  restart(1, {disk(1)});
  EXPECT_EQ(report(1, disk(1)), error_code::none) << "the old disk is back, and has the log";
  EXPECT_EQ(now(), "leader 1 isr 1 recovering");
  EXPECT_EQ(report(1, disk(1), "alone"), error_code::none);
  EXPECT_EQ(now("alone"), "leader 1 isr 1");
}

TEST_F(directories, an_unclean_election_takes_whoever_has_a_log) {
  c_.fence(2).fence(1);
  restart(1, {disk(7)});
  c_.unfence(2);
  protocol::elect_leaders_request asked;
  asked.election_type = 1;
  asked.topic_partitions.reset();
  c_.apply(elect_leaders(c_.image(), asked, c_.config_).records);
  EXPECT_EQ(now(), "leader 2 isr 2 recovering");
  EXPECT_EQ(now("alone"), "leader 1 isr 1 recovering") << "there is no other log: it begins anew";
  EXPECT_EQ(named(1, "alone"), disk(7));
}

TEST_F(directories, are_named_where_a_broker_has_or_had_several) {
  EXPECT_EQ(report(1, disk(1)), error_code::none);
  EXPECT_EQ(records_, 0U) << "it never had another one";
  restart(2, {disk(1), disk(2)});
  EXPECT_EQ(report(2, disk(2)), error_code::none);
  EXPECT_EQ(report(2, disk(1), "t", 1), error_code::none);
  EXPECT_EQ(named(2), disk(2));
  EXPECT_EQ(report(2, disk(2)), error_code::none);
  EXPECT_EQ(records_, 0U) << "it is known";
  join();
  c_.fence(1);
  ASSERT_EQ(now(), "leader 2 isr 2");
  restart(2, {disk(1)});
  EXPECT_EQ(now(), "leader -1 elr 2 last 2") << "its log was on the other disk";
  EXPECT_EQ(now("t", 1), "leader 2 isr 2");
}

TEST_F(directories, another_log_does_not_stand_for_the_one_that_a_partition_waits_for) {
  restart(2, {disk(1), disk(2)});
  report(2, disk(2));
  join();
  c_.fence(1);
  restart(2, {disk(1)});
  EXPECT_EQ(report(2, disk(1)), error_code::ineligible_replica);
  EXPECT_EQ(now(), "leader -1 elr 2 last 2");
  c_.unfence(1);
  EXPECT_EQ(now(), "leader -1 elr 2 last 2") << "broker 1 lacks what broker 2 took alone";
  restart(2, {disk(2)});
  EXPECT_EQ(now(), "leader 2 isr 2");
  restart(2, {disk(3)});
  EXPECT_EQ(report(2, disk(3)), error_code::ineligible_replica);
}

TEST_F(directories, a_last_leader_whose_disk_is_back_one_start_late_with_less_is_compared_first) {
  restart(1, {disk(1), disk(3)});
  report(1, disk(3));
  join();
  c_.fence(2).fence(1);
  restart(2, c_.image().find_broker(broker_id(2))->directories);
  restart(1, {disk(1)}, false);
  report(1, metadata::lost_directory);
  ASSERT_EQ(now(), "leader -1 last 1");
  restart(1, {disk(1), disk(3)}, false);
  report(1, disk(3));
  EXPECT_EQ(now(), "leader -1 last 1 recovering");
  EXPECT_FALSE(partitions_to_measure(c_.image(), c_.config_, 10).empty());
}

// An older copy of the log is on disk 2, since a move to disk 1 ended when disk 2 had just failed.
TEST_F(directories, an_older_copy_that_moves_does_not_become_the_log) {
  restart(1, {disk(1), disk(2)});
  report(1, disk(1), "alone");
  restart(1, {disk(2), disk(3)});
  ASSERT_EQ(now("alone"), "leader -1 elr 1 last 1");
  EXPECT_EQ(report(1, metadata::moving_directory, "alone"), error_code::ineligible_replica);
  EXPECT_EQ(named(1, "alone"), disk(1));
  restart(1, {disk(1), disk(2), disk(3)});
  EXPECT_EQ(report(1, metadata::moving_directory, "alone"), error_code::none);
  EXPECT_EQ(now("alone"), "leader 1 isr 1");
}

TEST_F(directories, of_an_unregistered_broker_are_not_trusted_under_its_id) {
  c_.fence(2).fence(1);
  ASSERT_EQ(now(), "leader -1 elr 1 last 1");
  c_.apply(unregister_broker(c_.image(), c_.config_, broker_id(1)).records);
  restart(1, {disk(8)});
  c_.unfence(2);
  EXPECT_EQ(now(), "leader -1 last 1") << "it may be another machine";
  EXPECT_EQ(report(1, disk(8)), error_code::none) << "it has found its old log";
  EXPECT_EQ(now(), "leader 1 isr 1 recovering");
}

TEST_F(directories, are_named_from_the_start_for_partitions_of_a_broker_that_lacks_one) {
  restart(1, {disk(4), disk(5)});
  const metadata::broker_list both{broker_id(1), broker_id(2)};
  EXPECT_EQ(first_state(c_.image(), both, 0).directories.of(broker_id(1)), disk(4));
  EXPECT_EQ(first_state(c_.image(), both, 3).directories.of(broker_id(1)), disk(5));
  EXPECT_TRUE(first_state(c_.image(), both, 3).directories.of(broker_id(2)).is_zero());
}

// A disk that takes no writes has everything that was acknowledged.
TEST_F(directories, a_replica_that_takes_no_writes_stays_eligible) {
  c_.config(metadata::config_resource::topic, "t", "min.insync.replicas", "2");
  report(1, metadata::read_only_directory);
  ASSERT_EQ(now(), "leader 2 isr 2 elr 1");
  c_.restart(2, false);
  c_.unfence(2);
  EXPECT_EQ(now(), "leader -1 elr 1 last 2 recovering") << "broker 2 may have lost what it had";
  report(1, disk(1));
  EXPECT_EQ(now(), "leader 1 isr 1 last 2");
  report(1, metadata::damaged_directory);
  EXPECT_EQ(now(), "leader -1") << "and now nobody has all records for sure";
}

TEST_F(directories, an_older_copy_is_refused_whatever_it_has_kept) {
  registration r;
  r.id = broker_id(1);
  r.incarnation = uuid{6, 600};
  r.directories = {disk(1)};
  r.features = features_of_registration();
  r.is_noted = true;
  c_.apply(register_broker(c_.image(), r, broker_epoch(6000), false).records);
  r.incarnation = uuid{6, 601};
  const auto is_taken = [&](std::int64_t noted) {
    r.noted_epoch = broker_epoch(noted);
    return register_broker(c_.image(), r, broker_epoch(6001), false).reply.outcome.ok();
  };
  EXPECT_FALSE(is_taken(5999));
  EXPECT_TRUE(is_taken(6000));
  EXPECT_TRUE(is_taken(-1)) << "an operator has removed the note";
  r.directories = {disk(2)};
  EXPECT_TRUE(is_taken(5999)) << "this disk was away then";
}

// Broker 2 is in sync when it restarts without its disk. Nothing is acknowledged from then on.
class eligible_while_away : public directories {
 protected:
  eligible_while_away() {
    c_.config(metadata::config_resource::topic, "t", "min.insync.replicas", "2");
    restart(2, {disk(1), disk(2)});
    report(2, disk(2));
    join();
    restart(2, {disk(1)});
    report(2, metadata::read_only_directory);
  }
};

TEST_F(eligible_while_away, a_replica_leads_when_its_disk_is_back_and_the_leaders_is_lost_for_good) {
  ASSERT_EQ(now(), "leader 1 isr 1 elr 2");
  restart(1, {disk(7)}, false);
  EXPECT_EQ(now(), "leader -1 elr 2 last 1");
  EXPECT_EQ(report(2, disk(1)), error_code::ineligible_replica) << "another log isn't that replica";
  restart(2, {disk(1), disk(2)});
  report(2, disk(2));
  EXPECT_EQ(now(), "leader 2 isr 2");
}

TEST_F(eligible_while_away, a_disk_that_is_back_with_less_has_no_rights) {
  restart(1, {disk(7)}, false);
  restart(2, {disk(1), disk(2)}, false);
  report(2, disk(2));
  EXPECT_EQ(now(), "leader -1 last 1");
}

TEST_F(eligible_while_away, a_new_log_in_another_directory_has_no_rights) {
  EXPECT_EQ(report(2, disk(1)), error_code::none);
  EXPECT_EQ(named(2), disk(1));
  EXPECT_EQ(now(), "leader 1 isr 1");
}

TEST_F(eligible_while_away, a_disk_that_is_given_up_has_no_rights) {
  report(2, metadata::lost_directory);
  EXPECT_EQ(now(), "leader 1 isr 1");
}

// Where nobody surely has all records.
TEST_F(directories, the_longest_log_leads) {
  c_.extents_ = {{broker_id(1), {leader_epoch(3), offset{50}}}, {broker_id(2), {leader_epoch(2), offset{90}}}};
  auto s = c_.state("t");
  s.leader = broker_id{};
  s.isr = {};
  s.last_known_elr = {broker_id(3)};
  s.replicas = {broker_id(2), broker_id(1), broker_id(3)};
  c_.change("t", s);
  c_.fence(3);
  EXPECT_EQ(now(), "leader -1 last 3") << "broker 3 may be back";
  const auto allow = [this](const char* value) {
    c_.config(metadata::config_resource::topic, "t", "unclean.leader.election.enable", value);
    c_.settle();
  };
  allow("true");
  EXPECT_EQ(now(), "leader 1 isr 1 recovering");

  s.partition_epoch = c_.state("t").partition_epoch;
  s.last_known_elr = {};
  c_.change("t", s);
  allow("false");
  EXPECT_EQ(now(), "leader -1") << "broker 3 may have more";
  c_.extents_[broker_id(3)] = {};
  c_.unfence(3);
  EXPECT_EQ(now(), "leader 1 isr 1 recovering") << "all are there, and none has more";
}

}  // namespace
}  // namespace jackdaw::controller
