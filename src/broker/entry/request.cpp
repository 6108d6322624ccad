#include "request.hpp"

#include <fmt/format.h>

#include <cstring>

#include "request_observer.hpp"
#include "shard_state.hpp"

namespace jackdaw::broker {
namespace {

// Clients send these to a broker's advertised address, and never to a bootstrap address.
constexpr bool is_sent_to_advertised_address(protocol::api_key key) noexcept {
  switch (key) {
    case protocol::api_key::produce:
    case protocol::api_key::fetch:
    case protocol::api_key::share_fetch:
    case protocol::api_key::list_offsets:
    case protocol::api_key::join_group:
    case protocol::api_key::consumer_group_heartbeat:
    case protocol::api_key::list_groups: return true;
    default: return false;
  }
}

}  // namespace

request::request(shard_state& shard, connection_id connection, caller_ptr from, const protocol::api_description& api,
                 protocol::request_header header, std::shared_ptr<buffer> frame, std::size_t body_at, reply_sink sink)
    : shard_(&shard),
      connection_(connection),
      from_(std::move(from)),
      api_(&api),
      header_(std::move(header)),
      frame_(std::move(frame)),
      body_at_(body_at),
      sink_(std::move(sink)),
      arrived_(shard.now.steady),
      begun_(shard.env.read_clock()) {
  JD_ASSERT(from_ != nullptr, connection_.value());
  shard.activity.times.begins(begun_);
  if (shard.observer) notes_ = shard.observer->begin(*this);
  is_traced_ = notes_ || (shard.access.is_enforced && shard.env.is_logged(log_level::debug, log_component::authorizer));
}

void request::release_frame() {
  if (header_.client_id) header_.client_id = keep(std::string(*header_.client_id));
  frame_.reset();
  sink_(reply::frame_released(frame_bytes_));
}

// Changes nothing that ask_coordinator() reads on shard 0.
std::unique_ptr<request> request::split_off_response() {
  auto copy = std::make_unique<request>(*shard_, connection_, from_, *api_, header_, frame_, body_at_,
                                        std::exchange(sink_, nullptr));
  copy->notes_ = std::move(notes_);
  copy->spoken_for_ = std::move(spoken_for_);
  copy->throttle_ms_ = throttle_ms_;
  copy->arrived_ = arrived_;
  copy->begun_ = begun_;
  copy->is_exempt_ = std::exchange(is_exempt_, true);
  copy->skips_activity_ = std::exchange(skips_activity_, true);
  requeue_ = nullptr;
  is_split_off_ = true;
  return copy;
}

broker::connection* request::client() const noexcept {
  return spoken_for_ ? spoken_for_.get() : shard_->find_connection(connection_);
}

void request::respond_bytes(bytes_view answer) {
  wait_for_time();
  reply r;
  r.bytes = buffer(4 + answer.size());
  store_be<std::int32_t>(r.bytes.data(), static_cast<std::int32_t>(answer.size()));
  std::memcpy(r.bytes.data() + 4, answer.data(), answer.size());
  deliver(std::move(r));
}

void request::encode_reply(std::int16_t v, const protocol::message_ref& message, std::vector<file_slice>&& slices) {
  protocol::response_header head;
  head.correlation_id = header_.correlation_id;
  const auto head_version = protocol::response_header_version(*api_, v);
  reply r;
  r.bytes = buffer(4 + head.encoded_size(head_version) + message.encoded_size(message.message, v));
  std::size_t total = r.bytes.size() - 4;
  for (const auto& s : slices) total += s.size;
  std::vector<protocol::writer::external> externals;
  protocol::writer out(r.bytes.span(), &externals);
  out.fixed(static_cast<std::int32_t>(total));
  head.encode(out, head_version);
  message.encode(message.message, out, v);
  JD_ASSERT(out.written() == r.bytes.size(), api_->name, v, out.written(), r.bytes.size());
  JD_ASSERT(externals.size() == slices.size(), externals.size(), slices.size());
  r.slices.reserve(slices.size());
  for (std::size_t i = 0; i < slices.size(); ++i) {
    JD_ASSERT(externals[i].size == slices[i].size, externals[i].size, slices[i].size);
    r.slices.push_back({externals[i].position, std::move(slices[i])});
  }
  deliver(std::move(r));
}

void confirm_listener(const request& r) {
  auto* from = r.came_directly() ? r.client() : nullptr;
  if (from != nullptr && !std::exchange(from->has_confirmed_listener, true))
    r.home().activity.confirmed_listeners.insert(from->info.listener);
}

void request::deliver(reply r) {
  timeout_.unlink();
  if (is_split_off_) return;
  r.mute_for = std::chrono::milliseconds(throttle_ms_);
  r.admits = has_logged_in_;
  auto sink = std::exchange(sink_, nullptr);
  JD_ASSERT(sink, api_->name, header_.correlation_id.value());  // it is answered once
  if (notes_) {
    notes_->about.is_closed = r.what == reply::action::close;
    shard_->observer->finish(*this, std::move(notes_));
  }
  // The connection may have gone while the request was away; its sink leads nowhere then.
  auto* from = client();
  if (from == nullptr) return;
  count_usage(*from, r);
  if (!from->has_confirmed_listener && is_sent_to_advertised_address(api_->key)) confirm_listener(*this);
  // A client that revokes its own access still gets the result of that request.
  if (!from->refusal.empty() && api_->key != protocol::api_key::alter_user_scram_credentials &&
      api_->key != protocol::api_key::revoke_delegation_tokens)
    return sink(reply::close_connection(from->refusal));
  if (r.what != reply::action::close && !skips_activity_) note_answer(*from, r);
  if (!last_words_.empty()) {
    r.what = reply::action::close;
    r.reason = last_words_;
  }
  sink(std::move(r));
}

void request::note_answer(const broker::connection& from, reply& r) {
  const now_t& now = shard_->now;
  if (shard_->env.is_logged(log_level::debug, log_component::requests)) log_answer(from, r);
  r.about = {arrived_, is_of_follower_ ? request_times::followers_fetch : static_cast<std::uint16_t>(header_.api_key)};
  shard_->activity.times.answered(r.about.row, version(), errors_, {arrived_, begun_, now.steady, waited_});
  const duration since = now.steady - arrived_;
  const duration took = since - std::min(waited_, since);
  if (!shard_->activity.slowest.wants(took, now.steady)) return;
  const timestamp_ms began{now.wall.value - std::chrono::duration_cast<std::chrono::milliseconds>(since).count()};
  shard_->activity.slowest.add({began, took, header_.api_key, version(), std::string(cut_client_id(client_id())),
                                from.info.peer_address, frame_bytes_, r.size_bytes()},
                               now.steady);
}

// A forwarded request is counted by the broker that its client is connected to. Before authentication, the principal is
// unknown.
void request::count_usage(broker::connection& from, const reply& r) {
  if (is_exempt_ || skips_activity_ || !came_directly()) return;
  if (from.login && !from.login->is_in()) return;
  const usage_source source{from.info.peer_address, from.software_name, from.software_version};
  const usage_counts counts{.bytes_in = frame_bytes_,
                            .bytes_out = r.size_bytes(),
                            .requests = 1,
                            .throttle_ms = static_cast<std::uint64_t>(throttle_ms_)};
  shard_->usage.count({from.from->name, client_id()}, source, counts, topics_, shard_->now.steady, from.usage);
}

void request::log_answer(const broker::connection& from, const reply& r) const {
  const auto took = std::chrono::duration<double, std::milli>(shard_->env.read_clock() - arrived_);
  shard_->log(log_level::debug,
              fmt::format("Request completed: {} v{} (principal={} client={} listener={} client_id=\"{}\" "
                          "request_bytes={} response_bytes={} duration_ms={:.3f})",
                          api_->name, version(), from_->name, from.info.peer_address, from.info.listener,
                          cut_client_id(client_id()), frame_bytes_, r.size_bytes(), took.count()));
}

void request::respond_nothing() {
  // Without an answer, closing the connection is the only way to say that something was refused.
  if (struck_) return close_connection("authorization failed for part of a request that has no response");
  deliver(reply::nothing());
}

void request::close_connection(std::string reason) { deliver(reply::close_connection(std::move(reason))); }

void request::charge(security::quota_kind kind, double amount) {
  if (is_exempt_ || !shard_->quotas.are_set()) return;
  if (auto* c = client()) throttle(shard_->quotas.charge(*c, client_id(), kind, amount));
}

std::int32_t request::wait_for_time() {
  if (!is_exempt_ && shard_->quotas.are_set()) {
    if (auto* c = client()) throttle(shard_->quotas.request_wait(*c, client_id()));
  }
  return throttle_ms_;
}

quota_payer request::payer() {
  if (is_exempt_ || !shard_->quotas.are_set()) return nullptr;
  auto* c = client();
  return c != nullptr ? shard_->quotas.payer_of(*c, client_id()) : nullptr;
}

void request::refuse_bytes(const protocol::reader& in) {
  close_connection(fmt::format("malformed {} request v{}: {} at byte {} of {}", api_->name, version(),
                               protocol::name_of(in.status()), in.position() + body_at_, frame_bytes_));
}

}  // namespace jackdaw::broker
