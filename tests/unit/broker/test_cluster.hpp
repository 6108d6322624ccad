// Several nodes in one thread: real shards over simulated disks, a network that delays, doubles and loses, and a seeded
// scheduler that decides who goes on next. Time passes only when nobody has anything left to do.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "jackdaw/base/random.hpp"
#include "jackdaw/broker/node.hpp"
#include "support/sim_disk.hpp"

namespace jackdaw::testing {

class test_cluster {
 public:
  // Nodes 1 to `count`, all of them voters, by default with two shards. `{id}` in a setting stands for the node's.
  test_cluster(std::uint64_t seed, int count, std::vector<std::string> settings = {})
      : random_(seed), settings_(std::move(settings)) {
    for (int i = 0; i < count; ++i) nodes_.push_back(std::make_unique<sim_node>(*this, broker_id{i + 1}, seed + 1000));
  }
  ~test_cluster() {
    for (auto& n : nodes_) {
      for (const auto& why : n->failures) ADD_FAILURE() << "node " << n->id.value() << " failed: " << why;
      n->forget();
    }
  }

  std::uint64_t lost_percent = 0;
  std::uint64_t doubled_percent = 0;
  duration replication_delay{};                                // added in each direction
  std::set<std::pair<broker_id, std::size_t>> stalled_shards;  // they run no messages or timers
  std::size_t closed_when_idle = 0;                            // connections that a node asked to close

  // Settings of one node, which win over those of all; before it starts.
  void set(broker_id id, std::vector<std::string> settings) { node_of(id).own_settings = std::move(settings); }
  // What it says to the others has parts that only a later version knows.
  void speak_later_version(broker_id id) { node_of(id).is_later_version = true; }
  // To upgraded nodes it looks like "0.2.0", "0.4.0" or "0.5.0" (old_releases.hpp). Empty: it is upgraded.
  void set_old_release(broker_id id, std::string release) { node_of(id).old_release = std::move(release); }

  void start(broker_id id);
  // As SIGKILL; its peers notice when `noticed`.
  void kill(broker_id id, crash_kind kind, bool noticed = true);
  // Nothing passes between this node and the others any more, silently. Connections don't outlive it.
  void cut_off(broker_id id, bool is_cut = true);
  // The same between two nodes only.
  void cut_between(broker_id a, broker_id b) { cut_ways_.insert({std::min(a, b), std::max(a, b)}); }
  void end_cuts_between_nodes() { cut_ways_.clear(); }
  // As SIGSTOP and SIGCONT: the process does nothing meanwhile, and finds all that was sent to it afterwards.
  void pause(broker_id id) { node_of(id).is_paused = true; }
  void go_on(broker_id id);
  void hang_metadata_disk(broker_id id, bool is_hung = true);  // no fsync of the metadata log returns
  void hang_data_syncs(broker_id id, int count = 1'000'000);   // of partitions and journals; 0 ends the hang

  // What this node sends to the other by the connections that it has now is lost, and nobody notices.
  void deafen(broker_id from, broker_id to) {
    for (std::uint32_t i = 0; i < node_of(from).environments.size(); ++i) {
      for (const auto lane : {broker::peer_lane::forward, broker::peer_lane::replication, broker::peer_lane::relay})
        deaf_.insert({from, shard_id{i}, to, lane});
    }
  }

  // As before a stop in order.
  void hand_over(broker_id id, unique_function<void()> done) { node_of(id).node->hand_over(std::move(done)); }

  // A client's connection, and what comes in by it; the answer doesn't come if the node dies before.
  broker::connection_id connect(broker_id id, std::uint32_t shard, const std::string& listener = "PLAINTEXT",
                                const std::string& address = "client:1") {
    const broker::connection_id connection{++last_connection_};
    node_of(id).at(shard).open_connection({connection, listener, address}, now_of(node_of(id)));
    node_of(id).at(shard).end_of_batch(now_of(node_of(id)));
    return connection;
  }
  void disconnect(broker_id id, std::uint32_t shard, broker::connection_id connection) {
    node_of(id).at(shard).close_connection(connection, now_of(node_of(id)));
  }
  void handle(broker_id id, std::uint32_t shard, broker::connection_id connection, std::shared_ptr<buffer> frame,
              broker::reply_sink sink);
  // As a process that is told to end does; its connections go when that is done.
  void stop(broker_id id) {
    node_of(id).node->stop([&n = node_of(id)] { n.has_stopped = true; });
  }
  // To the last: its logs are closed, and their directories marked so.
  void shut_down(broker_id id);
  bool has_stopped(broker_id id) { return node_of(id).has_stopped; }
  timestamp_ms wall_clock(broker_id id) { return now_of(node_of(id)).wall; }

  bool is_up(broker_id id) { return node_of(id).is_up(); }
  broker::node& running_node(broker_id id) { return *node_of(id).node; }
  bool is_ready(broker_id id) { return node_of(id).ready; }
  broker::shard_state& state(broker_id id, std::uint32_t shard = 0) { return node_of(id).at(shard).state(); }
  // For requests of clients, and as such to be followed by a step of the cluster.
  broker::shard& shard(broker_id id, std::uint32_t number) { return node_of(id).at(number); }
  // Why it said that it must not go on, since the last call.
  std::vector<std::string> take_failures(broker_id id) { return std::exchange(node_of(id).failures, {}); }
  // What it has logged.
  const std::vector<std::string>& said(broker_id id) { return node_of(id).said; }
  sim_disk& disk(broker_id id) { return node_of(id).disk; }
  std::vector<broker_id> ids() const {
    std::vector<broker_id> out;
    for (const auto& n : nodes_) out.push_back(n->id);
    return out;
  }
  time_point now() const { return time_point(now_); }

  // Goes on until `done`, or until so much time has passed; false then.
  template <class Done>
  bool run_until(Done&& done, duration at_most = std::chrono::seconds(60)) {
    const duration end = now_ + at_most;
    while (!done()) {
      if (!step()) {
        if (now_ >= end) return false;
        pass_time(end);
      }
    }
    return true;
  }
  void run_for(duration time) {
    run_until([] { return false; }, time);
  }

  static std::shared_ptr<buffer> copy_of(bytes_view bytes) {
    auto out = std::make_shared<buffer>(bytes.size());
    std::copy(bytes.begin(), bytes.end(), out->data());
    return out;
  }

  // What goes over the wire, but for the size.
  static std::shared_ptr<buffer> bytes_of(const broker::reply& r);

 private:
  struct sim_node;

  struct sim_environment final : broker::environment {
    sim_environment(sim_node& n, shard_id i) : owner(n), id(i) {}
    void post(shard_id to, unique_function<void(broker::shard&)> message) override {
      owner.environments[to.value()]->inbox.push_back(std::move(message));
    }
    void run_on_worker(broker::work_class what, unique_function<void()> work, unique_function<void()> done) override;
    void send_to_peer(const broker::peer_address& to, broker::peer_lane lane, std::vector<std::byte> frame) override {
      owner.cluster.send_request({owner.id, id}, to, lane, std::move(frame), 0);
    }
    void call_peer(const broker::peer_address& to, broker::peer_lane lane, std::vector<std::byte> frame,
                   answer_function done) override {
      const auto number = ++owner.cluster.last_call_;
      calls.emplace(number, call{to.id, lane, std::move(done)});
      if (owner.cluster.node_of(to.id).is_known_down) return end_call(number, errc::unreachable);
      owner.cluster.send_request({owner.id, id}, to, lane, std::move(frame), number);
    }
    void renew_connection(broker_id peer, broker::peer_lane lane) override {
      owner.cluster.deaf_.erase({owner.id, id, peer, lane});
      end_calls(peer, lane);
    }
    bool connect_peer(const broker::peer_address&, broker::peer_lane) override { return true; }
    void send_on_connection(broker::connection_id connection, std::vector<std::byte> frame) override;
    void close_when_idle(std::vector<broker::connection_id> ids) override {
      owner.cluster.closed_when_idle += ids.size();
    }
    void probe_host(const broker::peer_address& to, duration timeout,
                    unique_function<void(broker::host_state)> done) override;
    void answered(std::uint64_t number, std::shared_ptr<buffer> answer) {
      const auto found = calls.extract(number);
      if (!found) return;
      inbox.push_back([done = std::move(found.mapped().done), answer = std::move(answer)](broker::shard&) mutable {
        done(std::move(answer));
      });
    }
    void end_call(std::uint64_t number, errc why) {
      const auto found = calls.extract(number);
      if (!found) return;
      inbox.push_back([done = std::move(found.mapped().done), why](broker::shard&) mutable {
        done(error{why, "the connection ended"});
      });
    }
    void end_calls(std::optional<broker_id> to, std::optional<broker::peer_lane> by = {});
    void wake_at(time_point when) override { wake = when; }
    time_point read_clock() const override { return owner.cluster.now(); }
    broker::network_use network() const override { return {}; }
    void log(broker::log_level, broker::log_component, const std::string& sentence) const override {
      owner.said.push_back(sentence);
    }
    bool is_logged(broker::log_level, broker::log_component) const override { return false; }
    void fail(const error& why) override { owner.failures.push_back(to_string(why)); }

    struct call {
      broker_id to;
      broker::peer_lane lane;
      answer_function done;
    };
    sim_node& owner;
    shard_id id;
    std::map<std::uint64_t, call> calls;  // unanswered
    std::deque<unique_function<void(broker::shard&)>> inbox;
    std::deque<std::pair<unique_function<void()>, unique_function<void()>>> jobs, hung_jobs;
    time_point wake = time_point::max();
  };

  struct sim_node final : broker::node_host {
    sim_node(test_cluster& c, broker_id i, std::uint64_t seed)
        : cluster(c), id(i), disk(seed + static_cast<std::uint64_t>(i.value())) {}

    void start() {
      is_known_down = false;
      cluster.end_calls_to(id);
      config_input input;
      std::string voters;
      for (const auto& n : cluster.nodes_)
        voters += "," + std::to_string(n->id.value()) + "@node" + std::to_string(n->id.value()) + ":9093";
      input.overrides = {"log.dirs=/data",
                         "node.id=" + std::to_string(id.value()),
                         "process.roles=broker,controller",
                         "controller.listener.names=CONTROLLER",
                         "listeners=PLAINTEXT://:9092,CONTROLLER://:9093",
                         "controller.quorum.voters=" + voters.substr(1),
                         "default.replication.factor=1",
                         "min.insync.replicas=1",
                         "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT"};
      for (auto setting : cluster.settings_) {
        if (const auto at = setting.find("{id}"); at != std::string::npos)
          setting.replace(at, 4, std::to_string(id.value()));
        input.overrides.push_back(std::move(setting));
      }
      input.overrides.insert(input.overrides.end(), own_settings.begin(), own_settings.end());
      auto loaded = load_broker_config(input);
      ASSERT_TRUE(loaded) << to_string(loaded.error());
      broker::node_options options;
      options.config = loaded->config;
      options.config.cluster_id = "4L6g3nShT-eMCtK--X86sw";
      options.version = "test";
      options.shard_count = options.config.shards > 0 ? static_cast<std::uint32_t>(options.config.shards) : 2;
      options.random_seed = cluster.random_.next();
      options.open_files_max = 1000;
      options.advertised_listeners = {
          {"PLAINTEXT", "node" + std::to_string(id.value()), 9092, security_protocol::plaintext}};
      options.quorum_endpoint = {"node" + std::to_string(id.value()), 9093};
      for (std::uint32_t i = 0; i < options.shard_count; ++i)
        environments.push_back(std::make_unique<sim_environment>(*this, shard_id{i}));
      auto opened = broker::node::open(std::move(options), disk, *this);
      ASSERT_TRUE(opened) << to_string(opened.error());
      node = std::move(*opened);
      node->start([this](result<void> outcome) {
        EXPECT_TRUE(outcome) << to_string(outcome.error());
        ready = true;
      });
    }
    void forget() {
      ++life;
      ready = false;
      has_stopped = false;
      connections.clear();
      node.reset();
      environments.clear();
    }
    bool is_up() const { return node != nullptr; }
    broker::shard& at(std::uint32_t shard) { return node->at(shard_id{shard}); }
    broker::environment& environment_of(shard_id i) override { return *environments[i.value()]; }
    void run_at(shard_id i, unique_function<void()> task) override {
      environments[i.value()]->inbox.push_back([task = std::move(task)](broker::shard&) mutable { task(); });
    }

    test_cluster& cluster;
    broker_id id;
    sim_disk disk;
    std::vector<std::unique_ptr<sim_environment>> environments;
    std::unique_ptr<broker::node> node;
    std::vector<std::string> own_settings;
    std::vector<std::string> said;
    std::vector<std::string> failures;
    std::map<std::tuple<broker_id, shard_id, broker::peer_lane>, broker::connection_id> connections;  // of peers
    int life = 0;
    bool ready = false;
    bool has_stopped = false;
    bool is_cut_off = false;
    bool is_paused = false;
    bool is_disk_hung = false;
    int syncs_to_hang = 0;
    bool is_known_down = false;  // its peers have noticed
    bool is_later_version = false;
    std::string old_release;
  };

  struct endpoint_of_peer {
    broker_id node;
    shard_id shard;
  };
  struct packet {
    endpoint_of_peer from;  // who asks, also of an answer
    broker_id to;           // who is asked
    broker::peer_lane lane{};
    std::uint64_t call = 0;         // 0: nobody waits for an answer
    std::shared_ptr<buffer> bytes;  // without size
    bool is_answer = false;
  };

  struct knock_answer {
    broker_id node;
    shard_id shard;
    int life = 0;  // of the node that asked
    broker::host_state state{};
    unique_function<void(broker::host_state)> done;
  };
  // Whether a connection is accepted or refused, which a process that stands still doesn't keep its host from.
  bool answers(broker_id from, broker_id to) {
    const auto& other = node_of(to);
    return !is_cut(from, to) && (other.is_up() || other.is_known_down);
  }
  void answer_knock();
  bool is_cut(broker_id a, broker_id b) {
    return node_of(a).is_cut_off || node_of(b).is_cut_off || cut_ways_.contains({std::min(a, b), std::max(a, b)});
  }

  sim_node& node_of(broker_id id) { return *nodes_.at(static_cast<std::size_t>(id.value() - 1)); }
  now_t now_of(const sim_node&) const {
    const auto ms = std::chrono::duration_cast<std::chrono::milliseconds>(now_).count();
    return {now(), timestamp_ms{1'700'000'000'000 + ms}};
  }

  void send_request(endpoint_of_peer from, broker::peer_address to, broker::peer_lane lane,
                    std::vector<std::byte> frame, std::uint64_t call);
  void send(packet p);
  void end_calls_to(broker_id id);

  // Lets one shard, one worker or one message go on. False: nobody has anything to do at this time.
  bool step();

  void batch(sim_node& n, std::size_t i);

  // Workers overtake each other; what they did comes home in a batch of its own.
  void work(sim_node& n, std::size_t i);

  void deliver() {
    auto p = std::move(network_.begin()->second);
    network_.erase(network_.begin());
    if (node_of(p.is_answer ? p.from.node : p.to).is_paused) return unread_.push_back(std::move(p));
    p.is_answer ? deliver_answer(std::move(p)) : deliver_request(std::move(p));
  }

  void deliver_answer(packet p);
  void deliver_request(packet p);

  void pass_time(duration at_most);

  random_source random_;
  std::vector<std::string> settings_;
  std::vector<std::unique_ptr<sim_node>> nodes_;
  std::multimap<duration, packet> network_;
  std::vector<packet> unread_;  // by nodes that are paused
  std::multimap<duration, knock_answer> knocks_;
  std::set<std::pair<broker_id, broker_id>> cut_ways_;
  std::map<std::tuple<broker_id, shard_id, broker_id, broker::peer_lane, bool>, duration> last_due_;
  std::set<std::tuple<broker_id, shard_id, broker_id, broker::peer_lane>> deaf_;
  std::uint64_t last_call_ = 0;
  std::uint64_t last_connection_ = 0;
  duration now_ = std::chrono::seconds(1);
};

}  // namespace jackdaw::testing
