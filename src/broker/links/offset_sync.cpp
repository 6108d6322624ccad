#include "offset_sync.hpp"

#include <fmt/format.h>

#include "link_progress.hpp"

namespace jackdaw::broker {
namespace {

// Bounds the time for which one request occupies the controller's shard.
constexpr std::size_t mirrored_offsets_per_request = 2000;

offset mirror_end_of(const link::mirror_progress& progress, const source_commit& commit) {
  const auto topic = progress.find(commit.topic);
  const auto index = static_cast<std::size_t>(commit.partition.value());
  return topic != progress.end() && index < topic->second.size() ? topic->second[index].high_watermark : no_offset;
}

}  // namespace

task<synced_offsets> offset_sync::run(const link_session* session, const link::source_metadata* source,
                                      const link_command* promotion) {
  group_query query{{}, known_groups_, promotion != nullptr};
  bool has_forks = false;
  for (const auto& [name, local] : link::topics_of_link(*session->shard.image, session->link.id)) {
    has_forks = has_forks || (local.mirror->is_read_only() && !local.mirror->forks.empty());
    const auto* theirs = source->find(name);
    const bool is_same = theirs != nullptr && theirs->may_be(local.mirror->source_topic_id);
    const bool is_selected = promotion == nullptr || promotion->selects(name);
    if (local.mirror->state == metadata::mirror_state::mirroring && is_same && is_selected)
      query.topics.emplace(name, local.topic->id());
  }
  synced_offsets out;
  if (has_forks && !has_rewound_) {
    protocol::mirror_offsets_request rewind;
    rewind.rewind_to_forks = true;
    co_await send(session, std::move(rewind), &out);
    has_rewound_ = out.error.empty();
  }
  if (query.topics.empty()) co_return out;
  const auto read = co_await read_source_groups(&session->source, source, &query);
  if (!read.error.empty()) out.error = read.error;
  for (const auto& [name, group] : read.groups) {
    if (!group.commits.empty()) known_groups_.insert(name);
    if (!group.commits.empty() && group.has_members) out.active_at_source.push_back(name);
    if (group.commits.empty() && group.is_read && promotion == nullptr) known_groups_.erase(name);
  }
  if (!known_groups_.empty()) co_await store(session, &read, &out);
  co_return out;
}

// The mirrors' ends are read after the offsets, so an offset is capped only if the mirror really lacks its records.
task<> offset_sync::store(const link_session* session, const source_groups* read, synced_offsets* out) {
  const auto progress = co_await progress_of_cluster(session->shard, session->link.name);
  protocol::mirror_offsets_request request;
  std::size_t count = 0;
  for (const auto& [name, group] : read->groups) {
    for (const auto& c : group.commits) {
      const auto end = mirror_end_of(progress.mirrors, c);
      if (end == no_offset) out->error = "a mirror partition has no leader that responds";
      const auto capped =
          link::capped_offset({c.topic, c.partition.value(), c.committed, c.epoch, c.metadata, {}}, end);
      if (!capped) continue;
      if (request.groups.empty() || request.groups.back().group_id != name)
        request.groups.emplace_back().group_id = name;
      request.groups.back().offsets.push_back(*capped);
      if (++count % mirrored_offsets_per_request == 0)
        co_await send(session, std::exchange(request, protocol::mirror_offsets_request()), out);
    }
  }
  if (!request.groups.empty()) co_await send(session, std::move(request), out);
}

task<> offset_sync::send(const link_session* session, protocol::mirror_offsets_request request, synced_offsets* out) {
  request.name = session->link.name;
  request.link_id = session->link.id;
  request.coordinator_id = session->shard.node_id();
  const auto response = co_await call(session->shard, to_this_node(), request);
  const auto code = response ? response->body.error_code : protocol::error_code::not_controller;
  if (code != protocol::error_code::none) {
    out->error = fmt::format("storing group offsets failed with {}", protocol::name_of(code));
    co_return;
  }
  for (const auto group : response->body.skipped_groups) {
    if (out->active_here.empty() || out->active_here.back() != group) out->active_here.emplace_back(group);
  }
}

}  // namespace jackdaw::broker
