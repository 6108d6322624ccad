// jackdaw group list
#include "group.hpp"

#include <algorithm>
#include <cstdio>

#include "jackdaw/admin/group_lag.hpp"
#include "jackdaw/admin/group_story.hpp"
#include "jackdaw/admin/offsets.hpp"
#include "kit/stuck_after.hpp"

namespace jackdaw::cli {

namespace {

struct list_groups_options {
  std::vector<std::string> states;
  std::vector<std::string> types;
  std::optional<std::string> topic;
  std::string stuck_after;
};

cell known(const std::string& text) { return text.empty() ? cell{} : cell{text}; }

std::vector<cell> group_list_row(const context& ctx, const group_listing& g, const group_lag& lag) {
  cell time;
  if (lag.seconds)
    time = ctx.is_json() ? cell{*lag.seconds} : cell{format_duration(static_cast<std::int64_t>(*lag.seconds * 1000))};
  return {g.name,
          known(g.type),
          known(g.state),
          known(g.protocol_type),
          std::int64_t{g.coordinator.value()},
          lag.records ? cell{*lag.records} : cell{},
          time,
          lag.is_stuck ? cell{*lag.is_stuck} : cell{}};
}

void list(context& ctx, const list_groups_options& o) {
  const auto stuck_after = parse_stuck_after(o.stuck_after);
  auto& client = ctx.client();
  if (o.topic) find_topic(client, *o.topic);
  const auto groups = list_groups(client, o.states, o.types);
  omissions omitted;
  auto measured = attempt([&] { return read_group_lags(client, groups, o.topic, stuck_after, omitted); });
  // Only the filter depends on the offsets.
  if (!measured && o.topic) throw failure(measured.error());
  if (!measured) omitted.push_back({broker_id{}, measured.error().text});
  auto lags = measured ? std::move(*measured) : std::map<std::string, group_lag>();
  table rows({{"group"},
              {"type"},
              {"state"},
              {"protocol"},
              {"coordinator"},
              {"lag"},
              {ctx.is_json() ? "lag_seconds" : "time_lag", true},
              {"stuck"}});
  for (const auto& g : groups) {
    if (!o.topic || lags.contains(g.name)) rows.add(group_list_row(ctx, g, lags[g.name]));
  }
  warn_of_incomplete_lag(omitted);
  const bool is_filtered = !o.states.empty() || !o.types.empty() || o.topic;
  if (rows.empty()) ctx.note(is_filtered ? "no matching groups" : "no groups found");
  if (!rows.empty() || ctx.is_json()) ctx.print(rows);
  // An unknown lag is null, but a group whose offsets are unknown has no row.
  const auto lacks_offsets = [](const omission& one) { return one.node == broker_id{}; };
  if (o.topic && std::ranges::any_of(omitted, lacks_offsets))
    throw failure(exit_status::failed, "some groups of topic " + *o.topic + " may be missing");
}

}  // namespace

void warn_of_incomplete_lag(const omissions& omitted) {
  for (const auto& one : omitted) std::fprintf(stderr, "warning: lag is incomplete: %s\n", one.reason.c_str());
}

void add_group(command app, context& ctx) {
  const command noun = add_noun(app, "group", "Manage consumer groups and their offsets");
  add_verb<list_groups_options>(
      noun, ctx, "list", "List groups with their lag",
      [](command verb, list_groups_options& o) {
        verb.add_option("-s,--state", o.states,
                        "Filter by state: stable, empty, preparingrebalance, completingrebalance, ...")
            .delimiter(',');
        verb.add_option("--type", o.types, "Filter by type: classic, consumer, share, streams").delimiter(',');
        verb.add_option("-t,--topic", o.topic, "Only groups with offsets in this topic, and only their lag in it");
        declare_stuck_after(verb, o.stuck_after);
      },
      list);
  add_group_describe(noun, ctx);
  add_group_offsets(noun, ctx);
  add_group_reset(noun, ctx);
  add_group_delete(noun, ctx);
  add_group_explain(noun, ctx);
}

}  // namespace jackdaw::cli
