// The file `data-directories` in the metadata directory: every data directory that this node has had, by its ID, and
// its state. Startup compares IDs, so it need not guess what an empty or missing directory is.
//
//   in_use --missing at startup, or failed--> away --found again--> in_use
//   away --an operator formatted a replacement--> given_up --found again at another path--> in_use
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/log/disk.hpp"

namespace jackdaw::storage {

enum class directory_state : std::uint8_t { in_use, away, given_up };

struct listed_directory {
  uuid id;
  std::string path{};  // where it was found last; empty if unknown
  directory_state state = directory_state::in_use;
  std::optional<broker_epoch> left_in{};  // the last registration that used the directory, if a later one did not
  bool operator==(const listed_directory&) const = default;

  void mark_away(broker_epoch registration) {
    state = directory_state::away;
    if (!left_in) left_in = registration;
  }
};

struct directory_list {
  std::string cluster_id{};  // for an operator who has lost a meta.properties
  std::vector<listed_directory> entries{};
  bool has_metadata_log = false;
  // An operator has formatted the metadata directory, which also holds partitions. If the node had no other directory,
  // its logs are permanently lost.
  bool is_formatted = false;
  bool is_incomplete = false;        // the file was lost, and a directory has been offline at every startup since
  bool has_unreported_loss = false;  // a directory has gone missing since the last registration
  broker_epoch registration{};       // the last one that all lock files have
  bool operator==(const directory_list&) const = default;

  const listed_directory* find(const uuid& id) const noexcept;
  // The directory that is in use at this path has failed.
  void mark_failed(std::string_view path);

  std::string encode() const;
  static result<directory_list> decode(std::string_view text);
};

// Empty if the directory has no such file. errc::corrupt if it is invalid.
result<std::optional<directory_list>> read_directory_list(log::disk& d, const std::string& directory);

}  // namespace jackdaw::storage
