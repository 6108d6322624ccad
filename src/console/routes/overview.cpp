// /overview and /history.
#include "jackdaw/admin/overview.hpp"

#include "jackdaw/admin/history.hpp"
#include "routes.hpp"

namespace jackdaw::console {

struct overview_parameters {
  std::int64_t stuck_after_seconds = admin::statistics_query{}.stuck_after.count();
};

struct history_parameters {
  std::int32_t minutes = 60;
  std::int32_t points = 121;
};

struct overview_topic {
  std::string name;
  std::optional<std::int64_t> size_bytes = {};
  std::optional<double> bytes_in = {};
  std::optional<double> bytes_out = {};
};

struct overview_group {
  std::string name;
  std::optional<std::string> state;
  std::optional<std::int64_t> lag = {};
  std::optional<double> lag_seconds = {};
  std::optional<std::int32_t> stuck_partitions = {};
};

namespace {

// A lower bound of 0 says nothing, so it becomes null.
template <class Number>
std::optional<Number> reported_sum(const admin::overview_totals& totals, Number sum) {
  return totals.is_complete || sum > 0 ? std::optional(sum) : std::nullopt;
}
double reported_sum(const admin::history_point& /*point*/, double sum) { return sum; }

template <class T>
std::vector<json_field> with_rate_fields(std::vector<json_field> fields) {
  fields.push_back(computed(
      "bytes_in_per_second", +[](const T& t) { return reported_sum(t, t.rates.bytes_in); }));
  fields.push_back(computed(
      "bytes_out_per_second", +[](const T& t) { return reported_sum(t, t.rates.bytes_out); }));
  fields.push_back(computed(
      "records_in_per_second", +[](const T& t) { return reported_sum(t, t.rates.records_in); }));
  fields.push_back(computed(
      "records_out_per_second", +[](const T& t) { return reported_sum(t, t.rates.records_out); },
      "Estimated from offsets"));
  return fields;
}

std::vector<overview_topic> overview_topics(const admin::cluster_overview& overview) {
  std::vector<overview_topic> rows;
  for (const auto& topic : overview.busiest_topics) {
    const auto& usage = topic.usage;
    rows.push_back(usage ? overview_topic{topic.name, usage->size_bytes, usage->rates.bytes_in, usage->rates.bytes_out}
                         : overview_topic{topic.name});
  }
  return rows;
}

std::vector<overview_group> overview_groups(const admin::cluster_overview& overview) {
  std::vector<overview_group> rows;
  for (const auto& group : overview.lagging_groups) {
    const auto& lag = group.lag;
    rows.push_back(lag ? overview_group{group.name, group.state, lag->records, lag->seconds, lag->stuck_partitions}
                       : overview_group{group.name, group.state});
  }
  return rows;
}

admin::cluster_overview get_overview(api_call& call, const overview_parameters& parameters) {
  return admin::read_overview(call.client, std::chrono::seconds(parameters.stuck_after_seconds), call.omitted);
}

admin::cluster_history get_history(api_call& call, const history_parameters& parameters) {
  return admin::read_history(call.client, std::chrono::minutes(parameters.minutes), parameters.points, call.omitted);
}

}  // namespace

inline json_type describe(tag<overview_parameters>) {
  return object_type(
      {}, {field("stuck_after_seconds", &overview_parameters::stuck_after_seconds,
                 "The minimum time that records must wait at an unchanged offset before a group is stuck. Default: 120")
               .range(1, 604'800)});
}

inline json_type describe(tag<admin::health_status>) {
  using enum admin::health_status;
  return enum_type<admin::health_status>(
      {{"healthy", healthy}, {"warning", warning}, {"critical", critical}, {"unknown", unknown}});
}

inline json_type describe(tag<admin::finding_severity>) {
  using enum admin::finding_severity;
  return enum_type<admin::finding_severity>({{"critical", critical}, {"warning", warning}, {"info", info}});
}

inline json_type describe(tag<admin::affected_type>) {
  using T = admin::affected_type;
  return enum_type<T>({{"quorum", T::quorum},
                       {"broker", T::broker},
                       {"disk", T::disk},
                       {"topic", T::topic},
                       {"group", T::group},
                       {"transaction", T::transaction},
                       {"link", T::link},
                       {"reassignment", T::reassignment}});
}

json_type describe(tag<admin::health_finding>) {
  using T = admin::health_finding;
  return object_type(
      "HealthFinding",
      {field("problem", &T::problem).example("broker_down"), field("severity", &T::severity),
       computed(
           "what", +[](const T& f) { return f.found.what; }, "The problem"),
       computed(
           "why", +[](const T& f) { return f.found.why; }, "Its cause, or empty"),
       computed(
           "fix", +[](const T& f) { return f.found.way_out; }),
       field("resource_type", &T::resource_type),
       field("resources", &T::resources, "Up to five of the affected topics, groups, links or broker IDs")});
}

inline json_type describe(tag<admin::overview_totals>) {
  using T = admin::overview_totals;
  return object_type(
      "OverviewTotals",
      with_rate_fields<T>(
          {field("topics", &T::topics), field("partitions", &T::partitions),
           field("internal_partitions", &T::internal_partitions), field("groups", &T::groups),
           field("complete", &T::is_complete, "If false, sizes, rates and lag are lower bounds or null"),
           computed(
               "size_bytes", +[](const T& t) { return reported_sum(t, t.size_bytes); }, "Before replication"),
           computed(
               "remote_bytes", +[](const T& t) { return reported_sum(t, t.remote_bytes); }, "In tiered storage"),
           computed(
               "records", +[](const T& t) { return reported_sum(t, t.records); }, "Estimated from offsets"),
           computed(
               "lag", +[](const T& t) { return t.lag ? reported_sum(t, t.lag->records) : std::nullopt; },
               "In records, over all groups; null if a leader lacks the committed offsets"),
           computed(
               "lag_seconds", +[](const T& t) { return t.lag ? reported_sum(t, t.lag->seconds) : std::nullopt; },
               "The maximum of any group")}));
}

inline json_type describe(tag<overview_topic>) {
  using T = overview_topic;
  return object_type("OverviewTopic",
                     {field("name", &T::name), field("size_bytes", &T::size_bytes),
                      field("bytes_in_per_second", &T::bytes_in), field("bytes_out_per_second", &T::bytes_out)});
}

inline json_type describe(tag<overview_group>) {
  using T = overview_group;
  return object_type("OverviewGroup",
                     {field("name", &T::name), field("state", &T::state), field("lag", &T::lag),
                      field("lag_seconds", &T::lag_seconds), field("stuck_partitions", &T::stuck_partitions)});
}

inline json_type describe(tag<admin::cluster_overview>) {
  using T = admin::cluster_overview;
  const auto controller = +[](const T& o) {
    return o.cluster.controller == broker_id{} ? std::nullopt : std::optional(o.cluster.controller);
  };
  const auto brokers = +[](const T& o) { return o.cluster.up.size() + o.cluster.down.size(); };
  const auto responding = +[](const T& o) { return o.cluster.up.size() - o.cluster.unresponsive.size(); };
  const auto has_hidden = +[](const T& o) { return o.cluster.has_hidden_resources; };
  const auto may_describe = +[](const T& o) { return o.cluster.may_describe; };
  return object_type(
      "Overview",
      {computed(
           "cluster_id", +[](const T& o) { return o.cluster.id; }),
       field("bootstrap_servers", &T::bootstrap_servers), computed("controller", controller, "The active controller"),
       computed("brokers", brokers, "Registered brokers"), computed("brokers_up", responding, "Brokers that responded"),
       field("status", &T::status, "unknown: no problem was found, but some checks could not run"),
       computed("can_describe_cluster", may_describe, "If false, disks, certificates and voters were not checked"),
       computed("has_hidden_resources", has_hidden,
                "Whether topics or groups exist that the caller may not describe; false without can_describe_cluster"),
       field("unchecked", &T::unchecked, "The checks that could not run, besides those in `omitted`"),
       field("findings", &T::findings, "The most severe first"), field("totals", &T::totals, "Without internal topics"),
       computed("busiest_topics", overview_topics), computed("lagging_groups", overview_groups)});
}

inline json_type describe(tag<history_parameters>) {
  using T = history_parameters;
  return object_type({}, {field("minutes", &T::minutes, "Default: 60").range(1, 60),
                          field("points", &T::points, "The maximum number of points. Default: 121").range(2, 1000)});
}

inline json_type describe(tag<admin::history_point>) {
  using T = admin::history_point;
  return object_type(
      "HistoryPoint",
      with_rate_fields<T>(
          {field("time_ms", &T::time_ms, "The end of the interval"),
           field("brokers", &T::brokers, "Brokers that have samples in the interval"),
           field("missing_brokers", &T::missing_brokers,
                 "Registered brokers without samples in the interval. If there are any, the values are lower bounds"),
           field("produce_p50_ms", &T::produce_p50_ms), field("produce_p99_ms", &T::produce_p99_ms),
           field("fetch_p50_ms", &T::fetch_p50_ms), field("fetch_p99_ms", &T::fetch_p99_ms),
           field("lag", &T::lag, "In records, over all groups"),
           field("lag_seconds", &T::lag_seconds, "The maximum of any group")}));
}

inline json_type describe(tag<admin::cluster_history>) {
  using T = admin::cluster_history;
  return object_type("History", {field("interval_ms", &T::interval_ms), field("points", &T::points, "Oldest first")});
}

void add_overview_routes(route_table& routes) {
  routes.get("/overview",
             {"getOverview", "Get the cluster's health and totals",
              "Covers the topics and groups that the caller may describe."},
             get_overview);
  routes.get("/history",
             {"getHistory", "Get recent throughput, latency and lag",
              "Requires DESCRIBE on the cluster. Each latency is the highest of any broker in the interval, and null "
              "without requests."},
             get_history);
}

}  // namespace jackdaw::console
