#include "promotion_checks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "context/calls.hpp"
#include "jackdaw/protocol/messages/describe_cluster_links.hpp"
#include "jackdaw/protocol/messages/list_offsets.hpp"
#include "partitions/topic_settings.hpp"

namespace jackdaw::broker {
namespace {

using link::topic_outcome;
using upstream_links = protocol::describe_cluster_links_response;

constexpr std::int64_t log_start_timestamp = -2;
constexpr std::string_view mirror_source_override =
    "or add --allow-mirror-source to promote without the newest records";

bool is_undecided(const topic_result& topic) {
  return topic.verdict.outcome == topic_outcome::ready || topic.verdict.outcome == topic_outcome::waiting;
}

link::topic_verdict upstream_verdict(const upstream_links& links, const upstream_links::mirror_description& mirror) {
  const bool is_paused =
      std::ranges::any_of(links.links, [&mirror](const auto& l) { return l.name == mirror.link && l.is_paused; });
  const bool has_stopped = metadata::mirror_state{mirror.state} != metadata::mirror_state::mirroring;
  const bool is_current =
      mirror.lag_records == 0 && mirror.lag_ms == 0 && mirror.unknown_partitions == 0 && mirror.fetch_error.empty();
  if (!is_paused && !has_stopped && is_current) return {};
  const char* state = is_paused ? "is paused" : has_stopped ? "has stopped copying it" : "is lagging or failing";
  return {
      is_paused || has_stopped ? topic_outcome::rejected : topic_outcome::waiting,
      fmt::format("the source topic is itself a mirror, and its link {} {}. Resume or repair that link, promote the "
                  "topic at the source first, {}",
                  link::sanitized(mirror.link), state, mirror_source_override)};
}

// Returns the names of the topics that are mirrors at the source. Their lag is judged only if `checks_lag` is set.
std::vector<std::string> find_upstream_mirrors(const upstream_links& links, bool checks_lag, link_result& out) {
  std::map<std::string_view, const upstream_links::mirror_description*> mirrors;
  for (const auto& m : links.mirrors) {
    if (metadata::mirror_state{m.state} != metadata::mirror_state::promoted) mirrors[m.name] = &m;
  }
  std::vector<std::string> names;
  for (auto& topic : out.topics) {
    const auto found = mirrors.find(topic.name);
    if (found == mirrors.end() || !is_undecided(topic)) continue;
    names.push_back(topic.name);
    if (!checks_lag) continue;
    if (auto verdict = upstream_verdict(links, *found->second); verdict.outcome != topic_outcome::ready)
      topic.verdict = std::move(verdict);
  }
  return names;
}

task<std::vector<std::string>> query_upstream_mirrors(const link_session* session, link::detail_level detail,
                                                      link_result* out) {
  protocol::describe_cluster_links_request request;
  request.detail = static_cast<std::int8_t>(detail);
  const auto response = co_await call(to_source(session->source), request);
  // Only Jackdaw supports the request, and only Jackdaw has mirror topics.
  if (!response && response.error().code == errc::unsupported) co_return std::vector<std::string>();
  if (response && response->body.error_code == protocol::error_code::none)
    co_return find_upstream_mirrors(response->body, detail == link::detail_level::topics, *out);
  if (response && response->body.error_code == protocol::error_code::cluster_authorization_failed) {
    out->warnings.emplace_back(
        "Cannot check whether the source topics are themselves mirrors: the link's user needs DESCRIBE on the source "
        "cluster.");
  } else {
    const auto why =
        response ? link::source_error("DescribeClusterLinks", response->body.error_code) : response.error().detail;
    out->hold_ready_topics(
        {topic_outcome::waiting, fmt::format("cannot check whether the source topic is a mirror: {}. "
                                             "To skip this check, add --allow-mirror-source",
                                             why)});
  }
  co_return std::vector<std::string>();
}

void reject_unfenceable_mirrors(const std::set<std::string>& mirrors, link_result& out) {
  for (auto& topic : out.topics) {
    if (!mirrors.contains(topic.name)) continue;
    topic.verdict = {topic_outcome::rejected,
                     "cannot fence the source: its topic is itself a mirror, whose producers write to another cluster. "
                     "Stop them there, and promote with --no-fence."};
  }
}

// By topic and partition; -1 is unknown.
using local_log_starts = std::map<std::string, std::vector<offset>, std::less<>>;

task<> read_log_starts_at(shard_context& shard, broker_id leader, const protocol::list_offsets_request* request,
                          local_log_starts* out) {
  const auto response = co_await call(shard, to_broker(leader), *request);
  if (!response) co_return;
  for (const auto& topic : response->body.topics) {
    const auto found = out->find(topic.name);
    for (const auto& p : topic.partitions) {
      const auto i = static_cast<std::size_t>(p.partition_index.value());
      if (found != out->end() && i < found->second.size() && p.error_code == protocol::error_code::none)
        found->second[i] = p.offset;
    }
  }
}

link::topic_verdict log_start_verdict(const std::vector<offset>& local,
                                      const std::vector<link::source_offsets>& source) {
  for (std::size_t i = 0; i < local.size(); ++i) {
    if (source[i].start != no_offset && local[i] >= source[i].start) continue;
    const auto why = source[i].start == no_offset ? std::string("the source did not return its log start offset")
                     : local[i] == no_offset
                         ? std::string("the mirror's leader did not return its log start offset")
                         : fmt::format("the mirror still has records below the source's log start offset {}",
                                       source[i].start.value());
    return {topic_outcome::waiting,
            fmt::format("partition {}: {}. To skip this check, add --allow-deleted-records", i, why)};
  }
  return {};
}

}  // namespace

void check_group_offsets(const synced_offsets& synced, const link_command& command, link_result& out) {
  std::vector<std::string> early;
  for (const auto& [group, topic] : synced.started_early) {
    if (early.empty() || early.back() != group) early.push_back(group);
  }
  if (!early.empty()) {
    out.warnings.push_back(
        "These groups became active here before their last offsets were copied. Check their output for duplicates: " +
        some_names(early));
  }
  if (command.skips(link::promotion_check::stale_offsets)) return;
  std::map<std::string_view, const link::skipped_offset*> stale;
  for (const auto& conflict : synced.conflicts) {
    if (conflict.is_stale_start()) stale.emplace(conflict.topic, &conflict);
  }
  for (auto& topic : out.topics) {
    const auto found = stale.find(topic.name);
    if (found == stale.end() || !is_undecided(topic)) continue;
    topic.verdict = {
        topic_outcome::rejected,
        fmt::format("group {} would process records again (to accept that, add --allow-stale-offsets): {}",
                    link::sanitized(found->second->group), link::skip_reason(*found->second, command.name))};
  }
}

task<> check_source_is_primary(const link_session* session, const link_command* command, link_result* out) {
  if (command->skips(link::promotion_check::mirror_source) && !command->fences()) co_return;
  // The lag costs the source a request to each of its brokers, so it is requested only for a chain.
  auto mirrors = co_await query_upstream_mirrors(session, link::detail_level::metadata, out);
  if (command->fences()) co_return reject_unfenceable_mirrors({mirrors.begin(), mirrors.end()}, *out);
  if (!mirrors.empty()) mirrors = co_await query_upstream_mirrors(session, link::detail_level::topics, out);
  if (mirrors.empty()) co_return;
  out->warnings.push_back("These source topics are themselves mirrors. Stop their producers at the primary cluster: " +
                          some_names(mirrors));
}

task<> check_log_starts(const link_session* session, const metadata::image* image, const source_ends* ends,
                        link_result* out) {
  local_log_starts starts;
  std::map<broker_id, protocol::list_offsets_request> requests;
  for (const auto& [name, source] : *ends) {
    if (has_protected_records(*image, session->shard.config(), name)) continue;  // its log start offset never follows
    const auto& topic = *image->find_topic(name);
    auto& local = starts[name];
    local.assign(std::min(source.size(), static_cast<std::size_t>(topic.partition_count())), offset{0});
    for (std::size_t i = 0; i < local.size(); ++i) {
      if (source[i].start <= offset{0}) continue;
      local[i] = no_offset;
      const partition_id index{static_cast<std::int32_t>(i)};
      auto& rows = requests[topic.partition(index).leader].topics;
      if (rows.empty() || rows.back().name != name) rows.emplace_back().name = name;
      rows.back().partitions.push_back({index, leader_epoch{}, log_start_timestamp, {}});
    }
  }
  std::vector<task<>> parts;
  for (auto& [leader, request] : requests) {
    request.replica_id = broker_id{-1};
    if (leader != broker_id{}) parts.push_back(read_log_starts_at(session->shard, leader, &request, &starts));
  }
  co_await when_all(std::move(parts));
  for (auto& topic : out->topics) {
    const auto found = starts.find(topic.name);
    if (found != starts.end() && topic.verdict.outcome == topic_outcome::ready)
      topic.verdict = log_start_verdict(found->second, ends->at(topic.name));
  }
}

}  // namespace jackdaw::broker
