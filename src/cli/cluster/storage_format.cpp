#include "storage_format.hpp"

#include <algorithm>
#include <boost/algorithm/string/case_conv.hpp>
#include <boost/algorithm/string/trim.hpp>

#include <unistd.h>
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/base/advertised_controller.hpp"
#include "jackdaw/base/environment_variables.hpp"
#include "jackdaw/base/image_variables.hpp"
#include "jackdaw/base/initial_controllers.hpp"
#include "jackdaw/disk/secret_files.hpp"
#include "jackdaw/log/kafka_directories.hpp"
#include "jackdaw/net/client_options.hpp"
#include "jackdaw/net/host_name.hpp"
#include "jackdaw/security/first_users.hpp"

namespace jackdaw::cli {
namespace {

failure refuse(std::string why) { return {exit_status::failed, std::move(why)}; }

// Kafka's rules, in its order and words.
// `is_begun`: the node has a metadata log, which names the voters.
void check_kind(const broker_config& config, const storage_wish& wish, bool is_begun) {
  const bool names_voters = wish.standalone || !wish.initial_controllers.empty();
  const int kinds =
      (wish.standalone ? 1 : 0) + (wish.no_initial_controllers ? 1 : 0) + (wish.initial_controllers.empty() ? 0 : 1);
  if (kinds > 1) throw usage("--standalone, --initial-controllers and --no-initial-controllers are mutually exclusive");
  if (wish.standalone && !config.is_controller) throw refuse("You can only use --standalone on a controller.");
  if (names_voters && !config.controller_quorum_voters.empty()) {
    throw refuse(
        "You cannot specify controller.quorum.voters and format the node with --initial-controllers or --standalone. "
        "If you want to use dynamic quorum, please remove controller.quorum.voters and specify "
        "controller.quorum.bootstrap.servers instead.");
  }
  if (kinds == 0 && !is_begun && config.is_controller && config.controller_quorum_voters.empty()) {
    throw refuse(
        "Because controller.quorum.voters is not set on this controller, you must specify one of the following: "
        "--standalone, --initial-controllers, or --no-initial-controllers.");
  }
}

// The directories that aren't formatted yet.
std::vector<std::string> unformatted(log::disk& disk, const broker_config& config, const storage_wish& wish) {
  std::vector<std::string> out;
  std::optional<std::string> formatted;
  for (const auto& directory : directories_of_node(config)) {
    // A disk that fails doesn't keep others from being replaced.
    const auto bytes = log::read_whole(disk, directory + "/meta.properties", 1 << 20);
    if (wish.ignore_formatted && !bytes && bytes.error().code == errc::io) continue;
    const auto meta = meta_properties_in(disk, directory);
    if (!meta) {
      out.push_back(directory);
      continue;
    }
    if (meta->cluster_id != wish.cluster_id) {
      throw refuse("Invalid cluster.id in: " + directory + "/meta.properties. Expected " + wish.cluster_id +
                   ", but read " + meta->cluster_id);
    }
    if (!formatted) formatted = directory;
  }
  if (formatted && !wish.ignore_formatted) {
    throw failure{exit_status::already_exists,
                  "Log directory " + *formatted +
                      " is already formatted. Use --ignore-formatted to ignore this directory and format the others."};
  }
  return out;
}

// Users delete Kafka's meta.properties after a cluster ID mismatch. Only the partitions then identify the directory.
void reject_unknown_partitions(log::disk& disk, const std::string& directory) {
  const auto entries = disk.list(directory);
  if (!entries) return;
  for (const auto& entry : *entries) {
    if (!entry.is_directory || !log::parse_directory_name(entry.name)) continue;
    throw refuse("Missing meta.properties: " + directory + " contains partition " + entry.name +
                 ". No files were changed. Restore the file, or set log.dirs to an empty directory");
  }
}

// Where other controllers reach this one.
endpoint_config own_endpoint(const broker_config& config) {
  if (auto address = advertised_controller(config)) return std::move(*address);
  const auto& listeners = config.controller_listeners.empty() ? config.listeners : config.controller_listeners;
  if (listeners.empty() || listeners.front().port == 0)
    throw refuse(
        "--standalone requires a controller listener with a port: set listeners and controller.listener.names");
  const auto& l = listeners.front();
  return endpoint_config{l.host.empty() ? net::canonical_host_name() : l.host, l.port};
}

// With whom the node begins, and the id of its metadata directory.
struct beginning {
  std::optional<std::vector<initial_controller>> controllers;  // nothing: its settings say it
  uuid directory;
};

beginning beginning_of(const broker_config& config, const storage_wish& wish, random_source& random) {
  beginning b{std::nullopt, random_uuid(random)};
  if (wish.standalone) {
    auto at = own_endpoint(config);
    b.controllers = {{config.node_id, std::move(at), b.directory}};
  } else if (!wish.initial_controllers.empty()) {
    auto named = parse_initial_controllers(wish.initial_controllers);
    if (!named) throw usage("--initial-controllers: " + named.error().detail);
    for (const auto& c : *named)
      if (c.id == config.node_id) b.directory = c.directory;
    b.controllers = std::move(*named);
  } else if (config.is_controller && config.controller_quorum_voters.empty()) {
    b.controllers.emplace();
  }
  return b;
}

std::string line_for(const broker_config& config, const beginning& b, const std::string& directory) {
  const char* what = "data directory ";
  if (directory == config.metadata_log_dir) {
    const auto is_self = [&config](const initial_controller& c) { return c.id == config.node_id; };
    const bool is_dynamic = b.controllers && !b.controllers->empty();
    const bool votes = is_dynamic && std::any_of(b.controllers->begin(), b.controllers->end(), is_self);
    what = votes        ? "dynamic metadata voter directory "
           : is_dynamic ? "dynamic metadata directory "
                        : "metadata directory ";
  }
  return "Formatting " + (what + directory);
}

std::vector<security::first_user> users_of(const storage_wish& wish, random_source& random) {
  std::vector<security::first_user> users;
  for (const auto& text : wish.users) {
    auto user = security::parse_first_user(text, to_string(random_uuid(random)));
    if (!user) throw usage("--add-scram: " + user.error().detail);
    users.push_back(std::move(*user));
  }
  return users;
}

// Before the directory counts as formatted.
void write_beginning(log::disk& disk, const std::string& directory, std::string_view file, bytes_view bytes) {
  if (auto made = disk.create_directories(directory); !made) throw refuse(made.error().detail);
  if (auto written = log::replace_file(disk, directory + std::string(file), bytes, true); !written)
    throw refuse(written.error().detail);
  if (const auto path = directory + std::string(file); jackdaw::disk::holds_secrets(path)) {
    if (auto given = jackdaw::disk::give_to_directory_owner(path); !given) throw refuse(given.error().detail);
  }
}

}  // namespace

std::vector<std::string> directories_of_node(const broker_config& config) {
  auto all = config.log_dirs;
  if (std::find(all.begin(), all.end(), config.metadata_log_dir) == all.end()) all.push_back(config.metadata_log_dir);
  return all;
}

std::optional<log::meta_properties> meta_properties_in(log::disk& disk, const std::string& directory) {
  const std::string path = directory + "/meta.properties";
  const auto bytes = log::read_whole(disk, path, 1 << 20);
  if (!bytes && bytes.error().code == errc::not_found) return std::optional<log::meta_properties>{};
  if (!bytes) throw refuse(bytes.error().detail);
  auto meta = log::meta_properties::decode(as_text(*bytes));
  if (!meta) throw refuse(path + ": " + meta.error().detail);
  return std::optional(std::move(*meta));
}

std::vector<listener_config> advertised_for_controllers(const broker_config& config) {
  auto all = config.controller_listeners;
  const auto advertised = config.settings.find("advertised.listeners");
  for (const auto& text : split_list(advertised == config.settings.end() ? "" : advertised->second)) {
    const auto scheme = text.find("://");
    const auto named =
        std::ranges::find(all, boost::to_upper_copy(boost::trim_copy(text.substr(0, scheme))), &listener_config::name);
    if (named == all.end() || scheme == std::string::npos) continue;
    if (const auto at = net::parse_endpoints(text.substr(scheme + 3)); at && at->size() == 1) {
      named->host = at->front().host;
      named->port = at->front().port;
    }
  }
  for (auto& l : all) {
    if (l.host.empty()) l.host = net::canonical_host_name();
  }
  return all;
}

std::vector<std::string> format_storage(log::disk& disk, const broker_config& config, const storage_wish& wish,
                                        random_source& random) {
  const auto all = directories_of_node(config);
  if (const auto usable = log::refuse_kafka_directories(disk, all); !usable) throw refuse(usable.error().detail);
  if (const auto ok = check_command_variables(environment_variables(environ)); !ok) throw refuse(ok.error().detail);
  const bool is_begun = std::any_of(all.begin(), all.end(), [&disk](const auto& directory) {
    return disk.exists(directory + "/__cluster_metadata-0");
  });
  check_kind(config, wish, is_begun);
  const auto begins = beginning_of(config, wish, random);
  const auto users = users_of(wish, random);
  auto left = unformatted(disk, config, wish);
  for (const auto& directory : left) {
    if (!is_begun || !wish.ignore_formatted) reject_unknown_partitions(disk, directory);
  }
  std::vector<std::string> lines;
  for (const auto& directory : left) {
    const bool has_metadata = !is_begun && directory == config.metadata_log_dir;
    if (has_metadata && begins.controllers) {
      const std::string text = encode_initial_controllers(*begins.controllers);
      write_beginning(disk, directory, initial_controllers_file, as_bytes(text));
    }
    if (has_metadata && !users.empty()) {
      const auto bytes = security::encode_first_users(users);
      write_beginning(disk, directory, security::first_users_file, bytes);
    }
    const log::meta_properties meta{wish.cluster_id, config.node_id,
                                    has_metadata ? begins.directory : random_uuid(random)};
    const auto opened = log::log_directory::open(disk, directory, meta, uuid{});
    if (!opened) throw refuse(opened.error().detail);
    lines.push_back(line_for(config, begins, directory) +
                    (wish.release.empty() ? "" : " with metadata.version " + wish.release) + '.');
  }
  if (lines.empty()) lines.emplace_back("All of the log directories are already formatted.");
  return lines;
}

}  // namespace jackdaw::cli
