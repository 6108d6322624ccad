#include "jackdaw/coordinator/views/state_records.hpp"

#include <algorithm>
#include <variant>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/coordinator/runtime/stored_kinds.hpp"
#include "jackdaw/protocol/coordinator_partition.hpp"
#include "jackdaw/protocol/messages/group_metadata_value.hpp"
#include "jackdaw/protocol/messages/offset_commit_key.hpp"
#include "jackdaw/protocol/messages/offset_commit_value.hpp"
#include "jackdaw/protocol/messages/share_snapshot_key.hpp"
#include "record_parts.hpp"

namespace jackdaw::coordinator {

std::string_view name_of(state_topic topic) noexcept {
  switch (topic) {
    case state_topic::offsets: return "__consumer_offsets";
    case state_topic::transactions: return "__transaction_state";
    case state_topic::shares: return "__share_group_state";
  }
  return {};
}

std::optional<state_topic> find_state_topic(std::string_view name) noexcept {
  const auto* found =
      std::find_if(state_topics.begin(), state_topics.end(), [name](state_topic t) { return name_of(t) == name; });
  return found == state_topics.end() ? std::nullopt : std::optional(*found);
}

bool has_records(state_topic topic, const group_table& state) noexcept {
  switch (topic) {
    case state_topic::offsets: return !state.groups().empty();
    case state_topic::transactions: return !state.transactions().all().empty();
    case state_topic::shares: return state.has_shared();
  }
  return false;
}

namespace {

// The versions that Kafka 4 writes.
constexpr std::int16_t classic_version = 3;
constexpr std::int16_t offset_version = 4;
constexpr std::int16_t offset_version_with_expiry = 1;

void add_classic_group(state_records& out, const metadata::group_stored& g) {
  protocol::group_metadata_value value;
  value.protocol_type = g.protocol_type;
  value.generation = g.generation;
  value.protocol = view_of(g.protocol_name);
  value.leader = view_of(g.leader);
  value.current_state_timestamp = g.state_since.value;
  for (const auto& m : g.members) {
    auto& row = value.members.emplace_back();
    row.member_id = m.member_id;
    row.group_instance_id = view_of(m.instance_id);
    row.client_id = m.client_id;
    row.client_host = m.client_host;
    row.rebalance_timeout = m.rebalance_timeout_ms;
    row.session_timeout = m.session_timeout_ms;
    row.subscription = bytes_view(m.subscription);
    row.assignment = bytes_view(m.assignment);
  }
  add_record(out, record_kind::classic_group, g.group, value, classic_version);
}

void add_kind(state_records& out, const std::string& group, const stored_kind& kind, const metadata::image& image) {
  if (std::holds_alternative<stored_consumer_group>(kind.state)) {
    add_consumer_group(out, group, kind, image);
  } else if (std::holds_alternative<stored_share_group>(kind.state)) {
    add_share_group(out, group, kind, image);
  } else {
    add_streams_group(out, group, kind);
  }
}

}  // namespace

state_record offset_record(const std::string& group, const offset_key& at, const stored_offset& o) {
  protocol::offset_commit_key key;
  key.group = group;
  key.topic = at.topic;
  key.partition = at.partition;
  protocol::offset_commit_value value;
  value.offset = o.offset;
  value.leader_epoch = o.leader_epoch;
  value.metadata = o.metadata;
  value.commit_timestamp = o.committed_at.value;
  value.expire_timestamp = o.expires_at.value;
  value.topic_id = o.topic_id;
  const auto version = o.expires_at.value >= 0 ? offset_version_with_expiry : offset_version;
  return {key_of(record_kind::offset_commit, key), value_of(value, version)};
}

state_records membership_records(const std::string& group, const group_entry& entry, const metadata::image& image) {
  state_records out;
  if (entry.stored() != nullptr) add_classic_group(out, *entry.stored());
  if (entry.kind() != nullptr) add_kind(out, group, *entry.kind(), image);
  return out;
}

state_records records_of(state_topic topic, const state_source& from, const std::string& name) {
  state_records out;
  if (topic == state_topic::transactions) {
    if (const auto* t = from.state.transactions().find(name)) add_transaction(out, *t, from.image);
    return out;
  }
  const auto* entry = from.state.find(name);
  if (entry == nullptr) return out;
  if (topic == state_topic::shares) {
    if (stored_as<stored_share_group>(entry) != nullptr) add_share_state(out, name, *entry->kind());
    return out;
  }
  out = membership_records(name, *entry, from.image);
  for (const auto& [at, o] : entry->offsets()) out.push_back(offset_record(name, at, o));
  return out;
}

partition_id partition_of(state_topic topic, bytes_view key, std::int32_t partitions) {
  protocol::reader in(key);
  in.fixed<std::int16_t>();
  if (topic == state_topic::shares) {
    // Each partition that a share group reads has a coordinator of its own.
    protocol::share_snapshot_key of;
    of.decode(in, 0);
    return protocol::coordinator_partition(
        std::string(of.group_id) + ':' + to_string(of.topic_id) + ':' + std::to_string(of.partition.value()),
        partitions);
  }
  protocol::group_metadata_key of;  // all other keys begin with the group or transactional id
  of.decode(in, 0);
  return protocol::coordinator_partition(of.group, partitions);
}

}  // namespace jackdaw::coordinator
