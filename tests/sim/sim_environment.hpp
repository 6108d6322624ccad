// What one shard of a simulated node has around it: an inbox, workers, a timer, connections to other nodes.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <utility>

#include "jackdaw/broker/environment.hpp"
#include "network.hpp"

namespace jackdaw::sim {

class sim_node;
class transport;

class sim_environment final : public broker::environment {
 public:
  sim_environment(sim_node& n, shard_id id);
  ~sim_environment() override;

  // As if another thread had sent it. Runs in one of the next batches.
  void put(unique_function<void(broker::shard&)> message);
  // Connections end with the process.
  void leave(bool is_told);

  void post(shard_id to, unique_function<void(broker::shard&)> message) override;
  void run_on_worker(broker::work_class what, unique_function<void()> work, unique_function<void()> done) override;
  void send_to_peer(const broker::peer_address& to, broker::peer_lane lane, std::vector<std::byte> frame) override;
  void call_peer(const broker::peer_address& to, broker::peer_lane lane, std::vector<std::byte> frame,
                 answer_function done) override;
  void renew_connection(broker_id peer, broker::peer_lane lane) override;
  void send_on_connection(broker::connection_id id, std::vector<std::byte> frame) override;
  bool connect_peer(const broker::peer_address& to, broker::peer_lane lane) override;
  void expect_shutdown(broker_id peer) override;
  void probe_host(const broker::peer_address& to, duration timeout,
                  unique_function<void(broker::host_state)> done) override;
  std::shared_ptr<broker::source_connection> connect_source(const broker::source_address& to) override;
  void wake_at(time_point when) override;
  time_point read_clock() const override;
  broker::network_use network() const override { return {}; }
  void log(broker::log_level level, broker::log_component component, const std::string& sentence) const override;
  bool is_logged(broker::log_level level, broker::log_component) const override {
    return level != broker::log_level::debug;
  }
  void fail(const error& why) override;

 private:
  struct job {
    unique_function<void()> work;
    unique_function<void()> done;
    duration store_delay{};  // between the two
  };

  bool is_online() const noexcept;
  time_point next_wake() const noexcept;
  void plan_batch();
  void plan_wake();
  void batch();
  void work(std::uint64_t number);

  sim_node& owner_;
  shard_id id_;
  std::deque<unique_function<void(broker::shard&)>> inbox_;
  std::map<std::uint64_t, job> jobs_;
  std::unique_ptr<transport> transport_;  // null once the process has exited
  std::uint64_t last_job_ = 0;
  time_point wake_ = time_point::max();
  duration wake_planned_ = duration::max();
  bool is_batch_planned_ = false;
};

}  // namespace jackdaw::sim
