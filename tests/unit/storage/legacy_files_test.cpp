// The migration of earlier releases' files, and what a rollback to 0.5.0 finds.
#include <gmock/gmock.h>

#include "storage_fixture.hpp"

namespace jackdaw::storage {
namespace {

using ::testing::HasSubstr;

class legacy_files_test : public storage_test {
 protected:
  // As a release without the directory list left them. A third directory is missing.
  void SetUp() override {
    const auto s = open();
    ASSERT_NE(s, nullptr) << why;
    ASSERT_TRUE(disk.remove("/data/meta/data-directories"));
    put("/data/b/meta.properties", log::meta_properties{s->cluster_id(), broker_id{1}, s->directory_id(1)}.encode());
    names = {"/data/meta/replicas-in-" + to_string(s->directory_id(1)),
             "/data/meta/replicas-in-" + to_string(s->directory_id(1)) + "-topics",
             "/data/meta/replicas-in-" + to_string(missing) + ".missing", "/data/a/registered-broker.tmp",
             "/data/b/registered-broker"};
    for (const auto& name : names) put(name, "0\n0\n");
  }
  void put(const std::string& path, const std::string& content) {
    ASSERT_TRUE(log::replace_file(disk, path, as_bytes(content), true));
  }
  void fill_disk_for(const std::string& prefix) {
    disk.set_fault_hook([prefix](auto, const std::string& path) {
      return path.starts_with(prefix) && path.ends_with(".tmp") ? std::optional(errc::no_space) : std::nullopt;
    });
  }

  uuid missing{8, 8};
  std::vector<std::string> names;
};

TEST_F(legacy_files_test, are_converted_and_then_removed) {
  for (int start = 0; start < 2; ++start) {
    EXPECT_TRUE(open()->is_one_away());
    for (const auto& name : names) EXPECT_FALSE(disk.exists(name)) << name;
    disk.crash(testing::crash_kind::worst);
    EXPECT_THAT(text("/data/meta/data-directories"), HasSubstr(to_string(missing) + "\nstate=away"));
  }
}

TEST_F(legacy_files_test, stay_until_the_list_is_stored) {
  fill_disk_for("/data/meta/");
  EXPECT_TRUE(open()->is_one_away());
  EXPECT_TRUE(disk.exists(names.front()));
  EXPECT_TRUE(open()->is_one_away());
}

TEST_F(legacy_files_test, stay_while_nothing_else_shows_that_a_directory_is_in_use) {
  fill_disk_for("/data/b/");
  ASSERT_NE(open(), nullptr) << why;
  EXPECT_TRUE(disk.exists("/data/b/registered-broker"));
}

TEST_F(legacy_files_test, do_not_override_the_list_after_a_rollback) {
  shut_down_as(12);
  put("/data/meta/replicas-in-" + to_string(uuid{7, 7}), "see data-directories\n");
  EXPECT_EQ(open()->epochs().previous, broker_epoch{12});
  EXPECT_THAT(text("/data/meta/data-directories"), ::testing::Not(HasSubstr(to_string(uuid{7, 7}))));
}

TEST_F(storage_test, the_list_has_the_lines_that_0_5_0_overwrites_in_place) {
  shut_down_as(12);
  EXPECT_TRUE(
      text("/data/meta/data-directories").starts_with("version=0\nregistered.as=00000000000000000012\nkept=0\n"));
}

}  // namespace
}  // namespace jackdaw::storage
