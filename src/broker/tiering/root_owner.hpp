// Creates the cluster's root in the store and keeps its claim to it (tier/ownership.hpp). Runs on shard 0 of every
// broker.
//
// The holder renews the claim once per interval. If it stops, for example because it cannot reach the store, another
// broker takes its place. The others send no requests meanwhile.
#pragma once

#include <optional>

#include "copy_guard.hpp"
#include "jackdaw/metadata/image_builder.hpp"
#include "remote_commits.hpp"
#include "root_takeover.hpp"
#include "store_jobs.hpp"
#include "tiering_pools.hpp"

namespace jackdaw::broker {

class root_owner {
 public:
  root_owner(shard_context& shard, remote_commits& commits) : shard_(shard), commits_(commits) {}

  void apply(const metadata::delta& change);
  void stop();

 private:
  task<> run();
  bool needs_root() const;
  bool may_be_original() const;
  time_point renewal_due() const;
  // errc::closed if there is a rival.
  task<result<std::vector<tier::remote_claim>>> check_claims();
  task<result<void>> step();
  task<result<void>> renew(std::vector<tier::remote_claim> listed);
  task<result<void>> store(tier::root_view view, std::vector<tier::remote_claim> listed);
  void set_state(owner_state state);

  shard_context& shard_;
  remote_commits& commits_;
  root_takeover takeover_{shard_};
  copy_guard guard_{shard_};
  tier::root_view view_;
  std::int64_t stored_token_ = 0;  // of the last claim that this broker stored
  time_point changed_at_{};        // when the root or the claim last changed
  duration stagger_{};             // so that the brokers don't all try at once
  bool has_new_broker_ = false;
  std::optional<time_point> silent_since_;  // since then, listings have shown no claim after an untrusted one
  std::optional<time_point> rival_since_;
  bool is_stopped_ = false;
  wait_list changes_;
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
