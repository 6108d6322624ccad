// The journal files that earlier runs have left in a log directory. Each log replays its entries when it is opened.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/base/guarded.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/log/disk.hpp"
#include "jackdaw/log/journal_format.hpp"

namespace jackdaw::log {

// Thread-safe. Every call but end_of() and release() can wait for the disk.
class recovered_journal {
 public:
  recovered_journal(disk& d, std::string directory) : disk_(d), directory_(std::move(directory)) {}

  // Reads the files, before any other call. After a clean shutdown, only those that it has kept count: others are from
  // before a rollback or a restore.
  result<void> load(bool was_clean);
  // The files that have lost entries.
  const std::vector<std::string>& corrupt_files() const noexcept { return corrupt_files_; }

  // The end of the log's last entry, or no_offset.
  offset end_of(journal_id log) const;
  // Passes the log's entries that end above `after` to `visit`, by rising offset, until it returns false.
  using visitor = std::function<result<bool>(const journal_entry&)>;
  result<void> for_each(journal_id log, offset after, const visitor& visit) const;
  // The log has synced all that it has replayed.
  void release(journal_id log);

  // Deletes each file that no log in a subdirectory needs. Only one thread at a time may call it.
  void remove_if_unused();
  // For a clean shutdown: deletes this run's files too, and keeps those that a log in an orphaned directory still
  // needs.
  result<void> close();

 private:
  struct location {
    offset end;
    std::uint32_t file = 0;
    std::uint32_t position = 0;
  };
  result<void> load_file(const std::string& name, std::uint32_t salt);
  result<void> forget_missing_logs();

  disk& disk_;
  const std::string directory_;
  std::vector<std::string> files_;  // names
  std::vector<bool> is_removed_;    // as many
  std::vector<std::string> corrupt_files_;
  guarded<std::map<journal_id, std::vector<location>>> entries_;
  // The paths of the ID files of the logs that had entries at the last check.
  std::optional<std::vector<std::string>> users_;
};

}  // namespace jackdaw::log
