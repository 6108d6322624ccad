// A node's part in `jackdaw quorum recover`. src/raft/recovery.cpp has the rules for the log itself.
#pragma once

#include <optional>
#include <vector>

#include "jackdaw/metadata/image.hpp"
#include "jackdaw/raft/types.hpp"
#include "quorum/raft_snapshot.hpp"

namespace jackdaw::broker {

class cluster_member;

// Shard 0's thread only. errc::busy: the operation can be retried.
class quorum_recovery {
 public:
  // The member's log must be open.
  explicit quorum_recovery(cluster_member& member) : member_(member) {}

  const uuid& directory_id() const;
  // The image at the end of the log. A recovery commits all entries.
  result<metadata::image_ptr> latest_image() const;
  // Moves aside a log in which no broker has ever registered, such as the one that controllers bootstrap after all of
  // them lost their disks. The node then waits for the leader of `new_log`.
  result<void> quarantine_unused_log(const uuid& new_log);
  // The committed offsets and transactions after entry `last`, as a metadata payload. Fails on a partial copy.
  result<std::vector<std::byte>> read_offsets(raft_index last) const;
  // Starts a new quorum from this node's log. `running` lists the incarnations of the reachable nodes. `offsets` is
  // another node's read_offsets(), which a partial copy requires and a full copy rejects.
  result<void> recover(raft::voter_set voters, raft_term highest_term, const std::vector<uuid>& running,
                       std::optional<bytes_view> offsets);
  // On a new active controller: skips the leader epochs and producer IDs that lost metadata may have assigned, and
  // so fences all transactional producers, unless an earlier controller has done so.
  void skip_lost_ids();

 private:
  // Sets only the image and the parts. `last` must not be before the last applied entry.
  result<loaded_snapshot> state_after(raft_index last) const;
  result<void> replace_log(const uuid& new_log);
  result<void> replace_partial_copy(const raft::voter_set& voters, raft_term highest_term, bytes_view offsets);

  cluster_member& member_;
};

}  // namespace jackdaw::broker
