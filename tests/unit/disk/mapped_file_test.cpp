#include <gtest/gtest.h>
#include <unistd.h>

#include <csignal>
#include <cstring>
#include <filesystem>
#include <string>

#include "jackdaw/disk/posix_disk.hpp"

namespace jackdaw::disk {
namespace {

class mapped_file_test : public ::testing::Test {
 protected:
  mapped_file_test() {
    ::close(::mkstemp(path.data()));
    std::filesystem::resize_file(path, 8192);
    file = disk.open_mapped(path, 4096).value();
  }
  ~mapped_file_test() override { std::filesystem::remove(path); }

  std::int64_t read(std::size_t position) {
    std::int64_t value = 0;
    std::memcpy(&value, log::read_whole(disk, path).value().data() + position, sizeof value);
    return value;
  }

  std::string path = (std::filesystem::temp_directory_path() / "jackdaw-mapped-XXXXXX").string();
  posix_disk disk;
  std::shared_ptr<log::file> file;
};

TEST_F(mapped_file_test, stores_within_and_beyond_the_mapping_are_read_back) {
  EXPECT_TRUE(file->store(7, 4088));
  EXPECT_TRUE(file->store(-8, 4096));
  EXPECT_EQ(read(4088), 7);
  EXPECT_EQ(read(4096), -8);
}

TEST_F(mapped_file_test, a_store_that_the_kernel_rejects_fails_without_terminating_the_process) {
  std::filesystem::resize_file(path, 0);
  EXPECT_FALSE(file->store(1, 8));
  EXPECT_FALSE(file->store(2, 8));
  std::filesystem::resize_file(path, 4096);
  EXPECT_TRUE(file->store(3, 8));
  EXPECT_EQ(read(8), 3);
}

TEST_F(mapped_file_test, any_other_bus_error_still_terminates_the_process) { EXPECT_DEATH(::raise(SIGBUS), ""); }

}  // namespace
}  // namespace jackdaw::disk
