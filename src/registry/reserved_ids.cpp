#include "reserved_ids.hpp"

#include <algorithm>
#include <limits>

#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/registry/mirroring.hpp"

namespace jackdaw::registry {
namespace {

constexpr std::int32_t reserved_ids_min = 1'000'000;

std::int32_t reserved_id_count(const inquiry& q, std::int32_t after_id) {
  // It differs by cluster: otherwise, two clusters that have copied the same schemas would continue at the same ID.
  const auto spread = static_cast<std::int32_t>(crc32c(as_bytes(q.options.cluster_id)) % (4 * reserved_ids_min));
  // Two clusters that copy from each other reserve IDs in turn, so each reservation takes only a share of the rest.
  return std::min(reserved_ids_min + spread, (std::numeric_limits<std::int32_t>::max() - after_id) / 256);
}

}  // namespace

std::optional<std::int32_t> reservation_after(const inquiry& q, std::int32_t last_id, std::int32_t mirrored_id) {
  const auto count = reserved_id_count(q, mirrored_id);
  if (last_id >= mirrored_id + count / 2) return std::nullopt;
  return mirrored_id + count;
}

std::int32_t last_unavailable_id(const inquiry& q, std::int32_t last_id) {
  if (last_id >= reserved_ids_min || !q.is_set(linked_parameter)) return last_id;
  return last_id + reserved_id_count(q, last_id);
}

}  // namespace jackdaw::registry
