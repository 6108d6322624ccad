#include "yaml_reader.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <yaml.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <map>
#include <memory>
#include <new>
#include <set>

#include "jackdaw/admin/failure.hpp"
#include "jackdaw/base/text.hpp"

namespace jackdaw::admin {
namespace {

failure yaml_syntax_error(const std::string& path, std::string_view text, const yaml_parser_t& parser) {
  // The reader, which rejects control characters, reports only an offset.
  const auto line = parser.error == YAML_READER_ERROR
                        ? static_cast<std::size_t>(std::ranges::count(text.substr(0, parser.problem_offset), '\n'))
                        : parser.problem_mark.line;
  auto message = fmt::format("{}:{}: invalid YAML: {}", path, line + 1, parser.problem ? parser.problem : "no memory");
  if (parser.context != nullptr)
    message += fmt::format(" {} from line {}", parser.context, parser.context_mark.line + 1);
  return usage(std::move(message));
}

// YAML versions disagree on whether 010 is octal.
bool has_leading_zero(std::string_view number) { return number.size() > 1 && number[0] == '0' && number[1] != '.'; }

}  // namespace

std::string yaml_value::location() const { return fmt::format("{}:{}", *path_, node_->start_mark.line + 1); }

void yaml_value::reject(std::string_view why) const { throw usage(fmt::format("{}: {}", location(), why)); }

void yaml_value::reject_type(std::string_view expected) const {
  if (node_->type != YAML_SCALAR_NODE)
    reject(fmt::format("expected {}, not a {}", expected, is_list() ? "list" : "mapping"));
  if (is_null()) reject(fmt::format("expected {}, but the value is null or missing", expected));
  reject(fmt::format("expected {}, not {}'{}'", expected, unquoted().empty() ? "the string " : "", scalar()));
}

yaml_value yaml_value::child(int id) const {
  const yaml_value value(*path_, *document_, *yaml_document_get_node(document_, id));
  const std::string_view tag = reinterpret_cast<const char*>(value.node_->tag);
  if (tag != YAML_STR_TAG && tag != YAML_SEQ_TAG && tag != YAML_MAP_TAG)
    value.reject(fmt::format("unsupported YAML tag '{}'; remove it, or quote the value", tag));
  return value;
}

std::string_view yaml_value::scalar() const noexcept {
  return {reinterpret_cast<const char*>(node_->data.scalar.value), node_->data.scalar.length};
}

std::string_view yaml_value::unquoted() const noexcept {
  return node_->type == YAML_SCALAR_NODE && node_->data.scalar.style == YAML_PLAIN_SCALAR_STYLE ? scalar() : "";
}

bool yaml_value::is_null() const noexcept {
  if (node_->type != YAML_SCALAR_NODE || node_->data.scalar.style != YAML_PLAIN_SCALAR_STYLE) return false;
  return scalar().empty() || scalar() == "~" || scalar() == "null";
}

bool yaml_value::is_list() const noexcept { return node_->type == YAML_SEQUENCE_NODE; }

std::string yaml_value::text() const {
  if (node_->type != YAML_SCALAR_NODE || is_null()) reject_type("a string");
  return std::string(scalar());
}

std::string yaml_value::name() const {
  auto value = text();
  if (value.empty()) reject("expected a name, not an empty string");
  return value;
}

bool yaml_value::boolean() const {
  if (equal_ignoring_case(unquoted(), "true")) return true;
  if (!equal_ignoring_case(unquoted(), "false")) reject_type("true or false");
  return false;
}

std::int32_t yaml_value::positive_integer(std::int32_t max) const {
  const auto digits = unquoted();
  std::int32_t value = 0;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), value);
  if (error != std::errc() || end != digits.data() + digits.size() || has_leading_zero(digits) || value < 1 ||
      value > max)
    reject_type(fmt::format("an integer from 1 to {}", max));
  return value;
}

double yaml_value::positive_number() const {
  const auto digits = unquoted();
  double value = 0;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), value);
  if (error != std::errc() || end != digits.data() + digits.size() || has_leading_zero(digits) ||
      !std::isfinite(value) || value <= 0)
    reject_type("a number greater than 0");
  return value;
}

std::vector<yaml_value> yaml_value::items() const {
  if (is_null()) return {};
  if (!is_list()) reject_type("a list");
  std::vector<yaml_value> values;
  for (const auto* id = node_->data.sequence.items.start; id != node_->data.sequence.items.top; ++id)
    values.push_back(child(*id));
  return values;
}

std::vector<yaml_member> yaml_value::own_members() const {
  if (is_null()) return {};
  if (node_->type != YAML_MAPPING_NODE) reject_type("a mapping");
  std::vector<yaml_member> all;
  std::map<std::string, yaml_value> keys;
  for (const auto* pair = node_->data.mapping.pairs.start; pair != node_->data.mapping.pairs.top; ++pair) {
    const auto key = child(pair->key);
    all.push_back({key.text(), key, child(pair->value)});
    if (const auto [first, is_new] = keys.emplace(all.back().name, key); !is_new)
      key.reject(fmt::format("duplicate key '{}'; it is also at {}", first->first, first->second.location()));
  }
  return all;
}

std::vector<yaml_member> yaml_value::members() const {
  std::vector<yaml_member> all;
  std::set<std::string> names;
  std::set<const yaml_node_s*> visited;  // aliases can form cycles
  std::vector<yaml_value> pending{*this};
  while (!pending.empty()) {
    const auto mapping = pending.back();
    pending.pop_back();
    if (!visited.insert(mapping.node_).second) continue;
    for (auto& member : mapping.own_members()) {
      if (member.key.unquoted() == "<<") {
        const auto merged = member.value.is_list() ? member.value.items() : std::vector{member.value};
        pending.insert(pending.end(), merged.rbegin(), merged.rend());
      } else if (names.insert(member.name).second) {
        all.push_back(std::move(member));
      }
    }
  }
  return all;
}

yaml_fields::yaml_fields(const yaml_value& mapping, std::initializer_list<std::string_view> allowed)
    : mapping_(mapping), members_(mapping.members()) {
  for (const auto& member : members_) {
    if (std::ranges::count(allowed, member.name) == 0)
      member.key.reject(fmt::format("unknown key '{}'; expected one of {}", member.name, fmt::join(allowed, ", ")));
  }
}

std::optional<yaml_value> yaml_fields::find(std::string_view key) const {
  const auto found = std::ranges::find(members_, key, &yaml_member::name);
  return found == members_.end() ? std::nullopt : std::optional(found->value);
}

yaml_value yaml_fields::required(std::string_view key) const {
  const auto value = find(key);
  if (!value) mapping_.reject(fmt::format("missing key '{}'", key));
  return *value;
}

bool yaml_fields::flag(std::string_view key) const {
  const auto value = find(key);
  return value && value->boolean();
}

std::vector<yaml_value> yaml_fields::items(std::string_view key) const {
  const auto value = find(key);
  return value ? value->items() : std::vector<yaml_value>();
}

void read_yaml(const std::string& path, std::string_view text,
               const std::function<void(const yaml_value&)>& on_document) {
  if (text.empty()) return;
  yaml_parser_t parser;
  if (yaml_parser_initialize(&parser) == 0) throw std::bad_alloc();
  const std::unique_ptr<yaml_parser_t, decltype(&yaml_parser_delete)> parser_owner(&parser, yaml_parser_delete);
  yaml_parser_set_input_string(&parser, reinterpret_cast<const unsigned char*>(text.data()), text.size());
  while (true) {
    yaml_document_t document;
    if (yaml_parser_load(&parser, &document) == 0) throw yaml_syntax_error(path, text, parser);
    const std::unique_ptr<yaml_document_t, decltype(&yaml_document_delete)> owner(&document, yaml_document_delete);
    const auto* root = yaml_document_get_root_node(&document);
    if (root == nullptr) return;
    on_document(yaml_value(path, document, *root));
  }
}

}  // namespace jackdaw::admin
