// jackdaw quorum recover
#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <optional>
#include <thread>
#include <utility>

#include "jackdaw/admin/seeded_random.hpp"
#include "jackdaw/base/quorum_recovery.hpp"
#include "kit/client_properties.hpp"
#include "kit/verbs.hpp"
#include "quorum.hpp"
#include "recovery_survey.hpp"

namespace jackdaw::cli {
namespace {

struct recover_options {
  std::string controllers;
  std::string controller_config;
  bool execute = false;
  bool allow_offset_loss = false;
};

recovery_survey survey_cluster(context& ctx, const recover_options& o) {
  auto brokers = ctx.client().options();
  auto controllers = brokers;
  controllers.bootstrap.clear();
  if (!o.controllers.empty()) {
    controllers.bootstrap = need(net::parse_endpoints(o.controllers));
    // The default address could belong to another cluster.
    if (!ctx.is_bootstrap_given && !ctx.client_properties().contains("bootstrap.servers")) brokers.bootstrap.clear();
  }
  if (!o.controller_config.empty())
    controllers.security = security_of(read_client_properties(o.controller_config), o.controller_config);
  return {std::move(brokers), std::move(controllers)};
}

cell node_id_list(const std::vector<broker_id>& ids) {
  std::vector<std::int64_t> values;
  for (const broker_id id : ids) values.push_back(id.value());
  return values;
}

std::string metadata_log_status(const node_log& node, const node_logs& logs, const recovery_plan& plan) {
  if (!node.has_metadata) return "empty";
  if (node.node_id == plan.source) return "source";
  if (std::ranges::count(plan.diverged, node.node_id) != 0) return "diverged";
  const node_log& source = logs.at(plan.source);
  return node.last_index == source.last_index && node.last_term == source.last_term ? "current" : "behind";
}

table metadata_log_table(const recovery_survey& survey, const recovery_plan& plan) {
  table rows({{"id"}, {"address"}, {"controller"}, {"epoch"}, {"end"}, {"committed"}, {"log"}, {"copy"}});
  for (const auto& [id, node] : survey.logs()) {
    const cell copy = node.has_metadata ? cell(std::string(node.is_partial ? "partial" : "full")) : cell();
    rows.add({std::int64_t{id.value()}, survey.address_of(id), node.is_controller, node.last_term, node.last_index,
              node.commit_index, metadata_log_status(node, survey.logs(), plan), copy});
  }
  return rows;
}

void add_partial_copy_warnings(const node_log& source, const recovery_plan& plan, std::vector<std::string>& lines) {
  if (plan.offsets_source == broker_id{}) {
    lines.push_back(fmt::format(
        "All committed offsets and transactions will be lost: node {} has a partial copy of the metadata log, and no "
        "node with a full copy is reachable. Consumers will restart from auto.offset.reset. Start a controller or a "
        "broker with a full copy if its disk exists.",
        plan.source.value()));
  } else if (source.is_partial) {
    lines.push_back(fmt::format(
        "Committed offsets and transactions from offset {} on will be lost: node {} has a partial copy of the metadata "
        "log up to offset {}, and the best full copy, on node {}, is behind. Consumers will reprocess records, and "
        "later transactions will be completed from their markers, without their offsets.",
        plan.offsets_index, plan.source.value(), source.last_index, plan.offsets_source.value()));
  }
  if (!plan.partial_controllers.empty())
    lines.push_back(
        fmt::format("Controllers ({}) have a partial copy of the metadata log and will not be voters. Add them "
                    "afterward with `jackdaw quorum add-voter`.",
                    to_text(node_id_list(plan.partial_controllers))));
}

std::vector<std::string> recovery_warnings(const recovery_survey& survey, const recovery_plan& plan) {
  std::vector<std::string> lines;
  for (const auto& c : survey.failures())
    lines.push_back(fmt::format("Could not query {}: {}",
                                c.id == broker_id{} ? "a node" : fmt::format("node {}", c.id.value()), c.error));
  if (!plan.diverged.empty())
    lines.push_back(
        fmt::format("Diverged nodes ({}) have metadata that the log of node {} lacks, and cannot follow it.",
                    to_text(node_id_list(plan.diverged)), plan.source.value()));
  if (!plan.obstacle.empty()) return lines;
  if (plan.may_lose_metadata) {
    lines.push_back(
        fmt::format("Any metadata committed from offset {} on reached none of these nodes and will be lost: topics, "
                    "leader changes, committed offsets, transaction outcomes, configurations, users, ACLs and schemas. "
                    "With tiered storage, the bucket may be newer: compare with `jackdaw storage restore` first.",
                    survey.logs().at(plan.source).last_index));
  }
  add_partial_copy_warnings(survey.logs().at(plan.source), plan, lines);
  if (!plan.unreachable.empty()) {
    lines.push_back(
        fmt::format("Unreachable nodes ({}) may have newer metadata and acknowledged records. Start them first if "
                    "their disks exist. Unreachable voters must not be running: they could form a second quorum.",
                    to_text(node_id_list(plan.unreachable))));
  }

  if (!plan.unused_logs.empty())
    lines.push_back(
        fmt::format("Controllers ({}) bootstrapped a metadata log that no broker has used. It will be quarantined.",
                    to_text(node_id_list(plan.unused_logs))));
  return lines;
}

void print_recovery_json(const recovery_survey& survey, const recovery_plan& plan) {
  protocol::json_printer out;
  const auto field = [&out](std::string_view key, const cell& value) {
    out.key(key);
    print(out, value);
  };
  const auto node_id = [](broker_id id) { return id == broker_id{} ? cell() : cell(std::int64_t{id.value()}); };
  out.begin_object();
  out.key("nodes");
  metadata_log_table(survey, plan).print(out);
  field("source", node_id(plan.source));
  field("offsets_source", node_id(plan.offsets_source));
  field("voters", node_id_list(plan.voters));
  field("unreachable", node_id_list(plan.unreachable));
  field("may_lose_metadata", plan.may_lose_metadata);
  out.key("warnings");
  out.begin_array();
  for (const auto& line : recovery_warnings(survey, plan)) out.value(std::string_view(line));
  out.end_array();
  out.end_object();
  context::print(out);
}

void print_recovery_plan(const context& ctx, const recovery_survey& survey, const recovery_plan& plan) {
  if (ctx.is_json()) return print_recovery_json(survey, plan);
  ctx.print(metadata_log_table(survey, plan));
  if (plan.obstacle.empty()) {
    context::print(fmt::format("\nRecover cluster {} from the metadata log of node {}, with voters {}.\n",
                               survey.logs().at(plan.source).cluster_id, plan.source.value(),
                               to_text(node_id_list(plan.voters))));
    if (!plan.may_lose_metadata)
      context::print("Half of the voters have their logs, so no committed metadata is lost.\n");
  }
  for (const auto& line : recovery_warnings(survey, plan)) context::print("Warning: " + line + '\n');
}

// The node rejects the request if its disk or its log has changed since the survey.
protocol::recover_quorum_request recovery_request(recovery_action action, const node_log& node, const uuid& new_log) {
  protocol::recover_quorum_request request;
  request.action = static_cast<std::int8_t>(action);
  request.directory_id = node.directory_id;
  request.last_index = node.last_index;
  request.last_term = node.last_term;
  request.new_log_id = new_log;
  return request;
}

void check_recovery_request_size(const protocol::recover_quorum_request& request, const node_log& source) {
  constexpr std::size_t header_bytes_max = 1024;
  const std::size_t size = request.encoded_size(0) + header_bytes_max;
  if (std::cmp_less_equal(size, source.request_bytes_max)) return;
  throw failure{exit_status::failed,
                fmt::format("cannot recover: the committed offsets and transactions do not fit in a request; restart "
                            "node {} with socket.request.max.bytes={} or more",
                            source.node_id.value(), size)};
}

void start_recovery(recovery_survey& survey, const recovery_plan& plan, const uuid& new_log) {
  const node_logs& logs = survey.logs();
  const node_log& source = logs.at(plan.source);
  const auto action = source.is_partial ? recovery_action::recover_with_offsets : recovery_action::recover;
  auto request = recovery_request(action, source, new_log);
  for (const auto& [id, node] : logs) {
    request.highest_term = std::max(request.highest_term, node.term);
    if (std::ranges::count(plan.diverged, id) == 0) request.running_incarnations.push_back(node.incarnation);
    if (std::ranges::count(plan.voters, id) != 0)
      request.voters.push_back({id, node.directory_id, node.host, node.port, {}});
  }
  std::optional<net::answer<node_log>> full_copy;  // owns request.offsets
  if (source.is_partial && plan.offsets_source != broker_id{}) {
    auto read = recovery_request(recovery_action::read_offsets, logs.at(plan.offsets_source), new_log);
    read.offsets_index = plan.offsets_index;
    request.offsets = full_copy.emplace(survey.call(plan.offsets_source, read)).body.offsets;
    check_recovery_request_size(request, source);
  }
  for (const broker_id id : plan.unused_logs)
    survey.call(id, recovery_request(recovery_action::quarantine_unused_log, logs.at(id), new_log));
  survey.call(plan.source, request);
}

broker_id await_active_controller(recovery_survey& survey, const recovery_plan& plan, const uuid& new_log,
                                  std::chrono::milliseconds timeout) {
  auto detail = fmt::format("see the server logs of node {} and the controllers", plan.source.value());
  for (const auto deadline = net::client::clock::now() + timeout; net::client::clock::now() < deadline;) {
    std::this_thread::sleep_for(retry_pause);
    for (const broker_id id : plan.voters) {
      const auto state = attempt([&] { return survey.call(id, {}); });
      if (!state) detail = "last error: " + state.error().text;
      if (state && state->body.is_active_controller && state->body.log_id == new_log) return id;
    }
  }
  throw failure{exit_status::failed, "the recovery has started, but no controller has reported that it is active (" +
                                         detail + "); run this command again to check or resume it"};
}

void recover_metadata_quorum(context& ctx, const recover_options& o) {
  auto survey = survey_cluster(ctx, o);
  auto plan = plan_recovery(survey.logs());
  if (plan.obstacle.empty() && std::ranges::any_of(survey.failures(), &recovery_survey::contact::is_rejected))
    plan.obstacle =
        "a running node rejected the query and may have the most recent log; upgrade it, or correct --config or "
        "--controller-config";
  print_recovery_plan(ctx, survey, plan);
  std::fflush(stdout);
  if (!plan.obstacle.empty()) throw failure{exit_status::failed, "cannot recover: " + plan.obstacle};
  if (!o.execute) return ctx.note("Nothing was changed. Add --execute to recover the quorum.");
  if (plan.offsets_source == broker_id{} && !o.allow_offset_loss) {
    throw failure{exit_status::failed,
                  "cannot recover: all committed offsets and transactions would be lost; start a node with a full copy "
                  "of the metadata log, or add --allow-offset-loss"};
  }
  auto random = seeded_random();
  const uuid new_log = random_uuid(random);
  start_recovery(survey, plan, new_log);
  const auto leader = await_active_controller(survey, plan, new_log, ctx.client().options().request_timeout);
  ctx.note(fmt::format("Quorum recovered: node {} is the active controller. Next, run: jackdaw cluster explain",
                       leader.value()));
}

}  // namespace

void add_quorum_recover(command noun, context& ctx) {
  add_verb<recover_options>(
      noun, ctx, "recover", "Form a new quorum after a majority of the voters is permanently lost",
      [](command verb, recover_options& o) {
        verb.add_option("--bootstrap-controller", o.controllers,
                        "Additional controller listeners to query, as HOST:PORT,...");
        verb.add_option("--controller-config", o.controller_config,
                        "Client properties for controller listeners (default: those of --config)")
            .existing_file();
        verb.add_flag("--execute", o.execute, "Recover the quorum (default: only print the plan)");
        verb.add_flag("--allow-offset-loss", o.allow_offset_loss,
                      "Recover even if no reachable node has the committed offsets and transactions");
        verb.footer(
            "Compares the metadata logs of all reachable brokers and controllers, and continues from the most recent "
            "one.\n"
            "Requires ALTER on the cluster. Read Quorum loss in docs/operations/disaster-recovery.md first.");
      },
      recover_metadata_quorum);
}

}  // namespace jackdaw::cli
