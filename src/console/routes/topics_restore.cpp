// Lists what can be restored, and previews and starts the restore of a topic.
#include "jackdaw/admin/offsets.hpp"
#include "jackdaw/admin/topic_restore.hpp"
#include "jackdaw/admin/topic_safeguards.hpp"
#include "topics.hpp"

namespace jackdaw::console {

inline json_type describe(tag<admin::topic_restore_order>) {
  using T = admin::topic_restore_order;
  return object_type(
      "TopicRestoreRequest",
      {field("at_ms", &T::at_ms, "A time before the mistake, in epoch milliseconds")
           .required()
           .range(0, INT64_MAX)
           .example("4102444800000"),
       field("new_name", &T::new_name, "Default: the original name").range(1, 249).example("orders-restored"),
       field("replication_factor", &T::replication_factor, "Default: the original one").range(1, INT16_MAX),
       field("configs", &T::configs, "Override the restored ones. Values can have units: 50G, 7d").range(0, 100),
       field("groups", &T::groups, "Inactive groups whose offsets are restored too").range(0, 1000),
       field("all_groups", &T::all_groups, "Restore the offsets of all groups that the caller can read"),
       field("allow_incomplete", &T::allow_incomplete, "Accept the preview's `losses`").example("false"),
       field("through_newest", &T::through_newest,
             "Also restore the records after `at_ms`, deleted or not, up to the newest checkpoint")
           .example("false")});
}

inline json_type describe(tag<admin::deleted_topic>) {
  using T = admin::deleted_topic;
  return object_type("DeletedTopic",
                     {field("topic", &T::topic).searchable(), field("id", &T::id), field("partitions", &T::partitions),
                      field("deleted_ms", &T::deleted_ms, "As `at_ms`, it selects the topic's last records")});
}

inline json_type describe(tag<admin::topic_safeguards>) {
  using T = admin::topic_safeguards;
  return object_type(
      "TopicSafeguards",
      {field("protected", &T::is_protected, "Whether deletion protection applies; null without DESCRIBE_CONFIGS"),
       field("undo_ms", &T::undo_ms, "How long deleted records can be restored; null if unknown"),
       computed(
           "undo", +[](const T& t) { return admin::describe_undo(t); }, "The same as a sentence")});
}

inline json_type describe(tag<admin::restored_partition>) {
  using T = admin::restored_partition;
  return object_type("RestoredPartition", {field("partition", &T::partition), field("start", &T::start),
                                           field("end", &T::end), field("size_bytes", &T::size_bytes)});
}

inline json_type describe(tag<admin::restored_offset>) {
  using T = admin::restored_offset;
  return object_type("RestoredOffset",
                     {field("group", &T::group), field("partition", &T::partition), field("offset", &T::committed)});
}

inline json_type describe(tag<admin::topic_restore>) {
  using T = admin::topic_restore;
  return object_type("TopicRestore",
                     {field("topic", &T::topic, "The new topic"), field("id", &T::id, "Null in a preview"),
                      field("restore_point_ms", &T::restore_point_ms, "The time of the checkpoint, or of the deletion"),
                      field("replication_factor", &T::replication_factor), field("configs", &T::configs),
                      field("partitions", &T::partitions), field("offsets", &T::offsets),
                      field("losses", &T::losses, "Records that cannot be restored"), field("warnings", &T::warnings),
                      field("failures", &T::failures, "Offset commits that failed after the topic was created")});
}

namespace {

admin::topic_restore_order restore_order_in_base_units(admin::topic_restore_order order) {
  for (auto& [name, value] : order.configs) value = setting_in_base_unit(name, value);
  return order;
}

page<admin::deleted_topic> get_deleted_topics(api_call& call, const nothing&) {
  return paginate(call.list, admin::list_deleted_topics(call.client));
}

admin::topic_safeguards get_topic_safeguards(api_call& call, const topic_path& path) {
  admin::find_topic(call.client, path.topic);  // fails with 403 or 404
  return admin::read_topic_safeguards(call.client, path.topic);
}

admin::topic_restore preview_restore(api_call& call, const topic_path& path, const admin::topic_restore_order& order) {
  return admin::preview_topic_restore(call.client, path.topic, restore_order_in_base_units(order));
}

admin::topic_restore start_restore(api_call& call, const topic_path& path, const admin::topic_restore_order& order) {
  auto directory = admin::coordinators::in_node(call.client);
  auto started = admin::attempt(
      [&] { return admin::start_topic_restore(directory, path.topic, restore_order_in_base_units(order)); });
  if (started) return std::move(*started);
  // A cluster that is not ready rejects the restore before it creates the topic, so the caller can retry.
  if (started.error().code == protocol::error_code::coordinator_load_in_progress && call.sent_changes != nullptr)
    *call.sent_changes = 0;
  throw admin::failure(started.error());
}

}  // namespace

void add_topic_restore_routes(route_table& routes) {
  routes.get("/deleted-topics", {"listDeletedTopics", "List the deleted topics that can be restored"},
             get_deleted_topics);
  routes.get("/topics/{topic}/safeguards",
             {"getTopicSafeguards", "Describe a topic's deletion protection and undo period"}, get_topic_safeguards);
  routes.query("/topics/{topic}/restore/preview", {"previewTopicRestore", "Preview the restore of a topic"},
               preview_restore);
  auto& start = routes.change("POST", "/topics/{topic}/restore",
                              {"restoreTopic", "Restore a topic from the bucket",
                               "Creates a new topic with the records that `topic` had at the last checkpoint before "
                               "`at_ms`. Each partition serves clients once its leader has loaded them."},
                              start_restore);
  start.status = 201;
}

}  // namespace jackdaw::console
