#include "jackdaw/link/offset_barrier.hpp"

#include <gtest/gtest.h>

#include "jackdaw/metadata/image_builder.hpp"

namespace jackdaw::link {
namespace {

constexpr uuid output_id{1, 1};

offset_barrier barrier_at(std::int64_t start, std::int64_t end, const char* topic = "output") {
  return {{topic, {source_offsets{.start = offset{start}, .end = offset{end}}}}};
}

// Of the mirror "output", which has one partition.
std::optional<uncopied_output> uncopied_at(const offset_barrier& barrier, std::int64_t high_watermark,
                                           std::int64_t last_stable,
                                           metadata::mirror_state state = metadata::mirror_state::mirroring) {
  const uuid link_id{5, 5};
  const auto link = std::make_shared<metadata::cluster_link>(metadata::cluster_link{link_id, "source", {}});
  const auto mirror =
      std::make_shared<metadata::mirror_topic>(metadata::mirror_topic{"dr", link_id, "source", {}, state});
  const auto image = metadata::image_from_snapshot(
      {}, {metadata::topic_created{"output", output_id}, metadata::partition_created{output_id, partition_id{0}, {}},
           metadata::link_changed{"dr", link}, metadata::mirror_changed{output_id, mirror}});
  partition_progress progress;
  progress.high_watermark = offset{high_watermark};
  progress.last_stable = offset{last_stable};
  return find_uncopied_output(*image.value(), barrier, {{output_id, {progress}}});
}

TEST(offset_barriers, wait_for_records_and_transaction_markers) {
  EXPECT_TRUE(uncopied_at(barrier_at(0, 10), 9, 9));
  EXPECT_TRUE(uncopied_at(barrier_at(0, 10), 10, 8));
  EXPECT_FALSE(uncopied_at(barrier_at(0, 10), 12, 10));
}

TEST(offset_barriers, wait_for_unknown_ends_and_missing_mirrors_but_not_for_empty_partitions) {
  EXPECT_TRUE(uncopied_at(barrier_at(-1, -1), 10, 10));
  EXPECT_TRUE(uncopied_at(barrier_at(0, 1, "new"), 10, 10));
  EXPECT_FALSE(uncopied_at(barrier_at(7, 7, "new"), 10, 10));
}

TEST(offset_barriers, do_not_trust_the_offsets_of_a_stopped_mirror) {
  const auto uncopied = uncopied_at(barrier_at(0, 5), 10, 10, metadata::mirror_state::source_truncated);
  EXPECT_TRUE(uncopied && uncopied->needs_repair);
}

TEST(offset_barriers, follow_only_unknown_truncated_and_deleted_logs) {
  auto barrier = barrier_at(-1, -1);
  update_barrier(barrier, barrier_at(0, 10));
  update_barrier(barrier, barrier_at(0, 20));
  update_barrier(barrier, barrier_at(-1, -1));
  EXPECT_EQ(barrier, barrier_at(0, 10));
  update_barrier(barrier, barrier_at(0, 6));
  EXPECT_EQ(barrier, barrier_at(0, 6));
  update_barrier(barrier, {});
  EXPECT_TRUE(barrier.empty());
}

}  // namespace
}  // namespace jackdaw::link
