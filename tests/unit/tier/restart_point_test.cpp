#include "jackdaw/tier/restart_point.hpp"

#include <gtest/gtest.h>

#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/base/endian.hpp"
#include "support/memory_store.hpp"

namespace jackdaw::tier {
namespace {

// Ten segments of ten offsets. The first three are in a manifest.
struct restart_points : ::testing::Test {
  testing::memory_store store;
  log_location where{{"root"}, uuid{1, 2}, metadata::remote_generation{0}, partition_id{0}};
  metadata::remote_log remote{offset{0}, offset{100}, offset{0}};
  std::vector<remote_range> segments;

  restart_points() {
    std::vector<std::byte> no_producers(10);
    store_be<std::int16_t>(no_producers.data(), 1);
    store_be(no_producers.data() + 2, crc32c(bytes_view(no_producers).subspan(6)));
    for (std::int64_t base = 0; base < 100; base += 10) segments.push_back(upload(base, no_producers));
    remote.ranges.assign(segments.begin() + 2, segments.end());
    remote.ranges[0] = store_manifest(store, where, std::span(segments).first(3), leader_epoch{2}, {}).value();
  }
  remote_range upload(std::int64_t base, const std::vector<std::byte>& snapshot) {
    segment_index index;
    index.range = {.base = offset{base},
                   .end = offset{base + 10},
                   .root = where.own_root(),
                   .upload_epoch = leader_epoch{2},
                   .last_epoch = leader_epoch{1}};
    return store_index(store, where, index, {{{leader_epoch{1}, offset{0}}}, snapshot}).value();
  }
  void lose(std::size_t segment) { store.objects.erase(key_of(where, segments[segment], object_kind::index)); }
  result<restart_point> load(const restart_request& request) {
    return load_restart_point(store, where, remote, request);
  }
};

TEST_F(restart_points, is_the_first_boundary_at_or_after_the_local_start) {
  EXPECT_EQ(load({offset{20}}).value().at, offset{20});
  EXPECT_EQ(load({offset{21}}).value().at, offset{30});
  EXPECT_EQ(load({offset{100}}).value().at, offset{100});
  EXPECT_EQ(load({.earliest = offset{20}, .prefers_tiered_end = true}).value().at, offset{100});
}

TEST_F(restart_points, ignores_expired_segments) {
  remote.start = offset{20};
  const auto point = load({offset{10}}).value();
  EXPECT_EQ(point.at, offset{30});
  EXPECT_EQ(point.prefix.log_start, offset{20});
  EXPECT_FALSE(point.skipped);
}

TEST_F(restart_points, skips_unusable_manifests_indexes_and_snapshots) {
  store.objects.at(key_of(where, remote.ranges[0], object_kind::manifest)).back() ^= std::byte{1};
  lose(3);
  upload(40, std::vector<std::byte>(10));
  const auto point = load({offset{10}}).value();
  EXPECT_EQ(point.at, offset{60});
  EXPECT_EQ(point.skipped.value_or(error{}).code, errc::corrupt);
  EXPECT_FALSE(point.lacks_state);
}

TEST_F(restart_points, falls_back_to_the_tiered_end) {
  for (std::size_t i = 0; i < 9; ++i) lose(i);
  EXPECT_EQ(load({offset{10}}).value().at, offset{100});
}

TEST_F(restart_points, falls_back_from_the_tiered_end) {
  lose(9);
  EXPECT_EQ(load({.earliest = offset{90}, .prefers_tiered_end = true}).value().at, offset{90});
}

TEST_F(restart_points, omits_lost_state_only_if_allowed_and_the_store_has_the_marker) {
  lose(9);
  EXPECT_FALSE(load({.earliest = offset{100}, .allows_missing_state = true}));
  store.objects[marker_key("root")].resize(1);
  EXPECT_EQ(load({offset{100}}).error().code, errc::not_found);
  const auto point = load({.earliest = offset{100}, .allows_missing_state = true}).value();
  EXPECT_TRUE(point.lacks_state);
  EXPECT_EQ(point.prefix.epochs, (std::vector<log::epoch_start>{{leader_epoch{1}, offset{99}}}));
}

TEST_F(restart_points, outage_takes_one_request_and_never_omits_state) {
  store.fault = [](auto, const auto&) { return fail(errc::timed_out, "stalled"); };
  EXPECT_EQ(load({.earliest = offset{50}, .allows_missing_state = true}).error().code, errc::timed_out);
  EXPECT_EQ(store.calls[testing::store_call::get], 1);
}

}  // namespace
}  // namespace jackdaw::tier
