// FindCoordinator: which broker answers for a group, a transactional id or a share group's partition. The leaders of an
// internal topic's partitions are the coordinators; the first client that asks has the topic created, as in Kafka.
#include "jackdaw/protocol/messages/find_coordinator.hpp"

#include <algorithm>
#include <charconv>

#include "entry/forwarding.hpp"
#include "entry/group_coordinators.hpp"
#include "entry/kafkajs.hpp"
#include "entry/shard_state.hpp"
#include "handlers/cluster_view.hpp"
#include "handlers/handler_waits.hpp"
#include "handlers/handlers.hpp"
#include "handlers/topics/internal_topics.hpp"

namespace jackdaw::broker {
namespace {

using coordinator::state_topic;
using protocol::error_code;
using protocol::find_coordinator_request;

enum class coordinator_kind : std::int8_t { group = 0, transaction = 1, share = 2 };

// Nothing for an unknown kind.
std::optional<state_topic> topic_of_kind(std::int8_t kind) {
  switch (static_cast<coordinator_kind>(kind)) {
    case coordinator_kind::group: return state_topic::offsets;
    case coordinator_kind::transaction: return state_topic::transactions;
    case coordinator_kind::share: return state_topic::shares;
  }
  return std::nullopt;
}

// "GROUP:TOPIC-ID:PARTITION": brokers ask by this key for the coordinator that keeps a share group's progress.
bool is_share_key(std::string_view key) {
  const auto last = key.rfind(':');
  const auto before = last == std::string_view::npos || last == 0 ? std::string_view::npos : key.rfind(':', last - 1);
  if (before == std::string_view::npos || before == 0) return false;
  std::int32_t partition = 0;
  const auto number = key.substr(last + 1);
  const auto [end, problem] = std::from_chars(number.data(), number.data() + number.size(), partition);
  return problem == std::errc{} && end == number.data() + number.size() &&
         parse_uuid(key.substr(before + 1, last - before - 1));
}

struct found_coordinator {
  error_code error = error_code::none;
  std::string_view message = "NONE";
  broker_id id{-1};
  const metadata::broker_endpoint* endpoint = nullptr;
};

constexpr std::int16_t version_many_keys = 4;
constexpr std::int16_t version_shares = 6;

// Why this client may not know the coordinator; `none` if it may.
error_code why_denied(const request& r, std::int8_t kind, std::string_view key) {
  switch (static_cast<coordinator_kind>(kind)) {
    case coordinator_kind::group:
      if (authorize(r, acl_operation::describe, resource_type::group, key)) break;
      return error_code::group_authorization_failed;
    case coordinator_kind::transaction:
      if (authorize(r, acl_operation::describe, resource_type::transactional_id, key)) break;
      return error_code::transactional_id_authorization_failed;
    case coordinator_kind::share:
      if (authorize(r, acl_operation::cluster_action, resource_type::cluster, metadata::cluster_resource)) break;
      return error_code::cluster_authorization_failed;
  }
  return error_code::none;
}

// Why no key of this kind has a coordinator; no error if keys may have one.
found_coordinator verdict_on_kind(std::int8_t kind, std::int16_t version) {
  const auto topic = topic_of_kind(kind);
  if (!topic || (topic == state_topic::shares && version < version_shares)) {
    return {error_code::invalid_request,
            "Invalid coordinator key type: expected 0 (group), 1 (transaction) or, since version 6, 2 (share)."};
  }
  return {};
}

found_coordinator find_by_key(const request& r, state_topic topic, std::string_view key, std::string_view listener) {
  const auto& shard = r.home();
  const auto& image = *shard.image;
  if (topic == state_topic::shares && !is_share_key(key)) {
    return {error_code::invalid_request, "Invalid share coordinator key: expected GROUP:TOPIC-ID:PARTITION."};
  }
  constexpr auto none = error_code::coordinator_not_available;
  // No other broker stands in until the topic exists: clients that ask a moment later would get another coordinator for
  // the same group. The console joins no group, and does not create the topic.
  if (!r.is_delegated() && image.find_topic(coordinator::name_of(topic)) == nullptr) {
    return {none, "The coordinator's internal topic is being created; try again."};
  }
  const auto& unavailable = shard.forwarding->outage().status().unavailable_brokers;
  const auto id = topic == state_topic::transactions && needs_stable_coordinator(r)
                      ? stable_coordinator_of(image, topic, key, unavailable)
                      : coordinator_of(image, topic, key, unavailable);
  if (!id) return {none, "No broker is available; try again."};
  const auto* endpoint = endpoint_of(*image.find_broker(*id), listener);
  if (endpoint == nullptr) return {none, "The coordinator does not have the listener on which this request arrived."};
  return {error_code::none, "NONE", *id, endpoint};
}

// The answer up to version 3, and each row of it since, have the same fields.
template <class Row>
void fill(Row& row, const found_coordinator& found) {
  row.node_id = found.id;
  row.host = found.endpoint != nullptr ? std::string_view(found.endpoint->host) : std::string_view();
  row.port = found.endpoint != nullptr ? found.endpoint->port : -1;
  row.error_code = found.error;
  row.error_message = found.message;
}

void answer_find(request& r, const find_coordinator_request& asked) {
  const auto* c = r.client();
  if (c == nullptr) return;
  const auto verdict = verdict_on_kind(asked.key_type, r.version());
  const auto look_up = [&](std::string_view key) {
    if (const auto why = why_denied(r, asked.key_type, key); why != error_code::none)
      return found_coordinator{why, "Authorization failed."};
    return verdict.error != error_code::none ? verdict
                                             : find_by_key(r, *topic_of_kind(asked.key_type), key, c->info.listener);
  };
  protocol::find_coordinator_response answer;
  if (r.version() < version_many_keys) fill(answer, look_up(asked.key));
  for (const auto key : asked.coordinator_keys) {
    auto& row = answer.coordinators.emplace_back();
    row.key = key;
    fill(row, look_up(key));
    if (row.error_code == error_code::none) row.error_message = "";  // "NONE" only where one key is asked for
  }
  r.respond(answer);
}

}  // namespace

task<> handle_find_coordinator(request_ptr r) {
  find_coordinator_request asked;
  if (!r->decode(asked)) co_return;
  const bool names_any = r->version() < version_many_keys || !asked.coordinator_keys.empty();
  const auto verdict = verdict_on_kind(asked.key_type, r->version());
  const auto may_ask = [&](std::string_view key) { return why_denied(*r, asked.key_type, key) == error_code::none; };
  const bool may_ask_any = r->version() < version_many_keys
                               ? may_ask(asked.key)
                               : std::any_of(asked.coordinator_keys.begin(), asked.coordinator_keys.end(), may_ask);
  if (names_any && may_ask_any && verdict.error == error_code::none) {
    const std::vector<std::string_view> topic(1, coordinator::name_of(*topic_of_kind(asked.key_type)));
    co_await ensure_internal_topics(*r, topic, true);
  }
  if (decode_again(*r, asked)) answer_find(*r, asked);
}

}  // namespace jackdaw::broker
