// jackdaw group offsets
#include "group.hpp"
#include "jackdaw/admin/group_positions.hpp"

namespace jackdaw::cli {

namespace {

struct offsets_options {
  std::string name;
  std::vector<std::string> topics;
};

template <class T>
cell number(const std::optional<T>& value) {
  if (!value) return {};
  if constexpr (std::is_same_v<T, offset>) {
    return value->value();
  } else {
    return *value;
  }
}

void show_offsets(context& ctx, const offsets_options& o) {
  auto selection = parse_selection(o.topics);
  auto& client = ctx.client();
  coordinators directory(client);
  auto group = describe_group(directory, o.name);
  auto rows = read_positions(directory, group, selection);
  add_log_ends(client, rows);
  table out({{"topic"}, {"partition"}, {"current"}, {"log_end"}, {"lag"}, {"client"}, {"host"}, {"member"}});
  std::int64_t total = 0;
  for (const auto& [tp, r] : rows) {
    const auto member = [&](auto field) { return r.member == nullptr ? cell{} : cell{r.member->*field}; };
    total += r.lag().value_or(0);
    out.add({tp.first, std::int64_t{tp.second.value()}, number(r.current), number(r.end), number(r.lag()),
             member(&group_member_description::client_id), member(&group_member_description::host),
             member(&group_member_description::id)});
  }
  if (ctx.is_json()) {
    ctx.print(out);
  } else if (out.empty()) {
    ctx.note(group_named(o.name) + " has no committed offsets" + (selection.empty() ? "" : " for these partitions"));
  } else {
    context::print("group " + o.name + "  state " + group.state + "  lag " + std::to_string(total) + "\n");
    ctx.print(out);
  }
}

}  // namespace

void add_group_offsets(command noun, context& ctx) {
  add_verb<offsets_options>(
      noun, ctx, "offsets", "Show committed offsets, consumer lag and partition owners",
      [](command verb, offsets_options& o) {
        verb.add_option("name", o.name, "Group ID").required();
        verb.add_option("-t,--topic", o.topics, "Filter by topic or partition: topic or topic:0,2-4").repeatable();
      },
      show_offsets);
}

}  // namespace jackdaw::cli
