// What a broker writes into the file `.lock` of each of its data directories. A stale copy of a directory has an
// earlier registration than the other directories, or than the cluster metadata.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/log/disk.hpp"

namespace jackdaw::broker {

// Splits `key=value` at the first sign. A line without a sign has an empty key.
std::pair<std::string_view, std::string_view> key_and_value(std::string_view line);

// The lines `registered.as` and `kept`. Their length is constant, so that they can be overwritten in place.
std::string encode_registration(broker_epoch epoch);
broker_epoch decode_broker_epoch(std::string_view value);

struct directory_note {
  broker_epoch registered_as{};  // of the last process that used the directory; -1: never
  std::string metadata_path{};   // of the directory with the metadata log; empty: not known
  bool is_outdated = false;      // it has lines that let release 0.4.0 trust the directory after a kill
  bool operator==(const directory_note&) const = default;
};

// As much as the file says; a release up to 99aace6 left it empty.
directory_note read_note(log::disk& d, const std::string& directory);
// Writes in place, beside the lock, and needs no disk space if only the epoch changes. False: the note may be the old
// one, or empty. `durable`: it is on the disk then.
bool write_note(log::disk& d, const std::string& directory, const directory_note& note, bool durable);

}  // namespace jackdaw::broker
