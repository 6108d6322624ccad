// The client's side of a login (KIP-152): SaslHandshake, then SaslAuthenticate until the mechanism is done. It does no
// I/O: outbound_connection sends the requests.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/bytes.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/protocol/headers.hpp"
#include "jackdaw/security/sasl_client.hpp"

namespace jackdaw::net {

struct login_refusal {
  enum class cause : std::uint8_t {
    unreadable,    // the response can't be decoded
    no_logins,     // the listener has no SASL
    mechanism,     // the listener has other mechanisms
    credentials,   // the server refuses them
    own_exchange,  // this side's mechanism can't go on
  };
  cause what;
  error why{};                            // of `credentials`: the server's message is its detail
  std::vector<std::string> mechanisms{};  // that the server offers
};

class sasl_login {
 public:
  static constexpr std::int16_t version = 1;  // of both requests; Kafka has SaslAuthenticate 1 since 2.2

  // `messages_of`: the mechanism whose messages `mechanism` has.
  sasl_login(std::string mechanism, std::string_view messages_of, security::sasl_identity identity);
  sasl_login(std::string mechanism, std::unique_ptr<security::sasl_client> exchange)
      : mechanism_(std::move(mechanism)), exchange_(std::move(exchange)) {}

  // Before the first request. Version 0 has no session lifetime.
  void use_sasl_authenticate_v0() noexcept { authenticate_version_ = 0; }

  // Why no login can succeed: this side doesn't know the mechanism. Nothing if it does.
  std::optional<error> obstacle() const { return exchange_ ? std::nullopt : std::optional(exchange_.error()); }
  bool is_over() const noexcept { return is_over_; }
  // Whether the next on_response() can wait for a Kerberos ticket.
  bool can_block() const noexcept { return !token_ && mechanism_ == "GSSAPI"; }
  // Until is_over(): the next request, and its frame with the size in front.
  protocol::api_key next_api() const noexcept;
  result<std::vector<std::byte>> next_frame(correlation_id id, std::string_view client_id) const;
  // `frame` is the response to that request, without its size. Nothing: the login goes on, or is over.
  std::optional<login_refusal> on_response(bytes_view frame);
  // Once it is over: how long the login lasts (KIP-368); zero: as long as the connection.
  duration lasts() const noexcept { return lasts_; }

 private:
  std::optional<login_refusal> answer(std::string_view challenge);

  std::string mechanism_;
  result<std::unique_ptr<security::sasl_client>> exchange_;
  std::optional<std::string> token_;  // nothing until the server has agreed to the mechanism
  duration lasts_{};
  std::int16_t authenticate_version_ = version;
  bool is_over_ = false;
};

}  // namespace jackdaw::net
