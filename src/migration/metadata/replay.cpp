#include "metadata/replay.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/protocol/messages/access_control_entry_record.hpp"
#include "jackdaw/protocol/messages/broker_registration_change_record.hpp"
#include "jackdaw/protocol/messages/clear_elr_record.hpp"
#include "jackdaw/protocol/messages/client_quota_record.hpp"
#include "jackdaw/protocol/messages/config_record.hpp"
#include "jackdaw/protocol/messages/delegation_token_record.hpp"
#include "jackdaw/protocol/messages/feature_level_record.hpp"
#include "jackdaw/protocol/messages/partition_change_record.hpp"
#include "jackdaw/protocol/messages/partition_record.hpp"
#include "jackdaw/protocol/messages/producer_ids_record.hpp"
#include "jackdaw/protocol/messages/register_broker_record.hpp"
#include "jackdaw/protocol/messages/remove_access_control_entry_record.hpp"
#include "jackdaw/protocol/messages/remove_delegation_token_record.hpp"
#include "jackdaw/protocol/messages/remove_topic_record.hpp"
#include "jackdaw/protocol/messages/remove_user_scram_credential_record.hpp"
#include "jackdaw/protocol/messages/topic_record.hpp"
#include "jackdaw/protocol/messages/unregister_broker_record.hpp"
#include "jackdaw/protocol/messages/user_scram_credential_record.hpp"
#include "jackdaw/protocol/messages/zk_migration_state_record.hpp"
#include "metadata/kafka_format.hpp"

namespace jackdaw::migration::kraft {
namespace {

using metadata::broker_list;

// Leaves room for the increments of the import and of later elections.
constexpr std::int32_t epoch_max = INT32_MAX - 1'000'000;

result<void> replay(cluster_state& s, const protocol::register_broker_record& r) {
  if (r.broker_id.value() < 0 || r.broker_epoch.value() > INT64_MAX / 2)
    return fail(errc::corrupt, "invalid broker ID or epoch");
  metadata::broker_registered b;
  b.id = r.broker_id;
  b.epoch = r.broker_epoch;
  b.incarnation = r.incarnation_id;
  for (const auto& e : r.end_points)
    b.endpoints.push_back({std::string(e.name), std::string(e.host), e.port, e.security_protocol});
  if (r.rack) b.rack = std::string(*r.rack);
  b.directories = r.log_dirs;
  s.brokers[r.broker_id] = {std::move(b), r.cordoned_log_dirs.value_or(std::vector<uuid>{})};
  return {};
}

result<void> replay(cluster_state& s, const protocol::unregister_broker_record& r) {
  s.brokers.erase(r.broker_id);
  return {};
}

result<void> replay(cluster_state& s, const protocol::broker_registration_change_record& r) {
  const auto found = s.brokers.find(r.broker_id);
  if (found == s.brokers.end()) return fail(errc::corrupt, fmt::format("unknown broker {}", r.broker_id.value()));
  if (!r.log_dirs.empty()) found->second.registration.directories = r.log_dirs;
  if (r.cordoned_log_dirs) found->second.cordoned = *r.cordoned_log_dirs;
  return {};
}

error unknown_topic_id(const uuid& id) { return fail(errc::corrupt, "unknown topic ID " + to_string(id)); }

result<void> replay(cluster_state& s, const protocol::topic_record& r) {
  if (s.topics.try_emplace(r.topic_id, cluster_state::topic{std::string(r.name)}).first->second.name == r.name)
    return {};
  return fail(errc::corrupt, "duplicate topic ID " + to_string(r.topic_id));
}

result<void> replay(cluster_state& s, const protocol::remove_topic_record& r) {
  const auto found = s.topics.find(r.topic_id);
  if (found == s.topics.end()) return unknown_topic_id(r.topic_id);
  s.configs.erase({metadata::config_resource::topic, found->second.name});
  s.topics.erase(found);
  return {};
}

void update(broker_list& list, const std::optional<std::vector<broker_id>>& change) {
  if (change) list = broker_list(*change);
}

result<void> check_epochs(const metadata::partition_state& state) {
  if (std::max(state.leader_epoch.value(), state.partition_epoch.value()) <= epoch_max) return {};
  return fail(errc::corrupt, "leader epoch or partition epoch out of range");
}

result<void> replay(cluster_state& s, const protocol::partition_record& r) {
  const auto found = s.topics.find(r.topic_id);
  if (found == s.topics.end()) return unknown_topic_id(r.topic_id);
  metadata::partition_state state;
  state.replicas = broker_list(r.replicas);
  state.isr = broker_list(r.isr);
  state.adding_replicas = broker_list(r.adding_replicas);
  state.removing_replicas = broker_list(r.removing_replicas);
  update(state.elr, r.eligible_leader_replicas);
  update(state.last_known_elr, r.last_known_elr);
  state.leader = r.leader;
  state.leader_epoch = std::max(r.leader_epoch, leader_epoch{0});
  state.partition_epoch = metadata::partition_epoch{std::max(r.partition_epoch, 0)};
  found->second.partitions[r.partition_id] = {state, r.directories};
  return check_epochs(state);
}

result<void> replay(cluster_state& s, const protocol::partition_change_record& r) {
  constexpr broker_id unchanged{-2};
  const auto topic = s.topics.find(r.topic_id);
  if (topic == s.topics.end()) return unknown_topic_id(r.topic_id);
  const auto found = topic->second.partitions.find(r.partition_id);
  if (found == topic->second.partitions.end())
    return fail(errc::corrupt, fmt::format("unknown partition {}-{}", topic->second.name, r.partition_id.value()));
  auto& [state, directories] = found->second;
  if (r.directories) directories = *r.directories;
  update(state.replicas, r.replicas);
  update(state.isr, r.isr);
  update(state.adding_replicas, r.adding_replicas);
  update(state.removing_replicas, r.removing_replicas);
  update(state.elr, r.eligible_leader_replicas);
  update(state.last_known_elr, r.last_known_elr);
  if (r.leader != unchanged) {
    state.leader = r.leader;
    ++state.leader_epoch;
  }
  ++state.partition_epoch;
  return check_epochs(state);
}

result<void> replay(cluster_state& s, const protocol::clear_elr_record& r) {
  for (auto& [id, topic] : s.topics) {
    if (!r.topic_name.empty() && r.topic_name != topic.name) continue;
    for (auto& [index, p] : topic.partitions) p.state.elr = p.state.last_known_elr = {};
  }
  return {};
}

result<void> replay(cluster_state& s, const protocol::config_record& r) {
  using enum metadata::config_resource;
  const auto type = static_cast<metadata::config_resource>(r.resource_type);
  if (type != topic && type != broker && type != client_metrics && type != group)
    return fail(errc::unsupported, fmt::format("ConfigRecord with resource type {}", int{r.resource_type}));
  auto& configs = s.configs[{type, std::string(r.resource_name)}];
  configs.erase(std::string(r.name));
  if (r.value) configs.emplace(r.name, *r.value);
  return {};
}

result<void> replay(cluster_state& s, const protocol::client_quota_record& r) {
  metadata::client_quota_changed quota{{}, std::string(r.key), r.remove ? std::nullopt : std::optional(r.value)};
  for (const auto& part : r.entity) quota.entity.parts.emplace(part.entity_type, part.entity_name);
  return s.rest.apply(std::move(quota));
}

result<void> replay(cluster_state& s, const protocol::delegation_token_record& r) {
  metadata::delegation_token token{.owner = std::string(r.owner),
                                   .requester = std::string(r.requester),
                                   .renewers = std::vector<std::string>(r.renewers.begin(), r.renewers.end()),
                                   .issued = {r.issue_timestamp},
                                   .expires = {r.expiration_timestamp},
                                   .ends = {r.max_timestamp}};
  return s.rest.apply(metadata::delegation_token_changed{std::string(r.token_id), std::move(token)});
}

result<void> replay(cluster_state& s, const protocol::remove_delegation_token_record& r) {
  return s.rest.apply(metadata::delegation_token_changed{std::string(r.token_id), std::nullopt});
}

result<void> replay(cluster_state& s, const protocol::user_scram_credential_record& r) {
  using enum metadata::scram_mechanism;
  const auto mechanism = static_cast<metadata::scram_mechanism>(r.mechanism);
  if (mechanism != sha_256 && mechanism != sha_512)
    return fail(errc::unsupported, fmt::format("UserScramCredentialRecord with mechanism {}", int{r.mechanism}));
  metadata::scram_credential credential{std::string(as_text(r.salt)), std::string(as_text(r.stored_key)),
                                        std::string(as_text(r.server_key)), r.iterations};
  return s.rest.apply(metadata::scram_credential_changed{{std::string(r.name), mechanism}, std::move(credential)});
}

result<void> replay(cluster_state& s, const protocol::remove_user_scram_credential_record& r) {
  const metadata::scram_user user{std::string(r.name), static_cast<metadata::scram_mechanism>(r.mechanism)};
  return s.rest.apply(metadata::scram_credential_changed{user, std::nullopt});
}

result<void> replay(cluster_state& s, const protocol::access_control_entry_record& r) {
  s.acls[r.id] = {static_cast<metadata::resource_type>(r.resource_type),
                  static_cast<metadata::pattern_type>(r.pattern_type),
                  std::string(r.resource_name),
                  std::string(r.principal),
                  static_cast<metadata::acl_permission>(r.permission_type),
                  static_cast<metadata::acl_operation>(r.operation),
                  std::string(r.host)};
  return {};
}

result<void> replay(cluster_state& s, const protocol::remove_access_control_entry_record& r) {
  s.acls.erase(r.id);
  return {};
}

result<void> replay(cluster_state& s, const protocol::feature_level_record& r) {
  return s.rest.apply(metadata::feature_level_set{std::string(r.name), r.feature_level});
}

result<void> replay(cluster_state& s, const protocol::producer_ids_record& r) {
  const auto next = std::max(r.next_producer_id, s.rest.current().next_producer_id());
  return s.rest.apply(metadata::producer_ids_allocated{broker_id{}, broker_epoch{}, next});
}

result<void> replay(cluster_state& s, const protocol::zk_migration_state_record& r) {
  constexpr std::int8_t never_migrated = 0;
  constexpr std::int8_t finalized = 3;
  s.is_migrating_from_zookeeper = r.zk_migration_state != never_migrated && r.zk_migration_state != finalized;
  return {};
}

struct frame {
  record_type type;
  std::uint32_t version;
  bytes_view message;
};

result<frame> parse_frame(bytes_view value) {
  protocol::reader in(value);
  const auto framing = in.uvarint();
  const frame parsed{static_cast<record_type>(in.uvarint()), in.uvarint(), in.take(in.remaining())};
  if (!in.ok()) return fail(errc::corrupt, "truncated metadata record");
  if (framing != frame_version) return fail(errc::unsupported, fmt::format("frame version {}", framing));
  return parsed;
}

template <class Message>
result<void> replay_as(cluster_state& s, const frame& f) {
  const auto message = decode_unframed<Message>(f.message, f.version);
  if (!message) return message.error();
  return replay(s, *message);
}

result<void> replay_frame(cluster_state& s, const frame& f) {
  using enum record_type;
  switch (f.type) {
    case register_broker: return replay_as<protocol::register_broker_record>(s, f);
    case unregister_broker: return replay_as<protocol::unregister_broker_record>(s, f);
    case broker_registration_change: return replay_as<protocol::broker_registration_change_record>(s, f);
    case topic: return replay_as<protocol::topic_record>(s, f);
    case remove_topic: return replay_as<protocol::remove_topic_record>(s, f);
    case partition: return replay_as<protocol::partition_record>(s, f);
    case partition_change: return replay_as<protocol::partition_change_record>(s, f);
    case clear_elr: return replay_as<protocol::clear_elr_record>(s, f);
    case config: return replay_as<protocol::config_record>(s, f);
    case client_quota: return replay_as<protocol::client_quota_record>(s, f);
    case delegation_token: return replay_as<protocol::delegation_token_record>(s, f);
    case remove_delegation_token: return replay_as<protocol::remove_delegation_token_record>(s, f);
    case user_scram_credential: return replay_as<protocol::user_scram_credential_record>(s, f);
    case remove_user_scram_credential: return replay_as<protocol::remove_user_scram_credential_record>(s, f);
    case access_control_entry: return replay_as<protocol::access_control_entry_record>(s, f);
    case remove_access_control_entry: return replay_as<protocol::remove_access_control_entry_record>(s, f);
    case feature_level: return replay_as<protocol::feature_level_record>(s, f);
    case producer_ids: return replay_as<protocol::producer_ids_record>(s, f);
    case zk_migration_state: return replay_as<protocol::zk_migration_state_record>(s, f);
    // Their fields don't matter: all brokers start fenced, and Jackdaw has no controller registrations.
    case fence_broker:
    case unfence_broker:
    case register_controller:
    case unregister_controller:
    case no_op:
    case begin_transaction:
    case end_transaction:
    case abort_transaction:
      if (f.version == 0) return {};
  }
  return fail(errc::unsupported, fmt::format("type {} version {}", static_cast<std::uint32_t>(f.type), f.version));
}

}  // namespace

result<void> replayer::apply(bytes_view value) {
  const auto parsed = parse_frame(value);
  if (!parsed) return parsed.error();
  if (parsed->type == record_type::begin_transaction) {
    if (transaction_) return fail(errc::corrupt, "nested metadata transaction");
    transaction_.emplace();
  } else if (parsed->type == record_type::end_transaction || parsed->type == record_type::abort_transaction) {
    if (!transaction_) return fail(errc::corrupt, "end of a metadata transaction that did not begin");
    auto values = std::move(*transaction_);
    transaction_.reset();
    if (parsed->type == record_type::abort_transaction) values.clear();
    for (const auto& held : values) {
      if (auto applied = replay_frame(state_, *parse_frame(as_bytes(held))); !applied) return applied;
    }
  } else if (transaction_) {
    transaction_->emplace_back(as_text(value));
    return {};
  }
  return replay_frame(state_, *parsed);
}

}  // namespace jackdaw::migration::kraft
