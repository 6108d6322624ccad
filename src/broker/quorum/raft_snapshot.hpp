// Snapshots of the cluster state: files `<entries>-<term>.checkpoint` in the metadata log's directory, named as
// Kafka names them, holding record batches. docs/development/formats/metadata.md tells the bytes.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/base/result.hpp"
#include "jackdaw/log/disk.hpp"
#include "jackdaw/metadata/image.hpp"
#include "jackdaw/raft/types.hpp"
#include "state_parts.hpp"

namespace jackdaw::broker {

struct loaded_snapshot {
  raft::snapshot_info info;
  metadata::image_ptr image;
  state_parts parts;
  std::uint64_t size_bytes = 0;  // of the file; 0: there is none
};

// Durable when it returns the file's size in bytes; a crash on the way leaves no snapshot. Any thread.
result<std::uint64_t> write_snapshot(log::disk& d, const std::string& directory, const metadata::image& image,
                                     const state_parts& parts, const raft::snapshot_info& info);
// Nothing when there is none; errc::corrupt when the newest one is damaged.
result<std::optional<loaded_snapshot>> load_newest_snapshot(log::disk& d, const std::string& directory);
// Removes the snapshots before `newest`, but for those in `kept`, and pieces that were received of them. Any thread.
result<void> remove_old_snapshots(log::disk& d, const std::string& directory, const raft::log_position& newest,
                                  const std::vector<raft::log_position>& kept);

// A piece of a snapshot's file.
struct snapshot_bytes {
  std::vector<std::byte> bytes;
  bool is_last = false;
};
// At most `bytes_max` bytes from `at_byte` on. errc::not_found: that snapshot is not there any more. Any thread.
result<snapshot_bytes> read_snapshot_bytes(log::disk& d, const std::string& directory, const raft::log_position& which,
                                           std::uint64_t at_byte, std::size_t bytes_max);
// Keeps a piece of another node's snapshot, under a name that isn't a snapshot's; at byte 0 the file starts anew.
result<void> keep_snapshot_bytes(log::disk& d, const std::string& directory, const raft::log_position& which,
                                 std::uint64_t at_byte, bytes_view bytes);
// Removes the pieces of all unfinished transfers.
result<void> remove_partial_snapshots(log::disk& d, const std::string& directory);
// All pieces are there: durable under the snapshot's name when this returns. errc::corrupt: the file isn't a whole
// snapshot.
result<loaded_snapshot> finish_snapshot(log::disk& d, const std::string& directory, const raft::log_position& which);

}  // namespace jackdaw::broker
