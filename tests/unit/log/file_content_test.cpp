// Files that the log did not write itself cause errors or repairs, but never fail an assertion.
#include "compaction_fixture.hpp"
#include "jackdaw/log/corruption_scan.hpp"
#include "jackdaw/log/removals.hpp"
#include "jackdaw/log/scrub.hpp"
#include "segment.hpp"

namespace jackdaw::log {
namespace {

using file_set = std::map<std::string, std::vector<std::byte>>;

class file_content : public compaction_fixture {
 protected:
  file_content() { is_repairable = true; }

  void write_segments(int first, int end) {
    for (int i = first; i < end; ++i) {
      write({{std::to_string(i), "v"}});
      roll();
    }
    flush();
    ASSERT_TRUE(removals(*log).write(disk, dir));
  }
  file_set save() {
    file_set all;
    for (const auto& name : files()) all[name] = disk.content(dir + '/' + name);
    return all;
  }
  void restore(const file_set& all) {
    ASSERT_TRUE(disk.create_directory(dir));
    for (const auto& [name, bytes] : all) ASSERT_TRUE(replace_file(disk, dir + '/' + name, bytes, false));
  }
  void set_base_of_first_batch(std::int64_t segment, std::int64_t base) {
    const auto path = segment_path(dir, offset{segment}, ".log");
    auto bytes = disk.content(path);
    store_be(bytes.data(), base);
    ASSERT_TRUE(replace_file(disk, path, bytes, false));
  }

  // Errors are expected.
  void use_log() {
    for (offset at = log->local_log_start_offset(); at < log->log_end_offset() && at < offset{20}; at = at + 1) {
      auto found = log->read(at, 150, at + 3, true);
      if (found && found->cold) static_cast<void>(found->cold->run());
      if (auto scan = corruption_scan::prepare(*log, disk, at)) static_cast<void>(scan->run(UINT64_MAX));
    }
    for (auto step = scrub_step::prepare(*log, {}); step;) {
      const auto next = step->run(disk, 1 << 20).next;
      step = next ? scrub_step::prepare(*log, *next) : std::nullopt;
    }
    static_cast<void>(log->find_timestamp({1001}, offset{INT64_MAX}).run());
    static_cast<void>(log->find_max_timestamp(offset{INT64_MAX}).run());
    static_cast<void>(log->find_aborted(log->log_start_offset()).run(log->log_end_offset()));
    append(batch_of({{"a", "new"}}), append_origin::client, 2);
    static_cast<void>(log->roll(now));
    flush();
    static_cast<void>(try_compact());
    for (const std::int64_t end : {9, 3}) static_cast<void>(log->truncate_to(offset{end}));
    append(batch_of({{"a", "newer"}}), append_origin::client, 3);
    static_cast<void>(log->close(true));
  }
};

TEST_F(file_content, segments_that_a_compaction_has_merged_are_removed_when_a_copy_brings_them_back) {
  write_segments(0, 4);
  const auto first_copy = save();
  write_segments(4, 7);
  ASSERT_TRUE(try_compact());
  const auto expected = told();
  close();
  const auto second_copy = save();
  restore(first_copy);
  restore(second_copy);
  open(false, true, offset{7});
  EXPECT_EQ(log->segment_count(), 2U);
  EXPECT_FALSE(has_file("00000000000000000001.log"));
  ASSERT_TRUE(try_compact());
  EXPECT_EQ(told(), expected);
}

TEST_F(file_content, a_segment_that_is_only_partly_covered_is_kept) {
  for (int i = 0; i < 10; ++i) write({{std::to_string(i), "v"}});
  roll();
  write_segments(10, 11);
  close();
  auto all = save();
  auto& first = all["00000000000000000000.log"];
  const auto batch_bytes = std::ssize(first) / 10;
  all["00000000000000000003.log"].assign(first.begin() + 3 * batch_bytes, first.end());
  first.erase(first.begin() + 5 * batch_bytes, first.end());
  restore(all);
  open(false, true, offset{11});
  EXPECT_EQ(records_in(bytes_of(read(7))).at(0).at, 7);
  static_cast<void>(try_compact());
  EXPECT_EQ(records_in(bytes_of(read(9))).at(0).at, 9);
}

TEST_F(file_content, a_corrupt_base_offset_stops_the_cleaner_and_removes_no_segment) {
  write_segments(0, 5);
  close();
  set_base_of_first_batch(1, 3);
  open(false, true, offset{5});
  EXPECT_EQ(log->segment_count(), 6U);
  const auto compacted = try_compact();
  EXPECT_TRUE(!compacted && compacted.error().code == errc::corrupt);
  EXPECT_EQ(records_in(bytes_of(read(2))).at(0).at, 2);
}

TEST_F(file_content, a_negative_recovery_limit_is_treated_as_zero) {
  write_segments(0, 2);
  close();
  ASSERT_TRUE(replace_file(disk, dir + "/recovery-limit", as_bytes("-5"), false));
  open(false, false, offset{2});
  EXPECT_EQ(log->recovery_point(), offset{0});
  EXPECT_EQ(told().size(), 2U);
}

// Batch headers up to the checksum, and indexes, are the bytes that no checksum covers.
TEST_F(file_content, no_extreme_value_fails_an_assertion) {
  for (int i = 0; i < 3; ++i) {
    if (i != 0) roll();
    write({{"a", std::string(60, 'v')}, {"b", "v"}});
    write({{"c", std::string(60, 'v')}}, from_producer(7, 0, i, true));
    end_transaction(7, false);
  }
  flush();
  ASSERT_TRUE(removals(*log).write(disk, dir));
  close();
  const auto original = save();
  const auto try_with = [&](const std::string& name, std::size_t position, auto value) {
    auto changed = original;
    if (position + sizeof value > changed[name].size()) return;
    store_be(changed[name].data() + position, value);
    for (const std::int64_t synced : {0, 12}) {
      log.reset();
      ASSERT_TRUE(disk.remove_all(dir));
      restore(changed);
      auto opened = try_open(false, synced != 0, offset{synced}, offset{0});
      if (!opened) continue;
      log = std::move(*opened);
      use_log();
    }
  };
  for (const auto& [name, bytes] : original) {
    std::vector<std::size_t> positions;
    for (std::size_t at = 0; name.ends_with("index") && at < bytes.size(); at += 4) positions.push_back(at);
    for (std::size_t at = 0; name.ends_with(".log") && at < bytes.size();) {
      positions.insert(positions.end(), {at, at + 4, at + 8, at + 12, at + protocol::batch_field::last_offset_delta});
      at += *protocol::peek_batch_size(bytes_view(bytes).subspan(at));
    }
    for (const auto at : positions) {
      for (const std::int32_t value : {INT32_MIN, -1, 0, 1, 3, 6, 11, 100, INT32_MAX}) try_with(name, at, value);
      for (const std::int64_t value : {INT64_MAX - 1, INT64_MAX}) try_with(name, at, value);
    }
  }
}

}  // namespace
}  // namespace jackdaw::log
