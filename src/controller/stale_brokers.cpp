#include "jackdaw/controller/stale_brokers.hpp"

#include <algorithm>
#include <chrono>

#include "cluster_rules.hpp"
#include "jackdaw/metadata/partition_visits.hpp"

namespace jackdaw::controller {
namespace {

constexpr int lagging_timeouts_max = 5;

// A broker shows no progress while it syncs and loads a snapshot.
duration snapshot_load_time(std::uint64_t bytes) {
  constexpr std::uint64_t bytes_per_second = 10 << 20;
  return std::chrono::seconds(static_cast<std::int64_t>(bytes / bytes_per_second));
}

bool has_irreplaceable_leadership(const metadata::image& image, const cluster_rules& rules, broker_id id) {
  bool found = false;
  metadata::visit_allocated_partitions(
      image, [&](const metadata::topic&, partition_id, const metadata::partition_state& state) {
        const auto can_take_over = [&](broker_id other) { return other != id && rules.can_serve(state, other); };
        found = found || (state.leader == id && std::none_of(state.isr.begin(), state.isr.end(), can_take_over));
      });
  return found;
}

}  // namespace

void metadata_lag::sample(duration elapsed, raft_index committed,
                          const std::map<broker_id, metadata_progress>& brokers) {
  now_ += elapsed;
  std::erase_if(brokers_, [&](const auto& known) { return !brokers.contains(known.first); });
  for (const auto& [id, progress] : brokers) update(brokers_[id], progress, elapsed);
  if (committed > commits_.back().index) commits_.push_back({now_, committed});
  while (commits_.size() > 1 && now_ - commits_[1].at > timeout_) commits_.pop_front();
}

void metadata_lag::update(broker_state& state, const metadata_progress& progress, duration elapsed) const {
  if (!progress.has_responded) {
    state.last.has_responded = false;
    return;
  }
  const bool has_advanced =
      progress.applied > state.last.applied || progress.snapshot_bytes > state.last.snapshot_bytes;
  const bool is_behind = progress.applied < commits_.back().index;
  state.last = progress;
  state.stalled_for = is_behind && !has_advanced ? state.stalled_for + elapsed : duration{};
  state.lagging_for = lag_of(progress.applied) > timeout_ ? state.lagging_for + elapsed : duration{};
  if (is_recent(progress.applied)) {
    state.is_stale = false;
  } else if (state.stalled_for >= timeout_ + snapshot_load_time(progress.snapshot_bytes) ||
             state.lagging_for >= lagging_timeouts_max * timeout_) {
    state.is_stale = true;
  }
}

// A lower bound on the age of the oldest committed entry that is not applied.
duration metadata_lag::lag_of(raft_index applied) const {
  const auto missing = std::ranges::upper_bound(commits_, applied, {}, &commit_sample::index);
  return missing == commits_.end() ? duration{} : now_ - missing->at;
}

// The age of entries before the first sample is unknown. Otherwise, each new controller would unfence a stale broker.
bool metadata_lag::is_recent(raft_index applied) const {
  return applied >= commits_.front().index && lag_of(applied) <= timeout_ / 2;
}

bool metadata_lag::is_stale(broker_id id) const {
  const auto found = brokers_.find(id);
  return found != brokers_.end() && found->second.is_stale && found->second.last.has_responded;
}

bool metadata_lag::is_caught_up(broker_id id, raft_index applied) const {
  const auto found = brokers_.find(id);
  return is_recent(applied) && (found == brokers_.end() || !found->second.is_stale);
}

std::vector<metadata::record> fence_stale_broker(const metadata::image& image, const broker_config& config,
                                                 broker_id id) {
  const cluster_rules rules(image, config);
  if (!rules.is_active(id)) return {};
  const bool stays_unfenced = has_irreplaceable_leadership(image, rules, id);
  return {metadata::broker_changed{id, image.find_broker(id)->epoch, !stays_unfenced, stays_unfenced}};
}

}  // namespace jackdaw::controller
