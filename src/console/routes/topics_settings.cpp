// The settings of topics and brokers.
#include <boost/algorithm/string/trim.hpp>
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/settings.hpp"
#include "topics.hpp"

namespace jackdaw::console {

inline json_type describe(tag<config_source>) {
  using T = config_source;
  return enum_type<T>({{"topic", T::dynamic_topic},
                       {"broker", T::dynamic_broker},
                       {"all_brokers", T::dynamic_default_broker},
                       {"file", T::static_broker},
                       {"default", T::default_config},
                       {"unknown", T::unknown}});
}

struct setting_row {
  std::string name;
  std::optional<std::string> value;
  config_source source = config_source::unknown;
  std::optional<std::string> default_value;
  bool overridden = false;
  bool sensitive = false;
  bool read_only = false;
  std::string help;
  std::string allowed = {};
  std::string unit = {};
  bool ignored = false;
};

inline json_type describe(tag<setting_row>) {
  using T = setting_row;
  return object_type(
      "Config", {field("name", &T::name).searchable(), field("value", &T::value, "Null if it is unset or sensitive"),
                 field("source", &T::source),
                 field("default_value", &T::default_value, "The value after a reset, if it is known"),
                 field("overridden", &T::overridden, "Set on this topic or broker"), field("sensitive", &T::sensitive),
                 field("read_only", &T::read_only, "Cannot be changed through this API"),
                 field("help", &T::help).searchable(), field("allowed", &T::allowed, "Describes the valid values"),
                 field("unit", &T::unit, "Such as ms or bytes, or empty"),
                 field("ignored", &T::ignored, "Accepted for compatibility, but has no effect")});
}

struct broker_settings_path {
  std::string broker;
};

inline json_type describe(tag<broker_settings_path>) {
  using T = broker_settings_path;
  return object_type(
      {},
      {field("broker", &T::broker, "A broker ID, or default for the cluster-wide values").range(1, 10).example("1")});
}

struct settings_update {
  std::map<std::string, std::optional<std::string>> configs;
  bool confirm = false;
};

inline json_type describe(tag<settings_update>) {
  using T = settings_update;
  return object_type(
      "ConfigUpdate",
      {field("configs", &T::configs, "Null resets a key. Sizes and durations can have units: 50G, 7d.")
           .required()
           .range(1, 100)
           .example(R"({"compression.type":"lz4"})"),
       field("confirm", &T::confirm, "Accepts the warnings of the preview. Otherwise, a warning causes a 409.")});
}

inline json_type describe(tag<admin::setting_change>) {
  using T = admin::setting_change;
  return object_type("ConfigChange",
                     {field("name", &T::name), field("value", &T::before), field("new_value", &T::after)});
}

inline json_type describe(tag<admin::settings_plan>) {
  using T = admin::settings_plan;
  return object_type("ConfigPlan", {field("changes", &T::changes),
                                    field("warnings", &T::warnings, "How the change can lose records")});
}

namespace {

admin::resource settings_resource(const topic_path& path) { return {admin::resource_type::topic, path.topic}; }
admin::resource settings_resource(const broker_settings_path& path) {
  auto of = admin::parse_resource("broker", path.broker);
  if (!of.name.empty()) of.name = std::to_string(std::stoll(of.name));  // "01" would name another resource
  return of;
}

// A broker's free-form values include addresses, file names and secrets, which no route may accept.
bool is_editable_setting(const admin::resource& of, const config_key* key) {
  if (of.type == admin::resource_type::topic) return true;
  if (key == nullptr || key->type == config_type::password || key->type == config_type::class_name) return false;
  return (key->type != config_type::string && key->type != config_type::list) || !key->check.values.empty();
}

// Explicit values come first, then the settings that operators change most often.
int display_rank(const setting_row& row) {
  constexpr std::string_view common[] = {"cleanup.policy", "max.message.bytes", "min.insync.replicas",
                                         "retention.bytes", "retention.ms"};
  if (row.overridden) return 0;
  if (row.source != config_source::default_config || std::ranges::count(common, row.name) != 0) return 1;
  return row.ignored ? 3 : 2;
}

page<setting_row> settings_page(api_call& call, const admin::resource& of) {
  std::vector<setting_row> rows;
  for (const auto& s : admin::read_settings(call.client, of)) {
    const bool is_read_only = s.is_read_only || !is_editable_setting(of, s.key);
    rows.push_back({s.name, s.value, s.source, s.inherited, s.is_override, s.is_sensitive, is_read_only, s.help});
    if (s.key == nullptr) continue;
    rows.back().allowed = allowed_values(*s.key);
    rows.back().unit = unit_of(*s.key);
    rows.back().ignored = s.key->effect == config_effect::ignored;
  }
  std::ranges::stable_sort(rows, {}, display_rank);
  return paginate(call.list, std::move(rows));
}

std::vector<admin::config_change> setting_changes(const admin::resource& of, const settings_update& update) {
  std::vector<admin::config_change> out;
  for (const auto& [name, value] : update.configs) {
    if (!is_editable_setting(of, find_key(config_scope::broker, name)))
      throw api_error(400,
                      "Broker setting " + quoted_input(name) +
                          " is unknown, or can be changed only with a Kafka client such as jackdaw config",
                      "INVALID_CONFIG");
    out.push_back({name, value ? admin::config_operation::set : admin::config_operation::remove,
                   setting_in_base_unit(name, value.value_or(""))});
  }
  return out;
}

template <class Path>
page<setting_row> list_settings(api_call& call, const Path& path) {
  return settings_page(call, settings_resource(path));
}

template <class Path>
admin::settings_plan preview_settings(api_call& call, const Path& path, const settings_update& update) {
  const auto of = settings_resource(path);
  return admin::plan_settings(call.client, of, setting_changes(of, update));
}

template <class Path>
admin::settings_plan update_settings(api_call& call, const Path& path, const settings_update& update) {
  auto plan = preview_settings(call, path, update);
  require_confirmation(plan.warnings, update.confirm);
  const auto of = settings_resource(path);
  admin::change_configs(call.client, of, setting_changes(of, update), false);
  return plan;
}

}  // namespace

std::string setting_in_base_unit(const std::string& name, const std::string& value) {
  const auto* key = find_key(config_scope::topic, name);
  if (key == nullptr) key = find_key(config_scope::broker, name);
  const bool is_duration = name.ends_with(".ms");
  if (key == nullptr || value.empty() || (!is_duration && name.find(".bytes") == std::string::npos)) return value;
  // The pages display "7 d" and "5 min".
  auto text = boost::trim_copy(value);
  const auto unit = std::min(text.find_first_not_of("0123456789 "), text.size());
  text = boost::trim_copy(text.substr(0, unit)) + (is_duration && text.substr(unit) == "min" ? "m" : text.substr(unit));
  text = admin::need(admin::parse_setting(name + '=' + text)).second;
  if (parse(*key, text) || text.find_first_not_of("-0123456789") == std::string::npos) return text;
  throw api_error(
      400,
      "Invalid value " + quoted_input(value) + " for " + name +
          ": expected an integer with an optional unit: " + (is_duration ? "ms, s, min, h or d" : "KiB, MiB or GiB"),
      "INVALID_CONFIG");
}

void add_setting_routes(route_table& routes) {
  routes.get("/topics/{topic}/configs", {"listTopicConfigs", "List a topic's settings"}, list_settings<topic_path>);
  routes.query("/topics/{topic}/configs/preview", {"previewTopicConfigs", "Preview a change to a topic's settings"},
               preview_settings<topic_path>);
  routes.change("PATCH", "/topics/{topic}/configs", {"updateTopicConfigs", "Set or reset a topic's settings"},
                update_settings<topic_path>);
  routes.get("/brokers/{broker}/configs", {"listBrokerConfigs", "List a broker's settings"},
             list_settings<broker_settings_path>);
  routes.query("/brokers/{broker}/configs/preview", {"previewBrokerConfigs", "Preview a change to a broker's settings"},
               preview_settings<broker_settings_path>);
  routes.change("PATCH", "/brokers/{broker}/configs", {"updateBrokerConfigs", "Set or reset a broker's settings"},
                update_settings<broker_settings_path>);
}

}  // namespace jackdaw::console
