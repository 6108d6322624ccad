#include "peer_login.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "jackdaw/security/node_login.hpp"
#include "jackdaw/security/sasl.hpp"

namespace jackdaw::net {

peer_login::peer_login(const peer_security& as)
    : as_(as),
      login_(as.mechanism,
             as.mechanism == security::node_mechanism ? security::plain_mechanism : std::string_view(as.mechanism),
             {as.user, as.password}) {}

// No call of a link has the correlation id 0.
result<std::vector<std::byte>> peer_login::begin() { return login_.next_frame(correlation_id{0}, "node"); }

result<std::vector<std::byte>> peer_login::next(bytes_view answer) {
  using cause = login_refusal::cause;
  const auto refusal = login_.on_response(answer);
  if (!refusal) return login_.is_over() ? std::vector<std::byte>{} : begin();
  if (refusal->what == cause::no_logins)
    return fail(errc::invalid_argument,
                "this node uses SASL, but the peer's listener does not: set the same protocol for that listener in "
                "both nodes' listener.security.protocol.map");
  if (refusal->what == cause::mechanism)
    return fail(errc::invalid_argument,
                fmt::format("SASL mechanism {} is not enabled on the peer, which accepts {}: check {}, and "
                            "sasl.enabled.mechanisms on the peer",
                            as_.mechanism, fmt::join(refusal->mechanisms, " or "), as_.mechanism_setting));
  if (refusal->what != cause::credentials) return refusal->why;
  auto why = fmt::format("authentication failed for user {} with {}: {}", as_.user, as_.mechanism, refusal->why.detail);
  if (!as_.login_setting.empty()) why += fmt::format(". The credentials come from {}", as_.login_setting);
  return fail(errc::invalid_argument, std::move(why));
}

}  // namespace jackdaw::net
