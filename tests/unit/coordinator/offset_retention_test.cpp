// An idle group's offsets last as long as their topic's records.
#include "coordinator_fixture.hpp"
#include "jackdaw/coordinator/broker_settings.hpp"
#include "jackdaw/metadata/image_builder.hpp"

namespace jackdaw::coordinator {
namespace {

class offset_retention : public coordinator_fixture {
 protected:
  // Of an offset of topic "t".
  int days_until_expiry(const config_map& broker_file, const config_map& topic_config = {}) {
    metadata::image_builder builder{metadata::image::empty()};
    metadata::broker_registered broker;
    broker.id = broker_id{1};
    broker.epoch = broker_epoch{1};
    broker.coordinator_settings = settings_to_register(broker_file);
    EXPECT_TRUE(builder.apply(broker));
    EXPECT_TRUE(builder.apply(metadata::topic_created{"t", uuid{1, 2}}));
    for (const auto& [key, value] : topic_config)
      EXPECT_TRUE(builder.apply(metadata::config_changed{metadata::config_resource::topic, "t", key, value}));
    core->groups.cluster_changed(builder.finish({}).after, true);
    commit(commit_of("idle", 0, 40));
    store();
    int days = 0;
    for (; committed("idle", 0) == 40 && days < 1000; ++days) {
      now.wall.value += 86'400'000;
      expire();
      store();
    }
    return days;
  }
};

TEST_F(offset_retention, follows_the_topic_from_seven_days_to_a_year) {
  EXPECT_EQ(days_until_expiry({}, {{"retention.ms", "7776000000"}}), 90);
  EXPECT_EQ(days_until_expiry({}, {{"retention.ms", "3600000"}}), 7);
  EXPECT_EQ(days_until_expiry({}, {{"retention.ms", "-1"}}), 365);
  EXPECT_EQ(days_until_expiry({}, {{"cleanup.policy", "compact"}}), 365);
}

TEST_F(offset_retention, follows_the_default_retention_of_the_brokers) {
  EXPECT_EQ(days_until_expiry({{"log.retention.hours", "720"}}), 30);
  EXPECT_EQ(days_until_expiry({{"log.retention.hours", "-1"}}), 365);
}

TEST_F(offset_retention, an_explicit_setting_overrides_the_topic) {
  EXPECT_EQ(days_until_expiry({{"offsets.retention.minutes", "10080"}}, {{"retention.ms", "-1"}}), 7);
}

}  // namespace
}  // namespace jackdaw::coordinator
