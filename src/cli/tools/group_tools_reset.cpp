// --reset-offsets of the tools for groups.
#include <fmt/format.h>

#include <algorithm>
#include <boost/algorithm/string/case_conv.hpp>
#include <boost/algorithm/string/replace.hpp>

#include "group_tools.hpp"
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/group_changes.hpp"
#include "jackdaw/admin/share_groups.hpp"
#include "kit/terminal.hpp"
#include "kit/text_input.hpp"

namespace jackdaw::cli::group_tools {
namespace {

struct reset_order {
  reset_target target;
  partition_selection selection;  // empty: all that the group has offsets of
  std::string file_name;
  std::string file_text;
  group_column file_groups = group_column::required;
};

// jackdaw's own verbs take more forms, in which a slip like "20260501" would be a time in 1970.
std::int64_t datetime_ms(std::string text) {
  constexpr std::size_t seconds_end = 19;
  if (text.size() <= seconds_end || text[10] != 'T' || text[seconds_end] != '.')
    throw misuse("--to-datetime must be a time such as 2026-05-01T10:20:30.000, not '" + text + "'");
  if (text.find_first_of("+-", seconds_end) == text.size() - 3) text += "00";  // a zone of whole hours
  return need(parse_time_ms(text, 0));
}

std::int64_t duration_ms(const std::string& text) {
  const auto upper = boost::to_upper_copy(text);
  if (!upper.starts_with('P'))
    throw misuse("--by-duration must be a duration such as PT5M or P1DT2H, not '" + text + "'");
  return need(parse_duration_ms(upper));
}

reset_target given_target(const given_flags& given) {
  using kind = reset_target::kind;
  // Below 0 a time would ask the leader for something else.
  const auto since = [](std::int64_t ms) { return reset_target{kind::time, std::max<std::int64_t>(ms, 0)}; };
  std::vector<reset_target> all;
  if (const auto at = given.number("--to-offset")) all.push_back({kind::offset, *at});
  if (const auto by = given.number("--shift-by")) all.push_back({kind::shift, *by});
  if (const auto text = given.find("--to-datetime")) all.push_back(since(datetime_ms(*text)));
  if (const auto text = given.find("--by-duration")) all.push_back(since(wall_clock_ms() - duration_ms(*text)));
  if (given.has("--to-earliest")) all.push_back({kind::earliest});
  if (given.has("--to-latest")) all.push_back({kind::latest});
  if (given.has("--to-current")) all.push_back({kind::current});
  if (given.has("--from-file")) all.push_back({kind::file});
  if (all.size() != 1) throw misuse("specify exactly one reset target: --to-earliest, --to-offset, --from-file, ...");
  return all.front();
}

reset_order given_order(const given_flags& given, const group_kind& kind) {
  reset_order order{given_target(given), selected_topics(given, kind), given.find("--from-file").value_or(""), ""};
  const bool is_all = given.has(kind.all_topics_flag);
  if (given.has("--dry-run") && given.has("--execute")) throw misuse("--dry-run and --execute are mutually exclusive");
  if (order.target.to == reset_target::kind::file) {
    order.file_text = read_text(order.file_name);
    if (given.values("--group").size() == 1) order.file_groups = group_column::optional;
  } else if (!is_all && order.selection.empty()) {
    throw misuse(fmt::format("specify the topics to reset: {} or {}", kind.topic_flag, kind.all_topics_flag));
  }
  // As with Kafka's tools, the wider flag counts, and the file alone names its partitions.
  if (is_all || order.target.to == reset_target::kind::file) order.selection.clear();
  return order;
}

moved_offsets meant_partitions(net::client& client, const reset_order& order, const group_description& group,
                               const committed_offsets& positions) {
  if (!order.selection.empty()) return partitions_to_reset(client, positions, order.selection);
  moved_offsets all;
  if (order.target.to == reset_target::kind::file) {
    const auto file = parse_offsets_file(order.file_text, group.name, order.file_groups);
    if (!file) throw failure{exit_status::failed, order.file_name + ": " + file.error().detail};
    if (file->empty()) print_error(fmt::format("No reset plan for group {} found.", group.name));
    for (const auto& [tp, at] : *file) all[tp].in.in_file = at;
  } else {
    for (const auto& [tp, at] : input_offsets(positions, group))
      if (at.value() >= 0 || order.target.to != reset_target::kind::current) all[tp];
  }
  for (auto& [tp, m] : all) {
    if (const auto at = positions.find(tp); at != positions.end() && at->second.value() >= 0) m.in.current = at->second;
  }
  return all;
}

// Where Kafka's rules differ from those of `jackdaw group reset`, or have something to say.
void finish_plan(const reset_target& target, const topic_partition& tp, offset_move& m, bool is_export) {
  using kind = reset_target::kind;
  const auto place = fmt::format("{}-{}", tp.first, tp.second.value());
  if (!m.plan && m.in.log_end.value() < 0) {
    if (m.in.in_file) throw refused(place, protocol::error_code::unknown_topic_or_partition);
    return;
  }
  if (!m.plan) throw misuse("no committed offset to shift for " + place);
  if (target.to == kind::current && m.in.current) m.plan = reset_plan{*m.in.current};
  if (m.plan->is_clamped) fmt::print(stderr, "{}: offset out of range; using {}\n", place, m.plan->to.value());
  if (target.to == kind::time && !m.in.at_time) {
    // Among exported lines the warning would spoil the file.
    fmt::print(is_export ? stderr : stdout,
               "\nWarn: Partition {} from topic {} is empty. Falling back to latest known offset.\n", tp.second.value(),
               tp.first);
  }
}

// Results of batched requests. A group that is missing here gets its own request, which follows a coordinator that
// has moved, or reports the error when it is that group's turn.
struct prefetched_groups {
  std::map<std::string, outcome<group_description>> descriptions;
  std::map<std::string, committed_offsets> commits;
};

prefetched_groups prefetch_groups(coordinators& directory, const std::vector<std::string>& names,
                                  const group_kind& kind) {
  prefetched_groups out;
  if (names.size() < 2 || kind.name == "share") return out;
  if (auto described = attempt([&] { return describe_groups_or_none(directory, names); }))
    out.descriptions = std::move(*described);
  std::vector<std::string> inactive;
  for (const auto& [name, group] : out.descriptions)
    if (group && group->is_inactive()) inactive.push_back(name);
  if (auto fetched = attempt([&] { return fetch_committed(directory, inactive); })) out.commits = std::move(*fetched);
  return out;
}

// Includes the partitions of a share group that have no start offset yet, with a negative offset.
committed_offsets current_offsets(coordinators& directory, const prefetched_groups& prefetched, const std::string& name,
                                  const group_kind& kind) {
  if (const auto found = prefetched.commits.find(name); found != prefetched.commits.end()) return found->second;
  if (kind.name != "share") return fetch_committed(directory, name);
  committed_offsets all;
  for (const auto& [tp, progress] : fetch_share_progress(directory, name)) all[tp] = progress.start;
  return all;
}

group_description group_to_reset(coordinators& directory, const prefetched_groups& prefetched, const std::string& name,
                                 const group_kind& kind) {
  const auto found = prefetched.descriptions.find(name);
  const bool is_prefetched = found != prefetched.descriptions.end() && found->second;
  auto group = is_prefetched ? *found->second : describe_group_or_none(directory, name);
  // As in Kafka, kafka-consumer-groups resets a streams group too, regardless of its topology.
  if (kind.name == "consumer" && group.type == "streams") group.type = "consumer";
  require_kind(group, kind);
  return group;
}

// Empty where the group can't be reset; the reason is printed.
moved_offsets plan_of_group(coordinators& directory, const prefetched_groups& prefetched, const given_flags& given,
                            const reset_order& order, const std::string& name, const group_kind& kind) {
  const auto group = group_to_reset(directory, prefetched, name, kind);
  if (!group.is_inactive()) {
    print_error(kind.name == "share" ? fmt::format("Share group '{}' is not empty.", name)
                                     : fmt::format("Assignments can only be reset if the group '{}' is inactive, but "
                                                   "the current state is {}.",
                                                   name, group.state));
    return {};
  }
  auto all = meant_partitions(directory.client(), order, group, current_offsets(directory, prefetched, name, kind));
  plan_moves(directory.client(), order.target, order.selection, all);
  const bool are_committed =
      std::ranges::all_of(all, [](const auto& row) { return row.second.in.current.has_value(); });
  if (kind.name == "streams" && !order.selection.empty() && !are_committed) {
    print_error(fmt::format("One or more topics are not part of the group '{}'.", name));
    return {};
  }

  for (auto& [tp, m] : all) finish_plan(order.target, tp, m, given.has("--export"));
  std::erase_if(all, [](const auto& row) { return !row.second.plan; });
  return all;
}

std::string csv_field(const std::string& text) {
  if (text.find_first_of(",\"") == std::string::npos) return text;
  return '"' + boost::replace_all_copy(text, "\"", "\"\"") + '"';
}

void print_plans(const given_flags& given, const group_kind& kind, const std::map<std::string, moved_offsets>& plans) {
  const std::size_t width = kind.name == "streams" ? 30 : 15;
  const bool is_one_group = given.values("--group").size() == 1;
  padded_rows rows({{"GROUP", width}, {"TOPIC", width}, {"PARTITION", 10}, {"NEW-OFFSET"}});
  std::string lines;
  for (const auto& [name, all] : plans) {
    for (const auto& [tp, to] : planned_offsets(all)) {
      rows.add({name, tp.first, std::to_string(tp.second.value()), std::to_string(to.value())});
      lines += (is_one_group ? "" : csv_field(name) + ',') + format_offsets_file({{tp, to}});
    }
  }
  context::print(given.has("--export") ? lines + '\n' : '\n' + rows.with_spaces());
}

}  // namespace

partition_selection selected_topics(const given_flags& given, const group_kind& kind) {
  const auto texts = given.values(kind.topic_flag);
  for (const auto& text : texts) {
    // Kafka's tools for groups take no ranges, and kafka-get-offsets reads them otherwise than jackdaw's verbs.
    if (text.find('-', text.find(':')) != std::string::npos)
      throw misuse("'" + text + "' contains a range; list each partition, as in orders:0,1,2");
  }
  return parse_selection(texts);
}

committed_offsets input_offsets(committed_offsets positions, const group_description& group) {
  if (group.type == "streams")
    std::erase_if(positions, [&group](const auto& row) { return !group.input_topics.contains(row.first.first); });
  return positions;
}

std::vector<std::string> reset_offsets(context& ctx, const given_flags& given, const group_kind& kind) {
  const auto order = given_order(given, kind);
  if (!given.has("--execute") && !given.has("--dry-run"))
    fmt::print(stderr,
               "WARN: No action will be performed without --execute; use --dry-run to suppress this warning.\n");
  coordinators directory(connect(ctx, given));
  const auto names = named_groups(ctx, given, kind);
  const auto prefetched = prefetch_groups(directory, names, kind);
  // All are planned before one is moved, so that a mistake in the command line moves none.
  std::map<std::string, moved_offsets> plans;
  for (const auto& name : names) plans[name] = plan_of_group(directory, prefetched, given, order, name, kind);
  std::vector<std::string> moved;
  for (auto& [name, all] : plans) {
    if (all.empty() || !given.has("--execute")) continue;
    const auto done = attempt([&] { move_offsets(directory, name, kind.name == "share", all); });
    if (done) {
      moved.push_back(name);
      continue;
    }
    print_error(fmt::format("Executing {} group command failed due to {}", kind.name, done.error().text));
    all.clear();
  }
  print_plans(given, kind, plans);
  return moved;
}

}  // namespace jackdaw::cli::group_tools
