#include "client_link.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/post.hpp>
#include <cerrno>
#include <cstring>

#include "jackdaw/security/gssapi_client.hpp"

namespace jackdaw::net {
namespace {

constexpr std::uint32_t frame_bytes_max = 1024 * 1024 * 1024;
constexpr std::int16_t api_versions_first_try = 3;  // the first flexible one, which old brokers answer with theirs

}  // namespace

// ---- connecting

void client_link::start() {
  using boost::asio::ip::tcp;
  boost::system::error_code error;
  tcp::resolver names(loop_.context());
  const auto found = names.resolve(at_.host, std::to_string(at_.port), tcp::resolver::address_configured, error);
  if (error) return fail_with(closed("cannot resolve the host name: " + error.message()));
  for (const auto& each : found) untried_.push_back(each.endpoint());
  connect_to_next(std::strerror(ECONNREFUSED));
}

void client_link::connect_to_next(std::string last_failure) {
  namespace ip = boost::asio::ip;
  const outbound_options how{.scratch = loop_.scratch(),
                             .response_bytes_max = frame_bytes_max,
                             .client_id = options_.client_id,
                             .versions = versions_request{api_versions_first_try, options_.software_version}};
  while (!untried_.empty()) {
    const auto next = untried_.front().address();
    untried_.pop_front();
    const auto v6 = next.is_v4() ? ip::make_address_v6(ip::v4_mapped, next.to_v4()) : next.to_v6();
    peer_place place{{v6.to_bytes()}, at_.port, &at_.host, options_.security.tls};
    place.scope_id = static_cast<std::uint32_t>(v6.scope_id());
    place.has_tcp_timeouts = false;  // request_timeout applies instead
    int code = 0;
    if (auto made = outbound_connection::open(loop_.sockets(), place, how, *this, requests_, code))
      return attempts_.push_back(std::move(made));
    last_failure = std::strerror(code);
  }
  fail_with(closed(last_failure));
}

void client_link::on_progress() {
  if (std::exchange(state_, state::handshake) == state::connecting) deadline_ = clock::now() + options_.request_timeout;
}

std::shared_ptr<sasl_login> client_link::make_login() {
  const auto& as = options_.security;
  if (as.mechanism.empty()) return nullptr;
  if (as.kerberos) {
    login_ = std::make_shared<sasl_login>(as.mechanism, security::make_gssapi_client(as.kerberos, at_.host));
    return login_;
  }
  login_ =
      std::make_shared<sasl_login>(as.mechanism, as.mechanism, as.latest_identity ? as.latest_identity() : as.identity);
  if (const auto why = login_->obstacle()) fail_with(*why);
  return login_;
}

void client_link::on_connected() {
  state_ = state::ready;
  deadline_ = clock::time_point::max();
  login_.reset();
  for (auto& next : std::exchange(queued_, {})) start_request(std::move(next));
  resume_later();
}

// ---- requests

void client_link::send(raw_request request, clock::time_point now) {
  if (is_failed()) return request.done(failure_);
  const auto deadline = now + options_.request_timeout + request.extra_time;
  pending_request next{std::move(request), deadline};
  is_ready() ? start_request(std::move(next)) : queued_.push_back(std::move(next));
}

void client_link::start_request(pending_request next) {
  auto& request = next.request;
  const auto key = static_cast<std::int16_t>(request.key);
  const auto& api = *protocol::find_api(key);
  const auto& offered = attempts_.back()->versions().ranges;
  const auto found = offered.find(key);
  if (found == offered.end())
    return request.done(fail(errc::unsupported, fmt::format("{} does not support {}", to_string(at_), api.name)));
  const auto [least, most] = found->second;
  next.version = std::min({most, api.version_max, request.version_max});
  if (next.version < std::max(least, api.version_min))
    return request.done(
        fail(errc::unsupported, fmt::format("{} supports {} versions {} to {}, none of which this client can use",
                                            to_string(at_), api.name, least, most)));
  auto frame = request.encode(next.version, correlation_id{0});  // the queue assigns the ID
  if (!frame) return request.done(frame.error());
  if (request.has_reply) {
    requests_.call(std::move(*frame), [this](result<std::shared_ptr<buffer>> response) {
      finish_one_way_requests();
      finish_oldest(std::move(**response));
      if (requests_.has_frames()) resume_later();
    });
  } else {
    requests_.send(std::move(*frame));
  }
  waiting_.push_back(std::move(next));
}

void client_link::flush() {
  if (!is_ready()) return;
  if (const auto failure = attempts_.back()->flush()) return on_failure(*failure);
  if (!requests_.has_frames()) finish_one_way_requests();
}

// In the same poll, but after the responses that have been read: a failed write would discard them.
void client_link::resume_later() {
  boost::asio::post(loop_.context(), [weak = weak_from_this()] {
    const auto self = weak.lock();
    if (!self) return;
    self->attempts_.back()->read();
    self->flush();
  });
}

void client_link::finish_oldest(buffer response) {
  auto oldest = std::move(waiting_.front());
  waiting_.pop_front();
  oldest.request.done(raw_reply{std::move(response), oldest.version});
}

// A request without a response is done once it is written, which the response to a later request also proves.
void client_link::finish_one_way_requests() {
  while (!waiting_.empty() && !waiting_.front().request.has_reply) finish_oldest({});
}

// ---- failures

client_link::clock::time_point client_link::next_deadline() const noexcept {
  auto next = deadline_;
  if (!queued_.empty()) next = std::min(next, queued_.front().deadline);
  if (!waiting_.empty()) next = std::min(next, waiting_.front().deadline);
  return next;
}

void client_link::postpone_deadlines(clock::duration delay) noexcept {
  if (deadline_ != clock::time_point::max()) deadline_ += delay;
  for (auto& pending : queued_) pending.deadline += delay;
  for (auto& pending : waiting_) pending.deadline += delay;
}

void client_link::on_time(clock::time_point now) {
  if (is_failed() || now < next_deadline()) return;
  if (state_ == state::connecting) return fail_with(closed("connection timed out"));
  fail_with(fail(errc::timed_out,
                 fmt::format("{}: request timed out after {} ms", to_string(at_), options_.request_timeout.count())));
}

void client_link::fail_with(error why) {
  if (std::exchange(state_, state::failed) == state::failed) return;
  failure_ = std::move(why);
  if (!attempts_.empty()) attempts_.back()->close();
  requests_.drop_frames();
  for (auto& sent : std::exchange(waiting_, {})) sent.request.done(failure_);
  for (auto& unsent : std::exchange(queued_, {})) unsent.request.done(failure_);
}

}  // namespace jackdaw::net
