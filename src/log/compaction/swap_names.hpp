// How files are called while a compacted segment takes the place of others: Kafka's names.
#pragma once

#include <string>

#include "jackdaw/log/disk.hpp"
#include "jackdaw/log/removals.hpp"

namespace jackdaw::log {

inline constexpr const char* cleaned_suffix = ".cleaned";  // being written
inline constexpr const char* swap_suffix = ".swap";        // whole, and to be put in the place of others
inline constexpr const char* put_away_suffix = ".deleted";
inline constexpr const char* segment_suffixes[] = {".log", ".index", ".timeindex", ".txncrc", ".txnindex"};

// Kafka and release 0.2.0 compact without updating the removal checkpoint. With this name, they delete it when they
// open the log, as an unfinished segment. The offset is above every segment, so it does not undo a swap.
inline std::string removal_checkpoint_file() {
  return "09223372036854775807." + std::string(removal_checkpoint_name) + cleaned_suffix;
}

// May be called again after a failure: it is fine if `to` is there already. errc::not_found if neither file is there.
result<void> move_once(disk& d, const std::string& from, const std::string& to);
// Fine if there is no such file.
result<void> move_if_there(disk& d, const std::string& from, const std::string& to);

}  // namespace jackdaw::log
