#include "resend_offsets.hpp"

#include "jackdaw/admin/group_changes.hpp"
#include "jackdaw/base/counted.hpp"
#include "record_requests.hpp"

namespace jackdaw::admin {
namespace {

std::string resend_group_of(const resend_request& request) { return "jackdaw-resend." + request.search.topic; }

coordinators resend_coordinators(net::client& client, const resend_request& request) {
  return request.is_in_node ? coordinators::in_node(client) : coordinators(client);
}

}  // namespace

bool is_whole_queue_resend(const resend_request& request) {
  const auto& search = request.search;
  return !request.destination && request.selection.empty() && search.filter.is_empty() && search.cursor.empty() &&
         !search.start.at && !search.start.timestamp;
}

std::optional<std::string> exclude_resent_offsets(net::client& client, const resend_request& request,
                                                  std::vector<resend_range>& ranges) {
  if (request.destination || ranges.empty()) return std::nullopt;
  const bool excludes = is_whole_queue_resend(request) && !request.includes_resent;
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
  const auto source = " (group '" + group + "').";
  if (excludes) return "Excluded " + counted(resent, "offset") + " that an earlier resend already covered" + source;
  return "Records may be delivered twice: an earlier resend already covered offsets in this range" + source;
}

std::optional<std::string> commit_resent_offsets(net::client& client, const resend_request& request,
                                                 const resend_state& state) {
  if (!is_whole_queue_resend(request)) return std::nullopt;
  const auto group = resend_group_of(request);
  const resend_position end{state.batch.partition, state.batch.offsets.back() + 1};
  const auto& unsent = state.first_unsent;
  const auto next = unsent && unsent->partition == end.partition ? std::min(*unsent, end) : end;
  auto directory = resend_coordinators(client, request);
  const auto done = attempt([&] {
    const auto rejected = write_positions(directory, group, false, {{{request.search.topic, next.partition}, next.at}});
    if (!rejected.empty()) throw failure(rejected.front().cause);
  });
  if (!done)
    return "Cannot commit the progress, so the next resend may repeat records: " + std::string(done.error().reason());
  if (next == end) return std::nullopt;
  return "The next resend starts at offset " + std::to_string(next.at.value()) + " of " +
         record_partition_name(request.search.topic, next.partition) +
         ", which was not resent, and repeats the records after it. To prevent that, reset group '" + group + "'.";
}

}  // namespace jackdaw::admin
