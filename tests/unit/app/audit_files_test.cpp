#include "audit_files.hpp"

#include <gtest/gtest.h>
#include <stdlib.h>
#include <sys/resource.h>

#include <csignal>
#include <filesystem>
#include <fstream>
#include <set>

namespace jackdaw::app {
namespace {

TEST(audit_file_series, rotates_within_its_limit_and_continues_after_a_restart) {
  std::string directory = (std::filesystem::temp_directory_path() / "jackdaw-audit-XXXXXX").string();
  ASSERT_NE(::mkdtemp(directory.data()), nullptr);
  constexpr std::uint64_t max_bytes = 128 << 10;
  for (int run = 0; run < 2; ++run) {
    audit_files files(directory, {"cluster", broker_id{1}, "activity"}, max_bytes);
    ASSERT_TRUE(files.recover().has_value());
    EXPECT_EQ(files.was_interrupted(), run == 1);
    std::deque<audit::record> records(500);
    ASSERT_TRUE(files.write(records).has_value());
  }
  std::uint64_t bytes = 0;
  std::set<std::int64_t> sequences;
  for (const auto& file : std::filesystem::directory_iterator(directory)) {
    bytes += file.file_size();
    std::ifstream in(file.path());
    for (std::string line; std::getline(in, line);) sequences.insert(audit::parse_line(line).value().sequence);
  }
  std::filesystem::remove_all(directory);
  EXPECT_LE(bytes, max_bytes);
  ASSERT_GT(bytes, max_bytes / 2);
  EXPECT_EQ(*sequences.rbegin(), 1000);
  EXPECT_EQ(*sequences.begin() + std::ssize(sequences), 1001);
}

TEST(audit_file_series, yields_space_to_another_series_and_reports_its_oldest_record) {
  std::string directory = (std::filesystem::temp_directory_path() / "jackdaw-audit-XXXXXX").string();
  ASSERT_NE(::mkdtemp(directory.data()), nullptr);
  audit_files files(directory, {"cluster", broker_id{1}, "activity"}, 256 << 10);
  ASSERT_TRUE(files.recover().has_value());
  EXPECT_FALSE(files.read_extent().oldest);
  std::deque<audit::record> records;
  for (std::int64_t time = 1; time <= 300; ++time) records.push_back({.time = {time}});
  ASSERT_TRUE(files.write(records).has_value());
  EXPECT_EQ(files.read_extent().oldest.value().value, 1);
  EXPECT_FALSE(files.read_extent().has_deleted);
  files.share_limit(192 << 10);
  ASSERT_TRUE(files.write(records).has_value());
  const auto extent = files.read_extent();
  std::filesystem::remove_all(directory);
  EXPECT_TRUE(extent.has_deleted);
  EXPECT_GT(extent.oldest.value().value, 1);
  EXPECT_LE(extent.size_bytes, 64U << 10);
}

TEST(audit_file_series, completes_a_partial_line_when_the_disk_has_space_again) {
  std::string directory = (std::filesystem::temp_directory_path() / "jackdaw-audit-XXXXXX").string();
  ASSERT_NE(::mkdtemp(directory.data()), nullptr);
  audit_files files(directory, {"cluster", broker_id{1}, "activity"}, 16 << 20);
  ASSERT_TRUE(files.recover().has_value());
  std::deque<audit::record> records(100);
  // Like a full disk, the file size limit causes a short write and then an error.
  rlimit original{};
  ASSERT_EQ(::getrlimit(RLIMIT_FSIZE, &original), 0);
  const rlimit reduced{1000, original.rlim_max};
  const auto handler = std::signal(SIGXFSZ, SIG_IGN);
  ASSERT_EQ(::setrlimit(RLIMIT_FSIZE, &reduced), 0);
  const bool has_failed = !files.write(records).has_value();
  ASSERT_EQ(::setrlimit(RLIMIT_FSIZE, &original), 0);
  std::signal(SIGXFSZ, handler);
  EXPECT_TRUE(has_failed);
  EXPECT_TRUE(files.write(records).has_value());
  std::ifstream in(std::filesystem::directory_iterator(directory)->path());
  std::int64_t sequence = 0;
  for (std::string line; std::getline(in, line);) EXPECT_EQ(audit::parse_line(line).value().sequence, ++sequence);
  EXPECT_EQ(sequence, 100);
  std::filesystem::remove_all(directory);
}

}  // namespace
}  // namespace jackdaw::app
