#include "trust_limits.hpp"

#include <fmt/format.h>
#include <algorithm>

#include "jackdaw/base/text.hpp"

namespace jackdaw::app {
namespace {

constexpr std::string_view trust_limits_header = "version 1\n";
constexpr std::string_view trust_limits_trailer = "\nend\n";

bool is_ca_fingerprint(std::string_view text) {
  return text == net::system_cas_fingerprint ||
         (text.size() == 64 && text.find_first_not_of("0123456789abcdef") == std::string_view::npos);
}

}  // namespace

trust_limit next_trust_limit(trust_limit limit, const trust_limit& at_startup, const trust_observation& now) {
  auto& removed = limit.removed_cas;
  if (now.cas) {
    removed.insert(now.previous_dynamic_cas.begin(), now.previous_dynamic_cas.end());
    // Before the node has caught up, a CA that only the static truststore has may be newer than the stored configs.
    if (now.is_caught_up) {
      limit.static_cas.clear();
      for (const auto& ca : now.static_cas) (now.cas->contains(ca) ? limit.static_cas : removed).insert(ca);
    }
    for (const auto& ca : *now.cas) removed.erase(ca);
  }
  limit.min_client_auth = now.dynamic_client_auth;
  if (now.is_caught_up) return limit;
  // The stored configs may be older than the configs that the previous process applied.
  removed.insert(at_startup.removed_cas.begin(), at_startup.removed_cas.end());
  limit.min_client_auth = std::max(limit.min_client_auth, at_startup.min_client_auth);
  return limit;
}

void apply_static_removals(trust_limit& recorded, const ca_set& static_cas) {
  if (static_cas.contains(std::string(net::system_cas_fingerprint))) return;  // there is no static truststore
  for (const auto& ca : recorded.static_cas) {
    if (!static_cas.contains(ca)) recorded.removed_cas.insert(ca);
  }
}

std::string encode_trust_limits(const trust_limits& limits) {
  std::string text(trust_limits_header);
  for (const auto& [listener, limit] : limits) {
    for (const auto& ca : limit.removed_cas) text += fmt::format("removed-ca {} {}\n", ca, listener);
    for (const auto& ca : limit.static_cas) text += fmt::format("static-ca {} {}\n", ca, listener);
    if (limit.min_client_auth == net::client_certificates::none) continue;
    const bool is_required = limit.min_client_auth == net::client_certificates::required;
    text += fmt::format("client-auth {} {}\n", is_required ? "required" : "requested", listener);
  }
  return text + "end\n";
}

result<trust_limits> decode_trust_limits(std::string_view text) {
  if (!text.starts_with(trust_limits_header)) return fail(errc::corrupt, "the first line is not `version 1`");
  if (!text.ends_with(trust_limits_trailer)) return fail(errc::corrupt, "the last line is not `end`");
  const auto lines = split(text.substr(0, text.size() - trust_limits_trailer.size()), '\n');
  trust_limits limits;
  for (std::size_t i = 1; i < lines.size(); ++i) {
    const auto fields = split(lines[i], ' ');
    const auto kind = fields.size() == 3 ? fields[0] : std::string_view();
    if (kind == "removed-ca" && is_ca_fingerprint(fields[1])) {
      limits[std::string(fields[2])].removed_cas.emplace(fields[1]);
    } else if (kind == "static-ca" && is_ca_fingerprint(fields[1])) {
      limits[std::string(fields[2])].static_cas.emplace(fields[1]);
    } else if (kind == "client-auth" && (fields[1] == "required" || fields[1] == "requested")) {
      limits[std::string(fields[2])].min_client_auth =
          fields[1] == "required" ? net::client_certificates::required : net::client_certificates::requested;
    } else {
      return fail(errc::corrupt, fmt::format("line {} is invalid", i + 1));
    }
  }
  return limits;
}

}  // namespace jackdaw::app
