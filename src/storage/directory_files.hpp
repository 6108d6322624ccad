// The two files that record a registration: `.lock` in each data directory, and the directory list. A stale copy of a
// directory has an earlier registration than the other directories, or than the cluster metadata.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "directory_list.hpp"

namespace jackdaw::storage {

inline constexpr const char* directory_list_name = "/data-directories";
inline constexpr std::string_view directory_list_header = "version=0\n";

// Splits `key=value` at the first equals sign. A line without one has an empty key.
std::pair<std::string_view, std::string_view> key_and_value(std::string_view line);
// The length of these lines is constant, so that they can be overwritten in place.
std::string encode_registration(broker_epoch epoch);
broker_epoch decode_broker_epoch(std::string_view value);

struct lock_file {
  broker_epoch registration{};  // of the last process that used the directory; -1 if none
  std::string metadata_path{};  // of that process's metadata directory; empty if unknown

  std::string encode() const;
  static lock_file decode(std::string_view text);
};
// Empty if the file is missing: an operator removes it to accept a stale directory. Only an I/O error is an error.
result<std::string> read_lock_text(log::disk& d, const std::string& directory);
// Writes in place, so it needs no disk space if only the epoch changes. After a failure the file is unchanged or empty.
bool write_lock_text(log::disk& d, const std::string& directory, const std::string& text, bool is_durable);

// Writes the directory list only when it has changed, because a node must start on a full disk.
class directory_list_file {
 public:
  // `stored` is the file's content.
  directory_list_file(log::disk& d, const std::string& directory, const std::optional<directory_list>& stored);

  // True if the file durably has this list.
  bool store(const directory_list& list);
  // Changes the registration of the stored `list`, and of the file in place and without a sync.
  void store_registration(directory_list& list, broker_epoch epoch);

 private:
  log::disk& disk_;
  std::string path_;
  std::string stored_;
};

}  // namespace jackdaw::storage
