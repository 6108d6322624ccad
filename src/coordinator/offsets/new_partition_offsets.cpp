#include "jackdaw/coordinator/offsets/new_partition_offsets.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "jackdaw/coordinator/runtime/stored_kinds.hpp"
#include "jackdaw/coordinator/runtime/sweep.hpp"

namespace jackdaw::coordinator {
namespace {

// An upper bound, without the topic's name.
constexpr std::size_t initial_offset_bytes = 256;

const stored_offset* find_any_offset(const group_entry& group, const new_partitions& added) {
  const auto& offsets = group.offsets();
  for (auto at = offsets.lower_bound(offset_key{added.topic, partition_id{0}});
       at != offsets.end() && at.key().topic == added.topic; ++at) {
    if (at.value().topic_id.is_zero() || at.value().topic_id == added.topic_id) return &at.value();
  }
  return nullptr;
}

// Skips the topics from index `from` on that sort before the group's next offset. Returns the size if none is left.
std::size_t next_candidate(const group_entry& group, const std::vector<new_partitions>& sorted, std::size_t from) {
  const auto next = group.offsets().lower_bound(offset_key{sorted[from].topic, partition_id{0}});
  if (next == group.offsets().end()) return sorted.size();
  const auto found =
      std::ranges::lower_bound(sorted | std::views::drop(from), next.key().topic, {}, &new_partitions::topic);
  return static_cast<std::size_t>(found - sorted.begin());
}

// A share group that sets share.auto.offset.reset has chosen its start position.
bool needs_share_start(const group_runtime& groups, const std::string& name, const new_partitions& added) {
  const auto* group = stored_as<stored_share_group>(groups.newest().find(name));
  if (group == nullptr) return false;
  if (groups.around().image->configs(metadata::config_resource::group, name).contains("share.auto.offset.reset"))
    return false;
  const auto& partitions = group->partitions();
  for (auto at = partitions.lower_bound(share_partition_key{added.topic_id, partition_id{0}});
       at != partitions.end() && at.key().topic == added.topic_id; ++at) {
    if (at.value()->start.value() >= 0) return true;
  }
  return false;
}

// The offsets have the times of an existing one, so that new partitions do not keep an abandoned group alive.
void add_initial_offsets(const group_runtime& groups, const std::string& name, const new_partitions& added,
                         std::vector<metadata::record>& records) {
  const auto* group = groups.newest().find(name);
  const auto* existing = group != nullptr ? find_any_offset(*group, added) : nullptr;
  if (existing == nullptr) return;
  metadata::offsets_committed record;
  record.group = name;
  for (auto index = added.first.value(); index < added.end.value(); ++index) {
    const partition_id partition{index};
    // A concurrent request may have created the partition, and the group may have read it.
    if (group->offsets().find(offset_key_view{added.topic, partition}) != nullptr) continue;
    record.offsets.push_back({added.topic, added.topic_id, partition, offset{0}, leader_epoch{-1}, std::string(),
                              existing->committed_at, existing->expires_at});
  }
  if (!record.offsets.empty()) records.emplace_back(std::move(record));
}

}  // namespace

new_partition_offsets::new_partition_offsets(std::vector<new_partitions> topics) : topics_(std::move(topics)) {
  std::ranges::sort(topics_, {}, &new_partitions::topic);
}

bool new_partition_offsets::find_next_group(const group_runtime& groups) {
  const auto& all = groups.newest().groups();
  auto at = all.lower_bound(last_group_.value_or(std::string()));
  if (at != all.end() && at.key() == last_group_) ++at;
  if (at == all.end()) return false;
  last_group_ = at.key();
  const bool is_share_group = stored_as<stored_share_group>(at.value().get()) != nullptr;
  for (std::size_t i = 0; i < topics_.size(); ++i) {
    if (!is_share_group) i = next_candidate(*at.value(), topics_, i);
    if (i == topics_.size()) break;
    const auto& added = topics_[i];
    if (find_any_offset(*at.value(), added) == nullptr && !needs_share_start(groups, at.key(), added)) continue;
    remaining_.push_back({at.key(), i, added.first});
    const auto count = static_cast<std::size_t>(added.end.value() - added.first.value());
    bytes_ += count * (initial_offset_bytes + added.topic.size());
  }
  return fits_in_memory(groups);
}

bool new_partition_offsets::fits_in_memory(const group_runtime& groups) const noexcept {
  const auto use = groups.use();
  return bytes_ == 0 || use.used_bytes + bytes_ <= use.limit_bytes;
}

void new_partition_offsets::propose_next(group_coordinator& core, waiter w, coordinator_effects& out) {
  constexpr auto per_record = static_cast<std::int32_t>(metadata::offsets_per_record);
  std::vector<metadata::record> records;
  for (sweep_budget budget; !remaining_.empty() && !budget.is_spent();) {
    auto& range = remaining_.front();
    auto part = topics_[range.topic];
    part.first = range.next;
    part.end = std::min(part.end, partition_id{part.first.value() + per_record});
    if (needs_share_start(core.groups, range.group, part)) {
      core.share.start_at_zero(range.group, part.topic_id, part.first, part.end, records);
    } else {
      add_initial_offsets(core.groups, range.group, part, records);
    }
    budget.visit_group(range.group);
    for (auto i = part.first.value(); i < part.end.value(); ++i) budget.add_item(part.topic.size());
    range.next = part.end;
    if (range.next == topics_[range.topic].end) remaining_.pop_front();
  }
  core.groups.propose(std::move(records), w, rows_answer{}, out);
}

}  // namespace jackdaw::coordinator
