// Lists of brokers, as partitions have them.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "jackdaw/base/ids.hpp"

namespace jackdaw::admin {

using broker_ids = std::vector<broker_id>;

inline bool contains(const broker_ids& all, broker_id one) {
  return std::find(all.begin(), all.end(), one) != all.end();
}

// As a table has them in a cell.
inline std::vector<std::int64_t> numbers(const broker_ids& ids) {
  std::vector<std::int64_t> out;
  out.reserve(ids.size());
  for (const broker_id id : ids) out.push_back(id.value());
  return out;
}

}  // namespace jackdaw::admin
