#include "context/log_end_offsets.hpp"

#include "context/directory_note.hpp"
#include "storage_fixture.hpp"

namespace jackdaw::broker {
namespace {

using testing::crash_kind;

class log_end_offsets_test : public storage_test {
 protected:
  partition_key key(int partition) const { return {topic, partition_id{partition}}; }
  result<void> set(int partition, std::int64_t end, std::size_t directory = 0) {
    auto entry = log_end_offsets::entry::none;
    const auto stored = s->end_offsets().set(entry, directory, key(partition), offset{end});
    s->end_offsets().release(entry, directory, key(partition));
    return stored;
  }
  std::int64_t found(int partition, std::size_t directory = 0) const {
    return s->end_offsets().found(directory, key(partition)).value();
  }
  void restart() {
    disk.crash(crash_kind::process);
    s = nullptr;
    s = open();
  }

  const std::string path = "/data/a/log-end-offsets";
  std::unique_ptr<storage> s = open();
};

TEST_F(log_end_offsets_test, offsets_survive_any_number_of_kills) {
  for (int p = 0; p < 300; ++p) ASSERT_TRUE(set(p, p));
  ASSERT_TRUE(set(7, 3));
  restart();
  ASSERT_TRUE(set(300, 300));
  restart();
  for (int p = 0; p <= 300; ++p) EXPECT_EQ(found(p), p == 7 ? 3 : p);
}

TEST_F(log_end_offsets_test, the_entries_of_removed_partitions_are_reused) {
  for (int p = 0; p < 1000; ++p) {
    ASSERT_TRUE(set(p, 5));
    if (p % 100 != 0) s->end_offsets().erase(key(p));
  }
  s->end_offsets().erase_if([](const partition_key& k) { return k.partition.value() >= 500; });
  restart();
  for (int p = 0; p < 1000; ++p) EXPECT_EQ(found(p), p % 100 == 0 && p < 500 ? 5 : 0) << p;
  EXPECT_EQ(disk.file_size(path).value(), 11U * 32);
}

TEST_F(log_end_offsets_test, a_moved_log_leaves_no_offset_behind) {
  ASSERT_TRUE(set(0, 5));
  ASSERT_TRUE(set(0, 3, 1));
  restart();
  EXPECT_EQ(found(0), 3);
}

TEST_F(log_end_offsets_test, a_returning_directory_does_not_override_the_current_one) {
  ASSERT_TRUE(set(0, 25, 1));
  const auto outdated = log::read_whole(disk, "/data/b/log-end-offsets").value();
  ASSERT_TRUE(set(0, 5));
  const bytes_view parts[] = {std::as_bytes(std::span(outdated))};
  ASSERT_TRUE(disk.open("/data/b/log-end-offsets", log::open_mode::write_existing).value()->write_at(parts, 0));
  restart();
  EXPECT_EQ(found(0), 5);
  EXPECT_EQ(found(0, 1), 25);
}

// If the write held a lock that the other directory needs, this thread would deadlock.
TEST_F(log_end_offsets_test, a_pending_write_does_not_block_another_directory) {
  bool is_pending = false;
  disk.set_fault_hook([&](testing::disk_operation operation, const std::string& name) {
    if (operation == testing::disk_operation::write && name == path && !std::exchange(is_pending, true))
      EXPECT_TRUE(set(1, 6, 1));
    return std::optional<errc>();
  });
  ASSERT_TRUE(set(0, 5));
  disk.set_fault_hook(nullptr);
  restart();
  EXPECT_EQ(found(0), 5);
  EXPECT_EQ(found(1, 1), 6);
}

TEST_F(log_end_offsets_test, offsets_from_another_mount_are_discarded) {
  ASSERT_TRUE(set(0, 5));
  ASSERT_TRUE(set(1, 6, 1));
  disk.mount_again("/data/a", crash_kind::process);
  for (int i = 0; i < 2; ++i) {
    restart();
    EXPECT_EQ(found(0), 0);
    EXPECT_EQ(found(1), 6);
  }
}

TEST_F(log_end_offsets_test, offsets_from_before_a_rollback_are_discarded) {
  ASSERT_TRUE(set(0, 5));
  auto note = read_note(disk, "/data/a");
  note.has_end_offsets = false;
  ASSERT_TRUE(write_note(disk, "/data/a", note, false));
  restart();
  EXPECT_EQ(found(0), 0);
}

TEST_F(log_end_offsets_test, a_file_that_cannot_be_opened_for_writing_is_replaced_with_its_offsets) {
  ASSERT_TRUE(set(0, 5));
  int opened = 0;
  disk.set_fault_hook([&](testing::disk_operation operation, const std::string& name) {
    const bool fails = operation == testing::disk_operation::open && name == path && ++opened == 2;
    return fails ? std::optional(errc::io) : std::nullopt;
  });
  restart();
  EXPECT_EQ(opened, 3);
  disk.set_fault_hook(nullptr);
  restart();
  EXPECT_EQ(found(0), 5);
}

TEST_F(log_end_offsets_test, a_full_disk_rejects_a_new_entry_until_it_has_space) {
  disk.set_capacity_bytes(disk.used_bytes());
  EXPECT_EQ(set(0, 5).error().code, errc::no_space);
  disk.set_capacity_bytes(UINT64_MAX);
  ASSERT_TRUE(set(0, 5));
  restart();
  EXPECT_EQ(found(0), 5);
}

TEST_F(log_end_offsets_test, an_entry_is_written_again_if_another_program_empties_the_file) {
  auto entry = log_end_offsets::entry::none;
  ASSERT_TRUE(s->end_offsets().set(entry, 0, key(0), offset{5}));
  ASSERT_TRUE(disk.open(path, log::open_mode::truncate));
  ASSERT_TRUE(s->end_offsets().set(entry, 0, key(0), offset{6}));
  restart();
  EXPECT_EQ(found(0), 6);
}

}  // namespace
}  // namespace jackdaw::broker
