// How a node logs in to another one: the frames of SaslHandshake and SaslAuthenticate, one after the other's answer.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "jackdaw/base/bytes.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/net/options.hpp"
#include "jackdaw/security/sasl_client.hpp"

namespace jackdaw::net {

class peer_login {
 public:
  // `as` outlives it.
  explicit peer_login(const peer_security& as) noexcept : as_(as) {}

  // The first frame, its size in front.
  result<std::vector<std::byte>> begin();
  // What to send after this answer, which comes without its size; nothing once the login is over.
  result<std::vector<std::byte>> next(bytes_view answer);
  // Once it is over: how long the login lasts (KIP-368); zero: as long as the connection.
  duration lasts() const noexcept { return lasts_; }

 private:
  result<std::string> agree(bytes_view answer);
  result<std::string> challenge_in(bytes_view answer);

  const peer_security& as_;
  std::unique_ptr<security::sasl_client> exchange_;  // null until the other side has agreed to the mechanism
  duration lasts_{};
};

}  // namespace jackdaw::net
