#include "offset_sync.hpp"

#include <fmt/format.h>

#include <tuple>

#include "context/calls.hpp"
#include "jackdaw/link/sync_plan.hpp"
#include "jackdaw/protocol/messages/offset_for_leader_epoch.hpp"
#include "link_progress.hpp"

namespace jackdaw::broker {
namespace {

// Bounds the time for which one request occupies the controller's shard.
constexpr std::size_t mirrored_offsets_per_request = 2000;
// Bounds the entries that accumulate over failed rounds.
constexpr std::size_t kept_omissions_max = 10'000;
constexpr auto epoch_ends_timeout = std::chrono::seconds(3);

offset mirror_end_of(const link::mirror_progress& progress, const source_commit& commit) {
  const auto topic = progress.find(commit.topic);
  const auto index = static_cast<std::size_t>(commit.partition.value());
  return topic != progress.end() && index < topic->second.size() ? topic->second[index].high_watermark : no_offset;
}

// Where the mirrors end each committed leader epoch; -1 if that is unknown.
using committed_epoch_ends = std::map<std::tuple<uuid, partition_id, leader_epoch>, offset>;

task<> find_committed_epoch_ends_at(shard_context& shard, metadata::image_ptr image, broker_id leader,
                                    std::vector<committed_epoch_ends::iterator> led) {
  protocol::offset_for_leader_epoch_request request;
  request.replica_id = broker_id{-1};
  for (const auto& entry : led) {
    const auto& [topic, partition, epoch] = entry->first;
    const std::string_view name = image->find_topic(topic)->name();
    if (request.topics.empty() || request.topics.back().topic != name) request.topics.emplace_back().topic = name;
    request.topics.back().partitions.push_back({partition, leader_epoch(), epoch, {}});
  }
  const auto response = co_await call(shard, to_broker(leader), request, shard.now.steady + epoch_ends_timeout);
  if (!response) co_return;
  std::size_t next = 0;
  for (const auto& row : response->body.topics) {
    for (const auto& p : row.partitions) {
      if (next == led.size()) co_return;
      led[next++]->second = p.error_code == protocol::error_code::none ? p.end_offset : no_offset;
    }
  }
}

task<committed_epoch_ends> find_committed_epoch_ends(shard_context& shard, const source_groups* read,
                                                     const link::mirror_progress* progress) {
  const auto image = shard.image;
  committed_epoch_ends ends;
  for (const auto& [name, group] : read->groups) {
    for (const auto& c : group.commits) {
      if (c.epoch >= leader_epoch{0} && mirror_end_of(*progress, c) != no_offset)
        ends.try_emplace({c.topic, c.partition, c.epoch}, no_offset);
    }
  }
  std::map<broker_id, std::vector<committed_epoch_ends::iterator>> by_broker;
  for (auto entry = ends.begin(); entry != ends.end(); ++entry) {
    const auto& topic = std::get<0>(entry->first);
    const auto index = static_cast<std::size_t>(std::get<1>(entry->first).value());
    if (image->find_topic(topic) != nullptr) by_broker[progress->at(topic)[index].leader].push_back(entry);
  }
  std::vector<task<>> parts;
  for (auto& [leader, led] : by_broker)
    parts.push_back(find_committed_epoch_ends_at(shard, image, leader, std::move(led)));
  co_await when_all(std::move(parts));
  co_return ends;
}

// A mirror raises epochs that decrease. A consumer takes an epoch that ends before its offset for a log truncation.
leader_epoch valid_epoch_of(const source_commit& commit, const committed_epoch_ends& ends) {
  const auto end = ends.find({commit.topic, commit.partition, commit.epoch});
  return end != ends.end() && end->second >= commit.committed ? commit.epoch : leader_epoch{};
}

// A dry run includes the topics that have no mirror yet, with a zero ID.
void add_planned_mirrors(const link_session& session, const link::source_metadata& source, group_query& query) {
  const auto selection =
      link::select_topics(*session.shard.image, session.link.id, session.source.settings().topics, source);
  for (const auto& name : selection.added) query.topics.emplace(name, uuid());
}

std::string early_start_reason(std::string_view topic) {
  return fmt::format(
      "the group became active in this cluster before its last offsets for {} were copied, so it may have processed "
      "records in both clusters. Check its output for duplicates.",
      topic);
}

}  // namespace

task<synced_offsets> offset_sync::run(const link_session* session, const link::source_metadata* source,
                                      const link_command* promotion) {
  const bool requires_stable = promotion != nullptr && !promotion->skips(link::promotion_check::stale_offsets);
  group_query query{{}, known_groups_, requires_stable};
  bool has_forks = false;
  for (const auto& [name, local] : link::topics_of_link(*session->shard.image, session->link.id)) {
    has_forks = has_forks || (local.mirror->is_read_only() && !local.mirror->failback_forks().empty());
    const auto* theirs = source->find(name);
    const bool is_same = theirs != nullptr && theirs->may_be(local.mirror->source_topic_id);
    const bool is_selected = promotion == nullptr || promotion->selects(name);
    if (local.mirror->state == metadata::mirror_state::mirroring && is_same && is_selected)
      query.topics.emplace(name, local.topic->id());
  }
  if (session->is_dry_run) add_planned_mirrors(*session, *source, query);
  synced_offsets out;
  if (has_forks && !has_rewound_ && !session->is_dry_run) {
    protocol::mirror_offsets_request rewind;
    rewind.rewind_to_forks = true;
    co_await send(session, std::move(rewind), &out);
    has_rewound_ = out.error.empty();
  }
  source_groups read;
  if (!query.topics.empty()) read = co_await read_source_groups(&session->source, source, &query);
  if (!read.error.empty()) out.error = read.error;
  for (const auto& [name, group] : read.groups) {
    if (!group.commits.empty()) known_groups_.insert(name);
    if (!group.commits.empty() && group.has_members) out.active_at_source.push_back(name);
    // A denied group is still looked up, because the source may no longer list it.
    if (group.commits.empty() && group.is_read && !group.is_denied && promotion == nullptr) known_groups_.erase(name);
    if (requires_stable && group.is_read && !group.is_denied && !group.is_fetched_by_partition)
      out.unchecked.push_back(name);
  }
  offset_sums sent;
  if (!known_groups_.empty() && !read.groups.empty()) co_await store(session, &read, &sent, &out);
  if (!session->is_dry_run) find_early_starts(query, promotion != nullptr, std::move(sent), out);
  std::erase_if(out.conflicts, [](const auto& c) { return c.local == c.source; });
  update_omissions(*session, read, out, promotion);
  co_return out;
}

// A local commit replaces the copied offset, so only this history shows where a group that has caught up began.
void offset_sync::find_early_starts(const group_query& query, bool is_promotion, offset_sums sent,
                                    synced_offsets& synced) {
  offset_sums frozen;
  for (const auto& c : synced.conflicts) {
    const auto topic = query.topics.find(c.topic);
    if (topic == query.topics.end()) continue;
    const auto current = sent.extract(std::pair(c.group, topic->second));
    const auto before = current ? copied_.find(current.key()) : copied_.end();
    if (before == copied_.end()) continue;
    if (current.mapped() > before->second) synced.started_early.emplace(c.group, c.topic);
    frozen.insert(*before);
  }
  // A promotion reads only its own topics, and a failed round only some groups.
  if (synced.error.empty() && !is_promotion) copied_.clear();
  for (const auto& [key, sum] : sent) {
    if (synced.error.empty()) {
      copied_[key] = sum;
    } else {
      copied_.erase(key);  // it is unknown whether they were stored
    }
  }
  copied_.merge(frozen);
}

void offset_sync::update_omissions(const link_session& session, const source_groups& read, const synced_offsets& synced,
                                   const link_command* promotion) {
  auto earlier = std::exchange(omitted_, {});
  const auto& link_name = session.link.name;
  for (const auto& name : read.excluded)
    omitted_[name] = {
        fmt::format("does not match --groups. To include it, run: jackdaw link alter {} --groups PATTERN", link_name)};
  for (const auto& name : read.share_groups)
    omitted_[name] = {
        "share group state is not copied. Let the group finish at the source, and set its start offsets here with: "
        "jackdaw group reset"};
  for (const auto& [name, group] : read.groups) {
    if (group.is_denied)
      omitted_[name] = {
          "the source denies access with GROUP_AUTHORIZATION_FAILED. Grant the link's user DESCRIBE on the group."};
  }
  for (const auto& [name, topic] : synced.started_early) omitted_[name] = {early_start_reason(topic), topic};
  // A group that is behind matters more than one that is ahead.
  for (const auto& c : synced.conflicts) {
    if (c.local < c.source || !omitted_.contains(c.group))
      omitted_[c.group] = {link::skip_reason(c, link_name), c.topic};
  }
  for (auto& [name, entry] : earlier) {
    const bool is_unselected = promotion != nullptr && !entry.topic.empty() && !promotion->selects(entry.topic);
    if ((!synced.error.empty() && omitted_.size() < kept_omissions_max) || is_unselected)
      omitted_.emplace(name, std::move(entry));
  }
  omissions_.clear();
  const auto add = [this](std::string_view name, std::string reason) {
    omissions_.push_back({link::omission_kind::group, link::sanitized(name), std::move(reason)});
  };
  if (!synced.error.empty()) add("", "some offsets may be missing or out of date: " + synced.error);
  if (read.unnamed > 0) add("", fmt::format("{} more groups do not match --groups, or are share groups", read.unnamed));
  for (const auto& [name, entry] : omitted_) add(name, entry.reason);
}

// The mirrors' ends are read after the offsets, so an offset is capped only if the mirror really lacks its records.
task<> offset_sync::store(const link_session* session, const source_groups* read, offset_sums* sent,
                          synced_offsets* out) {
  link_progress progress;
  if (!session->is_dry_run) progress = co_await progress_of_mirrors(session->shard, session->link.name);
  const auto epoch_ends = co_await find_committed_epoch_ends(session->shard, read, &progress.mirrors);
  protocol::mirror_offsets_request request;
  std::size_t count = 0;
  for (const auto& [name, group] : read->groups) {
    std::map<uuid, std::uint64_t> sums;
    for (const auto& c : group.commits) {
      const auto end = session->is_dry_run ? c.committed : mirror_end_of(progress.mirrors, c);
      if (end == no_offset) out->error = "a mirror partition has no leader that responds";
      const auto epoch = valid_epoch_of(c, epoch_ends);
      const auto capped = link::capped_offset({c.topic, c.partition.value(), c.committed, epoch, c.metadata, {}}, end);
      if (!capped) continue;
      sums[c.topic] += static_cast<std::uint64_t>(capped->committed_offset.value());
      if (request.groups.empty() || request.groups.back().group_id != name)
        request.groups.emplace_back().group_id = name;
      request.groups.back().offsets.push_back(*capped);
      if (++count % mirrored_offsets_per_request == 0)
        co_await send(session, std::exchange(request, protocol::mirror_offsets_request()), out);
    }
    for (const auto& [topic, sum] : sums) sent->emplace_hint(sent->end(), std::pair(name, topic), sum);
  }
  if (!request.groups.empty()) co_await send(session, std::move(request), out);
}

task<> offset_sync::send(const link_session* session, protocol::mirror_offsets_request request, synced_offsets* out) {
  request.name = session->link.name;
  request.validate_only = session->is_dry_run;
  request.link_id = session->is_dry_run ? uuid() : session->link.id;
  if (!session->is_dry_run) request.coordinator_id = session->shard.node_id();
  const auto response = co_await call(session->shard, to_this_node(), request);
  const auto code = response ? response->body.error_code : protocol::error_code::not_controller;
  if (code != protocol::error_code::none) {
    out->error = fmt::format("{} group offsets failed with {}", session->is_dry_run ? "comparing" : "storing",
                             protocol::name_of(code));
    co_return;
  }
  for (const auto group : response->body.skipped_groups) {
    if (out->active_here.empty() || out->active_here.back() != group) out->active_here.emplace_back(group);
  }
  for (const auto& c : response->body.conflicts) {
    const auto* topic = session->shard.image->find_topic(c.topic_id);
    if (topic == nullptr && !session->is_dry_run) continue;
    out->conflicts.push_back({std::string(c.group_id), topic != nullptr ? std::string(topic->name()) : std::string(),
                              partition_id{c.index}, link::offset_conflict_cause{c.cause}, c.local_offset,
                              c.offset_at_source});
  }
}

}  // namespace jackdaw::broker
