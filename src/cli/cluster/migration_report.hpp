// The output and exit status of the migration commands.
#pragma once

#include <variant>

#include "jackdaw/migration/findings.hpp"
#include "kit/context.hpp"

namespace jackdaw::cli {

struct migration_report {
  std::vector<std::pair<std::string, std::variant<std::string, std::int64_t, std::vector<std::string>>>>
      facts;  // by JSON field name
  migration::findings found;
  std::vector<std::string> unchecked;
  // Replaced if there is a blocker or something is unchecked.
  std::string status;
  std::string next_step;

  void add(const migration::findings& more);
  // The operation stopped, possibly after it had changed files.
  void add_error(const error& why);
};

// Throws afterward if there is a blocker or something is unchecked.
void print_migration_report(const context& ctx, migration_report report);

}  // namespace jackdaw::cli
