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
#include "sources.hpp"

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

// Applies .properties escapes to settings, because the Kafka images write the variables to such a file.
result<variable_list> unescape_variables(variable_list environment, std::vector<std::string>& warnings);
// The settings in the environment with aliases resolved, from lowest to highest precedence.
std::vector<config_setting> image_settings(const variable_list& environment);
bool creates_scram_users(const variable_list& environment, bool has_bitnami_file);

inline constexpr const char* apache_config_file = "/mnt/shared/config/server.properties";

// Both in search order.
std::vector<std::string> bitnami_config_directories(const variable_list& environment);
std::vector<std::string> bitnami_config_files(const variable_list& environment);
// Fails if KAFKA_CONF_FILE is missing, because the node would start without its authentication and ACLs.
result<void> check_named_file(const variable_list& environment, read_file_function read_file);
void warn_of_unread_files(given_settings& given, read_file_function read_file);
// After read_listeners: reports the variables that Bitnami's file replaces.
void check_ignored_variables(settings& to, const broker_config& config, const given_settings& given);

// Rejects a new log directory if an overridden setting, an unresolved reference or a default location has the data.
// Also applies outside a container.
void check_unused_directories(settings& to, const config_input& input, const given_settings& given,
                              const broker_config& config);
// Fails the first startup of existing data in the image if precedence or escapes may have changed a setting.
void check_first_image_start(settings& to, const config_input& input, const given_settings& given,
                             const broker_config& config);

// Before read_listeners: what the images' own server.properties say of listeners.
void default_image_listeners(settings& to, const variable_list& environment, read_file_function read_file);
// After read_listeners: keys, certificates and logins that no setting names.
void add_image_security(settings& to, const broker_config& config, const variable_list& environment,
                        read_file_function read_file);
// Where no setting names a data directory: the one that has data, or that is in a volume of the user's.
void default_image_directory(settings& to, const variable_list& environment, read_file_function read_file);
std::vector<std::string_view> default_directories_with_data(read_file_function read_file);
// The image starts in /, which is not writable. Relative log directories are resolved against /var/lib/kafka instead,
// which was the working directory in version 0.1.0.
void resolve_relative_directories(settings& to, read_file_function read_file);
// Rejects a new log directory outside the mounted data volume, and warns of an existing one.
void check_data_outside_volumes(settings& to, const broker_config& config, read_file_function read_file);

}  // namespace jackdaw::config_loader
