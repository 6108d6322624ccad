// What groups have committed, and how far that is from the logs' ends.
#include <algorithm>

#include "common/offset_lookup.hpp"
#include "common/partial_results.hpp"
#include "jackdaw/admin/groups.hpp"
#include "jackdaw/admin/offsets.hpp"
#include "jackdaw/protocol/messages/offset_fetch.hpp"

namespace jackdaw::admin {

using protocol::error_code;

namespace {

constexpr std::int16_t first_with_groups = 8;        // OffsetFetch (KIP-709)
constexpr std::int16_t last_offset_fetch_names = 9;  // afterwards topics have ids
constexpr std::size_t groups_asked_max = 200;        // by one request

// `groups` beyond the first are for brokers that can answer for several.
protocol::offset_fetch_request fetch_request(std::span<const std::string> groups, std::int16_t version) {
  protocol::offset_fetch_request request;
  if (version < first_with_groups) {
    request.group_id = groups.front();
    request.topics.reset();
    return request;
  }
  for (const auto& group : groups) {
    auto& asked = request.groups.emplace_back();
    asked.group_id = group;
    asked.topics.reset();
  }
  return request;
}

commits_with_epochs commits_in(const auto& topics) {
  commits_with_epochs out;
  for (const auto& t : topics) {
    for (const auto& p : t.partitions) {
      if (p.error_code != error_code::none || p.committed_offset.value() < 0) continue;
      out[{std::string(t.name), p.partition_index}] = {p.committed_offset, p.committed_leader_epoch};
    }
  }
  return out;
}

committed_offsets without_epochs(const commits_with_epochs& commits) {
  committed_offsets out;
  for (const auto& [tp, commit] : commits) out.emplace_hint(out.end(), tp, commit.at);
  return out;
}

error_code code_of(const protocol::offset_fetch_response& body) {
  return body.groups.empty() ? body.error_code : body.groups.front().error_code;
}

}  // namespace

committed_offsets fetch_committed(coordinators& directory, const std::string& group) {
  return without_epochs(fetch_commits_with_epochs(directory, group));
}

commits_with_epochs fetch_commits_with_epochs(coordinators& directory, const std::string& group) {
  const auto make = [&](std::int16_t version) { return fetch_request({&group, 1}, version); };
  auto answered =
      ask_coordinator<protocol::offset_fetch_response>(directory, group, make, code_of, last_offset_fetch_names);
  const error_code code = code_of(answered.body);
  if (code == error_code::group_id_not_found) return {};
  if (code != error_code::none) throw refused(group_named(group), code);
  if (answered.body.groups.empty()) return commits_in(answered.body.topics);
  return commits_in(answered.body.groups.front().topics);
}

std::map<std::string, committed_offsets> fetch_committed(coordinators& directory,
                                                         const std::vector<std::string>& groups) {
  std::map<std::string, committed_offsets> out;
  for (const auto& [group, commits] : fetch_commits_with_epochs(directory, groups))
    out.emplace_hint(out.end(), group, without_epochs(commits));
  return out;
}

std::map<std::string, commits_with_epochs> fetch_commits_with_epochs(coordinators& directory,
                                                                     const std::vector<std::string>& groups) {
  directory.find(groups);
  std::map<broker_id, std::vector<std::string>> by_coordinator;
  for (const auto& group : groups) {
    auto at = directory.of(group);
    by_coordinator[at].push_back(group);
  }
  std::map<std::string, commits_with_epochs> out;
  for (const auto& [at, theirs] : by_coordinator) {
    std::size_t asked = 1;
    for (std::size_t i = 0; i < theirs.size(); i += asked) {
      const auto part = std::span(theirs).subspan(i, std::min(groups_asked_max, theirs.size() - i));
      auto answered = need(directory.client().call_as<protocol::offset_fetch_response>(
          [&](std::int16_t version) { return fetch_request(part, version); }, at, last_offset_fetch_names));
      const auto& body = answered.body;
      asked = answered.version < first_with_groups ? 1 : part.size();
      if (asked == 1 && body.groups.empty() && body.error_code == error_code::none)
        out[part[0]] = commits_in(body.topics);
      for (const auto& g : body.groups) {
        if (is_moving(g.error_code)) directory.forget(std::string(g.group_id));
        if (g.error_code == error_code::none) out[std::string(g.group_id)] = commits_in(g.topics);
      }
    }
  }
  return out;
}

committed_offsets log_ends(net::client& client, const std::set<topic_partition>& partitions, omissions* omitted) {
  std::vector<std::string> topics;
  for (const auto& [topic, p] : partitions) {
    if (topics.empty() || topics.back() != topic) topics.push_back(topic);
  }
  if (topics.empty()) return committed_offsets{};
  need(client.refresh_metadata(topics));
  return leader_offsets(client, partitions, latest_offset, omitted);
}

committed_offsets log_ends_of_known(net::client& client, const std::set<topic_partition>& partitions) {
  return leader_offsets(client, partitions, latest_offset, nullptr);
}

committed_offsets leader_offsets(net::client& client, const std::set<topic_partition>& partitions,
                                 std::int64_t timestamp, omissions* omitted) {
  std::vector<offset_lookup> lookups;
  for (const auto& [topic, p] : partitions) lookups.push_back({topic, p});
  look_up_offsets(client, lookups, timestamp);
  committed_offsets out;
  std::set<broker_id> failed;
  for (const auto& lookup : lookups) {
    if (lookup.code == error_code::none) out[{std::string(lookup.topic), lookup.partition}] = lookup.at;
    if (lookup.transport_error && failed.insert(lookup.leader).second)
      omit_or_throw(omitted, lookup.leader, failure(*lookup.transport_error));
  }
  return out;
}

}  // namespace jackdaw::admin
