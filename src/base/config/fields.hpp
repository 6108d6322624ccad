// Rows that name a field: `&topic_config::segment_ms` in place of a type gives the key the field's type, and the field
// the key's value.
#pragma once

#include <type_traits>
#include <variant>

#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/base/config_topic.hpp"

namespace jackdaw {

// An optional field is empty unless its key is set.
template <class Config>
using field_of = std::variant<bool Config::*, std::int32_t Config::*, std::optional<std::int32_t> Config::*,
                              std::int64_t Config::*, double Config::*, std::string Config::*, config_list Config::*>;
// By the index of field_of.
inline constexpr config_type field_types[] = {config_type::boolean, config_type::int32,   config_type::int32,
                                              config_type::int64,   config_type::float64, config_type::string,
                                              config_type::list};

// Every config_key of the tables is one. `columns` are the members of config_key after `type`.
struct key_row : config_key {
  template <class... Columns>
  constexpr key_row(std::string_view key_name, config_type key_type, Columns... columns)
      : config_key{key_name, key_type, columns...} {}
  template <class T, class Config, class... Columns>
  constexpr key_row(std::string_view key_name, T Config::*member, Columns... columns)
      : config_key{key_name, field_types[field_of<Config>(member).index()], columns...},
        field(field_of<Config>(member)) {}

  std::variant<std::monostate, field_of<broker_config>, field_of<dynamic_config>, field_of<cleaner_config>,
               field_of<remote_storage_config>, field_of<remote_dynamic_config>, field_of<topic_config>>
      field{};
};

// Gives each field of `to` that a row names its effective value.
template <class Config>
void fill_fields(Config& to, config_scope scope, const config_layers& layers) {
  for (const config_key* key : keys_of(scope)) {
    const auto* field = std::get_if<field_of<Config>>(&static_cast<const key_row*>(key)->field);
    if (field == nullptr) continue;
    // The static settings are filled only once, the other structs after each change.
    constexpr bool is_filled_once =
        std::is_same_v<Config, broker_config> || std::is_same_v<Config, remote_storage_config>;
    JD_ASSERT(is_filled_once == (key->update == config_update::read_only), key->name);
    const auto fill = [&]<class T>(T Config::*member) {
      if constexpr (std::is_same_v<T, std::optional<std::int32_t>>) {
        to.*member = setting_if_set<std::int32_t>(scope, key->name, layers);
      } else {
        to.*member = setting<T>(scope, key->name, layers);
      }
    };
    std::visit(fill, *field);
  }
}

}  // namespace jackdaw
