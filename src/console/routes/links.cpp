// Lists, describes, pauses and resumes cluster links.
#include <algorithm>

#include "jackdaw/admin/link_findings.hpp"
#include "routes.hpp"

namespace jackdaw::console {
namespace {

std::optional<std::int64_t> known_count(std::int64_t count) { return count < 0 ? std::nullopt : std::optional(count); }

std::optional<double> known_seconds(std::int64_t ms) {
  return ms < 0 ? std::nullopt : std::optional(static_cast<double>(ms) / 1000);
}

}  // namespace

struct link_path {
  std::string link;
};

inline json_type describe(tag<link_path>) {
  return object_type({}, {field("link", &link_path::link).range(1, 249).example("standby")});
}

struct link_row {
  std::string link;
  bool paused = false;
  std::string source;
  std::string source_cluster_id;
  std::int64_t mirroring = 0;
  std::int64_t failing = 0;
  std::int64_t stopped = 0;
  std::int64_t promoted = 0;
  std::size_t skipped = 0;
  std::optional<std::int64_t> lag;
  std::optional<double> lag_seconds;
  std::optional<double> sync_age_seconds;
  std::string sync_error;
  std::string completeness;
  std::int64_t omissions = 0;
  std::int64_t unlisted_omissions = 0;
  std::optional<double> report_age_seconds;
};

inline json_type describe(tag<link_row>) {
  using T = link_row;
  return object_type(
      "Link",
      {field("link", &T::link).searchable(), field("paused", &T::paused),
       field("source", &T::source, "The source's bootstrap servers").searchable(),
       field("source_cluster_id", &T::source_cluster_id), field("mirroring", &T::mirroring, "Topics"),
       field("failing", &T::failing, "Mirroring topics whose last fetch failed"),
       field("stopped", &T::stopped, "Topics"), field("promoted", &T::promoted, "Topics"),
       field("skipped", &T::skipped, "Topics that match the link but are not mirrored"),
       field("lag", &T::lag, "In records, summed over the mirrors that are not promoted"),
       field("lag_seconds", &T::lag_seconds, "Of the slowest mirror"),
       field("sync_age_seconds", &T::sync_age_seconds,
             "Since topics, configs and group offsets were last synchronized; null if not since the link coordinator "
             "started"),
       field("sync_error", &T::sync_error, "Of the last synchronization, or empty"),
       field("completeness", &T::completeness, "complete, incomplete or unknown"),
       field("omissions", &T::omissions, "Entries of the completeness report"),
       field("unlisted_omissions", &T::unlisted_omissions, "Those beyond the size limit, or hidden from the caller"),
       field("report_age_seconds", &T::report_age_seconds,
             "Since the clusters were fully compared; null if not since the link coordinator started")});
}

struct link_details : link_row {
  std::map<std::string, std::optional<std::string>> settings;
  admin::health_findings findings;
};

inline json_type describe(tag<link_details>) {
  auto fields = type_of<link_row>().fields;  // the only base has the object's address
  fields.push_back(field("settings", &link_details::settings, "Secrets are null"));
  fields.push_back(field("findings", &link_details::findings));
  return object_type("LinkDetails", std::move(fields));
}

json_type describe(tag<metadata::mirror_state>) {
  using T = metadata::mirror_state;
  auto type = enum_type<T>({});
  for (const T state : {T::mirroring, T::promoted, T::source_deleted, T::source_recreated, T::source_truncated,
                        T::source_expired, T::invalid_source, T::recopying})
    type.choices.emplace_back(name_of(state), static_cast<std::int64_t>(state));
  return type;
}

inline json_type describe(tag<admin::mirror_description>) {
  using T = admin::mirror_description;
  const auto lag = +[](const T& m) { return known_count(m.lag_records); };
  const auto lag_seconds = +[](const T& m) { return known_seconds(m.lag_ms); };
  const auto cause = +[](const T& m) { return std::string(admin::stop_cause(m.state)); };
  const auto fixes = +[](const T& m) { return admin::stop_remedies(m); };
  return object_type(
      "Mirror",
      {field("topic", &T::topic).searchable(), field("state", &T::state, "Only a promoted topic accepts writes"),
       field("partitions", &T::partition_count),
       computed("lag", lag, "In records, summed over the partitions with a known lag"),
       computed("lag_seconds", lag_seconds, "Since the mirror was last known to have all of the source's records"),
       field("unknown_partitions", &T::unknown_partitions, "Partitions whose lag is unknown"),
       field("error", &T::fetch_error, "Of one partition whose last fetch failed, or empty"),
       computed("cause", cause, "Why the mirror stopped, or empty"),
       field("detail", &T::detail, "The partition and offsets at which it stopped, or empty"),
       computed("fixes", fixes, "The alternatives for a stopped mirror")});
}

inline json_type describe(tag<admin::skipped_topic>) {
  using T = admin::skipped_topic;
  return object_type("SkippedTopic",
                     {field("topic", &T::topic).searchable(), field("reason", &T::reason).searchable()});
}

inline json_type describe(tag<link::omission>) {
  using T = link::omission;
  const auto kind = +[](const T& entry) { return std::string(link::name_of(entry.kind)); };
  return object_type(
      "LinkOmission",
      {computed("kind", kind, "source, topic, records, config, group, acl, quota, schema, source_only or unchecked"),
       field("name", &T::name, "Empty if the entry concerns all of its kind").searchable(),
       field("reason", &T::reason).searchable()});
}

namespace {

admin::link_listing read_link_listing(api_call& call, const std::optional<std::string>& name) {
  auto listing = admin::describe_links(call.client, name, link::detail_level::topics);
  call.reserve(listing.mirrors.size() * sizeof(admin::mirror_description));
  for (const broker_id id : listing.unreachable_brokers)
    call.omitted.push_back({id, "the broker did not report the lag of its mirror partitions"});
  return listing;
}

bool is_failing_mirror(const admin::mirror_description& mirror) {
  return mirror.state == metadata::mirror_state::mirroring && !mirror.fetch_error.empty();
}

link_row link_row_of(const admin::link_listing& listing, const admin::link_description& described) {
  const auto totals = admin::total_mirrors(listing, described.name);
  const auto is_failing = [&described](const auto& m) { return m.link == described.name && is_failing_mirror(m); };
  return {.link = described.name,
          .paused = described.is_paused,
          .source = described.setting(link::key::bootstrap_servers),
          .source_cluster_id = described.source_cluster_id,
          .mirroring = totals.mirroring,
          .failing = std::ranges::count_if(listing.mirrors, is_failing),
          .stopped = totals.stopped,
          .promoted = totals.promoted,
          .skipped = described.skipped_topics.size(),
          .lag = known_count(totals.lag_records),
          .lag_seconds = known_seconds(totals.lag_ms),
          .sync_age_seconds = known_seconds(described.sync_age_ms),
          .sync_error = described.sync_error,
          .completeness = std::string(described.report.status()),
          .omissions = described.report.total(),
          .unlisted_omissions = described.report.total() - std::ssize(described.report.entries),
          .report_age_seconds = known_seconds(described.report.age_ms)};
}

page<link_row> list_links(api_call& call, const nothing&) {
  const auto listing = read_link_listing(call, std::nullopt);
  std::vector<link_row> rows;
  rows.reserve(listing.links.size());
  for (const auto& described : listing.links) rows.push_back(link_row_of(listing, described));
  return paginate(call.list, std::move(rows));
}

link_details get_link(api_call& call, const link_path& path) {
  const auto listing = read_link_listing(call, path.link);
  const auto& described = listing.links.front();
  link_details out{link_row_of(listing, described), {described.settings.begin(), described.settings.end()}, {}};
  for (const auto& problem : admin::link_problems(listing)) out.findings.push_back(admin::finding_from(problem));
  return out;
}

page<admin::mirror_description> list_mirrors(api_call& call, const link_path& path) {
  auto mirrors = read_link_listing(call, path.link).mirrors;
  std::ranges::stable_sort(mirrors, {},
                           [](const auto& m) { return std::pair(!is_stopped(m.state), !is_failing_mirror(m)); });
  return paginate(call.list, std::move(mirrors));
}

page<admin::skipped_topic> list_skipped_topics(api_call& call, const link_path& path) {
  auto listing = read_link_listing(call, path.link);
  return paginate(call.list, std::move(listing.links.front().skipped_topics));
}

page<link::omission> list_link_omissions(api_call& call, const link_path& path) {
  auto listing = read_link_listing(call, path.link);
  return paginate(call.list, std::move(listing.links.front().report.entries));
}

nothing pause_link(api_call& call, const link_path& path) {
  admin::alter_link(call.client, {.name = path.link, .action = link::action::pause});
  return {};
}

nothing resume_link(api_call& call, const link_path& path) {
  admin::alter_link(call.client, {.name = path.link, .action = link::action::resume});
  return {};
}

}  // namespace

void add_link_routes(route_table& routes) {
  routes.get("/links", {"listLinks", "List cluster links", "Requires DESCRIBE on the cluster."}, list_links);
  routes.get("/links/{link}", {"getLink", "Describe a cluster link"}, get_link);
  routes.get("/links/{link}/mirrors",
             {"listMirrors", "List the mirror topics of a link", "Stopped mirrors come first, then failing ones."},
             list_mirrors);
  routes.get("/links/{link}/skipped", {"listSkippedTopics", "List the topics that match a link but are not mirrored"},
             list_skipped_topics);
  routes.get("/links/{link}/omissions",
             {"listLinkOmissions", "List what a link does not or cannot copy",
              "Without ALTER on the cluster, only the entries for topics that the caller may describe."},
             list_link_omissions);
  routes.change("POST", "/links/{link}/pause", {"pauseLink", "Pause a link", "Requires ALTER on the cluster."},
                pause_link);
  routes.change("POST", "/links/{link}/resume",
                {"resumeLink", "Resume a link and retry its stopped mirrors", "Requires ALTER on the cluster."},
                resume_link);
}

}  // namespace jackdaw::console
