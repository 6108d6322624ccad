// Lists, creates and deletes topics.
#include "topics.hpp"
#include <fmt/format.h>
#include <algorithm>
#include "jackdaw/admin/health_findings.hpp"
#include "jackdaw/admin/links.hpp"
#include "jackdaw/admin/offsets.hpp"
#include "jackdaw/admin/statistics.hpp"
#include "jackdaw/admin/topic_requests.hpp"

namespace jackdaw::console {

struct topic_row {
  std::string topic;
  uuid id;
  bool internal = false;
  std::int32_t partitions = 0;
  std::int32_t replication_factor = 0;
  std::int32_t under_replicated = 0;
  std::int32_t offline = 0;
  std::int32_t groups = 0;
  std::optional<std::int64_t> size_bytes = {};
  std::optional<std::int64_t> remote_bytes = {};
  std::optional<std::int64_t> records = {};
  std::optional<double> records_in_per_second = {};
  std::optional<double> bytes_in_per_second = {};
  std::optional<double> bytes_out_per_second = {};
  std::optional<std::int64_t> lag = {};
  std::optional<double> lag_seconds = {};
};

inline json_type describe(tag<topic_row>) {
  using T = topic_row;
  return object_type(
      "Topic",
      {field("topic", &T::topic).searchable(), field("id", &T::id), field("internal", &T::internal),
       field("partitions", &T::partitions), field("replication_factor", &T::replication_factor),
       field("under_replicated", &T::under_replicated, "Partitions, excluding offline ones"),
       field("offline", &T::offline, "Partitions without a leader"),
       field("groups", &T::groups, "Groups that have offsets in the topic"),
       field("size_bytes", &T::size_bytes, "Of the leader replicas"),
       field("remote_bytes", &T::remote_bytes,
             "In tiered storage, including records that are also local; null if not tiered"),
       field("records", &T::records, "Offsets between the log start and the high watermark"),
       field("records_in_per_second", &T::records_in_per_second), field("bytes_in_per_second", &T::bytes_in_per_second),
       field("bytes_out_per_second", &T::bytes_out_per_second),
       field("lag", &T::lag, "In records, summed over all groups; null if unknown"),
       field("lag_seconds", &T::lag_seconds, "Age of the oldest unconsumed record")});
}

struct topic_mirror {
  std::string link;
  metadata::mirror_state state = metadata::mirror_state::mirroring;
};

inline json_type describe(tag<topic_mirror>) {
  return object_type("TopicMirror", {field("link", &topic_mirror::link), field("state", &topic_mirror::state)});
}

struct topic_details : topic_row {
  admin::health_findings findings;
  std::optional<topic_mirror> mirror;
};

inline json_type describe(tag<topic_details>) {
  auto fields = type_of<topic_row>().fields;  // the only base has the object's address
  fields.push_back(field("findings", &topic_details::findings));
  fields.push_back(field("mirror", &topic_details::mirror,
                         "Null unless the topic is a read-only mirror and the caller has DESCRIBE on the cluster"));
  return object_type("TopicDetails", std::move(fields));
}

struct topic_list_filter {
  bool internal = false;
  bool unhealthy = false;
};

inline json_type describe(tag<topic_list_filter>) {
  using T = topic_list_filter;
  return object_type({},
                     {field("internal", &T::internal, "Includes internal topics"),
                      field("unhealthy", &T::unhealthy, "Only topics with offline or under-replicated partitions")});
}

struct topic_creation {
  std::string topic;
  std::optional<std::int32_t> partitions;
  std::optional<std::int16_t> replication_factor;
  std::map<std::string, std::string> configs;
};

inline json_type describe(tag<topic_creation>) {
  using T = topic_creation;
  return object_type(
      "NewTopic",
      {field("topic", &T::topic).range(1, 249).example("orders").required(),
       field("partitions", &T::partitions, "Default: num.partitions").range(1, INT32_MAX),
       field("replication_factor", &T::replication_factor, "Default: default.replication.factor").range(1, INT16_MAX),
       field("configs", &T::configs, "Sizes and durations can have units: 50G, 7d").range(0, 100)});
}

struct created_topic {
  std::string topic;
  uuid id;
};

inline json_type describe(tag<created_topic>) {
  using T = created_topic;
  return object_type("CreatedTopic", {field("topic", &T::topic), field("id", &T::id)});
}

struct topic_deletion {
  std::string topic;
  std::optional<uuid> topic_id;
};

inline json_type describe(tag<topic_deletion>) {
  using T = topic_deletion;
  return object_type({}, {field("topic", &T::topic).range(1, 249).example("orders"),
                          field("topic_id", &T::topic_id, "Fails with 409 if the topic has another ID")});
}

namespace {

topic_row topic_row_of(const admin::topic_statistics& t) {
  topic_row row{t.name,    t.id,    t.is_internal, t.partitions, t.replication_factor, t.under_replicated,
                t.offline, t.groups};
  if (!t.usage) return row;
  row.size_bytes = t.usage->size_bytes;
  row.remote_bytes = t.usage->remote_bytes;
  row.records = t.usage->records;
  row.records_in_per_second = t.usage->rates.records_in;
  row.bytes_in_per_second = t.usage->rates.bytes_in;
  row.bytes_out_per_second = t.usage->rates.bytes_out;
  if (const auto& lag = t.usage->lag) {
    row.lag = lag->records;
    row.lag_seconds = lag->seconds;
  }
  return row;
}

page<topic_row> list_topics(api_call& call, const topic_list_filter& filter) {
  const auto measured = admin::read_statistics(call.client, {.topics = true}, call.omitted);
  call.reserve(measured.topics.size() * sizeof(topic_row));
  std::vector<topic_row> rows;
  rows.reserve(measured.topics.size());
  for (const auto& t : measured.topics) {
    if (t.is_internal && !filter.internal) continue;
    if (!filter.unhealthy || t.offline + t.under_replicated != 0) rows.push_back(topic_row_of(t));
  }
  return paginate(call.list, std::move(rows));
}

std::optional<topic_mirror> find_topic_mirror(api_call& call, const std::string& topic) {
  const auto listing = admin::attempt(
      [&call] { return admin::describe_links(call.client, std::nullopt, link::detail_level::metadata); });
  if (!listing) {
    if (listing.error().code != protocol::error_code::unsupported_version)
      call.omitted.push_back({broker_id{}, std::string(listing.error().reason())});
    return std::nullopt;
  }
  const auto found = std::ranges::find(listing->mirrors, topic, &admin::mirror_description::topic);
  if (found == listing->mirrors.end() || found->state == metadata::mirror_state::promoted) return std::nullopt;
  return topic_mirror{found->link, found->state};
}

topic_details get_topic(api_call& call, const topic_path& path) {
  const auto measured =
      admin::read_statistics(call.client, {.topics = true, .health = true, .topic = path.topic}, call.omitted);
  if (measured.topics.empty()) {
    admin::find_topic(call.client, path.topic);  // distinguishes 403 from 404
    throw admin::refused(admin::topic_named(path.topic), protocol::error_code::unknown_topic_or_partition);
  }
  // Without the permission, each refresh would log an authorization failure.
  return {topic_row_of(measured.topics.front()), admin::degraded_findings(measured),
          measured.cluster.may_describe ? find_topic_mirror(call, path.topic) : std::nullopt};
}

created_topic create_topic(api_call& call, const nothing&, const topic_creation& body) {
  admin::topic_layout layout{body.partitions.value_or(-1), body.replication_factor.value_or(-1)};
  for (const auto& [name, value] : body.configs) layout.configs.emplace_back(name, setting_in_base_unit(name, value));
  const auto response = admin::create_topics(call.client, {body.topic}, layout, false);
  const auto& t = response.body.topics.at(0);
  if (t.error_code != protocol::error_code::none)
    throw admin::refused(admin::topic_named(body.topic), t.error_code, t.error_message);
  return {body.topic, t.topic_id};
}

nothing delete_topic(api_call& call, const topic_deletion& path) {
  admin::delete_topic(call.client, admin::expect_topic(call.client, path.topic, path.topic_id));
  return {};
}

}  // namespace

inline json_type describe(tag<partition_failure>) {
  using T = partition_failure;
  return object_type("PartitionFailure",
                     {field("topic", &T::topic), field("partition", &T::partition), field("message", &T::message)});
}

json_type describe(tag<partition_changes>) {
  using T = partition_changes;
  return object_type("PartitionChanges",
                     {field("changed", &T::changed, "Number of partitions"), field("failed", &T::failed)});
}

partition_changes summarize_changes(std::size_t attempted, const std::vector<admin::refused_move>& failures) {
  if (!failures.empty() && failures.size() >= attempted) throw failures.front().why;
  partition_changes out{attempted - failures.size()};
  for (const auto& [tp, why] : failures) out.failed.push_back({tp.first, tp.second, std::string(why.reason())});
  return out;
}

void require_confirmation(const std::vector<std::string>& warnings, bool is_confirmed) {
  if (warnings.empty() || is_confirmed) return;
  throw api_error(409, fmt::format(R"({} Set "confirm" to true to continue.)", fmt::join(warnings, " ")),
                  "CONFIRMATION_REQUIRED");
}

void add_topic_routes(route_table& routes) {
  routes.get("/topics", {"listTopics", "List topics"}, list_topics);
  routes.change("POST", "/topics", {"createTopic", "Create a topic"}, create_topic).status = 201;
  routes.get("/topics/{topic}", {"getTopic", "Describe a topic"}, get_topic);
  routes.change("DELETE", "/topics/{topic}", {"deleteTopic", "Delete a topic and all its records"}, delete_topic);
  add_partition_routes(routes);
  add_setting_routes(routes);
  add_topic_restore_routes(routes);
}

}  // namespace jackdaw::console
