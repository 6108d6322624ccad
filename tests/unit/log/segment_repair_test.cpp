// Corrupt ranges are found, replaced from a copy or discarded, and nothing else of the log changes.
#include "jackdaw/log/segment_repair.hpp"

#include <gmock/gmock.h>

#include "log_fixture.hpp"

namespace jackdaw::log {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

offset_range span_of(std::int64_t first, std::int64_t end) { return {offset{first}, offset{end}}; }

// Eight batches of two records, all of one size. Leader epoch 2 starts at offset 8.
class segment_repair_test : public log_fixture {
 protected:
  segment_repair_test() { start("t"); }

  void start(const std::string& name) {
    log.reset();
    ASSERT_TRUE(disk.remove_all(dir) && disk.sync_directory("/data"));
    dir = "/data/" + name + "-0";
    open(true);
    for (int i = 0; i < 8; ++i) put(2, "v" + std::to_string(i), 1000, i < 4 ? 1 : 2);
    flush();
    original = disk.content(first_log_path());
    batch_bytes = original.size() / 8;
    written = read_all();
  }
  void corrupt(std::size_t batch, std::size_t at = 70, unsigned bit = 1) {
    disk.flip_bit(first_log_path(), batch * batch_bytes + at, bit);
  }
  void zero(std::size_t position, std::size_t size) {
    const std::vector<std::byte> zeros(size);
    const bytes_view parts[] = {zeros};
    const auto f = disk.open(first_log_path(), open_mode::write_existing).value();
    ASSERT_TRUE(f->write_at(parts, position) && f->sync());
  }
  segment_damage scan() {
    auto job = corruption_scan::prepare(*log, disk, offset{0});
    while (!job->run(200).value()) {
    }
    return job->damage();
  }
  std::vector<offset_range> corrupt_offsets() {
    std::vector<offset_range> out;
    for (const auto& range : scan().ranges) out.push_back(range.offsets);
    return out;
  }
  source_batches intact_from(offset at) const {
    return {bytes_view(original).subspan(static_cast<std::size_t>(at.value() / 2) * batch_bytes), offset{16}};
  }
  // The source lacks the batch that starts at `missing`.
  std::vector<range_copy> copies_for(const segment_damage& damage, offset missing = no_offset) {
    std::vector<range_copy> copies;
    for (const auto& range : damage.ranges) {
      auto& copy = copies.emplace_back(range, history_of(*log));
      while (!copy.is_done()) {
        auto source = intact_from(copy.next());
        source.records = source.records.first(copy.next().value() / 2 * 2 == missing.value() ? 0 : batch_bytes);
        if (copy.add(source) != range_copy::verdict::accepted) copy.skip(1);
      }
    }
    return copies;
  }
  void close_segment(const segment_damage& damage) {
    if (prerequisite_for(*log, damage) == repair_prerequisite::roll) ASSERT_TRUE(log->roll(now));
    flush();
  }
  bool rewrite(const segment_damage& damage, std::vector<range_copy> copies) {
    segment_repair job(*log, damage, std::move(copies));
    result<bool> is_done = false;
    while (is_done && !*is_done) is_done = job.run(disk, 200);
    if (!is_done || !job.put_into(*log, now)) return false;
    remaining = job.remaining();
    auto removal = log->prepare_removal(now);
    const bool is_placed = removal.run(disk).has_value();
    log->removal_done(std::move(removal));
    return is_placed;
  }
  void repair(offset missing = no_offset) {
    const auto damage = scan();
    close_segment(damage);
    ASSERT_TRUE(rewrite(damage, copies_for(damage, missing)));
    log->check();
  }
  void restart(crash_kind kind) {
    log.reset();
    disk.crash(kind);
    open_options options{dir,   topic,      partition_id{0}, std::make_shared<const log_config>(config),
                         false, offset{16}, offset{0},       offset{0},
                         now};
    options.keeps_corrupt_batches = true;
    report = {};
    log = partition_log::open(disk, options, &report).value();
  }
  std::vector<read_record> written_from(std::ptrdiff_t at) const { return {written.begin() + at, written.end()}; }

  std::vector<std::byte> original;
  std::size_t batch_bytes = 0;
  std::vector<read_record> written;
  segment_damage remaining;
};

TEST_F(segment_repair_test, any_flipped_bit_costs_only_its_batch_or_the_one_that_it_overlaps) {
  for (const std::size_t batch : {0U, 3U, 7U}) {
    for (std::size_t bit = 0; bit < batch_bytes * 8; ++bit) {
      if (bit / 8 >= protocol::batch_field::leader_epoch && bit / 8 < protocol::batch_field::magic) continue;
      corrupt(batch, bit / 8, bit % 8);
      const auto first = static_cast<std::int64_t>(batch * 2);
      const bool can_overlap = bit / 8 < protocol::batch_field::length;
      ASSERT_THAT(corrupt_offsets(), ElementsAre(::testing::AnyOf(span_of(first, first + 2),
                                                                  span_of(first, first + (can_overlap ? 4 : 2)))))
          << batch << ' ' << bit;
      corrupt(batch, bit / 8, bit % 8);
    }
  }
  EXPECT_THAT(corrupt_offsets(), IsEmpty());
}

TEST_F(segment_repair_test, restores_several_ranges_of_the_active_segment) {
  corrupt(1, protocol::batch_field::length + 3);
  corrupt(4);
  corrupt(5);
  EXPECT_THAT(corrupt_offsets(), ElementsAre(span_of(2, 4), span_of(8, 10), span_of(10, 12)));
  const auto held = read(14);
  const auto damage = scan();
  put(1, "later", 1000, 2);
  close_segment(damage);
  ASSERT_TRUE(is_current(*log, damage) && rewrite(damage, copies_for(damage)));
  written.push_back({16, "later0", 1000});
  EXPECT_EQ(values(read_all()), values(written));
  EXPECT_THAT(remaining.ranges, IsEmpty());
  EXPECT_EQ(records_in(bytes_of(held)).size(), 2U);
  EXPECT_THAT(files(), ::testing::Not(::testing::Contains(::testing::HasSubstr("quarantined"))));
}

TEST_F(segment_repair_test, a_rewrite_replaces_a_corrupt_index) {
  ASSERT_TRUE(log->roll(now));
  disk.flip_bit(dir + "/00000000000000000000.index", 7, 2);
  repair();
  for (std::int64_t at = 0; at < 16; ++at) EXPECT_EQ(read_all(at), written_from(at));
}

TEST_F(segment_repair_test, offsets_without_a_copy_stay_corrupt_and_hide_no_others) {
  zero(2 * batch_bytes, 3 * batch_bytes);
  EXPECT_THAT(corrupt_offsets(), ElementsAre(span_of(4, 10)));
  repair(offset{6});
  ASSERT_EQ(remaining.ranges.size(), 1U);
  EXPECT_EQ(remaining.ranges[0].position, scan().ranges.at(0).position);
  restart(crash_kind::worst);
  EXPECT_THAT(corrupt_offsets(), ElementsAre(span_of(6, 8)));
  EXPECT_EQ(read_all(8), written_from(8));
  EXPECT_EQ(log->epochs().epoch_at(offset{8}), leader_epoch{2});
  repair();
  EXPECT_EQ(disk.content(first_log_path()), original);
}

TEST_F(segment_repair_test, unreadable_bytes_are_rewritten_only_from_a_copy) {
  disk.set_fault_hook([this](disk_operation what, const std::string& path) {
    return what == disk_operation::read && path == first_log_path() ? std::optional(errc::io) : std::nullopt;
  });
  const auto damage = scan();
  ASSERT_THAT(corrupt_offsets(), ElementsAre(span_of(0, 16)));
  EXPECT_FALSE(should_rewrite(copies_for(damage, offset{2}), true));
  EXPECT_TRUE(should_rewrite(copies_for(damage), false));
  repair();
  disk.set_fault_hook({});
  EXPECT_EQ(disk.content(first_log_path()), original);
}

TEST_F(segment_repair_test, rejects_corrupt_uncommitted_and_diverged_copies) {
  using enum range_copy::verdict;
  corrupt(4);
  range_copy copy(scan().ranges.at(0), history_of(*log));
  const auto changed = [&](std::size_t at, int bits) {
    std::vector<std::byte> bytes(intact_from(offset{8}).records.begin(), intact_from(offset{8}).records.end());
    bytes[at] ^= static_cast<std::byte>(bits);
    return copy.add({bytes, offset{16}});
  };
  EXPECT_EQ(changed(70, 1), rejected);
  EXPECT_EQ(changed(protocol::batch_field::leader_epoch + 3, 3), rejected) << "the previous leader's epoch";
  EXPECT_EQ(changed(7, 1), rejected) << "other offsets";
  EXPECT_EQ(copy.add({intact_from(offset{8}).records, offset{9}}), uncommitted);
  EXPECT_FALSE(copy.has_progress());
  EXPECT_EQ(copy.add(intact_from(offset{8})), accepted);
  EXPECT_TRUE(copy.is_complete() && copy.is_safe());
}

TEST_F(segment_repair_test, a_differently_compacted_copy_must_not_revive_a_key) {
  corrupt(1);
  const auto range = scan().ranges.at(0);
  const auto is_safe = [&](local_history history, offset from, std::optional<offset> removals_end) {
    history.epochs = log->epochs();
    range_copy copy(range, history);
    EXPECT_EQ(copy.add({intact_from(from).records, offset{16}, removals_end}), range_copy::verdict::accepted);
    return copy.is_safe();
  };
  const offset gap{4};
  EXPECT_FALSE(is_safe({}, gap, offset{0}));
  EXPECT_TRUE(is_safe({.is_compacted = true}, gap, offset{0}));
  EXPECT_FALSE(is_safe({.is_compacted = true}, gap, offset{4}));
  EXPECT_FALSE(is_safe({.is_compacted = true}, gap, std::nullopt));
  EXPECT_TRUE(is_safe({.is_compacted = true, .cleaned_to = offset{16}}, gap, offset{4}));
  const local_history ahead{.is_compacted = true, .cleaned_to = offset{16}, .removals_end = offset{10}};
  EXPECT_FALSE(is_safe(ahead, gap, offset{4}));
  EXPECT_TRUE(is_safe(ahead, offset{2}, offset{0})) << "the same bytes";
}

TEST_F(segment_repair_test, a_less_compacted_copy_is_not_safe_where_the_cleaner_has_finished) {
  corrupt(1);
  auto range = scan().ranges.at(0);
  range.size_bytes -= 5;  // this log's cleaner had removed a record
  for (const std::int64_t cleaned_to : {2, 4}) {
    range_copy copy(range, {.epochs = log->epochs(), .is_compacted = true, .cleaned_to = offset{cleaned_to}});
    ASSERT_EQ(copy.add(intact_from(offset{2})), range_copy::verdict::accepted);
    EXPECT_EQ(copy.is_safe(), cleaned_to == 2);
  }
}

TEST_F(segment_repair_test, an_outdated_scan_discards_nothing) {
  corrupt(3);
  const auto damage = scan();
  std::vector<range_copy> copies{{damage.ranges.at(0), history_of(*log)}};
  copies[0].discard();
  close_segment(damage);
  corrupt(3);
  EXPECT_FALSE(rewrite(damage, std::move(copies)));
  EXPECT_EQ(read_all(), written);
}

TEST_F(segment_repair_test, a_discard_keeps_the_offsets_the_epochs_and_the_bytes) {
  zero(3 * batch_bytes, 2 * batch_bytes - 5);
  const auto before = disk.content(first_log_path());
  const auto damage = scan();
  std::vector<range_copy> copies{{damage.ranges.at(0), history_of(*log)}};
  copies[0].discard();
  close_segment(damage);
  ASSERT_TRUE(rewrite(damage, std::move(copies)));
  restart(crash_kind::worst);
  EXPECT_THAT(corrupt_offsets(), IsEmpty());
  EXPECT_THAT(scan().discarded, ElementsAre(span_of(6, 10)));
  EXPECT_EQ(log->end_offset_for(leader_epoch{1}).end_offset, offset{8});
  written.erase(written.begin() + 6, written.begin() + 10);
  EXPECT_EQ(read_all(), written);
  EXPECT_TRUE(std::ranges::equal(disk.content(dir + "/00000000000000000006-9.quarantined"),
                                 bytes_view(before).subspan(3 * batch_bytes, 2 * batch_bytes)));
}

TEST_F(segment_repair_test, keeps_the_aborted_transactions) {
  ASSERT_TRUE(append(make_batch(1, "x", 1000, from_producer(7, 0, 0, true)), append_origin::client, 2).ok());
  ASSERT_TRUE(append(make_marker(7, 0, false), append_origin::coordinator, 2).ok());
  corrupt(2);
  EXPECT_TRUE(scan().has_transactions);
  repair();
  restart(crash_kind::worst);
  EXPECT_EQ(log->find_aborted(offset{0}).run(offset{18}).value().size(), 1U);
}

TEST_F(segment_repair_test, a_crash_at_any_step_loses_no_intact_batch) {
  bool is_done = false;
  for (int steps = 0; !is_done; ++steps) {
    for (const auto kind : {crash_kind::process, crash_kind::power, crash_kind::worst}) {
      start("t" + std::to_string(steps) + "x" + std::to_string(static_cast<int>(kind)));
      corrupt(1);
      corrupt(5);
      const auto damage = scan();
      close_segment(damage);
      disk.set_fault_hook([left = steps](disk_operation what, const std::string&) mutable {
        return what != disk_operation::read && left-- <= 0 ? std::optional(errc::io) : std::nullopt;
      });
      is_done = rewrite(damage, copies_for(damage, offset{10}));
      disk.set_fault_hook({});
      restart(kind);
      const auto found = corrupt_offsets();
      ASSERT_TRUE(found.size() == 1 || (found.size() == 2 && !is_done)) << steps;
      EXPECT_EQ(read_all(12), written_from(12));
      repair();
      ASSERT_EQ(disk.content(first_log_path()), original) << steps;
    }
  }
}

TEST_F(segment_repair_test, a_truncation_cancels_a_rewrite_and_keeps_a_corrupt_batch_before_it) {
  corrupt(5);
  const auto damage = scan();
  close_segment(damage);
  segment_repair job(*log, damage, copies_for(damage));
  ASSERT_TRUE(job.run(disk, UINT64_MAX).value());
  ASSERT_TRUE(log->truncate_to(offset{12}));
  EXPECT_FALSE(job.put_into(*log, now));
  job.clear(disk);
  EXPECT_EQ(put(1, "new", 1000, 3), 12);
  repair();
  EXPECT_EQ(read_all().size(), 13U);
}

TEST_F(segment_repair_test, recovery_keeps_the_records_after_a_synced_corrupt_batch) {
  corrupt(4);
  restart(crash_kind::process);
  EXPECT_THAT(report.corrupt_batches, ElementsAre(offset{8}));
  EXPECT_FALSE(report.damaged_below_recovery_point);
  EXPECT_EQ(log->end_offset_for(leader_epoch{1}).end_offset, offset{8});
  EXPECT_EQ(read_all(10), written_from(10));
}

TEST_F(segment_repair_test, recovery_still_truncates_at_an_unsynced_corrupt_batch) {
  for (int i = 8; i < 10; ++i) put(2, "v" + std::to_string(i), 1000, 2);
  corrupt(8);
  restart(crash_kind::process);
  EXPECT_THAT(report.corrupt_batches, IsEmpty());
  EXPECT_EQ(log->log_end_offset(), offset{16});
}

}  // namespace
}  // namespace jackdaw::log
