#include "cordon.hpp"

#include <algorithm>

#include "kit/arguments.hpp"
#include "kit/brokers_up.hpp"
#include "kit/configs.hpp"

namespace jackdaw::cli {
namespace {

constexpr const char* cordon_key = "cordoned.log.dirs";

}  // namespace

broker_settings read_cordon_settings(net::client& client, broker_id id, std::vector<std::string_view> keys) {
  keys.insert(keys.end(), {cordon_key, "log.dirs", "log.dir"});
  const auto name = std::to_string(id.value());
  protocol::describe_configs_request request;
  request.resources.push_back({static_cast<std::int8_t>(resource_type::broker), name, keys, {}});
  const auto response = need(client.call<protocol::describe_configs_response>(request, id));
  broker_settings out;
  for (const auto key : keys) out.emplace(key, "");
  for (const auto& r : response.body.results) {
    if (r.error_code != protocol::error_code::none) throw refused("broker " + name, r.error_code, r.error_message);
    for (const auto& c : r.configs) out[std::string(c.name)] = c.value.value_or("");
  }
  return out;
}

bool is_cordoned(const broker_settings& settings) {
  const auto cordoned = split_list(settings.at(cordon_key));
  const auto is_listed = [&](std::string_view item) { return std::ranges::count(cordoned, item) != 0; };
  const auto directories = split_list(settings.at(settings.at("log.dirs").empty() ? "log.dir" : "log.dirs"));
  return is_listed("*") || (!directories.empty() && std::ranges::all_of(directories, is_listed));
}

std::set<broker_id> cordoned_brokers(net::client& client) {
  std::set<broker_id> out;
  for (const broker_id id : brokers_up(client)) {
    const auto settings = attempt([&] { return read_cordon_settings(client, id); });
    if (settings && is_cordoned(*settings)) out.insert(id);
  }
  return out;
}

void set_cordon(context& ctx, broker_id id, bool cordoned) {
  change_configs(ctx, {resource_type::broker, std::to_string(id.value())},
                 {{cordon_key, cordoned ? config_operation::set : config_operation::remove, "*"}}, false);
}

}  // namespace jackdaw::cli
