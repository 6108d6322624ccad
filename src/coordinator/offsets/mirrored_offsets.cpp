#include "jackdaw/coordinator/offsets/mirrored_offsets.hpp"

#include <algorithm>
#include <optional>
#include <utility>
#include <variant>

#include "failover_rewind.hpp"
#include "jackdaw/base/utf8.hpp"
#include "jackdaw/coordinator/offsets/offset_requests.hpp"
#include "jackdaw/coordinator/runtime/stored_kinds.hpp"
#include "jackdaw/coordinator/runtime/sweep.hpp"
#include "jackdaw/metadata/link_records.hpp"
#include "jackdaw/protocol/offset_conflict_cause.hpp"
#include "runtime/group_draft.hpp"
#include "share/share_rewind.hpp"

namespace jackdaw::coordinator {
namespace {

using metadata::committed_offset;
using metadata::mirror_topic;
using protocol::offset_conflict_cause;

constexpr std::size_t mirrored_groups_per_step = 256;
// An unchanged offset is written again after this fraction of its retention, and so keeps the rest after a failover.
constexpr std::int64_t refreshes_per_retention = 10;

protocol::error_code check_mirroring_link(const metadata::image& image, const protocol::mirror_offsets_request& r) {
  if (r.validate_only) return protocol::error_code::none;
  if (r.coordinator_id != broker_id{} && r.coordinator_id != metadata::link_coordinator(image))
    return protocol::error_code::not_coordinator;
  const auto* link = image.find_link(r.name);
  return link != nullptr && link->id == r.link_id ? protocol::error_code::none
                                                  : protocol::error_code::resource_not_found;
}

const stored_offset* find_local_offset(const group_entry* group, const committed_offset& o) {
  const auto* old = group != nullptr ? group->offsets().find(offset_key_view{o.topic, o.partition}) : nullptr;
  return old != nullptr && (old->topic_id.is_zero() || old->topic_id == o.topic_id) ? old : nullptr;
}

std::optional<offset_conflict_cause> conflict_of_offset(const group_entry* group, const committed_offset& o,
                                                        const mirror_topic& mirror) {
  if (group == nullptr) return std::nullopt;
  const auto pending = group->newest_pending(offset_key_view{o.topic, o.partition});
  if (pending && !mirror.predates_failback(*pending)) return offset_conflict_cause::pending_commit;
  const auto* old = find_local_offset(group, o);
  if (old == nullptr || old->is_mirrored || mirror.predates_failback(old->committed_at)) return std::nullopt;
  return offset_conflict_cause::local_commit;
}

bool is_stored_since(const group_entry& group, const committed_offset& o, timestamp_ms since) {
  const auto* old = group.offsets().find(offset_key_view{o.topic, o.partition});
  return old != nullptr && old->is_mirrored && old->topic_id == o.topic_id && old->offset == o.offset &&
         old->leader_epoch == o.leader_epoch && old->metadata == o.metadata && old->committed_at >= since;
}

// The source is not trusted. An offset is still useful without its metadata or epoch.
committed_offset sanitized_offset(const protocol::mirror_offsets_request::source_offset& source,
                                  const metadata::topic& topic, const coordinator_settings& settings) {
  committed_offset o;
  o.topic = topic.name();
  o.topic_id = topic.id();
  o.partition = partition_id{source.index};
  o.offset = source.committed_offset;
  // Clients would ignore all metadata with a lower leader epoch than the committed one.
  if (source.committed_leader_epoch <= topic.partition(o.partition).leader_epoch)
    o.leader_epoch = std::max(source.committed_leader_epoch, leader_epoch{});
  if (std::ssize(source.metadata) <= settings.offset_metadata_max_bytes && is_utf8(source.metadata))
    o.metadata = source.metadata;
  o.is_mirrored = true;
  return o;
}

// Lowers `o` to the stored offset, which must not expire meanwhile, and returns whether it did. The log start offset is
// the minimum: without a valid offset, a consumer would start at the log end by default.
bool hold_offset(committed_offset& o, const stored_offset* old, offset log_start) {
  const offset limit = std::max(old != nullptr ? old->offset : no_offset, log_start);
  if (o.offset <= limit) return false;
  const bool keeps_old = old != nullptr && old->offset == limit;
  o.offset = limit;
  o.leader_epoch = keeps_old ? old->leader_epoch : leader_epoch{};
  o.metadata = keeps_old ? std::string(old->metadata) : std::string();
  return true;
}

// The nodes' clocks differ, and an offset from before `since` would be mistaken for one from before the failback.
void stamp_mirrored(const metadata::image& image, const group_entry* group, metadata::offsets_committed& record,
                    timestamp_ms now) {
  stamp(group, record.offsets, false, now);
  for (auto& o : record.offsets) {
    const auto& mirror = *image.find_mirror(o.topic_id);
    o.committed_at = std::max({o.committed_at, mirror.since, mirror.failback_time()});
  }
}

void rewind_to_forks(const metadata::image& image, const uuid& link_id, const group_entry& group,
                     metadata::offsets_committed& record, timestamp_ms now) {
  for (const auto& [key, old] : group.offsets()) {
    const auto* topic = image.find_topic(key.topic);
    const auto* mirror = topic != nullptr ? image.find_mirror(topic->id()) : nullptr;
    const auto p = static_cast<std::size_t>(key.partition.value());
    if (mirror == nullptr || mirror->link_id != link_id || p >= mirror->failback_forks().size()) continue;
    const offset fork = mirror->failback_forks()[p].common_end();
    if (!mirror->predates_failback(old.committed_at) || old.offset <= fork) continue;
    // Without an epoch, because a replica that copies the whole log again may not have the fork's.
    record.offsets.push_back({key.topic, topic->id(), key.partition, fork, leader_epoch{}, old.metadata, now});
    record.offsets.back().is_mirrored = true;
  }
  stamp_mirrored(image, &group, record, now);
}

// Adds a record for each partition in which the group has state at or beyond the limit, and returns one of these
// partitions. In a recopy, a group with members is also returned, because a member may hold unacknowledged records.
std::optional<offset_mirroring::conflict> rewind_share_group(const metadata::image& image,
                                                             const protocol::mirror_offsets_request& request,
                                                             const std::string& name, const stored_share_group& group,
                                                             std::vector<metadata::record>& records) {
  std::optional<offset_mirroring::conflict> example;
  const bool waits_for_members = !group.members().empty() && !request.for_failover;
  for (const auto& limit : request.rewinds) {
    const partition_id partition{limit.index};
    const auto* old = group.find(share_partition_key{limit.topic_id, partition});
    if (old == nullptr) continue;
    const auto* current = image.find_partition(limit.topic_id, partition);
    const bool is_recopy = current != nullptr && metadata::is_read_only_mirror(image, limit.topic_id);
    const offset reached = end_of_share_state(*old);
    if (request.for_failover && (!is_recopy || reached <= limit.end_offset)) continue;
    auto next = *old;
    // The new leader epoch fences delayed acknowledgments of the old copy.
    if (is_recopy) next.leader_epoch = std::max(old->leader_epoch, current->leader_epoch);
    if (reached > limit.end_offset) rewind_share_state(next, limit.end_offset);
    const auto cause = static_cast<std::int8_t>(offset_conflict_cause::share_group);
    if (!example && (reached > limit.end_offset || (is_recopy && waits_for_members)))
      example = offset_mirroring::conflict{{}, limit.topic_id, limit.index, cause, reached, next.start, {}};
    if (request.validate_only || waits_for_members || next == *old) continue;
    next.what = metadata::share_partition_change::kind::begun_anew;
    records.push_back(changed_record(name, metadata::share_group_change{{group.head(), {}, {}}, {std::move(next)}}));
  }
  return example;
}

// A member's position can be beyond its committed offset, and the member may commit that position later.
bool may_be_reading(const group_kind* group, const std::string& topic, bool has_offset) {
  if (group == nullptr) return false;
  const auto use = std::visit([](const auto& g) { return use_of_offsets(g); }, *group);
  if (!use.has_members) return false;
  if (use.is_by_topic && use.topics && use.topics->contains(topic)) return true;
  return has_offset && (!use.is_by_topic || !use.is_settled || !use.topics);
}

std::optional<offset_conflict_cause> conflict_of_group(const group_runtime& runtime, std::string_view group) {
  if (stored_as<stored_share_group>(runtime.newest().find(group)) != nullptr) return offset_conflict_cause::share_group;
  const auto* live = runtime.find(group);
  if (live == nullptr || is_idle(*live)) return std::nullopt;
  return offset_conflict_cause::members;
}

offset_mirroring::conflict conflict_at(std::string_view group,
                                       const protocol::mirror_offsets_request::source_offset& source,
                                       offset_conflict_cause cause, offset local = no_offset) {
  return {group, source.topic_id, source.index, static_cast<std::int8_t>(cause), local, source.committed_offset, {}};
}

// Positive for the conflicts that block a promotion.
int conflict_severity(const offset_mirroring::conflict& c) {
  if (c.local_offset == c.offset_at_source) return -1;
  if (c.local_offset > c.offset_at_source) return 0;
  return offset_conflict_cause{c.cause} == offset_conflict_cause::local_commit ? 1 : 2;
}

// Proposes all but the last of the batches into which the offsets are divided, and returns the last one.
std::vector<metadata::record> propose_in_batches(group_runtime& runtime, std::vector<metadata::record> records,
                                                 coordinator_effects& out) {
  std::vector<metadata::record> batch;
  sweep_budget budget;
  for (auto& r : records) {
    if (const auto* share = std::get_if<metadata::group_changed>(&r)) {
      if (budget.is_spent()) {
        runtime.propose(std::exchange(batch, {}), out);
        budget = {};
      }
      budget.visit_group(share->change->group);
      batch.push_back(std::move(r));
      continue;
    }
    auto& whole = std::get<metadata::offsets_committed>(r);
    metadata::offsets_committed* part = nullptr;
    for (auto& o : whole.offsets) {
      if (budget.is_spent()) {
        runtime.propose(std::exchange(batch, {}), out);
        budget = {};
        part = nullptr;
      }
      if (part == nullptr) {
        part = &std::get<metadata::offsets_committed>(batch.emplace_back(metadata::offsets_committed{whole.group, {}}));
        budget.visit_group(whole.group);
      }
      budget.add_item(o.topic.size() + o.metadata.size());
      part->offsets.push_back(std::move(o));
    }
  }
  return batch;
}

}  // namespace

void offset_mirroring::step(group_runtime& runtime, waiter w, now_t now, coordinator_effects& out) {
  has_started_ = true;
  std::vector<metadata::record> records;
  if (const auto code = check_mirroring_link(*runtime.around().image, request_); code != protocol::error_code::none) {
    is_rewinding_ = false;
    next_group_ = request_.groups.size();
    return runtime.propose({}, w, rows_answer{code, {}}, out);
  }
  if (is_rewinding_) {
    rewind_some(runtime, now.wall, records);
  } else {
    const auto end = std::min(next_group_ + mirrored_groups_per_step, request_.groups.size());
    while (next_group_ < end) copy_group(runtime, request_.groups[next_group_++], now.wall, records);
  }
  // An offset that seems unchanged may still be in flight.
  if (records.empty()) return runtime.answer_when_stored(w, rows_answer{}, out);
  runtime.propose(propose_in_batches(runtime, std::move(records), out), w, rows_answer{}, out);
}

void offset_mirroring::rewind_some(const group_runtime& runtime, timestamp_ms now,
                                   std::vector<metadata::record>& records) {
  const auto& image = *runtime.around().image;
  const auto& groups = runtime.newest().groups();
  // The topics of a failback are still writable. Their consumer groups are rewound later, by the fork points.
  const bool is_recopy = std::ranges::any_of(
      request_.rewinds, [&image](const auto& limit) { return metadata::is_read_only_mirror(image, limit.topic_id); });
  auto at = groups.lower_bound(next_to_rewind_);
  for (std::size_t count = 0; count < mirrored_groups_per_step && at != groups.end(); ++count, ++at) {
    metadata::offsets_committed record{at.key(), {}};
    if (request_.rewinds.empty()) {
      rewind_to_forks(image, request_.link_id, *at.value(), record, now);
    } else if (const auto* share = stored_as<stored_share_group>(at.value().get())) {
      auto example = rewind_share_group(image, request_, record.group, *share, records);
      if (!example) continue;
      example->group_id = names_->emplace_back(record.group);
      if (share->members().empty() || request_.for_failover) {
        conflicts_.push_back(*example);
      } else {
        skipped_.push_back(example->group_id);
      }
    } else if (request_.for_failover) {
      if (auto example = rewind_to_log_ends(image, request_, *at.value(), record)) {
        example->group_id = names_->emplace_back(record.group);
        conflicts_.push_back(*example);
      }
    } else if (is_recopy) {
      rewind_for_recopy(runtime, *at.value(), record);
    }
    if (!record.offsets.empty()) records.emplace_back(std::move(record));
  }
  is_rewinding_ = at != groups.end();
  if (is_rewinding_) next_to_rewind_ = at.key();
}

// An offset keeps its time and origin, so the link replaces it only if it would have before.
void offset_mirroring::rewind_for_recopy(const group_runtime& runtime, const group_entry& group,
                                         metadata::offsets_committed& record) {
  const auto& image = *runtime.around().image;
  bool is_running = false;
  std::optional<conflict> example;
  for (const auto& limit : request_.rewinds) {
    if (!metadata::is_read_only_mirror(image, limit.topic_id)) continue;
    committed_offset o;
    o.topic = image.find_topic(limit.topic_id)->name();
    o.topic_id = limit.topic_id;
    o.partition = partition_id{limit.index};
    is_running = is_running || group.newest_pending(offset_key_view{o.topic, o.partition}).has_value();
    const auto* old = find_local_offset(&group, o);
    is_running = is_running || may_be_reading(runtime.find(record.group), o.topic, old != nullptr);
    if (old == nullptr || old->offset <= limit.end_offset) continue;
    is_running = is_running || conflict_of_group(runtime, record.group).has_value();
    const auto cause = static_cast<std::int8_t>(offset_conflict_cause::local_commit);
    if (!example) example = conflict{{}, limit.topic_id, limit.index, cause, old->offset, limit.end_offset, {}};
    o.offset = limit.end_offset;
    o.metadata = old->metadata;
    o.committed_at = old->committed_at;
    o.expires_at = old->expires_at;
    o.is_mirrored = old->is_mirrored;
    record.offsets.push_back(std::move(o));
  }
  if (is_running) {
    skipped_.push_back(names_->emplace_back(record.group));
  } else if (example) {
    example->group_id = names_->emplace_back(record.group);
    conflicts_.push_back(*example);
  }
  if (is_running || request_.validate_only) record.offsets.clear();
}

bool offset_mirroring::accepts_topic(const metadata::image& image, const uuid& topic) const {
  const auto* mirror = image.find_mirror(topic);
  return mirror != nullptr && mirror->state == metadata::mirror_state::mirroring &&
         (request_.validate_only || mirror->link_id == request_.link_id);
}

void offset_mirroring::add_conflict(const conflict& found) {
  if (conflicts_.empty() || conflicts_.back().group_id != found.group_id ||
      conflicts_.back().topic_id != found.topic_id)
    return conflicts_.push_back(found);
  if (conflict_severity(found) > conflict_severity(conflicts_.back())) conflicts_.back() = found;
}

void offset_mirroring::copy_group(group_runtime& runtime, const source_group& group, timestamp_ms now,
                                  std::vector<metadata::record>& records) {
  if (group.group_id.empty() || !is_utf8(group.group_id)) return;
  const auto group_cause = conflict_of_group(runtime, group.group_id);
  const auto& image = *runtime.around().image;
  const auto* entry = runtime.newest().find(group.group_id);
  const auto fresh_since = subtract_ms(now, runtime.settings().offsets_retention_ms / refreshes_per_retention);
  metadata::offsets_committed record{std::string(group.group_id), {}};
  bool is_skipped = group_cause.has_value();
  bool is_held = false;
  for (const auto& source : group.offsets) {
    if (source.committed_offset < offset{0}) continue;
    if (!accepts_topic(image, source.topic_id)) {
      // In a dry run, the mirror may not exist yet.
      if (group_cause && request_.validate_only) add_conflict(conflict_at(group.group_id, source, *group_cause));
      continue;
    }
    const auto& mirror = *image.find_mirror(source.topic_id);
    const auto& topic = *image.find_topic(source.topic_id);
    if (!topic.has(partition_id{source.index})) continue;
    auto o = sanitized_offset(source, topic, runtime.settings());
    if (const auto cause = group_cause ? group_cause : conflict_of_offset(entry, o, mirror)) {
      is_skipped = true;
      const auto* local = find_local_offset(entry, o);
      add_conflict(conflict_at(group.group_id, source, *cause, local != nullptr ? local->offset : no_offset));
      continue;
    }
    if (request_.is_held && hold_offset(o, find_local_offset(entry, o), source.log_start_offset)) is_held = true;
    if (o.offset >= offset{0} && (entry == nullptr || !is_stored_since(*entry, o, std::max(fresh_since, mirror.since))))
      record.offsets.push_back(std::move(o));
  }
  if (is_held) held_.push_back(group.group_id);
  if (is_skipped) skipped_.push_back(group.group_id);
  if (record.offsets.empty() || request_.validate_only) return;
  if (refuse_growth(runtime, record.group, record.offsets)) {
    is_out_of_memory_ = true;
    return;
  }
  stamp_mirrored(image, entry, record, now);
  records.emplace_back(std::move(record));
}

}  // namespace jackdaw::coordinator
