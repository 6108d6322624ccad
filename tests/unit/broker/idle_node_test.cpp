// What a node costs while no client asks for anything.
#include "entry/shard_state.hpp"
#include "test_broker.hpp"

namespace jackdaw::broker {
namespace {

TEST(idle_node, a_node_that_is_alone_wakes_about_once_a_second) {
  testing::test_broker b;
  constexpr int step_ms = 50;
  const auto wakes_in = [&b](int seconds) {
    int wakes = 0;
    for (int ms = 0; ms < seconds * 1000; ms += step_ms) {
      const auto due = b.state(0).timers.next();
      b.advance(step_ms);
      if (due <= b.now().steady) ++wakes;
    }
    return wakes;
  };
  wakes_in(2);
  EXPECT_LE(wakes_in(20), 30);
}

}  // namespace
}  // namespace jackdaw::broker
