// Avro's order of attributes: type, name, namespace, doc, what the type consists of, unknown ones, aliases.
#include "avro/writer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <unordered_set>

#include "avro/logical_types.hpp"
#include "jackdaw/schema/schema.hpp"
#include "json_text.hpp"

namespace jackdaw::schema::avro {
namespace {

namespace json = boost::json;

constexpr std::string_view order_names[] = {"ascending", "descending", "ignore"};

class schema_writer {
 public:
  schema_writer(const std::vector<std::string>& defined, text_form form)
      : is_normalized_(form == text_form::normalized), defined_(defined.begin(), defined.end()) {}

  void write(const type& of, std::string_view space);

  bool is_too_deep() const noexcept { return is_too_deep_; }
  std::string take_text() { return std::move(text_); }

 private:
  // ,"name":
  void begin_attribute(std::string_view name) {
    if (text_.back() != '{') text_ += ',';
    write_text(text_, name);
    text_ += ':';
  }
  void write_attribute(std::string_view name, std::string_view value) {
    begin_attribute(name);
    write_text(text_, value);
  }
  template <class Elements, class Write>
  void write_list(const Elements& elements, const Write& write_element) {
    text_ += '[';
    for (const auto& element : elements) {
      if (&element != &elements.front()) text_ += ',';
      write_element(element);
    }
    text_ += ']';
  }

  void write_definition(const type& of, std::string_view space);
  void write_names(const type& of, std::string_view space);
  void write_field(const field& of, std::string_view space);
  void write_attributes(const json::object& attributes, std::string_view logical_type);
  void write_sorted(const json::value& value);
  void write_default(const json::value& value, const type& of);
  void write_aliases(std::vector<std::string_view> aliases);

  bool is_normalized_;
  bool is_too_deep_ = false;
  int depth_ = 0;  // of arrays and objects around what is written
  std::unordered_set<std::string_view> defined_;
  std::string text_;
};

void schema_writer::write(const type& of, std::string_view space) {
  if (is_named(of.kind) && !defined_.insert(of.name.full()).second) return write_text(text_, of.name.within(space));
  if (is_primitive(of.kind) && of.attributes.empty()) return write_text(text_, name_of(of.kind));
  // A record with a type in it is an object with a list of objects.
  const int levels = of.kind == type_kind::record_type ? 3 : 1;
  depth_ += levels;
  if (depth_ > nesting_max) {
    is_too_deep_ = true;
  } else if (of.kind == type_kind::union_type) {
    write_list(of.branches, [&](const type* branch) { write(*branch, space); });
  } else {
    write_definition(of, space);
  }
  depth_ -= levels;
}

void schema_writer::write_definition(const type& of, std::string_view space) {
  text_ += '{';
  write_attribute("type", of.is_error ? "error" : name_of(of.kind));
  if (is_named(of.kind)) write_names(of, space);
  switch (of.kind) {
    case type_kind::record_type:
      begin_attribute("fields");
      write_list(of.fields, [&](const field& part) { write_field(part, of.name.space()); });
      break;
    case type_kind::enum_type:
      begin_attribute("symbols");
      write_list(of.symbols, [&](const std::string& symbol) { write_text(text_, symbol); });
      if (of.default_symbol) write_attribute("default", *of.default_symbol);
      break;
    case type_kind::fixed_type:
      begin_attribute("size");
      text_ += std::to_string(of.size);
      break;
    case type_kind::array_type:
    case type_kind::map_type:
      begin_attribute(of.kind == type_kind::array_type ? "items" : "values");
      write(*of.element, space);
      break;
    default: break;
  }
  write_attributes(of.attributes, logical_type_of(of));
  std::vector<std::string_view> aliases;
  for (const type_name& alias : of.aliases) aliases.push_back(alias.within(of.name.space()));
  write_aliases(std::move(aliases));
  text_ += '}';
}

void schema_writer::write_names(const type& of, std::string_view space) {
  write_attribute("name", of.name.simple());
  if (of.name.space() != space) write_attribute("namespace", of.name.space());
  if (of.doc && !(is_normalized_ && of.doc->empty())) write_attribute("doc", *of.doc);
}

void schema_writer::write_field(const field& of, std::string_view space) {
  text_ += '{';
  write_attribute("name", of.name);
  begin_attribute("type");
  write(*of.of, space);
  if (of.doc) write_attribute("doc", *of.doc);
  if (of.default_value) {
    begin_attribute("default");
    if (is_normalized_) {
      write_default(*of.default_value, *of.of);
    } else {
      write_json(text_, *of.default_value);
    }
  }
  if (of.order != sort_order::ascending) write_attribute("order", order_names[static_cast<std::size_t>(of.order)]);
  write_aliases({of.aliases.begin(), of.aliases.end()});
  write_attributes(of.attributes, {});
  text_ += '}';
}

// Normalized, a logical type comes before the others, with what it needs.
void schema_writer::write_attributes(const json::object& attributes, std::string_view logical_type) {
  std::vector<const json::key_value_pair*> members;
  for (const json::key_value_pair& member : attributes) members.push_back(&member);
  if (is_normalized_) {
    const auto rank = [&](std::string_view name) {
      if (logical_type.empty()) return 3;
      if (name == "logicalType") return 0;
      if (logical_type == "decimal" && name == "precision") return 1;
      return logical_type == "decimal" && name == "scale" && attributes.at("scale") != json::value(0) ? 2 : 3;
    };
    std::sort(members.begin(), members.end(), [&](const auto* one, const auto* other) {
      const std::string_view name = one->key();
      const std::string_view next = other->key();
      return std::pair(rank(name), name) < std::pair(rank(next), next);
    });
  }
  for (const json::key_value_pair* member : members) {
    begin_attribute(member->key());
    write_sorted(member->value());
  }
}

void schema_writer::write_sorted(const json::value& value) {
  if (!is_normalized_ || !value.is_structured()) return write_json(text_, value);
  if (value.is_array()) return write_list(value.get_array(), [&](const json::value& part) { write_sorted(part); });
  text_ += '{';
  write_attributes(value.get_object(), {});
  text_ += '}';
}

// Numbers are written as the type has them: 1 as the default of a double is 1.0.
void schema_writer::write_default(const json::value& value, const type& of) {
  if (value.is_number() && of.kind == type_kind::double_type) return write_number(text_, value.to_number<double>());
  if (value.is_number() && of.kind == type_kind::float_type)
    return write_number(text_, static_cast<float>(value.to_number<double>()));
  write_sorted(value);
}

void schema_writer::write_aliases(std::vector<std::string_view> aliases) {
  if (aliases.empty()) return;
  if (is_normalized_) std::sort(aliases.begin(), aliases.end());
  begin_attribute("aliases");
  write_list(aliases, [&](std::string_view alias) { write_text(text_, alias); });
}

}  // namespace

result<std::string> write_schema(const type& schema, const std::vector<std::string>& defined_elsewhere,
                                 text_form form) {
  schema_writer writer(defined_elsewhere, form);
  writer.write(schema, {});
  if (writer.is_too_deep()) {
    return fail(
        errc::too_large,
        fmt::format(
            "the schema's types are nested deeper than {} levels of JSON: move some of them to referenced schemas",
            nesting_max));
  }
  return writer.take_text();
}

}  // namespace jackdaw::schema::avro
