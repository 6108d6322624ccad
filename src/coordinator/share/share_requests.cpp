#include "jackdaw/coordinator/share/share_requests.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/coordinator/runtime/stored_kinds.hpp"
#include "jackdaw/metadata/link_records.hpp"
#include "runtime/group_draft.hpp"
#include "share_rewind.hpp"
#include "simple_assignor.hpp"

namespace jackdaw::coordinator {

using metadata::share_partition_change;
using protocol::error_code;

namespace {

metadata::record record_of(const std::string& group, metadata::share_group_head head,
                           std::vector<share_partition_change> partitions) {
  return changed_record(group, metadata::share_group_change{{head, {}, {}}, std::move(partitions)});
}

std::vector<metadata::record> records_of(const std::string& group, const stored_share_group* state,
                                         std::vector<share_partition_change> partitions) {
  std::vector<metadata::record> records;
  const auto head = state ? state->head() : metadata::share_group_head{};
  if (!partitions.empty()) records.push_back(record_of(group, head, std::move(partitions)));
  return records;
}

const metadata::share_group_head& head_in(const metadata::record& r) {
  return std::get<metadata::share_group_change>(std::get<metadata::group_changed>(r).change->what).group.head;
}

share_answer refused_member(error_code code, std::string why) { return {code, std::move(why)}; }

}  // namespace

const stored_share_group* share_requests::newest(std::string_view group) const noexcept {
  return stored_as<stored_share_group>(runtime_.newest().find(group));
}

// ---- members

void share_requests::heartbeat(const std::string& group, share_heartbeat request, waiter w, now_t now,
                               coordinator_effects& out) {
  const bool exists = runtime_.exists(group);
  const auto* state = newest(group);
  const bool is_ours = state != nullptr;
  const bool is_new = request.member_epoch == 0 && (!state || !state->find(request.member_id));
  std::optional<share_answer> refused;
  if (exists && !is_ours) {
    refused = refused_member(error_code::group_id_not_found, "Group " + group + " is not a share group.");
  } else if (!exists && request.member_epoch != 0) {
    refused = refused_member(error_code::group_id_not_found,
                             (request.member_epoch > 0 ? "Share group " : "Group ") + group + " not found.");
  } else if (is_new && runtime_.refuse_for_memory()) {
    refused =
        refused_member(error_code::coordinator_not_available, "The group coordinator's memory limit has been reached.");
  }
  if (refused) return void(out.answers.emplace_back(w, std::move(*refused)));
  // A group of another kind that had this name, without members, gives way with its history.
  auto* kind = &runtime_.open(group, now);
  if (!std::holds_alternative<share_group>(*kind)) kind = &runtime_.replace(group, share_group(group, now));
  group_effects effects;
  auto response = std::get<share_group>(*kind).heartbeat(request, runtime_.around(), now, effects);
  if (response.assignment) initialize_partitions(group, *response.assignment, effects);
  effects.when_stored.emplace_back(w, std::move(response));
  runtime_.settle(group, effects, out);
}

// As in Kafka, a group has a partition from its first assignment on, without a start: administrators see it and can
// delete it before any record is read. Partitions that a limit leaves out here are added by begin_to_lead().
void share_requests::initialize_partitions(const std::string& group,
                                           const std::vector<metadata::topic_partitions>& assigned,
                                           group_effects& effects) const {
  constexpr std::size_t partitions_per_record_max = 10'000;
  if (runtime_.use().is_spent()) return;
  const auto* state = newest(group);
  std::vector<share_partition_change> added;
  for (const auto& t : assigned) {
    for (const auto partition : t.partitions) {
      if (added.size() == partitions_per_record_max) break;
      if (state && state->find(share_partition_key{t.topic, partition})) continue;
      added.push_back(
          {t.topic, partition, share_partition_change::kind::begun_anew, next_state_epoch(nullptr), leader_epoch{0}});
    }
  }
  if (added.empty()) return;
  JD_ASSERT(state || !effects.records.empty(), group);
  // Every record of a group has its head, which the heartbeat may have changed.
  const auto head = effects.records.empty() ? state->head() : head_in(effects.records.back());
  effects.records.push_back(record_of(group, head, std::move(added)));
}

void share_requests::start_at_zero(const std::string& group, const uuid& topic, partition_id first, partition_id end,
                                   std::vector<metadata::record>& records) const {
  const auto* state = newest(group);
  JD_ASSERT(state != nullptr, group);
  std::vector<share_partition_change> added;
  for (auto index = first.value(); index < end.value(); ++index) {
    const partition_id partition{index};
    if (state->find(share_partition_key{topic, partition}) != nullptr) continue;
    added.push_back(
        {topic, partition, share_partition_change::kind::begun_anew, next_state_epoch(nullptr), leader_epoch{0}});
    added.back().start = offset{0};
  }
  for (auto& r : records_of(group, state, std::move(added))) records.push_back(std::move(r));
}

// ---- leaders

namespace {

// Returns the mirror if a failback has truncated the partition. Leader epochs below its `fork_epoch` precede the
// truncation.
const metadata::mirror_topic* failback_of(const metadata::image& image, const share_partition_change& state) {
  const auto* mirror = image.find_mirror(state.topic);
  const bool has_fork = mirror != nullptr && mirror->state != metadata::mirror_state::recopying &&
                        static_cast<std::size_t>(state.partition.value()) < mirror->forks.size();
  return has_fork ? mirror : nullptr;
}

// A failback rewinds the share groups before it truncates, but a member can pass the fork point between the two steps.
void rewind_to_fork_point(const metadata::image& image, share_partition_change& state, leader_epoch new_leader) {
  const auto* mirror = failback_of(image, state);
  if (mirror == nullptr || state.leader_epoch >= mirror->fork_epoch || new_leader < mirror->fork_epoch) return;
  const offset fork = mirror->forks[static_cast<std::size_t>(state.partition.value())].common_end();
  if (end_of_share_state(state) > fork) rewind_share_state(state, fork);
}

}  // namespace

// A state epoch that no other beginning has, of this group or of one that had its name before: positions of images only
// rise, and a partition's leader knows only committed ones.
std::int32_t share_requests::next_state_epoch(const share_partition_change* before) const noexcept {
  const auto now = static_cast<std::int32_t>(runtime_.around().image->position().index.value() & INT32_MAX);
  return before ? std::max(now, before->state_epoch + 1) : now;
}

void share_requests::begin_to_lead(const std::string& group, const std::vector<share_partition_change>& partitions,
                                   waiter w, coordinator_effects& out) {
  const auto* state = newest(group);
  share_progress_answer response;
  if (!state) {
    response.error = error_code::group_id_not_found;
    return void(out.answers.emplace_back(w, std::move(response)));
  }
  std::vector<share_partition_change> changed;
  for (const auto& p : partitions) {
    const auto* known = state->find(share_partition_key{p.topic, p.partition});
    auto& row = response.rows.emplace_back();
    const auto* topic = runtime_.around().image->find_topic(p.topic);
    if (topic == nullptr || !topic->has(p.partition)) {
      row.error = error_code::unknown_topic_or_partition;
    } else if (known && known->leader_epoch > p.leader_epoch) {
      row.error = error_code::fenced_leader_epoch;
    } else {
      row.state = known ? *known : p;
      row.state.what = share_partition_change::kind::begun_anew;
      if (!known) row.state.state_epoch = next_state_epoch(nullptr);
      if (known) rewind_to_fork_point(*runtime_.around().image, row.state, p.leader_epoch);
      const bool is_news = !known || known->leader_epoch != p.leader_epoch;
      row.state.leader_epoch = p.leader_epoch;
      if (is_news) changed.push_back(row.state);
    }
  }
  auto records = records_of(group, state, std::move(changed));
  if (records.empty()) return runtime_.answer_when_stored(w, std::move(response), out);
  runtime_.propose(std::move(records), w, std::move(response), out);
}

void share_requests::write(const std::string& group, std::vector<share_partition_change> partitions, waiter w,
                           coordinator_effects& out) {
  const auto* state = newest(group);
  rows_answer response;
  if (!state) {
    response.error = error_code::group_id_not_found;
    return void(out.answers.emplace_back(w, std::move(response)));
  }
  std::vector<share_partition_change> changed;
  for (auto& p : partitions) {
    JD_ASSERT(p.what == share_partition_change::kind::written, group, p.partition.value());
    const auto* known = state->find(share_partition_key{p.topic, p.partition});
    auto code = error_code::none;
    if (!known) {
      code = error_code::unknown_topic_or_partition;
    } else if (known->state_epoch != p.state_epoch) {
      code = error_code::fenced_state_epoch;
    } else if (known->leader_epoch > p.leader_epoch) {
      code = error_code::fenced_leader_epoch;
    }
    response.rows.push_back(code);
    if (code == error_code::none) changed.push_back(std::move(p));
  }
  runtime_.propose(records_of(group, state, std::move(changed)), w, std::move(response), out);
}

// ---- administrators

std::optional<error_code> share_requests::why_not_administer(const std::string& group) const {
  if (group.empty()) return error_code::invalid_group_id;
  const auto* state = newest(group);
  if (!state) return runtime_.exists(group) ? std::optional(error_code::group_id_not_found) : std::nullopt;
  return state->members().empty() ? std::nullopt : std::optional(error_code::non_empty_group);
}

void share_requests::alter_offsets(const std::string& group, const std::vector<share_offset>& offsets, waiter w,
                                   now_t now, coordinator_effects& out) {
  rows_answer response;
  if (const auto why = why_not_administer(group)) {
    response.error = *why;
    return void(out.answers.emplace_back(w, std::move(response)));
  }
  if (const auto* kind = std::as_const(runtime_).find(group); kind && !std::holds_alternative<share_group>(*kind))
    runtime_.replace(group, share_group(group, now));
  const auto* state = newest(group);
  auto head = state ? state->head() : metadata::share_group_head{0, 0, now.wall};
  ++head.group_epoch;
  std::vector<share_partition_change> changed;
  for (const auto& o : offsets) {
    const auto* known = state ? state->find(share_partition_key{o.topic, o.partition}) : nullptr;
    share_partition_change p;
    p.topic = o.topic;
    p.partition = o.partition;
    p.what = share_partition_change::kind::begun_anew;
    p.state_epoch = next_state_epoch(known);
    p.leader_epoch = known ? known->leader_epoch : leader_epoch{0};
    // An offset that is set after a failback refers to the new log, so the next leader must not rewind it.
    if (const auto* mirror = failback_of(*runtime_.around().image, p))
      p.leader_epoch = std::max(p.leader_epoch, mirror->fork_epoch);
    p.start = o.start;
    changed.push_back(std::move(p));
    response.rows.push_back(error_code::none);
  }
  std::vector<metadata::record> records;
  if (!changed.empty()) records.push_back(record_of(group, head, std::move(changed)));
  runtime_.propose(std::move(records), w, std::move(response), out);
}

void share_requests::remove_offsets(const std::string& group, const std::vector<uuid>& topics, waiter w,
                                    coordinator_effects& out) {
  rows_answer response;
  const auto* state = newest(group);
  if (const auto why = why_not_administer(group); why || !state) {
    response.error = why.value_or(error_code::group_id_not_found);
    return void(out.answers.emplace_back(w, std::move(response)));
  }
  std::vector<share_partition_change> changed;
  for (const auto& topic : topics) {
    const auto before = changed.size();
    for (auto at = state->partitions().lower_bound(share_partition_key{topic, partition_id{0}});
         at != state->partitions().end() && at.key().topic == topic; ++at) {
      auto& p = changed.emplace_back(*at.value());
      p.what = share_partition_change::kind::gone;
      p.batches.clear();
    }
    response.rows.push_back(changed.size() == before ? error_code::unknown_topic_or_partition : error_code::none);
  }
  runtime_.propose(records_of(group, state, std::move(changed)), w, std::move(response), out);
}

share_description share_requests::describe(const std::string& group) const {
  share_description d;
  const auto* entry = runtime_.committed().find(group);
  const auto* state = stored_as<stored_share_group>(entry);
  if (!state) {
    d.error = group.empty() ? error_code::invalid_group_id : error_code::group_id_not_found;
    if (!group.empty()) d.message = "Group " + group + (entry ? " is not a share group." : " not found.");
    return d;
  }
  d.state = state->members().empty() ? "Empty" : "Stable";
  d.group_epoch = state->head().group_epoch;
  d.assignment_epoch = state->head().assignment_epoch;
  auto assigned = assign_shares(*runtime_.around().image, *state);
  for (const auto& [id, m] : state->members())
    d.members.push_back({*m, state->head().group_epoch, std::move(assigned[id])});
  return d;
}

// ---- topics that are gone

sweep_progress share_requests::forget_topics(const metadata::image& image, const sweep_position& from, waiter w,
                                             coordinator_effects& out) {
  std::vector<metadata::record> records;
  const auto visit = [&](const group_entry& entry, sweep_position& position, sweep_budget& budget) {
    const auto* state = stored_as<stored_share_group>(&entry);
    if (!state) return true;
    const auto& partitions = state->partitions();
    std::vector<share_partition_change> gone;
    auto at = partitions.lower_bound(share_partition_key{position.share_topic, position.share_partition});
    for (; at != partitions.end() && !budget.is_spent(); ++at) {
      budget.visit_item();
      if (image.find_topic(at.key().topic) != nullptr) continue;
      auto& g = gone.emplace_back(*at.value());
      g.what = share_partition_change::kind::gone;
      g.batches.clear();
      budget.add_item(sizeof(uuid));
    }
    for (auto& r : records_of(position.name, state, std::move(gone))) records.push_back(std::move(r));
    if (at == partitions.end()) return true;
    position.share_topic = at.key().topic;
    position.share_partition = at.key().partition;
    return false;
  };
  auto next = sweep_step(runtime_.newest().groups(), from, visit);
  runtime_.propose(std::move(records), w, rows_answer{}, out);
  return next;
}

}  // namespace jackdaw::coordinator
