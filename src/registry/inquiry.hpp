// A call on its way through the interface: which part of the path is what, whose context is meant, and what the answer
// may be made from.
#pragma once

#include <boost/json/value.hpp>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/registry/rest_interface.hpp"
#include "refusal.hpp"
#include "subject_name.hpp"

namespace jackdaw::registry {

struct inquiry {
  const registry_table& table;
  parsed_schemas& parsed;
  const interface_options& options;
  const rest_call& call;
  timestamp_ms now;
  std::optional<std::string> context_prefix;  // of /contexts/NAME/…: ":.sales:", or empty for the default context
  std::vector<std::string_view> names;        // those in the path: subject, version, id; they live in `call`
  const right_check& may;                     // empty: everything

  bool is_allowed(needed_right right, std::string_view subject) const {
    return right == needed_right::none || !may || may(right, topic_of(subject));
  }

  // See mirror_parameter.
  bool is_mirroring() const noexcept;

  // ---- the first name as a subject

  // A subject that another one is an alias of.
  subject_name subject() const;
  // The very one that is named: what is configured for it. Without a name the context is meant, or everybody.
  subject_name scope() const;

  // ---- the query; what isn't there is nothing, false, or a listing's default

  std::optional<std::string_view> text(std::string_view name) const noexcept;
  bool is_set(std::string_view name) const noexcept;  // "true", in any case
  std::int64_t number(std::string_view name, std::int64_t otherwise) const noexcept;

  subject_name with_alias(std::string_view name) const;
};

// The part of a listing that `offset` and `limit` ask for.
struct page {
  std::size_t first = 0;
  std::size_t end = 0;  // of `size` entries
};
page page_of(const inquiry& q, std::size_t size, std::size_t limit_max);

using handler = refusable<rest_decision> (*)(const inquiry&);

rest_decision answer_json(const boost::json::value& value);

}  // namespace jackdaw::registry
