#include "packed_offsets.hpp"

#include <algorithm>
#include <span>

#include "metadata.pb.h"

namespace jackdaw::metadata {
namespace {

using packed_topic = wire::PackedOffsets::Topic;
using packed_column = google::protobuf::RepeatedField<std::int64_t>;
using offset_span = std::span<const committed_offset>;

// A topic without columns takes a few bytes whatever its count, so this limits what a corrupt record can allocate.
constexpr std::size_t packed_topic_offsets_max = 65'536;

// Clients can commit any offset, so differences wrap around.
std::int64_t wrapping_sum(std::int64_t a, std::int64_t b) {
  return static_cast<std::int64_t>(static_cast<std::uint64_t>(a) + static_cast<std::uint64_t>(b));
}
std::int64_t wrapping_difference(std::int64_t a, std::int64_t b) {
  return static_cast<std::int64_t>(static_cast<std::uint64_t>(a) - static_cast<std::uint64_t>(b));
}

// Each value is stored relative to the previous one plus `step`.
template <class Get>
void pack_column(offset_span offsets, std::int64_t previous, std::int64_t step, packed_column& out, Get get) {
  for (std::size_t i = 0; i < offsets.size(); ++i) {
    const std::int64_t value = get(offsets[i]);
    const auto delta = wrapping_difference(value, wrapping_sum(previous, step));
    previous = value;
    if (delta == 0 && out.empty()) continue;
    if (out.empty()) out.Resize(static_cast<int>(offsets.size()), 0);
    out[static_cast<int>(i)] = delta;
  }
}

template <class Set>
bool unpack_column(const packed_column& column, std::int64_t value, std::int64_t step,
                   std::span<committed_offset> offsets, Set set) {
  if (!column.empty() && column.size() != std::ssize(offsets)) return false;
  for (int i = 0; auto& o : offsets) {
    value = wrapping_sum(wrapping_sum(value, step), column.empty() ? 0 : column[i++]);
    set(o, value);
  }
  return true;
}

void pack_topic(offset_span offsets, std::int64_t time, packed_topic& to) {
  const auto& first = offsets.front();
  to.set_name(first.topic);
  if (!first.topic_id.is_zero()) {
    to.mutable_id()->set_high(first.topic_id.high);
    to.mutable_id()->set_low(first.topic_id.low);
  }
  to.set_count(static_cast<std::uint32_t>(offsets.size()));
  to.set_is_unchanged(first.is_unchanged);
  pack_column(offsets, -1, 1, *to.mutable_partition_gaps(), [](const auto& o) { return o.partition.value(); });
  pack_column(offsets, 0, 0, *to.mutable_offset_deltas(), [](const auto& o) { return o.offset.value(); });
  pack_column(offsets, -1, 0, *to.mutable_epoch_deltas(), [](const auto& o) { return o.leader_epoch.value(); });
  pack_column(offsets, time, 0, *to.mutable_time_deltas(), [](const auto& o) { return o.committed_at.value; });
  pack_column(offsets, -1, 0, *to.mutable_expiry_deltas(), [](const auto& o) { return o.expires_at.value; });
  pack_column(offsets, 0, 0, *to.mutable_is_mirrored(), [](const auto& o) { return o.is_mirrored ? 1 : 0; });
  if (std::ranges::all_of(offsets, [](const auto& o) { return o.metadata.empty(); })) return;
  for (const auto& o : offsets) to.add_metadata(o.metadata);
}

bool unpack_topic(const packed_topic& from, std::int64_t time, std::vector<committed_offset>& all) {
  if (from.count() > packed_topic_offsets_max) return false;
  committed_offset common;
  common.topic = from.name();
  common.topic_id = {from.id().high(), from.id().low()};
  common.is_unchanged = from.is_unchanged();
  all.insert(all.end(), from.count(), common);
  const auto out = std::span(all).last(from.count());
  if (from.metadata_size() != 0 && from.metadata_size() != std::ssize(out)) return false;
  for (std::size_t i = 0; const auto& text : from.metadata()) out[i++].metadata = text;
  const auto narrow = [](std::int64_t value) { return static_cast<std::int32_t>(value); };
  return unpack_column(from.partition_gaps(), -1, 1, out,
                       [&](auto& o, auto v) { o.partition = partition_id{narrow(v)}; }) &&
         unpack_column(from.offset_deltas(), 0, 0, out, [](auto& o, auto v) { o.offset = offset{v}; }) &&
         unpack_column(from.epoch_deltas(), -1, 0, out,
                       [&](auto& o, auto v) { o.leader_epoch = leader_epoch{narrow(v)}; }) &&
         unpack_column(from.time_deltas(), time, 0, out, [](auto& o, auto v) { o.committed_at.value = v; }) &&
         unpack_column(from.expiry_deltas(), -1, 0, out, [](auto& o, auto v) { o.expires_at.value = v; }) &&
         unpack_column(from.is_mirrored(), 0, 0, out, [](auto& o, auto v) { o.is_mirrored = v != 0; });
}

void pack_group(const std::string& group, offset_span offsets, wire::PackedOffsets& to) {
  to.set_group(group);
  if (!offsets.empty()) to.set_committed_at_ms(offsets.front().committed_at.value);
  while (!offsets.empty()) {
    const auto& first = offsets.front();
    const auto candidates = offsets.first(std::min(offsets.size(), packed_topic_offsets_max));
    const auto end = std::ranges::find_if(candidates, [&first](const auto& o) {
      return o.topic_id != first.topic_id || o.is_unchanged != first.is_unchanged || o.topic != first.topic;
    });
    const offset_span run(candidates.begin(), end);
    pack_topic(run, to.committed_at_ms(), *to.add_topics());
    offsets = offsets.subspan(run.size());
  }
}

}  // namespace

bool pack_offsets(const record& from, wire::Record& to) {
  if (const auto* committed = std::get_if<offsets_committed>(&from)) {
    pack_group(committed->group, committed->offsets, *to.mutable_packed_offsets());
  } else if (const auto* pending = std::get_if<offsets_pending>(&from)) {
    pack_group(pending->group, pending->offsets, *to.mutable_packed_offsets());
    to.mutable_packed_offsets()->set_producer_id(pending->producer_id.value());
  }
  return to.has_packed_offsets();
}

result<record> unpack_offsets(const wire::PackedOffsets& from) {
  std::vector<committed_offset> offsets;
  for (const auto& topic : from.topics()) {
    if (!unpack_topic(topic, from.committed_at_ms(), offsets))
      return fail(errc::corrupt, "invalid packed offsets of group " + from.group());
  }
  if (!from.has_producer_id()) return record(offsets_committed{from.group(), std::move(offsets)});
  return record(offsets_pending{from.group(), producer_id{from.producer_id()}, std::move(offsets)});
}

}  // namespace jackdaw::metadata
