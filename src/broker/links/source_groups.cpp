#include "source_groups.hpp"

#include <fmt/format.h>

#include <span>

#include "jackdaw/protocol/messages/find_coordinator.hpp"
#include "jackdaw/protocol/messages/list_groups.hpp"
#include "jackdaw/protocol/messages/offset_fetch.hpp"

namespace jackdaw::broker {
namespace {

using protocol::error_code;

constexpr std::int16_t offset_fetch_with_groups = 8;
// Requests are pipelined, so that a round does not take one round trip for each group.
constexpr std::size_t group_requests_in_flight = 16;
constexpr std::size_t groups_per_request = 16;
constexpr std::size_t commit_metadata_bytes_max = 4096;

// A group that the link may no longer describe is hidden, like one that it never could.
bool is_gone(error_code code) {
  return code == error_code::group_id_not_found || code == error_code::group_authorization_failed;
}

class group_reader {
 public:
  group_reader(source_client& source, const group_query& query) : source_(source), query_(query) {}

  task<source_groups> read(const link::source_metadata* cluster) {
    std::vector<task<>> parts;
    for (const auto& [id, at] : cluster->brokers) parts.push_back(list_at(id));
    co_await when_all(std::exchange(parts, std::vector<task<>>()));
    for (const auto& name : query_.expected) {
      // With a broker down, this would only repeat the error for each of its groups.
      if (out_.error.empty() && !out_.groups.contains(name)) parts.push_back(find_coordinator_of(name));
      if (parts.size() == group_requests_in_flight) co_await when_all(std::exchange(parts, std::vector<task<>>()));
    }
    co_await when_all(std::exchange(parts, std::vector<task<>>()));
    std::map<broker_id, std::vector<std::string>> by_coordinator;
    for (const auto& [name, group] : out_.groups) {
      if (!group.is_read) by_coordinator[group.coordinator].push_back(name);
    }
    for (const auto& [id, names] : by_coordinator) parts.push_back(fetch_at(id, &names));
    co_await when_all(std::move(parts));
    co_return std::move(out_);
  }

 private:
  void note_error(std::string_view group, std::string_view api, error_code code) {
    out_.error = fmt::format("group {}: {}", link::sanitized(group), link::source_error(api, code));
  }

  template <class Response>
  bool has_responded(const result<Response>& response) {
    if (!response) out_.error = response.error().detail;
    return static_cast<bool>(response);
  }

  // The results of a round are kept until its end, outside the budget for responses.
  bool reserve(std::size_t bytes) {
    kept_bytes_ += bytes;
    if (!is_full()) return true;
    out_.error = "the source has too many groups or offsets for the link's memory: raise --memory, or narrow --groups";
    return false;
  }
  bool is_full() const { return kept_bytes_ > 2 * source_.limits().memory.limit(); }

  task<> list_at(broker_id broker) {
    const protocol::list_groups_request request;
    const auto response = co_await call(to_source(source_, broker), request);
    if (!has_responded(response)) co_return;
    if (response->body.error_code != error_code::none)
      out_.error = link::source_error("ListGroups", response->body.error_code);
    for (const auto& row : response->body.groups) {
      if (row.protocol_type == "share" || !source_.settings().groups.matches(row.group_id)) continue;
      if (!reserve(2 * (sizeof(source_group) + row.group_id.size()))) break;
      const bool has_members = !row.group_state.empty() && row.group_state != "Empty" && row.group_state != "Dead";
      out_.groups[std::string(row.group_id)] = {broker, has_members};
    }
  }

  task<> find_coordinator_of(std::string name) {
    protocol::find_coordinator_request request;
    request.key = name;
    const auto response = co_await call(to_source(source_), request);
    if (!has_responded(response)) co_return;
    if (is_gone(response->body.error_code)) {
      out_.groups[name].is_read = true;
      co_return;
    }
    if (response->body.error_code != error_code::none)
      co_return note_error(name, "FindCoordinator", response->body.error_code);
    out_.groups[name] = {response->body.node_id};
  }

  task<> fetch_at(broker_id broker, const std::vector<std::string>* names) {
    std::span<const std::string> left(*names);
    while (!left.empty() && !is_full()) {
      const auto version = co_await source_.negotiate(broker, protocol::api_key::offset_fetch);
      if (!has_responded(version)) co_return;
      std::vector<task<>> parts;
      while (!left.empty() && parts.size() < group_requests_in_flight) {
        const auto count = *version >= offset_fetch_with_groups ? std::min(left.size(), groups_per_request) : 1;
        parts.push_back(fetch_offsets(broker, *version, std::vector(left.begin(), left.first(count).end())));
        left = left.subspan(count);
      }
      co_await when_all(std::move(parts));
    }
  }

  task<> fetch_offsets(broker_id broker, std::int16_t version, std::vector<std::string> names) {
    protocol::offset_fetch_request request;
    request.require_stable = query_.requires_stable;
    if (version < offset_fetch_with_groups) {
      request.group_id = names.front();
      request.topics.reset();
    } else {
      for (const auto& name : names) request.groups.push_back({name, std::nullopt, -1, std::nullopt, {}});
    }
    const auto response = co_await call(to_source(source_, broker), with_version(version, request));
    if (!has_responded(response)) co_return;
    if (version < offset_fetch_with_groups) add_commits(names.front(), response->body);
    for (const auto& row : response->body.groups) add_commits(row.group_id, row);
  }

  template <class Row>
  void add_commits(std::string_view name, const Row& row) {
    const auto found = out_.groups.find(name);
    if (found == out_.groups.end() || found->second.is_read) return;
    if (row.error_code != error_code::none && !is_gone(row.error_code))
      return note_error(name, "OffsetFetch", row.error_code);
    auto& group = found->second;
    group.is_read = true;
    for (const auto& topic : row.topics) {
      const auto mirror = query_.topics.find(topic.name);
      if (mirror == query_.topics.end()) continue;
      for (const auto& p : topic.partitions) {
        if (p.error_code != error_code::none) {
          note_error(name, "OffsetFetch", p.error_code);
          group.is_read = false;
          continue;
        }
        const auto text = p.metadata.value_or("");
        group.is_read = reserve(sizeof(source_commit) + text.size()) && group.is_read;
        if (is_full()) return;
        group.commits.push_back({mirror->second, p.partition_index, p.committed_offset, p.committed_leader_epoch,
                                 std::string(text.size() <= commit_metadata_bytes_max ? text : "")});
      }
    }
  }

  source_client& source_;
  const group_query& query_;
  source_groups out_;
  std::size_t kept_bytes_ = 0;
};

}  // namespace

task<source_groups> read_source_groups(source_client* source, const link::source_metadata* cluster,
                                       const group_query* query) {
  group_reader reader(*source, *query);
  co_return co_await reader.read(cluster);
}

}  // namespace jackdaw::broker
