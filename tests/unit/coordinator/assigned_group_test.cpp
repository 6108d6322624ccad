#include "jackdaw/coordinator/runtime/assigned_group.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <vector>

#include "jackdaw/coordinator/consumer/consumer_group.hpp"
#include "runtime/group_draft.hpp"

namespace jackdaw::coordinator {
namespace {

using id_list = std::vector<std::string>;

metadata::consumer_member member_with_id(const std::string& id) {
  metadata::consumer_member m;
  m.member_id = id;
  return m;
}

stored_consumer_group stored_with(const id_list& ids) {
  stored_consumer_group::change c{};
  for (const auto& id : ids) c.members.push_back(member_with_id(id));
  stored_consumer_group stored;
  stored.replay(metadata::edit_id::fresh(), c);
  return stored;
}

TEST(group_draft, shows_the_group_as_it_will_be) {
  const auto stored = stored_with({"b", "d", "f"});
  consumer_draft draft(&stored);
  draft.add(member_with_id("a"));
  draft.add(member_with_id("g"));
  draft.remove("d");
  draft.edit("f").epoch = 7;
  id_list ids;
  for (const auto* m : draft.members()) ids.push_back(m->member_id);
  EXPECT_EQ(ids, (id_list{"a", "b", "f", "g"}));
  EXPECT_EQ(draft.find("d"), nullptr);
  EXPECT_TRUE(draft.all_members([](const auto& m) { return m.member_id != "d"; }));
  EXPECT_FALSE(draft.all_members([](const auto& m) { return m.epoch != 7; }));
  EXPECT_FALSE(draft.all_members([](const auto& m) { return m.member_id != "b"; }));
}

TEST(group_draft, a_change_names_no_member_that_came_and_went) {
  const auto stored = stored_with({"a", "b"});
  consumer_draft draft(&stored);
  EXPECT_FALSE(draft.is_edited());
  draft.raise_epoch();
  draft.raise_epoch();
  EXPECT_TRUE(draft.is_edited());
  draft.edit("a");
  draft.remove("b");
  draft.add(member_with_id("c"));
  draft.remove("c");
  EXPECT_TRUE(draft.difference().members.empty());
  EXPECT_EQ(draft.difference().gone, id_list{"b"});
  const auto c = draft.release_edits();
  EXPECT_EQ(c.head.group_epoch, 1);
  EXPECT_EQ(c.members.size(), 1U);
  EXPECT_EQ(c.gone, id_list{"b"});
}

struct bare_group : assigned_group<reconciled_session> {
  bare_group() : assigned_group("g") {}
  using assigned_group::find_deadline;
  using assigned_group::match_sessions;
  using assigned_group::overdue_members;
  using assigned_group::sessions_;
};

TEST(assigned_group, known_members_keep_their_deadlines_when_sessions_are_matched) {
  const auto second = [](int n) { return time_point{} + std::chrono::seconds(n); };
  bare_group group;
  group.sessions_["gone"] = {second(1)};
  group.sessions_["slow"] = {.expires = second(9), .must_act_by = second(2)};
  group.match_sessions(stored_with({"new", "slow"}), [&](const auto&, auto& session) { session.expires = second(3); });
  group.find_deadline();
  EXPECT_EQ(group.next_deadline(), second(2));
  now_t now{};
  now.steady = second(1);
  EXPECT_TRUE(group.overdue_members(now).empty());
  now.steady = second(3);
  const auto overdue = group.overdue_members(now);
  ASSERT_EQ(overdue.size(), 2U);
  EXPECT_EQ(overdue[0].second, cause_kind::session_over);
  EXPECT_EQ(overdue[1].second, cause_kind::did_not_revoke);
}

}  // namespace
}  // namespace jackdaw::coordinator
