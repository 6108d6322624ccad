#include "jackdaw/admin/group_lag.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/admin/group_positions.hpp"
#include "jackdaw/admin/group_story.hpp"
#include "jackdaw/base/counted.hpp"
#include "jackdaw/base/shell_words.hpp"
#include "jackdaw/protocol/messages/describe_statistics.hpp"
#include "jackdaw/protocol/statistics_parts.hpp"

namespace jackdaw::admin {
namespace {

// Also loads the addresses of the brokers, which read_statistics needs.
bool supports_group_statistics(net::client& client) {
  need(client.refresh_metadata(std::vector<std::string>{}));
  protocol::describe_statistics_request request;
  request.part = static_cast<std::int8_t>(protocol::statistics_part::catalog);
  const auto response = client.call<protocol::describe_statistics_response>(request);
  if (!response && response.error().code != errc::unsupported) throw failure(response.error());
  return response.has_value();
}

// A broker that is down matters only if it leaves a group's lag unknown.
statistics measure_group_lag(net::client& client, const statistics_query& query, omissions& omitted) {
  omissions all;
  auto measured = read_statistics(client, query, all);
  const bool lacks_lag = std::ranges::any_of(measured.groups, [](const auto& g) { return g.topics > 0 && !g.lag; });
  for (auto& one : all) {
    if (lacks_lag || !measured.cluster.down.contains(one.node)) omitted.push_back(std::move(one));
  }
  return measured;
}

// Takes one OffsetFetch request for each coordinator, and more only for share groups.
std::map<std::string, group_positions> positions_of_listed_groups(net::client& client,
                                                                  const std::vector<group_listing>& groups,
                                                                  const partition_selection& selection,
                                                                  omissions& omitted) {
  coordinators directory(client);
  std::map<std::string, group_positions> out;
  std::vector<std::string> names;
  for (const auto& g : groups) {
    if (g.type != "share") {
      names.push_back(g.name);
      continue;
    }
    // Without members, so that no position points into the description.
    group_description share;
    share.name = g.name;
    share.type = g.type;
    auto positions = attempt([&] { return read_positions(directory, share, selection); });
    if (positions) out[g.name] = std::move(*positions);
  }
  for (const auto& [name, committed] : fetch_committed(directory, names)) {
    auto& positions = out[name];
    for (const auto& [tp, at] : committed) {
      if (at.value() >= 0 && is_selected(selection, tp)) positions[tp].current = at;
    }
  }
  if (out.size() < groups.size())
    omitted.push_back({broker_id{}, "cannot read the offsets of " + counted(groups.size() - out.size(), "group")});
  return out;
}

std::map<std::string, group_lag> lags_from_offsets(net::client& client, const std::vector<group_listing>& groups,
                                                   const partition_selection& selection, omissions& omitted) {
  auto by_group = positions_of_listed_groups(client, groups, selection, omitted);
  std::set<topic_partition> partitions;
  for (const auto& [name, positions] : by_group) {
    for (const auto& [tp, position] : positions) partitions.insert(tp);
  }
  const auto ends = log_ends(client, partitions, &omitted);
  std::map<std::string, group_lag> out;
  for (auto& [name, positions] : by_group) {
    if (positions.empty()) continue;
    auto& sum = out[name].records = 0;
    for (auto& [tp, position] : positions) {
      if (const auto end = ends.find(tp); end != ends.end()) position.end = end->second;
      const auto lag = position.lag();
      sum = sum && lag ? std::optional(*sum + std::max<std::int64_t>(*lag, 0)) : std::nullopt;
    }
  }
  return out;
}

std::optional<stuck_group> read_stuck_group(net::client& client, const std::string& name,
                                            const stuck_group_query& query, omissions& omitted) {
  auto measured = measure_group_lag(client, {.groups = true, .group = name, .stuck_after = query.stuck_after}, omitted);
  if (measured.groups.empty() || measured.groups.front().members == 0) return std::nullopt;
  std::erase_if(measured.offsets, [&query](const offset_statistics& o) {
    return o.lag.stuck_partitions == 0 || !is_selected(query.selection, {o.topic, o.partition});
  });
  if (measured.offsets.empty()) return std::nullopt;
  std::ranges::stable_sort(measured.offsets, std::greater{}, &offset_statistics::stalled_seconds);
  return stuck_group{name, std::move(measured.offsets)};
}

// Each group costs a request to every broker, so their number is bounded.
std::vector<std::string> stuck_group_candidates(net::client& client, const stuck_group_query& query,
                                                omissions& omitted) {
  constexpr std::size_t candidates_max = 20;
  if (query.group) return {*query.group};
  statistics_query all{.groups = true, .stuck_after = query.stuck_after};
  if (query.selection.size() == 1) all.topic = query.selection.begin()->first;
  auto measured = measure_group_lag(client, all, omitted);
  // For a query by topic, brokers do not report whether ACLs have excluded anything.
  if (!all.topic && (measured.cluster.has_hidden_resources || !measured.cluster.may_describe))
    omitted.push_back({broker_id{}, "it requires DESCRIBE on the cluster and on all topics and groups"});
  auto groups = std::move(measured.groups);
  std::erase_if(groups, [](const auto& g) { return g.members == 0 || !g.lag || g.lag->stuck_partitions == 0; });
  std::ranges::stable_sort(groups, std::greater{}, [](const auto& g) { return g.lag->seconds; });
  if (groups.size() > candidates_max) {
    omitted.push_back(
        {broker_id{}, fmt::format("only {} of {} stuck groups were examined", candidates_max, groups.size())});
    groups.resize(candidates_max);
  }
  std::vector<std::string> names;
  for (auto& g : groups) names.push_back(std::move(g.name));
  return names;
}

}  // namespace

std::map<std::string, group_lag> read_group_lags(net::client& client, const std::vector<group_listing>& groups,
                                                 const std::optional<std::string>& topic,
                                                 std::chrono::seconds stuck_after, omissions& omitted) {
  if (groups.empty()) return {};
  if (!supports_group_statistics(client)) {
    partition_selection selection;
    if (topic) selection[*topic];
    return lags_from_offsets(client, groups, selection, omitted);
  }
  const auto measured =
      measure_group_lag(client, {.groups = true, .topic = topic, .stuck_after = stuck_after}, omitted);
  std::map<std::string, group_lag> out;
  for (const auto& g : measured.groups) {
    if (g.topics == 0) continue;
    auto& lag = out[g.name];
    if (!g.lag) continue;
    lag = {g.lag->records, g.lag->seconds};
    if (g.state) lag.is_stuck = g.members > 0 && g.lag->stuck_partitions > 0;
  }
  return out;
}

std::optional<std::vector<stuck_group>> find_stuck_groups(net::client& client, const stuck_group_query& query,
                                                          omissions& omitted) {
  if (!supports_group_statistics(client)) return std::nullopt;
  std::vector<stuck_group> out;
  for (const auto& name : stuck_group_candidates(client, query, omitted)) {
    if (auto group = read_stuck_group(client, name, query, omitted)) out.push_back(std::move(*group));
  }
  return out;
}

finding stuck_group_finding(const stuck_group& group) {
  const auto& first = group.partitions.front();
  const auto others = group.partitions.size() - 1;
  const auto topic = word_for_shell(first.topic);
  return {fmt::format("Group '{}' is stuck at offset {} of {}:{}{}", group.name, first.committed.value(), first.topic,
                      first.partition.value(), others == 0 ? "" : " and in " + counted(others, "other partition")),
          fmt::format("it has members and a lag of {} there, but the committed offset has not advanced for {}",
                      counted(static_cast<std::uint64_t>(first.lag.records), "record"),
                      format_duration(static_cast<std::int64_t>(first.stalled_seconds) * 1000)),
          fmt::format("view the record: jackdaw record search {0} -p {1} --from {2} --count 1. Only if the consumer's "
                      "log shows that it fails on a record, stop the consumers and skip that record: jackdaw group "
                      "reset {3} -t {0}:{1} --to-offset NEXT-OFFSET. A consumer that commits rarely needs no action",
                      topic, first.partition.value(), first.committed.value(), word_for_shell(group.name))};
}

}  // namespace jackdaw::admin
