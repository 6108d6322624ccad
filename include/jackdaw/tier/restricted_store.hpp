// An object store in which only some roots can be changed.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "jackdaw/tier/ownership.hpp"
#include "jackdaw/tier/store_view.hpp"

namespace jackdaw::tier {

class restricted_store final : public store_view {
 public:
  // `unclaimed` are further roots in which objects can be deleted, unless a cluster has a claim there (errc::fenced).
  restricted_store(object_store& store, std::vector<std::string> roots, std::vector<std::string> unclaimed = {})
      : store_view(store), roots_(std::move(roots)), unclaimed_(std::move(unclaimed)) {}

  result<void> put(const std::string& key, std::uint64_t size_bytes, const object_source& source) override {
    return is_writable(key) ? inner().put(key, size_bytes, source) : rejected(key);
  }
  result<void> put_paced(const std::string& key, std::uint64_t size_bytes, const object_source& source,
                         const upload_pacer& pace) override {
    return is_writable(key) ? inner().put_paced(key, size_bytes, source, pace) : rejected(key);
  }
  result<void> remove(std::span<const std::string> keys) override {
    for (const auto& key : keys) {
      if (is_writable(key)) continue;
      if (auto permitted = add_unclaimed_root(key); !permitted) return permitted;
    }
    return inner().remove(keys);
  }
  std::size_t removal_batch_size() const override { return inner().removal_batch_size(); }

 private:
  static result<void> rejected(const std::string& key) {
    return fail(errc::closed, "this cluster does not own the root of " + key);
  }
  result<void> add_unclaimed_root(const std::string& key) {
    const auto root = key.substr(0, key.find('/'));
    if (std::ranges::count(unclaimed_, root) == 0) return rejected(key);
    const auto is_claimed = has_claims(inner(), root);
    if (!is_claimed) return is_claimed.error();
    if (*is_claimed) {
      return fail(errc::fenced, "another cluster has claimed the inherited root " + root +
                                    ", so nothing is deleted there. To take it over, raise the feature level: jackdaw "
                                    "cluster features jackdaw.metadata.version=4");
    }
    roots_.push_back(root);
    return {};
  }
  bool is_writable(std::string_view key) const {
    return std::ranges::find(roots_, key.substr(0, key.find('/'))) != roots_.end();
  }

  std::vector<std::string> roots_;
  std::vector<std::string> unclaimed_;
};

}  // namespace jackdaw::tier
