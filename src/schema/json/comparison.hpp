// Whether a reader's schema takes what a writer's allows, by the rules of Confluent's registry: by keywords, not by
// values, so that schemas which allow the same in other words may be told apart.
#pragma once

#include <cstddef>
#include <functional>
#include <limits>
#include <optional>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "jackdaw/schema/compatibility.hpp"
#include "json/content_model.hpp"
#include "json/differences.hpp"
#include "json/facet.hpp"

namespace jackdaw::schema::json_schema {

class comparison {
 public:
  comparison(std::size_t count_max, compatibility_policy policy) : found_(count_max), policy_(policy) {}

  std::vector<difference> run(const schema_node& writer, const schema_node& reader);

 private:
  struct facet_pair {
    facet writer;
    facet reader;
    bool operator==(const facet_pair&) const = default;
  };
  struct pair_hash {
    std::size_t operator()(const facet_pair& pair) const noexcept;
  };
  // Schemas that refer to themselves are compared while they are compared. A pair that is being looked at is taken as
  // readable; what that made of others holds once the pair turned out so, and is forgotten if it didn't.
  static constexpr std::size_t is_settled = std::numeric_limits<std::size_t>::max();
  struct answer {
    bool is_readable = true;
    std::size_t depth = is_settled;  // of the outermost pair that it takes for granted
  };

  void compare(const facet& writer, const facet& reader);
  void compare(node_ptr writer, node_ptr reader) { compare(facet_of(writer), facet_of(reader)); }
  bool is_readable(const facet& writer, const facet& reader);
  void conclude(const facet_pair& pair, answer& entry, bool is_readable, std::size_t first_provisional);
  bool is_exhausted() const noexcept;
  void look_up(std::size_t count) noexcept;
  // Nothing, if it would take too long to find out.
  std::optional<content_model> model_of(const object_rules& rules, const property& like);

  void compare_facets(const facet& writer, const facet& reader);
  void compare_same_kind(const facet& writer, const facet& reader);
  bool fits_a_part(const facet& writer, const facet& reader);

  void compare_combinations(const facet& writer, const facet& reader);
  bool do_parts_fit(const std::vector<facet>& writer, const std::vector<facet>& reader);
  void compare_negations(const combinations& writer, const combinations& reader);
  void compare_permitted(const value_set& writer, const value_set& reader);

  void compare_strings(const string_rules& writer, const string_rules& reader);
  void compare_numbers(const number_rules& writer, const number_rules& reader);
  void compare_steps(const std::optional<decimal>& writer, const std::optional<decimal>& reader);

  void compare_arrays(const array_rules& writer, const array_rules& reader);
  void compare_positions(const array_rules& writer, const array_rules& reader);
  void compare_removed_item(const facet& item, const array_rules& reader);
  void compare_added_item(const array_rules& writer, const facet& item);

  void compare_objects(const object_rules& writer, const object_rules& reader);
  void compare_required(const object_rules& writer, const object_rules& reader);
  void compare_properties(const object_rules& writer, const object_rules& reader);
  void compare_removed_property(const property& removed, const object_rules& reader);
  void compare_added_property(const object_rules& writer, const property& added);
  void compare_dependencies(const object_rules& writer, const object_rules& reader);

  // Of everything that a schema doesn't name; `kind` is the beginning of Confluent's word.
  void compare_others(node_ptr writer, node_ptr reader, std::string_view keyword, std::string_view kind);
  void compare_range(const count_range& writer, const count_range& reader, std::string_view name,
                     std::string_view kind);
  template <class Limit, class IsStricter>
  void compare_limit(const std::optional<Limit>& writer, const std::optional<Limit>& reader, IsStricter is_stricter,
                     std::string_view keyword, std::string_view kind, std::string_view stricter);

  differences found_;
  compatibility_policy policy_;
  std::unordered_map<facet_pair, answer, pair_hash> answers_;
  std::vector<facet_pair> provisional_;  // readable if pairs are that aren't concluded yet
  std::unordered_set<facet_pair, pair_hash> explained_;
  std::size_t depth_ = 0;
  std::size_t granted_depth_ = is_settled;  // the outermost pair taken for granted since the innermost one began
  std::size_t steps_ = 0;
};

}  // namespace jackdaw::schema::json_schema
