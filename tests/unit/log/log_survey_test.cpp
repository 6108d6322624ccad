// The survey of a log writes nothing, and predicts the directory after its repairs.
#include "log_survey.hpp"

#include <gmock/gmock.h>

#include <map>

#include "log_fixture.hpp"

namespace jackdaw::log {
namespace {

// Segments at 0, 10, 20 and 30.
class log_survey : public log_fixture {
 protected:
  log_survey() {
    for (int end = 2; end <= 36; end += 2) {
      put(2);
      if (end % 10 == 0) EXPECT_TRUE(log->roll(now));
    }
    close();
  }
  std::string path_of(int base, const char* suffix) const { return segment_path(dir, offset{base}, suffix); }
  // A compaction has merged the first two segments.
  void interrupt_swap() {
    auto merged = disk.content(path_of(0, ".log"));
    std::ranges::copy(disk.content(path_of(10, ".log")), std::back_inserter(merged));
    for (const auto* suffix : {".index.swap", ".timeindex.swap"})
      ASSERT_TRUE(replace_file(disk, path_of(0, suffix), {}, true));
    ASSERT_TRUE(replace_file(disk, path_of(0, ".log.swap"), merged, true));
  }
  std::map<std::string, std::vector<std::byte>> contents() {
    std::map<std::string, std::vector<std::byte>> all;
    for (const auto& name : files()) all[name] = disk.content(dir + '/' + name);
    return all;
  }
  log_facts survey() {
    const auto before = contents();
    disk.set_fault_hook([](disk_operation what, const std::string& path) -> std::optional<errc> {
      using enum disk_operation;
      EXPECT_THAT(what, ::testing::AnyOf(open, read, list)) << path;
      return std::nullopt;
    });
    const open_options options{dir, topic, partition_id{0}, {}, true, offset{36}, offset{0}, offset{0}, now};
    auto facts = survey_log(disk, options, disk.list(dir).value()).value();
    disk.set_fault_hook({});
    EXPECT_EQ(contents(), before);
    return facts;
  }
  void expect_after_repairs(const std::vector<offset>& segments) {
    const auto predicted = survey();
    EXPECT_EQ(predicted.content.segments, segments);
    EXPECT_FALSE(predicted.repairs.empty());
    ASSERT_TRUE(apply_repairs(disk, dir, predicted.repairs));
    const auto found = survey();
    EXPECT_TRUE(found.repairs.empty());
    EXPECT_EQ(found.content.segments, segments);
    EXPECT_THAT(found.content.indexes, ::testing::UnorderedElementsAreArray(predicted.content.indexes));
    EXPECT_THAT(found.content.leftovers, ::testing::UnorderedElementsAreArray(predicted.content.leftovers));
  }
};

TEST_F(log_survey, plans_to_finish_an_interrupted_swap) {
  interrupt_swap();
  expect_after_repairs({offset{0}, offset{20}, offset{30}});
}

TEST_F(log_survey, plans_to_undo_a_swap_without_a_log_file) {
  interrupt_swap();
  ASSERT_TRUE(disk.rename(path_of(0, ".log.swap"), path_of(0, ".log.cleaned")));
  expect_after_repairs({offset{0}, offset{10}, offset{20}, offset{30}});
}

TEST_F(log_survey, plans_the_repair_of_lost_segments) {
  ASSERT_TRUE(replace_file(disk, path_of(0, ".log"), {}, true) && disk.remove(path_of(0, ".index")));
  ASSERT_TRUE(disk.remove(path_of(20, ".log")));
  expect_after_repairs({offset{10}, offset{20}, offset{30}});
}

TEST_F(log_survey, measures_a_swapped_segment_instead_of_the_one_that_it_replaces) {
  interrupt_swap();
  ASSERT_TRUE(replace_file(disk, path_of(0, ".log"), {}, true));
  ASSERT_TRUE(disk.remove(path_of(0, ".index")) && disk.remove(path_of(0, ".index.swap")));
  expect_after_repairs({offset{0}, offset{20}, offset{30}});
}

TEST_F(log_survey, leaves_a_missing_topic_id_to_the_opening) {
  ASSERT_TRUE(disk.remove(dir + "/partition.metadata"));
  EXPECT_FALSE(survey().topic_id);
  open();
  EXPECT_EQ(survey().topic_id, topic);
}

TEST_F(log_survey, a_crash_after_any_repair_loses_no_record) {
  interrupt_swap();
  const auto repairs = survey().repairs;
  sim_disk original{2};
  original.copy_from(disk);
  for (std::size_t done = 0; done <= repairs.size(); ++done) {
    for (const auto kind : {crash_kind::process, crash_kind::power, crash_kind::worst}) {
      disk.copy_from(original);
      ASSERT_TRUE(apply_repairs(disk, dir, std::span(repairs).first(done)));
      disk.crash(kind);
      open(false, false, offset{36});
      EXPECT_EQ(read_all().size(), 36u) << done;
      log.reset();
    }
  }
}

TEST(opening_rules, removes_only_synced_segments_that_an_earlier_one_covers) {
  const auto merged = [](int overlap_end, std::optional<offset> third_end, int synced_end) {
    const surveyed_segment segments[] = {
        {offset{0}, offset{overlap_end}}, {offset{10}, {}, offset{20}}, {offset{20}, {}, third_end}, {offset{30}}};
    return decide_merged_segments(segments, offset{synced_end});
  };
  EXPECT_THAT(merged(30, offset{30}, 36), ::testing::ElementsAre(offset{10}, offset{20}));
  EXPECT_THAT(merged(25, offset{30}, 36), ::testing::ElementsAre(offset{10}));
  EXPECT_THAT(merged(30, std::nullopt, 36), ::testing::ElementsAre(offset{10}));
  EXPECT_TRUE(merged(30, offset{30}, 29).empty());
  EXPECT_TRUE(merged(31, offset{30}, 36).empty());  // reaches into the active segment
}

}  // namespace
}  // namespace jackdaw::log
