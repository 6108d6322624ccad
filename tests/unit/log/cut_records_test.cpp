// What is cut although it may be right stays beside the log.
#include <gmock/gmock.h>

#include <algorithm>

#include "log_fixture.hpp"

namespace jackdaw::log {

using ::testing::ElementsAre;

class cut_records_test : public log_fixture {
 protected:
  std::string cut(offset from, bool restarts = false) {
    auto job = restarts ? log->prepare_restart(from) : log->prepare_truncation(from);
    const auto kept = job.keep_what_is_cut();
    EXPECT_TRUE(kept) << to_string(kept.error());
    const auto outcome = job.run();
    EXPECT_TRUE(log->truncation_done(std::move(job), outcome));
    log->check();
    return kept ? *kept : std::string();
  }
  std::vector<std::string> kept_files() {
    std::vector<std::string> names;
    for (const auto& entry : disk.list(dir).value()) {
      if (entry.name.find(".cut") != std::string::npos) names.push_back(entry.name);
    }
    std::sort(names.begin(), names.end());
    return names;
  }
};

TEST_F(cut_records_test, are_kept_in_a_file_that_no_start_takes_for_a_segment) {
  small_segments();
  for (int i = 0; i < 60; ++i) put(2, "r" + std::to_string(i) + "_");
  const auto all = read_all();
  const auto path = cut(offset{50});
  EXPECT_EQ(path, dir + "/00000000000000000050-119.cut");
  const std::vector<read_record> last(all.begin() + 50, all.end());
  EXPECT_EQ(records_in(disk.content(path)), last) << "of all segments";
  EXPECT_EQ(put(2, "new"), 50);
  const auto now_there = read_all();
  close();
  open();
  EXPECT_FALSE(report.notable()) << report.detail;
  EXPECT_EQ(read_all(), now_there);
  EXPECT_EQ(records_in(disk.content(path)), last);
}

TEST_F(cut_records_test, are_kept_when_the_log_begins_anew) {
  put(2, "a");
  put(2, "b");
  const auto all = read_all();
  EXPECT_EQ(records_in(disk.content(cut(offset{0}, true))), all);
}

TEST_F(cut_records_test, quarantine_copies_all_segments_and_overwrites_nothing) {
  small_segments();
  for (int i = 0; i < 60; ++i) put(2, "r");
  const auto all = read_all();
  auto job = log->prepare_truncation(offset{0});
  EXPECT_TRUE(job.quarantine(dir + "-orphan"));
  EXPECT_FALSE(job.quarantine(dir + "-orphan"));
  const auto outcome = job.run();
  EXPECT_TRUE(log->truncation_done(std::move(job), outcome));
  EXPECT_EQ(records_in(disk.content(dir + "-orphan/00000000000000000000.log")), all);
}

TEST_F(cut_records_test, are_the_last_few_and_not_endless) {
  for (int i = 0; i < 7; ++i) {
    put(1, "a");
    put(1, "b");
    cut(log->log_end_offset() - 1);
  }
  EXPECT_THAT(kept_files(), ElementsAre("00000000000000000004-4.cut", "00000000000000000005-5.cut",
                                        "00000000000000000006-6.cut", "00000000000000000007-7.cut"));
  for (int i = 0; i < 20; ++i) put(1, std::string(1'000'000, 'x'));
  const auto size = size_of(cut(offset{0}));
  EXPECT_LE(size, 16u << 20);
  EXPECT_GT(size, 15u << 20);
  EXPECT_EQ(kept_files().size(), 4u);
}

TEST_F(cut_records_test, are_cut_all_the_same_when_the_disk_is_full) {
  put(2, "a");
  put(2, "b");
  disk.set_fault_hook([](disk_operation what, const std::string& path) -> std::optional<errc> {
    const bool is_copy = what == disk_operation::write && path.find(".cut") != std::string::npos;
    return is_copy ? std::optional(errc::no_space) : std::nullopt;
  });
  auto job = log->prepare_truncation(offset{2});
  EXPECT_EQ(job.keep_what_is_cut().error().code, errc::no_space);
  const auto outcome = job.run();
  ASSERT_TRUE(log->truncation_done(std::move(job), outcome));
  EXPECT_EQ(log->log_end_offset(), offset{2});
  EXPECT_TRUE(kept_files().empty());
}

}  // namespace jackdaw::log
