#include "jackdaw/admin/arguments.hpp"

namespace jackdaw::admin {

result<std::pair<std::string, std::string>> parse_setting(std::string_view text) {
  auto setting = parse_pair(text);
  if (!setting) return setting;
  auto& [key, value] = *setting;
  // A bare number is in the key's own unit, while parse_duration_ms would take it for seconds.
  if (value.find_first_not_of("0123456789") == std::string::npos) return setting;
  if (key.ends_with(".ms")) {
    if (const auto ms = parse_duration_ms(value)) value = std::to_string(*ms);
  } else if ((key + '.').find(".bytes.") != std::string::npos) {
    if (const auto bytes = parse_bytes(value)) value = std::to_string(*bytes);
  }
  return setting;
}

}  // namespace jackdaw::admin
