#include "control_groups.hpp"

#include <gtest/gtest.h>

#include <map>

namespace jackdaw::app {
namespace {

using kernel_files = std::map<std::string, std::string>;

// "cores bytes", with 0 for no limit.
std::string limits_of(const std::string& groups, const std::string& mounts, kernel_files files) {
  files["/proc/self/cgroup"] = groups;
  files["/proc/self/mountinfo"] = "22 1 8:1 / / rw,relatime shared:1 - ext4 /dev/sda1 rw\n" + mounts;
  const auto found = find_control_group_limits([&files](const std::string& path) { return files[path]; });
  return std::to_string(found.cores.value_or(0)) + ' ' + std::to_string(found.memory_bytes.value_or(0));
}

std::string v2_mount(const std::string& root) {
  return "30 22 0:26 " + root + " /sys/fs/cgroup rw,nosuid shared:4 - cgroup2 cgroup2 rw,nsdelegate\n";
}

std::string v1_mounts(const std::string& root) {
  return "31 22 0:27 " + root + " /sys/fs/cgroup/cpuset ro - cgroup cgroup rw,cpuset\n" +            //
         "32 22 0:28 " + root + " /sys/fs/cgroup/cpu,cpuacct ro - cgroup cgroup rw,cpu,cpuacct\n" +  //
         "33 22 0:29 " + root + " /sys/fs/cgroup/memory ro master:9 - cgroup cgroup rw,memory\n" +
         "34 22 0:30 / /sys/fs/cgroup/unified rw - cgroup2 cgroup2 rw\n";
}

std::string v1_groups(const std::string& path) {
  return "5:cpuset:/elsewhere\n4:cpu,cpuacct:" + path + "\n3:memory:" + path + "\n1:name=systemd:/\n0::/\n";
}

kernel_files v1_files(const std::string& below, const std::string& quota, const std::string& bytes) {
  return {{"/sys/fs/cgroup/cpu,cpuacct" + below + "/cpu.cfs_quota_us", quota + '\n'},
          {"/sys/fs/cgroup/cpu,cpuacct" + below + "/cpu.cfs_period_us", "100000\n"},
          {"/sys/fs/cgroup/memory" + below + "/memory.limit_in_bytes", bytes + '\n'}};
}

TEST(control_groups, v2_in_a_namespace_has_its_limits_at_the_mount_point) {
  const kernel_files files{{"/sys/fs/cgroup/cpu.max", "150000 100000\n"}, {"/sys/fs/cgroup/memory.max", "4096\n"}};
  EXPECT_EQ(limits_of("0::/\n", v2_mount("/"), files), "2 4096");
  EXPECT_EQ(limits_of("0::/../other\n", v2_mount("/"), files), "2 4096");
  EXPECT_EQ(limits_of("0::/docker/1f\n", v2_mount("/docker/1f"), files), "2 4096");
}

TEST(control_groups, v2_of_systemd_has_the_lowest_limits_of_service_and_slices) {
  const kernel_files files{{"/sys/fs/cgroup/system.slice/jackdaw.service/cpu.max", "300000 100000\n"},
                           {"/sys/fs/cgroup/system.slice/jackdaw.service/memory.max", "8192\n"},
                           {"/sys/fs/cgroup/system.slice/cpu.max", "max 100000\n"},
                           {"/sys/fs/cgroup/system.slice/memory.max", "4096\n"}};
  EXPECT_EQ(limits_of("0::/system.slice/jackdaw.service\n", v2_mount("/"), files), "3 4096");
  EXPECT_EQ(limits_of("0::/system.slice/other.service\n", v2_mount("/"), files), "0 4096");
}

TEST(control_groups, v2_has_the_lower_of_memory_max_and_memory_high) {
  const auto limits = [](const std::string& hard, const std::string& high) {
    return limits_of("0::/\n", v2_mount("/"),
                     {{"/sys/fs/cgroup/memory.max", hard}, {"/sys/fs/cgroup/memory.high", high}});
  };
  EXPECT_EQ(limits("max\n", "4096\n"), "0 4096");
  EXPECT_EQ(limits("8192\n", "4096\n"), "0 4096");
  EXPECT_EQ(limits("8192\n", "16384\n"), "0 8192");
  EXPECT_EQ(limits("8192\n", "max\n"), "0 8192");
}

TEST(control_groups, v1_is_found_in_containers_and_on_the_host) {
  EXPECT_EQ(limits_of(v1_groups("/"), v1_mounts("/"), v1_files("", "50000", "4096")), "1 4096");
  EXPECT_EQ(limits_of(v1_groups("/docker/1f"), v1_mounts("/docker/1f"), v1_files("", "200000", "4096")), "2 4096");
  EXPECT_EQ(limits_of(v1_groups("/a.slice/b:c"), v1_mounts("/"), v1_files("/a.slice/b:c", "200001", "4096")), "3 4096");
  EXPECT_EQ(limits_of(v1_groups("/a\\x2db/in"), v1_mounts("/a\\134x2db"), v1_files("/in", "100000", "4096")), "1 4096");
}

TEST(control_groups, v1_inherits_the_memory_limit_of_a_group_that_cannot_be_seen) {
  auto files = v1_files("", "-1", "9223372036854771712");
  EXPECT_EQ(limits_of(v1_groups("/pod/1f"), v1_mounts("/pod/1f"), files), "0 0");
  files["/sys/fs/cgroup/memory/memory.stat"] = "cache 0\nhierarchical_memory_limit 4096\ntotal_cache 0\n";
  EXPECT_EQ(limits_of(v1_groups("/pod/1f"), v1_mounts("/pod/1f"), files), "0 4096");
}

TEST(control_groups, files_that_are_missing_or_make_no_sense_set_no_limit) {
  EXPECT_EQ(limits_of("", "", {}), "0 0");
  EXPECT_EQ(limits_of("0::x\n::\n:", v2_mount("\\") + "- - -\n", {{"/sys/fs/cgroup/cpu.max", "100 0"}}), "0 0");
}

}  // namespace
}  // namespace jackdaw::app
