// One simulated node: a disk that outlives it, clocks, and, while its process runs, the real broker::node.
//
//   down --start--> starting --ready--> serving --stop--> stopping --> down
//   starting, serving, stopping --crash, fail--> down
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cluster_layout.hpp"
#include "jackdaw/base/initial_controllers.hpp"
#include "jackdaw/base/random.hpp"
#include "jackdaw/broker/node.hpp"
#include "network.hpp"
#include "node_disks.hpp"
#include "sim_clock.hpp"
#include "sim_environment.hpp"
#include "sim_writeback.hpp"
#include "support/sim_disk.hpp"
#include "timeline.hpp"
#include "trace.hpp"

namespace jackdaw::broker {
class partition;
}

namespace jackdaw::net {
struct peer_options;
}

namespace jackdaw::sim {

class sim_store;
class mistake;  // plants.hpp

using response_rewriter = std::function<frame_ptr(broker_id node, const frame_ptr& request, frame_ptr response)>;

// What a node shares with the rest of the world. Outlives it.
struct surroundings {
  timeline& time;
  trace& told;
  sim::network& network;
  const sim::scenario& scenario;
  const cluster_layout& layout;
  mistake* planted = nullptr;  // null: the product as it is
  // Something that must not happen.
  unique_function<void(const std::string& rule, const std::string& what)> violated;
  // A node removes a partition's log.
  unique_function<void(broker_id node, const uuid& topic, partition_id partition)> log_removed;
  std::shared_ptr<sim_store> store{};  // null without tiered storage
  surroundings* peer = nullptr;        // the other cluster, if there are two
  response_rewriter link_responses{};  // changes the responses to the other cluster; may be empty
};

// Defined in transport/transport.cpp.
std::shared_ptr<const net::peer_options> make_peer_options();

class sim_node final : broker::node_host, link_server {
 public:
  sim_node(surroundings& world, broker_id id, std::uint64_t seed);
  ~sim_node() { forget(); }

  broker_id id() const noexcept { return id_; }
  std::string host_name() const { return world_.layout.host_name(id_); }
  // What it is now, or will be when it starts.
  node_roles roles() const noexcept { return roles_; }
  // Changes process.roles, as an operator does between a stop and a start.
  void set_roles(node_roles roles);
  bool is_up() const noexcept { return node_ != nullptr; }
  bool is_serving() const noexcept { return is_up() && is_ready_ && !is_stopping_; }
  bool is_paused() const noexcept { return world_.time.now() < paused_until_; }
  // How long it has served; 0 while it doesn't.
  duration served_for() const noexcept { return is_serving() ? world_.time.now() - ready_since_ : duration{}; }
  // Counts its processes.
  std::uint64_t life() const noexcept { return life_; }
  broker::shard& at(std::uint32_t shard) { return node_->at(shard_id{shard}); }
  broker::shard_state& state(std::uint32_t shard) { return at(shard).state(); }
  std::uint32_t shard_count() const noexcept { return static_cast<std::uint32_t>(environments_.size()); }
  // Null: it isn't open here.
  const broker::partition* find_log(const uuid& topic, partition_id partition);
  // Where the log lies on the disk, in whichever of log.dirs; empty: in none.
  std::string path_of(const std::string& topic, std::int32_t partition);
  std::vector<std::string>& log_directories() noexcept { return disks_.log_directories(); }

  // ---- faults
  void start();
  // While set, start() has no effect.
  void keep_down(bool is_kept) noexcept { is_kept_down_ = is_kept; }
  // `is_silent`: nobody says that the process is gone.
  void crash(testing::crash_kind kind, bool is_silent);
  // In order; `done` once it is down.
  void stop(unique_function<void()> done);
  void pause(duration how_long);
  testing::sim_disk& disk() noexcept { return disk_; }
  node_disks& disks() noexcept { return disks_; }
  const node_disks& disks() const noexcept { return disks_; }
  // An operator puts an empty disk in the place of one that is lost, perhaps formatted, as `jackdaw storage format
  // --ignore-formatted` does. The process is down.
  void replace_disk(const std::string& mounted_at, bool is_formatted);
  sim_clock& clock() noexcept { return clock_; }
  // Each worker job takes `factor` times as long, up to `delay_max`.
  void set_disk_slowness(std::uint64_t factor, duration delay_max = duration::max()) noexcept {
    slowness_ = factor;
    disk_delay_max_ = delay_max;
  }
  std::uint64_t disk_slowness() const noexcept { return slowness_; }
  // From now on it may say that it can't go on.
  void may_fail() noexcept { may_fail_ = true; }

  // ---- for its shards
  now_t now() const noexcept { return clock_.read(world_.time.now()); }
  duration world_time_of(time_point local) const noexcept { return clock_.when(local); }
  random_source& random() noexcept { return random_; }
  sim::network& net() noexcept { return world_.network; }
  sim_environment& environment_at(shard_id i) { return *environments_.at(i.value()); }
  bool has_failed() const noexcept { return has_failed_; }
  surroundings& around() noexcept { return world_; }
  const net::peer_options& peer_options() const noexcept { return *peer_options_; }
  void send_on_connection(broker::connection_id id, frame_ptr frame);
  void after_on_cpu(timeline::task t);
  void after_on_disk(broker::work_class what, timeline::task t);
  void at_time(duration when, timeline::task t);
  void note(const char* what, std::uint64_t a, std::uint64_t b) {
    world_.told.note(id_.value(), world_.time.now(), what, a, b);
  }
  void say(const std::string& sentence) { world_.told.say(id_.value(), world_.time.now(), sentence); }
  void fail(const std::string& why);
  // Reports a violation unless that node can have a listener for this lane at this address.
  void check_address(const broker::peer_address& to, broker::peer_lane lane);

 private:
  broker::environment& environment_of(shard_id i) override { return *environments_.at(i.value()); }
  void run_at(shard_id i, unique_function<void()> task) override;
  bool listens(port p) const override;
  bool is_silent() const override { return is_silent_; }
  bool is_controller() const override { return roles_.is_controller; }
  void accept(link& l) override;
  void take(const link_ptr& l, frame_ptr frame) override;
  void hang_up(link& l) override;

  void answered(const link_ptr& l, std::uint64_t turn, const frame_ptr& request, broker::reply r, bool has_passed);
  result<broker::node_options> options();
  std::vector<std::string> own_settings() const;
  void format();
  void format(const std::string& directory, const uuid& id, const std::optional<std::vector<initial_controller>>& with);
  void forget(bool is_told = true);
  void on_renamed(const std::string& from, const std::string& to);
  void handed_over(unique_function<void()> done);
  void stopped(unique_function<void()> done);
  // Runs in this life only, and not while the process is paused.
  timeline::task in_this_life(timeline::task t);
  void run_or_hold(std::uint64_t life, timeline::task t);

  surroundings& world_;
  broker_id id_;
  node_roles roles_;
  random_source random_;
  testing::sim_disk disk_;
  node_disks disks_;
  std::unique_ptr<log::disk> seen_disk_;  // what a mistake makes of it; null: the disk itself
  std::unique_ptr<sim_writeback> writeback_;
  sim_clock clock_;
  std::shared_ptr<const net::peer_options> peer_options_;
  std::map<broker::connection_id, link_ptr> connections_;  // accepted by this process
  std::vector<std::unique_ptr<sim_environment>> environments_;
  std::unique_ptr<broker::node> node_;
  std::uint64_t life_ = 0;
  std::uint64_t last_connection_ = 0;
  std::uint64_t slowness_ = 1;
  duration disk_delay_max_ = duration::max();
  duration paused_until_{};
  duration ready_since_{};
  bool is_ready_ = false;
  bool is_leaving_ = false;  // it was told to stop
  bool is_stopping_ = false;
  bool is_silent_ = false;
  bool has_failed_ = false;
  bool may_fail_ = false;
  bool is_kept_down_ = false;
};

}  // namespace jackdaw::sim
