#include "node_flags.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/algorithm/string/trim.hpp>
#include <charconv>
#include <map>
#include <thread>

#include "cluster/releases.hpp"
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/features.hpp"

namespace jackdaw::cli {
namespace {

// Kafka's tool names each api for clients, also where a node lacks it; those between nodes only where it has them.
bool is_api_for_clients(std::int16_t key) {
  constexpr std::int16_t between_nodes[] = {4, 5, 6, 7, 52, 53, 54, 56, 58, 59, 62, 63, 67, 70, 73, 82};
  return key >= 0 && key <= static_cast<std::int16_t>(protocol::api_key::unregister_controller) &&
         std::ranges::count(between_nodes, key) == 0;
}

std::string api_line(const protocol::api_versions_response::api_version& api) {
  const auto* known = protocol::find_api(api.api_key);
  auto line = fmt::format("{}({}): {}", known != nullptr ? known->name : "UNKNOWN", api.api_key, api.min_version);
  if (api.max_version != api.min_version) line += fmt::format(" to {}", api.max_version);
  if (known == nullptr) return line;
  if (known->version_max < api.min_version) return line + " [unusable: node too new]";
  if (known->version_min > api.max_version) return line + " [unusable: node too old]";
  return fmt::format("{} [usable: {}]", line, std::min(known->version_max, api.max_version));
}

std::string api_lines(const node_versions& versions) {
  std::map<std::int16_t, std::string> by_key;
  for (const auto& api : protocol::all_apis()) {
    const auto key = static_cast<std::int16_t>(api.key);
    if (is_api_for_clients(key)) by_key[key] = fmt::format("{}({}): UNSUPPORTED", api.name, key);
  }
  for (const auto& api : versions.body.api_keys) by_key[api.api_key] = api_line(api);
  std::string text;
  for (const auto& [key, line] : by_key) text += (text.empty() ? "(\n\t" : ",\n\t") + line;
  return text + "\n)";
}

// A cluster that starts answers before its first broker serves, and health checks count on the wait for that.
std::vector<listed_node> first_serving_nodes(net::client& client, node_kind kind) {
  const auto until = net::client::clock::now() + client.options().request_timeout;
  for (;; std::this_thread::sleep_for(retry_pause)) {
    if (auto listed = list_nodes(client, kind); !listed.nodes.empty()) return std::move(listed.nodes);
    if (net::client::clock::now() >= until)
      throw failure{exit_status::unreachable, "the cluster reported no available nodes"};
  }
}

void print_version_mapping(context&, const given_flags& given) {
  const auto release = given.find("--release-version").value_or(release_of_level(latest_release_level));
  const auto level = level_of_release(release);
  context::print(fmt::format("{}={} ({})\n", metadata_version_name, level, release));
  for (const auto& [name, its_level] : levels_with_release(level))
    context::print(fmt::format("{}={}\n", name, its_level));
}

void print_feature_dependencies(context&, const given_flags& given) {
  const auto text_of = [](std::string_view name, std::int16_t level) {
    return fmt::format("{}={}{}", name, level,
                       name == metadata_version_name ? " (" + release_of_level(level) + ')' : "");
  };
  for (const auto& text : given.values("--feature")) {
    const auto [name, level] = parse_feature_level(text);
    const auto needed = release_needed_by(name, level);
    context::print(text_of(name, level) + (needed == 0
                                               ? " has no dependencies.\n"
                                               : " requires:\n    " + text_of(metadata_version_name, needed) + '\n'));
  }
}

}  // namespace

node_kind kind_asked(const given_flags& given) {
  return given.has("--bootstrap-controller") ? node_kind::controller : node_kind::broker;
}

net::client& client_of_quorum(context& ctx, const given_flags& given) {
  if (kind_asked(given) == node_kind::controller) turn_to_controller(ctx);
  return ctx.client();
}

broker_id node_id_of(const given_flags& given, std::string_view flag_name) {
  const auto id = given.number(flag_name, 0, std::numeric_limits<std::int32_t>::max());
  if (!id) throw misuse(fmt::format("{} is required", flag_name));
  return broker_id{static_cast<std::int32_t>(*id)};
}

std::vector<std::int32_t> broker_list_of(const given_flags& given) {
  std::vector<std::int32_t> ids;
  for (auto text : split_list(given.find("--broker-list").value_or(""))) {
    boost::trim(text);
    const auto [end, problem] = std::from_chars(text.data(), text.data() + text.size(), ids.emplace_back());
    if (problem != std::errc() || end != text.data() + text.size())
      throw misuse("--broker-list must be broker IDs such as 1,2,3, not '" + text + "'");
  }
  return ids;
}

std::string reason_of(const failure& why) { return why.message.empty() ? why.text : why.message; }

void print_api_versions(context& ctx, const given_flags& given) {
  for (const auto& node : first_serving_nodes(ctx.client(), kind_asked(given))) {
    const auto lines = attempt([&] { return api_lines(versions_of_node(ctx, node)); });
    context::print(fmt::format("{}:{} (id: {} rack: {} isFenced: {}) -> {}\n", node.at.host, node.at.port,
                               node.id.value(), node.rack.value_or("null"), node.is_fenced,
                               lines ? *lines : "ERROR: " + lines.error().text));
  }
}

action version_mapping_action() {
  return {.name = "version-mapping",
          .help = "Print the feature levels of a Kafka release",
          .run = print_version_mapping,
          .flags = {{"--release-version -r", "RELEASE", "Release, such as 4.0 or 4.0-IV1 (default: the latest)"}}};
}

action feature_dependencies_action() {
  return {.name = "feature-dependencies",
          .help = "Print the dependencies of a feature level",
          .run = print_feature_dependencies,
          .needs = "--feature",
          .flags = {{"--feature -f", "NAME=LEVEL", "Feature and level (repeatable)"}}};
}

}  // namespace jackdaw::cli
