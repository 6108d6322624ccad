#include "jackdaw/metadata/link_records.hpp"

#include <gtest/gtest.h>

#include "jackdaw/metadata/difference.hpp"
#include "jackdaw/metadata/image_builder.hpp"

namespace jackdaw::metadata::link_records_test {
namespace {

constexpr uuid mirror_id{1, 1};

image_ptr linked_image() {
  return image_from_snapshot(
             {}, {topic_created{"orders", mirror_id}, link_changed{"dr", std::make_shared<const cluster_link>()},
                  mirror_changed{mirror_id, std::make_shared<const mirror_topic>()},
                  producer_ids_skipped{producer_id{10}, producer_id{500}}})
      .value();
}

TEST(link_records, survive_a_snapshot) {
  const auto linked = linked_image();
  std::vector<record> records;
  linked->for_each_record([&records](record r) { records.push_back(std::move(r)); });
  const auto restored = image_from_snapshot({}, decode(encode(records)).value()).value();
  EXPECT_TRUE(*restored == *linked);
  EXPECT_NE(restored->find_link("dr"), nullptr);
  EXPECT_TRUE(is_read_only_mirror(*restored, mirror_id));
  EXPECT_EQ(restored->next_producer_id().value(), 500);
}

TEST(link_records, a_mirror_outlives_its_link_but_not_its_topic) {
  image_builder builder(linked_image());
  ASSERT_TRUE(builder.apply(link_changed{"dr", nullptr}));
  EXPECT_NE(builder.current().find_mirror(mirror_id), nullptr);
  ASSERT_TRUE(builder.apply(topic_deleted{mirror_id}));
  EXPECT_TRUE(builder.current().mirrors().empty());
  EXPECT_EQ(builder.apply(mirror_changed{mirror_id, std::make_shared<const mirror_topic>()}).error().code,
            errc::corrupt);
}

// Brokers rebuild a topic's log config only if the delta lists its configs.
TEST(link_records, a_promotion_is_a_config_change_in_the_log_and_between_snapshots) {
  image_builder builder(linked_image());
  auto promoted = std::make_shared<mirror_topic>();
  promoted->state = mirror_state::promoted;
  ASSERT_TRUE(builder.apply(mirror_changed{mirror_id, promoted}));
  const auto replayed = builder.finish({});
  for (const auto& change : {replayed, difference(replayed.before, replayed.after)}) {
    EXPECT_EQ(change.mirrors, std::set{mirror_id});
    EXPECT_TRUE(change.configs.contains({config_resource::topic, "orders"}));
    EXPECT_TRUE(change.links.empty());
  }
}

TEST(link_records, the_coordinator_is_the_lowest_active_broker) {
  image_builder builder(image::empty());
  EXPECT_EQ(link_coordinator(builder.current()), broker_id{});
  for (const int id : {1, 2, 3, 4}) {
    broker_registered broker;
    broker.id = broker_id{id};
    broker.fenced = id == 1;
    broker.shutting_down = id == 2;
    ASSERT_TRUE(builder.apply(broker));
  }
  EXPECT_EQ(link_coordinator(builder.current()), broker_id{3});
}

}  // namespace
}  // namespace jackdaw::metadata::link_records_test
