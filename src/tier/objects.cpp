#include "jackdaw/tier/objects.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <limits>
#include <utility>

#include "jackdaw/tier/frame.hpp"
#include "missing_marker.hpp"
#include "tier.pb.h"
#include "wire_epochs.hpp"
#include "wire_message.hpp"
#include "wire_range.hpp"

namespace jackdaw::tier {
namespace {

std::string encode_index(const segment_index& index) {
  wire::SegmentIndex out;
  encode_range(index.range, *out.mutable_range());
  out.mutable_range()->clear_index_bytes();
  out.set_topic_name(index.topic_name);
  out.set_log_start(index.log_start.value());
  out.set_previous_epoch(index.previous_epoch.value());
  out.set_state_bytes(index.state_bytes);
  if (index.transactions_end) out.set_transactions_end(index.transactions_end->value());
  out.set_cleaned_to(index.cleaned_to.value());
  encode_epoch_starts(index.epochs, out);
  if (index.cleaned_to > index.range.end) out.set_cleaned_epoch(index.cleaned_epoch.value());
  out.set_removals_end(index.removals.end.value());
  out.set_removals_id(index.removals.id);
  for (const auto& part : index.chunks) {
    auto& entry = *out.add_chunks();
    entry.set_end(part.end.value());
    entry.set_size_bytes(part.size_bytes);
    entry.set_crc(part.crc);
    entry.set_max_timestamp(part.max_timestamp.value);
  }
  for (const auto& transaction : index.aborted) {
    auto& entry = *out.add_aborted();
    entry.set_producer_id(transaction.id.value());
    entry.set_first_offset(transaction.first_offset.value());
    entry.set_last_offset(transaction.last_offset.value());
    entry.set_last_stable_offset(transaction.last_stable_offset.value());
  }
  return out.SerializeAsString();
}

std::string encode_replica_state(const replica_state& state) {
  wire::ReplicaState out;
  encode_epoch_starts(state.epochs, out);
  out.set_producer_snapshot(std::string(as_text(state.producer_snapshot)));
  return out.SerializeAsString();
}

bool chunks_match_range(const segment_index& index) {
  offset end = index.range.base;
  std::uint64_t position = 0;
  for (const auto& part : index.chunks) {
    if (part.end <= end || part.position != position || part.size_bytes == 0) return false;
    end = part.end;
    position += part.size_bytes;
  }
  return index.range.level == 0 && end <= index.range.end && std::cmp_equal(position, index.range.size_bytes);
}

// Levels must decrease, so that a search through manifests terminates.
bool children_match_range(std::span<const remote_range> children, const remote_range& manifest) {
  offset end = manifest.base;
  for (const auto& child : children) {
    if (child.base != end || child.end <= end || child.level < 0 || child.level >= manifest.level) return false;
    end = child.end;
  }
  return !children.empty() && end == manifest.end;
}

}  // namespace

result<void> store_marker(object_store& store, const std::string& root) {
  return put_bytes(store, marker_key(root), as_bytes(root + '\n'));
}

result<void> check_marker(object_store& store, const std::string& root) {
  const auto found = get_bytes(store, marker_key(root), 0, 1);
  if (!found && found.error().code == errc::not_found) return missing_marker_error(store, root);
  // An empty marker is too short for the read, but it exists.
  if (!found && found.error().code != errc::corrupt) return found.error();
  return {};
}

result<remote_range> store_index(object_store& store, const log_location& where, segment_index index,
                                 const replica_state& state) {
  const auto key = key_of(where, index.range, object_kind::index);
  // The local copy is deleted after the commit, so an index that would not load must fail here.
  if (!chunks_match_range(index)) return corrupt_object(key, "the chunks do not match the offset range");
  const auto encoded_state = encode_replica_state(state);
  index.state_bytes = static_cast<std::uint32_t>(encoded_state.size() + frame_overhead_bytes);
  std::vector<std::byte> content;
  append_frame(content, as_bytes(encode_index(index)));
  index.range.index_bytes = static_cast<std::int32_t>(content.size());
  append_frame(content, as_bytes(encoded_state));
  if (const auto stored = put_bytes(store, key, content); !stored) return stored.error();
  return index.range;
}

result<remote_range> store_manifest(object_store& store, const log_location& where,
                                    std::span<const remote_range> children, leader_epoch epoch,
                                    metadata::upload_id id) {
  if (children.empty()) return fail(errc::invalid_argument, "A manifest needs at least one range");
  remote_range manifest{.base = children.front().base,
                        .end = children.back().end,
                        .root = where.own_root(),
                        .upload_epoch = epoch,
                        .last_epoch = children.back().last_epoch,
                        .id = id,
                        .segment_count = 0};
  wire::Manifest out;
  for (const auto& child : children) {
    encode_range(child, *out.add_ranges());
    manifest.level = std::max(manifest.level, child.level + 1);
    manifest.size_bytes += child.size_bytes;
    manifest.segment_count += child.segment_count;
    manifest.max_timestamp = std::max(manifest.max_timestamp, child.max_timestamp);
    manifest.retention_timestamp = std::max(manifest.retention_timestamp, child.retention_timestamp);
  }
  const auto key = key_of(where, manifest, object_kind::manifest);
  if (!children_match_range(children, manifest)) return corrupt_object(key, "the ranges are not contiguous");
  std::vector<std::byte> content;
  append_frame(content, as_bytes(out.SerializeAsString()));
  manifest.index_bytes = static_cast<std::int32_t>(content.size());
  if (const auto stored = put_bytes(store, key, content); !stored) return stored.error();
  return manifest;
}

result<segment_index> load_listed_index(object_store& store, const log_location& where, const object_info& object) {
  wire::SegmentIndex in;
  const auto size = load_message(store, object.key, 0, object.size_bytes, in);
  if (!size) return size.error();
  segment_index index;
  index.range = decode_range(in.range());
  index.range.index_bytes = static_cast<std::int32_t>(*size);
  index.topic_name = in.topic_name();
  index.log_start = offset{in.log_start()};
  index.previous_epoch = leader_epoch{in.previous_epoch()};
  index.state_bytes = in.state_bytes();
  if (in.known_transactions_end_case() == wire::SegmentIndex::kTransactionsEnd)
    index.transactions_end = offset{in.transactions_end()};
  index.cleaned_to = offset{in.cleaned_to()};
  index.epochs = decode_epoch_starts(in);
  if (index.cleaned_to > index.range.end) index.cleaned_epoch = leader_epoch{in.cleaned_epoch()};
  index.removals = {offset{in.removals_end()}, in.removals_id()};
  std::uint64_t position = 0;
  for (const auto& entry : in.chunks()) {
    index.chunks.push_back({offset{entry.end()}, position, entry.size_bytes(), entry.crc(), {entry.max_timestamp()}});
    position += entry.size_bytes();
  }
  for (const auto& entry : in.aborted()) {
    index.aborted.push_back({producer_id{entry.producer_id()}, offset{entry.first_offset()},
                             offset{entry.last_offset()}, offset{entry.last_stable_offset()}});
  }
  if (key_of(where, index.range, object_kind::index) != object.key) {
    return corrupt_object(object.key, "it describes another segment");
  }
  if (!chunks_match_range(index)) return corrupt_object(object.key, "the chunks do not match the offset range");
  return index;
}

result<segment_index> load_index(object_store& store, const log_location& where, const remote_range& segment) {
  return load_listed_index(
      store, where, {key_of(where, segment, object_kind::index), static_cast<std::uint64_t>(segment.index_bytes)});
}

result<replica_state> load_replica_state(object_store& store, const log_location& where, const segment_index& index) {
  wire::ReplicaState in;
  const auto loaded = load_message(store, key_of(where, index.range, object_kind::index),
                                   static_cast<std::uint64_t>(index.range.index_bytes), index.state_bytes, in);
  if (!loaded) return loaded.error();
  replica_state state;
  state.epochs = decode_epoch_starts(in);
  const auto snapshot = as_bytes(in.producer_snapshot());
  state.producer_snapshot.assign(snapshot.begin(), snapshot.end());
  return state;
}

result<std::vector<remote_range>> load_manifest(object_store& store, const log_location& where,
                                                const remote_range& manifest) {
  const auto key = key_of(where, manifest, object_kind::manifest);
  wire::Manifest in;
  const auto loaded = load_message(store, key, 0, static_cast<std::uint64_t>(manifest.index_bytes), in);
  if (!loaded) return loaded.error();
  std::vector<remote_range> children;
  for (const auto& entry : in.ranges()) children.push_back(decode_range(entry));
  if (!children_match_range(children, manifest)) return corrupt_object(key, "it describes other offsets");
  return children;
}

const remote_range* range_at(std::span<const remote_range> ranges, offset at) noexcept {
  const auto found =
      std::partition_point(ranges.begin(), ranges.end(), [at](const auto& range) { return range.end <= at; });
  return found == ranges.end() ? nullptr : &*found;
}

result<remote_range> find_segment(object_store& store, const log_location& where, std::span<const remote_range> ranges,
                                  offset at) {
  const auto* top = range_at(ranges, at);
  if (top == nullptr) return fail(errc::out_of_range, fmt::format("No remote segment contains offset {}", at.value()));
  auto range = *top;
  while (range.level > 0) {
    const auto children = load_manifest(store, where, range);
    if (!children) return children.error();
    range = *range_at(*children, at);
  }
  return range;
}

}  // namespace jackdaw::tier
