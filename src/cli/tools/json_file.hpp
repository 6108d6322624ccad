// The JSON files of the kafka-* tools.
#pragma once

#include <fmt/format.h>

#include "jackdaw/admin/json_input.hpp"
#include "kit/text_input.hpp"

namespace jackdaw::cli {

// Warns if the tool will ignore an object, because a misplaced bracket would otherwise drop entries silently.
inline std::string read_json_file(const std::string& path) {
  auto text = read_text(path);
  const auto strict = parse_first_json_value(text, second_json_object::reject);
  if (!strict && parse_first_json_value(text))
    fmt::print(stderr, "Warning: ignoring the text after the first JSON value in {}: {}\n", path,
               strict.error().detail);
  return text;
}

}  // namespace jackdaw::cli
