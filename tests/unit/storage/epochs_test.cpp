// What a start knows of how the last process ended.
#include "storage_fixture.hpp"

namespace jackdaw::storage {
namespace {

using testing::crash_kind;

TEST_F(storage_test, the_epoch_of_a_clean_end_is_that_of_all_directories) {
  auto s = open();
  ASSERT_NE(s, nullptr) << why;
  EXPECT_FALSE(s->epochs().previous);
  ASSERT_TRUE(s->close_clean(broker_epoch{42}));
  s = open();
  ASSERT_NE(s, nullptr) << why;
  EXPECT_EQ(s->epochs().previous, broker_epoch{42});
  // It is the end of the last run alone that counts, and that of every directory.
  ASSERT_TRUE(s->directory(1).close_clean(broker_epoch{43}));
  s.reset();
  s = open();
  ASSERT_NE(s, nullptr) << why;
  EXPECT_FALSE(s->epochs().previous);
  ASSERT_TRUE(s->close_clean(broker_epoch{}));
  s = open();
  ASSERT_NE(s, nullptr) << why;
  EXPECT_FALSE(s->epochs().previous) << "it never was registered";
}

TEST_F(storage_test, the_mark_of_a_clean_stop_says_the_brokers_epoch) {
  auto s = open();
  ASSERT_TRUE(s->close_clean(broker_epoch{4711}));
  for (const std::string name : {"a", "b", "meta"}) {
    EXPECT_EQ(text("/data/" + name + "/.kafka_cleanshutdown"), "{\"version\":0,\"brokerEpoch\":4711}");
  }
}

TEST_F(storage_test, a_kill_is_an_unclean_shutdown) {
  shut_down_as(12);
  EXPECT_EQ(open()->epochs().previous, broker_epoch{12});
  open()->record_registration(broker_epoch{13});
  disk.crash(crash_kind::process);
  EXPECT_FALSE(open()->epochs().previous);
}

TEST_F(storage_test, a_lock_file_of_0_4_0_does_not_turn_a_kill_into_a_clean_shutdown) {
  open()->record_registration(broker_epoch{12});
  const std::string old =
      "registered.as=00000000000000000012\nkept=1\nmount=m\nmetadata.directory.path=/data/meta\n"
      "log.end.offsets=1\n";
  ASSERT_TRUE(log::replace_file(disk, "/data/a/.lock", as_bytes(old), true));
  ASSERT_TRUE(log::replace_file(disk, "/data/a/log-end-offsets", as_bytes(old), true));
  EXPECT_FALSE(open()->epochs().previous);
  EXPECT_EQ(text("/data/a/.lock"), "registered.as=00000000000000000012\nkept=0\nmetadata.directory.path=/data/meta\n");
  EXPECT_FALSE(disk.exists("/data/a/log-end-offsets"));
}

TEST_F(storage_test, a_directory_that_was_restored_from_an_older_copy_lacks_records) {
  open()->record_registration(broker_epoch{12});
  const auto copy = text("/data/b/.lock");
  shut_down_as(13);
  ASSERT_TRUE(log::replace_file(disk, "/data/b/.lock", as_bytes(copy), true));
  EXPECT_FALSE(open()->epochs().previous);
}

TEST_F(storage_test, a_start_in_vain_takes_no_rights_from_a_disk_that_is_mounted_later) {
  shut_down_as(12);
  for (const std::string path : {"/data/a", "/data/b"}) {
    ASSERT_TRUE(disk.rename(path, path + "-unmounted"));
    ASSERT_TRUE(disk.create_directories(path));
  }
  EXPECT_EQ(open(), nullptr);
  for (const std::string path : {"/data/a", "/data/b"}) {
    ASSERT_TRUE(disk.remove_all(path));
    ASSERT_TRUE(disk.rename(path + "-unmounted", path));
  }
  EXPECT_EQ(open()->epochs().clean_shutdown, broker_epoch{12});
}

// /data/b is missing while the broker is registered as 13.
class returning_disk : public storage_test {
 protected:
  void leave_out_once() {
    ASSERT_TRUE(disk.rename("/data/b", "/unmounted"));
    auto s = open();
    s->record_registration(broker_epoch{13});
    ASSERT_TRUE(s->close_clean(broker_epoch{13}));
    ASSERT_TRUE(disk.rename("/unmounted", "/data/b"));
  }
};

TEST_F(returning_disk, has_everything_after_a_clean_end) {
  auto s = open();
  s->record_registration(broker_epoch{12});
  ASSERT_TRUE(s->close_clean(broker_epoch{12}));
  s.reset();
  leave_out_once();
  disk.mount_again("/data/b", crash_kind::power);
  auto unregistered = open();
  EXPECT_EQ(unregistered->epochs().previous, broker_epoch{13});
  ASSERT_TRUE(unregistered->close_clean(broker_epoch{}));
  unregistered.reset();
  EXPECT_EQ(open()->epochs().previous, broker_epoch{13}) << "the start before wasn't registered";
}

TEST_F(returning_disk, may_lack_records_after_a_kill) {
  open()->record_registration(broker_epoch{12});
  leave_out_once();
  EXPECT_FALSE(open()->epochs().clean_shutdown);
  EXPECT_FALSE(open()->epochs().clean_shutdown) << "the cluster hasn't heard of it yet";
}

TEST_F(returning_disk, is_not_used_at_any_start_if_it_is_an_older_copy) {
  open()->record_registration(broker_epoch{11});
  const auto copy = text("/data/b/.lock");
  open()->record_registration(broker_epoch{12});
  leave_out_once();
  ASSERT_TRUE(log::replace_file(disk, "/data/b/.lock", as_bytes(copy), true));
  for (const std::int64_t epoch : {14, 15}) {
    const auto s = open();
    EXPECT_TRUE(s->is_failed(1)) << epoch;
    s->record_registration(broker_epoch{epoch});
  }
  ASSERT_TRUE(disk.remove("/data/b/.lock"));
  const auto s = open();
  EXPECT_FALSE(s->is_failed(1)) << "the operator's word";
  EXPECT_FALSE(s->epochs().clean_shutdown);
}

TEST_F(storage_test, a_start_in_vain_that_ends_in_order_keeps_the_epoch_of_a_clean_end) {
  ASSERT_TRUE(open()->close_clean(broker_epoch{12}));
  ASSERT_TRUE(open()->close_clean(broker_epoch{}));
  EXPECT_EQ(open()->epochs().previous, broker_epoch{12});
}

TEST_F(storage_test, the_last_registration_stays_noted_whatever_is_lost) {
  auto s = open();
  s->record_registration(broker_epoch{12});
  s.reset();
  ASSERT_TRUE(open()->close_clean(broker_epoch{}));
  disk.crash(crash_kind::power);
  s = open();
  EXPECT_FALSE(s->epochs().clean_shutdown);
  EXPECT_EQ(s->epochs().last_registration, broker_epoch{12});
}

TEST_F(storage_test, an_older_copy_of_the_metadata_logs_directory_ends_the_start) {
  config.metadata_log_dir = "/data/a";
  open()->record_registration(broker_epoch{12});
  const auto note = text("/data/a/.lock");
  const auto file = text("/data/a/data-directories");
  open()->record_registration(broker_epoch{13});
  ASSERT_TRUE(log::replace_file(disk, "/data/a/.lock", as_bytes(note), true));
  ASSERT_TRUE(log::replace_file(disk, "/data/a/data-directories", as_bytes(file), true));
  EXPECT_EQ(open(), nullptr);
  EXPECT_NE(why.find("remove /data/a/.lock"), std::string::npos) << why;
  ASSERT_TRUE(disk.remove("/data/a/.lock"));
  EXPECT_FALSE(open()->epochs().clean_shutdown);
}

TEST_F(storage_test, a_disk_that_is_kept_for_the_metadata_log_alone_is_no_older_copy) {
  config.metadata_log_dir = "/data/a";
  open()->record_registration(broker_epoch{12});
  config.log_dirs = {"/data/b"};
  for (const std::int64_t epoch : {13, 14}) {
    const auto s = open();
    ASSERT_NE(s, nullptr) << why;
    s->record_registration(broker_epoch{epoch});
  }
}

TEST_F(storage_test, nor_is_one_that_was_away_while_the_file_could_not_be_replaced) {
  open()->record_registration(broker_epoch{12});
  ASSERT_TRUE(disk.rename("/data/b", "/unmounted"));
  disk.set_fault_hook([](testing::disk_operation, const std::string& path) {
    return path.starts_with("/data/meta/data-directories.") ? std::optional(errc::no_space) : std::nullopt;
  });
  open()->record_registration(broker_epoch{13});
  disk.set_fault_hook({});
  ASSERT_TRUE(disk.rename("/unmounted", "/data/b"));
  EXPECT_FALSE(open()->is_failed(1));
}

TEST_F(storage_test, starts_in_vain_without_a_disk_and_with_it_lose_nothing_of_a_clean_end) {
  auto s = open();
  s->record_registration(broker_epoch{12});
  ASSERT_TRUE(s->close_clean(broker_epoch{12}));
  s.reset();
  ASSERT_TRUE(disk.rename("/data/b", "/unmounted"));
  ASSERT_TRUE(open()->close_clean(broker_epoch{}));
  ASSERT_TRUE(disk.rename("/unmounted", "/data/b"));
  ASSERT_TRUE(open()->close_clean(broker_epoch{}));
  EXPECT_EQ(open()->epochs().previous, broker_epoch{12});
}

// A start that ends before it is registered leaves what the cluster hasn't heard.
TEST_F(storage_test, a_loss_stays_known_until_the_broker_is_registered) {
  open()->record_registration(broker_epoch{12});
  disk.crash(crash_kind::power);
  EXPECT_FALSE(open()->epochs().previous);
  EXPECT_FALSE(open()->epochs().previous);
  shut_down_as(13);
  EXPECT_EQ(open()->epochs().previous, broker_epoch{13});
}

// The node has started once with neither disk mounted, and has formatted both mount points.
class formatted_mount_points_test : public storage_test {
 protected:
  void SetUp() override {
    config.cluster_id = "5L6g3nShT-eMCtK--X86sw";
    config.metadata_log_dir = "/data/a";
    ASSERT_TRUE(run_as(broker_epoch{5})) << why;
    for (const auto& path : config.log_dirs) ASSERT_TRUE(disk.rename(path, path + "-unmounted"));
    ASSERT_NE(open(), nullptr) << why;
  }
  bool run_as(broker_epoch epoch) {
    const auto s = open();
    if (s) s->record_registration(epoch);
    return s != nullptr;
  }
  void mount(const std::string& path) {
    ASSERT_TRUE(disk.remove_all(path));
    ASSERT_TRUE(disk.rename(path + "-unmounted", path));
  }
  void expect_startup_only_with_both(const std::string& first, const std::string& second) {
    mount(first);
    EXPECT_FALSE(run_as(broker_epoch{9}));
    EXPECT_TRUE(why.starts_with("Data directories do not belong together")) << why;
    mount(second);
    const auto s = open();
    ASSERT_NE(s, nullptr) << why;
    EXPECT_EQ(s->failed_count(), 0u);
    EXPECT_FALSE(s->is_one_away());
  }
};

TEST_F(formatted_mount_points_test, startup_fails_until_the_metadata_disk_is_mounted) {
  expect_startup_only_with_both("/data/b", "/data/a");
}

TEST_F(formatted_mount_points_test, startup_fails_until_the_data_disk_is_mounted) {
  expect_startup_only_with_both("/data/a", "/data/b");
}

TEST_F(formatted_mount_points_test, startup_also_fails_if_the_broker_registered_with_the_mount_points) {
  ASSERT_TRUE(run_as(broker_epoch{7})) << why;
  expect_startup_only_with_both("/data/b", "/data/a");
}

TEST_F(formatted_mount_points_test, an_operator_can_accept_the_loss_of_the_other_disk) {
  mount("/data/b");
  EXPECT_EQ(open(), nullptr);
  EXPECT_NE(why.find("remove /data/b/.lock"), std::string::npos) << why;
  ASSERT_TRUE(disk.remove("/data/b/.lock"));
  EXPECT_TRUE(run_as(broker_epoch{9})) << why;
  EXPECT_TRUE(run_as(broker_epoch{10})) << why;
}

TEST_F(storage_test, a_disk_that_was_offline_while_the_metadata_disk_was_replaced_is_used_again) {
  auto s = open();
  ASSERT_NE(s, nullptr) << why;
  s->record_registration(broker_epoch{5});
  const log::meta_properties formatted{s->cluster_id(), broker_id{1}, uuid{9, 9}};
  s.reset();
  ASSERT_TRUE(disk.remove_all("/data/meta"));
  ASSERT_TRUE(disk.create_directories("/data/meta"));
  ASSERT_TRUE(log::replace_file(disk, "/data/meta/meta.properties", as_bytes(formatted.encode()), true));
  disk.set_fault_hook([](auto, const std::string& path) -> std::optional<errc> {
    return path.starts_with("/data/b") ? std::optional(errc::io) : std::nullopt;
  });
  ASSERT_NE(open(), nullptr) << why;
  disk.set_fault_hook(nullptr);
  s = open();
  ASSERT_NE(s, nullptr) << why;
  EXPECT_EQ(s->failed_count(), 0u);
}

}  // namespace
}  // namespace jackdaw::storage
