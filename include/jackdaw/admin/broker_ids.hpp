// Lists of brokers, as partitions have them.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "jackdaw/base/ids.hpp"

namespace jackdaw::admin {

using broker_ids = std::vector<broker_id>;

inline bool contains(const broker_ids& all, broker_id one) {
  return std::find(all.begin(), all.end(), one) != all.end();
}

// "broker 1", "brokers 1, 2 and 3"
inline std::string name_brokers(const broker_ids& all) {
  std::string text = all.size() == 1 ? "broker " : "brokers ";
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (i != 0) text += i + 1 == all.size() ? " and " : ", ";
    text += std::to_string(all[i].value());
  }
  return text;
}

// As a table has them in a cell.
inline std::vector<std::int64_t> numbers(const broker_ids& ids) {
  std::vector<std::int64_t> out;
  out.reserve(ids.size());
  for (const broker_id id : ids) out.push_back(id.value());
  return out;
}

}  // namespace jackdaw::admin
