// jackdaw cluster explain
#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <utility>

#include "cluster.hpp"
#include "cluster_production.hpp"
#include "jackdaw/admin/node_problems.hpp"
#include "jackdaw/base/counted.hpp"
#include "kit/stuck_after.hpp"

namespace jackdaw::cli {

namespace {

struct explain_cluster_options {
  std::vector<std::string> topics;
  std::string stuck_after;
  bool production = false;
  std::vector<std::string> skipped_checks;
};

table rows_of(const std::vector<partition_finding>& all) {
  table rows({{"problem"}, {"topic"}, {"partition"}, {"reason"}, {"way_out"}});
  for (const auto& f : all) {
    for (const auto& [topic, ids] : f.partitions) {
      for (const partition_id id : ids) {
        rows.add({std::string(name_of(f.is)), topic, std::int64_t{id.value()}, f.why, f.way_out});
      }
    }
  }
  return rows;
}

}  // namespace

void print_findings(const context& ctx, const std::vector<partition_finding>& all) {
  if (ctx.is_json()) return ctx.print(rows_of(all));
  bool first = true;
  for (const auto& f : all) {
    if (!std::exchange(first, false)) context::print("\n");
    context::print(f.paragraph(format_partitions(f.partitions)));
  }
}

namespace {

void explain_cluster(context& ctx, const explain_cluster_options& o) {
  if (o.production && !o.topics.empty()) throw usage("--production checks the whole cluster; remove the topics");
  if (o.production) return explain_production(ctx, o.skipped_checks);
  if (!o.skipped_checks.empty()) throw usage("--skip requires --production");
  const auto selection = parse_selection(o.topics);
  const auto timeout = ctx.is_timeout_given ? diagnosis_timeout::per_request : diagnosis_timeout::deadline;
  auto [count, found, of_nodes] = diagnose_cluster(ctx.client(), selection, timeout, parse_stuck_after(o.stuck_after));
  // An incomplete group check is not a finding, because scripts wait for an empty list. JSON output has its note too.
  const auto is_about_groups = [](const node_problem& p) { return std::string_view(p.name) == "groups_not_checked"; };
  for (const auto& problem : of_nodes) {
    if (problem.is_hint) ctx.note(problem.found.what + ": " + problem.found.way_out);
    if (is_about_groups(problem)) fmt::print(stderr, "{}: {}\n", problem.found.what, problem.found.way_out);
  }
  std::erase_if(of_nodes, [&](const auto& problem) { return problem.is_hint || is_about_groups(problem); });
  if (ctx.is_json()) {
    auto rows = rows_of(found);
    for (const auto& n : of_nodes) rows.add({std::string(n.name), {}, {}, n.found.what, n.found.way_out});
    ctx.print(rows);
    return;
  }
  if (found.empty() && of_nodes.empty()) {
    ctx.note(counted(count, "partition") + (count == 1 ? " is" : " are") +
             " healthy: led by the preferred replica, with all replicas in sync");
  }
  // Brokers come first, because they are usually the cause, and the lists of partitions can be long.
  bool is_first = true;
  for (const auto& n : of_nodes) context::print((std::exchange(is_first, false) ? "" : "\n") + n.found.paragraph());
  if (!found.empty() && !is_first) context::print("\n");
  print_findings(ctx, found);
}

}  // namespace

void add_cluster_explain(command noun, context& ctx) {
  add_verb<explain_cluster_options>(
      noun, ctx, "explain", "Diagnose problems with partitions, brokers, disks, certificates, links and groups",
      [](command verb, explain_cluster_options& o) {
        verb.add_option("topics", o.topics, "Topics or partitions: topic or topic:0,2-4 (default: all)");
        declare_stuck_after(verb, o.stuck_after);
        verb.add_flag("--production", o.production,
                      "Run the production checks; exit with 1 if one fails or cannot run");
        verb.add_option("--skip", o.skipped_checks, "Production check to omit (repeatable)").repeatable();
      },
      explain_cluster);
}

}  // namespace jackdaw::cli
