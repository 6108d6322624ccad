// The settings that the start scripts of Apache's, Confluent's and Bitnami's images make of variables, files and
// mounts. The loader makes them, and no script, so that server and tools agree on them and no password is written to a
// file.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "loader.hpp"

namespace jackdaw::config_loader {

using variable_list = std::vector<std::pair<std::string, std::string>>;

// Empty: the variable isn't set.
std::string variable_value(const variable_list& environment, std::string_view name);
// Whether a variable is for the start scripts, and so no setting.
bool is_script_variable(std::string_view name);
// The text of a file with a password, without the line ends behind it.
result<std::string> secret_in_file(const std::string& path, read_file_function read_file);
// The environment with NAME in place of each NAME_FILE, which has the path of NAME's value.
result<variable_list> with_file_variables(const variable_list& environment, read_file_function read_file);

// Before read_listeners: what the images' own server.properties say of listeners.
void default_image_listeners(settings& to, const variable_list& environment, read_file_function read_file);
// After read_listeners: keys, certificates and logins that no setting names.
void add_image_security(settings& to, const broker_config& config, const variable_list& environment,
                        read_file_function read_file);
// Where no setting names a data directory: the one that has data, or that is in a volume of the user's.
void default_image_directory(settings& to, const variable_list& environment, read_file_function read_file);
void warn_of_data_outside_volumes(settings& to, const broker_config& config, read_file_function read_file);

}  // namespace jackdaw::config_loader
