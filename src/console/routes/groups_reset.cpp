// Previews and executes offset resets. The server keeps no state between the two: the client sends the changes back.
#include "groups.hpp"
#include "jackdaw/admin/group_changes.hpp"
#include "jackdaw/admin/offset_changes.hpp"
#include "jackdaw/admin/offsets.hpp"

namespace jackdaw::console {

struct reset_topic {
  std::string topic;
  std::optional<std::vector<partition_id>> partitions;
};

struct reset_preview_request {
  admin::reset_target::kind to = admin::reset_target::kind::earliest;
  std::optional<std::int64_t> value;
  std::optional<std::vector<reset_topic>> topics;
};

struct reset_preview {
  std::vector<admin::offset_change> changes;
  std::size_t unchanged = 0;
  std::size_t clamped = 0;
  std::size_t members = 0;
  std::vector<std::string> warnings;
};

struct reset_request {
  std::vector<admin::offset_change> changes;
};

inline json_type describe(tag<admin::reset_target::kind>) {
  using T = admin::reset_target::kind;
  return enum_type<T>({{"earliest", T::earliest},
                       {"latest", T::latest},
                       {"time", T::time},
                       {"offset", T::offset},
                       {"shift", T::shift},
                       {"checkpoint", T::checkpoint}});
}

inline json_type describe(tag<reset_topic>) {
  using T = reset_topic;
  return object_type("ResetTopic", {field("topic", &T::topic).required().range(1, 249).example("orders"),
                                    field("partitions", &T::partitions, "Default: all").range(1, 100'000)});
}

inline json_type describe(tag<reset_preview_request>) {
  using T = reset_preview_request;
  return object_type("ResetPreviewRequest",
                     {field("to", &T::to).required().example("earliest"),
                      field("value", &T::value, "Epoch milliseconds, the offset, or the distance to shift by"),
                      field("topics", &T::topics, "Default: all partitions with a committed offset").range(1, 10'000)});
}

inline json_type describe(tag<admin::offset_change>) {
  using T = admin::offset_change;
  constexpr auto offset_max = std::numeric_limits<std::int64_t>::max();
  return object_type("OffsetChange",
                     {field("topic", &T::topic).required().range(1, 249), field("partition", &T::partition).required(),
                      field("current", &T::from, "Null: nothing is committed").required().range(0, offset_max),
                      field("new", &T::to, "Null removes the committed offset").required().range(0, offset_max)});
}

inline json_type describe(tag<reset_preview>) {
  using T = reset_preview;
  return object_type("ResetPreview",
                     {field("changes", &T::changes),
                      field("unchanged", &T::unchanged, "Partitions already at the target, or with no offset to shift"),
                      field("clamped", &T::clamped, "Partitions whose target was limited to the log's start or end"),
                      field("members", &T::members, "Members that must stop before the reset"),
                      field("warnings", &T::warnings, "Why topics are skipped")});
}

inline json_type describe(tag<reset_request>) {
  return object_type("ResetRequest",
                     {field("changes", &reset_request::changes, "A preview's `changes`, or a result's `undo`")
                          .required()
                          .example(R"([{"topic":"orders","partition":0,"current":1,"new":0}])")});
}

inline json_type describe(tag<admin::partition_failure>) {
  using T = admin::partition_failure;
  const auto topic = +[](const T& f) { return f.partition.first; };
  const auto partition = +[](const T& f) { return f.partition.second; };
  const auto name = +[](const T& f) { return api_error(f.cause).name; };
  const auto message = +[](const T& f) { return api_error(f.cause).message; };
  return object_type("OffsetChangeFailure", {computed("topic", topic), computed("partition", partition),
                                             computed("error", name), computed("message", message)});
}

inline json_type describe(tag<admin::offset_change_result>) {
  using T = admin::offset_change_result;
  const auto undo = +[](const T& applied) { return applied.undo(); };
  return object_type("ResetResult",
                     {field("changed", &T::changed), field("failed", &T::failed, "Partitions that did not move"),
                      computed("undo", undo, "The changes that restore the previous offsets")});
}

namespace {

admin::reset_target reset_target_of(const reset_preview_request& request) {
  using kind = admin::reset_target::kind;
  if (request.value.has_value() == (request.to == kind::earliest || request.to == kind::latest))
    throw api_error(
        400, "value is required for time, checkpoint, offset and shift, and not allowed for earliest and latest");
  const auto value = request.value.value_or(0);
  if (value < 0 && request.to != kind::shift) throw api_error(400, "Invalid value: a time or an offset must be >= 0");
  return {request.to, value};
}

admin::partition_selection reset_selection_of(api_call& call, const reset_preview_request& request) {
  admin::partition_selection selection;
  if (!request.topics) return selection;
  for (const auto& t : *request.topics) {
    if (!selection.emplace(t.topic, t.partitions).second)
      throw api_error(400, "Topic " + quoted_input(t.topic) + " is listed twice");
  }
  admin::require_topics(call.client, selection);
  for (const auto& [topic, partitions] : selection) {
    const auto count = partitions ? partitions->size() : admin::loaded_topic(call.client, topic)->partitions.size();
    call.reserve(2 * count * group_partition_bytes(topic));
  }
  return selection;
}

reset_preview preview_group_reset(api_call& call, const group_path& path, const reset_preview_request& request) {
  const auto target = reset_target_of(request);
  auto directory = admin::coordinators::in_node(call.client);
  const auto group = admin::describe_group(directory, path.group);
  const auto selection = reset_selection_of(call, request);
  const auto current = admin::read_restorable_offsets(directory, group);
  if (selection.empty()) {
    for (const auto& [tp, at] : current) call.reserve(2 * group_partition_bytes(tp.first));
  }
  reset_preview preview;
  admin::moved_offsets moves;
  if (target.to == admin::reset_target::kind::checkpoint) {
    auto found = admin::moves_to_checkpoint(call.client, path.group, target.value, current, selection);
    moves = std::move(found.moves);
    preview.warnings = std::move(found.warnings);
  } else {
    moves = admin::partitions_to_reset(call.client, current, selection);
  }
  admin::plan_moves(call.client, target, selection, moves);
  for (const auto& [tp, m] : moves) {
    if (!m.plan) continue;
    if (m.plan->is_clamped) ++preview.clamped;
    if (m.in.current != m.plan->to) preview.changes.push_back({tp.first, tp.second, m.in.current, m.plan->to});
  }
  preview.unchanged = moves.size() - preview.changes.size();
  preview.members = group.members.size();
  return preview;
}

admin::offset_change_result execute_group_reset(api_call& call, const group_path& path, const reset_request& request) {
  call.reserve(request.changes.size() * group_partition_bytes(path.group));  // each failure names the group
  auto directory = admin::coordinators::in_node(call.client);
  const auto group = admin::describe_group(directory, path.group);
  const auto current = admin::read_restorable_offsets(directory, group);
  try {
    return admin::apply_offset_changes(directory, group, request.changes, current);
  } catch (const admin::offsets_moved& moved) {
    throw api_error(409, moved.text, "OFFSETS_MOVED");
  } catch (const admin::failure& failure) {
    const api_error cause(failure);
    if (cause.status != 503) throw;
    throw api_error(504, "The reset may or may not have been applied (" + cause.message + "). Check the offsets.",
                    "OUTCOME_UNKNOWN");
  }
}

}  // namespace

void add_group_reset_routes(route_table& routes) {
  routes.query("/groups/{group}/offsets/preview", {"previewOffsetReset", "Preview an offset reset"},
               preview_group_reset);
  routes.change("POST", "/groups/{group}/offsets/reset",
                {"resetOffsets", "Execute or undo an offset reset",
                 "Commits exactly the given offsets. Fails with 409 if the group has members (NON_EMPTY_GROUP) or an "
                 "offset differs from `current` (OFFSETS_MOVED). If only some partitions are rejected, the status is "
                 "200 and `failed` lists them."},
                execute_group_reset);
}

}  // namespace jackdaw::console
