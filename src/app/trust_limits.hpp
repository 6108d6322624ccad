// The restrictions that dynamic TLS configs have imposed. A restarted node applies them until it has caught up with the
// quorum, because its static and its stored configs can both be outdated. No I/O.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "jackdaw/base/result.hpp"
#include "jackdaw/net/tls.hpp"

namespace jackdaw::app {

using ca_set = std::set<std::string>;  // see net::ca_fingerprints

struct trust_limit {
  ca_set removed_cas{};
  net::client_certificates min_client_auth = net::client_certificates::none;
  ca_set static_cas{};  // trusted by both the static and a dynamic truststore

  bool operator==(const trust_limit&) const = default;
};
// By listener name. Listeners without restrictions have no entry.
using trust_limits = std::map<std::string, trust_limit>;

// One listener's configs, as the node sees them now.
struct trust_observation {
  bool is_caught_up = false;
  ca_set static_cas{};            // empty unless a dynamic config sets the truststore
  ca_set previous_dynamic_cas{};  // at the previous observation
  std::optional<ca_set> cas{};    // of the effective truststore; no value if it cannot be read
  net::client_certificates dynamic_client_auth = net::client_certificates::none;
};

// `at_startup` is the limit that the previous process recorded.
trust_limit next_trust_limit(trust_limit limit, const trust_limit& at_startup, const trust_observation& now);
// A CA that left the static truststore while the node was down may also have left the dynamic one.
void apply_static_removals(trust_limit& recorded, const ca_set& static_cas);

std::string encode_trust_limits(const trust_limits& limits);
result<trust_limits> decode_trust_limits(std::string_view text);

}  // namespace jackdaw::app
