// jackdaw group reset
#include <algorithm>

#include "group.hpp"
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/group_changes.hpp"
#include "jackdaw/admin/group_story.hpp"
#include "jackdaw/admin/offset_reset.hpp"
#include "jackdaw/admin/static_members.hpp"
#include "kit/terminal.hpp"
#include "kit/text_input.hpp"

namespace jackdaw::cli {

namespace {

struct reset_options {
  std::string name;
  std::vector<std::string> topics;
  std::optional<std::int64_t> to_offset;
  bool to_earliest = false;
  bool to_latest = false;
  bool to_current = false;
  std::string to_datetime;
  std::string to_checkpoint;
  std::string by_duration;
  std::optional<std::int64_t> shift_by;
  std::string from_file;
  bool removes_static_members = false;
  bool execute = false;
  bool do_export = false;
};

reset_target parse_target(const reset_options& o) {
  using kind = reset_target::kind;
  std::vector<reset_target> given;
  if (o.to_offset) given.push_back({kind::offset, *o.to_offset});
  if (o.to_earliest) given.push_back({kind::earliest, 0});
  if (o.to_latest) given.push_back({kind::latest, 0});
  if (o.to_current) given.push_back({kind::current, 0});
  if (o.shift_by) given.push_back({kind::shift, *o.shift_by});
  if (!o.from_file.empty()) given.push_back({kind::file, 0});
  if (!o.to_datetime.empty()) {
    auto ms = need(parse_time_ms(o.to_datetime, wall_clock_ms()));
    given.push_back({kind::time, ms});
  }
  if (!o.to_checkpoint.empty())
    given.push_back({kind::checkpoint, need(parse_time_ms(o.to_checkpoint, wall_clock_ms()))});
  if (!o.by_duration.empty()) {
    auto ms = need(parse_duration_ms(o.by_duration));
    given.push_back({kind::time, wall_clock_ms() - ms});
  }
  if (given.size() != 1) {
    throw usage(
        "specify exactly one reset target: --to-earliest, --to-latest, --to-offset N, --to-datetime TIME, "
        "--by-duration 1h, --shift-by N, --to-current, --to-checkpoint TIME or --from-file FILE");
  }
  return given.front();
}

file_offsets read_file(const reset_options& o) {
  const auto text = read_text(o.from_file);
  auto offsets = parse_offsets_file(text, o.name);
  if (!offsets) throw failure{exit_status::usage, o.from_file + ": " + offsets.error().detail};
  return std::move(*offsets);
}

// What is committed, what the file names, and all partitions of a topic that --topic names.
moved_offsets partitions_to_move(context& ctx, const reset_options& o, const reset_target& target,
                                 const committed_offsets& committed, const partition_selection& selection,
                                 const file_offsets& file) {
  if (target.to == reset_target::kind::checkpoint) {
    auto found = moves_to_checkpoint(ctx.client(), o.name, target.value, committed, selection);
    ctx.note("offsets of the checkpoint of " + format_time(found.checkpoint_ms));
    for (const auto& text : found.warnings) ctx.warn("Skipped: " + text);
    return std::move(found.moves);
  }
  if (o.from_file.empty()) return partitions_to_reset(ctx.client(), committed, selection);
  moved_offsets out;
  for (const auto& [tp, at] : file)
    if (is_selected(selection, tp)) out[tp].in.in_file = at;
  for (const auto& [tp, at] : committed)
    if (out.contains(tp)) out[tp].in.current = at;
  return out;
}

cell known(offset at) { return at.value() < 0 ? cell{} : cell{at.value()}; }

void print_moves(context& ctx, const reset_options& o, const moved_offsets& all) {
  if (o.do_export) return context::print(format_offsets_file(planned_offsets(all)));
  const char* without_target = o.to_checkpoint.empty() ? "nothing committed to shift" : "topic was replaced";
  table rows({{"topic"}, {"partition"}, {"current"}, {"new"}, {"log_start"}, {"log_end"}, {"note"}});
  for (const auto& [tp, m] : all) {
    cell note;
    if (!m.plan) note = std::string(m.in.log_end.value() < 0 ? "topic is gone" : without_target);
    if (m.plan && m.plan->is_clamped) note = std::string("moved into the log");
    rows.add({tp.first, std::int64_t{tp.second.value()}, m.in.current ? cell{m.in.current->value()} : cell{},
              m.plan ? cell{m.plan->to.value()} : cell{}, known(m.in.log_start), known(m.in.log_end), note});
  }
  ctx.print(rows);
}

std::string instance_ids_text(const group_description& group) {
  std::string text;
  for (const auto& member : group.members) text += (text.empty() ? "" : ", ") + member.instance_id;
  return text;
}

// Throws if members prevent the reset. A dry run only reports them.
void check_members(context& ctx, const group_description& group, const reset_options& o) {
  if (group.is_inactive()) return;
  const bool is_removable = has_only_static_members(group);
  if (is_removable && o.removes_static_members) {
    if (!o.execute) ctx.note("static members to remove: " + instance_ids_text(group));
    return;
  }
  auto active = group_is_active(group);
  if (is_removable) {
    active = failure(active.status, std::string(active.reason()),
                     "if these static members have stopped, add --remove-static-members: " + instance_ids_text(group));
  }
  if (o.execute) throw failure(active);
  ctx.note(active.text);
}

void remove_stopped_members(context& ctx, coordinators& directory, const group_description& group) {
  std::chrono::milliseconds wait = static_rejoin_timeout;
  if (ctx.is_timeout_given) wait = std::max(wait, ctx.client().options().request_timeout);
  ctx.note("removing static members: " + instance_ids_text(group) +
           ". They are treated as stopped unless they rejoin within " + format_duration(wait.count()) +
           "; for a longer heartbeat interval, set --timeout");
  remove_static_members(directory, group, wait);
}

void reset(context& ctx, const reset_options& o) {
  auto target = parse_target(o);
  auto selection = parse_selection(o.topics);
  file_offsets file;
  if (target.to == reset_target::kind::file) {
    file = read_file(o);
  }
  auto& client = ctx.client();
  coordinators directory(client);
  const auto group = describe_group_or_none(directory, o.name);
  const bool is_share = group.type == "share";
  check_members(ctx, group, o);
  auto all = partitions_to_move(ctx, o, target, fetch_positions(directory, o.name, is_share), selection, file);
  if (all.empty() && !o.from_file.empty()) throw usage(o.from_file + " contains no partitions for this group");
  if (all.empty()) {
    throw failure{exit_status::not_found,
                  group_named(o.name) + " has no committed offsets; specify topics with --topic"};
  }
  plan_moves(client, target, selection, all);
  // After the plan, so that an invalid argument removes no member.
  if (o.execute && !group.is_inactive()) remove_stopped_members(ctx, directory, group);
  if (o.execute) move_offsets(directory, o.name, is_share, all);
  print_moves(ctx, o, all);
  if (o.execute) ctx.note(group_named(o.name) + ": offsets reset");
  if (!o.execute && !o.do_export) ctx.note("dry run: no offsets changed; add --execute to apply");
}

void declare_reset(command verb, reset_options& o) {
  verb.add_option("name", o.name, "Group ID; the group must have no active members").required();
  verb.add_option("-t,--topic", o.topics,
                  "Topics or partitions: topic or topic:0,2-4 (default: all with committed offsets)")
      .repeatable();
  verb.add_option("--to-offset", o.to_offset, "Reset to this offset").non_negative();
  verb.add_flag("--to-earliest", o.to_earliest, "Reset to the log start offset");
  verb.add_flag("--to-latest", o.to_latest, "Reset to the end of the log");
  verb.add_option("--to-datetime", o.to_datetime,
                  "Reset to the first record since this time: 2026-05-01T10:20:30Z, epoch milliseconds, -1h");
  verb.add_option("--to-checkpoint", o.to_checkpoint,
                  "Reset to the offsets that the group had committed at the last checkpoint before this time");
  verb.add_option("--by-duration", o.by_duration, "Reset to this long ago: 90s, 1h, 7d, PT1H30M");
  verb.add_option("--shift-by", o.shift_by, "Shift offsets by this amount; negative values rewind");
  verb.add_flag("--to-current", o.to_current, "Keep committed offsets; reset other partitions to the end");
  verb.add_option("--from-file", o.from_file, "Read topic,partition,offset lines from a file (- for standard input)");
  verb.add_flag("--export", o.do_export, "Print the offsets as CSV for --from-file");
  verb.add_flag("--remove-static-members", o.removes_static_members,
                "First remove stopped members that have a group.instance.id");
  verb.add_flag("--execute", o.execute, "Apply the reset (default: dry run)");
  verb.footer(
      "Out-of-range offsets are clamped to the start or end of the log.\n"
      "--remove-static-members fails if a member rejoins within 6 seconds. A running consumer rejoins only after its "
      "next heartbeat, so set --timeout above a longer heartbeat.interval.ms.");
}

}  // namespace

void add_group_reset(command noun, context& ctx) {
  add_verb<reset_options>(noun, ctx, "reset", "Reset a group's offsets (a dry run without --execute)", declare_reset,
                          reset);
}

}  // namespace jackdaw::cli
