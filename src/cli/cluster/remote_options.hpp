// The options with which `jackdaw storage` subcommands select a remote store.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/tier/object_store.hpp"
#include "kit/command_line.hpp"

namespace jackdaw::cli {

// Credentials have no options, because other users can see a command line.
struct remote_options {
  std::string config;  // the node's server.properties; optional
  std::string url;
  std::string endpoint;
  std::string region;
};

// Declares -c/--config, --endpoint, --region, and the URL under `url_name`, such as "--from".
void add_remote_options(command verb, remote_options& options, std::string_view url_name);

// The node's settings from the file and the environment, overridden by the options. Throws `failure` without a URL.
broker_config remote_settings(const remote_options& options);
// Does not contact the store. Throws `failure` for invalid settings.
std::shared_ptr<tier::object_store> open_remote_store(const broker_config& settings);

}  // namespace jackdaw::cli
