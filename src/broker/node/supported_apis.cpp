#include "supported_apis.hpp"

#include <algorithm>
#include <array>

#include "entry/api_index.hpp"
#include "features.hpp"
#include "handlers/api_table.hpp"
#include "jackdaw/base/assert.hpp"

namespace jackdaw::broker {
namespace {

struct merged_apis {
  std::vector<api_entry> sorted;
  std::array<const api_entry*, api_index_count> by_index{};

  merged_apis() : sorted(core_apis().begin(), core_apis().end()) {
    for (const auto* feature : linked_features())
      sorted.insert(sorted.end(), feature->apis.begin(), feature->apis.end());
    std::ranges::sort(sorted, {}, &api_entry::key);
    for (const auto& entry : sorted) {
      const auto index = api_index_of(entry.key);
      JD_ASSERT(index < api_index_count && by_index[index] == nullptr, static_cast<std::int16_t>(entry.key));
      by_index[index] = &entry;
    }
  }

  // Never destroyed, because a thread may still handle a request while the process exits.
  static const merged_apis& instance() {
    static const auto* const all = new merged_apis;
    return *all;
  }
};

}  // namespace

const std::vector<api_entry>& answered_apis() noexcept { return merged_apis::instance().sorted; }

const api_entry* find_answered_api(std::int16_t key) noexcept {
  const auto index = api_index_of(static_cast<protocol::api_key>(key));
  return index < api_index_count ? merged_apis::instance().by_index[index] : nullptr;
}

}  // namespace jackdaw::broker
