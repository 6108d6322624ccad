// Which open transactions of a mirror are looked up at the source, and where their abort markers go.
#include "jackdaw/link/missed_markers.hpp"

#include <gtest/gtest.h>

#include "jackdaw/protocol/record_builder.hpp"
#include "jackdaw/protocol/transaction_marker.hpp"
#include "support/test_batch.hpp"

namespace jackdaw::link::missed_markers_test {
namespace {

using bytes = std::vector<std::byte>;

constexpr offset mirror_end{10};

protocol::batch_options options_of(std::int64_t at, std::int64_t producer) {
  protocol::batch_options options;
  options.base_offset = offset{at};
  options.leader_epoch = leader_epoch{3};
  options.producer_id = producer_id{producer};
  options.is_transactional = producer >= 0;
  return options;
}

bytes data(std::int64_t at, std::int64_t producer = -1) {
  return testing::make_batch(1, "v", 1000, options_of(at, producer));
}

bytes marker(std::int64_t at, std::int64_t producer, bool commits) {
  auto out = protocol::encode_marker({producer_id{producer}, producer_epoch{0}, 0, commits}, timestamp_ms{1000});
  protocol::mutable_batch(out).set_base_offset(offset{at});
  protocol::mutable_batch(out).set_leader_epoch(leader_epoch{3});
  return out;
}

bytes abort_at(std::int64_t at, std::int64_t producer) { return marker(at, producer, false); }

bytes empty_marker(std::int64_t at, std::int64_t producer) {
  auto options = options_of(at, producer);
  options.is_control = true;
  protocol::batch_builder builder(options);
  builder.set_last_offset_delta(0);
  const auto built = builder.finish()->bytes();
  return {built.begin(), built.end()};
}

bytes join(const std::vector<bytes>& batches) {
  bytes out;
  for (const auto& batch : batches) out.insert(out.end(), batch.begin(), batch.end());
  return out;
}

// Each producer's transaction starts at the offset that equals its ID.
std::vector<open_transaction> open(const std::vector<std::int64_t>& producers) {
  std::vector<open_transaction> out;
  out.reserve(producers.size());
  for (const auto id : producers) out.push_back({producer_id{id}, producer_epoch{0}, 0, offset{id}});
  return out;
}

// The source has nothing before `fetched`.
std::optional<bytes> repair(const bytes& fetched, const std::vector<std::int64_t>& producers) {
  missed_markers markers(fetched, mirror_end, offset{0}, open(producers));
  EXPECT_TRUE(markers.on_probe(fetched));
  EXPECT_FALSE(markers.next_probe());
  return markers.with_abort_markers();
}

TEST(missed_markers, a_batch_before_the_gap_or_an_abort_marker_after_it_needs_no_probe) {
  const auto fetched = join({data(10, 1), marker(11, 2, true), data(12, 4), abort_at(20, 3)});
  const missed_markers markers(fetched, mirror_end, offset{0}, open({1, 2, 3}));
  EXPECT_FALSE(markers.next_probe());
  EXPECT_FALSE(markers.first_removed());
}

TEST(missed_markers, any_mirrored_batch_at_the_source_shows_that_the_marker_remains) {
  const auto fetched = join({data(20, 1), data(21, 7)});
  missed_markers markers(fetched, mirror_end, offset{0}, open({1, 7}));
  EXPECT_EQ(markers.next_probe(), offset{1});
  EXPECT_TRUE(markers.on_probe(join({data(2), data(3, 7)}))) << "an earlier transaction of producer 7";
  EXPECT_EQ(markers.next_probe(), offset{4});
  EXPECT_TRUE(markers.on_probe(data(4, 1)));
  EXPECT_EQ(markers.next_probe(), offset{7});
  EXPECT_TRUE(markers.on_probe(data(7, 7)));
  EXPECT_FALSE(markers.next_probe());
  EXPECT_FALSE(markers.first_removed());
}

TEST(missed_markers, an_empty_or_partial_probe_proves_nothing) {
  auto fetched = data(20);
  missed_markers markers(fetched, mirror_end, offset{3}, open({1}));
  EXPECT_FALSE(markers.on_probe({}));
  EXPECT_FALSE(markers.on_probe(bytes_view(fetched).first(fetched.size() - 1)));
  EXPECT_EQ(markers.next_probe(), offset{3}) << "the source's log start offset";
}

TEST(missed_markers, a_removed_transaction_is_aborted_before_its_producers_next_one) {
  EXPECT_EQ(repair(join({data(10), data(20, 1), marker(21, 1, true)}), {1}),
            join({data(10), abort_at(19, 1), data(20, 1), marker(21, 1, true)}));
}

TEST(missed_markers, the_producer_that_continues_first_gets_the_first_unused_offset) {
  EXPECT_EQ(repair(join({data(11, 2), data(14, 1)}), {1, 2, 3}),
            join({abort_at(10, 2), data(11, 2), abort_at(12, 1), abort_at(13, 3), data(14, 1)}));
}

TEST(missed_markers, an_unused_offset_after_the_producers_next_batch_is_too_late) {
  EXPECT_FALSE(repair(join({data(11, 1), data(12, 2), data(20)}), {1, 2}));
}

TEST(missed_markers, an_empty_marker_is_replaced_without_a_probe) {
  const auto fetched = join({empty_marker(10, 1), empty_marker(11, 5)});
  const missed_markers markers(fetched, mirror_end, offset{0}, open({1, 2}));
  EXPECT_FALSE(markers.next_probe());
  const auto batches = markers.with_abort_markers().value();
  protocol::batch_iterator each(batches);
  const auto first = *each.next().value();
  EXPECT_EQ(first.base_offset(), offset{10});
  EXPECT_TRUE(std::ranges::equal(first.payload(), protocol::batch_view(abort_at(10, 1)).payload()));
  EXPECT_EQ(each.next().value()->record_count(), 0);
}

}  // namespace
}  // namespace jackdaw::link::missed_markers_test
