// The leader replays the original commits, and its followers the merged ones. Their tables must be equal.
#include "jackdaw/coordinator/offsets/merged_commits.hpp"

#include <gtest/gtest.h>

#include "jackdaw/base/random.hpp"

namespace jackdaw::coordinator {
namespace {

class merged_commits : public ::testing::Test {
 protected:
  using commit_batch = std::vector<metadata::offsets_committed>;

  static metadata::committed_offset offset_at(std::int32_t partition, std::int64_t value, std::int64_t time) {
    return {"t", uuid{1, 1}, partition_id{partition}, offset{value}, leader_epoch{3}, "note", timestamp_ms{time}};
  }
  // Few values, so that duplicates and offsets that differ in only one field are frequent.
  static metadata::committed_offset random_offset(random_source& random, std::int64_t time) {
    auto o = offset_at(static_cast<std::int32_t>(random.below(3)), random.one_in(8) ? 6 : 5, time);
    if (random.one_in(2)) o.topic = "u";
    if (random.one_in(8)) o.topic_id = {};
    if (random.one_in(8)) o.leader_epoch = leader_epoch{-1};
    if (random.one_in(8)) o.metadata.clear();
    if (random.one_in(4)) o.expires_at = timestamp_ms{time + 1000};
    o.is_mirrored = random.one_in(8);
    return o;
  }
  static commit_batch random_batch(random_source& random, std::int64_t& time) {
    commit_batch commits(1 + random.below(5));
    for (auto& c : commits) {
      c.group = "g" + std::to_string(random.below(3));
      ++time;
      for (auto left = random.below(6); left > 0; --left) c.offsets.push_back(random_offset(random, time));
    }
    return commits;
  }

  // Returns the records of the entry, as a follower decodes them.
  std::vector<metadata::record> replicate(const commit_batch& commits, bool knows_state = true) {
    std::vector<const metadata::offsets_committed*> pointers;
    for (const auto& c : commits) pointers.push_back(&c);
    const auto merged = merge_commits(pointers, knows_state ? &leader_ : nullptr);
    auto decoded = metadata::decode(metadata::encode(merged, metadata::offset_encoding::packed)).value();
    for (const auto& c : commits) leader_.replay(c);
    for (const auto& r : decoded) follower_.replay(r);
    EXPECT_TRUE(follower_ == leader_);
    EXPECT_EQ(follower_.bytes(), leader_.bytes());
    return decoded;
  }
  static std::vector<metadata::committed_offset> offsets_in(const std::vector<metadata::record>& entry) {
    EXPECT_EQ(entry.size(), 1U);
    return std::get<metadata::offsets_committed>(entry.at(0)).offsets;
  }
  static stored_offset stored_in(const group_table& table) { return table.find("g")->offsets().begin().value(); }

  group_table leader_;
  group_table follower_;
};

TEST_F(merged_commits, random_batches_produce_the_same_table) {
  for (std::uint64_t seed = 1; seed <= 200 && !HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    random_source random(seed);
    leader_ = {};
    follower_ = {};
    for (std::int64_t time = 0; time < 60;) {
      const auto commits = random_batch(random, time);
      replicate(commits, !random.one_in(4));
    }
  }
}

TEST_F(merged_commits, the_last_commit_of_a_partition_wins_even_if_it_rewinds) {
  const auto entry = replicate({{"g", {offset_at(1, 10, 1), offset_at(0, 10, 1)}},
                                {"g", {offset_at(1, 30, 2), offset_at(1, 20, 2)}},
                                {"g", {offset_at(0, 5, 3)}}});
  EXPECT_TRUE(offsets_in(entry) == (std::vector{offset_at(0, 5, 3), offset_at(1, 20, 2)}));
}

TEST_F(merged_commits, an_unchanged_offset_gets_the_times_of_its_latest_commit) {
  auto first = offset_at(0, 5, 1000);
  first.expires_at = timestamp_ms{9000};
  replicate({{"g", {first}}});
  const auto snapshot = follower_.share();
  EXPECT_TRUE(offsets_in(replicate({{"g", {offset_at(0, 5, 2000)}}})).at(0).is_unchanged);
  const auto stored = stored_in(follower_);
  EXPECT_EQ(stored.offset, offset{5});
  EXPECT_EQ(stored.metadata, "note");
  EXPECT_EQ(stored.committed_at.value, 2000);
  EXPECT_EQ(stored.expires_at.value, -1);
  EXPECT_EQ(stored_in(snapshot).committed_at.value, 1000);
}

TEST_F(merged_commits, an_unchanged_offset_still_overrides_an_earlier_transaction) {
  replicate({{"g", {offset_at(0, 5, 1)}}});
  for (auto* table : {&leader_, &follower_})
    table->replay(metadata::offsets_pending{"g", producer_id{7}, {offset_at(0, 9, 2)}});
  replicate({{"g", {offset_at(0, 5, 3)}}});
  follower_.replay(metadata::offsets_settled{"g", producer_id{7}, true});
  EXPECT_EQ(stored_in(follower_).offset, offset{5});
}

TEST_F(merged_commits, no_offset_is_unchanged_if_the_state_is_unknown) {
  replicate({{"g", {offset_at(0, 5, 1)}}});
  EXPECT_FALSE(offsets_in(replicate({{"g", {offset_at(0, 5, 2)}}}, false)).at(0).is_unchanged);
}

TEST_F(merged_commits, a_commit_without_offsets_creates_its_group) {
  replicate(commit_batch{metadata::offsets_committed{"g", {}}});
  EXPECT_NE(follower_.find("g"), nullptr);
}

}  // namespace
}  // namespace jackdaw::coordinator
