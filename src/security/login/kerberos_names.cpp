#include "jackdaw/security/kerberos_names.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <charconv>
#include <optional>

#include "case_mapping.hpp"
#include "jackdaw/base/java_regex.hpp"
#include "jackdaw/base/text.hpp"

namespace jackdaw::security {

struct kerberos_name_rules::rule {
  std::string text;
  bool is_default = false;
  std::size_t components = 0;
  std::string format;
  std::shared_ptr<const RE2> filter;  // null: every name with that many components
  std::shared_ptr<const RE2> from;    // null: no substitution
  std::string to;
  bool is_global = false;
  std::string letter_case;  // L, U or empty
};

namespace {

using kerberos_rule = kerberos_name_rules::rule;

error invalid_kerberos_rule(const std::string& text, const std::string& why) {
  return fail(errc::invalid_argument, "invalid Kerberos name rule \"" + text + "\": " + why);
}

// Removes the leading digits from `rest`. Nothing if there are none, or too many.
std::optional<std::size_t> take_rule_number(std::string_view& rest) {
  std::size_t number = 0;
  const auto parsed = std::from_chars(rest.data(), rest.data() + rest.size(), number);
  rest.remove_prefix(static_cast<std::size_t>(parsed.ptr - rest.data()));
  return parsed.ec == std::errc() ? std::optional(number) : std::nullopt;
}

result<std::shared_ptr<const RE2>> compile_kerberos_pattern(const std::string& pattern) {
  const auto translated = translate_java_regex(pattern);
  if (!translated) return translated.error();
  auto compiled = std::make_shared<const RE2>(*translated, RE2::Quiet);
  if (!compiled->ok()) return fail(errc::invalid_argument, compiled->error());
  return compiled;
}

result<kerberos_rule> parse_kerberos_rule(const std::string& text) {
  kerberos_rule out;
  out.text = text;
  out.is_default = text == "DEFAULT";
  if (out.is_default) return out;
  // There are no escapes: the filter ends at the first ), and the parts of the substitution at the first /.
  const RE2 syntax(R"re(RULE:\[(\d+):([^\]]*)\](\([^)]*\))?(?:(s/[^/]*)/([^/]*)/(g?))?/?([LU]?))re");
  std::string filter;
  std::string from;
  std::string global;
  if (!RE2::FullMatch(text, syntax, &out.components, &out.format, &filter, &from, &out.to, &global, &out.letter_case))
    return invalid_kerberos_rule(text,
                                 "expected DEFAULT or RULE:[n:format](regex)s/from/to/, then g, /L or /U if needed");
  out.is_global = !global.empty();
  if (!filter.empty()) {
    auto compiled = compile_kerberos_pattern(filter.substr(1, filter.size() - 2));
    if (!compiled) return invalid_kerberos_rule(text, compiled.error().detail);
    out.filter = std::move(*compiled);
  }
  if (!from.empty()) {
    auto compiled = compile_kerberos_pattern(from.substr(2));
    if (!compiled) return invalid_kerberos_rule(text, compiled.error().detail);
    out.from = std::move(*compiled);
  }
  return out;
}

// `parts` are the realm and then the components. Nothing if the format refers to a part that does not exist.
std::optional<std::string> format_kerberos_name(std::string_view format, const std::vector<std::string_view>& parts) {
  std::string out;
  while (!format.empty()) {
    const char c = format.front();
    format.remove_prefix(1);
    if (c != '$') {
      out += c;
      continue;
    }
    const auto index = take_rule_number(format);
    if (!index || *index >= parts.size()) return std::nullopt;
    out += parts[*index];
  }
  return out;
}

// Expands Java's replacement syntax. False if it is invalid.
bool append_java_replacement(std::string_view to, const std::vector<re2::StringPiece>& groups, std::string& out) {
  const auto digit_at = [&to](std::size_t i) {
    return i < to.size() && to[i] >= '0' && to[i] <= '9' ? static_cast<std::size_t>(to[i] - '0') : std::string::npos;
  };
  for (std::size_t i = 0; i < to.size(); ++i) {
    if (to[i] != '$') {
      if (to[i] == '\\') ++i;
      if (i == to.size()) return false;
      out += to[i];
      continue;
    }
    auto group = digit_at(++i);
    if (group >= groups.size()) return false;
    // Further digits belong to the number only while such a group exists.
    while (digit_at(i + 1) != std::string::npos && group * 10 + digit_at(i + 1) < groups.size())
      group = group * 10 + digit_at(++i);
    out.append(groups[group].begin(), groups[group].end());
  }
  return true;
}

// RE2's GlobalReplace skips an empty match that directly follows another match. Java replaces it.
std::optional<std::string> substitute_like_java(const kerberos_rule& rule, const std::string& name) {
  std::vector<re2::StringPiece> groups(static_cast<std::size_t>(rule.from->NumberOfCapturingGroups()) + 1);
  std::string out;
  std::size_t copied = 0;
  std::size_t next = 0;
  while (next <= name.size() &&
         rule.from->Match(name, next, name.size(), RE2::UNANCHORED, groups.data(), static_cast<int>(groups.size()))) {
    const auto begin = static_cast<std::size_t>(groups[0].data() - name.data());
    out.append(name, copied, begin - copied);
    if (!append_java_replacement(rule.to, groups, out)) return std::nullopt;
    next = copied = begin + groups[0].size();
    if (!rule.is_global) break;
    if (!groups[0].empty()) continue;
    ++next;
    while (next < name.size() && (static_cast<unsigned char>(name[next]) & 0xc0U) == 0x80U) ++next;  // UTF-8
  }
  return out + name.substr(copied);
}

// Nothing if the rule does not match.
result<std::optional<std::string>> apply_kerberos_rule(const kerberos_rule& rule,
                                                       const std::vector<std::string_view>& parts,
                                                       std::string_view default_realm) {
  std::optional<std::string> name;
  if (rule.is_default && parts[0] == default_realm) name = std::string(parts[1]);
  if (rule.is_default || parts.size() - 1 != rule.components) return name;
  name = format_kerberos_name(rule.format, parts);
  if (!name) return invalid_kerberos_rule(rule.text, "the format refers to a component that does not exist");
  if (rule.filter && !RE2::FullMatch(*name, *rule.filter)) return std::optional<std::string>();
  if (rule.from) name = substitute_like_java(rule, *name);
  if (!name) return invalid_kerberos_rule(rule.text, "the replacement has an invalid group reference or escape");
  if (rule.letter_case == "L") name = unicode_lowercase(*name);
  if (rule.letter_case == "U") name = unicode_uppercase(*name);
  return name;
}

}  // namespace

kerberos_name_rules::kerberos_name_rules() : rules_(std::make_shared<const std::vector<rule>>()) {}

result<kerberos_name_rules> kerberos_name_rules::parse(const std::vector<std::string>& rules) {
  std::vector<rule> all;
  for (const auto& text : rules) {
    auto parsed = parse_kerberos_rule(text);
    if (!parsed) return parsed.error();
    all.push_back(std::move(*parsed));
  }
  kerberos_name_rules out;
  out.rules_ = std::make_shared<const std::vector<rule>>(std::move(all));
  return out;
}

result<std::string> kerberos_name_rules::user_of(std::string_view principal, std::string_view default_realm) const {
  const auto halves = split(principal, '@');
  auto parts = split(halves.front(), '/');
  if (halves.size() != 2 || parts.size() > 2 || halves.back().empty() || halves.back().find('/') != std::string::npos)
    return fail(errc::invalid_argument, "the Kerberos principal is neither NAME@REALM nor NAME/HOST@REALM");
  parts.insert(parts.begin(), halves.back());
  for (const rule& r : *rules_) {
    auto applied = apply_kerberos_rule(r, parts, default_realm);
    if (!applied) return applied.error();
    if (!applied->has_value()) continue;
    auto user = std::move(**applied);
    if (!user.empty() && user.find_first_of("/@") == std::string::npos) return user;
    return fail(errc::invalid_argument, "the Kerberos name rule " + r.text + " returned \"" + user +
                                            "\", but a user name must not be empty or contain / or @");
  }
  return fail(errc::not_found, "no rule in sasl.kerberos.principal.to.local.rules matches; the default realm is " +
                                   std::string(default_realm.empty() ? "not set in krb5.conf" : default_realm));
}

}  // namespace jackdaw::security
