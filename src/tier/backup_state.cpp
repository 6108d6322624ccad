#include "jackdaw/tier/backup_state.hpp"

#include <algorithm>
#include <utility>

namespace jackdaw::tier {
namespace {

constexpr std::size_t pending_backup_deletions_max = 8;
// Replacing a chain because of its segment count uploads at most this much for each segment that it saves.
constexpr std::uint64_t small_backup_segment_bytes = 1U << 20U;

// Two logs with the same leader epoch at an offset are identical up to it. An incomplete copy also depends on the
// records up to `cleaned_to`, which an unclean election may have lost.
bool is_prefix_of_log(const backup_listing& listing, const backed_up_log& local, const log::leader_epochs& epochs) {
  const auto& head = listing.head;
  // A kept chain is deleted only once a newer one replaces it.
  if (!listing.kept.empty() && *listing.kept.rbegin() > head.chain) return false;
  if (head.chain.empty() || head.from > local.start || head.to <= local.start) return false;
  if (std::max(head.to, head.cleaned_to) > local.end || epochs.epoch_at(head.to - 1) != head.last_epoch) return false;
  return head.cleaned_to <= head.to || epochs.epoch_at(head.cleaned_to - 1) == listing.cleaned_epoch;
}

bool has_lost_records(const backup_listing::tip& tip, const backed_up_log& local, const log::leader_epochs& epochs) {
  if (tip.end > local.end || (!local.can_expire && tip.log_start < local.start)) return true;
  if (tip.end > local.start) return epochs.epoch_at(tip.end - 1).value_or(leader_epoch{-1}) != tip.last_epoch;
  return epochs.epoch_at(local.start).value_or(tip.last_epoch) < tip.last_epoch;
}

// The chain would keep records whose tombstone or transaction marker the rest of the log no longer has.
bool chain_misses_removals(const backup_extent& tip, const protocol::removal_mark& mark) {
  return mark.end > tip.to && tip.source != mark;
}

}  // namespace

std::vector<backup_listing::tip> chains_with_lost_records(const backup_listing& listing, const backed_up_log& local,
                                                          const log::leader_epochs& epochs) {
  auto tips = listing.tips;
  std::erase_if(tips, [&](const auto& tip) { return !has_lost_records(tip, local, epochs); });
  return tips;
}

bool backup_deletion::selects(const backup_object& object, leader_epoch own_epoch) const noexcept {
  if (object.is_keep_mark) return object.chain < chain;
  if (object.name.upload_epoch > own_epoch) return false;
  return object.name.end <= start || object.chain < chain ||
         std::ranges::find(abandoned, object.chain) != abandoned.end();
}

void backup_state::load(backup_listing listing, const backed_up_log& local, const log::leader_epochs& epochs) {
  is_loaded_ = true;
  if (is_prefix_of_log(listing, local, epochs)) stored_ = planned_ = reported_ = listing.head;
  has_unchecked_marks_ = listing.has_range_marks;
  segments_ = std::move(listing.segments);
  oldest_chain_ = std::move(listing.oldest_chain);
  newest_chain_ = std::move(listing.newest_chain);
}

bool backup_state::verify(const backup_listing& listing) {
  newest_chain_ = std::max(newest_chain_, listing.newest_chain);
  has_unchecked_marks_ = listing.has_range_marks;
  const auto& head = listing.head;
  const offset from = std::max(stored_.from, permitted_.start);
  if (from >= stored_.to || (head.chain == stored_.chain && head.from <= from && head.to >= stored_.to)) return true;
  stored_ = planned_ = reported_ = {};
  return false;
}

// An older chain must be deleted first, so that failing checkpoints can't make the backup grow by whole copies.
bool backup_state::is_wasteful(const backed_up_log& local) const {
  if (planned_.chain != stored_.chain || oldest_chain_ < stored_.chain) return false;
  std::uint64_t size_bytes = 0;
  std::uint64_t count = 0;
  for (const auto& segment : segments_) {
    if (segment.end <= local.start) continue;
    size_bytes += segment.size_bytes;
    ++count;
  }
  return size_bytes > 2 * local.size_bytes + backup_slack_bytes ||
         count > backup_small_segments_max + local.segment_count + local.size_bytes / small_backup_segment_bytes;
}

backup_extent backup_state::plan(const backed_up_log& local, std::uint64_t random) {
  const bool has_gap = planned_.to < local.start;
  const bool is_restart = !planned_.chain.empty() && !has_gap && chain_misses_removals(planned_, local.removals);
  if (planned_.chain.empty() || is_restart || (!has_gap && is_wasteful(local))) {
    newest_chain_ = next_chain_name(epoch_, newest_chain_, random);
    if (oldest_chain_.empty()) oldest_chain_ = newest_chain_;
    planned_ = {newest_chain_, local.start, local.start, offset{0}, leader_epoch{}, local.removals, is_restart};
  } else if (has_gap) {
    planned_ = {planned_.chain, local.start, local.start, offset{0}, planned_.last_epoch, local.removals};
  }
  return planned_;
}

void backup_state::planned(offset end, leader_epoch last_epoch) noexcept {
  planned_.to = end;
  planned_.last_epoch = last_epoch;
}

offset backup_state::cleaned_before(const backup_extent& plan) const noexcept {
  return plan.chain == stored_.chain && plan.to == stored_.to ? stored_.cleaned_to : offset{0};
}

bool backup_state::restores_last_sample(const backup_extent& extent) const noexcept {
  return last_sample_ && extent.can_restore(last_sample_->start, last_sample_->end);
}

void backup_state::uploaded(backup_extent plan, const segment_index& index) {
  if (plan.chain != stored_.chain) {
    segments_.clear();
    partial_.emplace(plan.chain, last_sample_ ? last_sample_->end : offset{0});
  }
  segments_.push_back({index.range.end, static_cast<std::uint64_t>(index.range.size_bytes)});
  stored_ = std::move(plan);
  stored_.to = index.range.end;
  stored_.cleaned_to = index.cleaned_to;
  stored_.last_epoch = index.range.last_epoch;
  const auto goal = partial_.find(stored_.chain);
  if (goal != partial_.end() && stored_.to >= std::max(goal->second, stored_.cleaned_to)) partial_.erase(goal);
  if (restores_last_sample(stored_) || !restores_last_sample(reported_)) reported_ = stored_;
}

void backup_state::sample(log_sample& sample, checkpoint_id id, checkpoint_id restorable) {
  while (!pending_.empty() && pending_.front().first <= restorable) {
    permitted_ = std::move(pending_.front().second);
    pending_.erase(pending_.begin());
  }
  sample.is_backup = sample.has_objective = true;
  const bool is_reported = !partial_.contains(reported_.chain);
  sample.stored_to = is_reported ? reported_.to : offset{0};
  sample.stored_from = std::min(std::max(reported_.from, permitted_.start), sample.stored_to);
  sample.cleaned_to = reported_.cleaned_to;

  // Only this report and later ones can complete a checkpoint from `id` on, and none of them is about an older chain.
  const auto latest = pending_.empty() ? permitted_ : pending_.back().second;
  const bool is_whole_copy =
      is_reported && (restores_last_sample(reported_) || reported_.can_restore(sample.start, sample.end));
  backup_deletion next{sample.start, is_whole_copy ? std::max(latest.chain, reported_.chain) : latest.chain};
  if (next != latest) {
    if (pending_.size() == pending_backup_deletions_max) pending_.pop_back();
    pending_.emplace_back(id, std::move(next));
  }
  last_sample_ = sampled_range{sample.start, sample.end};
  reported_ = stored_;

  // This waits for a sample because a stale leader gets none, and its successor may have continued such a chain.
  for (auto at = partial_.begin(); at != partial_.end() && at->first < stored_.chain; at = partial_.erase(at))
    abandoned_.push_back(at->first);
}

std::optional<backup_deletion> backup_state::due_deletion() const {
  const bool has_expired = !segments_.empty() && segments_.front().end <= permitted_.start;
  const bool has_older = !oldest_chain_.empty() && oldest_chain_ < permitted_.chain;
  if (!has_expired && !has_older && !has_unchecked_marks_ && abandoned_.empty()) return std::nullopt;
  auto deletion = permitted_;
  deletion.abandoned = abandoned_;
  return deletion;
}

void backup_state::deleted(const backup_deletion& deletion) {
  has_unchecked_marks_ = false;
  std::erase_if(segments_, [&](const auto& segment) { return segment.end <= deletion.start; });
  oldest_chain_ = std::max(oldest_chain_, deletion.chain);
  for (const auto& chain : deletion.abandoned) std::erase(abandoned_, chain);
}

}  // namespace jackdaw::tier
