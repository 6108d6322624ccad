// Converts a Kafka client properties file into link settings. The broker gets the content of key stores, never a path.
#pragma once

#include <string>
#include <vector>

#include "jackdaw/link/settings.hpp"
#include "kit/login_settings.hpp"

namespace jackdaw::cli {

struct link_changes {
  std::vector<link::setting_change> settings;
  std::vector<std::string> warnings;

  // An empty value is left out.
  void set(std::string_view key, std::string value);
  bool has(std::string_view key) const;
};

// Both throw usage failures, which never quote a secret.
link_changes source_connection_settings(const std::string& bootstrap, const client_settings& properties);
link_changes source_registry_settings(const std::string& url, const client_settings& properties);

}  // namespace jackdaw::cli
