#include "jackdaw/admin/name_checks.hpp"

#include <fmt/format.h>
#include <array>

#include "jackdaw/admin/failure.hpp"
#include "jackdaw/base/text.hpp"

namespace jackdaw::admin {
namespace {

// Text that is copied from a web page or a chat can have the Unicode ones.
constexpr std::array<std::string_view, 9> name_padding{" ",      "\t",     "\r",     "\n",    "\u00a0",
                                                       "\u200b", "\u202f", "\u3000", "\ufeff"};

std::string_view without_name_padding(std::string_view name) {
  for (std::size_t before = 0; before != name.size();) {
    before = name.size();
    for (const auto padding : name_padding) {
      if (name.starts_with(padding)) name.remove_prefix(padding.size());
      if (name.ends_with(padding)) name.remove_suffix(padding.size());
    }
  }
  return name;
}

failure misspelled_name(std::string_view kind, std::string_view name, std::string_view problem,
                        std::string_view corrected) {
  const auto fix = corrected.empty() ? std::string() : fmt::format(" Use \"{}\".", corrected);
  return usage(fmt::format("Invalid {} \"{}\": {}.{}", kind, name, problem, fix));
}

constexpr std::string_view user_principal_prefix = "user:";

bool has_user_principal_prefix(std::string_view name) {
  return to_lower(name.substr(0, user_principal_prefix.size())) == user_principal_prefix;
}

}  // namespace

void check_name_whitespace(std::string_view kind, std::string_view name) {
  if (const auto bare = without_name_padding(name); bare != name)
    throw misspelled_name(kind, name, "it starts or ends with whitespace", bare);
}

void check_user_name(std::string_view name) {
  check_name_whitespace("user name", name);
  if (!has_user_principal_prefix(name)) return;
  throw misspelled_name("user name", name, "expected a name without the principal type",
                        without_name_padding(name.substr(user_principal_prefix.size())));
}

void check_quota_names(std::string_view user, std::string_view client_id) {
  check_user_name(user);
  check_name_whitespace("client ID", client_id);
}

void check_acl_names(std::string_view principal, std::string_view resource_name) {
  check_name_whitespace("resource name", resource_name);
  const auto colon = principal.find(':');
  if (colon == std::string_view::npos) return;
  std::string type(without_name_padding(principal.substr(0, colon)));
  auto name = without_name_padding(principal.substr(colon + 1));
  if (to_lower(type) == "user") type = "User";
  if (to_lower(type) == "group") type = "Group";
  if (type == "User" && has_user_principal_prefix(name)) name.remove_prefix(user_principal_prefix.size());
  if (const auto corrected = fmt::format("{}:{}", type, name); corrected != principal) {
    throw misspelled_name("principal", principal,
                          "expected one case-sensitive type and a name, without whitespace around them", corrected);
  }
}

}  // namespace jackdaw::admin
