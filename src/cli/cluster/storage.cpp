// jackdaw storage format|info|random-uuid
#include <unistd.h>

#include "jackdaw/admin/seeded_random.hpp"
#include "jackdaw/base/environment_variables.hpp"
#include "jackdaw/disk/posix_disk.hpp"
#include "jackdaw/disk/whole_file.hpp"
#include "jackdaw/log/log_directory.hpp"
#include "storage.hpp"
#include "storage_check.hpp"
#include "storage_deletions.hpp"
#include "storage_format.hpp"
#include "storage_restore.hpp"

namespace jackdaw::cli {
namespace {

struct storage_format_options : storage_wish {
  std::string config;
};

struct storage_info_options {
  std::string config;
};

struct random_uuid_options {};

void format(context& ctx, const storage_format_options& o) {
  const auto config = settings_of_node(o.config);
  auto random = seeded_random();
  storage_wish wish = static_cast<const storage_wish&>(o);
  if (wish.cluster_id.empty()) wish.cluster_id = config.cluster_id;
  const bool is_new = wish.cluster_id.empty();
  if (is_new && !wish.standalone)
    throw usage(
        "--cluster-id is required and must be the same on all nodes; generate one with: jackdaw storage random-uuid");
  if (is_new) wish.cluster_id = to_string(random_uuid(random));
  disk::posix_disk disk;
  const auto lines = format_storage(disk, config, wish, random);
  for (const auto& line : lines) context::print(line + '\n');
  if (is_new)
    ctx.note("Generated cluster ID " + wish.cluster_id + ": use it to format the other nodes of this cluster");
}

void info(context& ctx, const storage_info_options& o) {
  const auto config = settings_of_node(o.config);
  disk::posix_disk disk;
  table rows({{"directory"}, {"cluster_id"}, {"node"}, {"directory_id"}});
  bool is_all = true;
  for (const auto& directory : directories_of_node(config)) {
    const auto read = attempt([&] { return meta_properties_in(disk, directory); });
    const auto meta = read ? *read : std::nullopt;
    is_all = is_all && meta;
    if (meta) {
      rows.add({directory, meta->cluster_id, std::int64_t{meta->node.value()}, to_string(meta->directory_id)});
    } else {
      rows.add({directory, cell(), cell(), cell()});
    }
  }
  ctx.print(rows);
  if (!is_all)
    throw failure{exit_status::failed,
                  "not all directories are formatted; jackdawd formats empty directories at startup"};
}

void print_random_uuid(context&, const random_uuid_options&) {
  auto random = seeded_random();
  context::print(to_string(random_uuid(random)) + '\n');
}

}  // namespace

config_input node_config_input(const std::string& file, std::vector<std::string> overrides) {
  config_input input;
  input.overrides = std::move(overrides);
  input.environment = environment_variables(environ);
  input.read_file = disk::whole_file;
  if (!file.empty()) {
    auto text = disk::whole_file(file);
    if (!text) throw failure{exit_status::not_found, text.error().detail};
    input.file_name = file;
    input.file_text = std::move(*text);
  }
  return input;
}

loaded_config load_node_settings(const config_input& input) {
  auto loaded = load_broker_config(input);
  if (!loaded) throw failure{exit_status::failed, loaded.error().detail};
  return std::move(*loaded);
}

broker_config settings_of_node(const std::string& file) {
  return load_node_settings(node_config_input(file, {})).config;
}

void add_storage(command app, context& ctx) {
  const command noun =
      add_noun(app, "storage", "Format, inspect and migrate log directories, and check or restore from tiered storage");
  add_verb<storage_format_options>(
      noun, ctx, "format", "Format log directories with a cluster ID and the initial voters",
      [](command verb, storage_format_options& o) {
        verb.add_option("-c,--config", o.config, "The node's server.properties").existing_file();
        verb.add_option("-t,--cluster-id", o.cluster_id, "Cluster ID (generated if omitted with --standalone)");
        verb.add_flag("-s,--standalone", o.standalone, "Bootstrap a quorum with this controller as its only voter");
        verb.add_option("-I,--initial-controllers", o.initial_controllers,
                        "Initial voters of a new cluster, identical on each: ID@HOST:PORT:DIRECTORY-ID,...");
        verb.add_flag("-N,--no-initial-controllers", o.no_initial_controllers, "Join an existing quorum");
        verb.add_option("-S,--add-scram", o.users,
                        "Initial SCRAM credential (repeatable): SCRAM-SHA-256=[name=alice,password=secret]")
            .repeatable();
        verb.add_flag("-g,--ignore-formatted", o.ignore_formatted, "Skip directories that are already formatted");
        verb.footer(
            "jackdawd formats empty directories automatically. Use this command to bootstrap or extend a dynamic\n"
            "quorum (one without controller.quorum.voters), or when nodes authenticate to each other with SCRAM.");
      },
      format);
  add_verb<storage_info_options>(
      noun, ctx, "info", "Show the IDs stored in the log directories",
      [](command verb, storage_info_options& o) {
        verb.add_option("-c,--config", o.config, "The node's server.properties").existing_file();
      },
      info);
  add_verb<random_uuid_options>(
      noun, ctx, "random-uuid", "Generate a cluster ID or directory ID", [](command, random_uuid_options&) {},
      print_random_uuid);
  add_storage_check_remote(noun, ctx);
  add_storage_restore(noun, ctx);
  add_storage_deletions(noun, ctx);
  add_storage_migration(noun, ctx);
}

}  // namespace jackdaw::cli
