#include "share_state.hpp"

#include <algorithm>
#include <set>

#include "jackdaw/coordinator/runtime/stored_kinds.hpp"
#include "jackdaw/coordinator/views/record_format.hpp"
#include "jackdaw/protocol/messages/consumer_group_member_metadata_key.hpp"
#include "jackdaw/protocol/messages/consumer_group_target_assignment_metadata_value.hpp"
#include "jackdaw/protocol/messages/share_group_member_metadata_value.hpp"
#include "jackdaw/protocol/messages/share_group_metadata_value.hpp"
#include "jackdaw/protocol/messages/share_group_state_partition_metadata_value.hpp"
#include "jackdaw/protocol/messages/share_snapshot_key.hpp"
#include "jackdaw/protocol/messages/share_snapshot_value.hpp"
#include "jackdaw/protocol/messages/share_update_value.hpp"
#include "state_part.hpp"

namespace jackdaw::migration {
namespace {

using coordinator::record_kind;

// Keys and values of snapshots, and values of updates, all start with a zero.
template <class Message>
bool decode_share_bytes(bytes_view bytes, Message& message) {
  return load_be<std::int16_t>(bytes.data()) == 0 &&
         decode_state_message(bytes.subspan(state_prefix_bytes), 0, message);
}

// Kafka's batches can overlap and be unordered, so they are merged in ascending runs. False if one is invalid.
template <class Batch>
bool overlay_share_batches(std::vector<metadata::share_batch>& known, const std::vector<Batch>& batches, offset start) {
  using enum metadata::share_record_state;
  std::vector<metadata::share_batch> run;
  for (const auto& b : batches) {
    const auto state = static_cast<metadata::share_record_state>(b.delivery_state);
    if (b.first_offset < offset{0} || b.last_offset < b.first_offset || b.last_offset.value() == INT64_MAX)
      return false;
    if (state < available || state > archived) return false;
    if (!run.empty() && b.first_offset <= run.back().last)
      known = coordinator::merge_batches(known, std::exchange(run, {}), start);
    run.push_back({b.first_offset, b.last_offset, state == acquired ? available : state, b.delivery_count});
  }
  known = coordinator::merge_batches(known, run, start);
  return true;
}

std::int32_t count_completed_deliveries(const std::vector<metadata::share_batch>& batches) {
  using enum metadata::share_record_state;
  std::int64_t count = 0;
  for (const auto& b : batches) {
    if (b.state == acknowledged || b.state == archived) count += b.last - b.first + 1;
  }
  return static_cast<std::int32_t>(std::min<std::int64_t>(count, INT32_MAX));
}

result<void> read_share_member(const live_record& record, std::vector<metadata::share_member>& members) {
  protocol::consumer_group_member_metadata_key key;
  protocol::share_group_member_metadata_value value;
  if (!decode_state_message(record.key, 0, key)) return invalid_state_record(record);
  if (auto decoded = decode_state_value(record, value); !decoded) return decoded;
  const std::set topics(value.subscribed_topic_names.begin(), value.subscribed_topic_names.end());
  auto& member = members.emplace_back();
  member.member_id = key.member_id;
  member.rack = value.rack_id;
  member.client_id = value.client_id;
  member.client_host = value.client_host;
  for (const auto topic : topics) member.topics.emplace_back(topic);
  return {};
}

result<void> read_share_record(const live_record& record, metadata::share_group_change& change) {
  const auto kind = static_cast<record_kind>(record.type);
  if (kind == record_kind::share_member) return read_share_member(record, change.group.members);
  if (kind == record_kind::share_group) {
    protocol::share_group_metadata_value value;
    if (auto decoded = decode_state_value(record, value); !decoded) return decoded;
    change.group.head.group_epoch = value.epoch;
    change.group.head.state_since = record.timestamp;
  } else if (kind == record_kind::share_target) {
    protocol::consumer_group_target_assignment_metadata_value value;
    if (auto decoded = decode_state_value(record, value); !decoded) return decoded;
    change.group.head.assignment_epoch = value.assignment_epoch;
  } else if (kind == record_kind::share_partitions) {
    protocol::share_group_state_partition_metadata_value value;
    if (auto decoded = decode_state_value(record, value); !decoded) return decoded;
    for (const auto& deleting : value.deleting_topics)
      std::erase_if(change.partitions, [&](const auto& p) { return p.topic == deleting.topic_id; });
  } else if (record.version != 0) {
    return unknown_state_record(record);
  }
  return {};  // assignments are not stored: Jackdaw computes them from the subscriptions
}

}  // namespace

bool is_share_group_type(std::int16_t type) noexcept {
  const auto kind = static_cast<record_kind>(type);
  return kind >= record_kind::share_member && kind <= record_kind::share_partitions;
}

std::optional<std::vector<std::byte>> apply_share_update(bytes_view snapshot, bytes_view update) {
  protocol::share_snapshot_value state;
  state.start_offset = no_offset;
  protocol::share_update_value change;
  if ((!snapshot.empty() && !decode_share_bytes(snapshot, state)) || !decode_share_bytes(update, change))
    return std::nullopt;
  if (change.leader_epoch != leader_epoch{}) state.leader_epoch = change.leader_epoch;
  if (change.start_offset != no_offset) state.start_offset = change.start_offset;
  state.delivery_complete_count = change.delivery_complete_count;
  std::vector<metadata::share_batch> batches;
  if (!overlay_share_batches(batches, state.state_batches, state.start_offset) ||
      !overlay_share_batches(batches, change.state_batches, state.start_offset))
    return std::nullopt;
  state.state_batches.clear();
  for (const auto& b : batches)
    state.state_batches.push_back({b.first, b.last, static_cast<std::int8_t>(b.state), b.delivery_count, {}});
  return coordinator::value_of(state);
}

result<metadata::share_partition_change> import_share_partition(const live_record& snapshot) {
  if (snapshot.type == share_update_type && snapshot.version == 0) return invalid_state_record(snapshot);
  if (snapshot.type != share_snapshot_type) return unknown_state_record(snapshot);
  protocol::share_snapshot_key key;
  protocol::share_snapshot_value value;
  if (auto decoded = decode_state_value(snapshot, value); !decoded) return decoded.error();
  metadata::share_partition_change p;
  if (!decode_state_message(snapshot.key, 0, key) || value.start_offset < no_offset ||
      !overlay_share_batches(p.batches, value.state_batches, value.start_offset))
    return invalid_state_record(snapshot);
  p.topic = key.topic_id;
  p.partition = key.partition;
  p.what = metadata::share_partition_change::kind::begun_anew;
  p.state_epoch = value.state_epoch;
  p.leader_epoch = value.leader_epoch;
  p.start = value.start_offset;
  p.complete_count = value.delivery_complete_count;
  // Kafka 4.1 does not store the count.
  if (p.complete_count < 0) p.complete_count = count_completed_deliveries(p.batches);
  return p;
}

result<std::size_t> import_share_group(const std::string& group, std::span<const live_record> records,
                                       std::vector<metadata::share_partition_change> partitions,
                                       std::vector<metadata::record>& out) {
  metadata::share_group_change change{{}, std::move(partitions)};
  for (const auto& record : records) {
    if (auto read = read_share_record(record, change); !read) return read.error();
  }
  if (std::ranges::find(records, static_cast<std::int16_t>(record_kind::share_group), &live_record::type) ==
      records.end())
    return std::size_t{0};
  // The stored form splits a large group into records of limited size.
  coordinator::stored_share_group stored;
  stored.replay(metadata::edit_id::fresh(), change);
  coordinator::for_each_record(group, {std::move(stored)}, [&out](metadata::record r) { out.push_back(std::move(r)); });
  return change.partitions.size();
}

coordinator::state_records export_share_state(const std::string& group, const coordinator::state_source& from) {
  coordinator::state_records out;
  const auto* stored = coordinator::stored_as<coordinator::stored_share_group>(from.state.find(group));
  if (stored == nullptr) return out;
  for (auto& record : coordinator::records_of(coordinator::state_topic::shares, from, group)) {
    protocol::share_snapshot_key key;
    protocol::share_snapshot_value value;
    const bool is_decoded = decode_share_bytes(record.key, key) && decode_share_bytes(record.value, value);
    JD_ASSERT(is_decoded, group);
    if (from.image.find_partition(key.topic_id, key.partition) == nullptr) continue;
    // Kafka resets offsets with the group epoch as the state epoch, and a higher stored epoch would fence the reset.
    value.state_epoch = std::min(value.state_epoch, stored->head().group_epoch);
    out.push_back({std::move(record.key), coordinator::value_of(value)});
  }
  return out;
}

}  // namespace jackdaw::migration
