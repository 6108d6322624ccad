// Makes an elected leader's log continue the committed remote log. The partition is offline meanwhile.
//
//   1. After a quorum recovery, commit the uploads that the metadata has lost.
//   2. If the log is behind or diverged, restart it at the tiered end.
//   3. After a restore, load the restored tail.
//   4. Append the missing transaction markers.
//
// Each step is derived from the log and the image, so any later leader resumes after a crash or an election. Otherwise,
// a cleanly elected leader needs no step, and thus no store.
#pragma once

#include <functional>
#include <set>

#include "follower_steps.hpp"
#include "jackdaw/base/say_once.hpp"
#include "jackdaw/tier/discovery.hpp"
#include "jackdaw/tier/restart_point.hpp"
#include "jackdaw/tier/tail_plan.hpp"

namespace jackdaw::broker {

class leader_reconciler {
 public:
  leader_reconciler(shard_context& shard, partition_table& table, follower_steps& steps)
      : shard_(shard), table_(table), steps_(steps) {}

  static bool must_find_lost_uploads(const metadata::image& image, const hosted_partition& p);
  static bool must_load_tail(const metadata::image& image, const hosted_partition& p);
  bool is_reconciled(const hosted_partition& p) const;
  // Retries while this broker is the elected leader, then has the partition take its role.
  void start(const hosted_partition& p);

 private:
  struct tail_load;
  using store_read = std::function<result<void>(tier::object_store&)>;

  // Null unless the partition waits to lead.
  hosted_partition* find_elected(const partition_key& key) const;
  task<> run(partition_key key);
  task<> attempt(partition_key key, leader_epoch epoch, offset tiered_end);
  // Both return null if the attempt is outdated or the log is busy.
  hosted_partition* find_idle(const partition_key& key, leader_epoch epoch) const;
  hosted_partition* find_writable(const partition_key& key, leader_epoch epoch, offset tiered_end) const;
  log_truncation restart_of(const hosted_partition& p, tier::restart_point& point) const;
  bool complete_transactions(hosted_partition& p, const tier::restart_point& point);
  const metadata::remote_log* remote_log_of(const hosted_partition& p) const;
  bool append_marker(hosted_partition& p, const log::producer_description& producer, bool commits);
  task<result<void>> read_store(store_read read);
  task<> report_and_back_off(partition_key key, const char* what, error why, const char* advice);

  // ---- leader_reconciler_uploads.cpp
  task<> recover_uploads(partition_key key, leader_epoch epoch);
  task<result<void>> find_lost_uploads(partition_key key, leader_epoch epoch, tier::log_location where,
                                       tier::discovered_segments* found);
  task<result<void>> commit_uploads(metadata::remote_update update, const tier::discovered_segments* found);

  // ---- leader_reconciler_tail.cpp. errc::closed means that the attempt is outdated.
  task<> load_tail(partition_key key, leader_epoch epoch);
  task<result<void>> load_plan(tail_load* load);
  task<result<void>> start_log(tail_load* load);
  task<result<void>> load_sources(tail_load* load);
  task<result<void>> load_chunk(tail_load* load, std::string object, tier::chunk part);
  task<result<void>> append_batches(tail_load* load, std::vector<std::byte>* content);
  task<result<void>> skip_object(const tail_load* load, std::string object, error why);
  task<result<void>> finish_tail(tail_load* load);
  task<> wait_for_flush(partition_key key, leader_epoch epoch, offset end);

  shard_context& shard_;
  partition_table& table_;
  follower_steps& steps_;
  std::set<partition_key> running_;
  const hosted_partition* taking_role_ = nullptr;  // its remaining transactions are really open
  say_once logged_{{.keys_max = 1000, .again_after = std::chrono::minutes(1)}};
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
