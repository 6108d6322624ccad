#include "jackdaw/security/claims.hpp"

#include <algorithm>
#include <boost/json/value.hpp>

#include "claim_lookup.hpp"
#include "jackdaw/base/text.hpp"
#include "jackdaw/security/access.hpp"

namespace jackdaw::security {
namespace {

// `rest` starts with the opening bracket.
std::optional<std::string> take_bracketed_step(std::string_view& rest) {
  const bool is_quoted = rest.starts_with("['") || rest.starts_with("[\"");
  const std::size_t start = is_quoted ? 2 : 1;
  const auto end = rest.find(is_quoted ? rest[1] : ']', start);
  if (end == std::string_view::npos || end == start) return std::nullopt;
  const auto name = rest.substr(start, end - start);
  rest.remove_prefix(is_quoted ? end + 1 : end);
  if (!rest.starts_with(']') || name.find('\\') != std::string_view::npos) return std::nullopt;
  rest.remove_prefix(1);
  const bool is_selector = name.find_first_of("*?()[,'\"") != std::string_view::npos ||
                           name.find_first_not_of("0123456789-: ") == std::string_view::npos;
  if (!is_quoted && is_selector) return std::nullopt;
  return std::string(name);
}

error groups_error(const claim_path& path, const std::string& why) {
  return fail(errc::invalid_argument, "groups claim " + path.text + " " + why);
}

// Whether the path leads through a value that has no members, such as an array of objects.
bool crosses_non_object(const boost::json::object& claims, const claim_path& path) {
  const auto* at = &claims;
  for (const auto& step : path.steps) {
    const auto* found = at->if_contains(step);
    if (found == nullptr) return false;
    at = found->if_object();
    if (at == nullptr) return true;
  }
  return false;
}

bool has_control_character(std::string_view name) {
  return std::ranges::any_of(name, [](unsigned char c) { return c < ' '; });
}

std::optional<std::vector<std::string>> group_names_of(const boost::json::value& claim) {
  if (claim.is_string()) {
    // Some providers send a user's only group as a string, and an LDAP name has commas. Without the whole string, that
    // group's DENY ACL would not apply.
    constexpr std::size_t name_bytes_max = 1024;
    const auto text = trim(std::string_view(claim.as_string()));
    auto names = list_items(text);
    if (!names.empty() && text.size() <= name_bytes_max && !has_control_character(text)) names.emplace_back(text);
    return names;
  }
  if (!claim.is_array()) return std::nullopt;
  std::vector<std::string> names;
  for (const auto& item : claim.as_array()) {
    if (!item.is_string()) return std::nullopt;
    if (!item.as_string().empty()) names.emplace_back(std::string_view(item.as_string()));
  }
  return names;
}

}  // namespace

std::optional<std::vector<std::string>> take_claim_steps(std::string_view& rest) {
  std::vector<std::string> steps;
  while (rest.starts_with('.') || rest.starts_with('[')) {
    if (rest.starts_with('.')) rest.remove_prefix(1);
    if (rest.starts_with('[')) {
      auto name = take_bracketed_step(rest);
      if (!name) return std::nullopt;
      steps.push_back(std::move(*name));
      continue;
    }
    const auto name = rest.substr(0, rest.find_first_of(".[]()*?,'\"=!<>&|~ \t\r\n"));
    if (name.empty()) return std::nullopt;
    steps.emplace_back(name);
    rest.remove_prefix(name.size());
  }
  return steps;
}

result<claim_path> claim_path::parse(std::string_view text) {
  claim_path path{std::string(text)};
  if (text.empty()) return path;
  if (!text.starts_with('$') && text.find_first_of("[*") == std::string_view::npos) {
    for (const auto step : split(text, '.')) path.steps.emplace_back(step);
    return path;
  }
  auto rest = text.substr(text.starts_with('$') ? 1 : 0);
  auto steps = take_claim_steps(rest);
  if (!steps || steps->empty() || !rest.empty())
    return fail(errc::invalid_argument,
                "expected a claim name or a path such as $.realm_access.roles, without wildcards, indexes or filters");
  path.steps = std::move(*steps);
  return path;
}

const boost::json::value* find_claim(const boost::json::object& claims, const claim_path& path) {
  const auto* found = claims.if_contains(path.text);
  return found != nullptr ? found : find_nested_claim(claims, path);
}

const boost::json::value* find_nested_claim(const boost::json::object& claims, const claim_path& path) {
  const boost::json::value* found = nullptr;
  const auto* at = &claims;
  for (const auto& step : path.steps) {
    found = at == nullptr ? nullptr : at->if_contains(step);
    if (found == nullptr) return nullptr;
    at = found->if_object();
  }
  return found;
}

bool has_claim_overage(const boost::json::object& claims, const claim_path& path) {
  const auto* names = claims.if_contains("_claim_names");
  if (names != nullptr && names->is_object() &&
      (names->as_object().contains(path.text) || names->as_object().contains(path.steps.front())))
    return true;
  const auto* flag = claims.if_contains("hasgroups");
  return path.steps.front() == "groups" && flag != nullptr && !(flag->is_bool() && !flag->as_bool());
}

result<std::vector<std::string>> groups_in(const boost::json::object& claims, const claim_path& path) {
  if (path.steps.empty()) return std::vector<std::string>();
  if (has_claim_overage(claims, path))
    return groups_error(path,
                        "was replaced by an overage reference because the user has too many groups: configure the "
                        "identity provider to send only the groups that are assigned to this application");
  const auto* claim = find_claim(claims, path);
  if (claim == nullptr && !crosses_non_object(claims, path)) return std::vector{std::string(unknown_groups)};
  std::optional<std::vector<std::string>> names;
  if (claim != nullptr) names = group_names_of(*claim);
  if (!names) return groups_error(path, "is not an array of strings or a comma-separated string");
  std::sort(names->begin(), names->end());
  names->erase(std::unique(names->begin(), names->end()), names->end());
  std::size_t bytes = 0;
  for (const auto& name : *names) {
    if (has_control_character(name)) return groups_error(path, "has a name with a control character");
    bytes += name.size();
  }
  if (names->size() > token_groups_max || bytes > token_groups_bytes_max)
    return groups_error(path, "exceeds the limit of " + std::to_string(token_groups_max) + " groups or " +
                                  std::to_string(token_groups_bytes_max) + " bytes (groups=" +
                                  std::to_string(names->size()) + " bytes=" + std::to_string(bytes) + ")");
  return std::move(*names);
}

}  // namespace jackdaw::security
