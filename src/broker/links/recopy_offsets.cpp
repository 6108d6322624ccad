#include "recopy_offsets.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <functional>

#include "context/calls.hpp"
#include "entry/own_requests.hpp"
#include "entry/shard_calls.hpp"
#include "jackdaw/link/batch_fetch.hpp"
#include "jackdaw/link/common_prefix.hpp"
#include "jackdaw/link/legacy_messages.hpp"
#include "link_progress.hpp"
#include "source_offsets.hpp"

namespace jackdaw::broker {
namespace {

using link::topic_outcome;
using batch_bytes = std::vector<std::byte>;  // empty: the log does not have the offset

constexpr std::int16_t batch_fetch_version = 12;  // the last with topic names
constexpr std::size_t searches_in_flight = 16;
constexpr int batch_fetch_attempts = 3;

protocol::fetch_request batch_request(const source_partition_ref& partition, leader_epoch current, offset at) {
  const std::array positions{link::batch_position{partition.topic, uuid(), partition.index, current, at}};
  return link::batch_fetch_request(positions, std::identity(), 1, 1);
}

result<batch_bytes> batch_in(const protocol::fetch_response& response) {
  using protocol::error_code;
  if (response.responses.empty() || response.responses[0].partitions.empty())
    return fail(errc::busy, "Fetch was throttled or rejected");
  const auto& row = response.responses[0].partitions[0];
  if (row.error_code == error_code::offset_out_of_range || row.error_code == error_code::corrupt_message)
    return batch_bytes();
  if (row.error_code != error_code::none)
    return fail(errc::closed, fmt::format("Fetch failed with {}", protocol::name_of(row.error_code)));
  const auto records = row.records ? row.records->bytes() : bytes_view();
  return batch_bytes(records.begin(), records.end());
}

task<result<batch_bytes>> read_source_batch(const link_session* session, const source_partition_ref* partition,
                                            offset at) {
  const auto request = batch_request(*partition, partition->at.epoch, at);
  auto response =
      co_await call(to_source(session->source, partition->at.leader), with_version(batch_fetch_version, request));
  if (!response) co_return response.error();
  co_return co_await on_worker(session->shard, work_class::read, [&] {
    const auto converted = link::convert_legacy_messages(response->body);
    return batch_in(response->body);
  });
}

// A response from this broker has its records in a file slice, which call() does not support.
result<batch_bytes> batch_in_own_reply(const reply& own) {
  if (own.what != reply::action::send) return fail(errc::closed, own.reason);
  if (own.slices.empty()) {
    const auto decoded = protocol::decode_response<protocol::fetch_response>(
        own.bytes.view().subspan(sizeof(std::int32_t)), batch_fetch_version);
    if (!decoded) return decoded.error();
    return batch_in(decoded->body);
  }
  const auto& slice = own.slices.front().slice;
  batch_bytes bytes(slice.size);
  const auto size = slice.file->read_at(bytes, slice.position);
  if (!size || *size != bytes.size()) return fail(errc::io, "failed to read the mirror's batch");
  return bytes;
}

task<reply> fetch_here(shard_state& shard, const protocol::fetch_request* request) {
  const asker self;
  co_return co_await wait_for<reply>([&](resumer<reply> done) {
    ask_for_all(shard, self, batch_fetch_version, protocol::message_ref::of(*request), std::move(done));
  });
}

task<result<batch_bytes>> read_mirror_batch(shard_context& shard, broker_id leader,
                                            const source_partition_ref* partition, offset at) {
  const auto request = batch_request(*partition, leader_epoch(), at);
  if (leader != shard.node_id()) {
    const auto response = co_await call(shard, to_broker(leader), with_version(batch_fetch_version, request));
    if (!response) co_return response.error();
    co_return batch_in(response->body);
  }
  const auto own = co_await on_shard(shard, shard.id(), [&](shard_state& here) { return fetch_here(here, &request); });
  co_return co_await on_worker(shard, work_class::read, [&] { return batch_in_own_reply(own); });
}

task<result<link::tail_match>> compare_batches_at(const link_session* session, const source_partition_ref* partition,
                                                  broker_id leader, offset at) {
  const auto ours = co_await read_mirror_batch(session->shard, leader, partition, at);
  if (!ours) co_return ours.error();
  // A quota or tiered storage can withhold a batch at first.
  auto theirs = co_await read_source_batch(session, partition, at);
  for (int i = 1; i < batch_fetch_attempts && (!theirs || theirs->empty()); ++i)
    theirs = co_await read_source_batch(session, partition, at);
  if (!theirs) co_return theirs.error();
  const auto match =
      co_await on_worker(session->shard, work_class::read, [&] { return link::compare_tails(*ours, *theirs); });
  co_return match ? *match : link::tail_match::unknown;
}

struct searched_partition {
  topic_result* topic = nullptr;
  uuid topic_id;
  link::partition_progress local;
  bool is_suspect = false;
};

task<> search_partition(const link_session* session, const source_partition_ref* partition, link::source_offsets source,
                        const searched_partition* mirror, offset_rewinds* out) {
  const auto hold = [&](std::string_view why) {
    mirror->topic->verdict = {topic_outcome::waiting, fmt::format("cannot compare partition {} with the source: {}",
                                                                  partition->index.value(), why)};
  };
  if (mirror->local.high_watermark == no_offset) co_return hold("the mirror has no leader that responds");
  if (source.start < offset{0} || source.end < source.start) co_return hold("the source did not return its offsets");
  link::common_prefix_search search(source, mirror->local.high_watermark, mirror->is_suspect);
  for (auto at = search.next(); at; at = search.next()) {
    const auto match = co_await compare_batches_at(session, partition, mirror->local.leader, *at);
    if (!match) co_return hold(match.error().detail);
    search.observe(*match);
  }
  if (const auto end = search.diverges_at())
    (*out)[partition->topic].rewinds.push_back({mirror->topic_id, partition->index.value(), *end, {}});
}

link::topic_verdict rewind_verdict(const protocol::mirror_offsets_response& response, link::topic_verdict before) {
  if (!response.skipped_groups.empty()) {
    const std::vector<std::string> running(response.skipped_groups.begin(), response.skipped_groups.end());
    return {topic_outcome::rejected,
            "these groups may have read records that the source lacks, and must be rewound. Stop their members and "
            "transactions in this cluster: " +
                some_names(running)};
  }
  std::vector<std::string> rewound;
  for (const auto& c : response.conflicts) {
    rewound.push_back(fmt::format("{} (partition {}: {} to {})", c.group_id, c.index, c.local_offset.value(),
                                  c.offset_at_source.value()));
  }
  if (!rewound.empty())
    before.message = "the source lacks records and reuses their offsets. Groups to rewind: " + some_names(rewound);
  return before;
}

task<link::topic_verdict> send_rewinds(const link_session* session, protocol::mirror_offsets_request request,
                                       bool validate_only, link::topic_verdict before) {
  using protocol::error_code;
  request.name = session->link.name;
  request.link_id = validate_only ? uuid() : session->link.id;
  request.coordinator_id = session->shard.node_id();
  request.validate_only = validate_only;
  const auto response = co_await call(session->shard, to_this_node(), request);
  const auto code = response ? response->body.error_code : error_code::not_controller;
  if (code == error_code::none) co_return rewind_verdict(response->body, std::move(before));
  co_return link::topic_verdict{topic_outcome::waiting,
                                fmt::format("rewinding group offsets failed with {}", protocol::name_of(code))};
}

protocol::mirror_offsets_request failover_limits(const metadata::image& image, const link::mirror_progress& progress,
                                                 link_result& failover) {
  protocol::mirror_offsets_request request;
  request.for_failover = true;
  std::vector<std::string> unknown;
  for (const auto& selected : failover.topics) {
    const auto* topic = image.find_topic(selected.name);
    const auto* mirror = topic != nullptr ? image.find_mirror(topic->id()) : nullptr;
    if (mirror == nullptr || selected.verdict.outcome != topic_outcome::ready) continue;
    const auto known = progress.find(topic->id());
    for (std::int32_t p = 0; p < topic->partition_count(); ++p) {
      offset end = no_offset;
      if (mirror->state == metadata::mirror_state::recopying) {
        end = offset{0};  // a replica that still has the old copy quarantines it after the failover too
      } else if (known != progress.end() && p < std::ssize(known->second)) {
        end = known->second[static_cast<std::size_t>(p)].log_end;
      }
      if (end == no_offset) {
        unknown.push_back(fmt::format("{}-{}", selected.name, p));
      } else {
        request.rewinds.push_back({topic->id(), p, end, {}});
      }
    }
  }
  std::ranges::sort(request.rewinds, {}, [](const auto& limit) { return std::pair(limit.topic_id, limit.index); });
  if (!unknown.empty()) {
    failover.warnings.push_back(
        "The log end offsets of these partitions are unknown. If a recopy had not caught up, reset their groups' "
        "offsets before producers write here: " +
        some_names(unknown));
  }
  return request;
}

}  // namespace

task<offset_rewinds> find_offset_rewinds(const link_session* session, const metadata::image* image,
                                         const link::source_metadata* source, link_result* recopy) {
  const auto progress = co_await progress_of_mirrors(session->shard, session->link.name);
  source_partition_list partitions;
  std::vector<searched_partition> mirrors;
  for (auto& topic : recopy->topics) {
    const auto* local = image->find_topic(topic.name);
    if (local == nullptr || topic.verdict.outcome != topic_outcome::ready) continue;
    const auto state = image->find_mirror(local->id())->state;
    if (state == metadata::mirror_state::recopying) continue;  // the controller keeps its divergences
    const auto known = progress.mirrors.find(local->id());
    const auto& theirs = source->find(topic.name)->partitions;
    for (std::int32_t p = 0; p < local->partition_count(); ++p) {
      const auto i = static_cast<std::size_t>(p);
      const bool is_known = known != progress.mirrors.end() && i < known->second.size();
      partitions.push_back({topic.name, partition_id{p}, theirs.at(i)});
      mirrors.push_back({&topic, local->id(), is_known ? known->second[i] : link::partition_progress(),
                         state == metadata::mirror_state::source_truncated});
    }
  }
  const auto ranges = co_await list_source_offsets(&session->source, &partitions, offset_kinds::start_and_end);
  offset_rewinds out;
  std::vector<task<>> searches;
  for (std::size_t i = 0; i < partitions.size(); ++i) {
    searches.push_back(search_partition(session, &partitions[i], ranges[i], &mirrors[i], &out));
    if (searches.size() == searches_in_flight) co_await when_all(std::exchange(searches, std::vector<task<>>()));
  }
  co_await when_all(std::move(searches));
  co_return out;
}

task<> plan_group_rewinds(const link_session* session, const offset_rewinds* rewinds, link_result* recopy) {
  for (auto& topic : recopy->topics) {
    const auto found = rewinds->find(topic.name);
    if (found == rewinds->end() || topic.verdict.outcome != topic_outcome::ready) continue;
    topic.verdict = co_await send_rewinds(session, found->second, true, topic.verdict);
  }
}

task<std::optional<std::string>> rewind_to_divergences(const link_session* session, uuid topic,
                                                       const metadata::mirror_topic* mirror) {
  if (mirror->divergences.empty()) co_return std::nullopt;
  protocol::mirror_offsets_request request;
  for (const auto& d : mirror->divergences) request.rewinds.push_back({topic, d.partition.value(), d.end, {}});
  const link::topic_verdict unchanged{topic_outcome::ready, ""};
  const auto verdict = co_await send_rewinds(session, std::move(request), false, unchanged);
  if (verdict.outcome == topic_outcome::ready) co_return std::nullopt;
  co_return "the recopy waits: " + verdict.message;
}

task<> rewind_share_groups(const link_session* session, protocol::mirror_offsets_request forks, bool validate_only,
                           link_result* failback) {
  if (forks.rewinds.empty()) co_return;
  const link::topic_verdict unchanged{topic_outcome::ready, ""};
  const auto verdict = co_await send_rewinds(session, std::move(forks), validate_only, unchanged);
  if (verdict.outcome != topic_outcome::ready) {
    failback->hold_ready_topics(verdict);
  } else if (validate_only && !verdict.message.empty()) {
    failback->warnings.push_back("Share groups: " + verdict.message);
  }
}

task<> rewind_before_failover(shard_context& shard, link_identity link, const link::mirror_progress* progress,
                              bool validate_only, link_result* failover) {
  using protocol::error_code;
  auto request = failover_limits(*shard.image, *progress, *failover);
  if (request.rewinds.empty()) co_return;
  request.name = link.name;
  request.link_id = validate_only ? uuid() : link.id;
  request.validate_only = validate_only;
  const auto response = co_await call(shard, to_this_node(), request);
  const auto code = response ? response->body.error_code : error_code::not_controller;
  if (code != error_code::none) {
    *failover = link_failure(error_code::coordinator_not_available,
                             fmt::format("Rewinding group offsets failed with {}", protocol::name_of(code)));
    co_return;
  }
  std::vector<std::string> groups;
  for (const auto& c : response->body.conflicts) groups.emplace_back(c.group_id);
  if (groups.empty()) co_return;
  failover->warnings.push_back(
      "The failover rewinds these groups to the log end offset. Restart their running consumers before producers "
      "write here: " +
      some_names(groups));
}

}  // namespace jackdaw::broker
