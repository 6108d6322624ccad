// How a client finds and talks to a cluster.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/result.hpp"
#include "jackdaw/security/sasl_client.hpp"

namespace jackdaw::security {
class gss_initiator;
}  // namespace jackdaw::security

namespace jackdaw::net {

struct endpoint {
  std::string host;
  std::uint16_t port = 9092;
  bool operator==(const endpoint&) const = default;
};

// "host:port", with brackets around an IPv6 address.
std::string to_string(const endpoint& e);
// A comma-separated list of host, host:port or [address]:port; 9092 where no port is given.
result<std::vector<endpoint>> parse_endpoints(std::string_view list);

class tls_context;

// How it encrypts, and as whom it logs in.
struct client_security {
  std::shared_ptr<const tls_context> tls = {};  // null: plain text
  std::string mechanism = {};                   // of SASL; empty: it doesn't log in
  security::sasl_identity identity = {};
  // Asked at each login where an identity ends and gets a successor, as tokens do; empty: it is always `identity`.
  std::function<security::sasl_identity()> latest_identity = {};
  std::shared_ptr<security::gss_initiator> kerberos = {};  // for GSSAPI, in place of `identity`
};

struct client_options {
  std::vector<endpoint> bootstrap;
  std::string client_id = "jackdaw";
  std::string software_version;  // told to the broker (KIP-511)
  client_security security;
  std::chrono::milliseconds connect_timeout{3000};
  std::chrono::milliseconds request_timeout{30000};
};

}  // namespace jackdaw::net
