// The mirror partitions of one fetcher: where each is fetched from, and what each response means.
//
//   due --position--> in the session of its source leader --row--> write --position--> ...
//    ^------------- error, backlog or no position: after a backoff -------------'
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "jackdaw/link/copied_records.hpp"
#include "jackdaw/link/divergence.hpp"
#include "jackdaw/link/fetch_lag.hpp"
#include "jackdaw/link/fetch_session.hpp"
#include "jackdaw/link/log_start.hpp"
#include "jackdaw/link/missed_markers.hpp"
#include "jackdaw/link/source_batches.hpp"
#include "jackdaw/link/source_metadata.hpp"
#include "jackdaw/protocol/messages/fetch.hpp"

namespace jackdaw::link {

// Far beyond any real log, and far from overflowing.
inline constexpr offset source_offset_max{std::int64_t{1} << 62};

struct mirror_source {
  std::string name;
  uuid id;                 // at the source
  bool is_active = false;  // false: paused or stopped, so only the last known lag is kept
  bool is_stopped = false;
  std::optional<duration> delete_retention{};  // of a compacted topic
  bool is_protected = false;                   // the mirror keeps the records that the source deletes
  bool operator==(const mirror_source&) const = default;
};

// For the partition's owner. Without `write`, it only asks for the position.
struct owner_call {
  mirror_key key;
  std::optional<mirror_write> write{};
  std::vector<std::byte> own_batch{};  // if not empty, it replaces the batches of `write`
};

// Fetched batches among which compaction has removed records. They are written only after on_gap().
struct gap_check {
  mirror_key key;
  mirror_write write;
  mirror_source source;
  leader_epoch source_epoch;
  time_point fetched_at;
  bool has_records = false;      // the mirror
  bool needs_history = false;    // the lag began before this leader
  bool is_harmless = false;      // a Jackdaw source confirmed that the gaps held no tombstone or marker
  offset removed_end{0};         // as a Jackdaw source reported it with the batches
  offset probed_removed_end{0};  // and with the probes
  // As the source described it after the fetch. The mirror's own config can be outdated, for example after an outage.
  std::optional<duration> described_retention{};
  std::optional<record_recount> recount{};

  // A Fetch outside the session. It has views into this object.
  protocol::fetch_request probe(offset from, std::int32_t max_bytes) const;
  // The records of its response, or why the response is unusable.
  result<bytes_view> on_probe(const protocol::fetch_response& response);
};

// What survives restarts and leader changes, by the wall clock.
struct mirror_history {
  timestamp_ms now;
  timestamp_ms copy_began{-1};  // -1: the log has records from before a failback
  timestamp_ms newest{-1};      // the largest timestamp of those records
  metadata::mirror_checkpoint checkpoint{};
  std::optional<std::int64_t> earlier_retention_ms{};  // the lowest since the copy began
};

// Whether the controller should replace the checkpoint that it has.
bool is_checkpoint_due(const metadata::mirror_checkpoint& stored, const metadata::mirror_checkpoint& current);

// Offsets that the source deleted before they were copied. An empty range shows where an empty mirror's copy began.
struct skipped_range {
  mirror_key key;
  offset first;
  offset end;
};
enum class skip_outcome : std::uint8_t { stored, retry };

struct fetch_effects {
  std::vector<owner_call> writes;  // views into the response
  std::vector<gap_check> gaps;     // the same
  std::vector<std::pair<mirror_key, fetch_point>> out_of_range;
  std::vector<tail_check> tails;
  std::map<uuid, leader_epoch> high_epochs;  // of batches that wait for a higher local epoch
  std::map<uuid, mirror_stop> stops;
  std::size_t record_bytes = 0;
  bool is_throttled = false;  // the source withheld the response because of a quota
};

struct fetch_status {
  mirror_key key;
  offset mirror_end;
  offset source_end;  // -1: unknown
  duration lag;
  duration idle_time;
  std::string_view error;
  bool is_active;
};

class fetch_state {
 public:
  // ---- the local cluster. `add` also updates the topic, and reads the partition's position again.
  void add(const mirror_key& key, const mirror_source& source, time_point now);
  void remove(const mirror_key& key);
  void remove_topic(const uuid& topic);
  bool empty() const noexcept { return topics_.empty(); }
  // After the connections were replaced.
  void restart(time_point now);

  // ---- the owners
  time_point next_due() const noexcept { return due_.empty() ? time_point::max() : due_.begin()->first; }
  std::vector<owner_call> take_due(time_point now);
  void on_outcome(const mirror_key& key, const mirror_outcome& outcome, time_point now);

  // ---- the source's metadata
  bool needs_metadata() const noexcept { return needs_metadata_; }
  // The topics to request.
  std::vector<std::string> begin_metadata();
  void on_metadata(const source_metadata& metadata);
  void on_metadata_failure(const std::string& why);
  const std::string& name_of(const uuid& id) const { return topics_.at(id).source.name; }

  // ---- one source broker
  std::vector<broker_id> busy_brokers() const;
  bool has_partitions(broker_id broker) const;
  bool has_topic_ids() const noexcept { return by_source_id_.size() == topics_.size(); }
  // False if its Fetch version lacks LastFetchedEpoch.
  void set_validates_epochs(broker_id broker, bool value);
  // Of the next request. Each new connection to the source has another ID.
  void set_connection(broker_id broker, std::uint64_t id) { brokers_.at(broker).connection = id; }
  // If so, the next request must have a version without preferred read replicas.
  bool avoids_read_replicas(broker_id broker, time_point now) const { return now < brokers_.at(broker).direct_until; }
  // The request has views into this object.
  protocol::fetch_request next_request(broker_id broker, std::int32_t max_bytes, time_point now);
  fetch_effects on_response(broker_id broker, const protocol::fetch_response& response, time_point now);
  void on_failure(broker_id broker, const std::string& why, time_point now);
  // The source's offsets for a fetch that was out of range; -1 if it did not return them.
  std::optional<mirror_stop> on_range(const mirror_key& key, const fetch_point& fetched, offset start, offset end,
                                      time_point now);
  // The log start offsets that this broker must confirm before they delete or skip records.
  std::vector<start_check> take_start_checks(broker_id leader, time_point now);
  // `data` is from current_leader_entries(), or null if a request failed. May add a stop to `out`.
  void on_start(const start_check& check, const protocol::fetch_response::partition_data* data,
                const metadata::mirror_skips& stored, fetch_effects& out, time_point now);
  // Returns a fetch at the reported log start offset for each check that would skip offsets. The source may delete the
  // records at that offset before the skip is confirmed and recorded, so the caller fetches and holds them first.
  std::vector<start_check> plan_prefetches(std::span<const start_check> checks);
  bool awaits_skip(const start_check& prefetch);
  // `data` is from current_leader_entries(). It is ignored unless the partition now continues at its fetch offset.
  void on_prefetch(const start_check& prefetch, const protocol::fetch_response::partition_data& data,
                   fetch_effects& out, time_point received_at);
  std::vector<mirror_key> partitions_at(broker_id broker) const;
  source_partition source_of(const mirror_key& key);
  // The high watermark that ListOffsets returned after a throttled response; -1 if it returned none.
  void on_listed_end(const mirror_key& key, offset end, time_point now);
  // May add a stop to `out`.
  void on_tail(const tail_check& check, const result<tail_match>& match, fetch_effects& out, time_point now);
  // Sets `gap.recount` if the mirror would otherwise stop because of its lag, and a recount can prevent that.
  void plan_recount(gap_check& gap, const mirror_history& history);
  // Adds a stop or a write to `out`. The search of `markers` and the recount must be complete.
  void on_gap(const gap_check& gap, const mirror_history& history, const missed_markers& markers, fetch_effects& out,
              time_point now);
  void on_gap_failure(const mirror_key& key, std::string why, time_point now);

  // ---- the controller. A partition passes a range only after on_skip().
  bool has_skips() const noexcept { return !unrecorded_.empty(); }
  std::vector<skipped_range> take_skips();
  void on_skip(const skipped_range& range, skip_outcome outcome, time_point now);

  void for_each_status(time_point now, const std::function<void(const fetch_status&)>& visit) const;
  // Of the partitions of compacted topics whose lag is known. `wall` is the same moment as `now`.
  using checkpoint_visitor = std::function<void(const mirror_key&, const metadata::mirror_checkpoint&)>;
  void for_each_checkpoint(time_point now, timestamp_ms wall, const checkpoint_visitor& visit) const;

 private:
  struct partition {
    explicit partition(time_point now) : lag(now) {}
    offset fetch_offset() const { return std::max(position->log_end, source_start); }
    // False if its lag may have begun before this fetcher, and matters for the records that the mirror has.
    bool knows_exposure() const noexcept { return lag.is_exact() || (intact_at && !was_resumed); }

    std::optional<mirror_position> position;
    source_partition source;
    broker_id session;          // that fetches it
    bool is_confirmed = false;  // that session has returned a row without an error
    bool is_backing_off = false;
    bool was_stopped = false;
    bool was_resumed = false;  // an operator has accepted missed tombstones until the mirror catches up
    // A response showed no removed tombstone or marker ahead of the mirror. Nothing: only an earlier leader can know.
    std::optional<bool> has_passed_removals;
    std::optional<time_point> intact_at;  // the source still had every record of the mirror
    copied_records copied;
    source_epochs epochs;
    std::optional<time_point> due;
    duration backoff{};
    offset source_start{0};  // confirmed by the source's leader
    offset copy_start{0};    // `source_start` when the first batch was fetched; 0 if an earlier fetcher did that
    source_start_reports starts;
    time_point paused_at{};             // when a backoff last removed it from a session
    bool has_begun = false;             // the source's log start offset was known, so a later one means skipped records
    std::optional<skipped_range> skip;  // not recorded yet
    broker_id read_replica;             // to which the source's leader has redirected it
    int unserved_redirects = 0;         // since a read replica last responded without an error
    time_point listed_at{};
    fetch_lag lag;
    std::string error;
  };
  struct topic {
    mirror_source source;
    // A tombstone keeps the delete.retention.ms that applied when it was first compacted.
    std::optional<duration> earlier_retention;  // the lowest one before `retention_raised_at`
    time_point retention_raised_at{};
    std::map<partition_id, partition> partitions;
  };
  // For how long the source may have been compacting records of the mirror with tombstones that the mirror lacks.
  struct exposure {
    duration lag;
    std::optional<duration> retention;  // the lowest delete.retention.ms during that time
    bool is_too_long() const noexcept { return retention && lag > *retention; }
  };
  struct source_broker {
    fetch_session session;
    bool validates_epochs = true;
    std::uint64_t connection = 0;
    time_point direct_until{};  // a read replica that it preferred has failed
    time_point starts_checked_at{};
    time_point responded_at{};
    std::optional<time_point> throttled_at;  // if its last response was withheld
  };
  using row = protocol::fetch_response::partition_data;

  partition* find(const mirror_key& key);
  // The partition must have a position.
  mirror_write write_for(const mirror_key& key, const partition& p, mutable_bytes batches = {}) const;
  // Puts the partition into the session in which it belongs, if any.
  void place(const mirror_key& key, partition& p);
  void leave_session(const mirror_key& key, partition& p);
  void schedule(const mirror_key& key, partition& p, std::optional<time_point> when);
  void back_off(const mirror_key& key, partition& p, duration least, time_point now);
  void fail(const mirror_key& key, partition& p, std::string why, time_point now);
  void on_row(const mirror_key& key, partition& p, const row& data, fetch_effects& out, time_point now);
  void on_records(const mirror_key& key, partition& p, const row& data, fetch_effects& out, time_point now);
  // If so, it adds the check to `out`, and the response is ignored.
  bool needs_tail_check(const mirror_key& key, partition& p, const row& data, fetch_effects& out);
  // Whether a source log that is shorter than the mirror may only belong to an outdated leader.
  bool is_range_inconclusive(partition& p, const fetch_point& fetched, offset start, offset end, time_point now);
  void report_start(const mirror_key& key, partition& p, const reported_start& reported);
  // Whether the entry's log start offset would delete all records of the mirror. Whether the entry continues the
  // mirror depends on that, so it is ignored until the offset is confirmed.
  bool waits_for_start(const mirror_key& key, partition& p, const row& data, time_point now);
  // Whether the leader may be outdated, or lead a re-created topic. May add a stop to `out`.
  static bool has_lower_epoch(const start_check& check, partition& p, fetch_effects& out, time_point now);
  void on_later_start(const mirror_key& key, partition& p, offset start, const metadata::mirror_skips& stored,
                      time_point now);
  // Whether the entry sends the partition to a preferred read replica, or back to the leader.
  bool is_redirected(const mirror_key& key, partition& p, const row& data, fetch_effects& out, time_point now);
  void on_high_watermark(const mirror_key& key, partition& p, offset end, time_point now);
  // Whether it only seems up to date, because a quota hides the source's new records.
  bool may_be_behind(const partition& p) const;
  static std::optional<mirror_stop> missed_removals(const mirror_key& key, const partition& p, offset from,
                                                    offset removed_end);
  static bool may_lack_tombstones(const gap_check& gap, const partition& p, const exposure& exposed);
  static void update_source(topic& t, const mirror_source& source, time_point now);
  fetch_lag confirmed_lag(const partition& p) const;
  static exposure known_exposure(const topic& t, const partition& p, const fetch_lag& lag, time_point now);
  exposure exposure_at(const gap_check& gap, const partition& p, const mirror_history& history) const;

  std::map<uuid, topic> topics_;
  std::map<std::string, uuid, std::less<>> by_name_;
  std::map<uuid, uuid> by_source_id_;
  std::map<broker_id, source_broker> brokers_;
  std::set<std::pair<time_point, mirror_key>> due_;
  std::set<mirror_key> unrecorded_;
  std::set<mirror_key> unconfirmed_starts_;
  bool needs_metadata_ = false;
};

}  // namespace jackdaw::link
