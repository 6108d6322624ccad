// Makes nodes of the schemas in a text. What others refer to is loaded once, however often they do.
#pragma once

#include <deque>
#include <unordered_map>
#include <utility>
#include <vector>

#include "json/documents.hpp"
#include "json/keywords.hpp"
#include "json/node.hpp"

namespace jackdaw::schema::json_schema {

class loader {
 public:
  // Both outlive the loader; the nodes don't need `texts` afterwards.
  loader(const documents& texts, std::deque<schema_node>& nodes, const memory_charge& charge)
      : texts_(texts), nodes_(nodes), patterns_(charge) {}

  // errc::invalid_argument names the place in the text, the keyword and what it must be.
  result<node_ptr> load(const location& root);

  // Whether a value must be equal to others to fit: then it needs fingerprints.
  bool compares_values() const noexcept { return compares_values_; }

 private:
  // Keywords of one schema while it is loaded.
  struct schema_text {
    location place;
    keywords words;
    bool is_since(draft first) const noexcept { return place.within->rules >= first; }
  };

  node_ptr node_at(const location& place, schema_text& from, std::string_view keyword);
  node_ptr child(schema_text& text, std::string_view keyword);
  node_ptr child(schema_text& text, std::string_view keyword, const json_value& schema);
  std::vector<node_ptr> children(schema_text& text, std::string_view keyword);

  void load_node(schema_node& node, schema_text& text);
  void load_reference(schema_node& node, schema_text& text);
  void load_annotations(schema_node& node, schema_text& text);
  void load_types(schema_node& node, schema_text& text);
  void load_values(schema_node& node, schema_text& text);
  void load_numbers(schema_node& node, schema_text& text);
  void load_strings(schema_node& node, schema_text& text);
  void load_arrays(schema_node& node, schema_text& text);
  void load_items(array_rules& rules, schema_text& text);
  void load_objects(schema_node& node, schema_text& text);
  void load_properties(object_rules& rules, schema_text& text);
  void load_patterns(object_rules& rules, schema_text& text);
  void load_dependencies(object_rules& rules, schema_text& text, std::string_view keyword);
  void load_combinations(schema_node& node, schema_text& text);
  pattern_ptr compile(schema_text& text, std::string_view expression);
  result<void> check_references() const;

  const documents& texts_;
  std::deque<schema_node>& nodes_;
  pattern_compiler patterns_;
  std::unordered_map<const json_value*, schema_node*> known_;
  std::vector<std::pair<schema_node*, location>> waiting_;
  bool compares_values_ = false;
  bool has_unevaluated_ = false;  // then schemas are asked again what they have looked at
};

}  // namespace jackdaw::schema::json_schema
