// Whether a value fits a schema, and if not, where and why.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "jackdaw/base/result.hpp"
#include "json/node.hpp"

namespace jackdaw::schema::json_schema {

class validator {
 public:
  // How much a check may cost depends on the size of the value's text: it runs on a thread that others wait for.
  explicit validator(std::size_t value_bytes) noexcept;

  // errc::corrupt names the first member that doesn't fit.
  result<void> check(const schema_node& schema, const json_value& value);
  // After a failed check: the path of the invalid or missing member, such as "items.0.price".
  const std::string& failed_field() const noexcept { return failed_field_; }

 private:
  using question = std::pair<node_ptr, const json_value*>;
  struct question_hash {
    std::size_t operator()(const question& asked) const noexcept {
      return std::hash<node_ptr>{}(asked.first) * 0x9e3779b97f4a7c15U + std::hash<const json_value*>{}(asked.second);
    }
  };
  // Where a value is: a member, or an item if it has no name. It is put into words only if something is wrong there.
  struct place {
    std::string_view name;
    std::size_t position = 0;
    const place* outer = nullptr;
  };
  // What a schema has said something about, of the members or items of one value.
  struct evaluation {
    node_ptr outermost = nullptr;  // whose rest is looked for
    std::vector<bool> is_covered;
    std::unordered_set<node_ptr> asked;
  };

  // False from the moment on at which all that was allowed is spent, or schemas are too deep within schemas.
  bool spend(std::size_t steps) noexcept;
  bool fits(const schema_node& schema, const json_value& value);
  bool fits_within(const schema_node& schema, const json_value& value, place here);
  // Keeps the answer of a schema that may be asked again and again.
  bool fits_once(const schema_node& schema, const json_value& value);
  bool would_fit(const schema_node& schema, const json_value& value);

  bool fits_type(const schema_node& schema, const json_value& value);
  bool fits_number(const number_rules& rules, const json_number& number);
  bool fits_string(const string_rules& rules, std::string_view text);
  bool fits_array(const array_rules& rules, const json_array& items);
  bool fits_contained(const array_rules& rules, const json_array& items);
  bool fits_object(const object_rules& rules, const json_value& value);
  bool fits_member(const object_rules& rules, const json_member& member);
  bool fits_required(const object_rules& rules, const json_object& object);
  bool fits_dependencies(const object_rules& rules, const json_value& value);
  bool fits_combinations(const combinations& rules, const json_value& value);
  bool fits_condition(const combinations& rules, const json_value& value);
  bool fits_unevaluated(const schema_node& schema, const json_value& value);

  void evaluate(const schema_node& schema, const json_value& value, evaluation& covered);
  void evaluate_combinations(const combinations& rules, const json_value& value, evaluation& covered);
  void evaluate_members(const object_rules& rules, const json_value& value, evaluation& covered);
  void evaluate_items(const array_rules& rules, const json_array& items, evaluation& covered);

  bool fits_range(const count_range& range, std::size_t count, std::string_view unit);
  // `reason()` is asked for only if somebody will read it: where schemas are tried, most don't fit.
  template <class Reason>
  bool refuse(const Reason& reason) {
    if (trials_ == 0 && failure_.empty()) note_failure(reason());
    return false;
  }
  void note_failure(const std::string& reason);

  std::unordered_map<question, bool, question_hash> answers_;  // true, too, while it is being found
  const place* place_ = nullptr;                               // null: the whole value
  std::string failure_;
  std::string failed_field_;
  int trials_ = 0;  // within schemas that needn't fit
  int depth_ = 0;
  std::size_t steps_left_;
  bool is_exhausted_ = false;  // no answer since counts
};

}  // namespace jackdaw::schema::json_schema
