#include "delegation_rules.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "api_entry.hpp"
#include "jackdaw/link/requests.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/messages/alter_client_quotas.hpp"
#include "jackdaw/protocol/messages/alter_cluster_link.hpp"
#include "jackdaw/protocol/messages/call_schema_registry.hpp"
#include "jackdaw/protocol/messages/create_partitions.hpp"
#include "jackdaw/protocol/messages/create_topics.hpp"
#include "jackdaw/protocol/messages/fetch.hpp"
#include "jackdaw/protocol/messages/incremental_alter_configs.hpp"
#include "jackdaw/protocol/messages/restore_topic.hpp"
#include "jackdaw/registry/rest_interface.hpp"

namespace jackdaw::broker {
namespace {

namespace delegated_apis {

using enum protocol::api_key;

constexpr protocol::api_key reads[] = {
    list_offsets,
    metadata,
    offset_fetch,
    find_coordinator,
    describe_groups,
    list_groups,
    api_versions,
    offset_for_leader_epoch,
    describe_acls,
    describe_configs,
    describe_log_dirs,
    list_partition_reassignments,
    describe_client_quotas,
    describe_user_scram_credentials,
    describe_quorum,
    describe_cluster,
    describe_producers,
    describe_transactions,
    list_transactions,
    consumer_group_describe,
    list_config_resources,
    describe_topic_partitions,
    share_group_describe,
    streams_group_describe,
    describe_share_group_offsets,
    describe_statistics,
    describe_cluster_links,
    fetch_checkpoint_offsets,
    list_deleted_topics,
};
// Each must cause a cluster event that has the caller's principal.
constexpr protocol::api_key changes[] = {
    produce,
    offset_commit,
    delete_topics,
    delete_records,
    init_producer_id,
    write_txn_markers,
    create_acls,
    delete_acls,
    delete_groups,
    elect_leaders,
    alter_partition_reassignments,
    offset_delete,
    alter_user_scram_credentials,
    alter_share_group_offsets,
    delete_share_group_offsets,
};

}  // namespace delegated_apis

template <class Request>
request_traits traits_unless_validating(protocol::reader& body, std::int16_t version) {
  const auto message = protocol::decode_message<Request>(body, version);
  return {.may_change = !message || !message->validate_only};
}

// A follower's fetch moves the high watermark, and a session needs a connection.
std::optional<request_traits> fetch_traits(protocol::reader& body, std::int16_t version) {
  const auto message = protocol::decode_message<protocol::fetch_request>(body, version);
  constexpr broker_id consumer{-1};
  if (!message || message->replica_id != consumer || message->replica_state.replica_id != consumer) return std::nullopt;
  if (message->session_id != 0 || message->session_epoch != fetch_session::epoch_final) return std::nullopt;
  return request_traits{.may_change = false, .max_wait = duration_of_ms(std::max(message->max_wait_ms, 0))};
}

request_traits registry_traits(protocol::reader& body, std::int16_t version) {
  const auto message = protocol::decode_message<protocol::call_schema_registry_request>(body, version);
  if (!message) return {};
  registry::rest_call call;
  call.method = message->method;
  call.segments.assign(message->segments.begin(), message->segments.end());
  return {.may_change = registry::may_change(call)};
}

// The console never sends a source's address or credentials, and does not switch topics over.
std::optional<request_traits> link_change_traits(protocol::reader& body, std::int16_t version) {
  const auto message = protocol::decode_message<protocol::alter_cluster_link_request>(body, version);
  if (!message) return std::nullopt;
  const link::action action{message->action};
  if (action != link::action::pause && action != link::action::resume) return std::nullopt;
  return request_traits{};
}

std::optional<request_traits> traits_of_body(protocol::api_key key, protocol::reader& body, std::int16_t version) {
  using protocol::api_key;
  if (std::ranges::count(delegated_apis::reads, key) != 0) return request_traits{.may_change = false};
  if (std::ranges::count(delegated_apis::changes, key) != 0) return request_traits{};
  switch (key) {
    case api_key::fetch: return fetch_traits(body, version);
    case api_key::call_schema_registry: return registry_traits(body, version);
    case api_key::create_topics: return traits_unless_validating<protocol::create_topics_request>(body, version);
    case api_key::restore_topic: return traits_unless_validating<protocol::restore_topic_request>(body, version);
    case api_key::create_partitions:
      return traits_unless_validating<protocol::create_partitions_request>(body, version);
    case api_key::incremental_alter_configs:
      return traits_unless_validating<protocol::incremental_alter_configs_request>(body, version);
    case api_key::alter_client_quotas:
      return traits_unless_validating<protocol::alter_client_quotas_request>(body, version);
    case api_key::alter_cluster_link: return link_change_traits(body, version);
    default: return std::nullopt;
  }
}

}  // namespace

result<request_traits> traits_of_request(bytes_view frame, shard_state::find_api_function find_api) {
  protocol::reader in(frame);
  const auto header = protocol::decode_request_header(in);
  const auto* entry = header ? find_api(header->api_key) : nullptr;
  if (entry == nullptr) return fail(errc::unsupported, "the request's API is not supported");
  const auto version = header->api_version;
  const bool in_range = version >= entry->version_min && version <= entry->version_max;
  auto traits = in_range ? traits_of_body(entry->key, in, version) : std::nullopt;
  if (!traits) {
    return fail(errc::unsupported, fmt::format("this {} v{} request is not available to the console",
                                               protocol::find_api(header->api_key)->name, version));
  }
  traits->is_for_any_broker =
      entry->by != answerer::this_broker && entry->stays_here == nullptr && entry->answer_own_part == nullptr;
  return *traits;
}

}  // namespace jackdaw::broker
