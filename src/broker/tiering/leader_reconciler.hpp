// Makes an elected leader's log continue the committed remote log. The partition is `preparing` meanwhile.
//
//   1. After a topic restore, copy the source's remote segments.
//   2. If the log is behind or diverged, restart it at the tiered end.
//   3. After a restore, load the restored tail.
//   4. Append the missing transaction markers.
//
// Each step is derived from the log and the image, so any later leader resumes after a crash or an election. Otherwise,
// a cleanly elected leader needs no step, and thus no store.
#pragma once

#include <functional>
#include <set>

#include "jackdaw/base/say_once.hpp"
#include "jackdaw/tier/restart_point.hpp"
#include "jackdaw/tier/tail_plan.hpp"
#include "restart_loader.hpp"

namespace jackdaw::broker {

class remote_commits;

class leader_reconciler {
 public:
  // `commits` is null without an object store.
  leader_reconciler(shard_context& shard, partition_store& partitions, const partition_extension& owner,
                    restart_loader& loader, remote_commits* commits)
      : shard_(shard), partitions_(partitions), owner_(owner), loader_(loader), commits_(commits) {}

  // Whether the elected leader needs no further step.
  static bool is_reconciled(const metadata::image& image, partition& p);
  // Takes the next step, or backs off after a failure.
  task<> take_step(partition_key key, leader_epoch epoch);

  // ---- Also used by backup_recovery and upload_recovery.
  using store_read = std::function<result<void>(tier::object_store&)>;
  using marker_report = void (*)(shard_context&, const partition&, const log::producer_description&, offset plan_end);
  const metadata::remote_log* remote_log_of(const partition& p) const;
  // Null unless the partition waits to lead.
  partition* find_elected(const partition_key& key) const;
  // Null if the attempt is outdated or the log is busy.
  partition* find_idle(const partition_key& key, leader_epoch epoch) const;
  // Does nothing if the attempt has become outdated while it waited for the log.
  task<> restart_log(partition_key key, leader_epoch epoch,
                     unique_function<std::optional<log_truncation>(partition&)> plan);
  // Appends the plan's batches from the log end offset, which is at least its start, and completes the open
  // transactions that began at or after `completes_from`. Calls `report` before each marker.
  task<result<void>> load_records(partition_key key, leader_epoch epoch, tier::tail_plan plan, offset completes_from,
                                  marker_report report);
  task<result<void>> read_store(store_read read);
  task<> report_and_back_off(partition_key key, const char* what, error why, const char* advice);

 private:
  struct tail_load;
  struct progress final : partition_attachment {
    leader_epoch completed_in;  // the transactions that are still open in this epoch are really open
  };

  static bool must_load_tail(const metadata::image& image, const partition& p);
  task<> attempt(partition_key key, leader_epoch epoch, offset tiered_end);
  // Like find_idle(), and null if the tiered end has changed.
  partition* find_writable(const partition_key& key, leader_epoch epoch, offset tiered_end) const;
  log_truncation restart_of(const partition& p, const tier::restart_point& point) const;
  bool complete_transactions(partition& p, const tier::restart_point& point);
  bool append_marker(partition& p, const log::producer_description& producer, bool commits);

  // ---- the tail. errc::closed means that the attempt is outdated.
  task<> load_tail(partition_key key, leader_epoch epoch);
  task<result<void>> load_plan(tail_load* load);
  task<result<void>> copy_archive(tail_load* load);
  task<result<void>> continue_remote_log(const tail_load* load);
  task<result<void>> start_log(tail_load* load);
  task<result<void>> load_sources(tail_load* load);
  task<result<void>> load_chunk(tail_load* load, std::string object, tier::chunk part);
  task<result<void>> append_batches(tail_load* load, std::vector<std::byte>* content,
                                    std::optional<timestamp_ms> arrival);
  task<result<void>> skip_object(const tail_load* load, std::string object, error why);
  task<result<void>> finish_tail(tail_load* load);
  task<> wait_for_flush(partition_key key, leader_epoch epoch, offset end);

  shard_context& shard_;
  partition_store& partitions_;
  const partition_extension& owner_;
  restart_loader& loader_;
  remote_commits* commits_;
  say_once logged_{{.keys_max = 1000, .again_after = std::chrono::minutes(1)}};
};

}  // namespace jackdaw::broker
