// A 0.2.0 broker must not be marked as shutting down, because it then relays Produce requests out of order.
#include "jackdaw/controller/silent_brokers.hpp"
#include "jackdaw/controller/stale_brokers.hpp"
#include "jackdaw/metadata/compact_records.hpp"
#include "walk_support.hpp"

namespace jackdaw::controller {
namespace {

class unordered_relay : public ::testing::Test {
 protected:
  static constexpr broker_id old{1}, upgraded{2};

  unordered_relay() {
    c_.brokers(2);
    for (const int id : {1, 2}) c_.restart(id, true).unfence(id);
    register_format_level(old, 3);
    register_format_level(upgraded, 4);
    c_.topic("replicated", 1, {old, upgraded}).topic("single", 1, {old});
  }
  void register_format_level(broker_id id, std::int16_t level) {
    auto known = *c_.image().find_broker(id);
    std::erase_if(known.features, [](const auto& f) { return f.name == metadata::format_feature; });
    known.features.push_back({std::string(metadata::format_feature), 0, level});
    c_.apply(std::vector<metadata::record>{known});
  }
  bool relays(broker_id id) const { return c_.image().find_broker(id)->shutting_down; }

  walking_cluster c_;
};

TEST_F(unordered_relay, controlled_shutdown_moves_leadership_without_a_relay) {
  c_.apply(begin_shutdown(c_.image(), old, c_.epoch_of(1)).records);
  c_.walk();
  EXPECT_FALSE(relays(old));
  EXPECT_EQ(text(c_.state("replicated")), "leader 2 isr 2");
  EXPECT_TRUE(may_shut_down(c_.image(), old));
  EXPECT_TRUE(begin_shutdown(c_.image(), old, c_.epoch_of(1)).records.empty());
  c_.restart(1, true).unfence(1);
  EXPECT_EQ(text(c_.state("single")), "leader 1 isr 1");
}

TEST_F(unordered_relay, unreachable_broker_does_not_relay) {
  EXPECT_TRUE(leave_out_broker(c_.image(), old).empty());
  EXPECT_FALSE(leave_out_broker(c_.image(), upgraded).empty());
}

TEST_F(unordered_relay, stale_last_isr_member_keeps_leading_without_a_relay) {
  c_.apply(fence_stale_broker(c_.image(), c_.config_, old));
  c_.walk();
  EXPECT_FALSE(relays(old));
  EXPECT_EQ(text(c_.state("single")), "leader 1 isr 1");
}

TEST_F(unordered_relay, upgraded_broker_still_relays) {
  c_.apply(begin_shutdown(c_.image(), upgraded, c_.epoch_of(2)).records);
  EXPECT_TRUE(relays(upgraded));
  EXPECT_FALSE(c_.image().find_broker(upgraded)->fenced);
}

}  // namespace
}  // namespace jackdaw::controller
