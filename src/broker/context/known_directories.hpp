// The file `data-directories` beside the metadata log: every data directory that this node has had, by its id, and what
// has become of it. So a start compares ids, and needn't guess what a directory is that isn't there, or is empty.
//
//   in_use --not found at a start, or failed--> away --found again--> in_use
//   away --an operator formatted another one in its place--> given_up --found again all the same--> in_use
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "directory_note.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/log/disk.hpp"

namespace jackdaw::broker {

enum class directory_state : std::uint8_t { in_use, away, given_up };

struct known_directory {
  uuid id;
  std::string path{};  // where it was found last; empty: not known
  directory_state state = directory_state::in_use;
  std::optional<broker_epoch> left{};  // of the last run that used the directory, if a later one didn't
  bool operator==(const known_directory&) const = default;

  // The directory is away; `last` is the node's last run.
  void leave(broker_epoch last) {
    state = directory_state::away;
    if (!left) left = last;
  }
};

struct known_directories {
  std::string cluster_id{};  // for whoever has lost a meta.properties
  std::vector<known_directory> all{};
  bool has_log = false;  // there was a metadata log in its directory
  // An operator has formatted the metadata log's directory, which holds partitions, too: if the node had no other one,
  // its logs are lost for good.
  bool is_formatted = false;
  // The broker hasn't been registered since a directory went that was in use.
  bool lacks_more = false;
  broker_epoch last_run{};  // the last registration
  bool operator==(const known_directories&) const = default;

  const known_directory* find(const uuid& id) const noexcept;
  bool has(directory_state state) const noexcept;

  std::string encode() const;
  static result<known_directories> decode(std::string_view text);
};

// What earlier runs have left in the metadata log's directory, in the form of this release or of 99aace6. May wait for
// the disk. errc::corrupt: the file is damaged.
result<known_directories> load_known_directories(log::disk& d, const std::string& metadata_directory);
// Replaces the file, which is on the disk afterwards.
result<void> store_known_directories(log::disk& d, const std::string& metadata_directory, const known_directories& all);
// Changes `last_run` in place, which a full disk allows, and waits for no disk.
result<void> store_run(log::disk& d, const std::string& metadata_directory, broker_epoch last);
// What release 99aace6 looks for, should the node go back to it: which data directories there were, and that `log_dirs`
// were in use. Without these files it would format the mount point of a disk that is missing.
void write_older_notes(log::disk& d, const std::string& metadata_directory, const known_directories& known,
                       const std::vector<std::string>& log_dirs);

// Whether that release has used this data directory since.
bool was_used_by_99aace6(log::disk& d, const std::string& directory);

}  // namespace jackdaw::broker
