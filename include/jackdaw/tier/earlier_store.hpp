// A read-only view of an object store, whose listings omit the objects that were written at or after a given time.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "jackdaw/tier/object_store.hpp"

namespace jackdaw::tier {

class earlier_store final : public object_store {
 public:
  // `before` is a time of the store's clock.
  earlier_store(object_store& store, timestamp_ms before) : store_(store), before_(before) {}

  result<object_page> list(const std::string& prefix, const std::string& after) override {
    for (auto last = after;;) {
      auto page = store_.list(prefix, last);
      if (!page) return page;
      for (const auto& object : page->objects) {
        if (object.modified.value < 0)
          return fail(errc::unsupported, "the store reports no modification time for " + object.key);
      }
      if (page->has_more) last = page->objects.back().key;
      // S3 and Azure truncate the times to seconds, so an object from the same second can be a later one.
      const bool is_truncated =
          std::ranges::all_of(page->objects, [](const auto& o) { return o.modified.value % 1000 == 0; });
      const timestamp_ms limit{before_.value - (is_truncated ? before_.value % 1000 : 0)};
      std::erase_if(page->objects, [limit](const object_info& object) { return object.modified >= limit; });
      if (!page->objects.empty() || !page->has_more) return page;
    }
  }
  result<void> get(const std::string& key, std::uint64_t position, std::uint64_t size_bytes,
                   const object_sink& sink) override {
    return store_.get(key, position, size_bytes, sink);
  }
  result<void> put(const std::string&, std::uint64_t, const object_source&) override { return read_only(); }
  result<void> remove(std::span<const std::string>) override { return read_only(); }
  bool can_start_after_key() const override { return store_.can_start_after_key(); }
  result<std::vector<std::string>> directories(const std::string& prefix) override {
    return store_.directories(prefix);
  }
  void shut_down() override { store_.shut_down(); }
  std::string url() const override { return store_.url(); }

 private:
  static result<void> read_only() { return fail(errc::unsupported, "an earlier state of the store is read-only"); }

  object_store& store_;
  timestamp_ms before_;
};

}  // namespace jackdaw::tier
