// The limits of processor time and memory that control groups set for this process: cgroup v1 and v2, in a container
// with or without a namespace for them, and in systemd's slices. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

namespace jackdaw::app {

// The lowest of the process's own group and of those above it. Nothing: no limit.
struct control_group_limits {
  std::optional<std::size_t> cores;  // the quota, rounded up
  std::optional<std::uint64_t> memory_bytes;
};

// `text_of` gives a file's content by its path, or an empty text.
control_group_limits find_control_group_limits(const std::function<std::string(const std::string&)>& text_of);

}  // namespace jackdaw::app
