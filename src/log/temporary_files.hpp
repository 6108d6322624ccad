// Distinguishes the node's temporary files in a data directory from users' files, which are never deleted.
#pragma once

#include <algorithm>
#include <string_view>

namespace jackdaw::log {

inline bool is_own_temporary_file(std::string_view name) {
  constexpr std::string_view own[] = {"meta.properties",  "-offset-checkpoint",  ".kafka_cleanshutdown",
                                      "data-directories", "initial-controllers", "initial-users",
                                      "write-check",      "replicas-in-",        "registered-broker"};
  return name.ends_with(".tmp") &&
         std::ranges::any_of(own, [name](std::string_view part) { return name.find(part) != std::string_view::npos; });
}

}  // namespace jackdaw::log
