#include "jackdaw/admin/record_conditions.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <array>

#include "condition_operand.hpp"
#include "jackdaw/base/text.hpp"
#include "jackdaw/base/utf8.hpp"
#include "value_condition.hpp"

namespace jackdaw::admin {
namespace {

// By record_section.
constexpr std::array<std::string_view, 6> record_section_names{"value",     "key",       "header",
                                                               "timestamp", "partition", "offset"};

// A symbol precedes the symbols that are its prefixes.
constexpr std::array<std::pair<std::string_view, comparison>, 13> comparison_spellings{
    {{"==", comparison::equals},
     {"=", comparison::equals},
     {"<>", comparison::not_equals},
     {"!=", comparison::not_equals},
     {"<=", comparison::less_or_equal},
     {"<", comparison::less},
     {">=", comparison::greater_or_equal},
     {">", comparison::greater},
     {"contains", comparison::contains},
     {"not_contains", comparison::not_contains},
     {"starts_with", comparison::starts_with},
     {"exists", comparison::exists},
     {"missing", comparison::missing}}};

auto invalid_search_input(std::string_view what, std::string_view text, std::string_view why) {
  return fail(errc::invalid_argument, fmt::format("Invalid {} \"{}\": {}", what, utf8_prefix(text, 100), why));
}

// Removes the field from the start of `text`.
std::string_view take_field_name(std::string_view& text) {
  const auto closing =
      text.starts_with('"') || text.starts_with('\'') ? text.find(text.front(), 1) : std::string_view::npos;
  const bool is_quoted = closing != std::string_view::npos;
  const auto name = is_quoted ? text.substr(1, closing - 1) : text.substr(0, text.find_first_of(" \t\r\n=!<>"));
  text = trim(text.substr(name.size() + (is_quoted ? 2 : 0)));
  return name;
}

// "1,000", "1 000", "$5", "5 EUR" or "01/02/2024". As text, these have an order that looks right and is not. Versions,
// IP addresses and times that start with the year are ordinary text.
bool resembles_number_or_time(std::string_view text) {
  const auto has_only = [&text](std::string_view allowed) {
    return text.find_first_not_of(allowed) == std::string_view::npos;
  };
  if (text.find_first_of("0123456789") == std::string_view::npos) return false;
  const auto first = text.find_first_of(".-");
  const auto last = text.find_last_of(".-");
  const bool has_day_and_month = (first == 1 || first == 2) && (last == first + 2 || last == first + 3);
  const auto year = has_day_and_month && text[first] == text[last] ? text.substr(last + 1) : std::string_view();
  const bool ends_with_year = year.size() == 4 && (last == 5 || year.starts_with("19") || year.starts_with("20"));
  if (ends_with_year && has_only("0123456789.-")) return true;
  if (text.starts_with('-')) text.remove_prefix(1);
  const bool ends_with_group = text.size() > 4 && text[text.size() - 4] == ' ';
  if (has_only("0123456789._+ ")) return ends_with_group || text.ends_with('.');
  if (ends_with_group &&
      text.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ", text.size() - 3) == std::string_view::npos)
    text.remove_suffix(4);
  // The bytes of the euro, pound and yen signs, and of two no-break spaces.
  return has_only("0123456789.,'_/+% $\u20ac\u00a3\u00a5\u00a0\u202f") && text.find('/') != 4;
}

}  // namespace

result<record_field> parse_record_field(std::string_view text) {
  const auto name = text.substr(0, text.find('.'));
  const auto path = text.substr(std::min(name.size() + 1, text.size()));
  const auto index = std::ranges::find(record_section_names, name) - record_section_names.begin();
  const bool has_dot = name.size() < text.size();
  if (path.size() > record_path_bytes_max)
    return invalid_search_input("field", text, fmt::format("the path exceeds {} bytes", record_path_bytes_max));
  if (index < std::ssize(record_section_names)) {
    const auto section = static_cast<record_section>(index);
    const bool is_part = section == record_section::value || section == record_section::key;
    if (section == record_section::header ? has_dot : !has_dot || (is_part && !path.empty()))
      return record_field{section, std::string(path)};
  }
  return invalid_search_input("field", text,
                              "expected value, value.PATH, key, key.PATH, header.NAME, timestamp, partition or offset");
}

std::string to_string(const record_field& field) {
  const std::string name(record_section_names.at(static_cast<std::size_t>(field.section)));
  return field.path.empty() && field.section != record_section::header ? name : name + '.' + field.path;
}

std::string to_string(const record_condition& condition) {
  // The last spelling is the usual one.
  const auto spelling = std::find_if(comparison_spellings.rbegin(), comparison_spellings.rend(),
                                     [&](const auto& one) { return one.second == condition.op; });
  return fmt::format("{} {}{}{}", to_string(condition.field), spelling->first, condition.value.empty() ? "" : " ",
                     utf8_prefix(condition.value, 100));
}

void merge_tested_conditions(std::vector<tested_condition>& total, const std::vector<tested_condition>& step) {
  for (const auto& one : step) {
    const auto known = std::ranges::find(total, one.condition, &tested_condition::condition);
    if (known == total.end())
      total.push_back(one);
    else
      known->is_compared |= one.is_compared;
  }
}

result<record_condition> parse_record_condition(std::string_view text) {
  auto rest = trim(text);
  auto field = parse_record_field(take_field_name(rest));
  if (!field) return field.error();
  for (const auto& [spelling, op] : comparison_spellings) {
    const bool is_word = spelling.size() > 2;
    if (is_word ? rest.substr(0, rest.find_first_of(" \t\r\n\"'")) != spelling : !rest.starts_with(spelling)) continue;
    rest.remove_prefix(spelling.size());
    if (rest.empty() && op != comparison::exists && op != comparison::missing)
      return invalid_search_input("condition", text, "the value is missing. Write \"\" for an empty string.");
    const auto operand = parse_condition_operand(rest);
    if (!operand) return invalid_search_input("condition", text, operand.error().detail);
    record_condition condition{std::move(*field), op, *operand};
    if (const auto valid = check_record_condition(condition); !valid) return valid.error();
    return condition;
  }
  return invalid_search_input(
      "condition", text,
      "expected =, !=, <>, <, <=, >, >=, contains, not_contains, starts_with, exists or missing after the field");
}

result<void> check_record_condition(const record_condition& condition) {
  const auto& [field, op, value, ignores_case] = condition;
  const auto invalid = [&condition](std::string_view why) {
    return invalid_search_input("condition on", to_string(condition.field), why);
  };
  if (field.path.size() > record_path_bytes_max)
    return invalid(fmt::format("the path exceeds {} bytes", record_path_bytes_max));
  if (value.size() > condition_value_bytes_max)
    return invalid(fmt::format("the value exceeds {} bytes", condition_value_bytes_max));
  if ((op == comparison::exists || op == comparison::missing) && !value.empty())
    return invalid("exists and missing take no value");
  const bool is_order = op >= comparison::less && op <= comparison::greater_or_equal;
  if (is_order && !parse_exact_decimal(value) && resembles_number_or_time(value)) {
    return invalid(fmt::format(R"(the value "{}" is ambiguous. Write a number such as 1000.50, without a unit or )"
                               "thousands separators, or a time such as 2024-05-01",
                               utf8_prefix(value, 100)));
  }
  if (field.section < record_section::timestamp) return {};
  if (op > comparison::greater_or_equal) return invalid("this field supports only equality and order comparisons");
  if (parse_exact_decimal(value)) return {};
  if (field.section != record_section::timestamp) return invalid("expected a number");
  if (parse_iso_instant(value) || has_relative_time(condition)) return {};
  return invalid("expected a time such as 2024-05-01T10:20:30Z, 1714558830000, -1h or now");
}

}  // namespace jackdaw::admin
