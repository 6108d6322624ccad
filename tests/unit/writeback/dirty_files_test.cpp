#include "jackdaw/writeback/dirty_files.hpp"

#include <gtest/gtest.h>

#include <string>

namespace jackdaw::writeback {
namespace {

// A unit has one byte, so a chunk has 16.
class dirty_files_test : public ::testing::Test {
 protected:
  ~dirty_files_test() override {
    for (auto& f : file) files.forget(f);
  }

  // Such as "a0+16 b0+16".
  std::string take(int count, std::uint64_t length_max = 16) {
    std::string taken;
    for (std::optional<file_range> r; count-- > 0 && (r = files.take(length_max));) {
      const auto name = static_cast<char>('a' + (r->file - file.data()));
      taken += (taken.empty() ? "" : " ") + (name + std::to_string(r->position)) + '+' + std::to_string(r->length);
    }
    return taken;
  }

  std::array<dirty_file, 3> file;
  dirty_files files{write_sizes{1}};
};

TEST_F(dirty_files_test, writes_whole_chunks_and_keeps_the_rest) {
  files.written(file[0], 0, 15);
  EXPECT_EQ(take(9), "");
  files.written(file[0], 15, 40);
  EXPECT_EQ(take(9), "a0+16 a16+16");
  EXPECT_EQ(files.total_bytes(), 8U);
  EXPECT_EQ(files.due_bytes(), 0U);
}

TEST_F(dirty_files_test, a_long_write_keeps_the_rest_too) {
  files.written(file[0], 0, 47);
  EXPECT_EQ(take(9, 128), "a0+32");
}

TEST_F(dirty_files_test, bounds_the_total_of_small_files_with_the_largest_writes) {
  files.set_small_files_limit(10);
  files.written(file[0], 0, 2);
  files.written(file[1], 0, 8);
  EXPECT_EQ(take(9), "");
  files.written(file[2], 0, 4);
  EXPECT_EQ(take(9), "b0+8");
  EXPECT_EQ(files.total_bytes(), 6U);
}

TEST_F(dirty_files_test, idle_files_do_not_keep_their_part_of_the_limit) {
  files.set_small_files_limit(4);
  files.written(file[0], 0, 3);
  for (std::uint64_t at = 0; at < 32; at += 4) {
    files.written(file[1], at, at + 4);
    take(9);
  }
  EXPECT_TRUE(file[0].is_clean());
}

TEST_F(dirty_files_test, large_files_take_turns_in_sequential_runs) {
  files.written(file[0], 0, 1000);
  files.written(file[1], 0, 1000);
  EXPECT_EQ(take(5, 128), "a0+128 a128+128 b0+128 b128+128 a256+128");
}

TEST_F(dirty_files_test, syncs_get_every_other_run_and_the_smallest_is_first) {
  for (auto& f : file) files.written(f, 0, 10'000);
  files.expedite(file[1], 5000);
  files.expedite(file[2], 256);
  EXPECT_EQ(take(3, 256), "c0+256 a0+256 b0+256");
  files.synced(file[1], 5000);
  EXPECT_EQ(file[1].unwritten_below(10'000), 5000U) << "what was appended during the sync remains";
}

TEST_F(dirty_files_test, truncated_overwritten_and_closed_ranges_leave_the_total) {
  for (auto& f : file) files.written(f, 0, 100);
  EXPECT_EQ(take(1), "a0+16");
  files.forget(file[0]);
  files.truncated(file[1], 20);
  files.written(file[2], 8, 24);
  EXPECT_EQ(take(9), "b0+16 c8+16");
  EXPECT_EQ(files.total_bytes(), 4U);
}

}  // namespace
}  // namespace jackdaw::writeback
