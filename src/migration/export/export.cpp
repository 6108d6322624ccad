#include "jackdaw/migration/export.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "export_checks.hpp"
#include "jackdaw/log/partition_survey.hpp"
#include "jackdaw/migration/settings_check.hpp"
#include "jackdaw/migration/switch_journal.hpp"
#include "kafka_logs.hpp"
#include "partitions/producer_retries.hpp"
#include "saved_copy.hpp"
#include "switch/switch_files.hpp"

namespace jackdaw::migration {
namespace exporting {
namespace {

bool is_interrupted(node_state state) { return state == node_state::exporting || state == node_state::reverting; }

// Fails unless the directories are Jackdaw's, or can be returned to it.
result<std::unique_ptr<locked_node>> open_node(log::disk& d, const broker_config& config, bool execute) {
  auto node = locked_node::open(d, config, execute ? lock_mode::write : lock_mode::read);
  if (!node) return node;
  const auto state = (*node)->state();
  if (state == node_state::jackdaw) return node;
  if (state == node_state::converted) {
    return fail(errc::invalid_argument,
                "Nothing to export: this node is converted, but has not cut over. If no node has cut over, run "
                "`import-kafka --discard --execute`. Otherwise, undo any exports and start jackdawd on all nodes to "
                "complete the import first");
  }
  if (state == node_state::kafka)
    return fail(errc::invalid_argument,
                "Nothing to export: the data directories are Kafka's. If the other nodes have run Jackdaw since, do "
                "not start Kafka here: its stale metadata could replace theirs. Undo their exports, import this node "
                "and run Jackdaw until it has caught up");
  if (state == node_state::cutting_over)
    return fail(errc::invalid_argument,
                "An import was interrupted. Start jackdawd to complete it, then stop it and export");
  const auto has_run = is_interrupted(state) ? result<bool>(false) : has_kafka_run(**node);
  if (!has_run) return has_run.error();
  if (*has_run) {
    return fail(errc::invalid_argument,
                "Kafka has run since the export, so Jackdaw's metadata is stale. To return to "
                "Jackdaw, run `jackdaw storage import-kafka` on every node");
  }
  if (auto possible = check_revertible(**node); !possible) return possible.error();
  return node;
}

result<stored_cluster> read_own_log(const locked_node& node, broker_config config, const export_options& options) {
  if (is_interrupted(node.state()))
    return fail(errc::invalid_argument,
                "An export was interrupted. Run export-kafka with --execute, or with --undo --execute");
  const auto parent = node.state() == node_state::exported ? export_backup_directory(node) : node.metadata_directory();
  if (!parent) return parent.error();
  const auto path = *parent + '/' + metadata_log_name;
  if (!node.disk().exists(path)) return stored_cluster{};
  config.metadata_log_dir = node.metadata_directory();
  auto stored = options.read(node.disk(), config, path);
  if (stored || stored.error().code != errc::corrupt) return stored;
  if (options.metadata) return stored_cluster{};
  // The log scanner's advice is for logs that Kafka wrote.
  const auto cause = stored.error().detail.substr(0, stored.error().detail.find(". "));
  return fail(errc::corrupt,
              fmt::format("Cannot read Jackdaw's metadata log: {}. Start the cluster so that this node "
                          "recovers it, or export every node with --metadata and a file from another controller",
                          cause));
}

result<std::map<log::topic_partition, offset>> tiered_local_starts(const locked_node& node,
                                                                   const metadata::image& image) {
  std::map<log::topic_partition, offset> starts;
  for (const auto& [id, remote] : image.remote_topics()) {
    for (const auto& [p, tiered] : remote.logs) {
      const log::topic_partition tp{image.find_topic(id)->name(), p};
      for (const auto& directory : node.directories()) {
        const auto path = directory + '/' + log::directory_name(tp);
        if (!node.disk().exists(path)) continue;
        const auto files = log::survey_partition(node.disk(), path);
        if (!files) return files.error();
        if (!files->segments.empty()) starts[tp] = std::max(starts[tp], files->segments.front());
      }
    }
  }
  return starts;
}

class export_job {
 public:
  export_job(locked_node& node, const export_source& from, const export_options& options, timestamp_ms written_at)
      : node_(node), from_(from), image_(*from.copy().image), options_(options), written_at_(written_at) {}

  result<export_report> run() {
    describe();
    add(check_source(from_, node_.meta().cluster_id));
    if (has_blockers(report_.found)) return report_;
    if (auto surveyed = survey(); !surveyed) return surveyed.error();
    if (!options_.execute || has_blockers(report_.found)) return report_;
    if (const auto written = execute(); !written) {
      if (node_.state() == node_state::jackdaw) static_cast<void>(discard_staging(node_));
      return switching::with_next_step(written.error(), "Export failed", "repeat the command");
    }
    report_.is_executed = true;
    return report_;
  }

 private:
  void add(const findings& more) { report_.found.insert(report_.found.end(), more.begin(), more.end()); }
  void add(const std::optional<finding>& one) {
    if (one) report_.found.push_back(*one);
  }

  void describe() {
    report_.cluster_id = node_.meta().cluster_id;
    report_.node = from_.config.node_id;
    report_.is_voter = from_.stored.is_voter;
    report_.position = image_.position();
    report_.topics = static_cast<std::int64_t>(image_.topic_count());
    report_.partitions = static_cast<std::int64_t>(image_.partition_count());
    report_.groups = static_cast<std::int64_t>(from_.copy().groups.groups().size());
    report_.transactional_ids = static_cast<std::int64_t>(from_.copy().groups.transactions().all().size());
  }

  result<partition_plan> plan_partitions() const {
    return plan_partition_export(node_.disk(), node_.directories(), image_, report_.node);
  }

  result<void> survey() {
    auto plan = plan_export(from_);
    if (!plan) return plan.error();
    const auto users = plan_partitions();
    if (!users) return users.error();
    const auto local_starts = tiered_local_starts(node_, image_);
    if (!local_starts) return local_starts.error();
    plan_ = std::move(*plan);
    logs_ = convert_logs(node_, from_, plan_, options_.metadata_version);
    report_.local_partitions = users->partitions;
    report_.metadata_version = logs_.metadata.metadata_version;
    add(check_tiered(image_, report_.node, *local_starts));
    add(check_mirrors(image_));
    add(check_directories(image_, report_.node, node_.directory_ids()));
    add(check_quorum(from_, node_.meta().directory_id));
    add(check_export_settings(from_.config));
    add(check_export_security(from_.config, image_));
    add(check_controller_access(image_, from_.config));
    add(check_group_acls(image_));
    add(check_unsynced_records(from_, options_.allow_unclean_shutdown));
    add(check_schemas(from_.copy()));
    add(check_partial_copy(from_.copy()));
    add(check_replication_factors(*plan_.image, from_.config));
    add(plan_.found);
    add(users->found);
    add(logs_.found);
    return check_space();
  }

  result<void> check_space() {
    const auto needed = space_needed(node_, logs_);
    for (std::size_t i = 0; i < needed.size(); ++i) {
      const auto available = node_.disk().free_bytes(node_.directories()[i]);
      if (!available) return available.error();
      report_.bytes_to_write += needed[i];
      if (*available >= needed[i]) continue;
      report_.found.push_back({severity::blocker, "disk_space",
                               fmt::format("Not enough disk space in {} (needed={} available={})",
                                           node_.directories()[i], needed[i], *available),
                               "Free disk space and run the command again"});
    }
    return {};
  }

  result<void> execute() {
    if (node_.state() == node_state::exported) {
      if (auto reverted = revert_switch(node_); !reverted) return reverted;
    }
    const auto recovered = recover_partitions(node_.disk(), node_.directories(), image_, options_.now);
    if (!recovered) return recovered.error();
    add(*recovered);
    auto users = plan_partitions();
    if (!users) return users.error();
    auto done = add_marker_segments(node_.disk(), plan_.markers, image_, report_.node, image_.position().term,
                                    written_at_, users->changes);
    if (done) done = add_snapshot_rewinds(node_.disk(), options_.now, users->changes);
    if (done) done = prepare_staging(node_);
    if (done) done = stage_logs(node_, logs_, plan_, written_at_, users->changes);
    return done ? run_switch(node_, switch_target::kafka, users->changes) : done;
  }

  locked_node& node_;
  const export_source& from_;
  const metadata::image& image_;
  const export_options& options_;
  timestamp_ms written_at_;
  export_plan plan_;
  kafka_logs logs_;
  export_report report_;
};

}  // namespace
}  // namespace exporting

result<export_report> export_to_kafka(log::disk& d, const broker_config& config, const export_options& options) {
  std::optional<exporting::saved_copy> shared;
  if (options.metadata) {
    auto decoded = exporting::decode_saved_copy(*options.metadata);
    if (!decoded) return decoded.error();
    shared = std::move(*decoded);
  }
  const auto node = exporting::open_node(d, config, options.execute);
  if (!node) return node.error();
  // The interrupted run may have had other options, so it is not resumed.
  if (options.execute && exporting::is_interrupted((*node)->state())) {
    if (auto reverted = revert_switch(**node); !reverted)
      return switching::with_next_step(reverted.error(), "Export failed", "repeat the command");
  }
  const auto stored = exporting::read_own_log(**node, config, options);
  if (!stored) return stored.error();
  const auto is_clean = [&d](const std::string& path) { return d.exists(path + "/.kafka_cleanshutdown"); };
  const exporting::export_source from{config, *stored, shared ? &shared->copy : nullptr,
                                      std::ranges::all_of((*node)->directories(), is_clean)};
  return exporting::export_job(**node, from, options, shared ? shared->saved_at : options.now).run();
}

result<saved_metadata> save_metadata(log::disk& d, const broker_config& config, const export_options& options) {
  const auto node = exporting::open_node(d, config, false);
  if (!node) return node.error();
  const auto stored = exporting::read_own_log(**node, config, options);
  if (!stored) return stored.error();
  if (!stored->is_voter)
    return fail(errc::invalid_argument,
                "This node is not a voter, so its metadata may be incomplete. Run the command on a voter");
  return saved_metadata{exporting::encode_saved_copy(stored->copy, options.now), stored->copy.image->position()};
}

result<bool> undo_export(log::disk& d, const broker_config& config, bool execute) {
  const auto node = exporting::open_node(d, config, execute);
  if (!node) return node.error();
  const bool is_exported = (*node)->state() != node_state::jackdaw;
  if (!execute) return is_exported;
  if (auto undone = is_exported ? revert_switch(**node) : discard_staging(**node); !undone)
    return switching::with_next_step(undone.error(), "Undo failed", "repeat the command");
  return is_exported;
}

}  // namespace jackdaw::migration
