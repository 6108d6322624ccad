#include "jackdaw/admin/node_problems.hpp"

#include <algorithm>
#include <charconv>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "balance_findings.hpp"
#include "jackdaw/admin/activity.hpp"
#include "jackdaw/admin/brokers_up.hpp"
#include "jackdaw/admin/cluster_events.hpp"
#include "jackdaw/admin/cordon.hpp"
#include "jackdaw/admin/corrupt_records.hpp"
#include "jackdaw/admin/link_findings.hpp"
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

// Returns those that serve.
std::vector<broker_id> find_brokers_down(net::client& client, const std::set<broker_id>& stale,
                                         std::vector<node_problem>& out, omissions& omitted) {
  std::vector<broker_id> up;
  protocol::describe_cluster_request request;
  request.include_fenced_brokers = true;
  const auto answered = client.call<protocol::describe_cluster_response>(request);
  if (!answered) {
    if (answered.error().code != errc::unsupported) omitted.push_back({broker_id{}, answered.error().detail});
    return up;
  }
  for (const auto& b : answered->body.brokers) {
    if (stale.contains(b.broker_id)) {
      out.push_back(broker_metadata_stale(b.broker_id));
    } else if (b.is_fenced) {
      out.emplace_back(broker_down(b.broker_id)).broker = b.broker_id;
    } else {
      up.push_back(b.broker_id);
    }
  }
  return up;
}

std::map<std::string, std::string> read_settings_of_broker(net::client& client, broker_id broker, omissions& omitted) {
  std::map<std::string, std::string> out;
  protocol::describe_configs_request request;
  const auto number = std::to_string(broker.value());
  auto& resource = request.resources.emplace_back();
  resource.resource_type = 4;  // a broker
  resource.resource_name = number;
  const auto answered = client.call<protocol::describe_configs_response>(request, broker);
  if (!answered) {
    omitted.push_back({broker, answered.error().detail});
    return out;
  }
  for (const auto& described : answered->body.results) {
    if (described.error_code != protocol::error_code::none)
      omitted.push_back({broker, std::string(refused("configs", described.error_code).reason())});
    for (const auto& c : described.configs) out[std::string(c.name)] = c.value.value_or("");
  }
  return out;
}

void check_node_passwords(net::client& client, const std::vector<broker_id>& brokers, std::vector<node_problem>& out,
                          omissions& omitted) {
  const auto make = [](broker_id, std::int16_t) { return protocol::controller_status_request(); };
  for (const auto& [id, response] : fan_out<protocol::api_versions_response>(client, brokers, make, omitted)) {
    if (!is_from_release_0_1(response.body)) continue;
    if (auto problem = node_password_exposed(id, read_settings_of_broker(client, id, omitted)))
      out.emplace_back(std::move(*problem)).broker = id;
  }
}

void check_placement(net::client& client, const std::vector<broker_id>& brokers, std::vector<node_problem>& out) {
  std::map<broker_id, std::size_t> replicas;
  for (const broker_id id : brokers) replicas[id] = 0;
  for (const auto& [name, topic] : client.metadata().topics()) {
    for (const auto& p : topic.partitions) {
      for (const broker_id id : p.replicas) {
        if (replicas.contains(id)) ++replicas[id];
      }
    }
  }
  for (auto& problem : placement_problems(replicas, cordoned_brokers(client))) out.push_back(std::move(problem));
}

void check_replication_factors(net::client& client, const std::vector<broker_id>& brokers,
                               std::vector<node_problem>& out, omissions& omitted) {
  if (brokers.empty()) return;
  const auto text = read_settings_of_broker(client, brokers.front(), omitted)["default.replication.factor"];
  std::size_t default_factor = 0;
  std::from_chars(text.data(), text.data() + text.size(), default_factor);
  std::map<std::string, std::size_t> replicas;
  for (const auto& [name, topic] : client.metadata().topics()) {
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
  auto settings = read_settings_of_broker(client, brokers.front(), omitted);
  if (!settings.empty() && settings["jackdaw.self.healing.enable"] != "true") return;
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

void compare_settings(net::client& client, const std::vector<broker_id>& brokers, std::vector<node_problem>& out,
                      omissions& omitted) {
  std::map<std::string, std::map<broker_id, std::string>> all;
  for (const broker_id b : brokers) {
    for (const auto& [name, value] : read_settings_of_broker(client, b, omitted)) {
      const auto* key = find_key(config_scope::broker, name);
      if (key != nullptr && is_for_coordinator(*key)) all[name][b] = value;
    }
  }
  for (const auto& [key, by_broker] : all) {
    if (auto differ = settings_differ(key, by_broker)) out.push_back(std::move(*differ));
  }
}

using controller_statuses = std::map<broker_id, protocol::controller_status>;

controller_statuses read_controller_statuses(net::client& client, const std::vector<broker_id>& brokers,
                                             omissions& omitted) {
  controller_statuses out;
  const auto make = [](broker_id, std::int16_t) { return protocol::controller_status_request(); };
  for (const auto& [id, response] : fan_out<protocol::api_versions_response>(client, brokers, make, omitted)) {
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

bool has_hung_metadata_disk(const broker_activities::value_type& broker) {
  return std::ranges::any_of(broker.second.disks, [](const auto& d) { return d.is_hung && d.has_metadata_log; });
}

// Empty if the request fails or is denied. A Kafka cluster can have ZooKeeper instead of a quorum.
quorum_status try_read_quorum(net::client& client, bool is_jackdaw, omissions& omitted) {
  const auto quorum = attempt([&client] { return read_quorum(client); });
  if (!quorum && is_jackdaw) omitted.push_back({broker_id{}, std::string(quorum.error().reason())});
  return quorum ? *quorum : quorum_status{};
}

// A voter that is also a broker has been reported as down.
void add_voters_behind(const quorum_status& quorum, std::vector<node_problem>& out) {
  for (const auto& member : quorum.members) {
    if (member.role != "voter" || std::ranges::count(out, member.id, &node_problem::broker) != 0) continue;
    if (auto problem = voter_behind(member.id, member.caught_up_ms_ago)) out.push_back(std::move(*problem));
  }
}

// One finding for each broker, because its failures usually have one cause.
void add_failed_checks(const omissions& omitted, std::vector<node_problem>& out) {
  std::map<broker_id, std::string> reasons;
  for (const auto& [node, reason] : omitted) reasons.try_emplace(node, reason);
  for (const auto& [node, reason] : reasons) out.push_back(not_checked(node, reason));
}

void check_cluster_wide(net::client& client, const std::vector<broker_id>& up, const broker_activities& activities,
                        std::vector<node_problem>& out, omissions& omitted) {
  compare_settings(client, up, out, omitted);
  check_node_passwords(client, up, out, omitted);
  check_placement(client, up, out);
  check_replication_factors(client, up, out, omitted);
  check_self_healing(client, up, out, omitted);
  if (without_hung_disks(up, activities) == up) check_disk_balance(client, up, out);
  for (auto& problem : check_links(client, omitted))
    out.push_back({problem.name, std::move(problem.found), problem.severity == finding_severity::info});
}

}  // namespace

// Apache Kafka has no Jackdaw features, and every later release reports the controller status.
bool is_from_release_0_1(const protocol::api_versions_response& response) {
  const auto is_own = [](const auto& feature) { return std::string_view(feature.name).starts_with("jackdaw."); };
  return std::ranges::any_of(response.supported_features, is_own) &&
         response.unknown_tags.find(protocol::controller_status_tag) == nullptr;
}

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
  return controller_problem_in(read_controller_statuses(client, brokers, omitted));
}

std::vector<node_problem> disk_and_certificate_problems(net::client& client, const std::vector<broker_id>& brokers,
                                                        omissions& omitted) {
  const auto activities = read_activity(client, brokers, omitted);
  auto out = directory_problems(client, without_hung_disks(brokers, activities), omitted);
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
    if (store.is_root_unprotected && !std::exchange(has_root_problem, true)) add(id, remote_root_unprotected());
    if (!store.undecided_root.empty() && !std::exchange(has_root_problem, true))
      add(id, remote_root_undecided(store.undecided_root));
  }
  return out;
}

cluster_explanation diagnose_cluster(net::client& client, const partition_selection& selection) {
  omissions omitted;
  need(client.refresh_metadata(std::vector<std::string>()));
  const auto serving = brokers_up(client);
  const auto statuses = read_controller_statuses(client, {serving.begin(), serving.end()}, omitted);
  const auto no_controller = controller_problem_in(statuses);
  const auto activities = read_activity(client, brokers_past_startup(statuses), omitted);
  // Requests to the active controller can queue behind the writes that a hung disk blocks.
  const bool can_query_controller = !no_controller && std::ranges::none_of(activities, has_hung_metadata_disk);
  const auto moves = can_query_controller ? list_moves(client) : std::vector<ongoing_move>();
  auto partitions = partition_states(client, selection, moves);
  if (!no_controller) note_corrupt_leaders(activities, partitions);
  note_unready_leaders(activities, partitions);
  const auto quorum = can_query_controller ? try_read_quorum(client, !statuses.empty(), omitted) : quorum_status{};
  const auto stale = stale_brokers_in(quorum);
  auto running = brokers_up(client);
  running.insert(stale.begin(), stale.end());
  cluster_explanation out{partitions.size(), explain(partitions, running), {}};
  if (no_controller) {
    // Stale metadata lists stopped and restarting brokers as running, and each check would time out on them.
    out.nodes.push_back(*no_controller);
    add_slow_disks(activities, out.nodes);
    return out;
  }
  if (selection.empty()) {
    const auto up = find_brokers_down(client, stale, out.nodes, omitted);
    add_voters_behind(quorum, out.nodes);
    for (auto& problem : disk_and_certificate_problems(client, up, omitted)) out.nodes.push_back(std::move(problem));
    for (const auto& disk : quorum.leader_disks) {
      if (!contains(up, quorum.leader)) out.nodes.push_back(disk_slow_or_saturated(quorum.leader, disk, "controller"));
    }
    if (can_query_controller) check_cluster_wide(client, up, activities, out.nodes, omitted);
  }
  add_failed_checks(omitted, out.nodes);
  return out;
}

}  // namespace jackdaw::admin
