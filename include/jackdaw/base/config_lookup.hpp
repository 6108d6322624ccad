// The one way to read a setting by its name. A read searches and parses: hot paths use the fields of `broker_config`,
// `dynamic_config` and `topic_config` instead.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/config.hpp"
#include "jackdaw/base/config_broker.hpp"

namespace jackdaw {

// For names that the program itself writes; find_key() is for names from outside.
inline const config_key& key_named(config_scope scope, std::string_view name) {
  const config_key* key = find_key(scope, name);
  JD_ASSERT(key != nullptr, name);
  return *key;
}

// The effective value: of the resource, else of this broker, of all brokers, of the file, else the default.
// `T` is bool, std::int32_t, std::int64_t, double, std::string or config_list, and must hold every value of the row's
// type. A null text or list is empty.
template <class T>
T setting(config_scope scope, std::string_view name, const config_layers& layers) {
  const config_key& key = key_named(scope, name);
  const config_value value = effective_parsed(scope, key, layers);
  if constexpr (std::is_same_v<T, bool>) {
    return value.boolean();
  } else if constexpr (std::is_same_v<T, std::int32_t>) {
    JD_ASSERT(key.type != config_type::int64, name);
    return static_cast<std::int32_t>(value.integer());
  } else if constexpr (std::is_same_v<T, std::int64_t>) {
    return value.integer();
  } else if constexpr (std::is_same_v<T, double>) {
    return value.real();
  } else if constexpr (std::is_same_v<T, std::string>) {
    return value.is_null() ? T() : value.text();
  } else {
    static_assert(std::is_same_v<T, config_list>);
    return value.is_null() ? T() : value.list();
  }
}

// Nothing in place of the default: no layer sets the key.
template <class T>
std::optional<T> setting_if_set(config_scope scope, std::string_view name, const config_layers& layers) {
  if (effective(scope, key_named(scope, name), layers).source == config_source::default_config) return std::nullopt;
  return setting<T>(scope, name, layers);
}

// A broker setting as the node was started with it.
template <class T>
T setting(const broker_config& config, std::string_view name) {
  return setting<T>(config_scope::broker, name, {.static_broker = &config.settings});
}

}  // namespace jackdaw
