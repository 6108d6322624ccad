#include "peer_login.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <openssl/rand.h>

#include <array>
#include <string>

#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/messages/sasl_authenticate.hpp"
#include "jackdaw/protocol/messages/sasl_handshake.hpp"
#include "jackdaw/security/node_login.hpp"
#include "jackdaw/security/sasl.hpp"

namespace jackdaw::net {
namespace {

constexpr std::int16_t peer_login_version = 1;

template <class Request>
result<std::vector<std::byte>> frame_of(const Request& body) {
  protocol::request_header header;
  header.api_version = peer_login_version;
  header.correlation_id = correlation_id{0};  // which no call of a link has
  header.client_id = "node";
  return protocol::encode_request_frame(std::move(header), body);
}

// That nobody can guess.
std::string nonce_of_node() {
  std::array<unsigned char, 18> bytes{};
  RAND_bytes(bytes.data(), static_cast<int>(bytes.size()));
  std::string nonce;
  for (const unsigned char b : bytes) nonce += static_cast<char>('A' + b % 26);
  return nonce;
}

}  // namespace

result<std::vector<std::byte>> peer_login::begin() {
  protocol::sasl_handshake_request body;
  body.mechanism = as_.mechanism;
  return frame_of(body);
}

result<std::vector<std::byte>> peer_login::next(bytes_view answer) {
  const bool is_agreed = exchange_ != nullptr;
  const auto challenge = is_agreed ? challenge_in(answer) : agree(answer);
  if (!challenge) return challenge.error();
  const auto token = exchange_->answer(*challenge);
  if (!token) return token.error();
  if (is_agreed && exchange_->is_over()) return std::vector<std::byte>{};
  protocol::sasl_authenticate_request body;
  body.auth_bytes = as_bytes(*token);
  return frame_of(body);
}

// The first challenge is empty: the client begins.
result<std::string> peer_login::agree(bytes_view answer) {
  const auto told = protocol::decode_response<protocol::sasl_handshake_response>(answer, peer_login_version);
  if (!told) return told.error();
  if (told->body.error_code == protocol::error_code::illegal_sasl_state)
    return fail(errc::invalid_argument,
                "nobody logs in there, and this node means to: give that listener the same protocol in both nodes' "
                "listener.security.protocol.map");
  if (told->body.error_code != protocol::error_code::none)
    return fail(errc::invalid_argument,
                fmt::format("nobody logs in there by {}, but by {}: see {}, and sasl.enabled.mechanisms there",
                            as_.mechanism, fmt::join(told->body.mechanisms, " or "), as_.mechanism_setting));
  const bool is_node = as_.mechanism == security::node_mechanism;  // whose messages are those of PLAIN
  auto made = security::make_sasl_client(is_node ? security::plain_mechanism : std::string_view(as_.mechanism),
                                         {as_.user, as_.password}, nonce_of_node());
  if (!made) return made.error();
  exchange_ = std::move(*made);
  return std::string();
}

result<std::string> peer_login::challenge_in(bytes_view answer) {
  const auto told = protocol::decode_response<protocol::sasl_authenticate_response>(answer, peer_login_version);
  if (!told) return told.error();
  lasts_ = duration_of_ms(told->body.session_lifetime_ms);
  if (told->body.error_code == protocol::error_code::none) return std::string(as_text(told->body.auth_bytes));
  std::string why = fmt::format("it refuses the login of {} by {}: {}", as_.user, as_.mechanism,
                                told->body.error_message.value_or(std::string_view()));
  if (!as_.login_setting.empty()) why += fmt::format(". The name and the password are those of {}", as_.login_setting);
  return fail(errc::invalid_argument, std::move(why));
}

}  // namespace jackdaw::net
