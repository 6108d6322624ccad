#include "claim_filter.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <charconv>
#include <cstdlib>
#include <memory>
#include <optional>

#include "claim_lookup.hpp"
#include "jackdaw/base/text.hpp"

namespace jackdaw::security {
namespace claim_filtering {
namespace {

namespace json = boost::json;
using truth = claim_filter::truth;
using dialect = claim_filter::dialect;
using predicate = claim_filter::predicate;

truth truth_of(bool value) { return value ? truth::yes : truth::no; }
truth negated(truth t) { return t == truth::yes || t == truth::no ? truth_of(t == truth::no) : t; }
// The result for operands whose types do not suit the operator.
truth mismatch(dialect rules, truth in_strimzi) { return rules == dialect::strict ? truth::unknown : in_strimzi; }

// Exact for all 64-bit integers.
long double number_of(const json::value& v) {
  if (v.is_int64()) return static_cast<long double>(v.as_int64());
  return v.is_uint64() ? static_cast<long double>(v.as_uint64()) : static_cast<long double>(v.as_double());
}

// Empty for null and for an object.
std::string text_of(const json::value& v) {
  if (v.is_string()) return std::string(std::string_view(v.as_string()));
  if (!v.is_double()) return v.is_null() || v.is_structured() ? std::string() : json::serialize(v);
  std::array<char, 400> digits{};  // enough for any double
  auto* end = std::to_chars(digits.data(), digits.data() + digits.size(), v.as_double(), std::chars_format::fixed).ptr;
  const std::string text(digits.data(), end);
  return text.find('.') == std::string::npos ? text + ".0" : text;
}

// A number and a string are compared in the type of the left operand.
bool is_equal_after_conversion(const json::value& a, const json::value& b) {
  static const RE2 decimal(R"([+-]?(\d+\.?\d*|\.\d+)([eE][+-]?\d+)?)");
  if (a.is_string() && b.is_number()) return text_of(a) == text_of(b);
  return a.is_number() && b.is_string() && RE2::FullMatch(text_of(b), decimal) &&
         std::strtold(text_of(a).c_str(), nullptr) == std::strtold(text_of(b).c_str(), nullptr);
}

truth is_equal(const json::value& a, const json::value& b, dialect rules) {
  if (a.is_number() && b.is_number()) return truth_of(number_of(a) == number_of(b));
  if (a.kind() == b.kind() || a.is_null() || b.is_null()) return truth_of(a == b);
  return mismatch(rules, truth_of(is_equal_after_conversion(a, b)));
}

template <class order>
truth is_ordered(const json::value& a, const json::value& b, dialect rules) {
  if (a.is_number() && b.is_number()) return truth_of(order()(number_of(a), number_of(b)));
  return mismatch(rules, truth_of(a.is_string() && b.is_string() && order()(text_of(a), text_of(b))));
}

// The result of a list operator if it cannot use this operand.
std::optional<truth> reject_list(const json::value& list, dialect rules) {
  if (!list.is_array()) return mismatch(rules, list.is_object() ? truth::no : truth::error);
  const auto is_nested = [](const json::value& item) { return item.is_structured(); };
  if (rules != dialect::strict && std::ranges::any_of(list.as_array(), is_nested)) return truth::error;
  return std::nullopt;
}

truth is_in(const json::value& item, const json::value& list, dialect rules) {
  if (rules == dialect::strict && list.is_null()) return truth::no;
  if (const auto rejected = reject_list(list, rules)) return *rejected;
  auto found = truth::no;
  for (const auto& each : list.as_array()) found = std::max(found, is_equal(item, each, rules));
  return found;
}

enum class quantifier : std::uint8_t { any, none, all };

template <quantifier wanted>
truth are_in(const json::value& items, const json::value& list, dialect rules) {
  if (const auto rejected = reject_list(list, rules)) return *rejected;
  if (const auto rejected = reject_list(items, rules)) return *rejected;
  auto found = truth_of(wanted == quantifier::all);
  for (const auto& each : items.as_array()) {
    const auto one = is_in(each, list, rules);
    found = wanted == quantifier::all ? std::min(found, one) : std::max(found, one);
  }
  return wanted == quantifier::none ? negated(found) : found;
}

// A path alone tests for existence, but its author may have meant the value of a Boolean claim.
truth is_present(const json::value& claim, dialect rules) {
  return claim.is_null() || (claim.is_bool() && !claim.as_bool()) ? mismatch(rules, truth::yes) : truth::yes;
}

bool ignores_case(const RE2& pattern) {
  return !pattern.options().case_sensitive() || pattern.pattern().find("(?i") != std::string::npos;
}

truth matches(const json::value& subject, const RE2& pattern, dialect rules) {
  if (rules == dialect::strict && !subject.is_string()) return truth::unknown;
  const auto is_match = [&pattern](const json::value& item) {
    auto text = text_of(item);
    // Unlike Java, RE2 would take the Kelvin sign for a K and the long s for an S.
    static const RE2 folds_to_ascii(R"([\x{212A}\x{17F}])");
    if (ignores_case(pattern)) RE2::GlobalReplace(&text, folds_to_ascii, "\xEF\xBF\xBD");
    return RE2::FullMatch(text, pattern);
  };
  if (!subject.is_array()) return truth_of(is_match(subject));
  return reject_list(subject, rules).value_or(truth_of(std::ranges::any_of(subject.as_array(), is_match)));
}

struct comparison {
  std::string_view name;
  truth (*test)(const json::value&, const json::value&, dialect);
  bool is_negated = false;
};

// A name precedes its prefixes.
constexpr comparison comparisons[] = {{"==", is_equal},
                                      {"!=", is_equal, true},
                                      {"<=", is_ordered<std::less_equal<>>},
                                      {">=", is_ordered<std::greater_equal<>>},
                                      {"<", is_ordered<std::less<>>},
                                      {">", is_ordered<std::greater<>>},
                                      {"in", is_in},
                                      {"nin", is_in, true},
                                      {"anyof", are_in<quantifier::any>},
                                      {"noneof", are_in<quantifier::none>},
                                      {"subsetof", are_in<quantifier::all>}};

struct operand {
  claim_path path{};  // not set for a literal
  json::value literal{};
  bool is_unknown_if_absent = false;

  // An absent claim is null.
  const json::value& in(const json::object& claims) const {
    const auto* found = find_nested_claim(claims, path);
    return found != nullptr ? *found : literal;
  }

  // Replaces the result of a condition on this operand if the claim's real value is unknown.
  truth limit(truth found, const json::object& claims) const {
    if (!path.is_set() || found == truth::error) return found;
    const bool is_missing = is_unknown_if_absent && find_nested_claim(claims, path) == nullptr;
    return is_missing || has_claim_overage(claims, path) ? truth::unknown : found;
  }
};

// In Strimzi, a list literal on the left, or with an integer, equals no claim.
bool is_list_equality_unsupported(const operand& left, const operand& right) {
  const auto is_integer = [](const json::value& item) { return item.is_number() && !item.is_double(); };
  return left.literal.is_array() ||
         (right.literal.is_array() && std::ranges::any_of(right.literal.as_array(), is_integer));
}

// Each function returns an empty value after a syntax error.
class filter_parser {
 public:
  filter_parser(std::string_view text, dialect rules, claim_filter::absent_claim absent)
      : rest_(text), rules_(rules), absent_(absent) {}

  std::size_t unread() const { return trim(rest_).size(); }
  // Describes a form that Strimzi does not evaluate as written. Empty if there is none.
  std::string_view strimzi_quirk() const { return strimzi_quirk_; }
  // A path without a comparison that the claim `false` satisfies in Strimzi. Empty if there is none.
  std::string_view bare_path() const { return bare_path_; }

  predicate disjunction(int depth) {
    auto left = conjunction(depth);
    while (left && take("||")) {
      auto right = conjunction(depth);
      if (!right) return {};
      left = [left, right](const json::object& claims) {
        const auto first = left(claims);
        return first >= truth::yes ? first : std::max(first, right(claims));
      };
    }
    return left;
  }

 private:
  bool take(std::string_view token) {
    rest_ = trim(rest_);
    if (!rest_.starts_with(token)) return false;
    rest_.remove_prefix(token.size());
    return true;
  }

  predicate conjunction(int depth) {
    auto left = term(depth);
    while (left && take("&&")) {
      auto right = term(depth);
      if (!right) return {};
      left = [left, right](const json::object& claims) {
        const auto first = left(claims);
        if (first == truth::no || first == truth::error) return first;
        const auto second = right(claims);
        return second == truth::error ? second : std::min(first, second);
      };
    }
    return left;
  }

  predicate term(int depth, bool follows_negation = false) {
    constexpr int depth_max = 32;
    if (depth > depth_max) return {};
    if (take("!")) {
      is_negated_ = !is_negated_;
      auto inner = term(depth + 1, true);
      is_negated_ = !is_negated_;
      if (!inner) return {};
      return [inner](const json::object& claims) { return negated(inner(claims)); };
    }
    if (!take("(")) return condition(follows_negation);
    auto inner = disjunction(depth + 1);
    return inner && take(")") ? inner : predicate();
  }

  predicate condition(bool follows_negation) {
    const auto start = rest_;
    const auto left = read_operand();
    if (!left) return {};
    const auto left_text = trim(start.substr(0, start.size() - rest_.size()));
    if (auto test = comparison_with(*left)) {
      if (follows_negation && left->path.is_set()) strimzi_quirk_ = "ignores the ! in !@.a == 1 (write !(@.a == 1))";
      return *test;
    }
    if (!left->path.is_set()) return {};
    if (!is_negated_ && bare_path_.empty()) bare_path_ = left_text;
    return [claim = *left, rules = rules_](const json::object& claims) {
      const auto* value = find_nested_claim(claims, claim.path);
      return claim.limit(value == nullptr ? truth::no : is_present(*value, rules), claims);
    };
  }

  // Nothing if no operator follows.
  std::optional<predicate> comparison_with(const operand& left) {
    if (take("=~")) return pattern_match(left);
    for (const auto& c : comparisons) {
      if (take(c.name)) return compare(left, c);
    }
    return std::nullopt;
  }

  predicate compare(const operand& left, const comparison& c) {
    const auto right = read_operand();
    if (!right) return {};
    if (c.test == is_equal && is_list_equality_unsupported(left, *right))
      strimzi_quirk_ = "finds no claim equal to a list on the left or to a list of integers (use anyof or subsetof)";
    return [left, right = *right, c, rules = rules_](const json::object& claims) {
      const auto found = c.test(left.in(claims), right.in(claims), rules);
      return left.limit(right.limit(c.is_negated ? negated(found) : found, claims), claims);
    };
  }

  predicate pattern_match(const operand& subject) {
    if (!take("/")) return {};
    std::size_t end = 0;
    while (end < rest_.size() && rest_[end] != '/') end += rest_[end] == '\\' ? 2U : 1U;
    if (end >= rest_.size()) return {};
    const std::string text(rest_.substr(0, end));
    // Java's nested character classes mean something else in RE2.
    static const RE2 nested_class(R"((^|[^\\])\[([^\]\\]|\\.)*(\[|&&))");
    if (RE2::PartialMatch(text, nested_class)) return {};
    rest_.remove_prefix(end + 1);
    RE2::Options options(RE2::Quiet);
    options.set_case_sensitive(!take("i"));
    const auto pattern = std::make_shared<const RE2>(text, options);
    if (!pattern->ok()) return {};
    const bool is_ascii = std::ranges::all_of(text, [](unsigned char c) { return c < 0x80; });
    if (ignores_case(*pattern) && !is_ascii)
      strimzi_quirk_ = "ignores only the case of ASCII letters (list both cases instead of /i)";
    return [subject, pattern, rules = rules_](const json::object& claims) {
      return subject.limit(matches(subject.in(claims), *pattern, rules), claims);
    };
  }

  std::optional<operand> read_operand() {
    operand out;
    if (take("@")) {
      auto steps = take_claim_steps(rest_);
      if (!steps || steps->empty()) return std::nullopt;
      if (rest_.starts_with('&') || rest_.starts_with('|'))
        strimzi_quirk_ = "reads @.a&&@.b as one path (put spaces around && and ||)";
      out.is_unknown_if_absent = absent_ == claim_filter::absent_claim::is_unknown;
      out.path.text = steps->front();
      out.path.steps = std::move(*steps);
      return out;
    }
    if (!take("[")) return read_scalar(out.literal) ? std::optional(out) : std::nullopt;
    auto& items = out.literal.emplace_array();
    if (take("]")) return out;
    for (bool has_more = true; has_more; has_more = take(",")) {
      if (!read_scalar(items.emplace_back(nullptr))) return std::nullopt;
    }
    return take("]") ? std::optional(out) : std::nullopt;
  }

  bool read_scalar(json::value& to) {
    rest_ = trim(rest_);
    if (rest_.starts_with('\'') || rest_.starts_with('"')) {
      const auto end = rest_.find(rest_.front(), 1);
      if (end == std::string_view::npos || rest_.find('\\') < end) return false;
      to.emplace_string().assign(rest_.data() + 1, end - 1);
      rest_.remove_prefix(end + 1);
      return true;
    }
    const auto word = rest_.substr(0, rest_.find_first_of(" \t\r\n,])&|=!<>"));
    boost::system::error_code invalid;
    to = json::parse(word, invalid);
    if (invalid || to.is_structured()) return false;
    rest_.remove_prefix(word.size());
    return true;
  }

  std::string_view rest_;
  dialect rules_;
  claim_filter::absent_claim absent_;
  bool is_negated_ = false;
  std::string_view strimzi_quirk_;
  std::string_view bare_path_;
};

error ambiguous_filter(std::string_view quirk) {
  return fail(errc::invalid_argument,
              "ambiguous filter: Strimzi " + std::string(quirk) +
                  ". Review the whole filter when you rewrite it, because Strimzi's rules can accept more tokens than "
                  "you intend: a path alone accepts false, 1 equals '1', and a negation or != accepts an absent claim "
                  "or a value of another type. Prefer == and in, with the values that you accept");
}

std::string strimzi_warning(const filter_parser& parser) {
  const std::string path(parser.bare_path());
  if (path.empty()) return {};
  return "as in Strimzi, " + path + " alone also accepts false and null: write " + path +
         " == true for a Boolean claim, or " + path + " != null for another type";
}

}  // namespace
}  // namespace claim_filtering

result<claim_filter> claim_filter::parse(std::string_view text, dialect rules, absent_claim absent) {
  text = trim(text);
  claim_filtering::filter_parser parser(text, rules, absent);
  auto test = parser.disjunction(0);
  if (test && parser.unread() == 0) {
    if (rules == dialect::strict) return claim_filter(text, std::move(test), {});
    // Strimzi's result would be the opposite of the text, or a constant.
    if (!parser.strimzi_quirk().empty()) return claim_filtering::ambiguous_filter(parser.strimzi_quirk());
    return claim_filter(text, std::move(test), claim_filtering::strimzi_warning(parser));
  }
  return fail(errc::invalid_argument,
              "unsupported filter syntax at character " + std::to_string(text.size() - parser.unread() + 1) +
                  ": use claim paths and literals with ==, !=, <, <=, >, >=, =~, in, nin, anyof, noneof, subsetof, !, "
                  "&& and ||");
}

}  // namespace jackdaw::security
