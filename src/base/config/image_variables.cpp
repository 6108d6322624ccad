#include "jackdaw/base/image_variables.hpp"

#include <algorithm>

#include "image.hpp"
#include "text.hpp"

namespace jackdaw {
namespace config_loader {
namespace {

// Whether NAME is meant by a variable NAME_FILE. Settings such as sasl.oauthbearer.assertion.file end like that, too.
bool may_come_from_file(const std::string& name) {
  if (is_script_variable(name + "_FILE")) return false;
  if (is_script_variable(name)) return true;
  const auto keys = settings_from_environment({{name, ""}});
  if (keys.empty()) return false;
  for (std::string_view key = keys.front().key;; key.remove_prefix(key.find('.') + 1)) {
    if (find_key(config_scope::broker, std::string(key) + ".file") != nullptr) return false;
    if (find_key(config_scope::broker, key) != nullptr) return true;
    if (key.find('.') == std::string_view::npos) return false;
  }
}

std::vector<std::string> items_of_variable(const variable_list& environment, std::string_view name,
                                           std::string_view alias) {
  std::string text = variable_value(environment, alias);
  if (text.empty()) text = variable_value(environment, name);
  if (text.empty()) return {};
  std::ranges::replace(text, ';', ',');
  const auto items = config_text::split(text, ',');
  return {items.begin(), items.end()};
}

result<std::vector<image_user>> client_users(const variable_list& environment) {
  auto names = items_of_variable(environment, "KAFKA_CLIENT_USERS", "KAFKA_BROKER_USER");
  const auto passwords = items_of_variable(environment, "KAFKA_CLIENT_PASSWORDS", "KAFKA_BROKER_PASSWORD");
  if (passwords.empty()) return std::vector<image_user>();
  if (names.empty() && passwords.size() == 1) names = {"user"};
  if (names.size() != passwords.size() || std::ranges::count(names, "") + std::ranges::count(passwords, "") > 0) {
    return fail(errc::invalid_argument, "Invalid user list: KAFKA_CLIENT_USERS has " + std::to_string(names.size()) +
                                            " entries and KAFKA_CLIENT_PASSWORDS has " +
                                            std::to_string(passwords.size()) +
                                            ". Specify one name and one password per user, separated by commas; "
                                            "entries cannot be empty or contain commas");
  }
  std::vector<image_user> users;
  for (std::size_t i = 0; i < names.size(); ++i) users.push_back({names[i], passwords[i]});
  return users;
}

// A name has one password on a listener, so a client's password counts for a node of the same name.
result<std::optional<image_user>> node_user(const variable_list& environment, const std::string& prefix,
                                            const char* default_name, const std::vector<image_user>& clients) {
  image_user user{variable_value(environment, prefix + "_USER"), variable_value(environment, prefix + "_PASSWORD")};
  if (user.name.empty() && user.password.empty()) return std::optional<image_user>();
  if (user.name.empty()) user.name = default_name;
  if (const auto same = std::ranges::find(clients, user.name, &image_user::name); same != clients.end())
    return std::optional(*same);
  if (!user.password.empty()) return std::optional(user);
  return fail(errc::invalid_argument,
              "Missing password for " + prefix + "_USER=" + user.name + ": set " + prefix + "_PASSWORD");
}

result<image_users> users_of_variables(const variable_list& environment) {
  auto clients = client_users(environment);
  if (!clients) return clients.error();
  const auto broker = node_user(environment, "KAFKA_INTER_BROKER", "user", *clients);
  if (!broker) return broker.error();
  const auto controller = node_user(environment, "KAFKA_CONTROLLER", "controller_user", *clients);
  if (!controller) return controller.error();
  image_users users{std::move(*clients), *broker, *controller};
  if (!users.broker && !users.clients.empty()) users.broker = users.clients.front();
  if (!users.controller) users.controller = users.broker;
  return users;
}

std::optional<image_topic> parse_image_topic(std::string_view entry) {
  auto parts = config_text::split(entry, ':');
  if (parts.size() > 4 || parts.front().empty()) return std::nullopt;
  parts.resize(4);
  const auto partitions = parts[1].empty() ? -1 : config_text::to_number<std::int32_t>(parts[1]).value_or(0);
  const auto replicas = parts[2].empty() ? -1 : config_text::to_number<std::int16_t>(parts[2]).value_or(0);
  if (partitions == 0 || replicas == 0 || partitions < -1 || replicas < -1) return std::nullopt;
  return image_topic{std::string(parts[0]), partitions, static_cast<std::int16_t>(replicas), std::string(parts[3])};
}

result<std::vector<image_topic>> topics_of_variables(const variable_list& environment) {
  std::string separator = variable_value(environment, "KAFKA_CREATE_TOPICS_SEPARATOR");
  if (separator.find("\\n") != std::string::npos) separator = "\n";  // compose files have it as $$'\n'
  const std::string text = variable_value(environment, "KAFKA_CREATE_TOPICS");
  std::vector<image_topic> topics;
  for (const auto entry : config_text::split(text, separator.empty() ? ',' : separator.front())) {
    if (entry.empty()) continue;
    auto topic = parse_image_topic(entry);
    if (!topic) {
      return fail(errc::invalid_argument, "Invalid entry \"" + std::string(entry) +
                                              "\" in KAFKA_CREATE_TOPICS: expected NAME:PARTITIONS:REPLICAS, "
                                              "optionally followed by :compact or another cleanup.policy");
    }
    topics.push_back(std::move(*topic));
  }
  return topics;
}

}  // namespace

std::string variable_value(const variable_list& environment, std::string_view name) {
  const auto at = std::ranges::find_if(environment, [name](const auto& variable) { return variable.first == name; });
  return at == environment.end() ? std::string() : at->second;
}

bool creates_scram_users(const variable_list& environment, bool has_bitnami_file) {
  const auto value = to_lower(variable_value(environment, "KAFKA_KRAFT_BOOTSTRAP_SCRAM_USERS"));
  return value.empty() ? !has_bitnami_file : value != "false" && value != "no";
}

result<std::string> secret_in_file(const std::string& path, read_file_function read_file) {
  if (read_file == nullptr) return fail(errc::unsupported, "cannot read " + path + ": file access is disabled");
  auto text = read_file(path);
  if (text) text->erase(text->find_last_not_of("\r\n") + 1);
  return text;
}

result<variable_list> with_file_variables(const variable_list& environment, read_file_function read_file) {
  constexpr std::string_view suffix = "_FILE";
  variable_list plain;
  variable_list from_files;
  for (const auto& [variable, value] : environment) {
    const std::string name = variable.ends_with(suffix) ? variable.substr(0, variable.size() - suffix.size()) : "";
    if (name.empty() || !may_come_from_file(name)) {
      plain.emplace_back(variable, value);
    } else if (!value.empty()) {
      auto text = secret_in_file(value, read_file);
      if (!text) return fail(text.error().code, "environment variable " + variable + ": " + text.error().detail);
      from_files.emplace_back(name, std::move(*text));
    }
  }
  for (auto& variable : from_files) {
    std::erase_if(plain, [&variable](const auto& other) { return other.first == variable.first; });
    plain.push_back(std::move(variable));
  }
  return plain;
}

}  // namespace config_loader

result<image_variables> read_image_variables(const std::vector<std::pair<std::string, std::string>>& environment,
                                             read_file_function read_file) {
  using namespace config_loader;
  if (!is_in_container(environment)) return image_variables{};
  const auto variables = with_file_variables(environment, read_file);
  if (!variables) return variables.error();
  auto users = users_of_variables(*variables);
  if (!users) return users.error();
  auto topics = topics_of_variables(*variables);
  if (!topics) return topics.error();
  config_input input;
  input.environment = environment;
  input.read_file = read_file;
  const auto sources = read_sources(input);
  const bool has_bitnami_file = sources && sources->file_replaces_variables;
  return image_variables{std::move(*users), creates_scram_users(*variables, has_bitnami_file), std::move(*topics)};
}

result<void> check_command_variables(const std::vector<std::pair<std::string, std::string>>& environment) {
  if (!is_in_container(environment)) return {};
  for (const std::string name : {"KAFKA_NODE_ID_COMMAND", "KAFKA_BROKER_ID_COMMAND", "BROKER_ID_COMMAND",
                                 "KAFKA_CONTROLLER_QUORUM_VOTERS_COMMAND"}) {
    if (config_loader::variable_value(environment, name).empty()) continue;
    return fail(errc::invalid_argument, name +
                                            " requires the startup script: run kafka-server-start, which also formats "
                                            "storage with the options in STORAGE_FORMAT_ARGS");
  }
  return {};
}

}  // namespace jackdaw
