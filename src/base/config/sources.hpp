// Where a server's settings come from: a file, variables and overrides, with the values that config.providers look up.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/config_broker.hpp"

namespace jackdaw::config_loader {

inline constexpr std::string_view override_origin = "--override";

struct given_settings {
  std::vector<config_setting> settings;  // of one key the last counts
  std::vector<std::string> problems;     // a sentence for each setting that is left out
  std::vector<std::string> warnings;
  std::string file_name;
  std::vector<std::string> file_texts;
  bool file_overrides_variables = false;  // the file is in one of Bitnami's locations
  bool file_replaces_variables = false;   // and it is a complete configuration
  std::vector<config_setting> ignored_variables;
  bool has_file_or_variables = false;  // a client application's variables do not count
  bool is_in_container = false;
  std::vector<std::pair<std::string, std::string>> environment;  // in a container with the values of NAME_FILE
};

// An error: the file can't be read, or isn't one of properties.
result<given_settings> read_sources(const config_input& input);

}  // namespace jackdaw::config_loader
