#include "jackdaw/migration/import.hpp"

#include <algorithm>

#include "../switch/switch_files.hpp"
#include "conversion_file.hpp"
#include "jackdaw/log/kafka_directories.hpp"
#include "jackdaw/migration/switch_journal.hpp"
#include "kafka_logs.hpp"

namespace jackdaw::migration {
namespace importing {
namespace {

result<conversion_file> open_current(const locked_node& node, const broker_config& config) {
  auto file = conversion_file::open(node);
  if (!file) return file;
  const auto fingerprint = kafka_fingerprint(node, config);
  if (!fingerprint) return fingerprint.error();
  if (*fingerprint == file->fingerprint()) return file;
  return fail(
      errc::fenced,
      "Kafka conversion is stale: Kafka has run, or log.dirs or process.roles has changed, since the conversion. "
      "Run `jackdaw storage import-kafka --config FILE --execute` again");
}

// With `execute` and no blocker, also converts the segments that have messages of format v0 or v1.
result<node_survey> survey_and_convert_segments(const locked_node& node, const broker_config& config, bool execute) {
  const auto unreadable = [](const error& cause) {
    return switching::with_next_step(cause, "Cannot read Kafka's files", "repeat the command");
  };
  auto survey = survey_node(node, config);
  if (!survey) return unreadable(survey.error());
  if (!execute || has_blockers(survey->report.found)) return survey;
  if (auto converted = partitions::convert_legacy_segments(node.disk(), survey->legacy); !converted) {
    return switching::with_next_step(converted.error(), "Message format conversion failed",
                                     "repeat the command. Kafka can still start on the directories");
  }
  if (survey->legacy.segments.empty()) return survey;
  // The search for the highest leader epoch of a segment stops at its first message of format v0 or v1.
  auto repeated = survey_node(node, config);
  if (!repeated) return unreadable(repeated.error());
  survey->report.inventory.high_epochs = std::move(repeated->report.inventory.high_epochs);
  if (has_blockers(repeated->report.found)) return repeated;
  return survey;
}

result<void> convert_node(const locked_node& node, const broker_config& config, const node_survey& survey) {
  // The staged log must survive a repeated command, because the other nodes may already have cut over.
  const auto existing = load_inventory(node, config);
  if (existing && *existing == survey.report.inventory &&
      node.disk().exists(staging_directory(node.metadata_directory())))
    return node.disk().sync_directory(migration_directory(node.metadata_directory()));
  if (auto prepared = prepare_staging(node); !prepared) return prepared;
  return conversion_file::write(node, survey);
}

result<void> begin_cutover(locked_node& node, const uuid& directory_id) {
  const auto staged = staging_directory(node.metadata_directory()) + '/' + metadata_log_name;
  if (!node.disk().exists(staged)) return fail(errc::not_found, staged + " does not exist");
  auto changes = partition_cutover_changes(node.disk(), node.directories());
  if (!changes) return changes.error();
  for (auto& one : *changes) {
    if (auto added = add_imported_ends(node.disk(), one); !added) return added;
  }
  const auto logs = list_internal_logs(node);
  if (!logs) return logs.error();
  for (const auto& one : *logs) (*changes)[one.directory].retired.push_back(one.name);
  // Both files can have credentials, which must not outlive the backup.
  for (auto& one : *changes)
    one.retired.insert(one.retired.end(), {"bootstrap.checkpoint", switching::conversion_name()});
  if (auto cleared = clear_lock_notes(node.disk(), node.directories()); !cleared) return cleared;
  return run_switch(node, switch_target::jackdaw, *changes, directory_id);
}

// The directories of an imported node can be in use, and need no lock to be left unchanged.
lock_mode lock_mode_for(log::disk& d, const broker_config& config, bool execute) {
  if (read_node_state(d, config) == node_state::jackdaw) return lock_mode::online;
  return execute ? lock_mode::write : lock_mode::read;
}

}  // namespace
}  // namespace importing

result<import_report> import_from_kafka(log::disk& d, const broker_config& config, bool execute) {
  const auto mode = importing::lock_mode_for(d, config, execute);
  const auto node = locked_node::open(d, config, mode);
  if (!node) return node.error();
  return import_from_kafka(**node, config, mode == lock_mode::write);
}

result<import_report> import_from_kafka(const locked_node& node, const broker_config& config, bool execute) {
  const auto state = node.state();
  if (state == node_state::exporting || state == node_state::reverting) {
    if (auto usable = log::refuse_kafka_directories(node.disk(), node.directories()); !usable) return usable.error();
  }
  if (state != node_state::cutting_over && !node.disk().exists(node.metadata_log())) {
    return fail(
        errc::not_found,
        "Metadata log not found: " + node.metadata_log() +
            " does not exist. Set log.dirs and metadata.log.dir as they were for Kafka. If Kafka has never run on "
            "this node, run it until it has joined its cluster, or add the node after the migration");
  }
  if (state == node_state::jackdaw || state == node_state::cutting_over) {
    import_report report;
    report.outcome = state == node_state::jackdaw ? import_outcome::already_imported : import_outcome::cutover_pending;
    report.inventory.cluster_id = node.meta().cluster_id;
    report.inventory.node = node.meta().node;
    return report;
  }
  auto survey = importing::survey_and_convert_segments(node, config, execute);
  if (!survey) return survey.error();
  if (execute && !has_blockers(survey->report.found)) {
    if (auto converted = importing::convert_node(node, config, *survey); !converted) {
      // Kafka may need the space.
      if (node.state() != node_state::converted) static_cast<void>(discard_staging(node));
      return switching::with_next_step(converted.error(), "Kafka conversion failed",
                                       "repeat the command. Kafka can still start on the directories");
    }
    survey->report.outcome = import_outcome::converted;
  }
  return std::move(survey->report);
}

result<std::optional<findings>> check_running_node(log::disk& d, const broker_config& config) {
  const auto state = read_node_state(d, config);
  if (state == node_state::jackdaw || state == node_state::cutting_over) return std::optional<findings>();
  const auto node = locked_node::open(d, config, lock_mode::online);
  if (!node) return node.error();
  // Kafka's cleaner and retention can replace files while they are read.
  for (int attempts_left = 2;; --attempts_left) {
    auto report = import_from_kafka(**node, config, false);
    if (report && !has_blockers(report->found)) {
      const auto missed = partitions::check_unscanned_segments(d, (*node)->directories());
      if (!missed) return missed.error();
      report->found.insert(report->found.end(), missed->begin(), missed->end());
      return std::optional(std::move(report->found));
    }
    if (report && attempts_left == 0) return std::optional(std::move(report->found));
    if (attempts_left == 0) return report.error();
  }
}

result<bool> discard_import(log::disk& d, const broker_config& config, bool execute) {
  const auto mode = importing::lock_mode_for(d, config, execute);
  const auto node = locked_node::open(d, config, mode);
  if (!node) return node.error();
  const auto state = (*node)->state();
  if (mode == lock_mode::online || state == node_state::jackdaw || state == node_state::cutting_over) {
    return fail(errc::invalid_argument,
                "Cannot discard the import: the data directories already belong to Jackdaw. To return to Kafka, start "
                "jackdawd on all nodes, stop them and run `jackdaw storage export-kafka`");
  }
  if (state == node_state::exporting || state == node_state::reverting) return false;
  const bool has_files =
      state == node_state::converted ||
      std::ranges::any_of((*node)->directories(), [&d](const auto& path) { return d.exists(staging_directory(path)); });
  if (!execute) return has_files;
  if (auto discarded = discard_staging(**node); !discarded)
    return switching::with_next_step(discarded.error(), "Cannot discard the import", "repeat the command");
  return has_files;
}

result<node_inventory> load_inventory(const locked_node& node, const broker_config& config) {
  const auto file = importing::open_current(node, config);
  if (!file) return file.error();
  auto parts = file->inventory().state;
  parts.push_back(file->inventory().metadata);
  for (const auto& part : parts) {
    if (const auto content = file->read(part); !content) return content.error();
  }
  return file->inventory();
}

result<std::vector<std::byte>> read_part(const locked_node& node, const part_info& part) {
  const auto file = importing::conversion_file::open(node);
  if (!file) return file.error();
  return file->read(part);
}

result<void> cut_over(locked_node& node, const broker_config& config) {
  const auto explained = [](const result<void>& outcome) -> result<void> {
    if (outcome) return {};
    return switching::with_next_step(outcome.error(), "Kafka import cutover failed", "start jackdawd again");
  };
  const auto state = node.state();
  if (state == node_state::cutting_over) return explained(finish_switch(node));
  if (state != node_state::converted) return log::refuse_kafka_directories(node.disk(), node.directories());
  const auto file = importing::open_current(node, config);
  if (!file) return file.error();
  return explained(importing::begin_cutover(node, file->inventory().metadata_directory));
}

}  // namespace jackdaw::migration
