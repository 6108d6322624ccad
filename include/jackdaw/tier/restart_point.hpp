// Chooses the remote segment boundary at which a replica starts an empty local log, and loads the state for it.
#pragma once

#include <optional>
#include <vector>

#include "jackdaw/log/jobs.hpp"
#include "jackdaw/tier/objects.hpp"
#include "jackdaw/tier/reconciliation.hpp"

namespace jackdaw::tier {

struct restart_request {
  offset earliest;  // the lowest usable boundary; at most the tiered end
  bool prefers_tiered_end = false;
  bool allows_missing_state = false;
};

struct restart_point {
  offset at;
  log::remote_prefix prefix{};
  std::vector<transaction_outcome> transactions{};  // that span `at`
  std::optional<error> skipped{};                   // why the preferred boundary was not usable
  bool lacks_state = false;                         // no boundary was usable; `at` is the tiered end
};

// The store responded, but the object is missing or unreadable, so an immediate retry is useless.
bool is_unusable_object(const error& failure) noexcept;

// Blocks on the store. Tries a few other boundaries if an object is unusable. `remote` has ranges.
result<restart_point> load_restart_point(object_store& store, const log_location& where,
                                         const metadata::remote_log& remote, const restart_request& request);

}  // namespace jackdaw::tier
