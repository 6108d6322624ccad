// Texts of schemas, as people write and read them.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/schema/schema.hpp"

namespace jackdaw::admin {

// JSON with a field on each line, so that versions can be held against each other; other texts as they are. What it
// says stays the same.
std::string laid_out(std::string_view schema);

// Of a file with a schema: by its name, else by what it says. JSON that could be either is Avro.
schema::schema_type guess_type(std::string_view path, std::string_view text);

// What is different, as `diff -u` shows it; empty: nothing is. Both end with a line end, or neither does.
// Time and memory grow with the number of line comparisons. At `comparisons_max`, all lines are reported as changed.
std::string differences(std::string_view from, std::string_view to, const std::string& name_from,
                        const std::string& name_to, std::size_t comparisons_max = SIZE_MAX);

// What a registry says when a schema doesn't fit an earlier one.
struct incompatibility {
  std::int32_t version = 0;  // the one that it doesn't fit; 0: the registry doesn't tell
  std::string level;         // "BACKWARD"; empty: likewise
  std::vector<std::string> reasons;
};
// `messages` are those of `verbose=true`; `text` is the schema that was checked, which tells fields' names.
incompatibility read_messages(const std::vector<std::string>& messages, std::string_view text);

// What a compatibility level asks for, in words.
std::string_view meaning_of(std::string_view level) noexcept;

}  // namespace jackdaw::admin
