// The share-partitions of the partitions that this shard leads: one for each group that reads a partition. A
// share-partition is opened by the first fetch, goes on where the replicated state says, and is dropped with the
// leadership or the last session that reads it: the next fetch finds what was changed meanwhile, as when the group's
// offsets are reset.
//
//   fetch -> open (share_opening.cpp) -> read the log, acquire (share_reading.cpp)
//   acknowledge, lock over, session over -> changes -> written at the end of the batch -> waiting members are answered
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "context/shard_context.hpp"
#include "context/waits.hpp"
#include "log_batches.hpp"
#include "partitions/partition_store.hpp"
#include "share_outside.hpp"

namespace jackdaw::broker {

struct share_fetch_item {
  partition_key partition;
  std::size_t answer_at = 0;  // for the caller

  protocol::error_code error = protocol::error_code::none;
  std::uint64_t share_number = 0;  // of the share-partition for which the log was read
  file_slice records{};            // whole batches, which have the acquired records among others
  std::vector<acquired_records> acquired{};
};

// What a member asks of the partitions of one shard, in the order in which they are to be looked at.
struct share_fetch_job {
  std::string group;
  std::shared_ptr<const share_holder> holder;
  std::vector<share_fetch_item> items;
  std::int64_t max_records = 0;
  std::int64_t max_bytes = 0;
  std::int64_t min_bytes = 1;          // that must be available, if it may wait
  std::int64_t available_bytes = 0;    // set by the owner if it acquires nothing because of `min_bytes`
  bool allows_oversized_batch = true;  // the response has no records yet
  bool is_strict = false;
  // If nothing is acquired, the watcher is told once that there may be records, unless it ends the watch before.
  bool may_wait = false;
  fetch_key watcher;
  unique_function<void(std::unique_ptr<share_fetch_job>)> done;
};
using share_fetch_job_ptr = std::unique_ptr<share_fetch_job>;

// Used on one shard's thread only.
class share_partitions {
 public:
  share_partitions(shard_context& shard, partition_store& store, share_outside& outside)
      : shard_(shard), store_(store), outside_(outside) {}

  void fetch(share_fetch_job_ptr job);
  void unwatch(fetch_key watcher);
  // `done` gets error_code::none once the change is stored, or why it failed.
  using done_function = unique_function<void(const partition_problem&)>;
  void acknowledge(const share_key& key, std::string_view member_id, const std::vector<acknowledgement>& all,
                   done_function done);
  void end_session(fetch_key session);
  share_config config_of(const std::string& group);

  // Called after partition_store::apply.
  void apply(const metadata::delta& change);
  // Writes what has changed, and answers waiting members.
  void end_of_batch();

 private:
  struct led_share {
    share_partition core;
    leader_epoch epoch;
    std::int32_t state_epoch = 0;
    std::uint64_t number = 0;           // no other share-partition of this shard has had it
    bool is_stored = false;             // its start is; before that no member gets a record
    std::vector<done_function> unsent;  // callbacks for changes that are yet to be written
    std::vector<done_function> sent{};
    bool is_writing = false;
    bool is_due = false;  // to be written at the end of the batch
    timer_queue::handle locks{};
    timer_queue::handle again{};
    std::set<fetch_key> watchers{};
    std::set<fetch_key> readers{};  // sessions
    std::size_t burials = 0;        // writes to the dead-letter queue that aren't over
  };
  using share_map = std::map<share_key, std::unique_ptr<led_share>>;
  struct reading;

  led_share* find(const share_key& key);
  bool is_led(const share_key& key, const led_share& s) const;
  share_limits limits_of(const share_config& config) const;
  void changed(const share_key& key, led_share& s);
  void write_later(const share_key& key, led_share& s);
  void written(const std::vector<std::pair<share_key, std::uint64_t>>& which,
               const std::vector<protocol::error_code>& codes);
  void locks_over(const share_key& key);
  void write_due();
  void drop_idle();
  void drop(share_map::iterator at, const partition_problem& why);

  // ---- opening
  task<protocol::error_code> ensure_open(share_key key);
  task<protocol::error_code> open(share_key key);
  task<protocol::error_code> find_start(share_key key, leader_epoch epoch, offset* start);

  // ---- reading
  void read(share_fetch_job_ptr job);
  void list(std::shared_ptr<reading> r);
  void acquire(reading& r);
  void finish_fetch(share_fetch_job_ptr job);

  shard_context& shard_;
  partition_store& store_;
  share_outside& outside_;
  share_map open_;
  std::map<share_key, std::vector<resumer<protocol::error_code>>> opening_;  // fetches, in the order of their arrival
  std::map<std::string, share_config> configs_;  // of groups that were asked for since the last change of metadata
  std::map<fetch_key, std::set<share_key>> watched_;
  std::vector<share_key> due_;
  std::vector<share_key> maybe_idle_;
  std::set<fetch_key> to_wake_;
  std::vector<std::pair<done_function, partition_problem>> to_answer_;  // at the end of the batch
  std::uint64_t last_number_ = 0;
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
