// The waits of handlers that are tasks.
#include "handlers/handler_waits.hpp"

#include "test_broker.hpp"

namespace jackdaw::broker {
namespace {

TEST(handler_waits, work_goes_on_after_its_waiter_has_given_up) {
  testing::test_broker b;
  auto& here = b.state(0);
  std::string trace;
  const auto begin = [&](int work_ms, char name) {
    auto work = then_call(pause(here, duration_of_ms(work_ms)), [&trace] { trace += 'w'; });
    auto waiter = wait_no_longer_than(here, duration_of_ms(20), std::move(work));
    here.tasks.spawn(then_call(std::move(waiter), [&trace, name] { trace += name; }));
  };
  begin(10, 'a');
  begin(30, 'b');
  b.advance(10);
  EXPECT_EQ(trace, "wa");
  b.advance(10);
  EXPECT_EQ(trace, "wab");
  b.advance(10);
  EXPECT_EQ(trace, "wabw");
}

TEST(handler_waits, a_callback_on_the_control_shard_resumes_the_caller_by_a_message) {
  testing::test_broker b;
  auto& here = b.state(1);
  unique_function<void(int)> kept;
  int value = 0;
  here.tasks.spawn(store_into(&value, wait_on_control_shard<int>(here, [&kept](shard_state& there, auto done) {
    EXPECT_EQ(there.id(), control_shard_id);
    kept = std::move(done);
  })));
  b.run();
  ASSERT_TRUE(kept);
  kept(7);
  EXPECT_EQ(value, 0);
  b.run();
  EXPECT_EQ(value, 7);
}

}  // namespace
}  // namespace jackdaw::broker
