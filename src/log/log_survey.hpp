// Collects the facts from which opening_rules.hpp decides. It only reads.
#pragma once

#include <vector>

#include "opening_rules.hpp"

namespace jackdaw::log {

// `entries` is the listing of the log's directory. The facts describe it as it will be after `log_facts::repairs`,
// which finish or undo an interrupted compaction and give each lost segment an empty file. errc::invalid_argument if
// the directory belongs to another topic.
result<log_facts> survey_log(disk& d, const open_options& options, std::vector<directory_entry> entries);

// The file `imported-end` (imported_log.cpp).
result<imported_end> read_imported_end(disk& d, const std::string& directory);

}  // namespace jackdaw::log
