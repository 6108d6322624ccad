// Decides whether a resend can write its next step. Pure.
//
// One resend of a topic at a time holds a lease, which is part of a committed offset's metadata. OffsetCommit has no
// compare-and-set, so a resend commits its lease, waits, and writes only if the lease is still its own.
//
// The lease records a step before its first Produce request, and its completion after the progress is committed. No
// Kafka request can fence that Produce without a transactional ID, which would need another ACL. So the expiry only
// limits how long other resends wait: they never assume that an unfinished step wrote nothing.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "jackdaw/admin/bulk_resend.hpp"

namespace jackdaw::admin {

inline constexpr std::int64_t resend_writing_lease_ms = 20'000;
// Exceeds the rate limit's wait between two steps.
inline constexpr std::int64_t resend_idle_lease_ms = 5'000;
// Must exceed the time from another resend's OffsetFetch to its OffsetCommit.
inline constexpr std::int64_t resend_lease_wait_ms = 500;
inline constexpr std::size_t resend_lease_bytes_max = 80;

struct resend_lease {
  producer_id holder;
  std::int64_t expires_ms = 0;                           // 0: released
  resend_position step_end{partition_id{0}, offset{0}};  // of the last step that the holder started; steps ascend
  bool is_writing = false;                               // that step is not complete

  bool is_live(std::int64_t now_ms) const noexcept;
  bool operator==(const resend_lease&) const = default;
};

// How many records of a step the committed progress covers.
enum class resend_overlap { none, some, all };

struct planned_resend_step {
  producer_id producer;
  resend_position end;  // exclusive
  resend_overlap overlap = resend_overlap::none;
  bool accepts_duplicates = false;
};

enum class resend_step_action {
  write,
  retry,           // the step has started, but is not complete
  repeat,          // the step is complete, and the leaders deduplicate it
  acquire,         // commit the lease, wait, and decide again
  replan,          // omit the records that another resend wrote
  wait,            // another resend is running
  stop_abandoned,  // another resend may have written a step that it did not commit
  stop_unleased,   // the same, but after a commit without the lease, as by 0.5.0
};
resend_step_action decide_resend_step(const std::optional<resend_lease>& stored, const planned_resend_step& step,
                                      std::int64_t now_ms) noexcept;

std::string resend_lease_prefix(const resend_lease& lease);
// Removes the lease from the start of `metadata`.
std::optional<resend_lease> take_resend_lease(std::string_view& metadata);

}  // namespace jackdaw::admin
