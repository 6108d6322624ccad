// The log of a deleted topic that awaits its final upload is an orphan with a marker file.
#pragma once

#include <string>
#include <string_view>

#include "jackdaw/log/orphans.hpp"

namespace jackdaw::storage {

inline constexpr std::string_view deleted_log_reason = "deleted-topic";
inline constexpr const char* deleted_log_file = "/deleted-topic";

inline bool is_marked_deleted_log(log::disk& d, const std::string& path) { return d.exists(path + deleted_log_file); }

// An unused path for a marked log.
inline std::string deleted_log_path(log::disk& d, const std::string& log_directory, const log::topic_partition& name,
                                    timestamp_ms now) {
  for (;; ++now.value) {
    auto path = log_directory + '/' + log::orphan_directory_name(name, deleted_log_reason, now);
    if (!d.exists(path)) return path;
  }
}

}  // namespace jackdaw::storage
