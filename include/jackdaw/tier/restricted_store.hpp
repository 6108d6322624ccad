// An object store in which only some roots can be changed.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "jackdaw/tier/store_view.hpp"

namespace jackdaw::tier {

class restricted_store final : public store_view {
 public:
  restricted_store(object_store& store, std::vector<std::string> roots) : store_view(store), roots_(std::move(roots)) {}

  result<void> put(const std::string& key, std::uint64_t size_bytes, const object_source& source) override {
    return is_writable(key) ? inner().put(key, size_bytes, source) : rejected(key);
  }
  result<void> put_paced(const std::string& key, std::uint64_t size_bytes, const object_source& source,
                         const upload_pacer& pace) override {
    return is_writable(key) ? inner().put_paced(key, size_bytes, source, pace) : rejected(key);
  }
  result<void> remove(std::span<const std::string> keys) override {
    for (const auto& key : keys) {
      if (!is_writable(key)) return rejected(key);
    }
    return inner().remove(keys);
  }
  std::size_t removal_batch_size() const override { return inner().removal_batch_size(); }

 private:
  static result<void> rejected(const std::string& key) {
    return fail(errc::closed, "this cluster does not own the root of " + key);
  }
  bool is_writable(std::string_view key) const {
    return std::ranges::find(roots_, key.substr(0, key.find('/'))) != roots_.end();
  }

  std::vector<std::string> roots_;
};

}  // namespace jackdaw::tier
