#include "jackdaw/base/config_share.hpp"

#include <gtest/gtest.h>

namespace jackdaw {
namespace {

TEST(share_config, differs_from_kafkas_defaults_only_in_the_isolation_level) {
  share_config expected;
  expected.read_committed = true;
  EXPECT_EQ(effective_share_config({}), expected);
}

TEST(share_config, of_a_group_stays_within_what_brokers_allow) {
  const config_map group{{"share.record.lock.duration.ms", "20000"},
                         {"share.delivery.count.limit", "9"},
                         {"share.isolation.level", "read_uncommitted"},
                         {"errors.deadletterqueue.topic.name", "dlq.t"}};
  const config_map broker{{"group.share.min.record.lock.duration.ms", "25000"}, {"group.share.max.size", "7"}};
  const auto c = effective_share_config({.resource = &group, .static_broker = &broker});
  EXPECT_EQ(c.record_lock_duration_ms, 25'000);
  EXPECT_EQ(c.delivery_count_limit, 9);
  EXPECT_EQ(c.max_size, 7);
  EXPECT_FALSE(c.read_committed);
  EXPECT_EQ(c.dead_letter_topic, "dlq.t");
}

TEST(share_config, says_where_a_group_begins) {
  const auto start = [](const char* text) {
    const config_map group{{"share.auto.offset.reset", text}};
    return effective_share_config({.resource = &group}).start;
  };
  EXPECT_EQ(start("earliest"), (share_start{share_start::kind::earliest, 0}));
  EXPECT_EQ(start("latest"), (share_start{share_start::kind::latest, 0}));
  EXPECT_EQ(start("by_duration:P1DT2H3M4.5S"), (share_start{share_start::kind::since, 93'784'500}));
  EXPECT_EQ(start("by_duration:PT1.001S"), (share_start{share_start::kind::since, 1001}));
  EXPECT_EQ(start("by_duration:PT1H"), (share_start{share_start::kind::since, 3'600'000}));
}

}  // namespace
}  // namespace jackdaw
