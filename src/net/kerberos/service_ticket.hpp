// One service ticket in a private memory cache.
#pragma once

#include <chrono>
#include <memory>
#include <string>

#include "jackdaw/net/kerberos_client.hpp"

namespace jackdaw::net {

// Immutable. The cache has no ticket-granting ticket, so the library cannot contact the KDC when it uses the cache.
struct service_ticket {
  std::string service;  // kafka/host@REALM
  std::string cache_name;
  std::chrono::system_clock::time_point expires_at;
  std::shared_ptr<const void> cache;  // the last owner destroys the cache
};

// Blocks on the KDC for as long as the library retries. Errors name the service, the cause and the fix.
result<service_ticket> request_service_ticket(const kerberos_client_options& options, const std::string& host);

}  // namespace jackdaw::net
