#include "resend_offsets.hpp"

#include "jackdaw/admin/group_changes.hpp"
#include "jackdaw/base/counted.hpp"
#include "jackdaw/protocol/messages/offset_commit.hpp"
#include "jackdaw/protocol/messages/offset_fetch.hpp"
#include "record_requests.hpp"

namespace jackdaw::admin {
namespace {

struct committed_resend {
  resent_offsets offsets;
  std::optional<resend_lease> lease;
};
using resent_by_partition = std::map<partition_id, committed_resend>;

// Every topic has this partition.
constexpr partition_id resend_lease_partition{0};

// A topic name cannot contain a colon.
std::string resend_group_to(const resend_request& request, const std::optional<std::string>& destination) {
  return "jackdaw-resend." + request.search.topic + (destination ? ':' + *destination : "");
}

std::string resend_group_of(const resend_request& request) { return resend_group_to(request, request.destination); }

std::string resend_lease_group(const resend_request& request) { return resend_group_to(request, std::nullopt); }

coordinators resend_coordinators(net::client& client, const resend_request& request) {
  return request.is_in_node ? coordinators::in_node(client) : coordinators(client);
}

resent_by_partition fetch_resent_offsets(coordinators& directory, const resend_request& resend,
                                         const std::string& group, const std::set<partition_id>& partitions) {
  constexpr std::int16_t last_version_with_one_group = 7;
  protocol::offset_fetch_request request;
  request.group_id = group;
  auto& wanted = request.topics.emplace().emplace_back();
  wanted.name = resend.search.topic;
  for (const auto partition : partitions) wanted.partition_indexes.push_back(partition);
  const auto response = ask_coordinator<protocol::offset_fetch_response>(
      directory, group, [&](std::int16_t) -> const auto& { return request; },
      [](const protocol::offset_fetch_response& body) { return body.error_code; }, last_version_with_one_group);
  const auto code = response.body.error_code;
  if (code == protocol::error_code::group_id_not_found) return {};
  if (code != protocol::error_code::none) throw refused(group_named(group), code);
  resent_by_partition found;
  for (const auto& topic : response.body.topics) {
    for (const auto& p : topic.partitions) {
      if (p.error_code != protocol::error_code::none) throw refused(group_named(group), p.error_code);
      if (p.committed_offset.value() < 0) continue;
      std::string_view metadata = p.metadata.value_or("");
      const auto lease = take_resend_lease(metadata);
      found[p.partition_index] = {resent_offsets(p.committed_offset, metadata), lease};
    }
  }
  return found;
}

// Months can pass between incidents, but offsets.retention.minutes is 7 days by default. Version 4 is the last one in
// which a commit specifies its own retention.
void commit_resend_position(coordinators& directory, const resend_request& resend, const std::string& group,
                            partition_id id, committed_resend resent) {
  constexpr std::int16_t last_version_with_retention = 4;
  constexpr std::chrono::milliseconds retention = std::chrono::years{10};
  const auto metadata = (resent.lease ? resend_lease_prefix(*resent.lease) : "") +
                        resent.offsets.fit_metadata(resent_metadata_bytes_max - resend_lease_bytes_max);
  protocol::offset_commit_request request;
  request.group_id = group;
  request.retention_time_ms = retention.count();
  auto& topic = request.topics.emplace_back();
  topic.name = resend.search.topic;
  auto& partition = topic.partitions.emplace_back();
  partition.partition_index = id;
  partition.committed_offset = resent.offsets.committed();
  partition.committed_metadata = metadata;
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

// Such a resend also covers the offsets without a record to resend, such as transaction markers.
bool is_whole_partition_resend(const resend_request& request) {
  const auto& search = request.search;
  return request.selection.empty() && search.cursor.empty() && search.filter.is_empty() && !search.start.at &&
         !search.start.timestamp;
}

void add_written_batch(resent_offsets& resent, const resend_request& request, const resend_state& state) {
  const auto& batch = state.batch;
  for (const offset at : batch.offsets) {
    if (std::ranges::count(batch.rejected, at) == 0) resent.add({at, at + 1});
  }
  if (batch.offsets.empty() || !is_whole_partition_resend(request)) return;
  const offset end = batch.offsets.back() + 1;
  const auto& unsent = state.first_unsent;
  resent.add({offset{0}, unsent && unsent->partition == batch.partition ? std::min(unsent->at, end) : end});
}

std::int64_t wanted_offset_count(const resend_request& request, const std::vector<resend_range>& ranges) {
  const auto& selection = request.selection;
  std::int64_t count = 0;
  for (const auto& [partition, low, high] : ranges) {
    count += selection.empty()
                 ? high - low
                 : std::lower_bound(selection.begin(), selection.end(), resend_position{partition, high}) -
                       std::lower_bound(selection.begin(), selection.end(), resend_position{partition, low});
  }
  return count;
}

failure untracked_resend(const std::string& group, const failure& cause) {
  failure why{cause.status, "Cannot track the resent records in group '" + group + "': " + std::string(cause.reason())};
  why.code = cause.code;
  if (cause.code == protocol::error_code::group_authorization_failed) why.text += ". Grant READ on the group";
  if (cause.status != failure_kind::unreachable)
    why.text += ". To resend without skipping any records, " + std::string(include_resent_advice);
  return why;
}

failure unknown_resend_progress(const resend_request& request, partition_id partition, resent_offsets::range unknown) {
  return {failure_kind::failed,
          "Cannot skip the resent records: earlier resends wrote too many separate ranges between offsets " +
              std::to_string(unknown.low.value()) + " and " + std::to_string(unknown.high.value()) + " of " +
              record_partition_name(request.search.topic, partition) +
              ". Start after them, or exclude the resent records with a filter and " +
              std::string(include_resent_advice)};
}

// As after the topic was recreated. Its ID cannot show that, because a mirror or a restored topic has another ID too.
bool is_unwritten_topic(net::client& client, const std::string& name) {
  constexpr std::int64_t latest = -1;
  const auto topic = load_record_topic(client, name);
  std::vector<partition_id> partitions;
  for (std::int32_t i = 0; i < std::ssize(topic.partitions); ++i) partitions.emplace_back(i);
  return std::ranges::all_of(list_record_offsets(client, topic, partitions, latest, false),
                             [](const listed_offset& end) { return end.at == offset{0}; });
}

// The commit would race with the holder's commits, and could overwrite its progress or its lease.
void reject_foreign_lease(coordinators& directory, const resend_request& request, const resend_state& state) {
  auto stored = fetch_resent_offsets(directory, request, resend_lease_group(request), {resend_lease_partition});
  const auto& lease = stored[resend_lease_partition].lease;
  if (!lease || (state.writes && state.writes->producer == lease->holder)) return;
  if (lease->is_live(wall_clock_ms())) throw failure(failure_kind::failed, "Another resend of this topic is running.");
}

}  // namespace

std::optional<std::string> exclude_resent_offsets(net::client& client, const resend_request& request,
                                                  std::vector<resend_range>& ranges) {
  if (ranges.empty()) return std::nullopt;
  std::set<partition_id> partitions;
  for (const auto& range : ranges) partitions.insert(range.partition);
  auto directory = resend_coordinators(client, request);
  auto resent = attempt([&] { return fetch_resent_offsets(directory, request, resend_group_of(request), partitions); });
  if (!resent && request.skips_resent) throw untracked_resend(resend_group_of(request), resent.error());
  if (!resent) return std::nullopt;
  std::vector<resend_range> remaining;
  for (const auto& range : ranges) {
    const auto& known = (*resent)[range.partition].offsets;
    const auto unknown = known.unknown();
    for (const auto& [low, high] : known.remainder_of({range.low, range.high})) {
      if (request.skips_resent && unknown && low < unknown->high && unknown->low < high)
        throw unknown_resend_progress(request, range.partition, *unknown);
      remaining.push_back({range.partition, low, high});
    }
  }
  const auto count = wanted_offset_count(request, ranges) - wanted_offset_count(request, remaining);
  if (request.skips_resent) ranges = std::move(remaining);
  if (count == 0) return std::nullopt;
  const auto covered = counted(static_cast<std::uint64_t>(count), "offset") +
                       " that an earlier resend already covered (group '" + resend_group_of(request) + "').";
  if (!request.skips_resent) return "Records may be delivered twice: this range has " + covered;
  if (request.destination && is_unwritten_topic(client, *request.destination)) {
    throw usage("Topic '" + *request.destination + "' has no records, but this range has " + covered +
                " To resend them, " + std::string(include_resent_advice));
  }
  return "Skipped " + covered + " To resend them, " + std::string(include_resent_advice) + '.';
}

std::optional<std::string> commit_resent_offsets(net::client& client, const resend_request& request,
                                                 const resend_state& state) {
  const auto partition = state.batch.partition;
  auto directory = resend_coordinators(client, request);
  const auto group = resend_group_of(request);
  const auto done = attempt([&] {
    if (!request.skips_resent) reject_foreign_lease(directory, request, state);
    auto resent = fetch_resent_offsets(directory, request, group, {partition})[partition];
    add_written_batch(resent.offsets, request, state);
    commit_resend_position(directory, request, group, partition, std::move(resent));
  });
  if (done) return std::nullopt;
  if (request.skips_resent) throw untracked_resend(group, done.error());
  return "Cannot commit the progress, so the next resend may repeat records: " + std::string(done.error().reason());
}

std::optional<std::string> commit_resent_record(net::client& node_client, const record_address& source) {
  resend_request request;
  request.search.topic = source.topic;
  request.selection.push_back({source.partition, source.at});
  request.skips_resent = false;
  request.is_in_node = true;
  resend_state state;
  state.batch = {source.partition, {source.at}};
  return commit_resent_offsets(node_client, request, state);
}

resend_history::resend_history(net::client& client, const resend_request& request)
    : request_(request), directory_(resend_coordinators(client, request)) {}

bool resend_history::is_in(const std::string& group, resend_position record) {
  const std::pair key{group, record.partition};
  if (!progress_.contains(key)) {
    auto found = attempt([&] { return fetch_resent_offsets(directory_, request_, group, {record.partition}); });
    if (!found) {
      const bool is_denied = found.error().code == protocol::error_code::group_authorization_failed;
      if (!is_denied || group == resend_group_of(request_)) throw untracked_resend(group, found.error());
      denied_groups_.insert(group);
    }
    progress_[key] = found ? (*found)[record.partition].offsets : resent_offsets();
  }
  return progress_.at(key).remainder_of({record.at, record.at + 1}).empty();
}

bool resend_history::is_in_own_group(resend_position record) { return is_in(resend_group_of(request_), record); }

bool resend_history::is_in_other_group(resend_position record, const std::string& original_topic) {
  return is_in(resend_group_to(request_, request_.destination ? std::nullopt : std::optional(original_topic)), record);
}

const std::optional<std::string>& resend_history::check_original_topic(const std::string& topic) {
  if (const auto checked = checked_topics_.find(topic); checked != checked_topics_.end()) return checked->second;
  const auto is_unwritten = attempt([&] { return is_unwritten_topic(directory_.client(), topic); });
  if (!is_unwritten) {
    if (is_unwritten.error().status == failure_kind::unreachable) throw failure(is_unwritten.error());
    return checked_topics_[topic] = is_unwritten.error().text;
  }
  if (*is_unwritten) {
    return checked_topics_[topic] = "Topic '" + topic +
                                    "' has no records, but an earlier resend wrote this record to it. " +
                                    "To resend it, select only such records, and " + std::string(include_resent_advice);
  }
  return checked_topics_[topic];
}

resend_lease_store::resend_lease_store(net::client& client, const resend_request& request)
    : request_(request), directory_(resend_coordinators(client, request)) {}

std::optional<resend_lease> resend_lease_store::fetch() {
  const auto group = resend_lease_group(request_);
  auto found = attempt([&] { return fetch_resent_offsets(directory_, request_, group, {resend_lease_partition}); });
  if (!found) throw untracked_resend(group, found.error());
  auto& stored = (*found)[resend_lease_partition];
  progress_ = std::move(stored.offsets);
  return stored.lease;
}

void resend_lease_store::commit(const resend_lease& lease) {
  const auto group = resend_lease_group(request_);
  const auto done = attempt([&] {
    commit_resend_position(directory_, request_, group, resend_lease_partition, {progress_, lease});
  });
  if (!done) throw untracked_resend(group, done.error());
}

void resend_lease_store::acquire(const resend_lease& lease) {
  commit(lease);
  const auto until = net::client::clock::now() + std::chrono::milliseconds(resend_lease_wait_ms);
  while (net::client::clock::now() < until && !directory_.client().has_expired()) directory_.pause();
}

void resend_lease_store::complete_step(producer_id holder, std::int64_t expires_ms) {
  if (const auto lease = fetch(); lease && lease->holder == holder) commit({holder, expires_ms, lease->step_end});
}

void resend_lease_store::cancel_step(producer_id holder, resend_position step_start) {
  if (const auto lease = fetch(); lease && lease->holder == holder) commit({holder, 0, step_start});
}

void resend_lease_store::release(producer_id holder) {
  if (const auto lease = fetch(); lease && lease->holder == holder && lease->expires_ms != 0)
    commit({holder, 0, lease->step_end, lease->is_writing});
}

}  // namespace jackdaw::admin
