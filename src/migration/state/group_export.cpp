// Exports a group: the records of the __consumer_offsets view, adjusted for a Kafka coordinator that acts on them.
#include <algorithm>
#include <set>

#include "group_membership.hpp"
#include "jackdaw/base/endian.hpp"
#include "jackdaw/coordinator/runtime/stored_kinds.hpp"
#include "jackdaw/protocol/messages/consumer_group_regular_expression_value.hpp"
#include "jackdaw/protocol/messages/group_metadata_value.hpp"
#include "jackdaw/protocol/messages/streams_group_metadata_value.hpp"

namespace jackdaw::migration {
namespace {

using coordinator::record_kind;

record_kind group_record_type(const coordinator::state_record& r) {
  return static_cast<record_kind>(load_be<std::int16_t>(r.key.data()));
}

template <class Value, class Edit>
void edit_group_values(coordinator::state_records& records, record_kind type, const Edit& edit) {
  for (auto& r : records) {
    if (group_record_type(r) != type) continue;
    const auto version = load_be<std::int16_t>(r.value.data());
    Value value;
    const bool is_decoded = decode_state_message(bytes_view(r.value).subspan(sizeof version), version, value);
    JD_ASSERT(is_decoded, version);
    edit(value);
    r.value = coordinator::value_of(value, version);
  }
}

timestamp_ms last_commit_of(const coordinator::group_entry& entry) {
  timestamp_ms last{-1};
  for (const auto& [key, o] : entry.offsets()) last = std::max(last, o.committed_at);
  return last;
}

void adjust_classic_group(const coordinator::group_entry& entry, coordinator::state_records& records) {
  edit_group_values<protocol::group_metadata_value>(records, record_kind::classic_group, [&entry](auto& value) {
    // Kafka loads every group as stable. A generation that no member has makes them rejoin.
    if (entry.stored()->is_unsettled && value.generation < INT32_MAX) ++value.generation;
    // Kafka would expire offsets that were committed long after the group became empty.
    if (value.members.empty() && value.current_state_timestamp >= 0)
      value.current_state_timestamp = std::max(value.current_state_timestamp, last_commit_of(entry).value);
  });
}

// Kafka assigns the listed topics without checking ACLs, until it has resolved the regular expression again.
void adjust_consumer_group(const coordinator::stored_consumer_group& group, const metadata::image& image,
                           coordinator::state_records& records) {
  std::set<uuid> assigned;
  for (const auto& [id, m] : group.members()) {
    for (const auto& t : m->target) assigned.insert(t.topic);
  }
  edit_group_values<protocol::consumer_group_regular_expression_value>(
      records, record_kind::consumer_pattern, [&](auto& value) {
        std::erase_if(value.topics,
                      [&](std::string_view name) { return !assigned.contains(image.find_topic(name)->id()); });
      });
}

// Kafka Streams sorts all lists of a topology except its copartition groups, and Jackdaw stores those sorted.
bool has_unknown_order(const metadata::streams_subtopology& s) {
  if (s.copartitioned.size() != 1) return !s.copartitioned.empty();
  const auto& topics = s.copartitioned.front();
  const auto sources =
      std::ranges::count_if(topics, [&s](const auto& t) { return std::ranges::binary_search(s.source_topics, t); });
  return sources > 1 || std::ssize(topics) - sources > 1;
}

// Returns whether the topology and the members were kept. Kafka permanently rejects members whose topology differs from
// the stored one, even in the order of a list.
bool adjust_streams_group(const coordinator::stored_streams_group& group, coordinator::state_records& records) {
  const bool is_exact = !group.topology() || std::ranges::none_of(group.topology()->subtopologies, has_unknown_order);
  edit_group_values<protocol::streams_group_metadata_value>(
      records, record_kind::streams_group, [is_exact](auto& value) {
        value.stored_description_topology_epoch =
            -1;  // Kafka keeps descriptions in a plugin, which has not received this one
        if (!is_exact) value.validated_topology_epoch = -1;
      });
  if (is_exact) return true;
  std::erase_if(records, [](const auto& r) {
    return group_record_type(r) != record_kind::streams_group && group_record_type(r) != record_kind::streams_target;
  });
  return false;
}

void check_group_record_sizes(const coordinator::state_records& records, findings& found) {
  constexpr std::size_t kafka_default_max_bytes = 1 << 20;
  if (std::ranges::none_of(records, [](const auto& r) { return r.value.size() > kafka_default_max_bytes; })) return;
  found.push_back(
      {severity::warning, "group_record_too_large",
       "A group record exceeds 1 MiB. With default limits, Kafka loads it but cannot complete the next rebalance.",
       "Increase max.message.bytes of __consumer_offsets in Kafka."});
}

}  // namespace

coordinator::state_records export_group(const std::string& group, const coordinator::state_source& from,
                                        findings& found) {
  const auto* entry = from.state.find(group);
  if (entry == nullptr) return {};
  auto records = coordinator::membership_records(group, *entry, from.image);
  // Kafka expires the offsets of an empty consumer or streams group by their commit timestamps alone.
  timestamp_ms retained_from{-1};
  if (entry->kind() != nullptr && !has_members(*entry->kind())) retained_from = empty_since(*entry->kind());
  if (entry->stored() != nullptr) adjust_classic_group(*entry, records);
  if (const auto* consumer = coordinator::stored_as<coordinator::stored_consumer_group>(entry))
    adjust_consumer_group(*consumer, from.image, records);
  const auto* streams = coordinator::stored_as<coordinator::stored_streams_group>(entry);
  if (streams != nullptr && !adjust_streams_group(*streams, records)) {
    retained_from = std::max(retained_from, last_commit_of(*entry));
    found.push_back({severity::warning, "streams_topology_omitted",
                     "Streams groups with copartitioned topics are exported without their topology and members. "
                     "Committed offsets are kept.",
                     "No action is needed: members rejoin and send the topology."});
  }
  check_group_record_sizes(records, found);
  for (const auto& [key, stored] : entry->offsets()) {
    if (topic_of_offset(from.image, key.topic, stored.topic_id) == nullptr) continue;
    auto value = stored;
    value.committed_at = std::max(value.committed_at, retained_from);
    records.push_back(coordinator::offset_record(group, key, value));
  }
  return records;
}

}  // namespace jackdaw::migration
