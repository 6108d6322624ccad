// What a broker writes into the file `.lock` of each of its data directories. It tells the next start whether the
// directory has everything that was written to it: a process that is killed leaves that to the operating system, which
// still has it as long as the machine runs and the file system stays mounted. Then such an end is as good as a clean
// shutdown when it comes to which replicas may be in sync (KIP-966). A copy that was made earlier names an earlier
// registration than the other directories, or than the cluster's state.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/log/disk.hpp"

namespace jackdaw::broker {

// Splits `key=value` at the first sign. A line without a sign has an empty key.
std::pair<std::string_view, std::string_view> key_and_value(std::string_view line);

// A process of the broker, as far as it wrote to the data directories.
struct broker_run {
  broker_epoch registered_as{};  // -1: never
  bool is_kept = false;          // it runs, or was killed, and nothing that it wrote was lost before
  bool operator==(const broker_run&) const = default;

  // The lines `registered.as` and `kept`. They are always as long, so that they can be written over.
  std::string encode() const;
  // Takes over one of these lines. False: it is another one.
  bool decode_line(std::string_view key, std::string_view value);
};

struct directory_note {
  broker_run last_run{};
  std::string mount{};           // log::disk::mount_id() of the directory; empty: not known
  std::string metadata_path{};   // of the directory with the metadata log; empty: not known
  bool has_end_offsets = false;  // the last process maintained `log-end-offsets`; 0.3.0 drops this line
  bool operator==(const directory_note&) const = default;
};

// As much as the file says; a release up to 99aace6 left it empty.
directory_note read_note(log::disk& d, const std::string& directory);
// Writes in place, beside the lock, and needs no room on the disk if only the run is another one. False: the note may
// be the old one, or empty. `durable`: it is on the disk then.
bool write_note(log::disk& d, const std::string& directory, const directory_note& note, bool durable);

}  // namespace jackdaw::broker
