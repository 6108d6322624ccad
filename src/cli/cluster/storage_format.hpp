// What `jackdaw storage format` does to the data directories of one node, with the rules of Kafka's tool (KIP-853).
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/base/random.hpp"
#include "jackdaw/log/disk.hpp"
#include "jackdaw/log/log_directory.hpp"
#include "kit/failure.hpp"

namespace jackdaw::cli {

struct storage_wish {
  std::string cluster_id;  // never empty
  bool standalone = false;
  bool no_initial_controllers = false;
  std::string initial_controllers{};  // ID@HOST:PORT:DIRECTORY-ID, several with commas; empty: not given
  bool ignore_formatted = false;
  std::vector<std::string> users{};  // SCRAM-SHA-256=[name=alice,password=secret]: who logs in from the start
  std::string release{};             // that the lines name, as those of Kafka's tool do; empty: none
};

// The directories of log.dirs, and the directory of the metadata log.
std::vector<std::string> directories_of_node(const broker_config& config);
// Nothing: the directory isn't formatted.
std::optional<log::meta_properties> meta_properties_in(log::disk& disk, const std::string& directory);
// Its listeners for controllers as other nodes reach them: advertised.listeners counts before listeners.
std::vector<listener_config> advertised_for_controllers(const broker_config& config);

// One line for each directory that it formatted, or one that says that there was nothing to do. Nothing has changed
// after a failure, unless it is the disk's.
std::vector<std::string> format_storage(log::disk& disk, const broker_config& config, const storage_wish& wish,
                                        random_source& random);

}  // namespace jackdaw::cli
