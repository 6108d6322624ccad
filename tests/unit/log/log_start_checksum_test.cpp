#include <gtest/gtest.h>

#include "jackdaw/log/offset_checkpoint.hpp"
#include "support/sim_disk.hpp"

namespace jackdaw::log {
namespace {

class log_start_checksum : public ::testing::Test {
 protected:
  void SetUp() override { ASSERT_TRUE(disk.create_directories("/data")); }
  void write(const std::string& name, const std::string& text) {
    ASSERT_TRUE(replace_file(disk, name, as_bytes(text), true));
  }

  testing::sim_disk disk{1};
  const std::string path = "/data/log-start-offset-checkpoint";
  const uuid topic{5, 6};
};

TEST_F(log_start_checksum, is_added_to_an_earlier_file_and_detects_each_flipped_bit) {
  write(path, "0\n1\na 0 1000\n");
  write(path + "-topics", "0\n1\na " + to_string(topic) + '\n');
  ASSERT_TRUE(offset_checkpoint::load(disk, path, true).value().write_now(disk));
  const offset_checkpoint::table expected{{{"a", partition_id{0}}, {offset{1000}, topic}}};
  ASSERT_EQ(offset_checkpoint::load(disk, path, false).value().written(), expected);
  for (std::uint64_t bit = 0; bit < 8 * disk.file_size(path).value(); ++bit) {
    disk.flip_bit(path, bit / 8, bit % 8);
    if (const auto loaded = offset_checkpoint::load(disk, path, false)) {
      EXPECT_EQ(loaded->written(), expected) << bit;
    }
    disk.flip_bit(path, bit / 8, bit % 8);
  }
}

TEST_F(log_start_checksum, is_ignored_if_an_earlier_release_kept_it_as_an_entry) {
  write(path, "0\n1\n#crc32c 0 7\n");
  EXPECT_EQ(offset_checkpoint::load(disk, path, true).value().written().size(), 0U);
  write(path, "0\n2\n#crc32c 0 7\na 0 5\n");
  EXPECT_EQ(offset_checkpoint::load(disk, path, true).value().written().size(), 1U);
}

}  // namespace
}  // namespace jackdaw::log
