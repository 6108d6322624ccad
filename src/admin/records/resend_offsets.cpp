#include "resend_offsets.hpp"

#include "jackdaw/admin/group_changes.hpp"
#include "jackdaw/base/counted.hpp"
#include "jackdaw/protocol/messages/offset_commit.hpp"
#include "record_requests.hpp"

namespace jackdaw::admin {
namespace {

std::string resend_group_of(const resend_request& request) { return "jackdaw-resend." + request.search.topic; }

coordinators resend_coordinators(net::client& client, const resend_request& request) {
  return request.is_in_node ? coordinators::in_node(client) : coordinators(client);
}

// Months can pass between incidents, but offsets.retention.minutes is 7 days by default. Version 4 is the last one in
// which a commit specifies its own retention.
void commit_resend_position(coordinators& directory, const resend_request& resend, resend_position next) {
  constexpr std::int16_t last_version_with_retention = 4;
  constexpr std::chrono::milliseconds retention = std::chrono::years{10};
  const auto group = resend_group_of(resend);
  protocol::offset_commit_request request;
  request.group_id = group;
  request.retention_time_ms = retention.count();
  auto& topic = request.topics.emplace_back();
  topic.name = resend.search.topic;
  auto& partition = topic.partitions.emplace_back();
  partition.partition_index = next.partition;
  partition.committed_offset = next.at;
  partition.committed_metadata = "";
  const auto error_in = [](const protocol::offset_commit_response& body) {
    if (body.topics.empty() || body.topics.front().partitions.empty())
      return protocol::error_code::unknown_server_error;
    return body.topics.front().partitions.front().error_code;
  };
  const auto response = ask_coordinator<protocol::offset_commit_response>(
      directory, group, [&](std::int16_t) -> const auto& { return request; }, error_in, last_version_with_retention);
  if (const auto code = error_in(response.body); code != protocol::error_code::none)
    throw refused(group_named(group), code);
}

bool is_partial_search(const scan_request& search) {
  return !search.filter.is_empty() || search.start.at || search.start.timestamp;
}

}  // namespace

bool is_whole_queue_resend(const resend_request& request) {
  const auto& search = request.search;
  return !request.destination && request.selection.empty() && search.cursor.empty() && !is_partial_search(search);
}

std::optional<std::string> exclude_resent_offsets(net::client& client, const resend_request& request,
                                                  std::vector<resend_range>& ranges) {
  const bool excludes = request.skips_resent;
  if (request.destination && excludes)
    throw usage("Only a resend to the original topics can skip resent records. Omit the destination topic.");
  const bool is_partial = is_partial_search(request.search);
  if (is_partial && excludes) {
    throw usage(
        "A resend with a filter or a start position records no progress, so it cannot skip resent records. Omit "
        "skip_resent (--skip-resent), and start after the records that were resent.");
  }
  if (request.destination || ranges.empty()) return std::nullopt;
  const auto group = resend_group_of(request);
  auto directory = resend_coordinators(client, request);
  const auto committed = attempt([&] { return fetch_committed(directory, group); });
  if (!committed) {
    if (!excludes) return std::nullopt;
    // A resend requires no permission on the group. Any other error must not lead to duplicates.
    if (committed.error().code != protocol::error_code::group_authorization_failed) throw failure(committed.error());
    return "Cannot check for earlier resends, so records may be delivered twice. Grant READ on group '" + group + "'.";
  }
  std::uint64_t resent = 0;
  for (auto& range : ranges) {
    const auto found = committed->find({request.search.topic, range.partition});
    if (found == committed->end()) continue;
    const auto end = std::clamp(found->second, range.low, range.high);
    resent += static_cast<std::uint64_t>(end - range.low);
    if (excludes) range.low = end;
  }
  std::erase_if(ranges, [](const auto& range) { return range.low == range.high; });
  if (resent == 0) return std::nullopt;
  const auto covered = counted(resent, "offset") + " that an earlier resend already covered (group '" + group + "').";
  if (excludes) return "Skipped " + covered;
  return "Records may be delivered twice: this range has " + covered +
         (is_partial ? "" : " To skip them, set skip_resent (--skip-resent).");
}

std::optional<std::string> commit_resent_offsets(net::client& client, const resend_request& request,
                                                 const resend_state& state) {
  if (!is_whole_queue_resend(request)) return std::nullopt;
  const auto group = resend_group_of(request);
  const resend_position end{state.batch.partition, state.batch.offsets.back() + 1};
  const auto& unsent = state.first_unsent;
  const auto next = unsent && unsent->partition == end.partition ? std::min(*unsent, end) : end;
  auto directory = resend_coordinators(client, request);
  const auto done = attempt([&] { commit_resend_position(directory, request, next); });
  if (!done)
    return "Cannot commit the progress, so the next resend may repeat records: " + std::string(done.error().reason());
  if (next == end) return std::nullopt;
  return "A resend that skips resent records now starts at offset " + std::to_string(next.at.value()) + " of " +
         record_partition_name(request.search.topic, next.partition) +
         ", which was not resent, and repeats the records after it. To prevent that, reset group '" + group + "'.";
}

}  // namespace jackdaw::admin
