#include "compaction/offset_map.hpp"

#include <gtest/gtest.h>

#include <map>
#include <string>

#include "jackdaw/base/random.hpp"

namespace jackdaw::log {
namespace {

constexpr key_hash secret{0x0f0e0d0c0b0a0908, 0x0706050403020100};

std::string hex(const key_hash& h) {
  char text[40];
  std::snprintf(text, sizeof text, "%016llx%016llx", static_cast<unsigned long long>(h.high),
                static_cast<unsigned long long>(h.low));
  return text;
}

// What other programs make of the same (openssl mac ... SIPHASH), whose bytes are little-endian words.
TEST(key_hash_test, is_siphash) {
  std::vector<std::byte> bytes(15);
  for (std::size_t i = 0; i < bytes.size(); ++i) bytes[i] = static_cast<std::byte>(i);
  EXPECT_EQ(hex(siphash128<2, 4>(secret, {})), "930255c71472f66de6a825ba047f81a3");
  EXPECT_EQ(hex(siphash128<2, 4>(secret, bytes)), "d9c3cf970fec087e11a8b03399e99354");
  EXPECT_NE(hash_of_key(secret, bytes), hash_of_key({1, 2}, bytes));
}

TEST(key_hash_test, does_not_depend_on_the_pieces_of_a_key) {
  const auto key = as_bytes("a key of more than three words");
  for (std::size_t size = 0; size <= key.size(); ++size) {
    for (std::size_t cut = 0; cut <= size; ++cut) {
      key_hasher hasher(secret);
      hasher.add(key.first(cut));
      hasher.add(key.subspan(cut, size - cut));
      ASSERT_EQ(hasher.finish(), hash_of_key(secret, key.first(size)));
    }
  }
}

key_hash hash_of(std::uint64_t i) { return hash_of_key(secret, as_bytes(std::to_string(i))); }

TEST(offset_map_test, has_the_last_offset_of_each_key) {
  random_source random(7);
  offset_map map(offset{1000}, 1 << 20, 0.95);
  std::map<std::uint64_t, offset> model;
  for (std::int64_t at = 1000; at < 10'000; ++at) {
    const auto key = random.below(2000);
    ASSERT_TRUE(map.put(hash_of(key), offset{at}));
    model[key] = offset{at};
  }
  EXPECT_EQ(map.size(), model.size());
  for (std::uint64_t key = 0; key < 4000; ++key) {
    const auto known = model.find(key);
    EXPECT_EQ(map.find(hash_of(key)), known == model.end() ? std::nullopt : std::optional(known->second));
  }
}

TEST(offset_map_test, takes_the_memory_that_it_may_and_no_more_than_it_needs) {
  EXPECT_LE(offset_map(offset{0}, 1 << 20, 0.9).memory_bytes(), 16384u);
  offset_map full(offset{0}, 6400, 0.9);
  EXPECT_EQ(full.memory_bytes(), 6400u);
  std::uint64_t keys = 0;
  while (full.put(hash_of(keys), offset{static_cast<std::int64_t>(keys)})) ++keys;
  EXPECT_EQ(keys, 360u);
  EXPECT_TRUE(full.put(hash_of(3), offset{5000})) << "known keys need no room";
  EXPECT_EQ(full.find(hash_of(3)), offset{5000});
  EXPECT_EQ(full.find(hash_of(keys)), std::nullopt);
}

TEST(offset_map_test, grows_with_its_keys_up_to_the_limit) {
  constexpr std::uint64_t limit_bytes = 3'000'000;
  offset_map map(offset{0}, limit_bytes, 0.9);
  std::int64_t keys = 0;
  for (; map.put(hash_of(static_cast<std::uint64_t>(keys)), offset{keys}); ++keys)
    ASSERT_LE(map.memory_bytes(), std::min<std::uint64_t>(16384 + 36 * map.size(), limit_bytes));
  EXPECT_EQ(keys, 168'750);
  for (std::int64_t i = 0; i < keys; ++i) ASSERT_EQ(map.find(hash_of(static_cast<std::uint64_t>(i))), offset{i});
}

TEST(offset_map_test, offsets_beyond_its_reach_are_left_to_the_next_one) {
  offset_map map(offset{5}, 1 << 10, 0.9);
  EXPECT_TRUE(map.put(hash_of(1), offset{5} + offset_map::reach));
  EXPECT_EQ(map.find(hash_of(1)), offset{5} + offset_map::reach);
  EXPECT_FALSE(map.put(hash_of(2), offset{6} + offset_map::reach));
  EXPECT_FALSE(map.put(hash_of(1), offset{6} + offset_map::reach));
}

}  // namespace
}  // namespace jackdaw::log
