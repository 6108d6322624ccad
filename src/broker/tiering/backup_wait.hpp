// Decides how far an uncleanly elected leader depends on its backup (backup_recovery.hpp).
#pragma once

#include <cstdint>

#include "tiering_pools.hpp"

namespace jackdaw::broker {

enum class elected_log_state : std::uint8_t {
  has_records,
  empty,    // it was on the disk at startup, so the partition may never have had records
  missing,  // empty and created since startup, or the only replica and known to have lost records
  loading,  // a load from the backup is planned or unfinished
};

struct backup_wait_facts {
  elected_log_state log = elected_log_state::has_records;
  owner_state owner = owner_state::owned;
  bool awaits_ownership = false;  // the attempt found records, but the ownership of the root was not verified
  bool allows_missing = false;    // jackdaw.remote.allow.missing.state
};

struct backup_wait {
  bool searches = false;         // the leader compares its log with the backup
  bool ignores_backoff = false;  // even if the store has just failed for another partition
  bool retries = false;          // after a failed attempt, the partition stays offline
  bool operator==(const backup_wait&) const = default;
};

constexpr backup_wait decide_backup_wait(const backup_wait_facts& facts) noexcept {
  using enum elected_log_state;
  const bool is_lost = facts.log == missing || facts.log == loading;
  // A cluster that was started from copied or older disks must not load the original's later records. A log without
  // records of its own can wait for the verification.
  const bool may_own =
      facts.owner == owner_state::owned || (facts.owner == owner_state::unverified && facts.log != has_records);
  return {.searches = may_own,
          .ignores_backoff = is_lost,
          .retries = !facts.allows_missing && (is_lost || (facts.log == empty && facts.awaits_ownership))};
}

}  // namespace jackdaw::broker
