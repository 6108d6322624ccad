// jackdaw group list
#include "group.hpp"

#include "jackdaw/admin/groups.hpp"

namespace jackdaw::cli {

namespace {

struct list_groups_options {
  std::vector<std::string> states;
  std::vector<std::string> types;
};

cell known(const std::string& text) { return text.empty() ? cell{} : cell{text}; }

void list(context& ctx, const list_groups_options& o) {
  auto& client = ctx.client();
  auto groups = list_groups(client, o.states, o.types);
  table rows({{"group"}, {"type"}, {"state"}, {"protocol"}, {"coordinator"}});
  for (const auto& g : groups) {
    rows.add({g.name, known(g.type), known(g.state), known(g.protocol_type), std::int64_t{g.coordinator.value()}});
  }
  const bool is_filtered = !o.states.empty() || !o.types.empty();
  if (rows.empty()) ctx.note(is_filtered ? "no matching groups" : "no groups found");
  if (!rows.empty() || ctx.is_json()) ctx.print(rows);
}

}  // namespace

void add_group(command app, context& ctx) {
  const command noun = add_noun(app, "group", "Manage consumer groups and their offsets");
  add_verb<list_groups_options>(
      noun, ctx, "list", "List groups",
      [](command verb, list_groups_options& o) {
        verb.add_option("-s,--state", o.states,
                        "Filter by state: stable, empty, preparingrebalance, completingrebalance, ...")
            .delimiter(',');
        verb.add_option("--type", o.types, "Filter by type: classic, consumer, share, streams").delimiter(',');
      },
      list);
  add_group_describe(noun, ctx);
  add_group_offsets(noun, ctx);
  add_group_reset(noun, ctx);
  add_group_delete(noun, ctx);
  add_group_explain(noun, ctx);
}

}  // namespace jackdaw::cli
