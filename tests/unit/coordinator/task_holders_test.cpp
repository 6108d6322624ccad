// The index of a streams group's members by task.
#include "jackdaw/coordinator/streams/task_holders.hpp"

#include <gmock/gmock.h>

#include "streams_fixture.hpp"

namespace jackdaw::coordinator {
namespace {

class task_holders_test : public streams_fixture {};

TEST_F(task_holders_test, a_member_holds_a_task_until_its_revocation_completes) {
  const metadata::task_list task{{{"0", partition_id{1}}}};
  metadata::streams_member running;
  running.member_id = "a";
  running.assigned = task;
  auto revoking = running;
  std::swap(revoking.assigned, revoking.to_revoke);
  auto released = revoking;
  released.to_revoke.clear();
  task_holders index(stored_streams_group::member_map{});
  index.update(nullptr, &running);
  index.update(&running, &revoking);
  EXPECT_THAT(index.find(task), ::testing::ElementsAre("a"));
  EXPECT_TRUE(index.has_stale_member(1));
  index.update(&revoking, &released);
  EXPECT_TRUE(index.find(task).empty());
  index.update(&released, nullptr);
  EXPECT_FALSE(index.has_stale_member(1));
  EXPECT_EQ(index.bytes(), 0U);
}

TEST_F(task_holders_test, a_stable_group_frees_the_index) {
  auto& a = add("a", "p1");
  auto& b = add("b", "p2");
  for (auto* member : {&a, &b, &a, &a}) beat(*member);
  const auto while_rebalancing = core->groups.use().used_bytes;
  beat(b);
  ASSERT_STREQ(state(), "Stable");
  EXPECT_LT(core->groups.use().used_bytes, while_rebalancing);
}

TEST_F(task_holders_test, a_task_stays_held_if_the_record_that_released_it_is_lost) {
  auto& a = add("a", "p1");
  beat(a);
  auto& b = add("b", "p2");
  beat(b);
  beat(a);
  auto released = a.next();
  ASSERT_EQ(released.owned->size(), 4U);
  coordinator_effects out;
  core->streams.heartbeat("g", released, ++last, now, out);
  take(out);
  store(error_code::coordinator_not_available);
  beat(b);
  EXPECT_EQ(group().find("a")->to_revoke.size(), 4U);
  EXPECT_EQ(b.count(metadata::task_role::active), 0U);
  ask(released);
  beat(b);
  EXPECT_EQ(b.count(metadata::task_role::active), 4U);
}

}  // namespace
}  // namespace jackdaw::coordinator
