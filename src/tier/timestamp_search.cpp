#include "jackdaw/tier/timestamp_search.hpp"

#include <algorithm>

#include "jackdaw/protocol/record_reader.hpp"

namespace jackdaw::tier {

bool timestamp_search::qualifies(timestamp_ms time, offset at) const noexcept {
  return time >= target_.value_or(timestamp_ms{0}) && at < end_ && improves(rank_of(time, at));
}

void timestamp_search::add(const object_ref& ref, timestamp_ms max_timestamp, offset base) {
  if (qualifies(max_timestamp, base)) candidates_.push_back({rank_of(max_timestamp, base), ref});
}

void timestamp_search::add(const uuid& topic, partition_id partition, std::span<const remote_range> ranges) {
  for (const auto& range : ranges) add({topic, partition, range}, range.max_timestamp, range.base);
}

std::optional<object_ref> timestamp_search::next(offset log_start) {
  start_ = log_start;
  std::erase_if(candidates_, [this](const candidate& c) { return c.ref.end() <= start_ || !improves(c.bound); });
  if (candidates_.empty() || start_ >= end_) return std::nullopt;
  std::swap(*std::ranges::min_element(candidates_, {}, &candidate::bound), candidates_.back());
  return candidates_.back().ref;
}

result<void> timestamp_search::visit(const cached_object& object) {
  auto ref = candidates_.back().ref;
  candidates_.pop_back();
  if (const auto* content = std::get_if<cached_chunk>(&object)) {
    const auto bytes = content->read_all();
    return bytes ? scan(*bytes) : fail(errc::io, bytes.error().detail);
  }
  if (const auto* children = std::get_if<std::vector<remote_range>>(&object)) {
    add(ref.topic, ref.partition, *children);
    return {};
  }
  offset base = ref.range.base;
  for (const auto& part : std::get<segment_index>(object).chunks) {
    ref.part = part;
    add(ref, part.max_timestamp, std::exchange(base, part.end));
  }
  return {};
}

result<void> timestamp_search::scan(bytes_view batches) {
  protocol::record_reader reader;
  for (protocol::batch_iterator iterator(batches);;) {
    const auto step = iterator.next();
    if (!step) return step.error();
    if (!*step) return {};
    const auto& batch = **step;
    if (batch.magic() != protocol::batch_magic || batch.last_offset() < start_) continue;
    if (!qualifies(batch.max_timestamp(), batch.base_offset())) continue;
    if (auto opened = reader.open(batch); !opened) return opened;
    for (protocol::record_view r;;) {
      const auto more = reader.skim(r);
      if (!more) return more.error();
      if (!*more) break;
      if (r.offset >= start_ && qualifies(r.timestamp, r.offset)) best_ = {r.timestamp, r.offset, batch.leader_epoch()};
    }
  }
}

}  // namespace jackdaw::tier
