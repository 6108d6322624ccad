// The lifetime of backups and staged files, which follows from the mark in meta.properties.
#pragma once

#include <string>

#include "jackdaw/log/kafka_directories.hpp"
#include "jackdaw/migration/layout.hpp"

namespace jackdaw::migration::switching {

bool is_switching(node_state state);
log::migration_mark mark_of(const locked_node& node);
result<void> sync_mark(const locked_node& node);
result<std::string> unused_backup_name(const locked_node& node);

}  // namespace jackdaw::migration::switching
