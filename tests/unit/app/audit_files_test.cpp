#include "audit_files.hpp"

#include <gtest/gtest.h>
#include <stdlib.h>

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

}  // namespace
}  // namespace jackdaw::app
