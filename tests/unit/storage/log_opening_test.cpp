// Opening a log that was found at startup.
#include "jackdaw/storage/log_opening.hpp"

#include "storage_fixture.hpp"

namespace jackdaw::storage {
namespace {

class log_opening : public storage_test {
 protected:
  void make_log(const uuid& id) {
    shut_down_as(12);
    ASSERT_TRUE(disk.create_directories(path));
    put("/partition.metadata", "version: 0\ntopic_id: " + to_string(id) + "\n");
  }
  void put(const std::string& file, const std::string& content) {
    ASSERT_TRUE(log::replace_file(disk, path + file, as_bytes(content), true));
  }
  log_plan plan_with(const found_log& found) {
    return plan_log({.name = {"t", partition_id{0}},
                     .topic_id = topic,
                     .path = path,
                     .config = std::make_shared<const log::log_config>(),
                     .found = found});
  }

  std::string path = "/data/a/t-0";
};

TEST_F(log_opening, replaces_another_topics_log_once_the_disk_has_space) {
  make_log(uuid{7, 7});
  const auto s = open();
  const auto plan = plan_with({.clean = true, .high_watermark = {offset{5}, topic}});
  disk.set_capacity_bytes(disk.used_bytes());
  EXPECT_EQ(open_log(*s, plan).log.error().code, errc::no_space);
  EXPECT_EQ(log::topic_id_of(disk, path), uuid(7, 7));
  disk.set_capacity_bytes(UINT64_MAX);
  const auto opened = open_log(*s, plan);
  ASSERT_TRUE(opened.log);
  EXPECT_EQ(log::topic_id_of(disk, path), topic);
  EXPECT_EQ(log::topic_id_of(disk, opened.orphan), uuid(7, 7));
  EXPECT_TRUE(decide_losses(plan, opened.findings(offset{0})).has_vanished);
}

TEST_F(log_opening, keeps_the_high_watermark_of_a_move_until_the_checkpoint_has_it) {
  make_log(topic);
  put("/handed-over", "0\n5\n5\n5\n0\n");
  const auto s = open();
  found_log found{.recovery_point = {offset{5}, topic}, .log_start_offset = {offset{5}, topic}};
  for (int start = 0; start < 2; ++start) EXPECT_EQ(open_log(*s, plan_with(found)).high_watermark, offset{5}) << start;
  found.high_watermark = {offset{5}, topic};
  ASSERT_TRUE(open_log(*s, plan_with(found)).log);
  EXPECT_FALSE(disk.exists(path + "/handed-over"));
}

}  // namespace
}  // namespace jackdaw::storage
