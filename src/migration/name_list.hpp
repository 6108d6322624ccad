// A bounded list of names for messages.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string>
#include <vector>

namespace jackdaw::migration {

// "a, b and 3 more"
inline std::string list_names(const std::vector<std::string>& names, std::size_t listed_max) {
  std::string text;
  for (std::size_t i = 0; i < std::min(names.size(), listed_max); ++i) text += (i == 0 ? "" : ", ") + names[i];
  if (names.size() > listed_max) text += " and " + std::to_string(names.size() - listed_max) + " more";
  return text;
}

}  // namespace jackdaw::migration
