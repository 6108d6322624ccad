#include "offset_sync.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "context/calls.hpp"
#include "jackdaw/link/sync_plan.hpp"
#include "link_progress.hpp"
#include "mirror_epochs.hpp"
#include "source_offsets.hpp"

namespace jackdaw::broker {
namespace {

// Bounds the time for which one request occupies the controller's shard.
constexpr std::size_t mirrored_offsets_per_request = 2000;
// Bounds the entries that accumulate over failed rounds.
constexpr std::size_t kept_omissions_max = 10'000;
// For how long `link sync` waits for the mirrors to pass the barrier.
constexpr duration barrier_wait_max = std::chrono::seconds(5);
constexpr duration barrier_poll_interval = std::chrono::milliseconds(50);
// Offsets that are held for longer are an omission, and then an error, which the alert for stale links covers.
constexpr duration held_offsets_omitted_after = std::chrono::seconds(10);
constexpr duration held_offsets_fail_after = std::chrono::minutes(20);  // above transaction.max.timeout.ms

offset mirror_end_of(const link::mirror_progress& progress, const source_commit& commit) {
  const auto topic = progress.find(commit.topic);
  const auto index = static_cast<std::size_t>(commit.partition.value());
  return topic != progress.end() && index < topic->second.size() ? topic->second[index].high_watermark : no_offset;
}

task<local_epoch_ends> find_committed_epoch_ends(shard_context& shard, const source_groups* read,
                                                 const link::mirror_progress* progress) {
  local_epoch_ends ends;
  for (const auto& [name, group] : read->groups) {
    for (const auto& c : group.commits) {
      if (c.epoch >= leader_epoch{0} && mirror_end_of(*progress, c) != no_offset)
        ends.try_emplace({c.topic, c.partition, c.epoch});
    }
  }
  co_await find_local_epoch_ends(shard, &ends);
  co_return ends;
}

// A mirror raises epochs that decrease. A consumer takes an epoch that ends before its offset for a log truncation.
leader_epoch valid_epoch_of(const source_commit& commit, const local_epoch_ends& ends) {
  const auto end = ends.find({commit.topic, commit.partition, commit.epoch});
  return end != ends.end() && end->second.end >= commit.committed ? commit.epoch : leader_epoch{};
}

// A dry run includes the topics that have no mirror yet, with a zero ID.
void add_planned_mirrors(const link_session& session, const link::source_metadata& source, group_query& query) {
  const auto selection =
      link::select_topics(*session.shard.image, session.link.id, session.source.settings().topics, source);
  for (const auto& name : selection.added) query.topics.emplace(name, uuid());
}

// Output can be in any topic that is, or is about to become, a mirror. A promotion makes the offsets of its topics
// final, so it waits only for these.
task<result<link::offset_barrier>> read_barrier(const link_session* session, const link::source_metadata* known,
                                                const topic_sync* topics, const link_command* command) {
  const bool is_final = command != nullptr && command->what == link::action::promote && !command->validate_only;
  // Again, because a topic or a partition may have been created since the round began.
  result<link::source_metadata> current = link::source_metadata();
  if (!is_final) current = co_await session->source.fetch_metadata(nullptr);
  if (!current) co_return current.error();
  const auto& source = is_final ? *known : *current;
  const auto image = session->shard.image;
  link::offset_barrier barrier;
  source_partition_list partitions;
  for (const auto& [name, local] : link::topics_of_link(*image, session->link.id)) {
    if (!local.mirror->is_read_only() || (is_final && !command->selects(name))) continue;
    const auto* theirs = source.find(name);
    const bool is_mirroring = local.mirror->state == metadata::mirror_state::mirroring;
    if (theirs != nullptr && theirs->is_usable() && (!is_mirroring || theirs->may_be(local.mirror->source_topic_id))) {
      add_partitions(partitions, std::string(name), *theirs);
    } else if (is_mirroring) {
      barrier[std::string(name)].emplace_back();
    }
  }
  const auto selection = link::select_topics(*image, session->link.id, session->source.settings().topics, source);
  for (const auto& name : selection.added) {
    if (!is_final && !topics->skipped().contains(name)) add_partitions(partitions, name, *source.find(name));
  }
  const auto found = co_await list_source_offsets(&session->source, &partitions, offset_kinds::start_and_log_end);
  for (std::size_t i = 0; i < partitions.size(); ++i) barrier[partitions[i].topic].push_back(found[i]);
  co_return barrier;
}

offset source_start_of(const metadata::image& image, const link::offset_barrier& barrier, const source_commit& commit) {
  const auto* topic = image.find_topic(commit.topic);
  const auto found = topic != nullptr ? barrier.find(topic->name()) : barrier.end();
  const auto index = static_cast<std::size_t>(commit.partition.value());
  return found != barrier.end() && index < found->second.size() ? found->second[index].start : no_offset;
}

// Adds the mirrors whose offsets are copied to `query`. Returns whether any mirror has fork points.
bool select_offset_topics(const link_session& session, const link::source_metadata& source,
                          const link_command* promotion, group_query& query) {
  bool has_forks = false;
  for (const auto& [name, local] : link::topics_of_link(*session.shard.image, session.link.id)) {
    has_forks = has_forks || (local.mirror->is_read_only() && !local.mirror->failback_forks().empty());
    const auto* theirs = source.find(name);
    const bool is_same = theirs != nullptr && theirs->may_be(local.mirror->source_topic_id);
    const bool is_selected = promotion == nullptr || promotion->selects(name);
    if (local.mirror->state == metadata::mirror_state::mirroring && is_same && is_selected)
      query.topics.emplace(name, local.topic->id());
  }
  if (session.is_dry_run) add_planned_mirrors(session, source, query);
  return has_forks;
}

std::string early_start_reason(std::string_view topic) {
  return fmt::format(
      "the group became active in this cluster before its last offsets for {} were copied, so it may have processed "
      "records in both clusters. Check its output for duplicates.",
      topic);
}

}  // namespace

task<synced_offsets> offset_sync::run(const link_session* session, const link::source_metadata* source,
                                      const topic_sync* topics, const link_command* command) {
  const auto* promotion = command != nullptr && command->what == link::action::promote ? command : nullptr;
  const bool requires_stable = promotion != nullptr && !promotion->skips(link::promotion_check::stale_offsets);
  sync_scope scope{*session, command, promotion, {{}, known_groups_, requires_stable}};
  const bool has_forks = select_offset_topics(*session, *source, promotion, scope.query);
  if (promotion != nullptr) pending_.reset();  // it must not replace the final offsets
  synced_offsets out;
  if (has_forks && !has_rewound_ && !session->is_dry_run) {
    protocol::mirror_offsets_request rewind;
    rewind.rewind_to_forks = true;
    co_await send(session, std::move(rewind), &out);
    has_rewound_ = out.error.empty();
  }
  offset_snapshot latest;
  auto& read = latest.read;
  if (!scope.query.topics.empty()) read = co_await read_source_groups(&session->source, source, &scope.query);
  if (!read.error.empty()) out.error = read.error;
  for (const auto& [name, group] : read.groups) {
    if (!group.commits.empty()) known_groups_.insert(name);
    if (!group.commits.empty() && group.has_members) out.active_at_source.push_back(name);
    // A denied group is still looked up, because the source may no longer list it.
    if (group.commits.empty() && group.is_read && !group.is_denied && promotion == nullptr) known_groups_.erase(name);
    if (requires_stable && group.is_read && !group.is_denied && !group.is_fetched_by_partition)
      out.unchecked.push_back(name);
  }
  if (!known_groups_.empty() && !read.groups.empty()) {
    result<link::offset_barrier> barrier = link::offset_barrier();
    if (!session->is_dry_run) barrier = co_await read_barrier(session, source, topics, command);
    if (barrier) {
      latest.barrier = std::move(*barrier);
      latest.at = session->shard.now.steady;
      co_await apply_when_copied(&scope, &latest, &out);
    } else {
      out.error = barrier.error().detail;
    }
  }
  std::erase_if(out.conflicts, [](const auto& c) { return c.local == c.source; });
  update_omissions(*session, read, out, promotion);
  keep_pending(scope, std::move(latest), out);
  co_return out;
}

// The mirrors' ends are read after the offsets, so an offset is capped only if the mirror really lacks its records.
task<> offset_sync::apply_when_copied(const sync_scope* scope, const offset_snapshot* latest, synced_offsets* out) {
  auto& shard = scope->session.shard;
  const bool waits = scope->command != nullptr && scope->promotion == nullptr;
  link_progress progress;
  if (!scope->session.is_dry_run) progress = co_await progress_of_mirrors(shard, scope->session.link.name);
  const auto uncopied_of = [&](const offset_snapshot& snapshot) {
    return link::find_uncopied_output(*shard.image, snapshot.barrier, progress.mirrors);
  };
  auto uncopied = uncopied_of(*latest);
  if (uncopied && pending_) link::update_barrier(pending_->barrier, latest->barrier);
  if (uncopied && pending_ && !uncopied_of(*pending_)) {
    const auto copied = std::exchange(pending_, std::nullopt);
    synced_offsets earlier;
    co_await apply(scope, &*copied, &progress.mirrors, false, &earlier);
    if (!earlier.error.empty()) out->error = earlier.error;
  }
  const auto before = *out;
  co_await apply(scope, latest, &progress.mirrors, uncopied.has_value(), out);
  if (!uncopied || out->held.empty()) co_return pending_.reset();
  while (waits && uncopied && !uncopied->needs_repair && shard.now.steady < latest->at + barrier_wait_max) {
    co_await pause(shard, barrier_poll_interval);
    progress = co_await progress_of_mirrors(shard, scope->session.link.name);
    uncopied = uncopied_of(*latest);
  }
  if (!uncopied) {
    pending_.reset();
    *out = before;
    co_return co_await apply(scope, latest, &progress.mirrors, false, out);
  }
  const bool is_overdue = pending_ && latest->at - pending_->at >= held_offsets_omitted_after;
  const bool must_be_current = scope->command != nullptr && !scope->command->validate_only;
  if (!is_overdue && !must_be_current && !uncopied->needs_repair) co_return;
  // Under load, the latest barrier can name any partition. The pending one names the partition that is stuck.
  if (pending_) uncopied = uncopied_of(*pending_).value_or(*uncopied);
  out->held_reason = fmt::format(
      "newer offsets are not applied until the mirrors have the records that were written before them, so that a "
      "failover skips no input ({}). For the mirrors' state, run: jackdaw link describe {}",
      uncopied->reason, scope->session.link.name);
}

void offset_sync::keep_pending(const sync_scope& scope, offset_snapshot latest, synced_offsets& synced) {
  if (synced.held.empty()) return;
  const bool is_overdue = pending_ && latest.at - pending_->at >= held_offsets_fail_after;
  const bool is_final = scope.promotion != nullptr && !scope.promotion->validate_only;
  if (synced.error.empty() && (is_overdue || is_final))
    synced.error = fmt::format("groups {}: {}", some_names(synced.held), synced.held_reason);
  if (!pending_ && scope.promotion == nullptr) pending_ = std::move(latest);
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
  if (!synced.held.empty()) return;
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
  for (const auto& name : synced.held) {
    if (!synced.held_reason.empty()) omitted_[name] = {synced.held_reason};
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

task<> offset_sync::apply(const sync_scope* scope, const offset_snapshot* snapshot,
                          const link::mirror_progress* progress, bool is_held, synced_offsets* out) {
  const auto* session = &scope->session;
  const auto epoch_ends = co_await find_committed_epoch_ends(session->shard, &snapshot->read, progress);
  protocol::mirror_offsets_request request;
  request.is_held = is_held;
  const auto empty = request;
  offset_sums sent;
  std::size_t count = 0;
  for (const auto& [name, group] : snapshot->read.groups) {
    std::map<uuid, std::uint64_t> sums;
    for (const auto& c : group.commits) {
      const auto end = session->is_dry_run ? c.committed : mirror_end_of(*progress, c);
      if (end == no_offset) out->error = "a mirror partition has no leader that responds";
      const auto epoch = valid_epoch_of(c, epoch_ends);
      const auto start = is_held ? source_start_of(*session->shard.image, snapshot->barrier, c) : no_offset;
      const auto capped =
          link::capped_offset({c.topic, c.partition.value(), c.committed, epoch, c.metadata, start, {}}, end);
      if (!capped) continue;
      sums[c.topic] += static_cast<std::uint64_t>(capped->committed_offset.value());
      if (request.groups.empty() || request.groups.back().group_id != name)
        request.groups.emplace_back().group_id = name;
      request.groups.back().offsets.push_back(*capped);
      if (++count % mirrored_offsets_per_request == 0) co_await send(session, std::exchange(request, empty), out);
    }
    for (const auto& [topic, sum] : sums) sent.emplace_hint(sent.end(), std::pair(name, topic), sum);
  }
  if (!request.groups.empty()) co_await send(session, std::move(request), out);
  if (!session->is_dry_run) find_early_starts(scope->query, scope->promotion != nullptr, std::move(sent), *out);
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
  for (const auto group : response->body.held_groups) {
    if (out->held.empty() || out->held.back() != group) out->held.emplace_back(group);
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
