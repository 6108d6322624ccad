// Collects the facts from which opening_rules.hpp decides.
#pragma once

#include "opening_rules.hpp"

namespace jackdaw::log {

// Completes the listing first: like the swaps that examine_directory() finishes, a lost segment's placeholder file must
// exist before the segments can be counted. That changes no record, and the rest only reads.
result<log_facts> survey_log(disk& d, const open_options& options, directory_content content);

// The file `imported-end` (imported_log.cpp).
result<imported_end> read_imported_end(disk& d, const std::string& directory);

}  // namespace jackdaw::log
