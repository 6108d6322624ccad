#include "json/value_template.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <set>

#include "json/validator.hpp"
#include "json_text.hpp"

namespace jackdaw::schema::json_schema {
namespace {

constexpr std::size_t example_bytes_max = 1024;

constexpr std::pair<std::string_view, std::string_view> format_examples[] = {
    {"date-time", "1970-01-01T00:00:00Z"},
    {"date", "1970-01-01"},
    {"time", "00:00:00Z"},
    {"duration", "PT0S"},
    {"email", "user@example.com"},
    {"hostname", "example.com"},
    {"ipv4", "192.0.2.1"},
    {"ipv6", "2001:db8::1"},
    {"uri", "https://example.com/"},
    {"uuid", "00000000-0000-0000-0000-000000000000"}};

// The schemas that all apply to one value.
using applied_schemas = std::vector<node_ptr>;

// Follows references and allOf, and selects the first alternative that allows more than null.
void add_applied(node_ptr schema, applied_schemas& all) {
  constexpr std::size_t count_max = 64;
  if (schema == nullptr || all.size() == count_max || std::ranges::count(all, schema) != 0) return;
  all.push_back(schema);
  add_applied(schema->reference, all);
  if (!schema->combined) return;
  for (const node_ptr part : schema->combined->all_of) add_applied(part, all);
  for (const auto* branches : {&schema->combined->one_of, &schema->combined->any_of}) {
    const auto chosen = std::ranges::find_if(*branches, [](node_ptr branch) {
      return !branch->accepts_nothing && !(branch->types.size() == 1 && branch->types[0] == value_type::null);
    });
    if (chosen != branches->end()) add_applied(*chosen, all);
  }
}

value_type template_type(const applied_schemas& all) {
  for (const node_ptr schema : all)
    for (const value_type type : schema->types)
      if (type != value_type::null) return type;
  for (const node_ptr schema : all) {
    if (schema->objects) return value_type::object;
    if (schema->arrays) return value_type::array;
    if (schema->numbers) return value_type::number;
    if (schema->strings) return value_type::string;
  }
  return value_type::null;
}

double nearest_double(const decimal& number) {
  return std::strtod(fmt::format("{}0{}e{}", number.is_negative ? "-" : "", number.digits, number.exponent).c_str(),
                     nullptr);
}

class template_builder {
 public:
  std::string build(node_ptr schema) {
    applied_schemas all;
    add_applied(schema, all);
    const bool must_stop = is_full() || is_recursive(all);
    if (all.empty() || spent_ > spent_max || open_.size() > depth_max || (must_stop && accepts(*schema, "null")))
      return spend("null");
    if (auto text = listed_value(all); !text.empty()) return spend(std::move(text));
    switch (template_type(all)) {
      case value_type::null: return spend("null");
      case value_type::boolean: return spend("false");
      case value_type::integer:
      case value_type::number: return spend(build_number(all));
      case value_type::string: return spend(build_string(all));
      case value_type::array: return build_array(all, must_stop);
      case value_type::object: return build_object(all, must_stop);
    }
    return "null";
  }

 private:
  // Beyond the first two limits, only required properties and items are added.
  static constexpr std::size_t optional_spent_max = 16 << 10;
  static constexpr std::size_t optional_depth_max = 8;
  static constexpr std::size_t spent_max = 64 << 10;
  static constexpr std::size_t depth_max = 32;

  std::string spend(std::string text) {
    spent_ += text.size() + 4;
    return text;
  }
  bool is_full() const { return spent_ > optional_spent_max || open_.size() >= optional_depth_max; }
  bool is_recursive(const applied_schemas& all) const {
    return std::ranges::any_of(all, [&](node_ptr schema) { return std::ranges::count(open_, schema) != 0; });
  }
  bool is_worth_adding(node_ptr schema) {
    if (schema == nullptr || schema->accepts_nothing || is_full()) return false;
    ++spent_;
    applied_schemas all;
    add_applied(schema, all);
    return !is_recursive(all);
  }
  // The first schema with rules for a container identifies it: a base schema that others extend is no recursion.
  void open(const applied_schemas& all) {
    const auto found = std::ranges::find_if(all, [](node_ptr schema) { return schema->objects || schema->arrays; });
    open_.push_back(found == all.end() ? all.front() : *found);
  }

  // One validation can be expensive, so their number is bounded. Later values are assumed to be valid.
  bool accepts(const schema_node& schema, std::string_view text) {
    if (validations_left_ == 0) return true;
    --validations_left_;
    const auto value = read_json_document(text);
    return value && validator(text.size()).check(schema, (*value)->root());
  }

  std::string listed_value(const applied_schemas& all) {
    for (const node_ptr schema : all)
      if (schema->constant) return write_json_text(schema->constant->root(), member_order::as_written);
    for (const node_ptr schema : all)
      if (schema->example && accepts(*all.front(), *schema->example)) return *schema->example;
    for (const node_ptr schema : all) {
      if (!schema->permitted) continue;
      for (const json_value& value : schema->permitted->list())
        if (auto text = write_json_text(value, member_order::as_written); accepts(*all.front(), text)) return text;
    }
    return {};
  }

  std::string build_number(const applied_schemas& all) {
    for (const node_ptr schema : all) {
      if (!schema->numbers) continue;
      const number_rules& rules = *schema->numbers;
      const auto& low = rules.minimum ? rules.minimum : rules.exclusive_minimum;
      const auto& high = rules.maximum ? rules.maximum : rules.exclusive_maximum;
      const double from = low ? nearest_double(*low) : 0, to = high ? nearest_double(*high) : 0;
      const double step = rules.multiple_of ? nearest_double(*rules.multiple_of) : 1;
      for (const double number :
           {0.0, from, (std::floor(from / step) + 1) * step, to, (std::ceil(to / step) - 1) * step, (from + to) / 2}) {
        if (auto text = fmt::format("{:.15g}", number); std::isfinite(number) && accepts(*all.front(), text))
          return text;
      }
    }
    return "0";
  }

  static std::string build_string(const applied_schemas& all) {
    std::int64_t length = 0;
    for (const node_ptr schema : all)
      if (schema->strings) length = std::max(length, schema->strings->length.min.value_or(0));
    return '"' + std::string(std::min(static_cast<std::size_t>(length), example_bytes_max), 'x') + '"';
  }

  std::string build_array(const applied_schemas& all, bool is_minimal) {
    const auto found = std::ranges::find_if(all, [](node_ptr schema) { return schema->arrays != nullptr; });
    if (found == all.end()) return spend("[]");
    const array_rules& rules = *(*found)->arrays;
    const node_ptr rest = rules.every_item != nullptr ? rules.every_item : rules.further_items;
    const std::int64_t required = rules.size.min.value_or(rules.contained != nullptr ? 1 : 0);
    const auto positions = std::ssize(rules.first_items);
    open(all);
    std::string out = spend("[");
    for (std::int64_t at = 0; at < rules.size.max.value_or(INT64_MAX) && spent_ <= spent_max; ++at) {
      const node_ptr item = at < positions               ? rules.first_items[static_cast<std::size_t>(at)]
                            : rules.contained != nullptr ? rules.contained
                                                         : rest;
      if (at >= required && (is_minimal || (at > 0 && at >= positions) || !is_worth_adding(item))) break;
      out.append(at == 0 ? "" : ",").append(build(item));
    }
    open_.pop_back();
    return out + ']';
  }

  std::string build_object(const applied_schemas& all, bool is_minimal) {
    open(all);
    std::string out = spend("{");
    std::set<std::string_view> added;
    for (const node_ptr schema : all) {
      if (!schema->objects) continue;
      for (const property& member : schema->objects->properties) {
        if (spent_ > spent_max) break;
        const property merged = merge(all, member);
        if (!merged.is_required && (is_minimal || !is_worth_adding(merged.schema))) continue;
        if (!added.insert(member.name).second) continue;
        out += added.size() == 1 ? "" : ",";
        write_text(out, spend(member.name));
        out.append(":").append(build(merged.schema));
      }
    }
    open_.pop_back();
    return out + '}';
  }

  // One schema can require a property that another schema describes.
  property merge(const applied_schemas& all, const property& member) {
    ++spent_;
    property merged{{}, member.schema, member.is_required};
    for (const node_ptr schema : all) {
      const property* other = schema->objects ? schema->objects->find(member.name) : nullptr;
      if (other == nullptr) continue;
      merged.is_required = merged.is_required || other->is_required;
      if (merged.schema == nullptr) merged.schema = other->schema;
    }
    return merged;
  }

  std::vector<node_ptr> open_;
  std::size_t spent_ = 0;  // about the bytes of output, plus one for each schema that was considered
  int validations_left_ = 256;
};

}  // namespace

std::string value_template(const schema_node& schema) {
  std::string text = template_builder().build(&schema);
  return text == "null" && schema.types.empty() ? "{}" : text;
}

std::unique_ptr<const std::string> example_of(const json_object& schema) {
  const json_value* value = schema.find("default");
  if (value == nullptr || value->is_null()) {
    const json_value* examples = schema.find("examples");
    const json_array* list = examples == nullptr ? nullptr : examples->array();
    value = list == nullptr || list->empty() ? nullptr : list->begin();
  }
  if (value != nullptr) {
    const std::string text = write_json_text(*value, member_order::as_written);
    if (text.size() <= example_bytes_max) return std::make_unique<const std::string>(text);
  }
  const json_value* format = schema.find("format");
  if (format == nullptr || format->text() == nullptr) return nullptr;
  for (const auto& [name, example] : format_examples)
    if (name == *format->text()) return std::make_unique<const std::string>(fmt::format("\"{}\"", example));
  return nullptr;
}

}  // namespace jackdaw::schema::json_schema
