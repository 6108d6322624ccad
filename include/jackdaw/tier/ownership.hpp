// Which cluster may write to a root. A copy of a cluster's disks has the same metadata as the original, so only their
// later histories can tell them apart.
//
// The owner keeps renewing a claim: it commits the next one with a random token, and then stores it as an object. It
// renews only after a listing has shown its current claim and no rival. Of two clusters that store the same sequence
// number, at least one therefore sees the other, and at most one continues. No conditional write is needed.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "jackdaw/metadata/remote_records.hpp"
#include "jackdaw/tier/object_store.hpp"

namespace jackdaw::tier {

using metadata::remote_claim;

// A claim that was found at startup can be a running cluster's. It has expired after this many intervals.
inline constexpr int claim_expiry_intervals = 3;

// ROOT/cluster-owner-COUNTDOWN-SEQUENCE-TOKEN-INTERVAL[-RESTARTED_FROM-RESTART_TOKEN]. The countdown puts the newest
// claim before the deleted ones, which a store with versioning or soft delete has to scan. No key has two meanings, so
// a late write is harmless.
std::string claim_key(std::string_view root, const remote_claim& claim);
result<void> store_claim(object_store& store, const std::string& root, const remote_claim& claim);
// In ascending order, with the fields of the key: all claims with the highest sequence number, and the older ones on
// the same page. errc::not_found if the root's marker is missing. `disputes` gets the keys of all disputes, separated
// by commas. `store_time` gets the latest modification time of a claim, or -1: the store's clock has reached it.
result<std::vector<remote_claim>> list_claims(object_store& store, const std::string& root,
                                              std::string* disputes = nullptr, timestamp_ms* store_time = nullptr);
// ROOT/cluster-dispute-RESTARTED_FROM-RESTART_TOKEN-TOKEN, which is listed before the claims (tier/restart_grace.hpp).
// It identifies the rival's restart and the disputing cluster's claim, so that a dismissal covers no other dispute.
std::string dispute_key(std::string_view root, const remote_claim& own, const remote_claim& rival);
// Whether the comma-separated `list` has every one of the comma-separated `keys`.
bool contains_disputes(std::string_view list, std::string_view keys);

// A claim that `own` does not follow from, or null.
const remote_claim* find_rival(const remote_claim& own, std::span<const remote_claim> listed) noexcept;
bool is_listed(const remote_claim& own, std::span<const remote_claim> listed) noexcept;

// A broker's knowledge of its cluster's root.
struct root_view {
  std::string root;
  remote_claim claim;
  std::int64_t found_sequence = 0;  // of the claim that the broker found at startup

  // Whether the claim was made by a cluster that this process is a member of.
  bool is_trusted() const noexcept { return found_sequence == 0 || claim.sequence > found_sequence; }
  bool permits_writes(std::span<const remote_claim> listed) const noexcept;
};

// The last claim to an inherited root. It stops the original cluster permanently.
remote_claim takeover_by(std::string_view root) noexcept;
bool is_takeover(const remote_claim& claim) noexcept;

}  // namespace jackdaw::tier
