// GetTelemetrySubscriptions and PushTelemetry (KIP-714). The shard that knows the client instance answers both.
#include "clients/telemetry/client_telemetry.hpp"

#include "entry/shard_calls.hpp"
#include "handlers/handlers.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/protocol/messages/get_telemetry_subscriptions.hpp"

namespace jackdaw::broker {
namespace {

using controller::client_fact;
using protocol::error_code;

// A payload may expand to so many times what a client may send.
constexpr std::size_t expansion_max = 16;
constexpr std::size_t points_max = 65'536;

// "host:port", an IPv6 host in brackets.
std::pair<std::string, std::string> split_address(const std::string& address) {
  const auto colon = address.rfind(':');
  if (colon == std::string::npos) return {address, {}};
  std::string host = address.substr(0, colon);
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  return {std::move(host), address.substr(colon + 1)};
}

controller::client_facts facts_of(const request& r, const uuid& instance) {
  controller::client_facts facts;
  const auto fact = [&facts](client_fact f) -> std::string& { return facts[static_cast<std::size_t>(f)]; };
  fact(client_fact::client_id) = r.client_id();
  fact(client_fact::client_instance_id) = to_string(instance);
  if (const auto* c = r.home().find_connection(r.connection())) {
    fact(client_fact::client_software_name) = c->software_name;
    fact(client_fact::client_software_version) = c->software_version;
    auto [host, port] = split_address(c->info.peer_address);
    fact(client_fact::client_source_address) = std::move(host);
    fact(client_fact::client_source_port) = std::move(port);
  }
  return facts;
}

task<error_code> accept_push(shard_state& owner, const protocol::push_telemetry_request* push,
                             const controller::client_facts* client) {
  JD_ASSERT(owner.telemetry_owner_of(push->client_instance_id) == owner.id(), owner.id().value());
  const auto limit = static_cast<std::size_t>(owner.config().telemetry_max_bytes);
  const auto verdict = owner.telemetry.may_push(*push, limit, *client, owner.now);
  if (verdict != error_code::none || push->metrics.empty()) co_return verdict;
  auto decoded = co_await on_worker(owner, work_class::bulk, [&] {
    return decode_push(static_cast<protocol::codec>(push->compression_type), push->metrics, limit * expansion_max,
                       points_max);
  });
  if (!decoded)
    co_return decoded.error().code == errc::too_large ? error_code::telemetry_too_large : error_code::invalid_record;
  owner.telemetry.keep(push->client_instance_id, std::move(*decoded), owner.now);
  co_return error_code::none;
}

// Waiting would block the connection's later requests. Clients retry after this error.
template <class Response>
bool reject_if_stalled(request& r, const uuid& instance) {
  if (!r.home().is_stalled(r.home().telemetry_owner_of(instance))) return false;
  Response response;
  response.error_code = error_code::throttling_quota_exceeded;
  r.respond(response);
  return true;
}

}  // namespace

task<> handle_get_telemetry_subscriptions(request_ptr r) {
  protocol::get_telemetry_subscriptions_request asked;
  if (!r->decode(asked)) co_return;
  auto& shard = r->home();
  auto instance = asked.client_instance_id;
  if (is_reserved_instance(instance)) instance = random_uuid(shard.random);
  if (reject_if_stalled<protocol::get_telemetry_subscriptions_response>(*r, instance)) co_return;
  const auto client = facts_of(*r, instance);
  const auto found = co_await on_shard(shard, shard.telemetry_owner_of(instance), [&](shard_state& owner) {
    return owner.telemetry.get(instance, client, owner.now);
  });
  protocol::get_telemetry_subscriptions_response message;
  message.error_code = found.error;
  if (found.error != error_code::none) co_return r->respond(message);
  message.client_instance_id = instance;
  message.subscription_id = found.id;
  for (const auto codec : {protocol::codec::zstd, protocol::codec::lz4, protocol::codec::gzip, protocol::codec::snappy})
    message.accepted_compression_types.push_back(static_cast<std::int8_t>(codec));
  message.push_interval_ms = found.wanted.interval_ms;
  message.telemetry_max_bytes = shard.config().telemetry_max_bytes;
  message.delta_temporality = true;
  for (const auto& m : found.wanted.metrics) message.requested_metrics.push_back(m);
  r->respond(message);
}

task<> handle_push_telemetry(request_ptr r) {
  protocol::push_telemetry_request push;
  if (!r->decode(push)) co_return;
  auto& shard = r->home();
  if (reject_if_stalled<protocol::push_telemetry_response>(*r, push.client_instance_id)) co_return;
  const auto client = facts_of(*r, push.client_instance_id);
  protocol::push_telemetry_response message;
  message.error_code = co_await on_shard(shard, shard.telemetry_owner_of(push.client_instance_id),
                                         [&](shard_state& owner) { return accept_push(owner, &push, &client); });
  r->respond(message);
}

}  // namespace jackdaw::broker
