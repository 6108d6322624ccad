// jackdaw group offsets
#include "group.hpp"
#include "jackdaw/admin/groups.hpp"
#include "jackdaw/admin/share_groups.hpp"

namespace jackdaw::cli {

namespace {

struct offsets_options {
  std::string name;
  std::vector<std::string> topics;
};

struct row {
  std::optional<offset> current;
  std::optional<offset> end;
  const group_member_description* member = nullptr;
  std::optional<std::int64_t> reported_lag{};  // of share groups: not all behind the start is left to do

  std::optional<std::int64_t> lag() const {
    if (reported_lag) return reported_lag;
    if (!current || !end) return std::nullopt;
    return std::max<std::int64_t>(0, *end - *current);
  }
};
using rows_by_partition = std::map<topic_partition, row>;

rows_by_partition share_rows(coordinators& directory, const group_description& group,
                             const partition_selection& selection) {
  auto progress = fetch_share_progress(directory, group.name);
  rows_by_partition rows;
  for (const auto& [tp, p] : progress) {
    if (!is_selected(selection, tp) || p.start.value() < 0) continue;
    rows[tp].current = p.start;
    if (p.lag >= 0) rows[tp].reported_lag = p.lag;
  }
  return rows;
}

rows_by_partition committed_rows(coordinators& directory, const group_description& group,
                                 const partition_selection& selection) {
  auto committed = fetch_committed(directory, group.name);
  rows_by_partition rows;
  for (const auto& [tp, at] : committed)
    if (is_selected(selection, tp)) rows[tp].current = at;
  return rows;
}

// What is committed, and what is assigned without a commit yet.
rows_by_partition gather(coordinators& directory, const group_description& group,
                         const partition_selection& selection) {
  auto rows =
      group.type == "share" ? share_rows(directory, group, selection) : committed_rows(directory, group, selection);
  for (const auto& m : group.members) {
    for (const auto& [topic, partitions] : m.assigned) {
      for (const partition_id p : partitions) {
        if (is_selected(selection, {topic, p})) rows[{topic, p}].member = &m;
      }
    }
  }
  std::set<topic_partition> partitions;
  for (const auto& [tp, r] : rows) partitions.insert(tp);
  auto ends = log_ends(directory.client(), partitions);
  for (const auto& [tp, end] : ends) rows[tp].end = end;
  return rows;
}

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
  auto rows = gather(directory, group, selection);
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
