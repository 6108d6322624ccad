// Compares a replica's log with the committed remote log, which wins if they differ. Pure.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "jackdaw/log/partition_log.hpp"
#include "jackdaw/metadata/remote_log.hpp"

namespace jackdaw::tier {

enum class log_relation : std::uint8_t {
  continues,  // the log reaches the tiered end, with the same history
  behind,
  diverged,
};

log_relation relation_to(const metadata::remote_log& remote, const log::leader_epochs& epochs, offset log_end) noexcept;

inline bool continues_remote_log(const log::partition_log& local, const metadata::remote_log& remote) noexcept {
  return relation_to(remote, local.epochs(), local.log_end_offset()) == log_relation::continues;
}

// Uploads end at or below the last stable offset. A transaction that starts below the tiered end was therefore
// completed, and a log in which it is still open has lost the marker.
bool lacks_marker(const metadata::remote_log& remote, const log::producer_description& producer) noexcept;

// The outcomes of the transactions that span the end of a remote segment. `stored` is the producer state
// at `end`.
struct transaction_outcome {
  producer_id id;
  bool is_committed = false;
  bool operator==(const transaction_outcome&) const = default;
};
std::vector<transaction_outcome> outcomes_at(offset end, std::span<const log::producer_description> stored,
                                             std::span<const log::aborted_transaction> aborted);

}  // namespace jackdaw::tier
