// jackdaw group explain
#include <algorithm>

#include "group.hpp"
#include "jackdaw/admin/group_lag.hpp"
#include "jackdaw/admin/group_story.hpp"
#include "jackdaw/admin/rebalance_history.hpp"
#include "kit/stuck_after.hpp"
#include "rebalance_json.hpp"

namespace jackdaw::cli {

namespace {

struct explain_group_options {
  std::string name;
  std::size_t last = 5;
  bool lists_stuck = false;
  std::string stuck_after;
};

std::vector<stuck_group> require_stuck_check(net::client& client, const stuck_group_query& query, omissions& omitted) {
  auto found = find_stuck_groups(client, query, omitted);
  if (!found) throw failure(exit_status::failed, "the check for stuck partitions requires Jackdaw 0.6.0 or later");
  return std::move(*found);
}

void list_stuck_partitions(context& ctx, const stuck_group_query& query) {
  coordinators directory(ctx.client());
  describe_group(directory, *query.group);  // the statistics omit a missing or unauthorized group without an error
  omissions omitted;
  table rows({{"topic"}, {"partition"}, {"offset"}, {"lag"}, {"stalled_seconds"}});
  for (const auto& group : require_stuck_check(ctx.client(), query, omitted)) {
    for (const auto& p : group.partitions)
      rows.add({p.topic, std::int64_t{p.partition.value()}, p.committed.value(), p.lag.records, p.stalled_seconds});
  }
  if (!rows.empty() || ctx.is_json()) ctx.print(rows);
  warn_of_incomplete_lag(omitted);
  if (!omitted.empty()) throw failure(exit_status::failed, "some partitions were not checked");
  if (rows.empty()) ctx.note(group_named(*query.group) + " is not stuck");
}

// A broker that does not respond must not delay or prevent the explanation of the rebalances.
void print_stuck_finding(context& ctx, const stuck_group_query& query) {
  omissions omitted;
  const auto found = attempt([&] { return require_stuck_check(*ctx.advisory_client(), query, omitted); });
  if (!found) return ctx.warn("stuck partitions were not checked: " + found.error().text);
  warn_of_incomplete_lag(omitted);
  for (const auto& group : *found) context::print(stuck_group_finding(group).paragraph() + '\n');
}

void explain(context& ctx, const explain_group_options& o) {
  const stuck_group_query query{.group = o.name, .stuck_after = parse_stuck_after(o.stuck_after)};
  if (o.lists_stuck) return list_stuck_partitions(ctx, query);
  auto& client = ctx.client();
  coordinators directory(client);
  const auto found = read_rebalances(directory, o.name);
  if (!ctx.is_json()) print_stuck_finding(ctx, query);
  const auto& all = found.history.rebalances;
  const std::size_t first = all.size() - std::min(all.size(), o.last);
  protocol::json_printer json;
  json.begin_array();
  std::string text;
  for (std::size_t i = first; i < all.size(); ++i) {
    if (i != first) text += '\n';
    text += tell(all[i], found.style);
    print_rebalance(json, all[i]);
  }
  json.end_array();
  if (ctx.is_json()) {
    context::print(json);
  } else if (all.empty()) {
    ctx.note(group_named(o.name) + " has not rebalanced since its coordinator started");
  } else {
    context::print(text);
  }
}

}  // namespace

void add_group_explain(command noun, context& ctx) {
  add_verb<explain_group_options>(
      noun, ctx, "explain", "Explain where a group is stuck, and its recent rebalances (Jackdaw brokers only)",
      [](command verb, explain_group_options& o) {
        verb.add_option("name", o.name, "Group ID").required();
        verb.add_option("-n,--last", o.last, "Number of rebalances to show, most recent last")
            .positive()
            .show_default();
        verb.add_flag("--stuck", o.lists_stuck, "List the stuck partitions instead of the rebalances");
        declare_stuck_after(verb, o.stuck_after);
      },
      explain);
}

}  // namespace jackdaw::cli
