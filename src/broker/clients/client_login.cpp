#include "client_login.hpp"

#include <algorithm>
#include <utility>

#include "jackdaw/base/assert.hpp"

namespace jackdaw::broker {

using protocol::api_key;

bool client_login::is_part_of(api_key key) noexcept {
  return key == api_key::api_versions || key == api_key::sasl_handshake || key == api_key::sasl_authenticate;
}

std::string_view client_login::why_not(api_key key, time_point now) const noexcept {
  if (is_refused_) return "the client sent a request after authentication failed";
  if (is_waiting_) return login_given_up;
  if (is_part_of(key)) return {};
  if (!is_in_) return "the client has not authenticated";
  return now < until_ ? std::string_view()
                      : "the session expired without re-authentication (connections.max.reauth.ms)";
}

void client_login::begin(std::string mechanism, bool has_bare_tokens,
                         std::unique_ptr<security::sasl_exchange> exchange) {
  mechanism_ = std::move(mechanism);
  takes_tokens_ = has_bare_tokens;
  exchange_ = std::move(exchange);
}

security::sasl_outcome client_login::step(std::string_view token, time_point now) {
  JD_ASSERT(exchange_ != nullptr, mechanism_);
  auto outcome = exchange_->step(token);
  if (outcome.what == security::sasl_outcome::state::more) return outcome;
  exchange_.reset();
  takes_tokens_ = false;
  if (outcome.what == security::sasl_outcome::state::failed) {
    refuse();
    return outcome;
  }
  is_in_ = true;
  proof_lasts_ms_ = 0;
  until_ = lasts_ms() > 0 ? now + duration_of_ms(lasts_ms()) : time_point::max();
  return outcome;
}

void client_login::refuse() noexcept {
  exchange_.reset();
  takes_tokens_ = false;
  is_refused_ = true;
}

std::int64_t client_login::lasts_ms() const {
  const auto longest = policy_.longest_ms.find(mechanism_);
  const auto by_policy = longest == policy_.longest_ms.end() ? 0 : longest->second;
  if (by_policy == 0 || proof_lasts_ms_ == 0) return by_policy + proof_lasts_ms_;
  return std::min(by_policy, proof_lasts_ms_);
}

void client_login::end_within(std::int64_t ms, time_point now) noexcept {
  proof_lasts_ms_ = std::max<std::int64_t>(ms, 1);
  until_ = std::min(until_, now + duration_of_ms(proof_lasts_ms_));
}

}  // namespace jackdaw::broker
