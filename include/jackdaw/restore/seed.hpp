// A seed is the initial metadata of a restored cluster. The CLI stores it in the bucket under a new cluster ID, and the
// first quorum leader with that ID appends it to the metadata log.
//
// Nodes and data directories already reject another cluster ID. So a restored cluster cannot include a node that missed
// the restore, overwrite existing data, or connect to the original.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/metadata/image.hpp"
#include "jackdaw/tier/object_store.hpp"

namespace jackdaw::restore {

// A UUID that starts with "restored_". Only that prefix is tested, so that a mistyped ID starts no empty cluster.
std::string make_cluster_id(const uuid& random);
bool is_restored_cluster_id(std::string_view cluster_id);

// The records of each metadata log entry. Only the last entry sets the cluster ID, which completes the restore.
struct seed {
  std::vector<std::vector<metadata::record>> entries;

  // The entry that follows those in `committed`, so that a new leader can continue.
  result<std::vector<metadata::record>> next_entry(const metadata::image& committed) const;
  bool has_acls() const;
};

// `records` rebuild a state from the empty one. They include cluster_created, whose ID is replaced.
seed make_seed(std::span<const metadata::record> records, const std::string& cluster_id);

result<void> store_seed(tier::object_store& store, const std::string& cluster_id, const seed& initial);
// errc::already_exists if a cluster has run with this ID: starting again would silently discard its history.
result<seed> load_seed(tier::object_store& store, const std::string& cluster_id);

}  // namespace jackdaw::restore
