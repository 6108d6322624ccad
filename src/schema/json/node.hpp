// What one schema of a text says, with the schemas within it. Keywords that aren't there leave their group null.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "json/decimal.hpp"
#include "json/pattern.hpp"
#include "json/value.hpp"

namespace jackdaw::schema::json_schema {

struct schema_node;
using node_ptr = const schema_node*;  // lives as long as the parsed schema; null: there is none

enum class value_type : std::uint8_t { null, boolean, integer, number, string, array, object };

// The values of an `enum`.
class value_set {
 public:
  explicit value_set(const json_value& list);

  std::size_t size() const noexcept { return values_.size(); }
  const json_array& list() const noexcept { return *text_->root().array(); }
  bool contains(const json_value& value) const;
  bool contains_all(const value_set& others) const;

 private:
  document_ptr text_;
  std::unordered_multimap<std::uint64_t, const json_value*> values_;  // by fingerprint
};

struct count_range {
  std::optional<std::int64_t> min;
  std::optional<std::int64_t> max;
};

struct number_rules {
  std::optional<decimal> minimum;
  std::optional<decimal> maximum;
  std::optional<decimal> exclusive_minimum;
  std::optional<decimal> exclusive_maximum;
  std::optional<decimal> multiple_of;
};

struct string_rules {
  count_range length;  // in characters
  pattern_ptr pattern;
};

struct array_rules {
  count_range size;
  bool is_unique = false;
  std::vector<node_ptr> first_items;  // one schema per position
  node_ptr every_item = nullptr;
  node_ptr further_items = nullptr;  // those after first_items
  bool has_positions = false;        // else further_items says nothing about values
  node_ptr unevaluated = nullptr;
  node_ptr contained = nullptr;
  count_range contained_count;       // only if the draft has these keywords
  bool evaluates_contained = false;  // since draft 2020-12, items that fit `contained` count as evaluated
};

struct property {
  std::string name;
  node_ptr schema = nullptr;  // null: it is only required
  bool is_required = false;
};

struct pattern_property {
  pattern_ptr pattern;
  node_ptr schema = nullptr;
};

struct object_rules {
  count_range size;
  std::vector<property> properties;
  std::unordered_map<std::string_view, std::size_t> by_name;  // positions in properties
  std::vector<std::size_t> required;                          // positions in properties
  std::vector<pattern_property> patterns;
  node_ptr additional = nullptr;
  node_ptr unevaluated = nullptr;
  node_ptr names = nullptr;
  // What else must be there, and hold, if a member of this name is there.
  std::map<std::string, std::unordered_set<std::string>, std::less<>> required_by;
  std::map<std::string, node_ptr, std::less<>> schemas_by;

  const property* find(std::string_view name) const {
    const auto found = by_name.find(name);
    return found == by_name.end() ? nullptr : &properties[found->second];
  }
};

struct combinations {
  std::vector<node_ptr> all_of;
  std::vector<node_ptr> any_of;
  std::vector<node_ptr> one_of;
  node_ptr negated = nullptr;
  node_ptr condition = nullptr;
  node_ptr consequence = nullptr;
  node_ptr alternative = nullptr;
};

struct schema_node {
  bool accepts_nothing = false;  // the schema `false`
  bool has_default = false;
  bool is_connect_bytes = false;  // `"connect.type": "bytes"`, as Connect's converter marks decimals
  bool is_since_2019 = false;     // of draft 2019-09 or a later one
  bool is_shared = false;         // may be asked about the same value again, on another way
  std::uint64_t fingerprint = 0;  // of its text
  node_ptr reference = nullptr;
  std::vector<value_type> types;
  bool has_type_list = false;
  std::unique_ptr<const value_set> permitted;
  document_ptr constant;
  std::unique_ptr<const std::string> example;  // JSON text for templates, which may be invalid against the schema
  std::unique_ptr<number_rules> numbers;
  std::unique_ptr<string_rules> strings;
  std::unique_ptr<array_rules> arrays;
  std::unique_ptr<object_rules> objects;
  std::unique_ptr<combinations> combined;
};

}  // namespace jackdaw::schema::json_schema
