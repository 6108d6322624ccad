// Reassignments, replication factor changes and preferred leader elections.
#include "jackdaw/admin/brokers_up.hpp"
#include "jackdaw/admin/reassignment_plans.hpp"
#include "jackdaw/admin/replication_factor.hpp"
#include "jackdaw/admin/replication_throttle.hpp"
#include "jackdaw/admin/topic_requests.hpp"
#include "topics.hpp"

namespace jackdaw::console {

struct reassignment_row {
  std::string topic;
  partition_id partition;
  admin::broker_ids replicas;
  admin::broker_ids adding;
  admin::broker_ids removing;
  admin::broker_ids offline = {};
  std::optional<std::int64_t> copied_bytes = {};
  std::optional<std::int64_t> total_bytes = {};
};

inline json_type describe(tag<reassignment_row>) {
  using T = reassignment_row;
  return object_type("Reassignment",
                     {field("topic", &T::topic).searchable(), field("partition", &T::partition),
                      field("replicas", &T::replicas, "Includes those being added and removed"),
                      field("adding", &T::adding), field("removing", &T::removing), field("offline", &T::offline),
                      field("copied_bytes", &T::copied_bytes), field("total_bytes", &T::total_bytes)});
}

struct throttle_report {
  admin::broker_ids brokers;
  std::optional<std::int64_t> bytes_per_second;
};

inline json_type describe(tag<throttle_report>) {
  using T = throttle_report;
  return object_type("ReplicationThrottle",
                     {field("brokers", &T::brokers),
                      field("bytes_per_second", &T::bytes_per_second, "The lowest rate; null without a throttle")});
}

struct partition_scope {
  std::optional<std::string> topic;
  std::optional<partition_id> partition;
};

inline json_type describe(tag<partition_scope>) {
  using T = partition_scope;
  return object_type("PartitionScope", {field("topic", &T::topic, "Default: all").range(1, 249).example("orders"),
                                        field("partition", &T::partition, "Default: all").range(0, INT32_MAX)});
}

struct replication_goal {
  std::int32_t replication_factor = 0;
};

inline json_type describe(tag<replication_goal>) {
  using T = replication_goal;
  return object_type("ReplicationGoal",
                     {field("replication_factor", &T::replication_factor).required().range(1, INT16_MAX).example("1")});
}

inline json_type describe(tag<admin::partition_move>) {
  using T = admin::partition_move;
  return object_type("PartitionMove",
                     {field("partition", &T::id).required(),
                      field("replicas", &T::from, "Must match the current replicas").required().range(1, 1000),
                      field("new_replicas", &T::to).required().range(1, 1000)});
}

struct replication_preview {
  uuid topic_id;
  std::vector<admin::partition_move> partitions;
  std::vector<std::string> warnings;
  std::optional<std::int64_t> copy_bytes;
};

inline json_type describe(tag<replication_preview>) {
  using T = replication_preview;
  return object_type("ReassignmentPlan", {field("topic_id", &T::topic_id), field("partitions", &T::partitions),
                                          field("warnings", &T::warnings), field("copy_bytes", &T::copy_bytes)});
}

struct reassignment_start {
  std::optional<uuid> topic_id;
  std::vector<admin::partition_move> partitions;
  bool confirm = false;
  std::optional<std::int64_t> throttle;
};

inline json_type describe(tag<reassignment_start>) {
  using T = reassignment_start;
  return object_type(
      "NewReassignment",
      {field("topic_id", &T::topic_id, "Fails with 409 if the topic has another ID"),
       field("partitions", &T::partitions)
           .required()
           .range(1, INT32_MAX)
           .example(R"([{"partition":0,"replicas":[1],"new_replicas":[1,2]}])"),
       field("confirm", &T::confirm, "Accepts the warnings of the preview. Otherwise, a warning causes a 409."),
       field("throttle_bytes_per_second", &T::throttle,
             "Per broker. Default: no throttle. A broker that already has a rate keeps it. Fails with 409 if the topic "
             "already has throttled replicas.")
           .range(1, INT64_MAX)});
}

struct throttle_scope {
  std::optional<std::string> topic;
  std::int64_t bytes_per_second = 0;
  admin::broker_ids kept_brokers;
  bool keeps_permanent = false;
};

inline json_type describe(tag<throttle_scope>) {
  using T = throttle_scope;
  return object_type(
      {}, {field("topic", &T::topic, "Only the throttle of this topic's reassignment").range(1, 249),
           field("bytes_per_second", &T::bytes_per_second, "With topic: brokers with another rate keep it")
               .range(0, INT64_MAX),
           field("keep_broker", &T::kept_brokers, "With topic: brokers that had a rate before the reassignment")
               .range(0, 1000),
           field("keep_permanent", &T::keeps_permanent, "Without topic: keeps lists that are *, and their rates")});
}

namespace {

admin::partition_selection selection_of_scope(const partition_scope& scope) {
  if (scope.partition && !scope.topic) throw api_error(400, "partition requires topic");
  if (!scope.topic) return {};
  return {{*scope.topic, scope.partition ? std::optional(std::vector{*scope.partition}) : std::nullopt}};
}

void add_move_progress(net::client& client, std::vector<reassignment_row>& rows) {
  if (rows.empty()) return;
  std::set<std::string> topics;
  std::set<admin::topic_partition> partitions;
  for (const auto& row : rows) {
    topics.insert(row.topic);
    partitions.emplace(row.topic, row.partition);
  }
  admin::need(client.refresh_metadata(std::vector(topics.begin(), topics.end())));
  const auto sizes = admin::sizes_in_bytes(client, partitions);
  for (auto& row : rows) {
    if (const auto* p = client.metadata().partition(row.topic, row.partition)) row.offline = p->offline;
    const admin::ongoing_move move{{row.topic, row.partition}, row.replicas, row.adding, row.removing};
    if (const auto progress = admin::progress_of(move, sizes, client)) {
      row.copied_bytes = progress->done;
      row.total_bytes = progress->of;
    }
  }
}

page<reassignment_row> list_reassignments(api_call& call, const nothing&) {
  std::vector<reassignment_row> rows;
  for (const auto& m : admin::list_moves(call.client))
    rows.push_back({m.partition.first, m.partition.second, m.replicas, m.adding, m.removing});
  // Progress needs the metadata of whole topics, so it is read for all pages only if the order depends on it.
  const bool sorts_by_progress = call.list.sort == "copied_bytes" || call.list.sort == "total_bytes";
  if (sorts_by_progress) add_move_progress(call.client, rows);
  auto selected = paginate(call.list, std::move(rows));
  if (!sorts_by_progress) add_move_progress(call.client, selected.items);
  return selected;
}

replication_preview preview_replication_factor(api_call& call, const topic_path& path, const replication_goal& goal) {
  auto plan = admin::plan_replication_factor(call.client, path.topic, goal.replication_factor);
  const auto copy = admin::estimate_copy(call.client, plan.moves);
  return {plan.topic_id, std::move(plan.moves), std::move(plan.warnings),
          copy.is_complete ? std::optional(copy.bytes) : std::nullopt};
}

partition_changes start_reassignment(api_call& call, const topic_path& path, const reassignment_start& body) {
  auto moves = body.partitions;
  const auto& topic = admin::expect_topic(call.client, path.topic, body.topic_id);
  require_confirmation(admin::check_moves(call.client, topic, moves), body.confirm);
  for (auto& m : moves) m.topic = path.topic;
  if (body.throttle && !admin::read_throttled_replicas(call.client, path.topic).empty())
    throw api_error(409, "The topic already has throttled replicas. Remove that throttle, or start without a new one");
  admin::move_throttle own{static_cast<std::uint64_t>(body.throttle.value_or(0))};
  try {
    own.apply(call.client, moves);
    return summarize_changes(moves.size(), admin::ask_for_moves(call.client, moves, true));
  } catch (...) {
    admin::attempt([&] { return own.remove(call.client); });
    throw;
  }
}

partition_changes cancel_reassignments(api_call& call, const partition_scope& scope) {
  const auto moves = admin::plan_cancellation(call.client, selection_of_scope(scope));
  auto out = summarize_changes(moves.size(), admin::ask_for_moves(call.client, moves, true));
  if (moves.empty()) return out;
  const auto removed = admin::attempt([&] { admin::remove_idle_throttle(call.client); });
  if (!removed)
    call.omitted.push_back(
        {broker_id{-1}, "a replication throttle may remain: " + std::string(removed.error().reason())});
  return out;
}

throttle_report get_replication_throttle(api_call& call, const nothing&) {
  const auto found = admin::find_throttle_rates(call.client, &call.omitted);
  return {found.brokers, found.is_set() ? std::optional(found.bytes_per_second) : std::nullopt};
}

bool remove_topic_throttle(net::client& client, const throttle_scope& scope) {
  admin::need(client.refresh_metadata(std::vector<std::string>{}));
  admin::move_throttle own{static_cast<std::uint64_t>(scope.bytes_per_second),
                           admin::read_throttled_replicas(client, *scope.topic), admin::brokers_up(client)};
  for (const broker_id id : scope.kept_brokers) own.brokers.erase(id);
  return own.remove(client);
}

nothing remove_replication_throttle(api_call& call, const throttle_scope& scope) {
  const auto remove = scope.keeps_permanent ? admin::remove_reassignment_throttle : admin::remove_idle_throttle;
  if (!(scope.topic ? remove_topic_throttle(call.client, scope) : remove(call.client)))
    throw api_error(409, "A reassignment is in progress, and may need the throttle", "REASSIGNMENT_IN_PROGRESS");
  return {};
}

partition_changes elect_preferred_leaders(api_call& call, const nothing&, const partition_scope& scope) {
  const auto selection = selection_of_scope(scope);
  admin::check_selection(call.client, selection);
  partition_changes out;
  for (const auto& r :
       admin::elect(call.client, admin::election::preferred, admin::partitions_to_elect(call.client, selection))) {
    if (r.error == protocol::error_code::none) {
      ++out.changed;
    } else if (r.error != protocol::error_code::election_not_needed) {
      out.failed.push_back(
          {r.partition.first, r.partition.second, r.message.empty() ? std::string(name_of(r.error)) : r.message});
    }
  }
  return out;
}

}  // namespace

void add_reassignment_routes(route_table& routes) {
  routes.query("/topics/{topic}/reassignments/preview",
               {"previewReplicationFactor", "Plan a change of the replication factor"}, preview_replication_factor);
  routes.change("POST", "/topics/{topic}/reassignments",
                {"startReassignment", "Start a reassignment",
                 "A throttle remains until it is removed with DELETE /reassignments/throttle."},
                start_reassignment);
  routes.get("/reassignments", {"listReassignments", "List reassignments in progress"}, list_reassignments);
  routes.change("DELETE", "/reassignments",
                {"cancelReassignments", "Cancel reassignments",
                 "Cancelling the last one also removes their replication throttles."},
                cancel_reassignments);
  routes.get("/reassignments/throttle", {"getReplicationThrottle", "Get the replication throttle"},
             get_replication_throttle);
  routes.change(
      "DELETE", "/reassignments/throttle",
      {"removeReplicationThrottle", "Remove replication throttles from all brokers and topics, or from one topic"},
      remove_replication_throttle);
  routes.change("POST", "/leader-elections", {"electPreferredLeaders", "Elect preferred leaders"},
                elect_preferred_leaders);
  add_balance_routes(routes);
}

}  // namespace jackdaw::console
