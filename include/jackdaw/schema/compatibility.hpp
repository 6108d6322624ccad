// The seven compatibility levels: which versions of a subject a new one is held against, and in which direction.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/schema/schema.hpp"

namespace jackdaw::schema {

enum class compatibility : std::uint8_t {
  none,
  backward,  // the new schema reads what the last version wrote
  backward_transitive,
  forward,  // the last version reads what the new schema writes
  forward_transitive,
  full,
  full_transitive,
};
std::string_view name_of(compatibility level) noexcept;  // "BACKWARD_TRANSITIVE"
std::optional<compatibility> compatibility_named(std::string_view name) noexcept;

// Under `lenient` a JSON schema may gain optional properties and lose properties, whatever either schema says about
// properties that it doesn't name. The other types know no difference.
enum class compatibility_policy : bool { strict, lenient };

struct earlier_version {
  std::int32_t version = 0;
  schema_ptr schema;
};

struct verdict {
  bool is_compatible = true;
  std::vector<std::string> messages;  // Confluent's, as `verbose=true` shows them
};

// `history`: the versions that count, oldest first.
verdict check(const parsed_schema& candidate, std::span<const earlier_version> history, compatibility level,
              compatibility_policy policy = compatibility_policy::strict);

}  // namespace jackdaw::schema
