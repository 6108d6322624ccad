// Stores the offsets that a link's source deleted before they were copied.
#include "jackdaw/link/skipped_records.hpp"
#include "link_parts.hpp"

namespace jackdaw::controller {

verdict add_skips(const metadata::image& image, const mirror_update& u, timestamp_ms now,
                  std::vector<metadata::record>& records) {
  const auto& old = *image.find_mirror(u.topic_id);
  if (old.state != metadata::mirror_state::mirroring)
    return reject_update("Mirror topic {} is in state {}.", u.name, name_of(old.state));
  auto next = std::make_shared<metadata::mirror_topic>(old);
  for (const auto& s : u.skips) {
    if (s.partition < partition_id{0} || s.partition.value() >= image.find_topic(u.topic_id)->partition_count())
      return reject_update("Mirror topic {} has no partition {}.", u.name, s.partition.value());
    if (s.first_offset < offset{0} || s.end_offset < s.first_offset)
      return reject_update("Invalid range of skipped offsets for mirror topic {}.", u.name);
    const auto index = static_cast<std::size_t>(s.partition.value());
    if (index >= next->skips.size()) next->skips.resize(index + 1);
    next->skips[index] = link::with_skip(next->skips[index], s.first_offset, s.end_offset, now);
  }
  if (next->skips != old.skips) records.emplace_back(metadata::mirror_changed{u.topic_id, std::move(next)});
  return {};
}

}  // namespace jackdaw::controller
