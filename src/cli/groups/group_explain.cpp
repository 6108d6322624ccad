// jackdaw group explain
#include <algorithm>

#include "group.hpp"
#include "jackdaw/admin/group_story.hpp"
#include "jackdaw/admin/rebalance_history.hpp"
#include "rebalance_json.hpp"

namespace jackdaw::cli {

namespace {

struct explain_group_options {
  std::string name;
  std::size_t last = 5;
};

void explain(context& ctx, const explain_group_options& o) {
  auto& client = ctx.client();
  coordinators directory(client);
  const auto found = read_rebalances(directory, o.name);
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
      noun, ctx, "explain", "Explain a group's recent rebalances (Jackdaw brokers only)",
      [](command verb, explain_group_options& o) {
        verb.add_option("name", o.name, "Group ID").required();
        verb.add_option("-n,--last", o.last, "Number of rebalances to show, most recent last")
            .positive()
            .show_default();
      },
      explain);
}

}  // namespace jackdaw::cli
