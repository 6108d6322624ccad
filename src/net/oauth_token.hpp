// Requests an access token with the OAuth client credentials grant (RFC 6749, 4.4).
#pragma once

#include <memory>
#include <string>

#include "jackdaw/base/result.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/link/settings.hpp"

namespace jackdaw::net {

class cancellation;

struct oauth_token {
  std::string value;
  duration lifetime{};
};

// Blocks. Errors never contain the response body: the endpoint may be any URL that the broker can reach.
result<oauth_token> request_oauth_token(const link::source_security& security,
                                        const std::shared_ptr<const cancellation>& cancel);

}  // namespace jackdaw::net
