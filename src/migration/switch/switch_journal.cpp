#include "jackdaw/migration/switch_journal.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "backups.hpp"
#include "rename_plan.hpp"
#include "switch_files.hpp"

namespace jackdaw::migration {
namespace switching {
namespace {

using log::migration_mark;

// The last version in meta.properties applies. Kafka prints an invalid one and exits before it opens a log, where it
// would truncate Jackdaw's. Only Java accepts a colon as the separator, so every Jackdaw release ignores the second
// line.
constexpr const char* fence_for_both =
    "version=migration in progress. Start jackdawd, or repeat jackdaw storage export-kafka\n";
constexpr const char* fence_for_kafka =
    "version: migrated to Jackdaw. To start Kafka, first run jackdaw storage export-kafka\n";

std::string saved_meta_path(const locked_node& node, const std::string& backup) {
  return migration_directory(node.metadata_directory()) + '/' + backup + "/meta.properties";
}

// Builds the plan of one data directory, and writes its journal and new files without syncing them.
class plan_writer {
 public:
  plan_writer(log::disk& d, rename_plan& plan, std::string backup)
      : disk_(d), plan_(plan), backup_(std::move(backup)) {}

  result<void> write(const std::vector<directory_changes>& changes, path_set& unsynced) {
    const auto root = plan_.path(in_migration(backup_));
    const auto staging = staging_directory(plan_.directory);
    if (auto removed = disk_.remove_all(root); !removed) return removed;
    for (const auto& path : {root + "/old", root + "/new", staging}) {
      if (auto created = disk_.create_directories(path); !created) return created;
    }
    const auto staged = list_sorted(disk_, staging);
    if (!staged) return staged.error();
    for (const auto& entry : *staged) {
      if (entry.name == "meta.properties" || entry.name == ".lock" || entry.name.ends_with(".tmp")) continue;
      install(entry.name, in_migration("staging/" + entry.name));
    }
    for (const auto& one : changes) {
      if (one.directory != plan_.directory) continue;
      if (auto added = add(one); !added) return added;
    }
    if (auto written = write_unsynced(disk_, plan_.path(journal_name(backup_)), encode_journal(plan_)); !written)
      return written;
    unsynced.directories.insert({plan_.directory, migration_directory(plan_.directory)});
    if (auto added = unsynced.add_tree(disk_, root); !added) return added;
    return unsynced.add_tree(disk_, staging);
  }

 private:
  result<void> add(const directory_changes& changes) {
    for (const auto& name : changes.retired) retire(name);
    for (const auto& file : changes.written) {
      const auto parked = parked_name("new", file.name);
      if (auto written = write_unsynced(disk_, plan_.path(parked), file.content); !written) return written;
      install(file.name, parked);
    }
    return {};
  }

  void retire(const std::string& name) {
    if (disk_.exists(plan_.path(name)) && retired_.insert(name).second)
      plan_.retired.push_back({name, parked_name("old", name)});
  }

  void install(const std::string& name, const std::string& parked) {
    retire(name);
    plan_.installed.push_back({name, parked});
  }

  // Nested files are numbered, which saves a directory and its sync per partition.
  std::string parked_name(std::string_view side, const std::string& name) {
    const auto slash = name.rfind('/');
    const auto flat = slash == std::string::npos ? name : fmt::format("{}+{}", ++nested_, name.substr(slash + 1));
    return in_migration(fmt::format("{}/{}/{}", backup_, side, flat));
  }

  log::disk& disk_;
  rename_plan& plan_;
  std::string backup_;
  std::set<std::string> retired_;
  std::size_t nested_ = 0;
};

// Catches a partition directory that is a mount point or a link to another disk, while nothing is committed.
result<void> check_same_file_system(log::disk& d, const rename_plan& plan) {
  const auto own = d.identify(migration_directory(plan.directory));
  if (!own) return own.error();
  for (const auto* list : {&plan.retired, &plan.installed}) {
    for (const auto& one : *list) {
      const auto parent = log::parent_directory(plan.path(one.live));
      const auto other = d.identify(parent);
      if (!other) return other.error();
      if (other->device != own->device)
        return fail(errc::unsupported, parent + " must be on the same file system as its data directory");
    }
  }
  return {};
}

result<void> write_journals(const locked_node& node, const std::string& backup,
                            const std::vector<directory_changes>& changes) {
  auto& d = node.disk();
  path_set unsynced;
  for (const auto& directory : node.directories()) {
    rename_plan plan{directory, std::ssize(node.directories())};
    if (auto written = plan_writer(d, plan, backup).write(changes, unsynced); !written) return written;
    if (auto checked = check_same_file_system(d, plan); !checked) return checked;
  }
  const auto meta = log::read_whole(d, node.metadata_directory() + "/meta.properties");
  if (!meta) return meta.error();
  unsynced.files.push_back(saved_meta_path(node, backup));
  if (auto written = write_unsynced(d, unsynced.files.back(), as_text(*meta)); !written) return written;
  return unsynced.sync(d);
}

result<std::vector<rename_plan>> read_journals(const locked_node& node, const std::string& backup) {
  std::vector<rename_plan> plans;
  for (const auto& directory : node.directories()) {
    const auto path = directory + '/' + journal_name(backup);
    const auto bytes = log::read_whole(node.disk(), path);
    if (!bytes && bytes.error().code == errc::not_found && directory != node.metadata_directory()) continue;
    if (!bytes) return bytes.error();
    auto plan = decode_journal(directory, as_text(*bytes));
    if (!plan) return fail(plan.error().code, "cannot read the journal " + path + ": " + plan.error().detail);
    plans.push_back(std::move(*plan));
  }
  if (plans.front().directory_count == std::ssize(plans)) return plans;
  return fail(errc::invalid_argument,
              fmt::format("log.dirs and metadata.log.dir list only {} of the migration's {} data directories",
                          plans.size(), plans.front().directory_count));
}

result<std::string> final_meta_lines(const locked_node& node, const migration_mark& mark) {
  if (mark.stage == migration_mark::cutover) return std::string(fence_for_kafka);
  if (mark.stage == migration_mark::exporting)
    return migration_mark{std::string(migration_mark::exported), mark.backup}.line();
  const auto saved = log::read_whole(node.disk(), saved_meta_path(node, mark.backup));
  if (!saved) return saved.error();
  return std::string(as_text(*saved).ends_with(fence_for_kafka) ? fence_for_kafka : "");
}

result<void> complete_switch(locked_node& node, const migration_mark& mark) {
  auto plans = read_journals(node, mark.backup);
  if (!plans) return plans.error();
  if (mark.stage == migration_mark::reverting) {
    for (auto& plan : *plans) std::swap(plan.retired, plan.installed);
  }
  const auto lines = final_meta_lines(node, mark);
  if (!lines) return lines.error();
  if (auto applied = apply_plans(node.disk(), *plans); !applied) return applied;
  if (auto replaced = node.replace_meta(node.meta(), *lines); !replaced) return replaced;
  // Leftovers are harmless, and are removed with the backups.
  static_cast<void>(discard_staging(node));
  return {};
}

result<void> commit_switch(locked_node& node, const log::meta_properties& meta, const migration_mark& mark) {
  if (auto committed = node.replace_meta(meta, mark.line() + fence_for_both); !committed) return committed;
  return complete_switch(node, mark);
}

}  // namespace
}  // namespace switching

result<void> run_switch(locked_node& node, switch_target target, const std::vector<directory_changes>& changes,
                        const uuid& directory_id) {
  if (switching::is_switching(node.state())) return log::refuse_kafka_directories(node.disk(), node.directories());
  const auto backup = switching::unused_backup_name(node);
  if (!backup) return backup.error();
  if (auto written = switching::write_journals(node, *backup, changes); !written) return written;
  auto meta = node.meta();
  if (meta.directory_id.is_zero()) meta.directory_id = directory_id;
  // Otherwise Jackdaw would rewrite the file at startup, without the line that stops Kafka.
  meta.metadata_directory = meta.directory_id;
  const auto stage = target == switch_target::jackdaw ? log::migration_mark::cutover : log::migration_mark::exporting;
  return switching::commit_switch(node, meta, {std::string(stage), *backup});
}

result<void> finish_switch(locked_node& node) {
  if (!switching::is_switching(node.state())) return {};
  if (auto synced = switching::sync_mark(node); !synced) return synced;
  return switching::complete_switch(node, switching::mark_of(node));
}

result<void> check_revertible(const locked_node& node) {
  const auto incomplete = [](const std::string& why) {
    return fail(errc::not_found,
                "Migration backup is missing or incomplete: " + why +
                    ". To return to Jackdaw without it, start Kafka, stop it and run `jackdaw storage import-kafka`");
  };
  const auto state = node.state();
  if (state == node_state::exporting || state == node_state::reverting) return {};
  if (state != node_state::exported)
    return fail(errc::invalid_argument, "The data directories have no export to revert");
  const auto plans = switching::read_journals(node, switching::mark_of(node).backup);
  if (!plans) return plans.error().code == errc::not_found ? incomplete(plans.error().detail) : plans.error();
  for (const auto& plan : *plans) {
    for (const auto& one : plan.retired) {
      if (!node.disk().exists(plan.path(one.parked))) return incomplete(plan.path(one.parked) + " does not exist");
    }
  }
  return {};
}

result<void> revert_switch(locked_node& node) {
  if (auto possible = check_revertible(node); !possible) return possible;
  auto mark = switching::mark_of(node);
  if (auto finished = finish_switch(node); !finished || mark.stage == log::migration_mark::reverting) return finished;
  if (auto prepared = prepare_staging(node); !prepared) return prepared;
  mark.stage = log::migration_mark::reverting;
  return switching::commit_switch(node, node.meta(), mark);
}

}  // namespace jackdaw::migration
