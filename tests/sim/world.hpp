// A run: nodes, network, clients, faults and checkers, made of a scenario and a seed.
//
//   boot (nodes start, topics are made) ---> faults and work, `time` long ---> healed: work is brought to an end,
//   `settle` at most ---> the disks are looked at ---> verdict
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "client.hpp"
#include "cluster_layout.hpp"
#include "fault.hpp"
#include "group_state_check.hpp"
#include "history.hpp"
#include "jackdaw/metadata/image.hpp"
#include "needless_moves.hpp"
#include "plants.hpp"
#include "scenario.hpp"
#include "sim_node.hpp"
#include "workload.hpp"

namespace jackdaw::sim {

class mirror_watch;
class store_audit;

// One run, and how it is shortened.
struct run_plan {
  sim::scenario scenario;
  std::uint64_t seed = 1;
  std::set<int> without{};                 // lines of the scenario that are left out
  std::uint64_t strikes_max = UINT64_MAX;  // of all faults together
  std::optional<duration> time{};          // instead of the scenario's
  const plant* planted = nullptr;
  bool is_aloud = false;  // prints what everybody says, as it happens
};

struct violation {
  std::string rule;
  std::string what;
  duration at{};
};

struct run_outcome {
  std::uint64_t hash = 0;
  std::vector<violation> violations;
  std::map<std::string, std::uint64_t> faults;  // how often each struck
  std::uint64_t strikes = 0;
  std::uint64_t steps = 0;
  std::uint64_t facts = 0;
  duration simulated{};
  std::vector<std::string> last_events;  // of each node; only if something was violated
};

// A topic that clients write to: names come back, ids don't. Its partitions' logs are numbered one after the other.
struct numbered_topic {
  std::string name;
  uuid id;
  log_number first = 0;
  std::int32_t partitions = 0;
};

// What the clusters of a run share. It outlives them.
struct shared_run {
  timeline time;
  std::vector<violation> violations;
  std::map<std::string, std::uint64_t> faults;
  std::uint64_t strikes = 0;
  // Numbers are unique across clusters, because a link copies records and offsets.
  std::uint32_t readers = 0;
  std::uint64_t producers = 0;
  std::uint32_t groups = 0;
  std::uint32_t transactions = 0;
  mirror_watch* mirrors = nullptr;  // at the second cluster; null if there is none
};

// One cluster, with its clients, faults and checkers.
class world {
 public:
  // With `source_cluster`, this is the destination of a cluster link, or a copy if the scenario has a `clone` line. It
  // creates no topics.
  world(const run_plan& plan, shared_run& shared, world* source_cluster = nullptr);
  ~world();
  run_outcome run();
  // What there is to tell if the run ends here.
  run_outcome interrupted() const;

  // ---- the phases of run(), which linked_run.cpp interleaves for two clusters
  // False: a rule was violated, or the time ran out.
  bool run_until(const std::function<bool()>& done, duration at_most);
  bool boot();
  void start_workloads(bool are_later = false);
  void begin_trouble();
  void finish_writers();
  bool are_writers_finished() const;
  void close_consumers();
  // Forgets all facts and listeners, when the logs are about to be replaced.
  void renew_history();
  void heal();
  void settle();
  void check_at_end();
  run_outcome outcome() const;
  // Gives a copy the original's disks as they are now, after a crash of that kind.
  void copy_disks(testing::crash_kind kind, bool has_moved);
  void rewrite_link_responses(response_rewriter rewrite) { surroundings_.link_responses = std::move(rewrite); }
  // Registers a topic of the scenario, once it exists in this cluster.
  void adopt_topic(std::size_t topic, const uuid& id);

  // ---- for workloads and faults
  world* peer() const noexcept { return peer_; }  // the other cluster; null if there is none
  shared_run& shared() noexcept { return shared_; }
  const sim::scenario& scenario() const noexcept { return plan_.scenario; }
  timeline& time() noexcept { return time_; }
  const timeline& time() const noexcept { return time_; }
  sim::network& net() noexcept { return network_; }
  const sim::network& net() const noexcept { return network_; }
  sim::history& facts() noexcept { return *history_; }
  const mistake* planted() const noexcept { return planted_.get(); }
  // Both are null without tiered storage. A copy has no audit, because the original deletes its objects.
  sim_store* store() const noexcept { return surroundings_.store.get(); }
  store_audit* audit() const noexcept { return audit_.get(); }
  trace& told() noexcept { return trace_; }
  // A source of its own for each purpose, so that leaving out one thing doesn't change the others' luck.
  random_source source(std::uint64_t purpose) const { return random_source(random_source(seed_ + purpose).next()); }
  std::vector<std::unique_ptr<sim_node>>& nodes() noexcept { return nodes_; }
  const std::vector<std::unique_ptr<sim_node>>& nodes() const noexcept { return nodes_; }
  // The nodes that clients talk to, and that have replicas.
  std::span<const std::unique_ptr<sim_node>> brokers() const noexcept {
    return std::span(nodes_).first(static_cast<std::size_t>(layout_.brokers));
  }
  broker_id any_broker(random_source& random) const { return brokers()[random.below(brokers().size())]->id(); }
  const cluster_layout& layout() const noexcept { return layout_; }
  // The controllers that vote, as the newest committed set of voters says that a running node knows.
  std::vector<broker_id> voters() const;
  // The controllers that are to vote: as at first, until an operator wants others.
  const std::vector<broker_id>& electorate() const noexcept { return electorate_; }
  void set_electorate(std::vector<broker_id> ids) { electorate_ = std::move(ids); }
  // A majority of the brokers and one of the voters serve without this node, or it is the only one of its kind.
  bool can_be_spared(const sim_node& n) const;
  sim_node& node(broker_id id) { return *nodes_.at(static_cast<std::size_t>(id.value() - 1)); }
  host_id next_client() noexcept { return first_client + clients_++; }
  std::uint32_t next_reader() noexcept { return shared_.readers++; }
  // Its records are numbered from here on; 2^32 of them.
  std::uint64_t next_producer() noexcept { return ++shared_.producers << 32; }
  std::uint32_t next_group() noexcept { return shared_.groups++; }
  std::uint32_t next_transaction() noexcept { return ++shared_.transactions; }
  log_number log_of(std::size_t topic, std::int32_t partition) const {
    return first_logs_.at(topic) + static_cast<log_number>(partition);
  }
  log_number log_count() const noexcept { return log_count_; }
  // The scenario's, and those that workloads have made and not given up.
  const std::vector<numbered_topic>& topics() const noexcept { return topics_; }
  // Gives the first log's number. From now on all replicas of the topic are expected to get in sync.
  log_number add_topic(std::string name, const uuid& id, std::int32_t partitions);
  void forget_topic(const uuid& id);
  // The newest state that anybody knew to be committed. Not null once nodes serve.
  const metadata::image_ptr& newest_image() const noexcept { return newest_image_; }
  // Looks whether there is a newer one. Every few milliseconds; and by those who can't wait for that.
  void remember_newest_image();
  // The controller majority has just lost its disks. The metadata log may continue from an earlier index.
  void lose_quorum();
  std::optional<duration> quorum_lost_at() const noexcept { return quorum_lost_at_; }
  // Where a log's number comes from.
  std::pair<std::size_t, std::int32_t> partition_of(log_number log) const;
  const topic_plan& topic_of(log_number log) const { return scenario().topics[partition_of(log).first]; }
  bool are_faults_over() const noexcept { return are_faults_over_; }
  // Nobody has a transaction open, or will begin one.
  bool are_transactions_over() const;
  // Every node serves, and knows that every replica is in sync.
  bool is_whole() const;
  // Whatever was acknowledged is held by others that serve, and in sync, if this one loses all that it hasn't synced.
  bool is_safe_without(broker_id id) const;
  // The same if its disks are lost for good: others that serve have those logs on disks that work.
  bool is_held_without(const sim_node& n);
  // The quorum keeps all that is committed if this node loses its metadata log: every other voter has its own.
  bool can_vote_without(const sim_node& n) const;
  // A fault has struck: counts it.
  void struck(const std::string& name) { ++shared_.faults[name]; }
  void violated(std::string_view rule, const std::string& what);
  bool applies_here(const scenario_line& line) const;
  // See the same methods of `fault`.
  void revert_injected_bits(const sim_node& n, mutable_bytes log) const;
  bool has_removed_segments(const sim_node& n, log_number log) const;

 private:
  void shut_down();
  bool knows_what_is_committed(const metadata::topic& topic, partition_id p) const;

  struct trouble {
    std::unique_ptr<fault> what;
    scenario_line line;
    random_source random;
  };

  bool make_topics();
  void plan_strike(std::size_t i);
  void settle_store();
  void watch();
  void watch_node(sim_node& n);
  void watch_replicas();
  void watch_leaders();
  void removed_log(broker_id node, const uuid& topic, partition_id partition);
  std::vector<std::string> last_events() const;

  run_plan plan_;
  shared_run& shared_;
  std::vector<violation>& violations_;
  world* peer_;
  std::uint64_t seed_;
  cluster_layout layout_;
  std::vector<broker_id> electorate_;
  timeline& time_;
  trace trace_;
  sim::network network_;
  std::unique_ptr<mistake> planted_;
  surroundings surroundings_;
  std::unique_ptr<sim::history> history_;
  std::unique_ptr<store_audit> audit_;
  std::vector<std::unique_ptr<sim_node>> nodes_;
  std::vector<std::unique_ptr<workload>> workloads_;
  std::vector<std::string> workload_names_;
  std::vector<std::optional<duration>> down_since_;  // by node
  std::vector<trouble> troubles_;
  std::vector<log_number> first_logs_;
  log_number log_count_ = 0;
  std::vector<numbered_topic> topics_;
  log_number next_made_log_ = 0;
  metadata::image_ptr newest_image_;  // that anybody had as committed
  std::optional<duration> quorum_lost_at_;
  group_state_check group_state_;
  needless_moves moves_;
  std::int64_t moves_seen_ = 0;
  duration next_replica_look_{};
  int clients_ = 0;
  bool are_faults_over_ = false;
};

}  // namespace jackdaw::sim
