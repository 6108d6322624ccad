// Brokers, log directories and the metadata quorum.
#include "jackdaw/admin/activity.hpp"
#include "jackdaw/admin/data_directories.hpp"
#include "jackdaw/admin/nodes.hpp"
#include "jackdaw/admin/quorum.hpp"
#include "jackdaw/admin/statistics.hpp"
#include "topics.hpp"

namespace jackdaw::console {

struct broker_row {
  broker_id id;
  std::string host;
  std::int32_t port = 0;
  std::optional<std::string> rack;
  std::string state;
  bool active_controller = false;
  std::optional<std::string> version = {};
  std::optional<std::int64_t> leaders = {};
  std::optional<std::int64_t> replicas = {};
};

inline json_type describe(tag<broker_row>) {
  using T = broker_row;
  return object_type("Broker", {field("id", &T::id), field("host", &T::host).searchable(), field("port", &T::port),
                                field("rack", &T::rack).searchable(),
                                field("state", &T::state, "up, slow, excluded, unresponsive or fenced"),
                                field("active_controller", &T::active_controller), field("version", &T::version),
                                field("leaders", &T::leaders, "Counts only topics that the caller may describe"),
                                field("replicas", &T::replicas, "Counts only topics that the caller may describe")});
}

struct disk_row {
  std::int32_t broker = 0;
  std::string directory;
  std::string state;
  std::optional<std::int64_t> replicas = {};
  std::optional<std::int64_t> size_bytes = {};
  std::optional<std::int64_t> free_bytes = {};
  std::optional<std::int64_t> volume_bytes = {};
  std::optional<std::string> symptoms = {};
};

inline json_type describe(tag<disk_row>) {
  using T = disk_row;
  return object_type(
      "Disk",
      {field("broker", &T::broker), field("directory", &T::directory).searchable(),
       field("state", &T::state, "online, cordoned, saturated, slow or offline"), field("replicas", &T::replicas),
       field("size_bytes", &T::size_bytes, "Of the replicas; null in clusters with more than 100,000"),
       field("free_bytes", &T::free_bytes), field("volume_bytes", &T::volume_bytes),
       field("symptoms", &T::symptoms, "The measurements of a slow or saturated disk")});
}

inline json_type describe(tag<admin::quorum_member>) {
  using T = admin::quorum_member;
  const auto end = +[](const T& m) { return m.log_end.value() < 0 ? std::nullopt : std::optional(m.log_end); };
  const auto lag = +[](const T& m) { return m.log_end.value() < 0 ? std::nullopt : std::optional(m.lag); };
  return object_type("QuorumMember", {field("id", &T::id), field("role", &T::role, "leader, voter or observer"),
                                      computed("end", end, "The end offset of its metadata log"), computed("lag", lag),
                                      field("caught_up_ms_ago", &T::caught_up_ms_ago),
                                      field("directory_id", &T::directory), field("endpoints", &T::endpoints)});
}

inline json_type describe(tag<admin::quorum_status>) {
  using T = admin::quorum_status;
  return object_type("Quorum", {field("leader", &T::leader), field("epoch", &T::epoch),
                                field("high_watermark", &T::high_watermark), field("members", &T::members)});
}

namespace {

page<broker_row> list_brokers(api_call& call, const nothing&) {
  auto cluster = admin::read_statistics(call.client, {.brokers = true}, call.omitted).cluster;
  const auto listed = admin::list_nodes(call.client, admin::node_kind::broker, true);
  const auto sick = admin::read_sick_brokers(call.client, cluster, call.omitted);
  const auto suspects = sick.suspects();
  std::vector<broker_row> rows;
  for (const auto& b : listed.nodes) {
    broker_row row{b.id, b.at.host, b.at.port, b.rack, "up", b.id == cluster.controller};
    if (suspects.contains(b.id)) row.state = "slow";
    if (cluster.unresponsive.contains(b.id) || sick.unresponsive.contains(b.id)) row.state = "unresponsive";
    if (sick.excluded.contains(b.id)) row.state = "excluded";
    if (b.is_fenced) row.state = "fenced";
    if (const auto found = cluster.versions.find(b.id); found != cluster.versions.end()) row.version = found->second;
    row.leaders = cluster.loads[b.id].leaders;
    row.replicas = cluster.loads[b.id].replicas;
    rows.push_back(std::move(row));
  }
  std::ranges::sort(rows, {}, &broker_row::id);
  return paginate(call.list, std::move(rows));
}

disk_row disk_row_of(const admin::data_directory& d, bool has_replicas) {
  if (d.error != protocol::error_code::none) return {d.broker, d.path, "offline"};
  disk_row row{d.broker, d.path, d.is_cordoned ? "cordoned" : "online"};
  if (d.usable_bytes >= 0) row.free_bytes = d.usable_bytes;
  if (d.total_bytes >= 0) row.volume_bytes = d.total_bytes;
  if (has_replicas) {
    row.replicas = std::ssize(d.replicas);
    row.size_bytes = d.size_bytes();
  }
  return row;
}

// A hung disk, and the disk of the metadata log, can lack a row.
void add_disk_problem(std::vector<disk_row>& rows, broker_id broker, const disk_problem& problem) {
  const auto found = std::ranges::find_if(
      rows, [&](const disk_row& row) { return row.broker == broker.value() && row.directory == problem.directory; });
  auto& row = found != rows.end() ? *found : rows.emplace_back(disk_row{broker.value(), problem.directory, {}});
  if (row.state == "offline") return;
  row.state = problem.is_slow ? "slow" : "saturated";
  row.symptoms = problem.symptoms();
}

page<disk_row> list_disks(api_call& call, const nothing&) {
  const auto cluster = admin::read_statistics(call.client, {.brokers = true}, call.omitted).cluster;
  std::int64_t replicas = 0;
  for (const auto& [id, load] : cluster.loads) replicas += load.replicas;
  // DescribeLogDirs lists every replica, which in a large cluster would exceed the memory budget.
  constexpr std::int64_t listed_replicas_max = 100'000;
  std::optional<std::set<admin::topic_partition>> selected;
  if (replicas > listed_replicas_max) selected.emplace();
  std::map<broker_id, admin::broker_activity> activities;
  if (cluster.may_describe)
    activities = admin::read_activity(call.client, {cluster.up.begin(), cluster.up.end()}, call.omitted);
  auto queried = cluster.up;
  for (const auto& [id, activity] : activities) {
    // DescribeLogDirs would wait for the disk.
    if (std::ranges::none_of(activity.disks, &disk_problem::is_hung)) continue;
    queried.erase(id);
    call.omitted.push_back({id, "a disk is not responding, so sizes and other log directories are not shown"});
  }
  std::vector<disk_row> rows;
  for (const auto& [id, directories] : admin::read_directories(call.client, queried, selected)) {
    if (directories) {
      for (const auto& d : *directories) rows.push_back(disk_row_of(d, !selected));
    } else if (directories.error().code == protocol::error_code::cluster_authorization_failed) {
      throw directories.error();
    } else {
      call.omitted.push_back({id, std::string(directories.error().reason())});
    }
  }
  for (const auto& [id, activity] : activities) {
    for (const auto& problem : activity.disks) add_disk_problem(rows, id, problem);
  }
  return paginate(call.list, std::move(rows));
}

admin::quorum_status get_quorum(api_call& call, const nothing&) {
  auto quorum = admin::attempt([&] { return admin::read_quorum(call.client); });
  if (quorum) return std::move(*quorum);
  if (quorum.error().code != protocol::error_code::not_leader_or_follower) throw quorum.error();
  throw api_error(503,
                  "The quorum has no leader. If this persists, check that a majority of the voters are running and can "
                  "reach each other.",
                  "NOT_CONTROLLER");
}

}  // namespace

void add_cluster_routes(route_table& routes) {
  routes.get("/brokers", {"listBrokers", "List brokers, including fenced ones"}, list_brokers);
  routes.get("/disks", {"listDisks", "List log directories"}, list_disks);
  routes.get("/quorum", {"getQuorum", "Describe the metadata quorum"}, get_quorum);
  add_reassignment_routes(routes);
}

}  // namespace jackdaw::console
