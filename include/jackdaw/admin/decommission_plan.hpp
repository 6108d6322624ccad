// Decides the next step of `jackdaw cluster decommission` from the cluster's state alone, so that any run can resume
// another.
//
//   cordon -> reassign -> await_replicas -> await_shutdown -> remove_voter -> unregister -> done
//
// A voter is removed after it has stopped, because auto-join would add a running one again. It is removed earlier only
// if its shutdown would otherwise cost the quorum its majority.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "jackdaw/admin/reassignment_plans.hpp"

namespace jackdaw::admin {

struct observed_node {
  bool is_registered = false;   // as a broker
  bool is_live = false;         // registered and not fenced
  bool is_cordoned = false;     // known for live brokers only
  bool ignores_cordon = false;  // accepted the setting, but is too old to implement it
  bool is_voter = false;
  bool follows_quorum = false;  // the active controller heard from it recently
  bool may_auto_join = true;    // false only if its configuration is known
  std::string rack{};
  uuid directory{};                            // of a voter
  std::size_t stored_replicas = 0;             // as reported by the broker; known for live brokers that are leaving
  std::size_t default_replication_factor = 0;  // 0: unknown
  std::size_t min_insync_replicas = 0;

  bool is_running() const noexcept { return is_live || follows_quorum; }
};

struct observed_partition {
  std::string topic;
  partition_id id;
  broker_id leader;     // -1: none
  broker_ids replicas;  // includes `adding` and `removing`
  broker_ids in_sync;
  broker_ids adding{};
  broker_ids removing{};

  // The replicas after and before the reassignment in progress.
  broker_ids target() const;
  broker_ids original() const;
};

struct observed_cluster {
  std::map<broker_id, observed_node> nodes;  // has every replica's broker and every leaving node
  std::vector<observed_partition> partitions;
  bool may_omit_topics = false;  // for lack of permission
  disk_survey disks{};           // empty if no move remains to be planned
};

struct decommission_goal {
  broker_ids nodes;
  bool drain_only = false;
  std::int32_t disk_limit_percent = default_disk_limit_percent;

  bool includes_any(const broker_ids& ids) const;
  bool is_being_vacated(const observed_partition& p) const {
    return includes_any(p.removing) && !includes_any(p.target());
  }
};

// Bounds the load on the brokers, and keeps a topic's throttled replicas within the size limit of a configuration
// value.
inline constexpr std::size_t concurrent_decommission_moves = 400;

struct decommission_step {
  enum class kind { reject, cordon, reassign, await_replicas, await_shutdown, remove_voter, unregister, done };

  kind is = kind::done;
  broker_ids nodes{};
  std::vector<partition_move> moves{};  // all that have yet to start
  std::string reason{};                 // of a rejection, or of a wait that needs the operator's attention

  std::size_t start_count = 0;  // of `moves`, for `reassign`

  bool is_drained() const noexcept { return is >= kind::await_shutdown; }
};

decommission_step next_decommission_step(const observed_cluster& cluster, const decommission_goal& goal);

// The moves that have yet to start.
result<reassignment_plan> plan_decommission(const observed_cluster& cluster, const decommission_goal& goal);

// "broker 3", "nodes 4, 5".
std::string format_nodes(std::string_view noun, const broker_ids& ids);

}  // namespace jackdaw::admin
