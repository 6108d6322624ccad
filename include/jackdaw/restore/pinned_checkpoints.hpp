// A read-only view of an object store, in which one root's checkpoints stay as they were.
//
// A checkpoint is complete only relative to a survey that began after its uploads. During a long survey, a running
// cluster replaces all such checkpoints with newer ones, so a restore must read them first.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/tier/object_store.hpp"

namespace jackdaw::restore {

class pinned_checkpoints final : public tier::object_store {
 public:
  explicit pinned_checkpoints(tier::object_store& store) : store_(store) {}

  // Lists the root's metadata, and copies its checkpoints and their snapshots to memory. Call it once, before any other
  // thread uses the view.
  result<void> pin(const std::string& root);

  result<tier::object_page> list(const std::string& prefix, const std::string& after) override;
  result<void> get(const std::string& key, std::uint64_t position, std::uint64_t size_bytes,
                   const tier::object_sink& sink) override;
  result<void> put(const std::string&, std::uint64_t, const tier::object_source&) override { return read_only(); }
  result<void> remove(std::span<const std::string>) override { return read_only(); }
  bool can_start_after_key() const override { return store_.can_start_after_key(); }
  result<std::vector<std::string>> directories(const std::string& prefix) override {
    return store_.directories(prefix);
  }
  void shut_down() override { store_.shut_down(); }
  std::string url() const override { return store_.url(); }

 private:
  static result<void> read_only() { return fail(errc::unsupported, "pinned checkpoints are read-only"); }

  tier::object_store& store_;
  std::optional<std::string> prefix_;
  std::vector<tier::object_info> listed_;
  std::map<std::string, std::vector<std::byte>> contents_;
};

}  // namespace jackdaw::restore
