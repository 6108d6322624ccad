#include "jackdaw/admin/open_transactions.hpp"

#include <algorithm>

namespace jackdaw::admin {

bool coordinated_transaction::has(const std::string& topic, partition_id partition) const {
  const auto at = partitions.find(topic);
  return at != partitions.end() && std::binary_search(at->second.begin(), at->second.end(), partition);
}

std::optional<std::int64_t> coordinated_transaction::times_out_ms() const {
  return state == "Ongoing" && started_ms >= 0 ? std::optional(started_ms + timeout_ms) : std::nullopt;
}

bool is_hanging(const open_transaction& open, const coordinated_transaction* known) {
  return known == nullptr || known->producer != open.producer || !known->is_open() ||
         !known->has(open.topic, open.partition);
}

}  // namespace jackdaw::admin
