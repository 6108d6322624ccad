// Deletion protection: which admin operations a protected topic rejects.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "jackdaw/base/config.hpp"

namespace jackdaw {

inline constexpr std::string_view topic_protection_key = "jackdaw.deletion.protection";
inline constexpr std::string_view default_protection_key = "jackdaw.log.deletion.protection";

enum class topic_operation : std::uint8_t { delete_topic, delete_records, change_configs };

struct protection_violation {
  std::string_view config;  // for change_configs: the first topic config whose new value discards records
  std::string message;      // explains how to lift the protection
};

// Empty if the operation is allowed. Only `before` determines whether the topic is protected, so a request cannot both
// lift the protection and discard records. Only change_configs reads `after`.
std::optional<protection_violation> find_protection_violation(std::string_view topic, topic_operation operation,
                                                              const config_layers& before,
                                                              const config_layers& after = {});

}  // namespace jackdaw
