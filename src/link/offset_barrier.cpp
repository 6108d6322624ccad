#include "jackdaw/link/offset_barrier.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace jackdaw::link {
namespace {

// Empty if the partition has passed the barrier.
std::string_view why_behind_barrier(const partition_progress& local, const source_offsets& source) {
  if (source.end == no_offset) return "the source did not return its end offset";
  if (local.high_watermark == no_offset) return "the mirror has no leader that responds";
  if (local.high_watermark < source.end) return "the mirror is still copying records";
  // The group's offsets can be visible before the commit marker is in this partition, and a failover would abort it.
  return local.last_stable < source.end ? "a transaction is open" : "";
}

}  // namespace

std::optional<uncopied_output> find_uncopied_output(const metadata::image& image, const offset_barrier& barrier,
                                                    const mirror_progress& progress) {
  std::optional<uncopied_output> first;
  const partition_progress unknown;
  for (const auto& [name, partitions] : barrier) {
    const auto* topic = image.find_topic(name);
    const auto* mirror = topic != nullptr ? image.find_mirror(topic->id()) : nullptr;
    if (topic != nullptr && !metadata::is_read_only_mirror(image, topic->id())) continue;
    const auto local = topic != nullptr ? progress.find(topic->id()) : progress.end();
    for (std::size_t i = 0; i < partitions.size(); ++i) {
      const auto& source = partitions[i];
      if (source.end != no_offset && source.end <= std::max(source.start, offset{0})) continue;
      // Its offsets may belong to other records than the source's.
      if (mirror != nullptr && mirror->state != metadata::mirror_state::mirroring)
        return uncopied_output{fmt::format("mirror {} is in state {}", name, name_of(mirror->state)), true};
      const bool is_known = local != progress.end() && i < local->second.size();
      const auto why = why_behind_barrier(is_known ? local->second[i] : unknown, source);
      if (!why.empty() && !first) first = uncopied_output{fmt::format("topic {}, partition {}: {}", name, i, why)};
    }
  }
  return first;
}

void update_barrier(offset_barrier& barrier, const offset_barrier& later) {
  std::erase_if(barrier, [&later](const auto& entry) { return !later.contains(entry.first); });
  for (auto& [name, partitions] : barrier) {
    const auto& current = later.at(name);
    // The number of partitions is unknown too, if the source did not describe the topic.
    if (partitions.size() < current.size() && !partitions.empty() && partitions.back().end == no_offset)
      partitions.resize(current.size());
    for (std::size_t i = 0; i < std::min(partitions.size(), current.size()); ++i) {
      if (current[i].end == no_offset) continue;
      const auto end = partitions[i].end == no_offset ? current[i].end : std::min(partitions[i].end, current[i].end);
      partitions[i] = {.start = current[i].start, .end = end};
    }
  }
}

}  // namespace jackdaw::link
