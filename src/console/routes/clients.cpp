// Lists the heaviest clients, and the writers and readers of a topic.
#include "jackdaw/admin/offsets.hpp"
#include "jackdaw/admin/usage.hpp"
#include "routes.hpp"

namespace jackdaw::console {

struct client_topic_filter {
  std::optional<std::string> topic;
};

inline json_type describe(tag<client_topic_filter>) {
  return object_type(
      {}, {field("topic", &client_topic_filter::topic, "List only this topic's writers and readers").range(1, 249)});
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
       field("is_truncated", &T::is_truncated, "The principal or the client ID is only a prefix"),
       field("address", &T::address, "Of the most recent connection").searchable(), field("software", &T::software),
       field("topic", &T::topic, "The busiest topic that the caller may describe"),
       field("bytes_in_per_second", &T::bytes_in_per_second), field("bytes_out_per_second", &T::bytes_out_per_second),
       field("requests_per_second", &T::requests_per_second), computed("average_throttle_ms", throttle),
       field("has_written", &T::has_written), field("has_read", &T::has_read),
       field("last_seen_at_ms", &T::last_seen_ms),
       computed("suggested_quota", &admin::suggest_quota, "Null if no quota can single out the client")});
}

namespace {

// A broker reports at most 2,000 entries. Each is held as received, decoded and merged.
constexpr std::size_t usage_bytes_per_broker = 1 << 20;

page<admin::client_usage> get_clients(api_call& call, const client_topic_filter& filter) {
  admin::need(call.client.refresh_metadata(std::vector<std::string>{}));
  call.reserve(std::min(call.client.metadata().brokers().size() * usage_bytes_per_broker, call.memory_limit / 2));
  auto usage = admin::read_clients(call.client, filter.topic ? std::vector{*filter.topic} : std::vector<std::string>{});
  if (filter.topic) admin::find_topic(call.client, *filter.topic);
  call.omitted.insert(call.omitted.end(), usage.omitted.begin(), usage.omitted.end());
  return paginate(call.list, std::move(filter.topic ? usage.by_topic : usage.clients));
}

}  // namespace

void add_client_routes(route_table& routes) {
  routes.get("/clients",
             {"listClients", "List clients, the heaviest first",
              "Rates are averages over the last 10 to 20 seconds. Requires DESCRIBE on the cluster."},
             get_clients);
}

}  // namespace jackdaw::console
