// jackdaw storage import-kafka|export-kafka|remove-migration-backup
#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <cstring>

#include "jackdaw/broker/offline_metadata.hpp"
#include "jackdaw/disk/owner_scope.hpp"
#include "jackdaw/disk/posix_disk.hpp"
#include "jackdaw/disk/whole_file.hpp"
#include "jackdaw/migration/export.hpp"
#include "jackdaw/migration/import.hpp"
#include "jackdaw/migration/metadata_export.hpp"
#include "jackdaw/migration/settings_check.hpp"
#include "jackdaw/migration/switch_journal.hpp"
#include "migration_preflight.hpp"
#include "migration_report.hpp"
#include "storage.hpp"

namespace jackdaw::cli {
namespace {

struct migration_options {
  std::string config;
  std::vector<std::string> overrides;
  bool execute = false;
};

struct import_kafka_options : migration_options {
  bool settings_only = false;
  bool discard = false;
};

struct export_kafka_options : migration_options {
  std::string metadata;
  std::string metadata_checksum;
  std::string save_metadata;
  std::string release_version;
  bool undo = false;
  bool allow_unclean_shutdown = false;
};

config_input migration_input(const migration_options& o) {
  auto input = node_config_input(o.config, o.overrides);
  if (o.config.empty() && o.overrides.empty() && !is_in_container(input.environment) &&
      settings_from_environment(input.environment).empty())
    throw usage("specify the node's server.properties with --config, after the subcommand");
  return input;
}

// Runs `job` as the owner of the data. Its error becomes a blocker.
template <class Job>
auto run_on_directories(const broker_config& config, migration_report& report, const Job& job) {
  const auto directories = migration::node_directories(config);
  report.facts.emplace_back("node_id", std::int64_t{config.node_id.value()});
  report.facts.emplace_back("directories", directories);
  const disk::owner_scope owner(directories);
  disk::posix_disk d;
  auto done = owner.problem().empty() ? job(d) : fail(errc::invalid_argument, owner.problem());
  if (!done) report.add_error(done.error());
  return done;
}

void conclude(migration_report& report, std::string status, std::string next_step) {
  report.status = std::move(status);
  report.next_step = std::move(next_step);
}

void conclude_dry_run(migration_report& report, const std::string& action) {
  conclude(report, "ready", "Nothing was changed. Add --execute to " + action + '.');
}

void describe_import(const migration::import_report& from, migration_report& to) {
  using enum migration::import_outcome;
  to.facts.emplace_back("cluster_id", from.inventory.cluster_id);
  if (from.outcome == already_imported || from.outcome == cutover_pending) {
    to.found.clear();
    if (from.outcome == cutover_pending)
      return conclude(to, "cutover_pending", "Start jackdawd to finish the interrupted cutover.");
    return conclude(to, "already_imported", "The directories belong to Jackdaw. Start jackdawd.");
  }
  const auto count = [&to](const char* name, auto value) {
    to.facts.emplace_back(name, static_cast<std::int64_t>(value));
  };
  count("metadata_epoch", from.inventory.metadata.end.epoch.value());
  count("metadata_end_offset", from.inventory.metadata.end.end_offset.value());
  count("topics", from.topics);
  count("partitions", from.partitions);
  count("acls", from.acls);
  count("scram_credentials", from.scram_credentials);
  count("local_partitions", from.local_partitions);
  count("local_groups", from.state.groups);
  count("local_committed_offsets", from.state.offsets);
  count("local_transactional_ids", from.state.transactional_ids);
  count("local_open_transactions", from.state.open_transactions);
  count("local_share_partitions", from.state.share_partitions);
  count("required_bytes", from.required_bytes);
  to.add(from.found);
  if (from.outcome == surveyed) return conclude_dry_run(to, "convert this node");
  conclude(to, "converted",
           "When all nodes are converted, start jackdawd on each, with the same configuration.\nUntil then, you can "
           "still start Kafka instead.");
}

void discard_conversion(const broker_config& config, bool execute, migration_report& report) {
  const auto found =
      run_on_directories(config, report, [&](log::disk& d) { return migration::discard_import(d, config, execute); });
  if (!found || !*found) return conclude(report, "nothing_to_do", "This node has no conversion.");
  if (!execute) return conclude_dry_run(report, "discard the conversion, unless another node has begun its cutover");
  conclude(report, "discarded", "When all nodes have discarded their conversions, start Kafka.");
}

void check_node_before_shutdown(const broker_config& config, migration_report& report) {
  disk::posix_disk d;
  const auto checked = migration::check_running_node(d, config);
  if (!checked) return report.add_error(checked.error());
  if (!*checked) {
    return conclude(report, "ready",
                    "The configuration has no blocker. The data directories were not checked, because they have no "
                    "Kafka data that this user can read.");
  }
  report.add(**checked);
  conclude(report, "ready", "The configuration and the data directories have no blocker.");
}

void import_node(const broker_config& config, const import_kafka_options& o, migration_report& report) {
  // The import also checks the settings, but not if it cannot open the directories.
  report.add(migration::check_static_settings(config));
  report.add(check_security_files(config));
  if (o.settings_only) return check_node_before_shutdown(config, report);
  const bool execute = o.execute && !migration::has_blockers(report.found);
  const auto done = run_on_directories(config, report,
                                       [&](log::disk& d) { return migration::import_from_kafka(d, config, execute); });
  if (done) describe_import(*done, report);
}

void import_kafka(context& ctx, const import_kafka_options& o) {
  if (o.settings_only && (o.execute || o.discard))
    throw usage("--settings-only cannot be combined with --execute or --discard");
  const auto input = migration_input(o);
  migration_report report;
  const auto config = migration::load_kafka_settings(input, report.found);
  if (!config) {
    report.unchecked.emplace_back("the other settings and the data directories, because the configuration is invalid");
  } else if (o.discard) {
    report.found.clear();
    discard_conversion(*config, o.execute, report);
  } else {
    report.add(check_config_sources(input));
    import_node(*config, o, report);
  }
  print_migration_report(ctx, std::move(report));
}

// Only the owner can read the file, because it contains credentials.
void write_saved_metadata(const std::string& path, bytes_view content) {
  const int fd = ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  const auto last_error = [&path] {
    const int code = errno;
    return failure{code == EEXIST ? exit_status::already_exists : exit_status::failed,
                   "cannot create " + path + ": " + std::strerror(code)};
  };
  if (fd < 0) throw last_error();
  while (!content.empty()) {
    const auto written = ::write(fd, content.data(), content.size());
    if (written <= 0) break;
    content = content.subspan(static_cast<std::size_t>(written));
  }
  const auto why = content.empty() && ::fsync(fd) == 0 ? std::nullopt : std::optional(last_error());
  ::close(fd);
  if (!why) return;
  ::unlink(path.c_str());
  throw failure(*why);
}

// The CRC at the end of a saved file. It differs even between two files with the same term and index.
std::string saved_metadata_checksum(bytes_view file) {
  return fmt::format("{:08x}", file.size() < 4 ? 0U : load_be<std::uint32_t>(file.last(4).data()));
}

// The nodes do not contact each other, so only the operator's command can carry the selected file's identity.
bool is_selected_metadata(bytes_view file, const std::string& expected, migration_report& report) {
  const auto checksum = saved_metadata_checksum(file);
  report.facts.emplace_back("metadata_checksum", checksum);
  if (expected.empty()) {
    report.add({{migration::severity::warning, "unverified_metadata",
                 fmt::format("The --metadata file was not compared with the other nodes' (checksum={}). With different "
                             "files, Kafka can serve stale offsets",
                             checksum),
                 "Before you start Kafka, run this command on every node with --metadata-checksum and the checksum "
                 "that --save-metadata reported for the selected file"}});
  }
  if (expected.empty() || expected == checksum) return true;
  report.add({{migration::severity::blocker, "different_metadata",
               fmt::format("The --metadata file is not the selected one (checksum={} expected={})", checksum, expected),
               "Copy the selected file to this node again. All nodes must export the same file"}});
  return false;
}

void add_log_position(migration_report& report, const metadata::log_position& position) {
  report.facts.emplace_back("metadata_term", static_cast<std::int64_t>(position.term.value()));
  report.facts.emplace_back("metadata_index", static_cast<std::int64_t>(position.index.value()));
}

void save_node_metadata(const broker_config& config, const migration::export_options& options, const std::string& path,
                        migration_report& report) {
  const auto saved =
      run_on_directories(config, report, [&](log::disk& d) { return migration::save_metadata(d, config, options); });
  if (!saved) return;
  write_saved_metadata(path, saved->content);
  add_log_position(report, saved->position);
  const auto checksum = saved_metadata_checksum(saved->content);
  report.facts.emplace_back("metadata_checksum", checksum);
  conclude(report, "saved",
           "Copy the file of the controller with the highest term and index to every node, and run export-kafka there "
           "with --metadata FILE and that file's --metadata-checksum (for this one: " +
               checksum + ").\nThe file contains credentials: delete all copies afterward.");
}

void export_node(const broker_config& config, const migration::export_options& options, migration_report& report) {
  report.add(migration::check_export_settings(config));
  const auto done =
      run_on_directories(config, report, [&](log::disk& d) { return migration::export_to_kafka(d, config, options); });
  if (!done) return;
  report.facts.emplace_back("cluster_id", done->cluster_id);
  report.facts.emplace_back("quorum_role", std::string(done->is_voter ? "voter" : "observer"));
  add_log_position(report, done->position);
  if (done->metadata_version != 0)
    report.facts.emplace_back("minimum_kafka_release",
                              std::string(migration::kafka_release_of(done->metadata_version)));
  report.facts.emplace_back("topics", done->topics);
  report.facts.emplace_back("partitions", done->partitions);
  report.facts.emplace_back("groups", done->groups);
  report.facts.emplace_back("transactional_ids", done->transactional_ids);
  report.facts.emplace_back("local_partitions", done->local_partitions);
  report.facts.emplace_back("required_bytes", static_cast<std::int64_t>(done->bytes_to_write));
  report.add(done->found);
  if (!done->is_executed) return conclude_dry_run(report, "export this node");
  conclude(report, "exported",
           "When all nodes are exported, start Kafka on each.\nUntil then, export-kafka --undo --execute returns this "
           "node to Jackdaw.");
}

void undo_node_export(const broker_config& config, bool execute, migration_report& report) {
  const auto found =
      run_on_directories(config, report, [&](log::disk& d) { return migration::undo_export(d, config, execute); });
  if (!found || !*found) return conclude(report, "nothing_to_do", "This node has no export to undo.");
  if (!execute) return conclude_dry_run(report, "undo the export, unless Kafka has run on another node");
  conclude(report, "reverted", "When the export is undone on all nodes, start jackdawd on each.");
}

void export_kafka(context& ctx, const export_kafka_options& o) {
  if (int{o.undo} + int{!o.metadata.empty()} + int{!o.save_metadata.empty()} > 1)
    throw usage("specify only one of --undo, --metadata and --save-metadata");
  if (o.execute && !o.save_metadata.empty()) throw usage("--save-metadata does not export the node; omit --execute");
  if (o.metadata.empty() && !o.metadata_checksum.empty()) throw usage("--metadata-checksum requires --metadata");
  const auto input = migration_input(o);
  const auto loaded = load_node_settings(input);
  migration::export_options options{broker::read_stored_cluster, timestamp_ms{wall_clock_ms()}, o.execute};
  options.allow_unclean_shutdown = o.allow_unclean_shutdown;
  if (!o.release_version.empty()) options.metadata_version = need(migration::parse_metadata_version(o.release_version));
  const auto shared = o.metadata.empty() ? std::string() : need(disk::whole_file(o.metadata));
  if (!o.metadata.empty()) options.metadata = std::as_bytes(std::span(shared));
  migration_report report;
  if (o.undo) {
    undo_node_export(loaded.config, o.execute, report);
  } else if (!o.save_metadata.empty()) {
    save_node_metadata(loaded.config, options, o.save_metadata, report);
  } else if (!options.metadata || is_selected_metadata(*options.metadata, o.metadata_checksum, report)) {
    report.add(check_config_sources(input));
    for (const auto& line : loaded.warnings) {
      if (line.find("Trailing comment ignored") != std::string::npos)
        report.add({{migration::severity::warning, "trailing_comment", line, {}}});
    }
    export_node(loaded.config, options, report);
  }
  print_migration_report(ctx, std::move(report));
}

void remove_migration_backup(context& ctx, const migration_options& o) {
  const auto config = load_node_settings(migration_input(o)).config;
  migration_report report;
  const auto backup =
      run_on_directories(config, report, [&](log::disk& d) { return migration::remove_backup(d, config, o.execute); });
  if (!backup || backup->directories.empty()) {
    conclude(report, "nothing_to_do", "This node has no migration backup.");
  } else {
    report.facts.emplace_back("backups", backup->directories);
    report.facts.emplace_back("size_bytes", static_cast<std::int64_t>(backup->size_bytes));
    o.execute ? conclude(report, "removed", "Repeat this command on the other nodes.")
              : conclude_dry_run(report, "delete the backups permanently");
  }
  print_migration_report(ctx, std::move(report));
}

void add_migration_options(command verb, migration_options& o) {
  verb.add_option("-c,--config", o.config, "The node's server.properties").existing_file();
  verb.add_option("--override", o.overrides, "Setting as key=value, as for jackdawd (repeatable)").repeatable();
  verb.add_flag("--execute", o.execute, "Apply the change (default: only report)");
  verb.footer("Run this command on every node. See docs/operations/migrating-from-kafka.md.");
}

}  // namespace

void add_storage_migration(command noun, context& ctx) {
  add_verb<import_kafka_options>(
      noun, ctx, "import-kafka", "Convert a stopped Apache Kafka node's log directories for Jackdaw",
      [](command verb, import_kafka_options& o) {
        add_migration_options(verb, o);
        verb.add_flag("--settings-only", o.settings_only,
                      "Check the configuration and directories while Kafka is running");
        verb.add_flag("--discard", o.discard, "Remove the conversion, to stay on Kafka");
      },
      import_kafka);
  add_verb<export_kafka_options>(
      noun, ctx, "export-kafka", "Convert a stopped Jackdaw node's log directories for Apache Kafka",
      [](command verb, export_kafka_options& o) {
        add_migration_options(verb, o);
        verb.add_option("--save-metadata", o.save_metadata, "Only write this controller's metadata to a new file");
        verb.add_option("--metadata", o.metadata, "Export a file from --save-metadata instead of this node's metadata")
            .existing_file();
        verb.add_option("--metadata-checksum", o.metadata_checksum,
                        "Reject a --metadata file unless --save-metadata reported this checksum for it");
        verb.add_option("--release-version", o.release_version,
                        "Kafka release to export for, such as 4.1 (default: the cluster's metadata.version)");
        verb.add_flag("--allow-unclean-shutdown", o.allow_unclean_shutdown,
                      "Export a broker that may have lost unsynced records in a crash");
        verb.add_flag("--undo", o.undo, "Revert an export on which Kafka has not run");
      },
      export_kafka);
  add_verb<migration_options>(noun, ctx, "remove-migration-backup",
                              "Delete the files that an import or export replaced", add_migration_options,
                              remove_migration_backup);
}

}  // namespace jackdaw::cli
