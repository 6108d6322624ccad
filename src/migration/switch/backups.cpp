#include "backups.hpp"

#include "../export/kafka_logs.hpp"
#include "jackdaw/migration/switch_journal.hpp"
#include "switch_files.hpp"

namespace jackdaw::migration {
namespace switching {
namespace {

result<void> remove_unfinished_files(log::disk& d, const std::string& root) {
  const auto entries = list_sorted(d, root);
  if (!entries) return entries.error();
  bool is_empty = true;
  for (const auto& entry : *entries) {
    if (entry.name != "staging" && entry.name != "transport" && !entry.name.starts_with("conversion")) {
      is_empty = false;
    } else if (auto removed = d.remove_all(root + '/' + entry.name); !removed) {
      return removed;
    }
  }
  return is_empty && d.exists(root) ? d.remove_all(root) : result<void>();
}

// Must precede deletions after which the file would describe something incomplete.
result<void> remove_durably(log::disk& d, const std::string& path) {
  if (auto removed = d.remove_all(path); !removed) return removed;
  const auto parent = log::parent_directory(path);
  return d.exists(parent) ? d.sync_directory(parent) : result<void>();
}

result<backup_report> list_backups(const locked_node& node) {
  backup_report report;
  path_set all;
  for (const auto& directory : node.directories()) {
    const auto entries = list_sorted(node.disk(), migration_directory(directory));
    if (!entries) return entries.error();
    for (const auto& entry : *entries) {
      if (!entry.is_directory || !entry.name.starts_with(backup_prefix)) continue;
      report.directories.push_back(migration_directory(directory) + '/' + entry.name);
      if (auto added = all.add_tree(node.disk(), report.directories.back()); !added) return added.error();
    }
  }
  for (const auto& path : all.files) {
    if (const auto size = node.disk().file_size(path)) report.size_bytes += *size;
  }
  return report;
}

// Until Kafka has run, the backup of an export can be the only usable metadata.
result<void> check_backups_unused(const locked_node& node) {
  if (is_switching(node.state())) return log::refuse_kafka_directories(node.disk(), node.directories());
  if (mark_of(node).stage != log::migration_mark::exported) return {};
  const auto has_run = exporting::has_kafka_run(node);
  if (!has_run) return has_run.error();
  if (*has_run) return {};
  return fail(errc::invalid_argument,
              "Migration backup is still needed: Kafka has not run on this node since the export. "
              "Start Kafka and verify the cluster, then repeat the command");
}

result<void> delete_backups(const locked_node& node, const std::vector<std::string>& backups) {
  auto& d = node.disk();
  if (auto synced = sync_mark(node); !synced) return synced;
  if (const auto mark = mark_of(node); !mark.stage.empty()) {
    if (auto removed = remove_durably(d, node.metadata_directory() + '/' + journal_name(mark.backup)); !removed)
      return removed;
  }
  for (const auto& path : backups) {
    if (auto removed = d.remove_all(path); !removed) return removed;
  }
  path_set parents;  // also of backups that an interrupted command removed
  for (const auto& directory : node.directories()) {
    if (d.exists(migration_directory(directory))) parents.directories.insert(migration_directory(directory));
  }
  if (auto synced = parents.sync(d); !synced) return synced;
  return node.state() == node_state::converted ? result<void>() : discard_staging(node);
}

}  // namespace

bool is_switching(node_state state) {
  return state == node_state::cutting_over || state == node_state::exporting || state == node_state::reverting;
}

log::migration_mark mark_of(const locked_node& node) {
  return log::find_migration_mark(node.disk(), {node.metadata_directory()});
}

// A backup without retired files belongs to a switch that was reverted or never committed.
result<std::string> unused_backup_name(const locked_node& node) {
  for (int number = 1;; ++number) {
    auto name = backup_prefix + std::to_string(number);
    bool is_used = name == mark_of(node).backup;
    for (const auto& directory : node.directories()) {
      const auto entries = list_sorted(node.disk(), migration_directory(directory) + '/' + name + "/old");
      if (!entries) return entries.error();
      is_used = is_used || !entries->empty();
    }
    if (!is_used) return name;
  }
}

// The mark decides which files are needed. The process that last replaced it may have been killed before its sync.
result<void> sync_mark(const locked_node& node) { return node.disk().sync_directory(node.metadata_directory()); }

}  // namespace switching

result<void> prepare_staging(const locked_node& node) {
  if (auto discarded = discard_staging(node); !discarded) return discarded;
  switching::path_set parents;
  for (const auto& directory : node.directories()) {
    if (auto created = node.disk().create_directories(staging_directory(directory)); !created) return created;
    parents.directories.insert({directory, migration_directory(directory)});
  }
  return parents.sync(node.disk());
}

result<void> discard_staging(const locked_node& node) {
  auto& d = node.disk();
  if (switching::is_switching(node.state())) return log::refuse_kafka_directories(d, node.directories());
  if (auto synced = switching::sync_mark(node); !synced) return synced;
  if (const auto conversion = node.metadata_directory() + '/' + switching::conversion_name(); d.exists(conversion)) {
    if (auto removed = switching::remove_durably(d, conversion); !removed) return removed;
  }
  const auto unused = switching::unused_backup_name(node);
  if (!unused) return unused.error();
  for (const auto& directory : node.directories()) {
    const auto root = migration_directory(directory);
    if (auto removed = d.remove_all(root + '/' + *unused); !removed) return removed;
    if (auto removed = switching::remove_unfinished_files(d, root); !removed) return removed;
  }
  return {};
}

result<std::string> export_backup_directory(const locked_node& node) {
  if (auto complete = check_revertible(node); !complete) return complete.error();
  return migration_directory(node.metadata_directory()) + '/' + switching::mark_of(node).backup + "/old";
}

result<backup_report> remove_backup(log::disk& d, const broker_config& config, bool execute) {
  const auto node = locked_node::open(d, config, lock_mode::online);
  if (!node) return node.error();
  if (auto unused = switching::check_backups_unused(**node); !unused) return unused.error();
  auto report = switching::list_backups(**node);
  if (!report || !execute) return report;
  if (auto deleted = switching::delete_backups(**node, report->directories); !deleted)
    return switching::with_next_step(deleted.error(), "Cannot remove the migration backup", "repeat the command");
  return report;
}

}  // namespace jackdaw::migration
