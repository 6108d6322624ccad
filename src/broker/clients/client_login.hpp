// How far a client has come with logging in (KIP-43, KIP-152), and how long that lasts (KIP-368).
//
//   greeting --SaslHandshake--> exchanging --the last token--> in --SaslHandshake--> in, and exchanging anew
//                                   '--a token that proves nothing--> refused     '--time is over--> may only log in
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "jackdaw/base/time.hpp"
#include "jackdaw/protocol/apis.hpp"
#include "jackdaw/security/login_policy.hpp"

namespace jackdaw::broker {

// Why a connection is closed whose client asks on while a worker derives a step of its login.
inline constexpr std::string_view login_given_up =
    "the client sent a request while an authentication step was in progress";

// Each connection on a listener with SASL has one. The policy outlives it.
class client_login {
 public:
  explicit client_login(const security::login_policy& policy) noexcept : policy_(policy) {}

  const security::login_policy& policy() const noexcept { return policy_; }
  // Whether clients send requests of this api during a login.
  static bool is_part_of(protocol::api_key key) noexcept;
  // Why a request of this kind isn't served now; empty if it is.
  std::string_view why_not(protocol::api_key key, time_point now) const noexcept;
  // The client sends bare tokens, not requests: after SaslHandshake 0.
  bool takes_tokens() const noexcept { return takes_tokens_; }
  bool is_exchanging() const noexcept { return exchange_ != nullptr; }
  // The SASL mechanism by which the client logs in, or has logged in.
  const std::string& mechanism() const noexcept { return mechanism_; }

  void begin(std::string mechanism, bool has_bare_tokens, std::unique_ptr<security::sasl_exchange> exchange);
  // The client has logged in, even if its login has ended since.
  bool is_in() const noexcept { return is_in_; }
  // While it is exchanging.
  std::optional<security::sasl_question> question_in(std::string_view token) const {
    return exchange_->question_in(token);
  }
  std::function<void()> blocking_work(std::string_view token) { return exchange_->blocking_work(token); }
  security::sasl_outcome step(std::string_view token, time_point now);
  // A worker derives what the next step needs. Clients wait for the answer: one that asks on is refused.
  void set_waiting(bool waits) noexcept { is_waiting_ = waits; }
  bool is_waiting() const noexcept { return is_waiting_; }
  // A refused client has to connect anew.
  void refuse() noexcept;
  // How long the login lasts; 0: as long as the connection.
  std::int64_t lasts_ms() const;
  // The token or credential of the login that was just done ends after `ms`, and the login with it.
  void end_within(std::int64_t ms, time_point now) noexcept;

 private:
  const security::login_policy& policy_;
  std::unique_ptr<security::sasl_exchange> exchange_;
  std::string mechanism_;
  std::int64_t proof_lasts_ms_ = 0;  // 0: for ever
  time_point until_ = time_point::max();
  bool is_in_ = false;
  bool takes_tokens_ = false;
  bool is_refused_ = false;
  bool is_waiting_ = false;
};

}  // namespace jackdaw::broker
