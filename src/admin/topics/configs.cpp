#include "jackdaw/admin/configs.hpp"

#include <algorithm>
#include <charconv>

#include "common/static_configs.hpp"
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/brokers_up.hpp"
#include "jackdaw/protocol/messages/incremental_alter_configs.hpp"
#include "jackdaw/protocol/messages/list_config_resources.hpp"

namespace jackdaw::admin {

using protocol::error_code;

namespace {

struct type_name {
  std::string_view name;
  resource_type type;
  std::int8_t own_source;
};
constexpr type_name types[] = {{"topic", resource_type::topic, source_topic},
                               {"broker", resource_type::broker, 2},
                               {"broker-logger", resource_type::broker_logger, 6},
                               {"group", resource_type::group, 8},
                               {"client-metrics", resource_type::client_metrics, 7}};

// What belongs to one broker is asked of that broker; the rest of anybody.
broker_id broker_for(net::client& client, const resource& of) {
  const bool is_brokers = of.type == resource_type::broker || of.type == resource_type::broker_logger;
  if (!is_brokers || of.name.empty() || of.is_at_controller) return net::client::any_broker;
  need(client.refresh_metadata(std::vector<std::string>{}));
  std::int32_t id = -1;
  std::from_chars(of.name.data(), of.name.data() + of.name.size(), id);
  expect_listed_broker(client, broker_id{id});
  return broker_id{id};
}

protocol::incremental_alter_configs_request config_change_request(const resource& of,
                                                                  const std::vector<config_change>& changes,
                                                                  bool validate_only) {
  protocol::incremental_alter_configs_request request;
  request.validate_only = validate_only;
  auto& changed = request.resources.emplace_back();
  changed.resource_type = static_cast<std::int8_t>(of.type);
  changed.resource_name = of.name;
  for (const auto& c : changes) {
    auto& config = changed.configs.emplace_back();
    config.name = c.name;
    config.config_operation = static_cast<std::int8_t>(c.operation);
    config.value = c.operation == config_operation::remove ? std::nullopt : std::optional<std::string_view>(c.value);
  }
  return request;
}

void check_config_change(const resource& of, const protocol::incremental_alter_configs_response& response) {
  for (const auto& r : response.responses) {
    if (r.error_code != error_code::none) throw refused(of.describe(), r.error_code, r.error_message);
  }
}

std::map<broker_id, resource> broker_resources(const std::set<broker_id>& brokers) {
  std::map<broker_id, resource> out;
  for (const broker_id id : brokers) out[id] = {resource_type::broker, std::to_string(id.value())};
  return out;
}

}  // namespace

std::string resource::describe() const {
  for (const auto& t : types) {
    if (t.type == type) return std::string(t.name) + " '" + (name.empty() ? "default" : name) + "'";
  }
  return name;
}

std::int8_t resource::own_source() const noexcept {
  constexpr std::int8_t source_all_brokers = 3;
  if (type == resource_type::broker && name.empty()) return source_all_brokers;
  return std::ranges::find(types, type, &type_name::type)->own_source;
}

resource parse_resource(std::string_view type, std::string_view name) {
  for (const auto& t : types) {
    if (t.name != type) continue;
    const bool is_brokers = t.type == resource_type::broker || t.type == resource_type::broker_logger;
    const bool is_default = t.type == resource_type::broker && name == "default";
    if (is_brokers && !is_default && name.find_first_not_of("0123456789") != std::string_view::npos) {
      throw usage("'" + std::string(name) + "' is not a valid broker ID; expected an integer" +
                  (t.type == resource_type::broker ? ", or default for all brokers" : ""));
    }
    return resource{t.type, is_default ? std::string{} : std::string(name)};
  }
  throw usage("'" + std::string(type) +
              "' is not a resource type; expected topic, broker, broker-logger, group or client-metrics");
}

const char* name_of_config_source(std::int8_t source) noexcept {
  switch (source) {
    case 1: return "topic";
    case 2: return "broker";
    case 3: return "all brokers";
    case 4: return "file";
    case 5: return "default";
    case 6: return "logger";
    case 7: return "client metrics";
    case 8: return "group";
    default: return "unknown";
  }
}

net::answer<protocol::describe_configs_response> describe_configs(net::client& client, const resource& of,
                                                                  bool with_documentation,
                                                                  const std::vector<std::string>& keys) {
  auto to = broker_for(client, of);
  protocol::describe_configs_request request;
  request.include_synonyms = true;
  request.resources.push_back({static_cast<std::int8_t>(of.type), of.name, std::nullopt, {}});
  if (!keys.empty()) request.resources.back().configuration_keys.emplace(keys.begin(), keys.end());
  request.include_documentation = with_documentation;
  auto answered = need(client.call<protocol::describe_configs_response>(request, to));
  if (answered.body.results.empty()) throw refused(of.describe(), error_code::resource_not_found);
  const auto& result = answered.body.results.front();
  if (result.error_code != error_code::none) throw refused(of.describe(), result.error_code, result.error_message);
  return answered;
}

net::answer<protocol::describe_configs_response> describe_topic_configs(net::client& client,
                                                                        const std::vector<std::string>& topics,
                                                                        const std::vector<std::string>& keys) {
  std::optional<std::vector<std::string_view>> wanted;
  if (!keys.empty()) wanted.emplace(keys.begin(), keys.end());
  protocol::describe_configs_request request;
  for (const auto& name : topics)
    request.resources.push_back({static_cast<std::int8_t>(resource_type::topic), name, wanted, {}});
  return need(client.call<protocol::describe_configs_response>(request));
}

void describe_each_resource(net::client& client, resource_type type, const std::vector<std::string>& names,
                            bool with_synonyms, const std::function<void(described_resource&)>& take) {
  constexpr std::size_t resources_max = 500;  // keeps a response at a few megabytes
  for (std::size_t first = 0; first < names.size(); first += resources_max) {
    protocol::describe_configs_request request;
    request.include_synonyms = with_synonyms;
    for (std::size_t i = first; i < std::min(first + resources_max, names.size()); ++i)
      request.resources.push_back({static_cast<std::int8_t>(type), names[i], std::nullopt, {}});
    auto response = need(client.call<protocol::describe_configs_response>(request));
    for (auto& r : response.body.results) take(r);
  }
}

std::vector<std::string> list_config_resources(net::client& client, resource_type type) {
  const auto answered = need(client.call_as<protocol::list_config_resources_response>([type](std::int16_t version) {
    protocol::list_config_resources_request request;
    // Version 0 lists subscriptions only.
    if (version > 0) request.resource_types.push_back(static_cast<std::int8_t>(type));
    return request;
  }));
  if (answered.body.error_code != error_code::none)
    throw refused("cannot list configuration resources", answered.body.error_code);
  std::vector<std::string> names;
  for (const auto& r : answered.body.config_resources) {
    if (r.resource_type == static_cast<std::int8_t>(type)) names.emplace_back(r.resource_name);
  }
  std::ranges::sort(names);
  return names;
}

void change_configs(net::client& client, const resource& of, const std::vector<config_change>& changes,
                    bool validate_only) {
  auto to = broker_for(client, of);
  const auto request = config_change_request(of, changes, validate_only);
  check_config_change(of, need(client.call<protocol::incremental_alter_configs_response>(request, to)).body);
}

std::vector<config_change> parse_changes(const std::vector<std::string>& set, const std::vector<std::string>& unset) {
  std::vector<config_change> out;
  for (const auto& text : set) {
    auto pair = need(parse_setting(text));
    auto& [name, value] = pair;
    config_operation operation = config_operation::set;
    if (name.ends_with('+')) operation = config_operation::append;
    if (name.ends_with('-')) operation = config_operation::subtract;
    if (operation != config_operation::set) name.pop_back();
    out.push_back({std::move(name), operation, std::move(value)});
  }
  for (const auto& name : unset) out.push_back({name, config_operation::remove, {}});
  if (out.empty()) throw usage("nothing to change; specify key=value to set, or a key to unset");
  return out;
}

config_map read_static_configs(net::client& client, const std::vector<std::string>& keys) {
  if (keys.empty()) return {};
  const auto read_broker = [&](broker_id id) {
    const auto response = describe_configs(client, {resource_type::broker, std::to_string(id.value())}, false, keys);
    config_map values;
    for (const auto& config : response.body.results.front().configs) {
      const auto add = [&](std::int8_t source, const auto& value) {
        if (value && (source == source_default || static_cast<config_source>(source) == config_source::static_broker))
          values.emplace(config.name, *value);
      };
      add(config.config_source, config.value);
      for (const auto& synonym : config.synonyms) {
        if (synonym.name == config.name) add(synonym.source, synonym.value);
      }
    }
    return values;
  };
  const auto common = attempt([&] {
    need(client.refresh_metadata(std::vector<std::string>{}));
    std::optional<config_map> shared;
    for (const auto id : brokers_up(client)) {
      const auto values = read_broker(id);
      if (!shared) shared = values;
      std::erase_if(*shared, [&values](const auto& entry) { return std::ranges::count(values, entry) == 0; });
    }
    return shared.value_or(config_map());
  });
  return common ? *common : config_map();
}

std::map<broker_id, outcome<config_values>> read_broker_configs(net::client& client, const std::set<broker_id>& brokers,
                                                                const std::vector<std::string_view>& keys) {
  const auto resources = broker_resources(brokers);
  const auto make = [&](broker_id to, std::int16_t) {
    protocol::describe_configs_request request;
    request.resources.push_back({static_cast<std::int8_t>(resource_type::broker), resources.at(to).name, keys, {}});
    return request;
  };
  const auto values_of = [](const resource& broker, const protocol::describe_configs_response& response) {
    config_values values;
    for (const auto& r : response.results) {
      if (r.error_code != error_code::none) throw refused(broker.describe(), r.error_code, r.error_message);
      for (const auto& c : r.configs)
        values[std::string(c.name)] = {std::optional<std::string>(c.value),
                                       static_cast<config_source>(c.config_source)};
    }
    return values;
  };
  std::map<broker_id, outcome<config_values>> out;
  for (auto& entry : call_each<protocol::describe_configs_response>(client, brokers, make))
    out.emplace(entry.first,
                attempt([&] { return values_of(resources.at(entry.first), need(std::move(entry.second)).body); }));
  return out;
}

void change_broker_configs(net::client& client, const std::set<broker_id>& brokers,
                           const std::vector<config_change>& changes) {
  if (brokers.empty()) return;
  need(client.refresh_metadata(std::vector<std::string>{}));
  const auto resources = broker_resources(brokers);
  const auto make = [&](broker_id to, std::int16_t) { return config_change_request(resources.at(to), changes, false); };
  for (auto& [id, response] : call_each<protocol::incremental_alter_configs_response>(client, brokers, make))
    check_config_change(resources.at(id), need(std::move(response)).body);
}

}  // namespace jackdaw::admin
