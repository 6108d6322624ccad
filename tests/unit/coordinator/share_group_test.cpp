// Share groups at their coordinator: members, who reads what, and how far partitions are.
#include <gmock/gmock.h>

#include <functional>

#include "coordinator_fixture.hpp"
#include "jackdaw/coordinator/runtime/stored_kinds.hpp"
#include "jackdaw/metadata/image_builder.hpp"

namespace jackdaw::coordinator {
namespace {

using metadata::share_batch;
using metadata::share_partition_change;
using metadata::share_record_state;
using ::testing::ElementsAre;
using ::testing::IsEmpty;

const uuid topic_t{1, 1};
const uuid topic_u{2, 2};

class share_groups : public coordinator_fixture {
 protected:
  share_groups() { set_topics({{"t", topic_t, 3}}); }

  struct known_topic {
    std::string name;
    uuid id;
    std::int32_t partitions;
  };
  // The cluster has these, and no others.
  void set_topics(const std::vector<known_topic>& topics) {
    metadata::image_builder builder(metadata::image::empty());
    for (const auto& t : topics) {
      EXPECT_TRUE(builder.apply(metadata::topic_created{t.name, t.id}));
      for (std::int32_t p = 0; p < t.partitions; ++p)
        EXPECT_TRUE(builder.apply(metadata::partition_created{t.id, partition_id{p}, {}}));
    }
    for (const auto& [key, value] : group_configs)
      EXPECT_TRUE(builder.apply(metadata::config_changed{metadata::config_resource::group, "g", key, value}));
    image = builder.finish({raft_index{++position}, raft_term{1}}).after;
    core->groups.cluster_changed(image, true);
  }
  void lead_again() {
    lead();
    core->groups.cluster_changed(image, true);
  }

  waiter beat(const std::string& member, std::int32_t epoch, std::optional<std::vector<std::string>> topics = {}) {
    coordinator_effects out;
    core->share.heartbeat("g", {member, epoch, {}, "client", "/host", std::move(topics)}, ++last, now, out);
    return take(out);
  }
  // Stored at once.
  share_answer told(const std::string& member, std::int32_t epoch,
                    std::optional<std::vector<std::string>> topics = {}) {
    const auto w = beat(member, epoch, std::move(topics));
    store();
    return shares.at(w);
  }
  static std::vector<int> partitions_of(const share_answer& a, const uuid& topic = topic_t) {
    std::vector<int> all;
    if (!a.assignment) return {-1};
    for (const auto& t : *a.assignment) {
      for (const auto p : t.partitions) {
        if (t.topic == topic) all.push_back(p.value());
      }
    }
    return all;
  }
  template <class Ask>
  waiter ask(Ask f) {
    coordinator_effects out;
    f(core->share, ++last, out);
    return take(out);
  }
  static share_partition_change of_partition(std::int32_t p, std::int32_t leader, std::int64_t start = -1) {
    share_partition_change c;
    c.topic = topic_t;
    c.partition = partition_id{p};
    c.leader_epoch = leader_epoch{leader};
    c.start = offset{start};
    return c;
  }
  share_progress begin_to_lead(std::int32_t p, std::int32_t leader) {
    const auto w =
        ask([&](auto& s, waiter me, auto& out) { s.begin_to_lead("g", {of_partition(p, leader)}, me, out); });
    store();
    const auto& a = progress.at(w);
    return a.error == error_code::none ? a.rows.at(0) : share_progress{a.error, {}};
  }
  error_code write(share_partition_change c) {
    const auto w = ask([&](auto& s, waiter me, auto& out) { s.write("g", {std::move(c)}, me, out); });
    store();
    return outcome(w).value();
  }
  const stored_share_group* stored() const { return stored_as<stored_share_group>(table.find("g")); }

  std::map<std::string, std::string> group_configs;
  metadata::image_ptr image;
  std::int64_t position = 100;
};

TEST_F(share_groups, members_are_told_their_partitions_at_once) {
  const auto w = beat("a", 0, {{"t"}});
  EXPECT_FALSE(shares.contains(w)) << "what it is told must survive";
  store();
  EXPECT_EQ(shares.at(w).member_epoch, 1);
  EXPECT_THAT(partitions_of(shares.at(w)), ElementsAre(0, 1, 2));
  EXPECT_EQ(shares.at(w).heartbeat_interval_ms, 5000);
  EXPECT_THAT(partitions_of(told("a", 1)), ElementsAre(-1)) << "it knows";
  const auto b = told("b", 0, {{"t", "absent"}});
  EXPECT_EQ(b.member_epoch, 2);
  const auto a = told("a", 1);
  EXPECT_EQ(a.member_epoch, 2);
  EXPECT_EQ(partitions_of(a).size() + partitions_of(b).size(), 3U);
}

TEST_F(share_groups, a_partition_has_several_readers_where_there_are_more_members) {
  std::map<int, int> readers;
  for (const auto* id : {"a", "b", "c", "d", "e", "f", "g"}) told(id, 0, {{"t"}});
  for (const auto& m : core->share.describe("g").members) {
    ASSERT_EQ(m.assignment.size(), 1U) << m.who.member_id;
    for (const auto p : m.assignment[0].partitions) ++readers[p.value()];
  }
  EXPECT_THAT(readers, ElementsAre(std::pair(0, 3), std::pair(1, 2), std::pair(2, 2)));
}

TEST_F(share_groups, epochs_that_nobody_told_are_fenced) {
  told("a", 0, {{"t"}});
  told("b", 0, {{"t"}});
  EXPECT_EQ(told("a", 1).member_epoch, 2);
  EXPECT_EQ(told("a", 1).error, error_code::none) << "the last answer may have been lost";
  EXPECT_EQ(told("a", 3).error, error_code::fenced_member_epoch);
  told("c", 0, {{"t"}});
  EXPECT_EQ(told("a", 2).member_epoch, 3);
  EXPECT_EQ(told("a", 1).error, error_code::fenced_member_epoch);
  EXPECT_EQ(told("x", 3).error, error_code::unknown_member_id);
  EXPECT_EQ(told("a", 0, {{"t"}}).member_epoch, 3) << "it begins anew and changes nothing";
}

TEST_F(share_groups, who_leaves_or_is_silent_is_out) {
  told("a", 0, {{"t"}});
  told("b", 0, {{"t"}});
  EXPECT_LT(partitions_of(told("a", 1)).size(), 3U);
  EXPECT_EQ(told("b", -1).member_epoch, -1);
  EXPECT_THAT(partitions_of(told("a", 2)), ElementsAre(0, 1, 2));
  advance(44'999);
  EXPECT_EQ(core->share.describe("g").state, "Stable");
  advance(1);
  store();
  EXPECT_EQ(core->share.describe("g").state, "Empty");
  EXPECT_EQ(told("a", 3).error, error_code::unknown_member_id);
  EXPECT_EQ(core->groups.describe("g").history.size(), 4U);
}

TEST_F(share_groups, topics_that_come_are_read) {
  told("a", 0, {{"t", "u"}});
  set_topics({{"t", topic_t, 4}, {"u", topic_u, 1}});
  const auto a = told("a", 1);
  EXPECT_EQ(a.member_epoch, 2);
  EXPECT_THAT(partitions_of(a), ElementsAre(0, 1, 2, 3));
  EXPECT_THAT(partitions_of(a, topic_u), ElementsAre(0));
}

TEST_F(share_groups, the_next_coordinator_knows_its_members) {
  told("a", 0, {{"t"}});
  told("b", 0, {{"t"}});
  lead_again();
  const auto a = told("a", 1);
  EXPECT_EQ(a.error, error_code::none);
  EXPECT_FALSE(partitions_of(a).empty()) << "nobody knows what it was told";
  advance(44'000);
  told("a", 2);
  advance(2'000);
  store();
  EXPECT_EQ(stored()->members().size(), 1) << "b had a whole session";
}

TEST_F(share_groups, a_member_whose_joining_is_lost_is_none) {
  told("a", 0, {{"t"}});
  const auto b = beat("b", 0, {{"t"}});
  const auto c = beat("c", 0, {{"t"}});
  store(error_code::coordinator_not_available, 1);
  store();
  EXPECT_EQ(shares.at(b).error, error_code::coordinator_not_available);
  EXPECT_EQ(shares.at(c).error, error_code::none);
  EXPECT_EQ(told("b", 2).error, error_code::unknown_member_id);
  advance(60'000);
  store();
  EXPECT_TRUE(stored()->members().empty());
}

TEST_F(share_groups, are_no_other_groups) {
  EXPECT_EQ(told("a", 1).error, error_code::group_id_not_found);
  EXPECT_EQ(told("a", -1).error, error_code::group_id_not_found);
  commit(commit_of("g", 0, 5));
  store();
  EXPECT_EQ(told("a", 0, {{"t"}}).error, error_code::group_id_not_found);
  remove_group("g");
  store();
  EXPECT_EQ(told("a", 0, {{"t"}}).error, error_code::none);
  EXPECT_EQ(outcome(commit(commit_of("g", 0, 5))), error_code::group_id_not_found);
  EXPECT_EQ(joins.at(join(request("m"), "m")).error, error_code::inconsistent_group_protocol);
  const auto listed = core->groups.list();
  ASSERT_EQ(listed.size(), 1U);
  EXPECT_EQ(listed[0].type + listed[0].protocol_type + listed[0].state, "shareshareStable");
}

TEST_F(share_groups, have_as_many_members_as_is_allowed) {
  const config_map broker{{"group.share.max.size", "1"}};
  settings.broker_configs = &broker;
  group_configs["share.heartbeat.interval.ms"] = "7000";
  lead();
  set_topics({{"t", topic_t, 3}});
  EXPECT_EQ(told("a", 0, {{"t"}}).heartbeat_interval_ms, 7000);
  EXPECT_EQ(told("b", 0, {{"t"}}).error, error_code::group_max_size_reached);
  EXPECT_EQ(told("a", 0, {{"t"}}).error, error_code::none);
}

// ---- progress

TEST_F(share_groups, a_leader_goes_on_where_the_last_one_was) {
  EXPECT_EQ(begin_to_lead(0, 1).error, error_code::group_id_not_found);
  told("a", 0, {{"t"}});
  auto first = begin_to_lead(0, 1);
  EXPECT_EQ(first.state.start, no_offset);
  auto change = of_partition(0, 1, 10);
  change.state_epoch = first.state.state_epoch;
  change.complete_count = 2;
  change.batches = {{offset{12}, offset{13}, share_record_state::acknowledged, 1}};
  EXPECT_EQ(write(change), error_code::none);
  change.start = offset{11};
  change.batches = {{offset{11}, offset{12}, share_record_state::available, 2}};
  EXPECT_EQ(write(change), error_code::none);
  lead_again();
  const auto next = begin_to_lead(0, 2);
  EXPECT_EQ(next.state.start, offset{11});
  EXPECT_EQ(next.state.state_epoch, first.state.state_epoch);
  const std::vector<share_batch> both{{offset{11}, offset{12}, share_record_state::available, 2},
                                      {offset{13}, offset{13}, share_record_state::acknowledged, 1}};
  EXPECT_EQ(next.state.batches, both);
  EXPECT_EQ(write(change), error_code::fenced_leader_epoch);
  EXPECT_EQ(begin_to_lead(0, 1).error, error_code::fenced_leader_epoch);
  EXPECT_EQ(begin_to_lead(3, 1).error, error_code::unknown_topic_or_partition);
}

TEST_F(share_groups, a_delayed_write_does_not_change_the_lag) {
  told("a", 0, {{"t"}});
  auto change = of_partition(0, 1, 20);
  change.state_epoch = begin_to_lead(0, 1).state.state_epoch;
  ASSERT_EQ(write(change), error_code::none);
  change.start = offset{10};
  change.complete_count = 2;
  ASSERT_EQ(write(change), error_code::none);
  const auto stored = begin_to_lead(0, 2).state;
  EXPECT_EQ(stored.start, offset{20});
  EXPECT_EQ(stored.complete_count, 0);
}

TEST_F(share_groups, offsets_are_set_while_nobody_reads) {
  const auto alter = [&](std::int64_t to) {
    const auto w = ask([&](auto& s, waiter me, auto& out) {
      s.alter_offsets("g", {{topic_t, partition_id{0}, offset{to}}}, me, now, out);
    });
    store();
    return outcome(w);
  };
  const auto forget = [&] {
    const auto w = ask([&](auto& s, waiter me, auto& out) { s.remove_offsets("g", {topic_t}, me, out); });
    store();
    return outcome(w);
  };
  EXPECT_EQ(forget(), error_code::group_id_not_found);
  EXPECT_EQ(alter(7), error_code::none) << "which makes the group";
  EXPECT_EQ(core->share.describe("g").state, "Empty");
  told("a", 0, {{"t"}});
  const auto before = begin_to_lead(0, 1);
  EXPECT_EQ(before.state.start, offset{7});
  EXPECT_EQ(alter(9), error_code::non_empty_group);
  EXPECT_EQ(forget(), error_code::non_empty_group);
  told("a", -1);
  EXPECT_EQ(alter(9), error_code::none);
  auto late = of_partition(0, 1, 8);
  late.state_epoch = before.state.state_epoch;
  EXPECT_EQ(write(late), error_code::fenced_state_epoch);
  EXPECT_EQ(expire(), "");
  store();
  EXPECT_EQ(stored()->partitions().size(), 3) << "time alone takes nothing away";
  EXPECT_EQ(forget(), error_code::none);
  EXPECT_EQ(forget(), error_code::unknown_topic_or_partition);
}

TEST_F(share_groups, have_their_partitions_before_any_is_read) {
  const auto epoch = told("a", 0, {{"t"}}).member_epoch;
  EXPECT_EQ(stored()->head().group_epoch, epoch);
  ASSERT_EQ(stored()->partitions().size(), 3);
  const auto first = begin_to_lead(0, 0).state;
  EXPECT_EQ(first.start, no_offset);
  auto change = of_partition(0, 0, 10);
  change.state_epoch = first.state_epoch;
  EXPECT_EQ(write(change), error_code::none);
  set_topics({{"t", topic_t, 4}});
  told("a", epoch);
  EXPECT_EQ(stored()->partitions().size(), 4);
  EXPECT_EQ(begin_to_lead(0, 0).state.start, offset{10}) << "a later assignment leaves the progress alone";
}

TEST_F(share_groups, deleted_topics_are_forgotten) {
  told("a", 0, {{"t"}});
  begin_to_lead(0, 1);
  set_topics({});
  const auto w = ask([&](auto& s, waiter me, auto& out) { EXPECT_FALSE(s.forget_topics(*image, {}, me, out)); });
  store();
  EXPECT_EQ(outcome(w), error_code::none);
  EXPECT_TRUE(stored()->partitions().empty());
}

TEST_F(share_groups, a_snapshot_makes_the_same_table) {
  told("a", 0, {{"t"}});
  for (int p = 0; p < 3; ++p) begin_to_lead(p, 1);
  group_table again;
  table.for_each_record([&](const metadata::record& r) { again.replay(r); });
  EXPECT_EQ(again, table);
  EXPECT_EQ(again.bytes(), table.bytes());
}

std::vector<share_batch> batches(std::initializer_list<std::array<int, 4>> all) {
  std::vector<share_batch> out;
  for (const auto& b : all)
    out.push_back({offset{b[0]}, offset{b[1]}, static_cast<share_record_state>(b[2]), static_cast<std::int16_t>(b[3])});
  return out;
}

TEST(share_batches, what_changed_takes_the_place_of_what_was) {
  EXPECT_EQ(merge_batches(batches({{0, 9, 2, 1}}), batches({{3, 4, 0, 2}}), offset{0}),
            batches({{0, 2, 2, 1}, {3, 4, 0, 2}, {5, 9, 2, 1}}));
  EXPECT_EQ(merge_batches(batches({{0, 9, 2, 1}, {20, 29, 0, 1}}), batches({{5, 24, 4, 3}}), offset{2}),
            batches({{2, 4, 2, 1}, {5, 24, 4, 3}, {25, 29, 0, 1}}));
  EXPECT_EQ(merge_batches(batches({{0, 4, 2, 1}}), batches({{5, 9, 2, 1}, {30, 31, 2, 1}}), offset{0}),
            batches({{0, 9, 2, 1}, {30, 31, 2, 1}}))
      << "neighbours that are alike are one";
  EXPECT_THAT(merge_batches(batches({{0, 4, 0, 1}}), batches({{0, 4, 0, 0}}), offset{0}), IsEmpty());
  EXPECT_THAT(merge_batches(batches({{0, 4, 2, 1}}), {}, offset{5}), IsEmpty());
}

}  // namespace
}  // namespace jackdaw::coordinator
