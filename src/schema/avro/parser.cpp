#include "avro/parser.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <unordered_set>
#include <utility>

#include "avro/links.hpp"
#include "avro/text_place.hpp"
#include "jackdaw/base/text.hpp"
#include "jackdaw/schema/schema.hpp"
#include "json_text.hpp"

namespace jackdaw::schema::avro {
namespace {

namespace json = boost::json;

// In full, each name repeats its namespace, which may be nearly as long as the text. The names of ordinary schemas take
// no more than the text does.
constexpr std::size_t name_bytes_max = 64 << 20;

// Attributes that mean something to Avro wherever they stand; all others are kept as they are.
constexpr std::string_view enum_attributes[] = {"default",   "aliases", "doc",     "fields", "items", "name",
                                                "namespace", "size",    "symbols", "type",   "values"};
constexpr std::span<const std::string_view> type_attributes = std::span(enum_attributes).subspan(1);  // of all others
constexpr std::string_view field_attributes[] = {"aliases", "default", "doc", "name", "order", "type"};

std::string shown(const json::value& value) {
  constexpr std::size_t bytes_max = 100;
  std::string text;
  write_json(text, value);
  return shortened(std::move(text), bytes_max);
}

std::optional<std::string> text_of(const json::object& from, std::string_view attribute) {
  const json::value* found = from.if_contains(attribute);
  if (found == nullptr || !found->is_string()) return std::nullopt;
  return std::string(view_of(found->get_string()));
}

json::object attributes_besides(std::span<const std::string_view> known, json::object& all) {
  json::object others;
  for (json::key_value_pair& member : all) {
    const std::string_view name = member.key();
    if (std::find(known.begin(), known.end(), name) == known.end()) others.emplace(name, std::move(member.value()));
  }
  return others;
}

class schema_reader {
 public:
  explicit schema_reader(definitions& known) : known_(known), links_(known) {}

  result<const type*> read(json::value& text) {
    const type* root = nullptr;
    if (auto read = read_type(text, {}, root); !read) return read.error();
    if (auto linked = links_.resolve(); !linked) return linked.error();
    return root;
  }

 private:
  // What is wrong, and where.
  error wrong(std::string_view what) const {
    return fail(errc::invalid_argument, fmt::format("{}: {}", place_.text(), what));
  }

  // Before a name is put together. errc::too_large beyond the limit.
  result<void> count_name(std::string_view name, std::string_view space) const {
    known_.name_bytes += name.size() + space.size();
    constexpr std::size_t copies = 4;
    if (known_.name_bytes <= name_bytes_max) return known_.charge(copies * (name.size() + space.size()));
    return fail(
        errc::too_large,
        fmt::format("the schema's fully qualified names exceed {} bytes: shorten the namespaces", name_bytes_max));
  }

  // These let `place` point at the type, some of them only in links_.resolve(): it may be defined further down.
  result<void> read_type(json::value& node, std::string_view space, const type*& place);
  result<void> read_reference(std::string_view name, std::string_view space, const type*& place);
  result<void> read_object(json::object& node, std::string_view space, const type*& place);
  result<void> read_union(json::array& node, std::string_view space, const type*& place);
  result<void> read_named(type_kind kind, json::object& node, std::string_view space, const type*& place);

  result<type_name> read_name(const json::object& node, std::string_view space) const;
  result<std::vector<std::string>> read_aliases(const json::object& node) const;
  result<void> read_fields(json::object& node, type& record);
  result<void> read_field(json::object& node, const type& record, field& into);
  result<void> read_symbols(const json::object& node, type& into) const;
  result<void> read_size(const json::object& node, type& into) const;

  definitions& known_;
  links links_;
  text_place place_;
};

result<void> schema_reader::read_type(json::value& node, std::string_view space, const type*& place) {
  if (node.is_string()) return read_reference(view_of(node.get_string()), space, place);
  if (node.is_array()) return read_union(node.get_array(), space, place);
  if (node.is_object()) return read_object(node.get_object(), space, place);
  return wrong(fmt::format("a type must be a name, an object or an array of types, not {}", shown(node)));
}

result<void> schema_reader::read_reference(std::string_view name, std::string_view space, const type*& place) {
  const auto kind = kind_named(name);
  const bool is_in_space = !kind || !is_primitive(*kind);
  if (auto counted = count_name(name, is_in_space ? space : std::string_view()); !counted) return counted;
  links_.refer(name, space, place_, place);
  return {};
}

result<void> schema_reader::read_object(json::object& node, std::string_view space, const type*& place) {
  const auto name = text_of(node, "type");
  if (!name) return wrong(fmt::format("{} has no `type` string", shown(node)));
  const auto kind = *name == "error" ? type_kind::record_type : kind_named(*name);
  if (!kind || *kind == type_kind::union_type) return read_reference(*name, space, place);  // the text defines it
  if (is_named(*kind)) return read_named(*kind, node, space, place);

  json::value* element = nullptr;
  if (!is_primitive(*kind)) {
    const std::string_view attribute = *kind == type_kind::array_type ? "items" : "values";
    element = node.if_contains(attribute);
    if (element == nullptr) return wrong(fmt::format("an {} requires the attribute `{}`", *name, attribute));
  }
  type& made = known_.types.emplace_back();
  place = &made;
  made.kind = *kind;
  if (element != nullptr) {
    if (auto read = read_type(*element, space, made.element); !read) return read;
  }
  made.attributes = attributes_besides(type_attributes, node);
  return {};
}

result<void> schema_reader::read_union(json::array& node, std::string_view space, const type*& place) {
  type& made = known_.types.emplace_back();
  place = &made;
  made.kind = type_kind::union_type;
  made.branches.resize(node.size());
  for (std::size_t i = 0; i < node.size(); ++i)
    if (auto read = read_type(node[i], space, made.branches[i]); !read) return read;
  links_.add_union(made, place_);
  return {};
}

result<type_name> schema_reader::read_name(const json::object& node, std::string_view space) const {
  const auto name = text_of(node, "name");
  if (!name) return wrong(fmt::format("{} has no `name`", shown(node)));
  const std::string own_space = text_of(node, "namespace").value_or(std::string(space));
  if (auto counted = count_name(*name, own_space); !counted) return counted.error();
  const type_name made(*name, own_space);
  const auto wrong_part = [&](std::string_view part) {
    return wrong(fmt::format(
        "invalid part '{}' in the name '{}': use letters, digits and underscores, and do not start with a digit", part,
        made.full()));
  };
  if (!is_valid_name(made.simple())) return wrong_part(made.simple());
  const std::string_view spaces = made.space();
  for (std::size_t begin = 0, end = 0; !spaces.empty() && end != std::string_view::npos; begin = end + 1) {
    end = spaces.find('.', begin);
    const std::string_view part = spaces.substr(begin, end - begin);
    if (is_valid_name(part)) continue;
    known_.note_fault(wrong_part(part));
    break;
  }
  if (const auto kind = kind_named(made.full()); kind && is_primitive(*kind))
    return wrong(fmt::format("the name '{}' is reserved for an Avro primitive type", made.full()));
  return made;
}

result<std::vector<std::string>> schema_reader::read_aliases(const json::object& node) const {
  std::vector<std::string> aliases;
  const json::value* list = node.if_contains("aliases");
  if (list == nullptr) return aliases;
  if (!list->is_array()) return wrong(fmt::format("`aliases` must be an array of names, not {}", shown(*list)));
  std::unordered_set<std::string_view> known;
  for (const json::value& alias : list->get_array()) {
    if (!alias.is_string()) return wrong(fmt::format("an alias must be a string, not {}", shown(alias)));
    const std::string_view name = view_of(alias.get_string());
    if (known.insert(name).second) aliases.emplace_back(name);
  }
  return aliases;
}

result<void> schema_reader::read_named(type_kind kind, json::object& node, std::string_view space, const type*& place) {
  auto name = read_name(node, space);
  if (!name) return name.error();
  const text_place around = place_;
  type& made = known_.types.emplace_back();
  place_ = {&made, nullptr};
  made.kind = kind;
  made.name = std::move(*name);
  made.doc = text_of(node, "doc");
  made.is_error = text_of(node, "type") == "error";

  auto read = kind == type_kind::record_type ? read_fields(node, made)
              : kind == type_kind::enum_type ? read_symbols(node, made)
                                             : read_size(node, made);
  if (!read) return read;
  const auto aliases = read_aliases(node);
  if (!aliases) return aliases.error();
  for (const std::string& alias : *aliases) {
    if (auto counted = count_name(alias, made.name.space()); !counted) return counted;
    made.aliases.emplace_back(alias, made.name.space());
    if (!is_valid_name(made.aliases.back().simple()))
      return wrong(fmt::format("the alias '{}' is not a valid name", alias));
  }
  made.attributes = attributes_besides(kind == type_kind::enum_type ? enum_attributes : type_attributes, node);
  place_ = around;
  links_.define(made, place_, place);
  return {};
}

result<void> schema_reader::read_fields(json::object& node, type& record) {
  json::value* list = node.if_contains("fields");
  if (list == nullptr || !list->is_array()) return wrong("a record requires a `fields` array, which may be empty");
  json::array& fields = list->get_array();
  record.fields.resize(fields.size());
  for (std::size_t i = 0; i < fields.size(); ++i) {
    if (!fields[i].is_object()) return wrong(fmt::format("a field must be an object, not {}", shown(fields[i])));
    if (auto read = read_field(fields[i].get_object(), record, record.fields[i]); !read) return read;
    record.positions.add(record.fields[i].name, i);
  }
  place_ = {&record, nullptr};
  record.positions.sort();
  if (const auto name = record.positions.repeated()) return wrong(fmt::format("duplicate field name '{}'", *name));
  return {};
}

result<void> schema_reader::read_field(json::object& node, const type& record, field& into) {
  place_ = {&record, nullptr};
  const auto name = text_of(node, "name");
  if (!name || !is_valid_name(*name))
    return wrong(fmt::format(
        "the field {} requires a `name` of letters, digits and underscores that does not start with a digit",
        shown(node)));
  into.name = *name;
  place_.in_field = &into;
  json::value* of = node.if_contains("type");
  if (of == nullptr) return wrong("missing `type`");
  if (auto read = read_type(*of, record.name.space(), into.of); !read) return read;

  into.doc = text_of(node, "doc");
  if (const json::value* order = node.if_contains("order")) {
    const std::string word = to_lower(text_of(node, "order").value_or(""));
    constexpr std::string_view orders[] = {"ascending", "descending", "ignore"};
    const auto* const found = std::find(std::begin(orders), std::end(orders), word);
    if (found == std::end(orders))
      return wrong(fmt::format("`order` must be ascending, descending or ignore, not {}", shown(*order)));
    into.order = static_cast<sort_order>(found - std::begin(orders));
  }
  auto aliases = read_aliases(node);
  if (!aliases) return aliases.error();
  into.aliases = std::move(*aliases);
  if (json::value* value = node.if_contains("default")) into.default_value = std::move(*value);
  into.attributes = attributes_besides(field_attributes, node);
  return {};
}

result<void> schema_reader::read_symbols(const json::object& node, type& into) const {
  const json::value* list = node.if_contains("symbols");
  if (list == nullptr || !list->is_array()) return wrong("an enum requires a `symbols` array");
  for (const json::value& symbol : list->get_array()) {
    if (!symbol.is_string() || !is_valid_name(view_of(symbol.get_string())))
      return wrong(fmt::format("invalid symbol {}: use letters, digits and underscores, and do not start with a digit",
                               shown(symbol)));
    into.symbols.emplace_back(view_of(symbol.get_string()));
  }
  for (std::size_t i = 0; i < into.symbols.size(); ++i) into.positions.add(into.symbols[i], i);
  into.positions.sort();
  if (const auto symbol = into.positions.repeated()) return wrong(fmt::format("duplicate symbol '{}'", *symbol));
  into.default_symbol = text_of(node, "default");
  if (into.default_symbol && !into.positions.find(*into.default_symbol))
    return wrong(fmt::format("default '{}' is not one of the enum's symbols", *into.default_symbol));
  return {};
}

result<void> schema_reader::read_size(const json::object& node, type& into) const {
  const json::value* size = node.if_contains("size");
  const bool is_size = size != nullptr && size->is_int64() && size->get_int64() >= 0 && size->get_int64() <= INT32_MAX;
  if (!is_size) return wrong("a fixed type requires a non-negative integer `size` in bytes");
  into.size = static_cast<std::int32_t>(size->get_int64());
  return {};
}

}  // namespace

result<const type*> read_schema(std::string_view text, definitions& known) {
  auto json = read_json(text, nesting_max);
  if (!json) return json.error();
  return schema_reader(known).read(*json);
}

}  // namespace jackdaw::schema::avro
