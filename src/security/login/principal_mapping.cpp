#include "jackdaw/security/principal_mapping.hpp"

#include <re2/re2.h>

#include <algorithm>
#include "case_mapping.hpp"
#include "jackdaw/base/java_regex.hpp"

namespace jackdaw::security {

struct principal_mapping::rule {
  enum class letters { kept, lower, upper };

  std::shared_ptr<const RE2> pattern;  // null: DEFAULT
  std::string replacement;             // in RE2's notation
  letters as = letters::kept;
  std::string syntax_warning;
};

namespace {

constexpr std::string_view rule_word = "RULE:";
constexpr std::string_view default_word = "DEFAULT";

// The text up to the next slash that no backslash precedes; takes both from `rest`.
std::optional<std::string> take_part(std::string_view& rest) {
  std::string part;
  for (std::size_t i = 0; i < rest.size(); ++i) {
    if (rest[i] == '/') {
      rest.remove_prefix(i + 1);
      return part;
    }
    if (rest[i] == '\\' && i + 1 < rest.size()) {
      ++i;
      if (rest[i] != '/') part += '\\';
    }
    part += rest[i];
  }
  return std::nullopt;
}

// Java's $1 is RE2's \1, and Java's \$ is a dollar.
std::string as_rewrite(std::string_view java) {
  std::string out;
  for (std::size_t i = 0; i < java.size(); ++i) {
    if (java[i] == '\\' && i + 1 < java.size()) {
      out += java[++i];
      if (java[i] == '\\') out += '\\';
    } else if (java[i] == '$') {
      out += '\\';
    } else {
      out += java[i];
    }
  }
  return out;
}

result<std::shared_ptr<const RE2>> compile_rule_pattern(const std::string& pattern, std::string& warning) {
  const auto translated = translate_java_regex(pattern);
  if (!translated) return translated.error();
  auto compiled = std::make_shared<const RE2>(*translated, RE2::Quiet);
  if (!compiled->ok()) return fail(errc::invalid_argument, compiled->error());
  // Java also replaces an empty match at the end of the subject; RE2 does not.
  if (compiled->Match("x", 1, 1, RE2::ANCHOR_BOTH, nullptr, 0))
    warning = pattern + ": without a leading ^, Java applies the replacement twice and RE2 once";
  return compiled;
}

error bad_rule(std::string_view at, const std::string& why) {
  return fail(errc::invalid_argument,
              "the principal mapping rule \"" + std::string(at) + "\" " + why +
                  "; expected DEFAULT, or RULE:PATTERN/REPLACEMENT/ with an optional L or U suffix");
}

}  // namespace

principal_mapping::principal_mapping() : rules_(std::make_shared<const std::vector<rule>>(1)) {}

result<principal_mapping> principal_mapping::parse(std::string_view rules) {
  std::vector<rule> all;
  for (;;) {
    const auto begin = rules.find_first_not_of(" ,\t\n");
    if (begin == std::string_view::npos) break;
    rules.remove_prefix(begin);
    const auto whole = rules;
    if (rules.starts_with(default_word)) {
      rules.remove_prefix(default_word.size());
      all.emplace_back();
      continue;
    }
    if (!rules.starts_with(rule_word)) return bad_rule(whole, "is invalid");
    rules.remove_prefix(rule_word.size());
    const auto pattern = take_part(rules);
    const auto replacement = pattern ? take_part(rules) : std::nullopt;
    if (!replacement) return bad_rule(whole, "is missing a slash");
    rule next;
    auto compiled = compile_rule_pattern(*pattern, next.syntax_warning);
    if (!compiled) return bad_rule(whole, "has an invalid pattern: " + compiled.error().detail);
    next.pattern = std::move(*compiled);
    next.replacement = as_rewrite(*replacement);
    std::string why;
    if (!next.pattern->CheckRewriteString(next.replacement, &why))
      return bad_rule(whole, "has an invalid replacement: " + why);
    if (rules.starts_with('L') || rules.starts_with('U')) {
      next.as = rules.front() == 'L' ? rule::letters::lower : rule::letters::upper;
      rules.remove_prefix(1);
    }
    all.push_back(std::move(next));
  }
  principal_mapping out;
  if (!all.empty()) out.rules_ = std::make_shared<const std::vector<rule>>(std::move(all));
  return out;
}

std::optional<std::string> principal_mapping::user_of(const std::string& subject) const {
  return apply(subject, false);
}

std::string principal_mapping::legacy_user_of(const std::string& subject, const std::string& user) const {
  auto legacy = apply(subject, true);
  return legacy && *legacy != user ? std::move(*legacy) : std::string();
}

std::optional<std::string> principal_mapping::apply(const std::string& subject, bool is_ascii_only) const {
  for (const rule& r : *rules_) {
    if (!r.pattern) return subject;
    if (!RE2::FullMatch(subject, *r.pattern)) continue;
    std::string user = subject;
    RE2::GlobalReplace(&user, *r.pattern, r.replacement);
    if (r.as == rule::letters::kept) return user;
    if (!is_ascii_only) return r.as == rule::letters::lower ? unicode_lowercase(user) : unicode_uppercase(user);
    const char from = r.as == rule::letters::lower ? 'A' : 'a';
    std::transform(user.begin(), user.end(), user.begin(), [from](char c) {
      return c >= from && c <= from + ('Z' - 'A') ? static_cast<char>(c ^ ('a' ^ 'A')) : c;
    });
    return user;
  }
  return std::nullopt;
}

std::vector<std::string> principal_mapping::syntax_warnings() const {
  std::vector<std::string> all;
  for (const rule& r : *rules_)
    if (!r.syntax_warning.empty()) all.push_back(r.syntax_warning);
  return all;
}

}  // namespace jackdaw::security
