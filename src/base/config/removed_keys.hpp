// Broker settings that an earlier release had. Ignoring one would silently change the node's behavior.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace jackdaw {

// Each key with its replacement.
inline constexpr std::pair<std::string_view, std::string_view> removed_keys[] = {
    {"jackdaw.config.accept.changes", "Delete it. If the settings need a review, startup fails and explains the step"},
    {"jackdaw.memory.shard.bytes", "Set jackdaw.memory.requests.bytes instead, which is the limit for the whole node"}};

// The error message for a removed key. Empty for any other key.
inline std::optional<std::string> removed_key_error(std::string_view key) {
  for (const auto& [name, replacement] : removed_keys) {
    if (name == key) return "Setting was removed: " + std::string(name) + ". " + std::string(replacement);
  }
  return std::nullopt;
}

}  // namespace jackdaw
