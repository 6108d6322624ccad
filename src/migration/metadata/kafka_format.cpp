#include "metadata/kafka_format.hpp"

#include <fmt/format.h>

#include <charconv>

#include "jackdaw/controller/features.hpp"
#include "jackdaw/migration/metadata_export.hpp"
#include "jackdaw/security/access.hpp"

namespace jackdaw::migration {
namespace kraft {
namespace {

struct release {
  std::string_view name;
  std::int16_t last_level;
};

constexpr release releases[] = {{"3.3", 7},  {"3.4", 8},  {"3.5", 11}, {"3.6", 14}, {"3.7", 19}, {"3.8", 20},
                                {"3.9", 21}, {"4.0", 25}, {"4.1", 27}, {"4.2", 29}, {"4.3", 30}, {"4.4", 33}};

}  // namespace

bool is_unsupported_range(std::string_view host, std::int16_t metadata_version) {
  return metadata_version < since::cidr_acls && host.find('/') != std::string_view::npos && security::is_host(host);
}

// Java prints all eight groups, in lower case and without leading zeros.
bool is_noncanonical_ipv6(std::string_view host) {
  constexpr auto none = std::string_view::npos;
  if (host.find(':') == none || host.find('/') != none || !security::is_host(host)) return false;
  for (std::size_t i = 0; i + 1 < host.size(); ++i) {
    if (host[i] == '0' && host[i + 1] != ':' && (i == 0 || host[i - 1] == ':')) return true;
  }
  return host.find("::") != none || host.find_first_not_of("0123456789abcdef:") != none;
}

std::string label_of(const metadata::acl& entry) {
  return fmt::format("{} from {} on {}", entry.principal, entry.host, entry.name);
}

std::string label_of(const metadata::config_key& resource, std::string_view key) {
  using enum metadata::config_resource;
  if (resource.type == broker && resource.name.empty()) return fmt::format("{} (all brokers)", key);
  const char* type = "broker";
  if (resource.type == topic) type = "topic";
  if (resource.type == group) type = "group";
  if (resource.type == client_metrics) type = "client metrics";
  return fmt::format("{} ({} {})", key, type, resource.name);
}

std::vector<std::byte> add_frame(record_type type, std::int16_t version, bytes_view message) {
  std::vector<std::byte> bytes(3 + message.size());  // every type and version is below 128
  protocol::writer out(bytes);
  out.uvarint(frame_version);
  out.uvarint(static_cast<std::uint32_t>(type));
  out.uvarint(static_cast<std::uint32_t>(version));
  out.raw(message);
  return bytes;
}

}  // namespace kraft

result<std::int16_t> parse_metadata_version(std::string_view text) {
  for (const auto& r : kraft::releases) {
    if (text == r.name || text.starts_with(std::string(r.name) + ".")) return r.last_level;
  }
  std::int16_t level = 0;
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), level);
  if (parsed.ptr == text.data() + text.size() && level >= kraft::since::oldest &&
      level <= controller::metadata_version_level)
    return level;
  return fail(
      errc::invalid_argument,
      fmt::format("Invalid metadata version \"{}\": expected a Kafka release from {} to {}, or a level from {} to {}",
                  text, kafka_release_of(kraft::since::oldest), kafka_release_of(controller::metadata_version_level),
                  kraft::since::oldest, controller::metadata_version_level));
}

std::string_view kafka_release_of(std::int16_t metadata_version) {
  for (const auto& r : kraft::releases) {
    if (metadata_version <= r.last_level) return r.name;
  }
  return "unknown";
}

}  // namespace jackdaw::migration
