// A view of an object store that retains one root's checkpoints, even if a running cluster deletes them.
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

  // Copies the current checkpoints and their snapshots to memory, up to `max_bytes`. Call it once, before any other
  // thread uses the view.
  result<void> pin(std::uint64_t max_bytes = std::uint64_t{256} << 20);
  // Those that pin() listed and the current ones, newest first.
  result<std::vector<stored_checkpoint>> all();

  result<void> get(const std::string& key, std::uint64_t position, std::uint64_t size_bytes,
                   const tier::object_sink& sink) override;

 private:
  std::string root_;
  std::vector<stored_checkpoint> pinned_;
  std::map<std::string, std::vector<std::byte>> contents_;
};

}  // namespace jackdaw::restore
