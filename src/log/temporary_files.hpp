// Distinguishes the node's temporary files in a data directory from users' files, which are never deleted.
#pragma once

#include <algorithm>
#include <string_view>

namespace jackdaw::log {

inline bool is_own_temporary_file(std::string_view name) {
  constexpr std::string_view own[] = {"meta.properties",
                                      "recovery-point-offset-checkpoint",
                                      "log-start-offset-checkpoint",
                                      "replication-offset-checkpoint",
                                      "cleaner-offset-checkpoint",
                                      ".kafka_cleanshutdown",
                                      "data-directories",
                                      "disk-identity",
                                      "initial-controllers",
                                      "initial-users",
                                      "tls-restrictions",
                                      "write-check"};
  if (!name.ends_with(".tmp")) return false;
  name = name.substr(0, name.rfind(name.ends_with("-checkpoint-topics.tmp") ? '-' : '.'));
  return std::ranges::count(own, name) > 0;
}

}  // namespace jackdaw::log
