// The settings of a topic or broker with their defaults, and previews of changes to them.
#pragma once

#include "jackdaw/admin/configs.hpp"

namespace jackdaw::admin {

struct setting {
  std::string name;
  std::optional<std::string> value;  // null if it is sensitive
  config_source source = config_source::unknown;
  std::optional<std::string> inherited = {};  // the value after a reset, if it is known
  bool is_override = false;
  bool is_sensitive = false;
  bool is_read_only = false;
  std::string help = {};
  const config_key* key = nullptr;  // null: this version does not know it
};

// Sorted by name.
std::vector<setting> read_settings(net::client& client, const resource& of);

// An empty value is unset or unknown.
struct setting_change {
  std::string name;
  std::optional<std::string> before;
  std::optional<std::string> after;
};

struct settings_plan {
  std::vector<setting_change> changes;
  std::vector<std::string> warnings;
};

// Validates the changes without applying them.
settings_plan plan_settings(net::client& client, const resource& of, const std::vector<config_change>& changes);

// The plan's warnings. If the current values cannot be read, as without the DescribeConfigs permission, it assumes the
// worst of them.
std::vector<std::string> data_loss_warnings(net::client& client, const resource& of,
                                            const std::vector<config_change>& changes);

// How the change can lose records, or an empty string. Assumes the worst of an unknown value.
std::string data_loss_warning(const setting_change& change);

}  // namespace jackdaw::admin
