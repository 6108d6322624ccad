#include "jackdaw/admin/node_problems.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <iterator>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "balance_findings.hpp"
#include "config_findings.hpp"
#include "diagnosis_deadline.hpp"
#include "jackdaw/admin/activity.hpp"
#include "jackdaw/admin/brokers_up.hpp"
#include "jackdaw/admin/cluster_events.hpp"
#include "jackdaw/admin/configs.hpp"
#include "jackdaw/admin/cordon.hpp"
#include "jackdaw/admin/corrupt_records.hpp"
#include "jackdaw/admin/group_lag.hpp"
#include "jackdaw/admin/link_findings.hpp"
#include "jackdaw/admin/nodes.hpp"
#include "jackdaw/admin/quorum.hpp"
#include "jackdaw/admin/reassignments.hpp"
#include "jackdaw/base/config.hpp"
#include "jackdaw/protocol/controller_status.hpp"
#include "jackdaw/protocol/messages/describe_cluster.hpp"
#include "jackdaw/protocol/messages/describe_configs.hpp"
#include "jackdaw/protocol/messages/describe_log_dirs.hpp"
#include "replica_findings.hpp"

namespace jackdaw::admin {

namespace {

std::set<broker_id> stale_brokers_in(const quorum_status& quorum) {
  std::set<broker_id> stale;
  for (const auto& member : quorum.members) {
    if (member.has_stale_metadata) stale.insert(member.id);
  }
  return stale;
}

using broker_settings = std::map<broker_id, std::map<std::string, std::string>>;

broker_settings read_all_settings(net::client& client, const std::vector<broker_id>& brokers, omissions& omitted) {
  std::map<broker_id, std::string> names;
  for (const broker_id id : brokers) names[id] = std::to_string(id.value());
  const auto make = [&names](broker_id to, std::int16_t) {
    protocol::describe_configs_request request;
    request.resources.push_back({static_cast<std::int8_t>(resource_type::broker), names.at(to), std::nullopt, {}});
    return request;
  };
  broker_settings out;
  for (const auto& [id, response] : fan_out<protocol::describe_configs_response>(client, brokers, make, omitted)) {
    for (const auto& described : response.body.results) {
      if (described.error_code != protocol::error_code::none)
        omitted.push_back({id, std::string(refused("configs", described.error_code).reason())});
      for (const auto& c : described.configs) out[id][std::string(c.name)] = c.value.value_or("");
    }
  }
  return out;
}

void check_placement(const net::cluster_metadata& metadata, const std::vector<broker_id>& brokers,
                     const std::set<broker_id>& cordoned, std::vector<node_problem>& out) {
  std::map<broker_id, std::size_t> replicas;
  for (const broker_id id : brokers) replicas[id] = 0;
  for (const auto& [name, topic] : metadata.topics()) {
    for (const auto& p : topic.partitions) {
      for (const broker_id id : p.replicas) {
        if (replicas.contains(id)) ++replicas[id];
      }
    }
  }
  for (auto& problem : placement_problems(replicas, cordoned)) out.push_back(std::move(problem));
}

void check_replication_factors(const net::cluster_metadata& metadata, const std::string& text,
                               std::vector<node_problem>& out) {
  std::size_t default_factor = 0;
  std::from_chars(text.data(), text.data() + text.size(), default_factor);
  std::map<std::string, std::size_t> replicas;
  for (const auto& [name, topic] : metadata.topics()) {
    for (const auto& p : topic.partitions) {
      if (p.replicas.empty()) continue;
      auto& lowest = replicas.try_emplace(name, p.replicas.size()).first->second;
      lowest = std::min(lowest, p.replicas.size());
    }
  }
  if (auto problem = low_replication_factor(replicas, default_factor)) out.push_back(std::move(*problem));
}

// The status comes from events, because clients cannot reach a dedicated controller. All brokers have these events,
// except that a restarted broker lacks the older ones, so a few brokers are enough.
void check_self_healing(net::client& client, const std::vector<broker_id>& brokers, std::vector<node_problem>& out,
                        omissions& omitted) {
  if (brokers.empty()) return;
  const std::set<broker_id> some{brokers.front(), brokers[brokers.size() / 2], brokers.back()};
  const auto history = attempt([&] { return read_events_from(client, some, {.limit = 100'000}, omitted); });
  if (!history) return;
  if (auto problem = self_healing_problem(*history)) out.push_back(std::move(*problem));
}

void check_disk_balance(net::client& client, const std::vector<broker_id>& brokers, std::vector<node_problem>& out) {
  const auto read = [&](const std::optional<std::set<topic_partition>>& partitions) {
    std::vector<data_directory> all;
    for (auto& [id, found] : read_directories(client, {brokers.begin(), brokers.end()}, partitions)) {
      if (!found) continue;
      for (auto& directory : *found) all.push_back(std::move(directory));
    }
    return all;
  };
  // Listing all replicas is expensive in a large cluster.
  if (!is_disk_usage_uneven(read(std::set<topic_partition>()))) return;
  if (auto problem = disks_uneven(read(std::nullopt))) out.push_back(std::move(*problem));
}

void compare_settings(const broker_settings& settings, std::vector<node_problem>& out) {
  std::map<std::string, std::map<broker_id, std::string>> all;
  for (const auto& [b, values] : settings) {
    for (const auto& [name, value] : values) {
      const auto* key = find_key(config_scope::broker, name);
      if (key != nullptr && is_for_coordinator(*key)) all[name][b] = value;
    }
  }
  for (const auto& [key, by_broker] : all) {
    if (auto differ = settings_differ(key, by_broker)) out.push_back(std::move(*differ));
  }
}

using controller_statuses = std::map<broker_id, protocol::controller_status>;

using broker_versions = std::map<broker_id, node_versions>;

broker_versions read_broker_versions(net::client& client, const std::vector<broker_id>& brokers, omissions& omitted) {
  const auto make = [](broker_id, std::int16_t) { return protocol::controller_status_request(); };
  return fan_out<protocol::api_versions_response>(client, brokers, make, omitted);
}

controller_statuses controller_statuses_in(const broker_versions& versions) {
  controller_statuses out;
  for (const auto& [id, response] : versions) {
    if (const auto status = protocol::controller_status_of(response.body)) out.emplace(id, *status);
  }
  return out;
}

std::optional<node_problem> controller_problem_in(const controller_statuses& statuses) {
  std::set<broker_id> without_controller;
  for (const auto& [id, status] : statuses) {
    if (status != protocol::controller_status::known) without_controller.insert(id);
  }
  if (without_controller.empty()) return std::nullopt;
  return no_active_controller(without_controller, without_controller.size() < statuses.size());
}

std::vector<broker_id> brokers_past_startup(const controller_statuses& statuses) {
  std::vector<broker_id> out;
  for (const auto& [id, status] : statuses) {
    if (status != protocol::controller_status::absent_since_startup) out.push_back(id);
  }
  return out;
}

using broker_activities = std::map<broker_id, broker_activity>;

void add_slow_disks(const broker_activities& activities, std::vector<node_problem>& out) {
  for (const auto& [id, activity] : activities) {
    for (const auto& disk : activity.disks) out.push_back(disk_slow_or_saturated(id, disk));
  }
}

void note_unready_leaders(const broker_activities& activities, std::vector<partition_state>& partitions) {
  std::map<std::tuple<broker_id, std::string_view, partition_id>, std::string_view> obstacles;
  for (const auto& [id, activity] : activities) {
    for (const auto& one : activity.unready_leaders) obstacles[{id, one.topic, one.partition}] = one.obstacle;
  }
  for (auto& p : partitions) {
    if (const auto found = obstacles.find({p.leader, p.topic, p.id}); found != obstacles.end())
      p.obstacle = found->second;
  }
}

// DescribeLogDirs would time out on the others, because it needs the workers that wait for the disk.
std::vector<broker_id> without_hung_disks(std::vector<broker_id> brokers, const broker_activities& activities) {
  for (const auto& [id, activity] : activities) {
    if (std::ranges::any_of(activity.disks, &disk_problem::is_hung)) std::erase(brokers, id);
  }
  return brokers;
}

std::vector<node_problem> directory_problems(net::client& client, const std::vector<broker_id>& brokers,
                                             omissions& omitted) {
  std::vector<node_problem> out;
  protocol::describe_log_dirs_request request;
  request.topics.emplace();  // none: only the directories
  const auto make = [&request](broker_id, std::int16_t) { return request; };
  for (const auto& [id, response] : fan_out<protocol::describe_log_dirs_response>(client, brokers, make, omitted)) {
    if (response.body.error_code != protocol::error_code::none)
      omitted.push_back({id, std::string(refused("log directories", response.body.error_code).reason())});
    for (const auto& d : response.body.results) {
      const std::string path(d.log_dir);
      const bool has_failed = d.error_code != protocol::error_code::none;
      auto problem =
          has_failed ? directory_failed(id, path) : disk_nearly_full(id, path, d.total_bytes, d.usable_bytes);
      if (problem) out.emplace_back(std::move(*problem)).broker = id;
    }
  }
  return out;
}

// A voter that is also a broker already has its finding.
void add_voters_behind(const quorum_status& quorum, std::vector<node_problem>& out) {
  for (const auto& member : quorum.members) {
    if (member.role != "voter" || std::ranges::count(out, member.id, &node_problem::broker) != 0) continue;
    if (auto problem = voter_behind(member.id, member.caught_up_ms_ago)) out.push_back(std::move(*problem));
  }
}

void add_activity_problems(const broker_activities& activities, std::vector<node_problem>& out) {
  const auto add = [&out](broker_id broker, std::optional<node_problem> problem) {
    if (problem) out.emplace_back(std::move(*problem)).broker = broker;
  };
  add_slow_disks(activities, out);
  bool has_root_problem = false;
  bool has_dispute = false;
  bool has_restart_grace = false;
  std::ranges::move(corruption_problems(activities), std::back_inserter(out));
  for (const auto& [id, activity] : activities) {
    for (const auto& [listener, until_ms] : activity.certificates)
      add(id, certificate_ends(id, listener, timestamp_ms{until_ms}, timestamp_ms{wall_clock_ms()}));
    add(id, broker_pausing(id, activity.pauses, activity.longest_pause_ms));
    const auto& store = activity.store;
    if (store.is_remote_store_unverified) add(id, remote_store_unverified(id));
    if (store.failing_uploads > 0) add(id, uploads_failing(id, store.failing_uploads, store.upload_error));
    if (store.bad_objects > 0) add(id, remote_objects_corrupt(id, store.bad_objects, store.bad_object));
    if (!store.stale_checkpoint_cause.empty()) add(id, remote_checkpoint_stale(store.stale_checkpoint_cause));
    // All brokers report these.
    if (!store.root_of_other_cluster.empty() && !std::exchange(has_root_problem, true))
      add(id, remote_root_not_owned(store.root_of_other_cluster));
    if (!store.root_dispute.empty() && !std::exchange(has_dispute, true))
      add(id, remote_root_disputed(store.root_dispute, store.root_of_other_cluster.empty()));
    if (store.is_in_restart_grace && !std::exchange(has_restart_grace, true)) add(id, remote_deletions_postponed());
    if (!store.undecided_root.empty() && !std::exchange(has_root_problem, true))
      add(id, remote_root_undecided(store.undecided_root));
  }
}

node_problem groups_not_checked(const std::string& reason) {
  return {"groups_not_checked",
          {"The check for stuck groups is incomplete (" + reason + ')', "a group may be stuck without being reported",
           "compare the lag over time: jackdaw group list"}};
}

// Each request goes to all brokers concurrently, and none goes to a broker that has failed an earlier one. Small
// requests share a deadline. Responses that grow with the cluster get the client's timeout, and healthy brokers
// provide them.
class cluster_diagnosis {
 public:
  cluster_diagnosis(net::client& client, diagnosis_timeout timeout)
      : client_(client), has_deadline_(timeout == diagnosis_timeout::deadline) {}
  cluster_diagnosis(const cluster_diagnosis&) = delete;
  cluster_diagnosis& operator=(const cluster_diagnosis&) = delete;
  ~cluster_diagnosis() { without_deadline().prefer_broker(net::client::any_broker); }

  cluster_explanation run(const partition_selection& selection, std::optional<std::chrono::seconds> stuck_after) {
    connect();
    query_brokers();
    const auto no_controller = controller_problem_in(statuses_);
    if (no_controller) {
      // The metadata may be stale, and the other checks rely on it.
      problems_.push_back(*no_controller);
      add_slow_disks(activities_, problems_);
    } else {
      query_controller();
    }
    const bool checks_nodes = selection.empty() && !no_controller;
    if (checks_nodes) check_nodes();
    auto partitions = partition_states(without_deadline(), selection, moves_);
    if (!no_controller) note_corrupt_leaders(activities_, partitions);
    note_unready_leaders(activities_, partitions);
    auto running = brokers_up(client_);
    running.insert(sick_.stale.begin(), sick_.stale.end());
    if (checks_nodes) {
      check_placement(client_.metadata(), responding(), cordoned_, problems_);
      check_replication_factors(client_.metadata(), setting("default.replication.factor"), problems_);
    }
    if (stuck_after && no_controller) problems_.push_back(groups_not_checked("there is no active controller"));
    if (stuck_after && !no_controller) check_groups({.selection = selection, .stuck_after = *stuck_after});
    cluster_explanation out{partitions.size(), explain(partitions, running, sick_), sick_broker_problems(sick_)};
    std::ranges::move(problems_, std::back_inserter(out.nodes));
    add_failed_checks(out.nodes);
    if (checks_nodes) add_voters_behind(quorum_, out.nodes);
    return out;
  }

 private:
  using clock = net::client::clock;

  net::client& with_timeout(std::chrono::milliseconds timeout) {
    client_.set_request_timeout(has_deadline_ ? std::min(timeout, client_timeout_) : client_timeout_);
    return client_;
  }
  net::client& with_deadline() { return with_timeout(deadline_.timeout_at(clock::now())); }
  net::client& without_deadline() { return with_timeout(client_timeout_); }

  std::vector<broker_id> responding() const {
    auto out = up_;
    for (const auto& failed : omitted_) std::erase(out, failed.node);
    return out;
  }
  std::string setting(const std::string& key) const {
    for (const auto& [id, values] : settings_) {
      if (const auto found = values.find(key); found != values.end()) return found->second;
    }
    return {};
  }

  void connect() {
    const auto start = clock::now();
    deadline_ = {start, need(with_timeout(diagnosis_deadline::on_local_network).race_bootstrap_servers())};
    const auto listed = attempt([this] { return list_nodes(with_deadline(), node_kind::broker, true); });
    if (!listed) {
      // Older Kafka releases do not list fenced brokers.
      if (listed.error().status == failure_kind::unreachable) omit(listed.error());
      for (const auto& b : client_.metadata().brokers()) up_.push_back(b.id);
      return;
    }
    bootstrap_broker_ = listed->controller;  // Jackdaw returns the broker that responds
    for (const auto& b : listed->nodes) (b.is_fenced ? fenced_ : up_).push_back(b.id);
  }

  void query_brokers() {
    statuses_ = controller_statuses_in(read_broker_versions(with_deadline(), up_, omitted_));
    activities_ = read_activity(with_deadline(), brokers_past_startup(statuses_), omitted_);
    sick_ = sick_brokers_in(activities_);
    prefer_healthy_broker();
  }

  // A healthy bootstrap server stays the source of the metadata, because its user may just have changed something
  // there.
  void prefer_healthy_broker() {
    const auto suspects = sick_.suspects();
    const auto rank = [&](broker_id id) {
      const auto status = statuses_.find(id);
      const auto activity = activities_.find(id);
      return std::tuple(activity == activities_.end(),
                        status != statuses_.end() && status->second != protocol::controller_status::known,
                        suspects.contains(id), activity != activities_.end() && !activity->second.disks.empty(),
                        id != bootstrap_broker_);
    };
    const auto candidates = responding();
    client_.prefer_broker(candidates.empty() ? net::client::any_broker : std::ranges::min(candidates, {}, rank));
  }

  void query_controller() {
    const auto quorum = attempt([this] { return read_quorum(with_deadline()); });
    if (quorum) quorum_ = *quorum;
    sick_.stale = stale_brokers_in(quorum_);
    if (!quorum && quorum.error().status == failure_kind::unreachable) {
      omitted_.push_back(
          {broker_id{}, "no response from the active controller: " + std::string(quorum.error().reason())});
      return;
    }
    // A Kafka cluster can have ZooKeeper instead of a quorum.
    if (!quorum && !statuses_.empty()) omit(quorum.error());
    auto moves = attempt([this] { return list_moves(with_deadline()); });
    if (!moves) return omit(moves.error());
    moves_ = std::move(*moves);
  }

  void check_nodes() {
    for (const broker_id id : sick_.stale) {
      if (contains(up_, id) || contains(fenced_, id)) problems_.push_back(broker_metadata_stale(id));
    }
    for (const broker_id id : fenced_) {
      if (sick_.condition_of(id).empty()) problems_.emplace_back(broker_down(id)).broker = id;
    }
    auto directories = directory_problems(with_deadline(), without_hung_disks(responding(), activities_), omitted_);
    std::ranges::move(directories, std::back_inserter(problems_));
    add_activity_problems(activities_, problems_);
    for (const auto& disk : quorum_.leader_disks) {
      if (!contains(up_, quorum_.leader))
        problems_.push_back(disk_slow_or_saturated(quorum_.leader, disk, "controller"));
    }
    check_settings();
    prefer_healthy_broker();
    check_features();
  }

  void check_settings() {
    settings_ = read_all_settings(with_deadline(), responding(), omitted_);
    compare_settings(settings_, problems_);
    const auto brokers = responding();
    cordoned_ = cordoned_brokers(with_deadline(), {brokers.begin(), brokers.end()});
  }

  // These responses can be large, but they also depend on more brokers than one.
  void check_features() {
    const bool is_well = responding() == up_ && sick_.suspects().empty() && without_hung_disks(up_, activities_) == up_;
    const auto client = [&]() -> net::client& { return is_well ? without_deadline() : with_deadline(); };
    if (setting("jackdaw.self.healing.enable") == "true")
      check_self_healing(client(), responding(), problems_, omitted_);
    if (is_well) check_disk_balance(client(), up_, problems_);
    if (is_well && omitted_.empty() && moves_.empty()) {
      const auto found = attempt([&] { return find_throttle_rates(with_deadline()); });
      if (found && found->is_set()) problems_.push_back(replication_throttled(*found));
    }
    for (auto& problem : check_links(client(), omitted_))
      problems_.push_back({problem.name, std::move(problem.found), problem.severity == finding_severity::info});
  }

  // Each request would wait for a broker that does not respond, which is a finding already.
  void check_groups(const stuck_group_query& query) {
    omissions omitted;
    if (responding() == up_) {
      auto& client = omitted_.empty() && sick_.suspects().empty() ? without_deadline() : with_deadline();
      const auto found = attempt([&] { return find_stuck_groups(client, query, omitted); });
      if (!found) omitted.push_back({broker_id{}, std::string(found.error().reason())});
      if (found && !*found) omitted.push_back({broker_id{}, "the check requires Jackdaw 0.6.0 or later"});
      if (found && *found) {
        for (const auto& group : **found) problems_.push_back({"group_stuck", stuck_group_finding(group)});
      }
    } else {
      omitted.push_back({broker_id{}, "a broker did not respond"});
    }
    if (!omitted.empty()) problems_.push_back(groups_not_checked(omitted.front().reason));
  }

  void omit(const failure& cause) { omitted_.push_back({broker_id{}, std::string(cause.reason())}); }

  // One finding for each broker, because its failures usually have one cause.
  void add_failed_checks(std::vector<node_problem>& out) const {
    std::map<broker_id, std::string> reasons;
    for (const auto& [node, reason] : omitted_) {
      if (!sick_.unresponsive.contains(node)) reasons.try_emplace(node, reason);
    }
    for (const auto& [node, reason] : reasons) out.push_back(not_checked(node, reason));
  }

  net::client& client_;
  bool has_deadline_;
  std::chrono::milliseconds client_timeout_ = client_.options().request_timeout;
  diagnosis_deadline deadline_{{}, {}};
  broker_id bootstrap_broker_;
  std::vector<broker_id> up_;
  std::vector<broker_id> fenced_;
  controller_statuses statuses_;
  broker_activities activities_;
  sick_brokers sick_;
  quorum_status quorum_;
  std::vector<ongoing_move> moves_;
  broker_settings settings_;
  std::set<broker_id> cordoned_;
  std::vector<node_problem> problems_;
  omissions omitted_;
};

}  // namespace

// A node that has just started holds this request until it has joined its cluster.
void check_serving(net::client& client, std::string_view name) {
  constexpr std::int8_t controller_endpoint = 2;
  protocol::describe_cluster_request request;
  const auto send = [&] { return need(client.call<protocol::describe_cluster_response>(request)).body.error_code; };
  auto code = send();
  if (code == protocol::error_code::mismatched_endpoint_type) {
    request.endpoint_type = controller_endpoint;
    code = send();
  }
  if (code != protocol::error_code::none) throw refused(name, code);
}

std::optional<node_problem> controller_problem(net::client& client, const std::vector<broker_id>& brokers,
                                               omissions& omitted) {
  return controller_problem_in(controller_statuses_in(read_broker_versions(client, brokers, omitted)));
}

std::vector<node_problem> disk_and_certificate_problems(net::client& client, const std::vector<broker_id>& brokers,
                                                        omissions& omitted) {
  const auto activities = read_activity(client, brokers, omitted);
  auto out = directory_problems(client, without_hung_disks(brokers, activities), omitted);
  add_activity_problems(activities, out);
  return out;
}

cluster_explanation diagnose_cluster(net::client& client, const partition_selection& selection,
                                     diagnosis_timeout timeout, std::optional<std::chrono::seconds> stuck_after) {
  return cluster_diagnosis(client, timeout).run(selection, stuck_after);
}

}  // namespace jackdaw::admin
