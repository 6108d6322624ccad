// How a client logs in, before it asks for anything.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "connection.hpp"

namespace jackdaw::net {

void client_connection::log_in() {
  const auto& as = options_.security;
  login_.emplace(as.mechanism, as.mechanism, as.latest_identity ? as.latest_identity() : as.identity);
  if (const auto why = login_->obstacle()) return fail_with(*why);
  send_login_request();
}

void client_connection::send_login_request() {
  raw_request request;
  request.key = login_->next_api();
  request.encode = [this](std::int16_t, correlation_id id) { return login_->next_frame(id, options_.client_id); };
  request.done = [this](result<raw_reply> reply) {
    if (!reply) return;
    if (const auto refusal = login_->on_response(reply->frame.view())) return fail_with(login_error(*refusal));
    if (!login_->is_over()) return send_login_request();
    login_.reset();
    become_ready();
  };
  transmit(std::move(request), sasl_login::version, negotiate_deadline_);
}

error client_connection::login_error(const login_refusal& refusal) const {
  using cause = login_refusal::cause;
  const auto& as = options_.security;
  if (refusal.what == cause::own_exchange) return refusal.why;
  if (refusal.what == cause::credentials)
    return fail(errc::invalid_argument,
                to_string(at_) + ": authentication failed for user " + as.identity.user + ": " + refusal.why.detail);
  if (login_->next_api() == protocol::api_key::sasl_authenticate)
    return unreachable("cannot parse the SaslAuthenticate response");
  return unreachable(
      fmt::format("SASL mechanism {} is not enabled on the listener{}{}", as.mechanism,
                  refusal.mechanisms.empty() ? "" : "; enabled mechanisms: ", fmt::join(refusal.mechanisms, ", ")));
}

}  // namespace jackdaw::net
