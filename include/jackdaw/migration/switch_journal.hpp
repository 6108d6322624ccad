// Hands a node's directories from one program to the other with a journaled list of renames. Nothing is deleted:
// retired and replaced files move into a backup. Replacing meta.properties commits the switch and keeps both programs
// from starting; replacing it again completes the switch.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "jackdaw/migration/layout.hpp"
#include "jackdaw/migration/partition_files.hpp"

namespace jackdaw::migration {

enum class switch_target : std::uint8_t { jackdaw, kafka };

// Creates an empty staging_directory() in each data directory.
result<void> prepare_staging(const locked_node& node);
// Removes them, and the migration directories that have no backup. Rejected during a switch.
result<void> discard_staging(const locked_node& node);

// Applies `changes`, and installs each entry of the staging directories, except meta.properties, under its own name.
// Syncs all staged files itself. A retired name that does not exist is skipped. `directory_id` is used if the metadata
// directory has none. After an error, node.state() shows whether the switch was committed.
result<void> run_switch(locked_node& node, switch_target target, const std::vector<directory_changes>& changes,
                        const uuid& directory_id = {});
// Completes an interrupted switch or revert. Does nothing in other states.
result<void> finish_switch(locked_node& node);

// In the states exported, exporting and reverting: fails if the backup is incomplete.
result<void> check_revertible(const locked_node& node);
// In the state exported: the directory that has Jackdaw's metadata log.
result<std::string> export_backup_directory(const locked_node& node);
// Deletes what the export installed and restores its backup. The caller must check that Kafka has not run.
result<void> revert_switch(locked_node& node);

struct backup_report {
  std::vector<std::string> directories;  // empty if there is no backup
  std::uint64_t size_bytes = 0;
};

// Deletes the backups of all completed switches, or without `execute` lists them. The server can be running.
result<backup_report> remove_backup(log::disk& d, const broker_config& config, bool execute);

}  // namespace jackdaw::migration
