// The part of root_owner that protects a stopped cluster from a copy with the same addresses (tier/restart_grace.hpp).
#pragma once

#include <map>
#include <string>

#include "disk_identity.hpp"
#include "store_jobs.hpp"

namespace jackdaw::broker {

class copy_guard {
 public:
  explicit copy_guard(shard_context& shard) : shard_(shard) {}

  // Of the disks at startup. Valid after load().
  disk_origin origin() const noexcept { return origin_; }
  task<> load();
  // Call it regularly while the broker trusts its claim and sees no rival.
  task<> confirm(tier::root_view view);
  // Stores a dispute if `rival` may belong to a copy of this cluster.
  task<> dispute(tier::root_view view, tier::remote_claim rival);

 private:
  void log_suspended_deletions(const tier::root_view& view);

  shard_context& shard_;
  disk_origin origin_ = disk_origin::unproven;
  bool has_identity_ = false;
  store_retries identity_retries_;
  store_retries dispute_retries_;
  std::map<std::string, std::int64_t> disputed_;  // this broker's disputes, with the rival's restart token
  std::int64_t logged_restart_ = 0;
  std::string logged_dispute_;
};

}  // namespace jackdaw::broker
