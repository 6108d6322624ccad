// jackdaw cluster decommission
#include <algorithm>

#include "cluster.hpp"
#include "decommission_run.hpp"
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/cordon.hpp"
#include "jackdaw/admin/decommission_survey.hpp"
#include "jackdaw/admin/replication_throttle.hpp"
#include "jackdaw/base/counted.hpp"
#include "replicas/reassign.hpp"

namespace jackdaw::cli {
namespace {

struct decommission_options {
  std::vector<std::int32_t> nodes;
  std::int32_t from_id = -1;
  std::string throttle;
  std::int32_t disk_limit_percent = default_disk_limit_percent;
  bool drain_only = false;
  bool dry_run = false;
  bool cancel = false;
};

std::int64_t replica_count(const observed_cluster& cluster, broker_id id) {
  return std::ranges::count_if(cluster.partitions, [id](const auto& p) { return contains(p.replicas, id); });
}

std::string decommission_state(const observed_cluster& cluster, broker_id id) {
  const auto& node = cluster.nodes.at(id);
  if (node.is_cordoned) return "cordoned";
  if (node.is_registered) return node.is_live ? "up" : "down";
  if (node.is_running()) return "up";
  return node.is_voter || replica_count(cluster, id) != 0 ? "down" : "removed";
}

void require_known_nodes(const observed_cluster& cluster, const std::vector<std::int32_t>& ids) {
  for (const auto id : ids) {
    if (decommission_state(cluster, broker_id{id}) != "removed") continue;
    throw failure{exit_status::not_found,
                  "node " + std::to_string(id) + " is unknown or already decommissioned; see: jackdaw cluster brokers"};
  }
}

void print_decommission(const context& ctx, const observed_cluster& cluster, const broker_ids& ids,
                        const reassignment_plan* plan = nullptr) {
  table nodes({{"id"}, {"state"}, {"voter"}, {"replicas"}});
  for (const broker_id id : ids)
    nodes.add({std::int64_t{id.value()}, decommission_state(cluster, id), cluster.nodes.at(id).is_voter,
               replica_count(cluster, id)});
  if (!ctx.is_json()) {
    if (!ids.empty()) ctx.print(nodes);
    if (plan == nullptr || plan->stages.empty()) return;
    context::print("\n");
    return print_plan(ctx, *plan);
  }
  protocol::json_printer json;
  json.begin_object();
  json.key("nodes");
  nodes.print(json);
  json.key("plan");
  plan_table(ctx, plan != nullptr ? *plan : reassignment_plan{}).print(json);
  if (plan != nullptr) print_plan_details(ctx, json, *plan);
  json.end_object();
  context::print(json);
}

void warn_of_small_quorum(const context& ctx, const observed_cluster& cluster, const decommission_goal& goal) {
  broker_ids voters;
  for (const auto& [id, node] : cluster.nodes) {
    if (node.is_voter) voters.push_back(id);
  }
  if (std::erase_if(voters, [&](broker_id id) { return contains(goal.nodes, id); }) != 0 && voters.size() < 3)
    ctx.warn("warning: only " + counted(voters.size(), "voter") +
             " will remain, so the quorum will tolerate no failure");
}

void cancel_decommission(context& ctx, decommission_goal goal, const decommission_options& o) {
  auto& client = ctx.client();
  const auto cluster = await_observation(client, goal.nodes);
  // Other brokers are not being decommissioned, so their reassignments must continue. A broker that is down cannot
  // report its cordon, and counts only if it was specified by ID.
  std::erase_if(goal.nodes, [&](broker_id id) {
    const auto& node = cluster.nodes.at(id);
    return node.is_live ? !node.is_cordoned : !node.is_registered || o.nodes.empty();
  });
  for (const broker_id id : goal.nodes) {
    const auto changed = attempt([&] { set_cordon(ctx.client(), id, false); });
    if (!changed && cluster.nodes.at(id).is_live) throw failure(changed.error());
    const auto broker = format_nodes("broker", {id});
    changed ? ctx.note(broker + " uncordoned")
            : ctx.warn(broker + " is down and could not be uncordoned; repeat this command when it is up");
    if (!cluster.nodes.at(id).is_live)
      ctx.warn("warning: a decommission command that is still running restarts the reassignments; interrupt it");
  }
  std::vector<partition_move> reverted;
  for (const auto& m : list_moves(client)) {
    if (goal.includes_any(m.removing)) reverted.push_back({m.partition.first, m.partition.second, {}, {}});
  }
  const auto rejected = reverted.empty() ? std::vector<refused_move>() : ask_for_moves(client, reverted, true);
  for (const auto& note : drain_throttle{goal.nodes}.remove(ctx.client())) ctx.note(note);
  for (const auto& r : rejected) {
    if (r.why.code != protocol::error_code::no_reassignment_in_progress) throw failure(r.why);
  }
  ctx.note(goal.nodes.empty() ? "no cordoned brokers"
                              : counted(reverted.size() - rejected.size(), "reassignment") +
                                    " cancelled; to move replicas back, run: jackdaw reassign run --balance");
  print_decommission(ctx, await_observation(client, goal.nodes), goal.nodes);
}

void decommission(context& ctx, const decommission_options& o) {
  if (o.nodes.empty() == (o.from_id < 0)) throw usage("specify either node IDs or --from-id N");
  if (o.cancel && (o.drain_only || o.dry_run || !o.throttle.empty()))
    throw usage("--cancel cannot be used with --drain-only, --dry-run or --throttle");
  const auto rate = parse_throttle(o.throttle);
  check_disk_limit(o.disk_limit_percent);
  decommission_goal goal{{}, o.drain_only, o.disk_limit_percent};
  for (const auto id : std::set(o.nodes.begin(), o.nodes.end())) goal.nodes.emplace_back(id);
  if (o.nodes.empty()) goal.nodes = brokers_from(ctx.client(), broker_id{o.from_id});
  if (goal.nodes.empty()) {
    ctx.note("no broker has an ID of " + std::to_string(o.from_id) + " or higher");
    return print_decommission(ctx, {}, {});
  }
  if (o.cancel) return cancel_decommission(ctx, goal, o);
  const auto cluster = check_decommission(ctx, goal);
  require_known_nodes(cluster, o.nodes);
  warn_of_small_quorum(ctx, cluster, goal);
  auto plan = need(plan_decommission(cluster, goal));
  add_throttle_warnings(ctx, plan, rate);
  note_plan_warnings(ctx, plan);
  if (o.dry_run) {
    print_decommission(ctx, cluster, goal.nodes, &plan);
    return ctx.note("dry run: all checks passed; " + summary_of(plan));
  }
  print_decommission(ctx, run_decommission(ctx, goal, rate), goal.nodes);
  if (o.drain_only)
    ctx.note("no replicas remain; stop " + format_nodes("node", goal.nodes) +
             " and repeat this command without --drain-only");
}

}  // namespace

void add_cluster_decommission(command noun, context& ctx) {
  add_verb<decommission_options>(
      noun, ctx, "decommission", "Move all replicas off nodes and remove the nodes from the cluster",
      [](command verb, decommission_options& o) {
        verb.add_option("nodes", o.nodes, "IDs of the brokers or controllers to remove").delimiter(',').non_negative();
        verb.add_option("--from-id", o.from_id, "Select every broker with this ID or a higher one").non_negative();
        verb.add_option("--throttle", o.throttle,
                        "Replication throttle in bytes per second per broker, removed on completion: 50M");
        declare_disk_limit(verb, o.disk_limit_percent);
        verb.add_flag("--dry-run", o.dry_run, "Run the checks and show the plan without changing anything");
        verb.add_flag("--drain-only", o.drain_only, "Exit when the brokers are cordoned and empty");
        verb.add_flag("--cancel", o.cancel, "Uncordon the brokers and cancel reassignments away from them");
        verb.footer("The command reports when to stop the nodes, and waits for that. Run it again to resume.");
      },
      decommission);
}

}  // namespace jackdaw::cli
