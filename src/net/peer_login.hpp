// How a node logs in to another one, and which of its settings mend a refusal.
#pragma once

#include <cstddef>
#include <vector>

#include "jackdaw/base/bytes.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/net/options.hpp"
#include "sasl_login.hpp"

namespace jackdaw::net {

class peer_login {
 public:
  // `as` outlives it.
  explicit peer_login(const peer_security& as);

  // The first frame, its size in front.
  result<std::vector<std::byte>> begin();
  // What to send after this answer, which comes without its size; nothing once the login is over.
  result<std::vector<std::byte>> next(bytes_view answer);
  // Once it is over: how long the login lasts (KIP-368); zero: as long as the connection.
  duration lasts() const noexcept { return login_.lasts(); }

 private:
  const peer_security& as_;
  sasl_login login_;
};

}  // namespace jackdaw::net
