// The numbers in the requests for cluster links, and the limits that their senders and receivers share.
#pragma once

#include <cstdint>

#include "jackdaw/base/ids.hpp"

namespace jackdaw::link {

enum class action : std::int8_t {
  create = 0,
  alter = 1,
  pause = 2,
  resume = 3,  // also retries the stopped mirrors
  remove = 4,
  // Only in AlterClusterLink. Only the link coordinator accepts sync, promote and failback.
  sync = 5,
  promote = 6,
  failover = 7,
  failback = 8,
  // Only in UpdateClusterLink.
  update_mirrors = 9,
  update_access = 10,
  // In both. Only the link coordinator accepts it in AlterClusterLink.
  recopy = 11,
};

// Of a topic in an AlterClusterLink response.
enum class topic_outcome : std::int8_t {
  ready = 0,     // the action would apply
  waiting = 1,   // a retry may succeed
  rejected = 2,  // the message has the fix
  done = 3,      // by this request or an earlier one
};

// The checks of a promotion that an operator can override: the bits of `skipped_checks`. A failback also
// checks `local_acls`.
enum class promotion_check : std::int32_t {
  stale_offsets = 1,
  mirror_source = 2,
  deleted_records = 4,
  local_acls = 8,
  fence = 16
};

enum class mirror_change : std::int8_t {
  create = 0,
  follow = 1,  // partitions, configs and leader epochs
  stop = 2,
  restart = 3,
  promote = 4,    // of mirrors that are not stopped; all in the request, or none
  fail_over = 5,  // the same, also of stopped mirrors
  attach = 6,     // a failback: a writable topic becomes a mirror
  checkpoint = 7,
  // Only with action::recopy, in which `restart` ends the discard and `create` forgets the deletion of a topic.
  discard = 8,
  skip = 9,  // records offsets that the source deleted before they were copied
};

// The `detail` of DescribeClusterLinks.
enum class detail_level : std::int8_t {
  metadata = 0,    // asks no other broker
  topics = 1,      // adds the lag of each topic, and the coordinator's status
  partitions = 2,  // adds each partition
  this_broker = 3  // between brokers: only the partitions that the receiver leads
};

// Mirrored batches keep their leader epochs, so a mirror's own epoch must be above the source's. The margin lets the
// source change leaders without waiting for this cluster's controller.
inline constexpr std::int32_t epoch_margin = 1000;
constexpr bool needs_higher_epoch(leader_epoch local, leader_epoch source) noexcept {
  return std::int64_t{local.value()} - source.value() < epoch_margin / 2;
}
// A promotion skips this many epochs, which the old primary may still use before it fails back.
inline constexpr std::int32_t promotion_epoch_step = 10'000;
// Leaves room for the margin, promotions and quorum recoveries.
inline constexpr leader_epoch source_epoch_max{1 << 30};

}  // namespace jackdaw::link
