#include "source_groups.hpp"

#include <fmt/format.h>

#include <algorithm>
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
constexpr std::size_t unread_group_names_max = 1000;
// These bound the duration and memory of a promotion's requests by partition.
constexpr std::size_t named_partitions_per_round = 1'000'000;
constexpr std::size_t named_partitions_per_request = 4096;

// A group that the link may not describe is an omission, and does not fail the round.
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
    if (query_.requires_stable) choose_groups_to_fetch_by_partition(*cluster);
    std::map<std::pair<broker_id, bool>, std::vector<std::string>> by_coordinator;
    for (const auto& [name, group] : out_.groups) {
      if (!group.is_read) by_coordinator[{group.coordinator, group.is_fetched_by_partition}].push_back(name);
    }
    for (const auto& [key, names] : by_coordinator) parts.push_back(fetch_at(key.first, key.second, &names));
    co_await when_all(std::move(parts));
    co_return std::move(out_);
  }

 private:
  // If not all groups fit, those with members or with offsets for a mirror come first.
  void choose_groups_to_fetch_by_partition(const link::source_metadata& cluster) {
    for (const auto& [name, id] : query_.topics) {
      auto& indexes = partitions_[name];
      for (std::int32_t i = 0; i < std::ssize(cluster.find(name)->partitions); ++i) indexes.push_back(partition_id{i});
      partition_count_ += indexes.size();
    }
    if (partition_count_ == 0) return;
    auto left = named_partitions_per_round / partition_count_;
    for (const int priority : {2, 1, 0}) {
      for (auto& [name, group] : out_.groups) {
        const int own = group.has_members ? 2 : static_cast<int>(query_.expected.contains(name));
        if (left == 0 || group.is_read || own != priority) continue;
        group.is_fetched_by_partition = true;
        --left;
      }
    }
  }

  template <class Topics>
  void name_partitions(std::optional<Topics>& topics) const {
    topics = Topics();
    for (const auto& [name, indexes] : partitions_) {
      auto& row = topics->emplace_back();
      row.name = name;
      row.partition_indexes = indexes;
    }
  }

  void note_unread(std::vector<std::string>& names, std::string_view name) {
    if (names.size() < unread_group_names_max) return names.push_back(link::sanitized(name));
    ++out_.unnamed;
  }

  void note_error(std::string_view group, std::string_view api, error_code code) {
    out_.error = fmt::format("group {}: {}", link::sanitized(group), link::source_error(api, code));
    if (code != error_code::unstable_offset_commit) return;
    out_.error +=
        ". The group has a pending transactional offset commit at the source. Wait until its transaction completes or "
        "times out, or add --allow-stale-offsets to promote with the group's last committed offsets";
  }

  template <class Response>
  bool has_responded(const result<Response>& response) {
    if (!response) out_.error = response.error().detail;
    return static_cast<bool>(response);
  }

  // A source without the API is an omission (link::omissions_of), which must not fail every round.
  template <class Response>
  bool has_responded(const result<Response>& response, bool link::source_features::*feature) {
    if (!response && response.error().code == errc::unsupported && !(source_.features().*feature)) return false;
    return has_responded(response);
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
    if (!has_responded(response, &link::source_features::lists_groups)) co_return;
    if (response->body.error_code != error_code::none)
      out_.error = link::source_error("ListGroups", response->body.error_code);
    for (const auto& row : response->body.groups) {
      const bool is_selected = source_.settings().groups.matches(row.group_id);
      if (!is_selected || row.protocol_type == "share") {
        note_unread(is_selected ? out_.share_groups : out_.excluded, row.group_id);
        continue;
      }
      if (!reserve(2 * (sizeof(source_group) + row.group_id.size()))) break;
      const bool has_members = !row.group_state.empty() && row.group_state != "Empty" && row.group_state != "Dead";
      out_.groups[std::string(row.group_id)] = {broker, has_members};
    }
  }

  task<> find_coordinator_of(std::string name) {
    protocol::find_coordinator_request request;
    request.key = name;
    const auto response = co_await call(to_source(source_), request);
    if (!has_responded(response, &link::source_features::finds_coordinators)) co_return;
    if (is_gone(response->body.error_code)) {
      out_.groups[name].is_read = true;
      out_.groups[name].is_denied = response->body.error_code == error_code::group_authorization_failed;
      co_return;
    }
    if (response->body.error_code != error_code::none)
      co_return note_error(name, "FindCoordinator", response->body.error_code);
    out_.groups[name] = {response->body.node_id};
  }

  task<> fetch_at(broker_id broker, bool is_by_partition, const std::vector<std::string>* names) {
    const std::size_t rows = is_by_partition ? partition_count_ : 1;
    const auto batch_max = std::clamp<std::size_t>(named_partitions_per_request / rows, 1, groups_per_request);
    const auto in_flight_max = std::clamp<std::size_t>(group_requests_in_flight * named_partitions_per_request / rows,
                                                       1, group_requests_in_flight);
    std::span<const std::string> left(*names);
    while (!left.empty() && !is_full()) {
      const auto version = co_await source_.negotiate(broker, protocol::api_key::offset_fetch);
      if (!has_responded(version, &link::source_features::fetches_offsets)) co_return;
      std::vector<task<>> parts;
      while (!left.empty() && parts.size() < in_flight_max) {
        const auto count = *version >= offset_fetch_with_groups ? std::min(left.size(), batch_max) : 1;
        parts.push_back(
            fetch_offsets(broker, *version, is_by_partition, std::vector(left.begin(), left.first(count).end())));
        left = left.subspan(count);
      }
      co_await when_all(std::move(parts));
    }
  }

  task<> fetch_offsets(broker_id broker, std::int16_t version, bool is_by_partition, std::vector<std::string> names) {
    protocol::offset_fetch_request request;
    request.require_stable = query_.requires_stable;
    if (version < offset_fetch_with_groups) {
      request.group_id = names.front();
      request.topics.reset();
      if (is_by_partition) name_partitions(request.topics);
    } else {
      for (const auto& name : names) {
        request.groups.push_back({name, std::nullopt, -1, std::nullopt, {}});
        if (is_by_partition) name_partitions(request.groups.back().topics);
      }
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
    group.is_denied = row.error_code == error_code::group_authorization_failed;
    if (row.error_code != error_code::none) return;
    for (const auto& topic : row.topics) {
      const auto mirror = query_.topics.find(topic.name);
      if (mirror == query_.topics.end()) continue;
      for (const auto& p : topic.partitions) {
        if (p.error_code != error_code::none) {
          note_error(name, "OffsetFetch", p.error_code);
          group.is_read = false;
          continue;
        }
        if (p.committed_offset < offset{0}) continue;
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
  std::map<std::string_view, std::vector<partition_id>> partitions_;  // of the query's topics
  std::size_t partition_count_ = 0;
};

}  // namespace

task<source_groups> read_source_groups(source_client* source, const link::source_metadata* cluster,
                                       const group_query* query) {
  group_reader reader(*source, *query);
  co_return co_await reader.read(cluster);
}

}  // namespace jackdaw::broker
