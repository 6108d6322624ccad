// Share groups (KIP-932) in the form of Kafka's records: members in __consumer_offsets, progress in
// __share_group_state.
#include "jackdaw/base/assert.hpp"
#include "jackdaw/coordinator/runtime/stored_kinds.hpp"
#include "jackdaw/protocol/messages/consumer_group_target_assignment_member_value.hpp"
#include "jackdaw/protocol/messages/consumer_group_target_assignment_metadata_value.hpp"
#include "jackdaw/protocol/messages/share_group_current_member_assignment_value.hpp"
#include "jackdaw/protocol/messages/share_group_member_metadata_value.hpp"
#include "jackdaw/protocol/messages/share_group_metadata_value.hpp"
#include "jackdaw/protocol/messages/share_group_state_partition_metadata_value.hpp"
#include "jackdaw/protocol/messages/share_snapshot_key.hpp"
#include "jackdaw/protocol/messages/share_snapshot_value.hpp"
#include "record_parts.hpp"
#include "share/simple_assignor.hpp"

namespace jackdaw::coordinator {
namespace {

// The partitions of a member, as in the records of consumer groups.
template <class Value>
void fill_partitions(std::vector<Value>& rows, const std::vector<metadata::topic_partitions>& theirs) {
  for (const auto& t : theirs) {
    auto& row = rows.emplace_back();
    row.topic_id = t.topic;
    row.partitions = t.partitions;
  }
}

// Which partitions the group has begun to read, by topic.
void add_partitions(state_records& out, const std::string& group, const stored_share_group& g,
                    const metadata::image& image) {
  if (g.partitions().empty()) return;
  protocol::share_group_state_partition_metadata_value value;
  for (const auto& [key, p] : g.partitions()) {
    const auto* topic = image.find_topic(key.topic);
    if (topic == nullptr) continue;
    auto& rows = value.initialized_topics;
    if (rows.empty() || rows.back().topic_id != key.topic) {
      rows.emplace_back().topic_id = key.topic;
      rows.back().topic_name = topic->name();
    }
    rows.back().partitions.push_back(key.partition);
  }
  add_record(out, record_kind::share_partitions, group, value);
}

}  // namespace

void add_share_group(state_records& out, const std::string& group, const stored_kind& kind,
                     const metadata::image& image) {
  const auto& g = std::get<stored_share_group>(kind.state);
  protocol::share_group_metadata_value head;
  head.epoch = g.head().group_epoch;
  add_record(out, record_kind::share_group, group, head);
  for (const auto& [id, m] : g.members()) {
    protocol::share_group_member_metadata_value value;
    value.rack_id = view_of(m->rack);
    value.client_id = m->client_id;
    value.client_host = m->client_host;
    value.subscribed_topic_names = views_of(m->topics);
    add_record(out, record_kind::share_member, group, id, value);
  }
  // The assignment isn't stored: it follows from members and topics.
  const auto assignment = assign_shares(image, g);
  for (const auto& [id, theirs] : assignment) {
    protocol::consumer_group_target_assignment_member_value value;
    fill_partitions(value.topic_partitions, theirs);
    add_record(out, record_kind::share_member_target, group, id, value);
  }
  protocol::consumer_group_target_assignment_metadata_value target;
  target.assignment_epoch = g.head().assignment_epoch;
  add_record(out, record_kind::share_target, group, target);
  for (const auto& [id, theirs] : assignment) {
    protocol::share_group_current_member_assignment_value value;
    value.member_epoch = value.previous_member_epoch = g.head().assignment_epoch;
    fill_partitions(value.assigned_partitions, theirs);
    add_record(out, record_kind::share_member_current, group, id, value);
  }
  add_partitions(out, group, g, image);
}

void add_share_state(state_records& out, const std::string& group, const stored_kind& kind) {
  for (const auto& [at, p] : std::get<stored_share_group>(kind.state).partitions()) {
    protocol::share_snapshot_key key;
    key.group_id = group;
    key.topic_id = at.topic;
    key.partition = at.partition;
    // As Kafka writes them: first the coordinator's initial state, then with the leader's epoch, then with progress.
    protocol::share_snapshot_value value;
    value.state_epoch = p->state_epoch;
    value.leader_epoch = leader_epoch{0};
    value.start_offset = no_offset;
    auto begun = value_of(value);
    value.leader_epoch = p->leader_epoch;
    auto taken_up = value_of(value);
    value.start_offset = p->start;
    value.delivery_complete_count = p->complete_count;
    for (const auto& b : p->batches) {
      auto& row = value.state_batches.emplace_back();
      row.first_offset = b.first;
      row.last_offset = b.last;
      row.delivery_state = static_cast<std::int8_t>(b.state);
      row.delivery_count = b.delivery_count;
    }
    out.push_back({prefixed(0, key, 0), value_of(value), {std::move(begun), std::move(taken_up)}});
  }
}

}  // namespace jackdaw::coordinator
