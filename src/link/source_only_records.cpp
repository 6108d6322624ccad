#include "jackdaw/link/source_only_records.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace jackdaw::link {
namespace {

// Keeps an entry below the length at which the report shortens it.
constexpr std::size_t ranges_per_entry = 10;

// Empty if the offsets can be compared.
std::string_view why_not_comparable(const promoted_partition& p) {
  if (p.source.end == no_offset) return "the source did not return its end offsets";
  if (p.copied_end == no_offset) return "the offset at which the copy ended is unknown";
  return p.source.end < p.copied_end ? "the source has lost records, and can reuse their offsets" : "";
}

}  // namespace

offset end_at_promotion(const metadata::mirror_topic& mirror, partition_id partition) {
  if (mirror.checkpoints.empty()) return no_offset;
  if (partition.value() >= std::ssize(mirror.checkpoints)) return offset{0};  // it was added later
  const auto stored = mirror.checkpoint_of(partition);
  return stored.at >= timestamp_ms{0} ? stored.end : no_offset;
}

omission not_compared(std::string_view topic, std::string_view cause) {
  return {omission_kind::unchecked, std::string(topic),
          fmt::format("whether records exist only at the source ({})", cause)};
}

std::vector<omission> source_only_records(std::string_view topic, std::span<const promoted_partition> partitions) {
  std::vector<omission> out;
  std::vector<std::string> ranges;
  for (std::size_t i = 0; i < partitions.size(); ++i) {
    const auto& p = partitions[i];
    const auto start = std::max(p.source.start, offset{0});
    if (p.source.end != no_offset && p.source.end <= start) continue;
    if (const auto cause = why_not_comparable(p); !cause.empty()) {
      if (out.empty()) out.push_back(not_compared(topic, cause));
    } else if (p.source.end > p.copied_end) {
      ranges.push_back(
          fmt::format("partition {}: {} to {}", i, std::max(start, p.copied_end).value(), p.source.end.value() - 1));
    }
  }
  for (std::size_t i = 0; i < ranges.size(); i += ranges_per_entry) {
    const auto listed = std::span(ranges).subspan(i, std::min(ranges_per_entry, ranges.size() - i));
    out.push_back({omission_kind::source_only, std::string(topic),
                   fmt::format("these offsets were not copied ({}). Stop the producers at the source. Then recover "
                               "each range with `jackdaw -b SOURCE record export TOPIC FILE --partitions PARTITION "
                               "--from OFFSET` and `jackdaw record import TOPIC FILE --keep-partitions`",
                               fmt::join(listed, ", "))});
  }
  return out;
}

}  // namespace jackdaw::link
