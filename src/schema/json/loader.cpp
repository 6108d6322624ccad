#include "json/loader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "json/value_template.hpp"

namespace jackdaw::schema::json_schema {
namespace {

// References that lead to nothing but references; one that leads to itself never ends.
constexpr int references_in_a_row_max = 64;

constexpr std::pair<std::string_view, value_type> json_type_names[] = {
    {"null", value_type::null},     {"boolean", value_type::boolean}, {"integer", value_type::integer},
    {"number", value_type::number}, {"string", value_type::string},   {"array", value_type::array},
    {"object", value_type::object},
};

// "#/properties/age", for people.
std::optional<std::string> path_between(const json_value& whole, const json_value& part) {
  if (&whole == &part) return "";
  if (const auto* object = whole.object())
    for (const json_member& member : object->members())
      if (const auto rest = path_between(member.value, part)) return fmt::format("/{}{}", member.name, *rest);
  if (const auto* items = whole.array())
    for (std::size_t i = 0; i < items->size(); ++i)
      if (const auto rest = path_between((*items)[i], part)) return fmt::format("/{}{}", i, *rest);
  return std::nullopt;
}

bool is_only_reference(const schema_node& node) noexcept {
  return node.reference != nullptr && node.types.empty() && !node.permitted && !node.constant && !node.numbers &&
         !node.strings && !node.arrays && !node.objects && !node.combined;
}

}  // namespace

value_set::value_set(const json_value& list) : text_(copy_of(list)) {
  for (const json_value& value : *text_->root().array()) values_.emplace(value.fingerprint, &value);
}

bool value_set::contains(const json_value& value) const {
  const auto [begin, end] = values_.equal_range(value.fingerprint);
  return std::any_of(begin, end, [&](const auto& known) { return is_equal(*known.second, value); });
}

bool value_set::contains_all(const value_set& others) const {
  return std::all_of(others.values_.begin(), others.values_.end(),
                     [&](const auto& other) { return contains(*other.second); });
}

result<node_ptr> loader::load(const location& root) {
  static const json_object no_keywords{};
  schema_text outside{root, keywords(no_keywords)};
  const node_ptr first = node_at(root, outside, "the schema");
  if (outside.words.failure()) return *outside.words.failure();
  while (!waiting_.empty()) {
    const auto [node, place] = waiting_.back();
    waiting_.pop_back();
    schema_text text{place, keywords(*place.schema->object())};
    load_node(*node, text);
    if (const auto& failure = text.words.failure()) {
      const std::string path = path_between(*place.within->document, *place.schema).value_or("");
      return fail(failure->code, fmt::format("{}#{}: {}", place.within->uri, path, failure->detail));
    }
  }
  if (const auto checked = check_references(); !checked) return checked.error();
  if (has_unevaluated_)
    for (schema_node& node : nodes_) node.is_shared = true;
  return first;
}

node_ptr loader::node_at(const location& place, schema_text& from, std::string_view keyword) {
  if (const auto known = known_.find(place.schema); known != known_.end()) {
    known->second->is_shared = true;
    return known->second;
  }
  const bool* truth = place.schema->boolean();
  if (truth == nullptr && place.schema->object() == nullptr) {
    from.words.refuse(keyword, "a schema", *place.schema);
    return nullptr;
  }
  schema_node& node = nodes_.emplace_back();
  node.fingerprint = place.schema->fingerprint;
  node.accepts_nothing = truth != nullptr && !*truth;
  known_.emplace(place.schema, &node);
  if (truth == nullptr) waiting_.emplace_back(&node, place);
  return &node;
}

node_ptr loader::child(schema_text& text, std::string_view keyword, const json_value& schema) {
  return node_at(texts_.enter(text.place, schema), text, keyword);
}

node_ptr loader::child(schema_text& text, std::string_view keyword) {
  const json_value* schema = text.words.value(keyword);
  return schema == nullptr ? nullptr : child(text, keyword, *schema);
}

std::vector<node_ptr> loader::children(schema_text& text, std::string_view keyword) {
  std::vector<node_ptr> nodes;
  if (const json_array* schemas = text.words.list(keyword))
    for (const json_value& schema : *schemas) nodes.push_back(child(text, keyword, schema));
  return nodes;
}

void loader::load_node(schema_node& node, schema_text& text) {
  load_reference(node, text);
  // Beside a reference, older drafts ignore everything else.
  if (node.reference != nullptr && !text.is_since(draft::draft_2019_09)) return;
  load_annotations(node, text);
  load_types(node, text);
  load_values(node, text);
  load_numbers(node, text);
  load_strings(node, text);
  load_arrays(node, text);
  load_objects(node, text);
  load_combinations(node, text);
}

void loader::load_reference(schema_node& node, schema_text& text) {
  // What a dynamic one means where it is used elsewhere isn't followed: it leads where it does in its own text.
  for (const std::string_view keyword : {"$ref", "$dynamicRef", "$recursiveRef"}) {
    if (keyword != "$ref" && !text.is_since(draft::draft_2019_09)) return;
    const std::string_view* reference = text.words.text(keyword);
    if (reference == nullptr) continue;
    const auto target = texts_.follow(*text.place.within, *reference);
    if (!target) return text.words.fail_with(target.error());
    node.reference = node_at(*target, text, keyword);
    return;
  }
}

void loader::load_annotations(schema_node& node, schema_text& text) {
  for (const std::string_view keyword : {"title", "description", "$id"}) text.words.text(keyword);
  node.has_default = text.words.has("default");
  node.example = example_of(*text.place.schema->object());
  const json_value* connect_type = text.words.value("connect.type");
  node.is_connect_bytes =
      connect_type != nullptr && connect_type->text() != nullptr && *connect_type->text() == "bytes";
  node.is_since_2019 = text.is_since(draft::draft_2019_09);
  // Drafts before these look at a definition only when something refers to it.
  if (!text.is_since(draft::draft_2019_09)) return;
  if (const json_object* definitions = text.words.object("$defs"))
    for (const json_member& member : definitions->members()) child(text, member.name, member.value);
}

void loader::load_types(schema_node& node, schema_text& text) {
  const json_value* type = text.words.value("type");
  if (type == nullptr) return;
  const auto add = [&](const json_value& named) {
    const std::string_view* name = named.text();
    for (const auto& [known, meaning] : json_type_names) {
      if (name == nullptr || known != *name) continue;
      if (std::find(node.types.begin(), node.types.end(), meaning) == node.types.end()) node.types.push_back(meaning);
      return;
    }
    if (name == nullptr) return text.words.refuse("type", "a string or an array of strings", named);
    text.words.fail_with(fail(
        errc::invalid_argument,
        fmt::format("unknown type \"{}\": expected null, boolean, integer, number, string, array or object", *name)));
  };
  const json_array* names = type->array();
  if (names == nullptr) return add(*type);
  node.has_type_list = true;
  std::for_each(names->begin(), names->end(), add);
}

void loader::load_values(schema_node& node, schema_text& text) {
  if (text.words.list("enum") != nullptr) {
    node.permitted = std::make_unique<value_set>(*text.words.value("enum"));
    compares_values_ = true;
  }
  const json_value* constant = text.is_since(draft::draft_06) ? text.words.value("const") : nullptr;
  if (constant != nullptr) node.constant = copy_of(*constant);
  compares_values_ = compares_values_ || constant != nullptr;
}

void loader::load_combinations(schema_node& node, schema_text& text) {
  combinations found;
  found.all_of = children(text, "allOf");
  found.any_of = children(text, "anyOf");
  found.one_of = children(text, "oneOf");
  found.negated = child(text, "not");
  if (text.is_since(draft::draft_07)) {
    found.condition = child(text, "if");
    found.consequence = child(text, "then");
    found.alternative = child(text, "else");
  }
  const bool is_there = !found.all_of.empty() || !found.any_of.empty() || !found.one_of.empty() ||
                        found.negated != nullptr || found.condition != nullptr;
  if (is_there) node.combined = std::make_unique<combinations>(std::move(found));
}

pattern_ptr loader::compile(schema_text& text, std::string_view expression) {
  auto compiled = patterns_.compile(std::string(expression));
  if (compiled) return *compiled;
  text.words.fail_with(compiled.error());
  return nullptr;
}

result<void> loader::check_references() const {
  for (const schema_node& node : nodes_) {
    int count = 0;
    for (node_ptr target = &node; is_only_reference(*target); target = target->reference)
      if (++count > references_in_a_row_max)
        return fail(errc::invalid_argument,
                    fmt::format("a $ref is circular, or chains through more than {} references: point it at a schema",
                                references_in_a_row_max));
  }
  return {};
}

}  // namespace jackdaw::schema::json_schema
