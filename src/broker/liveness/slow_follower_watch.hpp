// Runs replica::slow_followers for this broker. The shards send it their summaries of acknowledgements. It returns the
// slow followers to them, and reports these to the active controller.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "context/shard_context.hpp"
#include "jackdaw/controller/excluded_brokers.hpp"
#include "jackdaw/replica/slow_followers.hpp"
#include "quorum/quorum.hpp"

namespace jackdaw::broker {

// Shard 0's thread only.
class slow_follower_watch {
 public:
  class listener {
   public:
    virtual void slow_followers_changed(const std::vector<broker_id>& followers) = 0;
    // For the active controller, if it is this node.
    virtual void on_slow_follower(const controller::slow_follower_report& report) = 0;

   protected:
    ~listener() = default;
  };

  // All outlive this.
  slow_follower_watch(shard_context& control_shard, quorum& q, listener& out)
      : shard_(control_shard), quorum_(q), out_(out), rule_(control_shard.node_id()) {}

  // `timeout` is jackdaw.slow.follower.timeout.ms.
  void add(std::vector<replica::ack_summary> summaries, time_point at, duration timeout);
  std::vector<replica::slow_followers::evidence> slow() const { return rule_.slow(); }

 private:
  void forget_stopped_brokers();
  void add_own_disk(std::vector<replica::ack_summary>& summaries);
  task<> probe_own_disk(std::size_t directory);
  void update();
  void publish(const std::vector<replica::slow_followers::evidence>& slow);
  void report();

  shard_context& shard_;
  quorum& quorum_;
  listener& out_;
  replica::slow_followers rule_;
  metadata::image::broker_map checked_brokers_;
  bool is_supported_ = false;
  std::map<broker_id, broker_epoch> epochs_;  // of the measured brokers
  std::vector<broker_id> published_;
  broker_id reported_to_;
  time_point next_report_ = time_point::min();
  timer next_update_{shard_.timers, shard_.quorum_scope};
  std::optional<time_point> probing_since_;
  std::set<std::size_t> probed_;  // log directories whose probe is running or recent
  task_scope tasks_{shard_.quorum_scope};
};

}  // namespace jackdaw::broker
