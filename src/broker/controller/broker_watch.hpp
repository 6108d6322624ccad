// Which brokers are alive, as the active controller sees it, and what follows: it fences brokers that are dead or
// silent, and brings partitions in line with the active ones. Exists only while this node leads.
//
//   unfenced --the transport says dead, or nothing heard for broker.session.timeout.ms--> fenced --it asks--> unfenced
//   unfenced --no node reaches it (peer_silence.hpp)--> left out (silent_brokers.hpp) --heard again--> unfenced
//                                                           '--broker.session.timeout.ms--> fenced
//   unfenced --it responds, but applies no metadata (stale_brokers.hpp)--> fenced --it catches up and asks--> unfenced
//
// A broker is heard by its answers to the metadata log's appends: if it follows the log, it is alive.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "active_controller.hpp"
#include "context/shard_context.hpp"
#include "jackdaw/controller/longest_logs.hpp"
#include "jackdaw/controller/stale_brokers.hpp"
#include "jackdaw/controller/walks.hpp"
#include "preferred_leaders.hpp"
#include "quorum/broker_requests.hpp"
#include "quorum/quorum.hpp"
#include "state/cluster_state.hpp"

namespace jackdaw::broker {

// Shard 0's thread only.
class broker_watch {
 public:
  // `down`: the peers that the transport knows to be dead, kept by peer_liveness. All arguments outlive the watch.
  broker_watch(shard_context& control_shard, const quorum& q, cluster_state& state, active_controller& decides,
               const std::set<broker_id>& down);
  broker_watch(const broker_watch&) = delete;
  broker_watch& operator=(const broker_watch&) = delete;
  ~broker_watch();

  // `down` has one more broker.
  void peer_down(broker_id id);
  // No node reaches the broker any more; or one that was left out is heard again.
  void leave_out(broker_id id);
  void take_back(broker_id id);
  // More entries are applied: brokers may have come, gone or changed, or settings that decide on leaders.
  void applied();
  // This process stood still until now, and what registered brokers sent meanwhile may not be read yet.
  void listens_again() { listens_since_ = shard_.now.steady; }
  // Whether the registered broker with this id is alive, and the request comes from another node with the same id.
  bool has_double(const metadata::image& image, const registration_request& request) const;
  bool has_stale_metadata(broker_id id) const { return lag_.is_stale(id); }
  // Whether the broker has applied enough metadata to be unfenced. `reported` is the position in its heartbeat.
  bool is_caught_up(broker_id id, raft_index reported = {}) const;
  // `done` runs when partitions are in line with everything that was submitted before, or at the watch's end.
  void when_in_line(unique_function<void()> done);
  bool is_walking() const noexcept { return walking_.has_value(); }
  // controller::partitions_to_measure, which looks at all partitions only after the cluster's state has changed.
  std::vector<controller::partition_number> partitions_to_measure(std::size_t most);
  // Whether the last such call waited for a broker, so that the result can change without a new state.
  bool awaits_restart() const noexcept { return !restarting_.empty(); }
  // How often the watch has begun to look at all partitions.
  std::uint64_t walks() const noexcept { return walks_; }

 private:
  void note_brokers();
  void find_restarting(const metadata::image& image);
  void look();
  void look_later();
  void sample_metadata_lag(duration elapsed);
  void fence_stale_brokers();
  time_point heard(broker_id id) const;
  using fence_function = controller::decision<controller::verdict> (*)(const metadata::image&, broker_id, broker_epoch);
  void fence_if_served(broker_id id, fence_function fence, const char* why);
  void walk();
  void step();
  void walk_later(duration wait);

  shard_context& shard_;
  const quorum& quorum_;
  cluster_state& state_;
  active_controller& decides_;
  const std::set<broker_id>& down_;
  std::map<broker_id, time_point> known_since_;
  std::map<broker_id, time_point> registered_at_;  // of fenced brokers, after an unclean shutdown
  std::vector<broker_id> restarting_;
  time_point looked_at_;
  controller::metadata_lag lag_;
  std::set<broker_id> logged_as_stale_;
  time_point listens_since_ = time_point::min();
  timer next_look_{shard_.timers, shard_.quorum_scope};
  timer next_step_{shard_.timers, shard_.quorum_scope};
  preferred_leaders preferred_leaders_{shard_, state_, decides_};
  std::optional<controller::walk_cursor> walking_;
  raft_index walked_for_;  // the last entry that was proposed when the last walk began
  raft_index noted_;       // the last change of brokers or settings that was noted
  std::uint64_t walks_ = 0;
  std::shared_ptr<const metadata::image> measured_;  // the last state in which no log had to be measured
  std::vector<unique_function<void()>> when_in_line_;
};

}  // namespace jackdaw::broker
