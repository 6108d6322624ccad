// File operations that the conversion, the switch and the removal of backups share.
#pragma once

#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/log/disk.hpp"

namespace jackdaw::migration::switching {

// Kafka fails on a subdirectory that is not named like a partition, but skips every partition of this topic. Jackdaw
// skips it because of the leading zero. A -stray suffix would invite cleanup scripts, and early KRaft releases reject
// it.
inline constexpr const char* migration_name = "__cluster_metadata-099";
inline constexpr const char* backup_prefix = "backup-";

// These names are relative to a data directory.
inline std::string in_migration(const std::string& name) { return std::string(migration_name) + '/' + name; }
inline std::string conversion_name() { return in_migration("conversion"); }
inline std::string journal_name(const std::string& backup) { return in_migration(backup + "/journal"); }

// Sorted by name. A missing directory is empty.
result<std::vector<log::directory_entry>> list_sorted(log::disk& d, const std::string& directory);

result<void> write_unsynced(log::disk& d, const std::string& path, std::span<const bytes_view> pieces);
result<void> write_unsynced(log::disk& d, const std::string& path, std::string_view text);

struct path_set {
  std::vector<std::string> files{};
  std::set<std::string> directories{};

  result<void> add_tree(log::disk& d, const std::string& root);
  // Concurrently, so that the syncs share the file system's commits.
  result<void> sync(log::disk& d) const;
};

// Prefixes a line with the CRC-32C of `text`.
std::string with_checksum(std::string_view text);
result<std::string_view> verify_checksum(std::string_view text);

// "WHAT: CAUSE. Free disk space, then NEXT_STEP"
error with_next_step(const error& cause, std::string_view what, std::string_view next_step);

}  // namespace jackdaw::migration::switching
