#include "control_groups.hpp"

#include <algorithm>
#include <charconv>
#include <string_view>
#include <vector>

#include "jackdaw/base/mountinfo.hpp"
#include "jackdaw/base/text.hpp"

namespace jackdaw::app {
namespace {

using text_reader = std::function<std::string(const std::string&)>;

bool lists(std::string_view list, char between, std::string_view word) {
  return std::ranges::count(split(list, between), word) != 0;
}

struct membership {
  bool is_v1 = false;
  std::string path;
};

// Lines of /proc/self/cgroup are ID:CONTROLLERS:PATH. A controller that no hierarchy of v1 has is in that of v2.
membership membership_of(std::string_view controller, std::string_view groups) {
  membership found;
  for (const auto line : split(groups, '\n')) {
    const auto fields = split(line, ':');
    if (fields.size() < 3) continue;
    std::string path(line.substr(fields[0].size() + fields[1].size() + 2));  // containerd's paths have colons
    if (path == "/" || !path.starts_with('/')) path.clear();
    if (lists(fields[1], ',', controller)) return {true, path};
    if (fields[1].empty()) found.path = path;
  }
  return found;
}

// The directories of the process's group and of all groups above it that can be seen.
std::vector<std::string> directories_of(std::string_view controller, const membership& own,
                                        const std::vector<mount_entry>& mounts) {
  const auto without_slash = [](const std::string& path) { return path == "/" ? "" : path; };
  std::vector<std::string> found;
  std::vector<std::string> others;
  for (const auto& mount : mounts) {
    if (mount.type != (own.is_v1 ? "cgroup" : "cgroup2")) continue;
    if (own.is_v1 && !lists(mount.super_options, ',', controller)) continue;
    const auto root = without_slash(mount.root);
    const auto point = without_slash(mount.mount_point);
    if (!(own.path + '/').starts_with(root + '/') || lists(own.path.substr(root.size()), '/', "..")) {
      others.push_back(point);
      continue;
    }
    for (auto below = own.path.substr(root.size()); !below.empty(); below.erase(below.rfind('/')))
      found.push_back(point + below);
    found.push_back(point);
  }
  // A runtime may mount the container's own group under a name that the process doesn't know.
  return found.empty() ? others : found;
}

// No limit is "max" in v2; in v1 it is -1, or a number near 2^63.
std::optional<std::uint64_t> limit_in(std::string_view text) {
  constexpr std::uint64_t unlimited = std::uint64_t{1} << 62;
  std::uint64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number > 0 && number < unlimited ? std::optional(number) : std::nullopt;
}

std::optional<std::uint64_t> cores_in(const std::string& directory, bool is_v1, const text_reader& text_of) {
  const auto text = is_v1 ? text_of(directory + "/cpu.cfs_quota_us") + ' ' + text_of(directory + "/cpu.cfs_period_us")
                          : text_of(directory + "/cpu.max");
  const auto words = split(text, ' ');
  const auto quota = limit_in(words.front());
  const auto period = words.size() == 2 ? limit_in(words.back()) : std::nullopt;
  if (!quota || !period) return std::nullopt;
  return (*quota + *period - 1) / *period;
}

std::optional<std::uint64_t> memory_in(const std::string& directory, bool is_v1, const text_reader& text_of) {
  if (!is_v1) {
    // Above memory.high, the kernel stalls the process. It also derives the dirty page limits from the lower one.
    const auto hard = limit_in(text_of(directory + "/memory.max"));
    const auto high = limit_in(text_of(directory + "/memory.high"));
    return high ? std::min(*high, hard.value_or(*high)) : hard;
  }
  // The statistics also know the limits of groups above that a container can't see.
  constexpr std::string_view inherited = "\nhierarchical_memory_limit ";
  const auto statistics = '\n' + text_of(directory + "/memory.stat");
  const auto at = statistics.find(inherited);
  return limit_in(at == std::string::npos ? text_of(directory + "/memory.limit_in_bytes")
                                          : statistics.substr(at + inherited.size()));
}

}  // namespace

control_group_limits find_control_group_limits(const text_reader& text_of) {
  const auto groups = text_of("/proc/self/cgroup");
  const auto mounts = parse_mountinfo(text_of("/proc/self/mountinfo"));
  const auto lowest = [&](std::string_view controller, auto limit_of) {
    const auto own = membership_of(controller, groups);
    std::optional<std::uint64_t> least;
    for (const auto& directory : directories_of(controller, own, mounts)) {
      if (const auto limit = limit_of(directory, own.is_v1, text_of)) least = std::min(least.value_or(*limit), *limit);
    }
    return least;
  };
  return {lowest("cpu", cores_in), lowest("memory", memory_in)};
}

}  // namespace jackdaw::app
