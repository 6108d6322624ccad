// A view of an object store in which one root's checkpoints stay readable, even if a running cluster deletes them.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "jackdaw/restore/snapshots.hpp"
#include "jackdaw/tier/store_view.hpp"

namespace jackdaw::restore {

class pinned_checkpoints final : public tier::store_view {
 public:
  pinned_checkpoints(tier::object_store& store, std::string root) : store_view(store), root_(std::move(root)) {}

  // Lists the checkpoints, and copies them and their snapshots to memory, up to `max_bytes` or the first store error.
  // Call it once, before any other thread uses the view.
  result<void> pin(std::uint64_t max_bytes = std::uint64_t{256} << 20);
  // Newest first. list() shows the store's current objects instead.
  const std::vector<stored_checkpoint>& pinned() const noexcept { return pinned_; }
  // Whether a checkpoint was uploaded or deleted since pin(). If so, objects that these need can be deleted too.
  result<bool> have_changed();

  result<void> get(const std::string& key, std::uint64_t position, std::uint64_t size_bytes,
                   const tier::object_sink& sink) override;

 private:
  std::string root_;
  std::vector<stored_checkpoint> pinned_;
  std::map<std::string, std::vector<std::byte>> contents_;
};

}  // namespace jackdaw::restore
