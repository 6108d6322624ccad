// Converts the JSON that other commands print for a record to the members of an exported row. Pure.
#pragma once

#include "file_syntax.hpp"

namespace jackdaw::admin {

// The names and the JSON values of an object's members, in order.
using json_members = std::vector<std::pair<std::string, std::string>>;

// Whether the text starts like a row of `kcat -J`. kcat copies binary data into JSON strings, so its rows have no
// encoding.
bool starts_like_kcat_row(std::string_view text) noexcept;

// `json` is a minified object: a row of an export, of a person, of `jackdaw consume`, `record search`, `record show`
// or `record import --dry-run`, of the console's API or of kcat. Throws the failure of invalid_import if a printed row
// does not determine the record's bytes.
json_members exported_members_of(std::int64_t line, std::string_view json);

}  // namespace jackdaw::admin
