#include "envelope.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstring>

#include "api_entry.hpp"
#include "context/calls.hpp"
#include "context/node_pools.hpp"
#include "delegation.hpp"
#include "delegation_rules.hpp"
#include "forwarded_principal.hpp"
#include "forwarding.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/endian.hpp"
#include "jackdaw/coordinator/broker_settings.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/messages/envelope.hpp"
#include "jackdaw/protocol/messages/forwarded_answer.hpp"
#include "jackdaw/protocol/messages/forwarded_caller.hpp"
#include "jackdaw/protocol/messages/forwarded_stamp.hpp"
#include "rights.hpp"
#include "shard_state.hpp"

namespace jackdaw::broker {
namespace {

using protocol::error_code;

constexpr std::int16_t envelope_version = inter_node_version(protocol::api_key::envelope);
constexpr std::uint32_t answer_tag = 10000;
constexpr std::uint32_t caller_tag = 10000;
constexpr std::uint32_t latency_tag = 10001;
constexpr std::uint32_t delegation_tag = 10002;
constexpr std::uint32_t stamp_tag = 10003;
constexpr std::uint32_t token_id_tag = 10004;
constexpr std::uint32_t scram_user_tag = 10005;

std::optional<authenticated_identity> identity_in(const protocol::envelope_request& envelope, bytes_view encoded) {
  auto identity = decode_forwarded_principal(encoded);
  const auto* tag = envelope.unknown_tags.find(token_id_tag);
  if (identity && tag != nullptr) identity->token_id = as_text(tag->value);
  if (identity) identity->is_scram_user = envelope.unknown_tags.find(scram_user_tag) != nullptr;
  return identity;
}

std::vector<std::byte> envelope_frame(const protocol::envelope_request& message) {
  auto frame = request_frame(envelope_version, protocol::message_ref::of(message));
  JD_ASSERT(frame, message.request_data.size());
  return std::move(*frame);
}

std::vector<std::byte> encode_stamp(const shard_state& shard, const request_stamp& local) {
  const auto clock = *shard.pools().leader_clock.lock();
  const auto stamp = clock.translate(local);
  protocol::forwarded_stamp message;
  message.controller_epoch = clock.term().value();
  message.connection = static_cast<std::int64_t>(stamp.connection);
  message.sequence = static_cast<std::int64_t>(stamp.sequence);
  message.arrived_ns = stamp.arrived.time_since_epoch().count();
  message.sent_after_ns = stamp.sent_after.time_since_epoch().count();
  message.is_rechecked = stamp.is_rechecked;
  message.is_never_retried = stamp.is_never_retried;
  return protocol::encode_message(message, 0);
}

std::optional<fenced_request> decode_stamp(const protocol::envelope_request& envelope) {
  const auto* tag = envelope.unknown_tags.find(stamp_tag);
  if (tag == nullptr) return fenced_request{};
  const auto m = protocol::decode_message<protocol::forwarded_stamp>(tag->value, 0);
  if (!m) return std::nullopt;
  // The limit keeps the arithmetic on these times from overflowing.
  const auto time_of = [](std::int64_t ns) {
    return time_point(duration(std::clamp(ns, INT64_MIN / 4, INT64_MAX / 4)));
  };
  const request_stamp stamp{static_cast<std::uint64_t>(m->connection),
                            static_cast<std::uint64_t>(m->sequence),
                            time_of(m->arrived_ns),
                            time_of(m->sent_after_ns),
                            m->is_rechecked,
                            m->is_never_retried};
  return fenced_request{.stamp = stamp, .term = raft_term{m->controller_epoch}};
}

std::vector<std::byte> forwarding_envelope(const request& r, bytes_view instead, bytes_view stamp) {
  const auto* client = r.client();
  JD_ASSERT(client != nullptr, r.connection().value());
  const auto identity = encode_forwarded_principal(r.from());
  protocol::envelope_request message;
  message.request_data = instead;
  message.request_principal = identity;
  message.client_host_address = as_bytes(client->info.peer_address);
  protocol::forwarded_caller caller;
  caller.has_authorizer = r.home().access.is_enforced;
  caller.is_super_user = caller.has_authorizer && r.from().may_do_everything;
  caller.is_open_without_acls = policy_for(r).is_open_without_acls;
  const auto tag = protocol::encode_message(caller, 0);
  message.unknown_tags.add({caller_tag, tag});
  std::array<std::byte, sizeof(std::int32_t)> latency_ms{};
  if (r.api().key == protocol::api_key::consumer_group_heartbeat) {
    const auto latency = r.home().forwarding->group_latency().get(r.home().now.steady);
    store_be(latency_ms.data(), static_cast<std::int32_t>(latency / std::chrono::milliseconds(1)));
    message.unknown_tags.add({latency_tag, latency_ms});
  }
  if (!stamp.empty()) message.unknown_tags.add({stamp_tag, stamp});
  if (!r.from().token_id.empty()) message.unknown_tags.add({token_id_tag, as_bytes(r.from().token_id)});
  if (r.from().is_scram_user) message.unknown_tags.add({scram_user_tag, bytes_view{}});
  return envelope_frame(message);
}

}  // namespace

std::vector<std::byte> to_envelope(const request& r, const request_stamp& stamp) {
  return forwarding_envelope(r, r.frame()->view(), encode_stamp(r.home(), stamp));
}

std::vector<std::byte> to_envelope(const request& r, bytes_view instead) { return forwarding_envelope(r, instead, {}); }

// request_principal stays null, so that a node that does not know the tag executes nothing.
std::vector<std::byte> to_delegating_envelope(const shard_state& shard, const caller& user, std::string_view address,
                                              bytes_view encoded) {
  const auto tag = encode_forwarded_principal(user);
  protocol::envelope_request message;
  message.request_data = encoded;
  message.request_principal.reset();
  message.client_host_address = as_bytes(address);
  message.unknown_tags.add({delegation_tag, tag});
  const auto stamp = encode_stamp(shard, {.arrived = shard.now.steady, .sent_after = shard.now.steady});
  message.unknown_tags.add({stamp_tag, stamp});
  if (!user.token_id.empty()) message.unknown_tags.add({token_id_tag, as_bytes(user.token_id)});
  return envelope_frame(message);
}

result<enveloped_answer> from_envelope(bytes_view frame) {
  const auto decoded = protocol::decode_response<protocol::envelope_response>(frame, envelope_version);
  if (!decoded) return decoded.error();
  enveloped_answer answer;
  answer.error = decoded->body.error_code;
  if (decoded->body.response_data) answer.bytes = *decoded->body.response_data;
  if (const auto* tag = decoded->body.unknown_tags.find(answer_tag)) {
    const auto beside = protocol::decode_message<protocol::forwarded_answer>(tag->value, 0);
    if (!beside) return beside.error();
    answer.changed = beside->metadata_index;
    answer.mute_ms = std::max(0, beside->mute_ms);
  }
  if (const auto* tag = decoded->body.unknown_tags.find(delegation_tag)) answer.rejection = as_text(tag->value);
  return answer;
}

std::string describe_envelope_error(error_code code) {
  return "the active controller rejected the forwarded request: " + std::string(protocol::name_of(code));
}

// ---- at the active controller

namespace {

using outer_ptr = std::shared_ptr<request_ptr>;

void refuse_envelope(request& outer, error_code why) {
  protocol::envelope_response message;
  message.error_code = why;
  outer.respond(message);
}

void answer_with(request& outer, const api_entry& entry, const reply& inner) {
  if (inner.what != reply::action::send) return refuse_envelope(outer, error_code::invalid_request);
  JD_ASSERT(inner.slices.empty(), inner.slices.size());
  protocol::forwarded_answer beside;
  const bool changes = entry.by == answerer::controller && !entry.is_repeatable;
  if (changes) beside.metadata_index = outer.home().image->position().index;
  beside.mute_ms =
      static_cast<std::int32_t>(std::chrono::duration_cast<std::chrono::milliseconds>(inner.mute_for).count());
  const auto tag = protocol::encode_message(beside, 0);
  protocol::envelope_response message;
  message.response_data = inner.bytes.view().subspan(sizeof(std::int32_t));
  message.unknown_tags.add({answer_tag, tag});
  outer.respond(message);
}

// Only apis whose requests brokers forward come in an envelope.
const api_entry* find_enveloped(const shard_state& shard, const protocol::request_header& header) {
  const auto* entry = shard.find_api(header.api_key);
  if (entry == nullptr || entry->by == answerer::this_broker) return nullptr;
  const bool in_range = header.api_version >= entry->version_min && header.api_version <= entry->version_max;
  return in_range ? entry : nullptr;
}

// Kafka's brokers coordinate groups and transactions, so their settings say what clients may do there. For requests to
// the controller its own settings do; where these name no authorizer, and some broker has one, the brokers' settings
// count, too: else ACLs would end once controllers run apart.
caller_ptr as_its_broker_says(const caller_ptr& here, const protocol::envelope_request& asked,
                              const shard_state& shard) {
  static const security::access_policy with_acls{true, {}, false};
  static const security::access_policy open_without_acls{true, {}, true};
  const auto* tag = asked.unknown_tags.find(caller_tag);
  if (tag == nullptr) return here;
  const auto forwarded = protocol::decode_message<protocol::forwarded_caller>(tag->value, 0);
  if (!forwarded) return here;
  auto made = *here;
  bool is_exempt = forwarded->is_super_user;
  bool is_open = forwarded->is_open_without_acls;
  if (!forwarded->has_authorizer) {
    // Such a broker would open what all others guard by ACLs. It may be the next one to be restarted with an
    // authorizer, so the settings of a node that has one count.
    const auto others = shard.has_authorizer() ? coordinator::acl_settings_of_brokers(*shard.image) : std::nullopt;
    if (others && shard.access.is_enforced) return here;
    is_exempt = !others || std::ranges::binary_search(security::parse_super_users(others->super_users), made.name);
    is_open = others && others->is_open_without_acls;
  }
  made.may_do_everything = is_exempt || made.identity.type == node_principal_type;
  made.policy = is_open ? &open_without_acls : &with_acls;
  return std::make_shared<const caller>(std::move(made));
}

std::unique_ptr<connection> client_of(const shard_state& shard, const protocol::envelope_request& asked,
                                      const connection& from, authenticated_identity identity, answerer by) {
  auto client = std::make_unique<connection>();
  const auto& address = asked.client_host_address;
  client->info.id = from.info.id;
  client->info.listener = from.info.listener;
  client->info.peer_address.assign(reinterpret_cast<const char*>(address.data()), address.size());
  client->from = shard.caller_on(client->info, std::move(identity), {});
  if (const auto* tag = asked.unknown_tags.find(latency_tag);
      tag != nullptr && tag->value.size() == sizeof(std::int32_t))
    client->forwarding_latency = std::chrono::milliseconds(load_be<std::int32_t>(tag->value.data()));
  const bool is_open_here = !shard.access.is_enforced && shard.has_authorizer();
  if (by == answerer::coordinator || is_open_here) client->from = as_its_broker_says(client->from, asked, shard);
  return client;
}

void execute(const outer_ptr& outer, const protocol::envelope_request& asked, const connection& from) {
  auto& shard = (*outer)->home();
  auto frame = std::make_shared<buffer>(asked.request_data.size());
  std::copy(asked.request_data.begin(), asked.request_data.end(), frame->data());
  protocol::reader in(frame->view());
  auto header = protocol::decode_request_header(in);
  const auto* entry = header ? find_enveloped(shard, *header) : nullptr;
  auto fencing = decode_stamp(asked);
  if (entry == nullptr || !fencing) return refuse_envelope(**outer, error_code::invalid_request);
  auto identity = asked.request_principal ? identity_in(asked, *asked.request_principal) : std::nullopt;
  if (!identity) return refuse_envelope(**outer, error_code::principal_deserialization_failure);
  auto client = client_of(shard, asked, from, std::move(*identity), entry->by);
  const auto* api = protocol::find_api(header->api_key);
  const auto body_at = in.position();
  auto inner = std::make_unique<request>(shard, from.info.id, client->from, *api, std::move(*header), std::move(frame),
                                         body_at, [outer, entry](reply r) { answer_with(**outer, *entry, r); });
  inner->on_behalf_of(std::move(client));
  if (inner->notes() != nullptr) note_forwarder(*inner, **outer);
  inner->skip_quotas();
  inner->fencing() = std::move(*fencing);
  inner->on_no_controller([outer](const request_ptr& r) {
    const bool is_outdated = r->fencing().verdict == fence_verdict::outdated;
    refuse_envelope(**outer, is_outdated ? outdated_request_error : error_code::not_controller);
  });
  shard.forwarding->handle_forwarded(std::move(inner), *entry);
}

// ---- delegated requests

void reject_delegated(request& outer, std::string_view reason) {
  protocol::envelope_response message;
  message.error_code = error_code::invalid_request;
  message.unknown_tags.add({delegation_tag, as_bytes(reason)});
  outer.respond(message);
}

// The generated encoder needs response_data in memory, but the records of a Fetch are sent from their files.
void respond_delegated(request& outer, reply inner) {
  if (inner.what != reply::action::send) return reject_delegated(outer, inner.reason);
  protocol::forwarded_answer beside;
  beside.mute_ms = static_cast<std::int32_t>(inner.mute_for / std::chrono::milliseconds(1));
  const auto tag = protocol::encode_message(beside, 0);
  protocol::envelope_response without_data;
  without_data.unknown_tags.add({answer_tag, tag});
  const auto fields = protocol::encode_message(without_data, envelope_version);
  constexpr std::size_t size_bytes = sizeof(std::int32_t);
  constexpr std::size_t prefix_bytes_max = 16;
  buffer bytes(prefix_bytes_max + inner.bytes.size() + fields.size());
  protocol::writer out(bytes.span());
  out.fixed(std::int32_t{0});
  out.fixed(outer.correlation().value());
  out.uvarint(0);  // the header's tagged fields
  out.uvarint(static_cast<std::uint32_t>(inner.size_bytes() - size_bytes + 1));
  for (auto& s : inner.slices) s.at += out.written() - size_bytes;
  out.raw(inner.bytes.view().subspan(size_bytes));
  out.raw(bytes_view(fields).subspan(1));  // after the null response_data
  bytes.resize(out.written());
  store_be(bytes.data(),
           static_cast<std::int32_t>(bytes.size() - size_bytes + inner.size_bytes() - inner.bytes.size()));
  outer.respond_frame(std::move(bytes), std::move(inner.slices));
}

// This broker may execute the request itself, where no fence sees it. Both brokers know the controller's clock well
// enough to recognize a change that the network has delayed.
bool is_late_change(const shard_state& shard, const protocol::envelope_request& envelope) {
  constexpr duration delay_max = std::chrono::seconds(2);
  const auto fencing = decode_stamp(envelope);
  const auto traits = traits_of_request(envelope.request_data, shard.find_api);
  if (!fencing || !fencing->stamp || !traits || !traits->may_change) return false;
  const auto clock = *shard.pools().leader_clock.lock();
  if (fencing->term != clock.term()) return true;
  return clock.term() != raft_term{0} &&
         clock.translate({.arrived = shard.now.steady}).arrived > fencing->stamp->arrived + delay_max;
}

void handle_delegated(request_ptr outer, const protocol::envelope_request& asked, bytes_view encoded_principal) {
  auto identity = identity_in(asked, encoded_principal);
  if (!identity) return reject_delegated(*outer, "the principal is invalid");
  auto& shard = outer->home();
  if (is_late_change(shard, asked))
    return reject_delegated(*outer, "it was delayed in the network, or the active controller changed; try again");
  const auto frame = outer->frame();  // `asked` has views of it
  const request* envelope = outer.get();
  execute_delegated(shard, std::move(*identity), as_text(asked.client_host_address), asked.request_data, envelope,
                    [outer = std::move(outer)](reply inner) { respond_delegated(*outer, std::move(inner)); });
}

}  // namespace

void handle_envelope(request_ptr r) {
  protocol::envelope_request asked;
  if (!r->decode(asked)) return;
  const auto* from = r->client();
  if (from == nullptr) return;
  r->skip_activity();
  // Some requests wait for minutes for other members of their group, whose requests come by the same connection.
  r->let_others_pass();
  if (const auto* tag = asked.unknown_tags.find(delegation_tag))
    return handle_delegated(std::move(r), asked, tag->value);
  if (!r->home().controller.is_here) return refuse_envelope(*r, error_code::not_controller);
  execute(std::make_shared<request_ptr>(std::move(r)), asked, *from);
}

}  // namespace jackdaw::broker
