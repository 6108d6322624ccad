// jackdaw group delete
#include "group.hpp"
#include "jackdaw/admin/group_changes.hpp"
#include "jackdaw/admin/share_groups.hpp"
#include "jackdaw/base/counted.hpp"
#include "jackdaw/base/shell_words.hpp"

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

// The selected partitions for which the group has committed an offset.
std::set<topic_partition> offsets_to_delete(coordinators& directory, const std::string& name,
                                            const partition_selection& selection) {
  std::set<topic_partition> out;
  auto committed = fetch_committed(directory, name);
  for (const auto& [tp, at] : committed)
    if (is_selected(selection, tp)) out.insert(tp);
  return out;
}

// Of a share group whole topics go.
void delete_share_topics(context& ctx, coordinators& directory, const std::string& name,
                         const partition_selection& selection) {
  std::vector<std::string> topics;
  for (const auto& [topic, partitions] : selection) {
    if (partitions)
      throw usage("share group offsets can only be deleted for a whole topic; use --topic " + topic +
                  " without partitions");
    topics.push_back(topic);
  }
  const auto refusals = delete_share_offsets(directory, name, topics);
  if (!refusals.empty()) throw failure(refusals.begin()->second);
  ctx.note(group_named(name) + ": offsets of " + counted(topics.size(), "topic") + " deleted");
}

void delete_offsets(context& ctx, coordinators& directory, const std::string& name,
                    const partition_selection& selection) {
  auto group = describe_group_or_none(directory, name);
  if (group.type == "share") return delete_share_topics(ctx, directory, name, selection);
  auto partitions = offsets_to_delete(directory, name, selection);
  if (partitions.empty()) {
    throw failure{exit_status::not_found,
                  group_named(name) + " has no matching offsets; see: jackdaw group offsets " + word_for_shell(name)};
  }
  const auto refusals = attempt([&] { return delete_commits(directory, name, partitions); });
  if (!refusals) throw refusals.error().code == error_code::group_id_not_found ? no_such_group(name) : refusals.error();
  if (!refusals->empty()) throw failure(refusals->begin()->second);
  ctx.note(group_named(name) + ": " + counted(partitions.size(), "offset") + " deleted");
}

void remove(context& ctx, const delete_groups_options& o) {
  auto selection = parse_selection(o.topics);
  auto& client = ctx.client();
  coordinators directory(client);
  directory.find(o.names);
  std::optional<failure> failed;
  for (const auto& name : o.names) {
    const auto done = attempt([&] {
      selection.empty() ? delete_whole(ctx, directory, name, o.if_exists)
                        : delete_offsets(ctx, directory, name, selection);
    });
    if (done) continue;
    if (failed) ctx.note(failed->text);
    failed = done.error();
  }
  if (failed) throw *failed;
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
