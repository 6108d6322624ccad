// What a start finds in the data directories before it opens, or formats, any, compared with those that the node has
// had (known_directories.hpp).
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/log/disk.hpp"
#include "jackdaw/log/log_directory.hpp"
#include "known_directories.hpp"

namespace jackdaw::broker {

// The partition directory of the metadata log is that of this topic's only partition.
inline constexpr std::string_view metadata_topic = "__cluster_metadata";

struct surveyed_directory {
  std::string path;
  std::optional<log::meta_properties> meta{};  // nothing: it isn't formatted, or can't be read
  bool has_metadata_log = false;
  // A node has used it. A directory that `jackdaw storage format` made, and no node has used, is an operator's word
  // that it is new.
  bool is_used = false;
  // It was made for a metadata log, and its node ended before it had begun one.
  bool awaits_metadata_log = false;
  bool is_readable = true;  // it can be listed, or isn't there
  std::string partition{};  // the name of one of the partitions in it; empty: it has none
  // The path of the directory that had the metadata log when a broker used this one last; empty: not known.
  std::string metadata_path{};
  broker_epoch registered_as{};  // by its note (directory_note.hpp)

  bool is_empty() const noexcept { return !meta && is_readable; }
  bool is_new() const noexcept { return meta && !is_used; }
};

// log.dirs, and metadata.log.dir if it isn't one of them. A directory that can't be read is left to whoever opens it.
// errc::corrupt: a meta.properties that can't be understood, or none beside partitions. errc::invalid_argument: two
// directories with one id.
result<std::vector<surveyed_directory>> survey_directories(log::disk& d, const broker_config& config);

// The path of the directory that holds the metadata log, or will: where the log is, unless metadata.log.dir names
// another one. errc::invalid_argument, with a sentence that says how to go on, if there should be a metadata log and
// isn't.
result<std::string> find_metadata_directory(const std::vector<surveyed_directory>& all, const broker_config& config);

// Takes over in `known` which directories are there, and which are away or given up; new ones come when they are
// opened. Returns the paths where a disk isn't mounted, or may not be: there is an empty directory, or one that was
// given up and lies under the mount point. What is written there would be hidden later.
std::set<std::string> compare_directories(const std::vector<surveyed_directory>& all, known_directories& known);

// A node that starts with none of its disks mounted looks new, so it formats the mount points. This check keeps it from
// combining those directories with its real disks later. errc::invalid_argument if a directory was used with another
// metadata directory than `path`, which is one of `all`, and has taken the place of a directory that `path` lists.
result<void> check_same_history(log::disk& d, const std::vector<surveyed_directory>& all, const std::string& path);

// errc::invalid_argument if the directory with the metadata log, which is one of `all`, has the note of an earlier
// registration than another one: then `data-directories` in it is outdated, too.
result<void> check_metadata_directory(const std::vector<surveyed_directory>& all, const std::string& path);

// The paths of directories that have the note of an earlier registration than the last one that used them: their data
// was moved to another disk, which isn't mounted, or they were restored from a copy. In `known` they become `away`.
std::set<std::string> find_older_copies(const std::vector<surveyed_directory>& all, known_directories& known);

}  // namespace jackdaw::broker
