// Whether the directories have everything that the last run wrote. Pure. It is decided when they are locked, because a
// process that is shutting down writes its markers last, and because a directory can fail while it is opened.
#pragma once

#include <span>
#include <string>

#include "directory_list.hpp"
#include "jackdaw/storage/node_history.hpp"

namespace jackdaw::storage {

// One of log.dirs.
struct opened_directory {
  std::string path;
  bool is_online = false;  // otherwise the rest is unknown
  uuid id{};
  broker_epoch clean_shutdown{};  // in its marker; -1 without one
  broker_epoch registration{};    // in its lock file
  bool has_logs = false;
};

// Whether `now` lacks a directory that `before` used, or whose loss `before` had not reported.
bool has_unreported_loss(const directory_list& before, const directory_list& now);

// The `planned` list, with the directories that have failed to open and those that are used for the first time.
directory_list complete_list(const directory_list& before, directory_list planned,
                             std::span<const opened_directory> opened, const listed_directory& metadata);

node_history decide_history(const directory_list& before, const directory_list& now,
                            std::span<const opened_directory> opened);

}  // namespace jackdaw::storage
