#include "jackdaw/replica/health.hpp"

#include <gtest/gtest.h>

#include <array>
#include <initializer_list>

#include "jackdaw/base/random.hpp"

namespace jackdaw::replica {
namespace {

using enum health_event;
using range_cause = missing_range::cause;

health health_after(std::initializer_list<health_event> events) {
  health state;
  for (const auto event : events) state.apply(event);
  return state;
}

TEST(replica_health, a_kill_alone_is_no_evidence_of_a_lost_tail) {
  EXPECT_FALSE(health_after({unclean_shutdown}).has_lost_tail());
  EXPECT_FALSE(health_after({unclean_shutdown, elected_uncleanly}).has_lost_tail());
  EXPECT_FALSE(health_after({unclean_shutdown}).has_unresolved_loss(offset{5}, true));
  EXPECT_TRUE(health_after({elected_uncleanly}).has_lost_tail());
  EXPECT_TRUE(health_after({unclean_shutdown, tail_confirmed, elected_uncleanly}).has_lost_tail());
}

TEST(replica_health, a_lost_tail_is_unresolved_while_a_transaction_is_open) {
  const auto lost = health_after({tail_lost, unclean_shutdown, role_started});
  EXPECT_TRUE(lost.has_unresolved_loss(offset{5}, true));
  EXPECT_FALSE(lost.has_unresolved_loss(offset{5}, false));
  EXPECT_FALSE(health_after({tail_lost, tail_confirmed}).has_unresolved_loss(offset{5}, true));
}

TEST(replica_health, the_only_copy_needs_the_backup_until_it_has_a_role) {
  auto state = health_after({only_copy_truncated, tail_lost, elected_uncleanly});
  EXPECT_TRUE(state.needs_backup());
  EXPECT_TRUE(state.has_unresolved_loss(offset{5}, false));
  state.apply(role_started);
  EXPECT_FALSE(state.needs_backup());
  EXPECT_TRUE(state.has_lost_tail());
}

TEST(replica_health, a_lesser_fault_does_not_replace_the_report_of_a_loss) {
  EXPECT_TRUE(health_after({reported_loss, reported_unusable}).has_unreported_loss());
  EXPECT_TRUE(health_after({reported_unusable, reported_loss}).has_unreported_loss());
  EXPECT_FALSE(health_after({reported_unusable}).has_unreported_loss());
  EXPECT_TRUE(health_after({reported_unusable}).has_unresolved_loss(offset{5}, false));
  EXPECT_FALSE(health_after({reported_loss, report_recorded}).has_unreported_fault());
}

TEST(replica_health, the_state_of_the_disk_is_no_loss) {
  auto state = health_after({write_failed, move_announced});
  EXPECT_TRUE(state.is_unwritable() && state.is_move_announced());
  EXPECT_FALSE(state.has_unresolved_loss(offset{5}, true));
  state.apply(write_succeeded);
  state.apply(move_ended);
  EXPECT_FALSE(state.is_unwritable() || state.is_move_announced());
}

TEST(replica_health, discarded_records_are_missing_until_the_log_has_them_again) {
  health state;
  state.missing().add({offset{3}, offset{INT64_MAX}, range_cause::refetch});
  state.missing().add({offset{3}, offset{8}, range_cause::discarded});
  state.missing().truncate(offset{4});
  EXPECT_TRUE(state.missing().has(range_cause::refetch));
  state.missing().truncate(offset{3});
  EXPECT_FALSE(state.missing().has(range_cause::refetch));
  EXPECT_TRUE(state.has_unresolved_loss(offset{7}, false));
  EXPECT_FALSE(state.has_unresolved_loss(offset{8}, false));
}

// Each cell of five offsets can have one corrupt range, as each segment has its own scan.
struct missing_bitmap {
  static constexpr std::int64_t cell_size = 5;
  static constexpr std::int64_t cells = 8;
  std::array<bool, cell_size * cells> corrupt{};
  std::int64_t diverged = -1;

  void change(missing_ranges& ranges, random_source& random) {
    const auto at = static_cast<std::int64_t>(random.below(corrupt.size()));
    const std::int64_t first = at / cell_size * cell_size;
    const auto kind = random.below(12);
    if (kind < 6) {
      ranges.add({offset{first}, offset{at + 1}});
      for (auto i = first; i < first + cell_size; ++i) corrupt.at(i) = i <= at;
    } else if (kind < 8) {
      ranges.add({offset{at}, offset{at + 1}, range_cause::diverged});
      diverged = at;
    } else if (kind == 8) {
      ranges.add({offset{first}, offset{at + 1}, random.one_in(2) ? range_cause::refetch : range_cause::discarded});
    } else if (kind == 9) {
      ranges.truncate(offset{at});
      std::fill(corrupt.begin() + (corrupt.at(at) ? first : at), corrupt.end(), false);
      diverged = diverged >= at ? -1 : diverged;
    } else {
      ranges.resolve(kind == 10 ? range_cause::corrupt : range_cause::diverged);
      kind == 10 ? corrupt.fill(false) : static_cast<void>(diverged = -1);
    }
  }
  std::optional<offset> first_unreadable(std::int64_t from) const {
    while (from < std::ssize(corrupt) && !corrupt.at(from) && from != diverged) ++from;
    return from < std::ssize(corrupt) ? std::optional(offset{from}) : std::nullopt;
  }
};

TEST(missing_ranges_model, agrees_with_a_bitmap_of_offsets) {
  random_source random(1);
  missing_ranges ranges;
  missing_bitmap model;
  for (int step = 0; step < 5000; ++step) {
    model.change(ranges, random);
    for (offset from{0}; from.value() < std::ssize(model.corrupt); from = from + 1) {
      const auto found = ranges.first_unreadable(from);
      ASSERT_EQ(found ? std::optional(std::max(found->first, from)) : std::nullopt,
                model.first_unreadable(from.value()))
          << "step " << step;
      ASSERT_EQ(ranges.contains(range_cause::corrupt, from), model.corrupt.at(from.value())) << "step " << step;
    }
  }
}

}  // namespace
}  // namespace jackdaw::replica
