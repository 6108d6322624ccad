// A corrupt leader epoch is corrected, but only if both the history and an adjacent batch contradict it.
#include <gmock/gmock.h>

#include "jackdaw/log/imported_epochs.hpp"
#include "jackdaw/log/scrub.hpp"
#include "jackdaw/log/segment_repair.hpp"
#include "log_fixture.hpp"

namespace jackdaw::log {
namespace {

// One record per batch. The first segment has the epochs 1 1 1 4 4 4, and the second 4 4.
class epoch_check_test : public log_fixture {
 protected:
  epoch_check_test() {
    for (int i = 0; i < 6; ++i) put(1, "v", 1000, i < 3 ? 1 : 4);
    EXPECT_TRUE(log->roll(now));
    for (int i = 0; i < 2; ++i) put(1, "v", 1000, 4);
    flush();
    original = disk.content(first_log_path());
  }
  void set_epoch(std::size_t batch, std::int32_t epoch) {
    std::array<std::byte, 4> bytes{};
    store_be(bytes.data(), epoch);
    const bytes_view parts[] = {bytes};
    const auto f = disk.open(first_log_path(), open_mode::write_existing).value();
    ASSERT_TRUE(f->write_at(parts, batch * original.size() / 6 + protocol::batch_field::leader_epoch) && f->sync());
  }
  // With one step per batch.
  std::vector<std::int64_t> scrub() {
    std::vector<std::int64_t> corrupt;
    for (std::optional cursor = scrub_cursor{}; cursor;) {
      const auto step = scrub_step::prepare(*log, *cursor);
      const auto found = step ? step->run(disk, 1) : scrub_result{};
      for (const auto& range : found.corrupt) corrupt.push_back(range.from.value());
      cursor = found.next;
    }
    return corrupt;
  }
  segment_damage scan() {
    auto job = corruption_scan::prepare(*log, disk, offset{0});
    EXPECT_TRUE(job->run(1 << 20).value());
    return job->damage();
  }
  void repair() {
    const auto damage = scan();
    ASSERT_TRUE(damage.ranges.empty()) << "the records must stay readable";
    segment_repair job(*log, damage, {});
    ASSERT_TRUE(job.run(disk, 1 << 20).value() && job.put_into(*log, now));
    auto removal = log->prepare_removal(now);
    ASSERT_TRUE(removal.run(disk));
    log->removal_done(std::move(removal));
  }
  void expect_no_finding() {
    EXPECT_THAT(scrub(), ::testing::IsEmpty());
    EXPECT_THAT(scan().epoch_corrections, ::testing::IsEmpty());
  }

  std::vector<std::byte> original;
};

using batch_and_epoch = std::pair<int, std::int32_t>;
class unordered_epoch_test : public epoch_check_test, public ::testing::WithParamInterface<batch_and_epoch> {};

TEST_P(unordered_epoch_test, is_corrected) {
  const auto [batch, epoch] = GetParam();
  set_epoch(static_cast<std::size_t>(batch), epoch);
  EXPECT_THAT(scrub(), ::testing::ElementsAre(batch));
  ASSERT_NO_FATAL_FAILURE(repair());
  EXPECT_EQ(disk.content(first_log_path()), original);
  expect_no_finding();
}

INSTANTIATE_TEST_SUITE_P(
    flips, unordered_epoch_test,
    ::testing::ValuesIn(std::vector<batch_and_epoch>{
        {0, 1 << 20}, {1, 1 << 20}, {5, 1 << 20}, {1, 4}, {1, 3}, {4, 1}, {3, 0}, {5, 0}, {0, INT32_MIN}}));

TEST_F(epoch_check_test, a_wrong_history_alone_changes_no_batch) {
  for (const int epoch : {9, 4, 2, 0}) {
    for (int start = 7; start >= 0; --start) {
      log->assign_epoch(leader_epoch{epoch}, offset{start});
      expect_no_finding();
    }
  }
}

// A follower that has copied a corrupt epoch has it in its history too.
TEST_F(epoch_check_test, a_corrupt_epoch_in_the_history_does_not_spread) {
  set_epoch(0, 4);
  log->assign_epoch(leader_epoch{4}, offset{0});
  expect_no_finding();
}

TEST_F(epoch_check_test, epochs_of_an_imported_log_can_decrease) {
  ASSERT_TRUE(replace_file(disk, dir + '/' + imported_marker_name, as_bytes("\n"), true));
  set_epoch(1, 3);
  set_epoch(4, -1);
  expect_no_finding();
}

}  // namespace
}  // namespace jackdaw::log
