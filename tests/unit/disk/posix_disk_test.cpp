#include "jackdaw/disk/posix_disk.hpp"

#include <gmock/gmock.h>
#include <sched.h>
#include <stdlib.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "errors.hpp"
#include "file_systems.hpp"
#include "jackdaw/disk/secret_files.hpp"
#include "jackdaw/log/log_directory.hpp"

namespace jackdaw::disk {
namespace {

using log::open_mode;
using ::testing::ElementsAre;

class posix_disk_test : public ::testing::Test {
 protected:
  posix_disk_test() {
    std::string pattern = (std::filesystem::temp_directory_path() / "jackdaw-disk-XXXXXX").string();
    root = ::mkdtemp(pattern.data());
  }
  ~posix_disk_test() override { std::filesystem::remove_all(root); }

  std::string path(const std::string& name) const { return root + '/' + name; }
  static std::string read(log::file& f, std::size_t size, std::uint64_t position = 0) {
    std::vector<std::byte> bytes(size);
    auto got = f.read_at(bytes, position);
    EXPECT_TRUE(got);
    return std::string(as_text(bytes).substr(0, *got));
  }

  std::string root;
  posix_disk disk;
};

TEST_F(posix_disk_test, writes_parts_and_reads_them_back) {
  auto f = disk.open(path("a"), open_mode::create).value();
  const bytes_view parts[] = {as_bytes("one "), as_bytes(""), as_bytes("two")};
  ASSERT_TRUE(f->write_at(parts, 3));
  EXPECT_EQ(f->size().value(), 10u);
  EXPECT_EQ(read(*f, 100, 3), "one two");
  EXPECT_EQ(read(*f, 3, 4), "ne ");
  EXPECT_EQ(read(*f, 3, 10), "");
  EXPECT_TRUE(f->sync());
  ASSERT_TRUE(f->truncate(6));
  EXPECT_EQ(read(*f, 100, 3), "one");
  EXPECT_EQ(disk.file_size(path("a")).value(), 6u);
  EXPECT_GE(f->native_handle(), 0);
}

TEST_F(posix_disk_test, writes_more_parts_than_one_call_takes) {
  auto f = disk.open(path("a"), open_mode::create).value();
  std::string expected;
  std::vector<std::string> pieces;
  for (int i = 0; i < 1000; ++i) pieces.push_back(std::to_string(i) + ';');
  std::vector<bytes_view> parts;
  for (const auto& p : pieces) {
    parts.push_back(as_bytes(p));
    expected += p;
  }
  ASSERT_TRUE(f->write_at(parts, 0));
  EXPECT_EQ(read(*f, 10'000), expected);
}

TEST_F(posix_disk_test, what_was_just_written_is_cached) {
  auto f = disk.open(path("a"), open_mode::create).value();
  const std::string text(300'000, 'x');
  const bytes_view parts[] = {as_bytes(text)};
  ASSERT_TRUE(f->write_at(parts, 0));
  EXPECT_TRUE(f->is_cached(0, text.size()));
  std::vector<std::byte> bytes(text.size() + 10);
  auto got = f->try_read_at(bytes, 0);
  ASSERT_TRUE(got && *got);
  EXPECT_EQ(**got, text.size());
}

TEST_F(posix_disk_test, open_modes) {
  EXPECT_EQ(disk.open(path("a"), open_mode::read_existing).error().code, errc::not_found);
  EXPECT_EQ(disk.open(path("a"), open_mode::write_existing).error().code, errc::not_found);
  {
    auto f = disk.open(path("a"), open_mode::create).value();
    const bytes_view parts[] = {as_bytes("text")};
    ASSERT_TRUE(f->write_at(parts, 0));
  }
  EXPECT_EQ(read(*disk.open(path("a"), open_mode::create).value(), 9), "text");
  EXPECT_EQ(read(*disk.open(path("a"), open_mode::read_existing).value(), 9), "text");
  EXPECT_EQ(disk.open(path("a"), open_mode::truncate).value()->size().value(), 0u);
}

TEST_F(posix_disk_test, directories) {
  ASSERT_TRUE(disk.create_directories(path("x/y/z")));
  ASSERT_TRUE(disk.create_directories(path("x/y/z")));
  ASSERT_TRUE(disk.open(path("x/f"), open_mode::create));
  auto entries = disk.list(path("x")).value();
  std::sort(entries.begin(), entries.end(), [](const auto& a, const auto& b) { return a.name < b.name; });
  ASSERT_EQ(entries.size(), 2u);
  EXPECT_EQ(entries[0].name, "f");
  EXPECT_FALSE(entries[0].is_directory);
  EXPECT_EQ(entries[1].name, "y");
  EXPECT_TRUE(entries[1].is_directory);
  EXPECT_TRUE(disk.sync_directory(path("x")));
  ASSERT_TRUE(disk.rename(path("x/f"), path("x/g")));
  EXPECT_FALSE(disk.exists(path("x/f")));
  EXPECT_TRUE(disk.exists(path("x/g")));
  ASSERT_TRUE(disk.remove(path("x/g")));
  EXPECT_EQ(disk.remove(path("x/g")).error().code, errc::not_found);
  ASSERT_TRUE(disk.remove_all(path("x")));
  ASSERT_TRUE(disk.remove_all(path("x")));
  EXPECT_EQ(disk.list(path("x")).error().code, errc::not_found);
  EXPECT_EQ(disk.file_size(path("x")).error().code, errc::not_found);
}

// File permissions don't hold for root: these steps are somebody else's.
class as_nobody {
 public:
  as_nobody() { EXPECT_EQ(::seteuid(::geteuid() == 0 ? 65534 : ::geteuid()), 0); }
  ~as_nobody() { EXPECT_EQ(::seteuid(::getuid()), 0); }
};

TEST_F(posix_disk_test, a_data_directory_opens_below_one_that_only_lets_through) {
  ASSERT_EQ(::chmod(root.c_str(), 0755), 0);
  ASSERT_TRUE(disk.create_directories(path("closed/data")));
  ASSERT_EQ(::chmod(path("closed/data").c_str(), 0777), 0);
  ASSERT_EQ(::chmod(path("closed").c_str(), 0311), 0);
  {
    const as_nobody unprivileged;
    ASSERT_FALSE(disk.list(path("closed")));
    const auto opened = log::log_directory::open(disk, path("closed/data"), {"c1", broker_id{1}, {}}, uuid{7, 8});
    EXPECT_TRUE(opened) << opened.error().detail;
  }
  ASSERT_EQ(::chmod(path("closed").c_str(), 0755), 0);
}

TEST_F(posix_disk_test, other_users_cannot_access_new_or_existing_secrets_or_records) {
  const auto mode_of = [this](const std::string& name) {
    return static_cast<unsigned>(std::filesystem::status(path(name)).permissions());
  };
  const auto previous_mask = ::umask(022);
  EXPECT_TRUE(disk.create_directories(path("data/__cluster_metadata-0/backup")));
  for (const char* name : {"data/__cluster_metadata-0/backup/0.log", "data/initial-users.tmp", "data/meta.properties"})
    EXPECT_TRUE(disk.open(path(name), open_mode::create));
  EXPECT_TRUE(disk.create_directory(path("data/orders-0")));
  ::umask(previous_mask);
  EXPECT_EQ(mode_of("data/orders-0"), 0750U);
  EXPECT_EQ(mode_of("data/__cluster_metadata-0"), 0750U);
  EXPECT_EQ(mode_of("data/__cluster_metadata-0/backup/0.log"), 0640U);
  EXPECT_EQ(mode_of("data/initial-users.tmp"), 0640U);

  ASSERT_EQ(::chmod(path("data/__cluster_metadata-0").c_str(), 02775), 0);  // as with Kubernetes' fsGroup
  ASSERT_EQ(::chmod(path("data/__cluster_metadata-0/backup/0.log").c_str(), 0664), 0);
  ASSERT_EQ(::chmod(path("data/orders-0").c_str(), 02775), 0);
  EXPECT_TRUE(restrict_data_directory(path("data")));
  EXPECT_EQ(mode_of("data/orders-0"), 02770U);
  EXPECT_EQ(mode_of("data/__cluster_metadata-0"), 02770U);
  EXPECT_EQ(mode_of("data/__cluster_metadata-0/backup/0.log"), 0660U);
  EXPECT_EQ(mode_of("data/meta.properties"), 0644U);
}

TEST_F(posix_disk_test, a_directory_that_its_file_system_does_not_sync_is_no_failure_of_the_disk) {
  EXPECT_EQ(disk.sync_directory("/proc").error().code, errc::unsupported);
  EXPECT_EQ(disk.sync_directory(path("none")).error().code, errc::not_found);
}

TEST_F(posix_disk_test, a_mount_has_one_name_until_it_ends) {
  const auto id = disk.mount_id(root);
  EXPECT_EQ(disk.mount_id(root), id);
  EXPECT_EQ(id.find('\n'), std::string::npos);
  if (!id.empty()) {
    EXPECT_NE(disk.mount_id("/proc"), id);
  }
  EXPECT_EQ(disk.mount_id(path("none")), "");
}

// Mounts a file system of its own twice in the same place; false if this process may not.
bool names_differ_of_two_mounts(posix_disk& disk, const std::string& place, bool& differ) {
  if (::unshare(CLONE_NEWNS) != 0 || ::mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0) return false;
  std::string ids[2];
  for (auto& id : ids) {
    if (::mount("none", place.c_str(), "tmpfs", 0, nullptr) != 0) return false;
    id = disk.mount_id(place);
    if (::umount(place.c_str()) != 0) return false;
  }
  differ = ids[0].empty() ? ids[1].empty() : ids[0] != ids[1];
  return true;
}

TEST_F(posix_disk_test, a_file_system_that_was_mounted_again_has_another_name) {
  const ::pid_t child = ::fork();  // mounts of this process stay as they are
  if (child == 0) {
    bool differ = false;
    ::_exit(!names_differ_of_two_mounts(disk, root, differ) ? 2 : differ ? 0 : 1);
  }
  int status = 0;
  ASSERT_EQ(::waitpid(child, &status, 0), child);
  if (WEXITSTATUS(status) == 2) GTEST_SKIP() << "this user may not mount anything";
  EXPECT_EQ(status, 0);
}

// In a private mount namespace; false if this process is not permitted to.
bool mount_overlay(const std::string& root) {
  if (::unshare(CLONE_NEWNS) != 0 || ::mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0) return false;
  if (::mount("none", root.c_str(), "tmpfs", 0, nullptr) != 0 || ::chdir(root.c_str()) != 0) return false;
  for (const char* name : {"lower", "upper", "work", "merged"}) std::filesystem::create_directory(name);
  return ::mount("none", "merged", "overlay", 0, "lowerdir=lower,upperdir=upper,workdir=work") == 0;
}

TEST_F(posix_disk_test, overlayfs_does_not_support_writeback) {
  const ::pid_t child = ::fork();
  if (child == 0) {
    if (!mount_overlay(root)) ::_exit(2);
    const auto started = disk.open(path("merged/a"), open_mode::create).value()->start_writeback(0, 4096);
    ::_exit(!started && started.error().code == errc::unsupported ? 0 : 1);
  }
  int status = 0;
  ASSERT_EQ(::waitpid(child, &status, 0), child);
  if (WEXITSTATUS(status) == 2) GTEST_SKIP() << "this user cannot mount overlayfs";
  EXPECT_EQ(status, 0);
}

TEST(extent_size, grows_with_the_volume) {
  EXPECT_EQ(extent_size_for(300 << 20), 64U << 10);
  EXPECT_EQ(extent_size_for(100'000'000'000), 256U << 10);
  EXPECT_EQ(extent_size_for(UINT64_MAX), 1U << 20);
}

TEST_F(posix_disk_test, an_open_file_outlives_its_name) {
  auto f = disk.open(path("a"), open_mode::create).value();
  const bytes_view parts[] = {as_bytes("still here")};
  ASSERT_TRUE(f->write_at(parts, 0));
  ASSERT_TRUE(disk.remove(path("a")));
  EXPECT_EQ(read(*f, 20), "still here");
}

TEST_F(posix_disk_test, a_lock_is_held_once) {
  auto held = disk.lock(path(".lock"));
  ASSERT_TRUE(held);
  EXPECT_EQ(disk.lock(path(".lock")).error().code, errc::busy);
  held->reset();
  EXPECT_TRUE(disk.lock(path(".lock")));
}

TEST_F(posix_disk_test, knows_the_space) {
  const auto free = disk.free_bytes(root).value();
  EXPECT_GT(free, 0u);
  EXPECT_GE(disk.total_bytes(root).value(), free);
}

TEST_F(posix_disk_test, a_full_device_is_told_from_a_broken_one) {
  // /dev/full refuses every write with ENOSPC.
  auto full = disk.open("/dev/full", open_mode::write_existing);
  ASSERT_TRUE(full);
  const bytes_view parts[] = {as_bytes("x")};
  EXPECT_EQ((*full)->write_at(parts, 0).error().code, errc::no_space);
  auto read_only = disk.open("/dev/null", open_mode::read_existing).value();
  EXPECT_EQ(read_only->write_at(parts, 0).error().code, errc::io);
}

TEST_F(posix_disk_test, who_has_no_permission_is_told_who_he_is_and_the_whole_path) {
  const auto denied = system_error(EACCES, "open", "./data/.lock").detail;
  EXPECT_THAT(denied, ::testing::HasSubstr("cannot open " + std::filesystem::current_path().string() + "/data/.lock"));
  EXPECT_THAT(denied, ::testing::HasSubstr("user " + std::to_string(::geteuid())));
}

TEST_F(posix_disk_test, replaces_files_whole) {
  ASSERT_TRUE(log::replace_file(disk, path("c"), as_bytes("first"), true));
  ASSERT_TRUE(log::replace_file(disk, path("c"), as_bytes("2nd"), true));
  const auto content = log::read_whole(disk, path("c")).value();
  EXPECT_EQ(as_text(content), "2nd");
  EXPECT_FALSE(disk.exists(path("c.tmp")));
  EXPECT_EQ(log::read_whole(disk, path("c"), 2).error().code, errc::too_large);
}

}  // namespace
}  // namespace jackdaw::disk
