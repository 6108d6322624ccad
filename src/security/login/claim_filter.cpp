#include "claim_filter.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>
#include <memory>
#include <optional>

#include "claim_lookup.hpp"
#include "jackdaw/base/text.hpp"

namespace jackdaw::security {
namespace claim_filtering {
namespace {

namespace json = boost::json;
using truth = claim_filter::truth;
using predicate = claim_filter::predicate;

truth truth_of(bool value) { return value ? truth::yes : truth::no; }
truth negated(truth t) { return t == truth::unknown ? t : truth_of(t == truth::no); }

// Exact for all 64-bit integers.
long double number_of(const json::value& v) {
  if (v.is_int64()) return static_cast<long double>(v.as_int64());
  return v.is_uint64() ? static_cast<long double>(v.as_uint64()) : static_cast<long double>(v.as_double());
}

truth is_less(const json::value& a, const json::value& b) {
  return a.is_number() && b.is_number() ? truth_of(number_of(a) < number_of(b)) : truth::unknown;
}

truth is_equal(const json::value& a, const json::value& b) {
  if (a.is_number() && b.is_number()) return std::min(negated(is_less(a, b)), negated(is_less(b, a)));
  return a.kind() == b.kind() || a.is_null() || b.is_null() ? truth_of(a == b) : truth::unknown;
}

truth is_in(const json::value& item, const json::value& list) {
  if (!list.is_array()) return list.is_null() ? truth::no : truth::unknown;
  auto found = truth::no;
  for (const auto& each : list.as_array()) found = std::max(found, is_equal(item, each));
  return found;
}

truth is_any_of(const json::value& items, const json::value& list) {
  if (!items.is_array() || !list.is_array()) return truth::unknown;
  auto found = truth::no;
  for (const auto& each : items.as_array()) found = std::max(found, is_in(each, list));
  return found;
}

truth is_subset_of(const json::value& items, const json::value& list) {
  if (!items.is_array() || !list.is_array()) return truth::unknown;
  auto all = truth::yes;
  for (const auto& each : items.as_array()) all = std::min(all, is_in(each, list));
  return all;
}

truth is_greater(const json::value& a, const json::value& b) { return is_less(b, a); }

struct comparison {
  std::string_view name;
  truth (*test)(const json::value&, const json::value&);
  bool is_negated = false;
};

// A name precedes its prefixes.
constexpr comparison comparisons[] = {{"==", is_equal},
                                      {"!=", is_equal, true},
                                      {"<=", is_greater, true},
                                      {">=", is_less, true},
                                      {"<", is_less},
                                      {">", is_greater},
                                      {"in", is_in},
                                      {"nin", is_in, true},
                                      {"anyof", is_any_of},
                                      {"noneof", is_any_of, true},
                                      {"subsetof", is_subset_of}};

struct operand {
  claim_path path{};  // not set for a literal
  json::value literal{};
  bool is_null_if_absent = true;

  // A null pointer means that the claim's value is unknown.
  const json::value* in(const json::object& claims) const {
    if (!path.is_set()) return &literal;
    if (has_claim_overage(claims, path)) return nullptr;
    const auto* found = find_nested_claim(claims, path);
    return found == nullptr && is_null_if_absent ? &literal : found;
  }
};

// Each function returns an empty value after a syntax error.
class filter_parser {
 public:
  filter_parser(std::string_view text, claim_filter::absent_claim absent) : rest_(text), absent_(absent) {}

  std::size_t unread() const { return trim(rest_).size(); }

  predicate disjunction(int depth) {
    auto left = conjunction(depth);
    while (left && take("||")) {
      auto right = conjunction(depth);
      if (!right) return {};
      left = [left, right](const json::object& claims) { return std::max(left(claims), right(claims)); };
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
      left = [left, right](const json::object& claims) { return std::min(left(claims), right(claims)); };
    }
    return left;
  }

  predicate term(int depth) {
    constexpr int depth_max = 32;
    if (depth > depth_max) return {};
    if (take("!")) {
      auto inner = term(depth + 1);
      if (!inner) return {};
      return [inner](const json::object& claims) { return negated(inner(claims)); };
    }
    if (!take("(")) return condition();
    auto inner = disjunction(depth + 1);
    return inner && take(")") ? inner : predicate();
  }

  predicate condition() {
    const auto left = read_operand();
    if (!left) return {};
    if (take("=~")) return pattern_match(*left);
    for (const auto& c : comparisons) {
      if (!take(c.name)) continue;
      const auto right = read_operand();
      if (!right) return {};
      return [left, right, c](const json::object& claims) {
        const auto* a = left->in(claims);
        const auto* b = right->in(claims);
        if (a == nullptr || b == nullptr) return truth::unknown;
        return c.is_negated ? negated(c.test(*a, *b)) : c.test(*a, *b);
      };
    }
    if (!left->path.is_set()) return {};
    // A path alone tests for existence, but its author may have meant the value of a Boolean claim.
    return [left](const json::object& claims) {
      const auto* value = left->in(claims);
      if (value == nullptr || (value->is_bool() && !value->as_bool())) return truth::unknown;
      if (value->is_null()) return value == &left->literal ? truth::no : truth::unknown;
      return truth::yes;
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
    return [subject, pattern](const json::object& claims) {
      const auto* value = subject.in(claims);
      if (value == nullptr || !value->is_string()) return truth::unknown;
      return truth_of(RE2::FullMatch(std::string(std::string_view(value->as_string())), *pattern));
    };
  }

  std::optional<operand> read_operand() {
    operand out;
    if (take("@")) {
      auto steps = take_claim_steps(rest_);
      if (!steps || steps->empty()) return std::nullopt;
      out.is_null_if_absent = absent_ == claim_filter::absent_claim::is_null;
      out.path.text = steps->front();
      out.path.steps = std::move(*steps);
      return out;
    }
    if (!take("[")) return read_scalar(out.literal) ? std::optional(out) : std::nullopt;
    auto& items = out.literal.emplace_array();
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
  claim_filter::absent_claim absent_;
};

}  // namespace
}  // namespace claim_filtering

result<claim_filter> claim_filter::parse(std::string_view text, absent_claim absent) {
  text = trim(text);
  claim_filtering::filter_parser parser(text, absent);
  auto test = parser.disjunction(0);
  if (test && parser.unread() == 0) return claim_filter(text, std::move(test));
  return fail(errc::invalid_argument,
              "unsupported filter syntax at character " + std::to_string(text.size() - parser.unread() + 1) +
                  ": use claim paths and literals with ==, !=, <, <=, >, >=, =~, in, nin, anyof, noneof, subsetof, !, "
                  "&& and ||");
}

}  // namespace jackdaw::security
