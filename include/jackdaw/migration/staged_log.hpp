// The metadata log that an imported cluster starts with: one snapshot, and the manifest that describes its sources.
#pragma once

#include <cstdint>
#include <vector>

#include "jackdaw/base/bytes.hpp"
#include "jackdaw/base/initial_controllers.hpp"
#include "jackdaw/metadata/image.hpp"

namespace jackdaw::migration {

struct snapshot_chunk {
  std::vector<std::byte> content;
  bool is_last = false;
};

// Implemented by the broker, which knows the snapshot format.
class staged_log {
 public:
  virtual ~staged_log() = default;

  // Leaves an empty log without voters, with which a node can only join an existing quorum.
  virtual result<void> clear() = 0;
  // Replays `records`, writes the result and returns the snapshot's position. Fails if any record does not apply.
  virtual result<metadata::log_position> write_snapshot(const uuid& log_id,
                                                        const std::vector<initial_controller>& voters,
                                                        std::vector<metadata::record> records) = 0;
  virtual result<snapshot_chunk> read_snapshot(const metadata::log_position& at, std::uint64_t position,
                                               std::size_t max_bytes) = 0;
  // After the last chunk, the snapshot is verified and durable.
  virtual result<void> append_snapshot(const metadata::log_position& at, std::uint64_t position, bytes_view content,
                                       bool is_last) = 0;
  // Written last, so a log with a manifest is complete.
  virtual result<void> write_manifest(bytes_view manifest) = 0;
  // Empty if there is none.
  virtual result<std::vector<std::byte>> read_manifest() = 0;
};

// The ImportMetadata response payload of a node that has started normally on `log`.
result<std::vector<std::byte>> describe_completed_import(broker_id self, bool has_leader, staged_log& log);

}  // namespace jackdaw::migration
