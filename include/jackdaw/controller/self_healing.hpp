// Self-healing: rebuilds failed replicas, and relieves full disks (docs/operations/balancing.md). A replica has failed
// if it has been out of sync without progress for the offline timeout, as all replicas of an offline broker are.
//
// Moves between brokers carry partition_state::is_balancing, so they share the throttle and the concurrency limit of
// automatic balancing, and any controller can supervise them. Everything else is in memory: a new controller starts its
// timers again and collects new samples. No plan is kept; each move comes from a plan on fresh samples.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/controller/auto_balance.hpp"
#include "jackdaw/controller/disk_samples.hpp"

namespace jackdaw::controller {

inline constexpr std::string_view self_healing_key = "jackdaw.self.healing.enable";

struct healing_settings {
  bool is_enabled = false;
  std::int32_t start_percent = 0;
  std::int32_t stop_percent = 0;
  std::size_t moves_max = 0;
  duration offline_timeout{};
  duration quiet_period{};  // after a broker has started or stopped, and after a partition has moved
  duration interval{};
};

healing_settings healing_settings_of(const metadata::image& image, const broker_config& config);

struct replica_location {
  broker_id broker;
  std::string directory{};  // empty: any
  auto operator<=>(const replica_location&) const = default;
};

// A move between log directories if both locations have the same broker, and otherwise a reassignment.
struct healing_action {
  enum class kind : std::uint8_t { rebuild, relieve, cancel };
  kind what = kind::cancel;
  partition_name partition;
  replica_location source;
  replica_location destination;
  std::string reason{};
  uuid topic{};
  metadata::partition_epoch epoch{};  // a reassignment is dropped if the partition has changed since
  metadata::broker_list target{};

  bool is_local() const noexcept { return source.broker == destination.broker; }
};

struct healing_status {
  enum class phase : std::uint8_t { completed, running, paused, stalled, stopped };
  phase is = phase::completed;
  std::string reason{};
  bool operator==(const healing_status&) const = default;
};

struct healing_step {
  std::vector<healing_action> actions;
  // New replicas that belong in another log directory than their broker has chosen.
  std::vector<std::pair<partition_name, replica_location>> placements;
  std::optional<healing_status> status;  // set if it is to be reported
  broker_epoch_map brokers;              // no reassignment starts if the active brokers have changed since
  bool needs_samples = false;
  bool is_idle = false;  // self-healing is disabled, and none of its moves is left
};

struct healing_survey;

class healer {
 public:
  // Reads every partition and sometimes plans, so it belongs on a worker.
  healing_step next(const metadata::image& image, const broker_config& config, const disk_samples& samples,
                    time_point now);
  const healing_status& status() const noexcept;
  // True even if a slow move makes the status `stalled`, because the other moves continue.
  bool is_running() const noexcept { return status_.is == healing_status::phase::running; }
  // A broker rejected AlterReplicaLogDirs for lack of permission.
  void directory_move_unauthorized(time_point now) { directory_move_unauthorized_at_ = now; }

 private:
  struct round;
  struct watched_replica {
    time_point progressed_at{};
    std::optional<std::int64_t> bytes{};  // in the last sample; -1 if the broker did not report a size
    bool has_failed = false;
  };
  struct watched_broker {
    std::optional<broker_epoch> epoch;
    bool is_active = false;
    time_point since{};
    bool is_catching_up = false;  // since it became active, some replica has always been catching up
    bool is_sampled = false;
    std::map<partition_name, watched_replica> out_of_sync{};  // only while the broker is active
  };
  struct tracked_move {
    healing_action action;
    bool is_own = true;       // false: automatic balancing may have started it
    bool has_started = true;  // false: the action may have been dropped
    std::optional<std::int64_t> least_remaining_bytes{};
    time_point progressed_at{};
    bool is_slow = false;
    std::optional<time_point> replica_offline_since{};  // at the destination
  };

  void watch_brokers(round& r);
  void watch_replicas(round& r);
  void track_moves(round& r);
  void adopt_directory_moves(const round& r);
  void supervise_moves(round& r);
  static std::string reason_to_cancel(const round& r, const tracked_move& move);
  void watch_progress(const round& r);
  void watch_disks(const round& r);
  healing_status decide(round& r);
  std::optional<healing_status> reason_to_wait(const round& r) const;
  bool is_deletion_pending(const round& r) const;
  healing_status start_moves(round& r);
  void report(round& r, healing_status decided);

  std::map<broker_id, watched_broker> brokers_;
  std::map<partition_name, tracked_move> moves_;
  std::map<partition_name, time_point> resting_until_;
  // The disks being relieved, each with the bytes that did not belong to a replica when the relief began.
  std::map<replica_location, std::int64_t> full_disks_;
  std::optional<time_point> moves_changed_at_;  // earlier samples are stale
  std::optional<time_point> planned_with_;      // `requested_at` of the samples
  std::optional<time_point> directory_move_unauthorized_at_;
  std::optional<time_point> paused_since_;
  healing_status status_;
  std::optional<healing_status> slow_move_;
  healing_status reported_;
  time_point reported_at_{};
};

struct applied_healing {
  std::vector<metadata::record> records;
  std::vector<healing_action> actions;  // including the moves between log directories, which have no records
};

// The parts of a step that are still valid in `image`, which can be newer than the step's.
applied_healing apply_healing_step(const metadata::image& image, const broker_config& config, const healing_step& step);

}  // namespace jackdaw::controller
