// jackdaw group delete
#include "group.hpp"
#include "jackdaw/admin/group_changes.hpp"
#include "jackdaw/base/counted.hpp"

namespace jackdaw::cli {

using protocol::error_code;

namespace {

struct delete_groups_options {
  std::vector<std::string> names;
  std::vector<std::string> topics;
  bool if_exists = false;
};

void delete_whole(context& ctx, coordinators& directory, const std::string& name, bool if_exists) {
  const auto done = attempt([&] { delete_group(directory, name); });
  if (done) return ctx.note(group_named(name) + " deleted");
  if (done.error().code != error_code::group_id_not_found) throw failure(done.error());
  if (!if_exists) throw no_such_group(name);
  ctx.note(group_named(name) + " does not exist");
}

void delete_offsets(context& ctx, coordinators& directory, const std::string& name,
                    const partition_selection& selection) {
  auto group = describe_group_or_none(directory, name);
  const auto count = delete_positions(directory, group, selection);
  ctx.note(group_named(name) + ": " +
           (group.type == "share" ? "offsets of " + counted(count, "topic") : counted(count, "offset")) + " deleted");
}

void remove(context& ctx, const delete_groups_options& o) {
  auto selection = parse_selection(o.topics);
  auto& client = ctx.client();
  coordinators directory(client);
  directory.find(o.names);
  std::vector<failure> errors;
  for (const auto& name : o.names) {
    const auto done = attempt([&] {
      selection.empty() ? delete_whole(ctx, directory, name, o.if_exists)
                        : delete_offsets(ctx, directory, name, selection);
    });
    if (!done) errors.push_back(done.error());
  }
  context::report_failures(std::move(errors));
}

}  // namespace

void add_group_delete(command noun, context& ctx) {
  add_verb<delete_groups_options>(
      noun, ctx, "delete", "Delete groups, or their committed offsets for selected topics",
      [](command verb, delete_groups_options& o) {
        verb.add_option("names", o.names, "Group IDs").required();
        verb.add_option("-t,--topic", o.topics, "Delete only the offsets for: topic or topic:0,2-4").repeatable();
        verb.add_flag("--if-exists", o.if_exists, "Do not fail if the group does not exist");
      },
      remove);
}

}  // namespace jackdaw::cli
