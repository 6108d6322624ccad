// A topic's partitions: their state, retention and record deletion.
#include <fmt/format.h>
#include "jackdaw/admin/log_story.hpp"
#include "jackdaw/admin/offsets.hpp"
#include "jackdaw/admin/record_deletion.hpp"
#include "jackdaw/admin/statistics.hpp"
#include "jackdaw/admin/topic_requests.hpp"
#include "topics.hpp"

namespace jackdaw::console {

enum class partition_condition { offline, under_replicated, not_preferred, healthy };

inline json_type describe(tag<partition_condition>) {
  using T = partition_condition;
  return enum_type<T>({{"offline", T::offline},
                       {"under_replicated", T::under_replicated},
                       {"not_preferred", T::not_preferred},
                       {"healthy", T::healthy}});
}

struct partition_row {
  partition_id partition;
  partition_condition state = partition_condition::healthy;
  std::optional<broker_id> leader;
  leader_epoch epoch;
  admin::broker_ids replicas;
  admin::broker_ids in_sync;
  admin::broker_ids offline;
  std::optional<offset> first = {};
  std::optional<offset> end = {};
  std::optional<std::int64_t> records = {};
  std::optional<std::int64_t> size_bytes = {};
  std::optional<std::int64_t> remote_bytes = {};
};

inline json_type describe(tag<partition_row>) {
  using T = partition_row;
  return object_type("Partition",
                     {field("partition", &T::partition), field("state", &T::state), field("leader", &T::leader),
                      field("epoch", &T::epoch), field("replicas", &T::replicas, "The first is the preferred leader"),
                      field("in_sync", &T::in_sync), field("offline", &T::offline),
                      field("first", &T::first, "The log start offset"), field("end", &T::end, "The high watermark"),
                      field("records", &T::records), field("size_bytes", &T::size_bytes, "Of the leader replica"),
                      field("remote_bytes", &T::remote_bytes,
                            "In tiered storage, including records that are also local; null if not tiered")});
}

struct partition_growth {
  std::int32_t partitions = 0;
  std::optional<uuid> topic_id;
};

inline json_type describe(tag<partition_growth>) {
  using T = partition_growth;
  return object_type("PartitionCount",
                     {field("partitions", &T::partitions, "The new total").required().range(1, INT32_MAX).example("12"),
                      field("topic_id", &T::topic_id, "Fails with 409 if the topic has another ID")});
}

struct retention_path {
  std::string topic;
  partition_id partition;
};

inline json_type describe(tag<retention_path>) {
  using T = retention_path;
  return object_type({}, {field("topic", &T::topic).range(1, 249).example("orders"),
                          field("partition", &T::partition).range(0, INT32_MAX).example("0")});
}

struct retention_report {
  broker_id broker;
  std::int32_t segments = 0;
  std::int64_t size_bytes = 0;
  std::vector<std::string> explanation;
};

inline json_type describe(tag<retention_report>) {
  using T = retention_report;
  return object_type("Retention", {field("broker", &T::broker, "The leader"), field("segments", &T::segments),
                                   field("size_bytes", &T::size_bytes),
                                   field("explanation", &T::explanation, "Sentences for display")});
}

inline json_type describe(tag<admin::deletion_goal>) {
  using T = admin::deletion_goal;
  return object_type(
      "RecordDeletionGoal",
      {field("partitions", &T::partitions, "Default: all"),
       field("before_offset", &T::before_offset).range(0, INT64_MAX),
       field("before_timestamp", &T::before_timestamp, "Milliseconds since the Unix epoch").range(0, INT64_MAX)});
}

inline json_type describe(tag<admin::planned_deletion>) {
  using T = admin::planned_deletion;
  return object_type("PartitionDeletion",
                     {field("partition", &T::partition).required().example("0"),
                      field("before", &T::before, "The first offset to keep").required().range(0, INT64_MAX),
                      computed(
                          "first", +[](const T& d) { return d.first; }),
                      computed(
                          "end", +[](const T& d) { return d.end; }),
                      computed(
                          "records", +[](const T& d) { return d.before - d.first; }, "Offsets to delete")});
}

struct record_deletion_plan {
  std::optional<uuid> topic_id;
  std::vector<admin::planned_deletion> partitions;
};

inline json_type describe(tag<record_deletion_plan>) {
  using T = record_deletion_plan;
  return object_type(
      "RecordDeletion",
      {field("topic_id", &T::topic_id, "Fails with 409 if the topic has another ID"),
       field("partitions", &T::partitions).required().range(1, INT32_MAX).example(R"([{"partition":0,"before":0}])")});
}

namespace {

partition_condition condition_of(const net::partition_metadata& p) {
  if (p.leader.value() < 0 || p.replicas.empty()) return partition_condition::offline;
  if (p.in_sync.size() < p.replicas.size()) return partition_condition::under_replicated;
  return p.leader == p.replicas.front() ? partition_condition::healthy : partition_condition::not_preferred;
}

page<partition_row> list_partitions(api_call& call, const topic_path& path) {
  const auto& partitions = admin::find_topic(call.client, path.topic)->partitions;
  call.reserve(partitions.size() * sizeof(partition_row));
  std::vector<partition_row> rows;
  for (const auto& p : partitions) {
    const auto leader = p.leader.value() < 0 ? std::nullopt : std::optional(p.leader);
    rows.push_back({p.id, condition_of(p), leader, p.epoch, p.replicas, p.in_sync, p.offline});
  }
  const auto measured = admin::read_statistics(call.client, {.topics = true, .topic = path.topic}, call.omitted);
  for (const auto& p : measured.partitions) {
    const auto index = static_cast<std::size_t>(p.id.value());
    if (index >= rows.size()) continue;
    rows[index].first = p.log_start;
    rows[index].end = p.high_watermark;
    rows[index].records = p.high_watermark - p.log_start;
    rows[index].size_bytes = p.size_bytes;
    rows[index].remote_bytes = p.remote_bytes;
  }
  return paginate(call.list, std::move(rows));
}

nothing add_partitions(api_call& call, const topic_path& path, const partition_growth& body) {
  admin::expect_topic(call.client, path.topic, body.topic_id);
  admin::create_partitions(call.client, {{path.topic, body.partitions}}, false);
  return {};
}

retention_report explain_retention(api_call& call, const retention_path& path) {
  admin::find_topic(call.client, path.topic);
  const auto leader = admin::find_leader(call.client, path.topic, path.partition);
  const auto log = admin::read_log_outlook(call.client, path.topic, path.partition, leader);
  const bool is_mirror = admin::is_read_only_mirror(call.client, path.topic).value_or(false);
  return {leader, log.body.segment_count, log.body.size_bytes, admin::retention_sentences(log.body, is_mirror)};
}

record_deletion_plan preview_record_deletion(api_call& call, const topic_path& path, const admin::deletion_goal& goal) {
  const auto id = admin::find_topic(call.client, path.topic)->id;
  return {id, admin::plan_deletion(call.client, path.topic, goal)};
}

partition_changes apply_record_deletion(api_call& call, const topic_path& path, const record_deletion_plan& plan) {
  std::vector<partition_id> partitions;
  std::map<partition_id, offset> before;
  for (const auto& p : plan.partitions) {
    partitions.push_back(p.partition);
    before[p.partition] = p.before;
  }
  const auto current = admin::plan_deletion(call.client, path.topic, {partitions, {}, {}});
  admin::expect_topic(call.client, path.topic, plan.topic_id);
  for (const auto& p : current) {
    if (before[p.partition] > p.end)
      throw api_error(400, fmt::format("Partition {} ends at offset {}", p.partition.value(), p.end.value()),
                      "OFFSET_OUT_OF_RANGE");
  }
  std::vector<admin::refused_move> failures;
  for (const auto& [id, first] : admin::delete_records(call.client, path.topic, before)) {
    if (!first) failures.push_back({{path.topic, id}, first.error()});
  }
  return summarize_changes(before.size(), failures);
}

}  // namespace

void add_partition_routes(route_table& routes) {
  routes.get("/topics/{topic}/partitions", {"listPartitions", "List a topic's partitions"}, list_partitions);
  routes.change("POST", "/topics/{topic}/partitions",
                {"addPartitions", "Add partitions", "Keys then map to other partitions, which can break their order."},
                add_partitions);
  routes.get("/topics/{topic}/partitions/{partition}/retention",
             {"explainRetention", "Explain a partition's retention and compaction"}, explain_retention);
  routes.query("/topics/{topic}/delete-records/preview",
               {"previewRecordDeletion", "Preview a deletion of records", "Without a limit, selects all records."},
               preview_record_deletion);
  routes.change("POST", "/topics/{topic}/delete-records",
                {"deleteRecords", "Delete the records before the specified offsets"}, apply_record_deletion);
}

}  // namespace jackdaw::console
