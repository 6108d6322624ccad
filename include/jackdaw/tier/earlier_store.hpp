// A read-only view of an object store, whose listings omit the objects that were written at or after a given time.
#pragma once

#include <algorithm>
#include <string>

#include "jackdaw/tier/store_view.hpp"

namespace jackdaw::tier {

class earlier_store final : public store_view {
 public:
  // `before` is a time of the store's clock.
  earlier_store(object_store& store, timestamp_ms before) : store_view(store), before_(before) {}

  result<object_page> list(const std::string& prefix, const std::string& after) override {
    for (auto last = after;;) {
      auto page = inner().list(prefix, last);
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

 private:
  timestamp_ms before_;
};

}  // namespace jackdaw::tier
