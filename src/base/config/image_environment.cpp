// Escapes, aliases and precedence of environment variables, as the startup scripts of the Kafka images apply them.
#include <algorithm>

#include "image.hpp"

namespace jackdaw::config_loader {
namespace {

// For these keys, Bitnami's image replaces KAFKA_CFG_NAME with KAFKA_NAME. For all others, it reads only the former.
constexpr std::string_view aliased_keys[] = {"advertised.listeners",
                                             "auto.create.topics.enable",
                                             "broker.id",
                                             "controller.quorum.voters",
                                             "default.replication.factor",
                                             "delete.topic.enable",
                                             "inter.broker.listener.name",
                                             "listener.security.protocol.map",
                                             "listeners",
                                             "log.dirs",
                                             "log.flush.interval.messages",
                                             "log.flush.interval.ms",
                                             "log.retention.bytes",
                                             "log.retention.hours",
                                             "log.segment.bytes",
                                             "message.max.bytes",
                                             "node.id",
                                             "num.io.threads",
                                             "num.network.threads",
                                             "num.partitions",
                                             "num.recovery.threads.per.data.dir",
                                             "offsets.topic.replication.factor",
                                             "process.roles",
                                             "socket.receive.buffer.bytes",
                                             "socket.request.max.bytes",
                                             "socket.send.buffer.bytes",
                                             "ssl.endpoint.identification.algorithm",
                                             "transaction.state.log.min.isr",
                                             "transaction.state.log.replication.factor",
                                             "zookeeper.connect"};

constexpr std::pair<std::string_view, std::string_view> renamed_keys[] = {
    {"logs.dirs", "log.dirs"}, {"max.message.bytes", "message.max.bytes"}, {"segment.bytes", "log.segment.bytes"}};

enum class variable_rank : std::uint8_t { unprefixed, prefixed, former_name, alias };

// Also replaces a former Bitnami setting name with Kafka's key. Apache's and Confluent's images have no such names.
variable_rank resolve_alias(config_setting& setting, bool is_bitnami) {
  if (setting.origin.starts_with("environment variable KAFKA_CFG_")) return variable_rank::prefixed;
  for (const auto& [former, key] : renamed_keys) {
    if (!is_bitnami || setting.key != former) continue;
    setting.key = key;
    return variable_rank::former_name;
  }
  return std::ranges::count(aliased_keys, setting.key) > 0 ? variable_rank::alias : variable_rank::unprefixed;
}

// A line break without a backslash stays in the value. In a generated file it would truncate the value.
std::string as_properties_line(std::string_view value) {
  std::string line = "key=";
  bool is_escaped = false;
  for (const char c : value) {
    if (c == '\r') continue;
    line += c == '\n' && !is_escaped ? std::string("\\n") : std::string(1, c);
    is_escaped = c == '\\' && !is_escaped;
  }
  return line;
}

// Whether a backslash was probably meant literally, as in a password or a regular expression.
bool has_unknown_escape(std::string_view value) {
  for (auto at = value.find('\\'); at < value.size() - 1; at = value.find('\\', at + 2)) {
    if (std::string_view("\\ \t\r\n\"=:#!fnrtu").find(value[at + 1]) == std::string_view::npos) return true;
  }
  return false;
}

}  // namespace

result<variable_list> unescape_variables(variable_list environment, std::vector<std::string>& warnings) {
  for (auto& [name, value] : environment) {
    if (value.find('\\') == std::string::npos || settings_from_environment({{name, value}}).empty()) continue;
    const std::string origin = "environment variable " + name;
    auto parsed = parse_properties(as_properties_line(value), origin);
    if (!parsed) return parsed.error();
    if (has_unknown_escape(value))
      warnings.push_back(origin + R"(: Backslash removed: values use .properties escapes. Write \\ for a backslash)");
    if (!parsed->empty()) value = std::move(parsed->front().value);
  }
  return environment;
}

std::vector<config_setting> image_settings(const variable_list& environment) {
  const bool is_bitnami = std::ranges::any_of(environment, [](const auto& variable) {
    return variable.first.starts_with("KAFKA_CFG_") || variable.first == "ALLOW_PLAINTEXT_LISTENER";
  });
  std::multimap<variable_rank, config_setting> ranked;
  for (auto& setting : settings_from_environment(environment)) {
    const auto rank = resolve_alias(setting, is_bitnami);
    ranked.emplace(rank, std::move(setting));
  }
  std::vector<config_setting> ordered;
  ordered.reserve(ranked.size());
  for (auto& [rank, setting] : ranked) ordered.push_back(std::move(setting));
  return ordered;
}

}  // namespace jackdaw::config_loader
