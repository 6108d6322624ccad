#include "config_arguments.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/algorithm/string/trim.hpp>
#include <charconv>

#include "jackdaw/security/scram.hpp"

namespace jackdaw::cli {
namespace {

struct entity_flags {
  std::string_view type;
  std::string_view by_name;
  std::string_view by_default = {};  // empty: the type has no default
};

constexpr entity_flags config_entity_types[] = {{"topics", "--topic"},
                                                {"clients", "--client", "--client-defaults"},
                                                {"users", "--user", "--user-defaults"},
                                                {"brokers", "--broker", "--broker-defaults"},
                                                {"broker-loggers", "--broker-logger"},
                                                {"ips", "--ip", "--ip-defaults"},
                                                {"client-metrics", "--client-metrics"},
                                                {"groups", "--group"}};

// The n-th name or default belongs to the n-th type, wherever it stands.
std::vector<config_entity> entities_by_type(const given_flags& given) {
  std::vector<config_entity> all;
  for (auto& type : given.values("--entity-type")) all.push_back({std::move(type)});
  auto next = all.begin();
  for (const auto& e : given.entries()) {
    if (e.name != "--entity-name" && e.name != "--entity-default") continue;
    if (next == all.end()) throw misuse(fmt::format("{} has no matching --entity-type", e.name));
    next->name = e.value;
    next->is_default = !e.value;
    ++next;
  }
  return all;
}

std::vector<config_entity> entities_by_own_flag(const given_flags& given) {
  std::vector<config_entity> all;
  for (const auto& t : config_entity_types) {
    if (auto name = given.find(t.by_name)) all.push_back({std::string(t.type), std::move(name)});
  }
  for (const auto& t : config_entity_types) {
    if (given.has(t.by_default)) all.push_back({std::string(t.type), std::nullopt, true});
  }
  return all;
}

void check_entity(const config_entity& e) {
  const auto* known = std::ranges::find(config_entity_types, e.type, &entity_flags::type);
  if (known == std::end(config_entity_types)) {
    std::vector<std::string_view> choices;
    for (const auto& t : config_entity_types) choices.push_back(t.type);
    throw misuse(fmt::format("invalid entity type '{}': expected one of {}", e.type, fmt::join(choices, ", ")));
  }
  if (e.is_default && known->by_default.empty()) throw misuse(e.type + " have no default; specify --entity-name");
  // An unset variable in a script would change all brokers.
  if (e.name == "") throw misuse("the entity name is empty; use --entity-default for the default entity");
  if (e.name && e.type.starts_with("broker") && e.name->find_first_not_of("0123456789") != std::string::npos)
    throw misuse(fmt::format("invalid broker ID '{}': expected an integer", *e.name));
}

// A separator is inside brackets where the next bracket behind it is a closing one.
std::vector<std::string> split_outside_brackets(std::string_view text, char separator) {
  std::vector<std::string> parts(1);
  for (std::size_t at = 0; at < text.size(); ++at) {
    const auto bracket = text[at] == separator ? text.find_first_of("[]", at) : at;
    if (text[at] == separator && (bracket == std::string_view::npos || text[bracket] == '[')) {
      parts.emplace_back();
    } else {
      parts.back() += text[at];
    }
  }
  return parts;
}

}  // namespace

std::vector<config_entity> config_entities_of(const given_flags& given) {
  auto all = entities_by_type(given);
  auto others = entities_by_own_flag(given);
  if (!all.empty() && !others.empty())
    throw misuse("--entity-type cannot be used with options such as --topic or --user");
  if (all.empty()) all = std::move(others);
  if (all.empty()) throw misuse("specify an entity with --entity-type or an option such as --topic or --user");
  for (const auto& e : all) check_entity(e);
  const auto has = [&](std::string_view type) { return std::ranges::count(all, type, &config_entity::type) == 1; };
  if (all.size() > 1 && (all.size() != 2 || !has("users") || !has("clients")))
    throw misuse("specify one entity, or a user and a client");
  return all;
}

std::map<std::string, std::string> parse_added_configs(std::string_view text) {
  auto items = split_outside_brackets(text, ',');
  while (items.size() > 1 && items.back().empty()) items.pop_back();
  std::map<std::string, std::string> all;
  for (const auto& item : items) {
    auto sides = split_outside_brackets(item, '=');
    if (sides.size() != 2)
      throw misuse(
          "invalid --add-config: expected key=value,key=value; enclose a value that contains ',' or '=' in brackets: "
          "key=[a,b]");
    std::erase_if(sides[1], [](char c) { return c == '[' || c == ']'; });
    all[boost::trim_copy(sides[0])] = boost::trim_copy(sides[1]);
  }
  return all;
}

scram_password parse_scram_password(std::string_view text) {
  constexpr std::string_view count_key = "iterations=";
  constexpr std::string_view password_key = "password=";
  scram_password parsed{metadata::scram_iterations_min, {}};
  if (const auto comma = text.find(','); text.starts_with(count_key) && comma != std::string_view::npos) {
    const auto count = text.substr(count_key.size(), comma - count_key.size());
    const auto [stop, problem] = std::from_chars(count.data(), count.data() + count.size(), parsed.iterations);
    if (count == "-1") parsed.iterations = metadata::scram_iterations_min;
    // Checked here, since the client does the iterations before the broker can refuse them.
    if (problem != std::errc() || stop != count.data() + count.size() ||
        parsed.iterations < metadata::scram_iterations_min || parsed.iterations > metadata::scram_iterations_max)
      throw misuse(fmt::format("SCRAM iterations must be between {} and {}", metadata::scram_iterations_min,
                               metadata::scram_iterations_max));
    text.remove_prefix(comma + 1);
  }
  if (!text.starts_with(password_key) || text == password_key)
    throw misuse("invalid SCRAM credential: expected [password=SECRET] or [iterations=COUNT,password=SECRET]");
  parsed.password = text.substr(password_key.size());
  return parsed;
}

}  // namespace jackdaw::cli
