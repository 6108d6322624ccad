#include "context/log_end_offsets.hpp"

#include "storage_fixture.hpp"

namespace jackdaw::broker {
namespace {

using testing::crash_kind;

class log_end_offsets_test : public storage_test {
 protected:
  partition_key key(int partition) const { return {topic, partition_id{partition}}; }
  void set(int partition, std::int64_t end) {
    auto entry = log_end_offsets::entry::none;
    s->end_offsets().set(entry, key(partition), offset{end});
  }
  std::int64_t end_of(int partition) const { return s->end_offsets().find(key(partition)).value(); }
  void restart(crash_kind kind = crash_kind::process) {
    disk.crash(kind);
    s = nullptr;
    s = open();
  }
  void SetUp() override { ASSERT_TRUE(s->note_registered(broker_epoch{12})); }

  const std::string path = "/data/meta/log-end-offsets";
  std::unique_ptr<storage> s = open();
};

TEST_F(log_end_offsets_test, offsets_survive_any_number_of_kills) {
  for (int p = 0; p < 300; ++p) set(p, p);
  set(7, 3);
  restart();
  set(300, 300);
  restart();
  EXPECT_EQ(s->kept_epoch(), broker_epoch{12});
  for (int p = 0; p <= 300; ++p) EXPECT_EQ(end_of(p), p == 7 ? 3 : p);
}

TEST_F(log_end_offsets_test, the_entries_of_removed_partitions_are_reused) {
  for (int p = 0; p < 1000; ++p) {
    set(p, 5);
    if (p % 100 != 0) s->end_offsets().erase(key(p));
  }
  s->end_offsets().erase_if([](const partition_key& k) { return k.partition.value() >= 500; });
  restart();
  for (int p = 0; p < 1000; ++p) EXPECT_EQ(end_of(p), p % 100 == 0 && p < 500 ? 5 : 0) << p;
  EXPECT_EQ(disk.file_size(path).value(), 4096U);
}

TEST_F(log_end_offsets_test, offsets_from_another_mount_are_discarded) {
  set(0, 5);
  ASSERT_TRUE(disk.open(path, log::open_mode::write_existing).value()->sync());
  disk.crash(crash_kind::process);
  disk.mount_again("/data/meta", crash_kind::process);
  restart();
  EXPECT_FALSE(s->kept_epoch());
  EXPECT_EQ(end_of(0), 0);
}

TEST_F(log_end_offsets_test, without_the_file_a_kill_counts_as_data_loss_until_the_next_registration) {
  ASSERT_TRUE(disk.remove(path));
  restart();
  EXPECT_FALSE(s->kept_epoch());
  restart();
  EXPECT_FALSE(s->kept_epoch());
  ASSERT_TRUE(s->note_registered(broker_epoch{13}));
  restart();
  EXPECT_EQ(s->kept_epoch(), broker_epoch{13});
}

TEST_F(log_end_offsets_test, a_kill_counts_as_data_loss_if_an_offset_could_not_be_stored) {
  disk.set_capacity_bytes(disk.used_bytes());
  for (int p = 0; p < 200; ++p) set(p, 5);
  disk.set_capacity_bytes(UINT64_MAX);
  restart();
  EXPECT_FALSE(s->kept_epoch());
}

TEST_F(log_end_offsets_test, a_graceful_shutdown_does_not_need_the_file) {
  ASSERT_TRUE(s->close_clean(broker_epoch{12}));
  restart(crash_kind::worst);
  EXPECT_EQ(s->kept_epoch(), broker_epoch{12});
}

}  // namespace
}  // namespace jackdaw::broker
