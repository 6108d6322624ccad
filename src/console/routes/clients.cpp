// Lists the heaviest clients, the writers and readers of a topic, and each topic's last use.
#include "jackdaw/admin/offsets.hpp"
#include "jackdaw/admin/usage_advice.hpp"
#include "routes.hpp"

namespace jackdaw::console {

struct client_topic_filter {
  std::optional<std::string> topic;
  bool by_principal = false;
};

inline json_type describe(tag<client_topic_filter>) {
  using T = client_topic_filter;
  return object_type({}, {field("topic", &T::topic, "List only this topic's writers and readers").range(1, 249),
                          field("by_principal", &T::by_principal, "List one total for each principal")});
}

inline json_type describe(tag<admin::quota_suggestion>) {
  using T = admin::quota_suggestion;
  return object_type("QuotaSuggestion", {field("user", &T::user), field("client_id", &T::client_id),
                                         field("quota", &T::quota), field("value", &T::value, "On each broker")});
}

inline json_type describe(tag<admin::client_usage>) {
  using T = admin::client_usage;
  const auto throttle = +[](const T& c) { return c.average_throttle_ms(); };
  return object_type(
      "Client",
      {field("principal", &T::principal).searchable(), field("client_id", &T::client_id).searchable(),
       field("is_principal_total", &T::is_principal_total, "The sum of all client IDs of the principal"),
       field("is_truncated", &T::is_truncated, "The principal or the client ID is only a prefix"),
       field("address", &T::address, "Of the most recent connection").searchable(), field("software", &T::software),
       field("topic", &T::topic, "The busiest topic that the caller may describe"),
       field("bytes_in_per_second", &T::bytes_in_per_second), field("bytes_out_per_second", &T::bytes_out_per_second),
       field("requests_per_second", &T::requests_per_second), computed("average_throttle_ms", throttle),
       field("has_written", &T::has_written), field("has_read", &T::has_read),
       field("last_seen_at_ms", &T::last_seen_ms),
       field("suggested_quota", &T::suggested_quota, "For all topics. Null if the load is light or uncertain.")});
}

struct client_page {
  using row = admin::client_usage;

  std::vector<row> items;
  std::size_t total = 0;
  std::size_t offset = 0;
  std::size_t limit = 0;
  std::optional<std::string> accuracy_warning;
  std::optional<std::string> distributed_principal;
};

inline json_type describe(tag<client_page>) {
  using T = client_page;
  return object_type({}, {field("items", &T::items), field("total", &T::total, "Matching items on all pages"),
                          field("offset", &T::offset), field("limit", &T::limit),
                          field("accuracy_warning", &T::accuracy_warning, "Set if there are too many clients to list"),
                          field("distributed_principal", &T::distributed_principal,
                                "The heaviest principal, if it has more than twice the load of any client")});
}

struct topic_use_filter {
  std::optional<std::string> topic;
  bool internal = false;
};

inline json_type describe(tag<topic_use_filter>) {
  using T = topic_use_filter;
  return object_type({}, {field("topic", &T::topic, "List only this topic").range(1, 249),
                          field("internal", &T::internal, "Include internal topics")});
}

inline json_type describe(tag<admin::topic_use>) {
  using T = admin::topic_use;
  return object_type(
      "TopicUse",
      {field("topic", &T::topic).searchable(), field("partitions", &T::partitions),
       field("last_write_at_ms", &T::last_write_ms), field("last_read_at_ms", &T::last_read_ms),
       field("observed_since_ms", &T::observed_since_ms, "Earlier use is unknown. Null if a broker did not report.")});
}

namespace {

// A broker reports at most 3,000 entries. Each is held as received, decoded and merged.
constexpr std::size_t usage_bytes_per_broker = 3 << 19;

client_page get_clients(api_call& call, const client_topic_filter& filter) {
  if (filter.topic && filter.by_principal) throw admin::usage("Totals by principal cannot be filtered by topic");
  admin::need(call.client.refresh_metadata(std::vector<std::string>{}));
  call.reserve(std::min(call.client.metadata().brokers().size() * usage_bytes_per_broker, call.memory_limit / 2));
  auto usage = admin::read_clients(call.client, filter.topic ? std::vector{*filter.topic} : std::vector<std::string>{});
  if (filter.topic) admin::find_topic(call.client, *filter.topic);
  call.omitted.insert(call.omitted.end(), usage.omitted.begin(), usage.omitted.end());
  client_page out;
  out.accuracy_warning = admin::usage_accuracy_warning(usage);
  if (const auto* principal = admin::find_distributed_load(usage)) out.distributed_principal = principal->principal;
  auto& clients = filter.topic ? usage.by_topic : usage.clients;
  auto selected = paginate(call.list, std::move(filter.by_principal ? usage.principals : clients));
  out.items = std::move(selected.items);
  out.total = selected.total;
  out.offset = selected.offset;
  out.limit = selected.limit;
  return out;
}

page<admin::topic_use> get_topic_use(api_call& call, const topic_use_filter& filter) {
  std::vector<std::string> topics;
  if (filter.topic) {
    admin::find_topic(call.client, *filter.topic);
    topics.push_back(*filter.topic);
  } else {
    admin::need(call.client.refresh_metadata(std::nullopt));
  }
  return paginate(call.list, admin::list_topic_use(call.client, std::move(topics), filter.internal, call.omitted));
}

}  // namespace

void add_client_routes(route_table& routes) {
  routes.get("/clients",
             {"listClients", "List clients, the heaviest first",
              "Rates are averages over the last 10 to 20 seconds. Requires DESCRIBE on the cluster."},
             get_clients);
  routes.get("/topic-usage", {"listTopicUsage", "List the last write and read of each topic"}, get_topic_use);
}

}  // namespace jackdaw::console
