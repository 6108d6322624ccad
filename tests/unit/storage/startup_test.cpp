// Startup decides before it writes, and never uses a directory that it could not survey.
#include <gmock/gmock.h>

#include "storage_fixture.hpp"

namespace jackdaw::storage {
namespace {

TEST_F(storage_test, a_foreign_directory_does_not_cost_the_clean_shutdown) {
  shut_down_as(12);
  ASSERT_TRUE(log::log_directory::open(disk, "/data/c", {"other", broker_id{1}, {}}, uuid{1, 1}));
  config.log_dirs.emplace_back("/data/c");
  EXPECT_EQ(open(), nullptr);
  EXPECT_THAT(why, ::testing::HasSubstr("/data/c belongs to cluster other"));
  config.log_dirs.pop_back();
  EXPECT_EQ(open()->epochs().previous, broker_epoch{12});
}

TEST_F(storage_test, a_mount_point_is_not_formatted_after_a_transient_read_error) {
  shut_down_as(12);
  ASSERT_TRUE(disk.remove_all("/data/b"));
  ASSERT_TRUE(disk.create_directories("/data/b"));
  disk.set_fault_hook([has_failed = false](testing::disk_operation what, const std::string& path) mutable {
    const bool fails = what == testing::disk_operation::list && path == "/data/b" && !std::exchange(has_failed, true);
    return fails ? std::optional(errc::io) : std::nullopt;
  });
  EXPECT_TRUE(open()->is_failed(1));
  EXPECT_FALSE(disk.exists("/data/b/meta.properties"));
}

TEST_F(storage_test, a_node_without_its_list_never_formats_a_mount_point) {
  shut_down_as(12);
  ASSERT_TRUE(disk.remove("/data/meta/data-directories"));
  ASSERT_TRUE(disk.rename("/data/b", "/unmounted"));
  for (const std::int64_t epoch : {13, 14}) shut_down_as(epoch);
  EXPECT_FALSE(disk.exists("/data/b"));
  ASSERT_TRUE(disk.rename("/unmounted", "/data/b"));
  const auto s = open();
  EXPECT_EQ(s->failed_count(), 0u);
  EXPECT_THAT(text("/data/meta/data-directories"), ::testing::HasSubstr(to_string(s->directory_id(1))));
}

TEST_F(storage_test, startup_fails_if_another_process_ran_after_the_survey) {
  shut_down_as(12);
  bool has_run = false;
  disk.set_fault_hook([&](testing::disk_operation what, const std::string& path) -> std::optional<errc> {
    if (what == testing::disk_operation::sync_directory && path == "/data" && !std::exchange(has_run, true))
      shut_down_as(13);
    return std::nullopt;
  });
  EXPECT_EQ(open(), nullptr);
  EXPECT_THAT(why, ::testing::StartsWith("Data directory changed during startup"));
  EXPECT_THAT(text("/data/meta/data-directories"), ::testing::HasSubstr("registered.as=00000000000000000013"));
  EXPECT_EQ(open()->epochs().previous, broker_epoch{13});
}

TEST_F(storage_test, an_incomplete_list_still_detects_a_stale_directory) {
  shut_down_as(12);
  ASSERT_TRUE(disk.remove("/data/meta/data-directories"));
  config.log_dirs.emplace_back("/data/c");
  shut_down_as(13);
  const auto lock = text("/data/b/.lock");
  shut_down_as(14);
  ASSERT_TRUE(log::replace_file(disk, "/data/b/.lock", as_bytes(lock), true));
  EXPECT_TRUE(open()->is_failed(1));
}

TEST_F(storage_test, an_unreadable_lock_file_is_not_treated_as_removed) {
  shut_down_as(12);
  disk.make_unreadable("/data/b/.lock", 0);
  EXPECT_TRUE(open()->is_failed(1));
}

}  // namespace
}  // namespace jackdaw::storage
