// The names of a Protobuf schema's fields, which need none of its references.
#pragma once

#include <set>
#include <string>
#include <string_view>

#include "jackdaw/base/result.hpp"

namespace jackdaw::schema {

// Of all messages that `text` declares, nested messages too.
result<std::set<std::string>> protobuf_field_names(std::string_view text);

}  // namespace jackdaw::schema
