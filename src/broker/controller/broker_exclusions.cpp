#include "broker_exclusions.hpp"

#include <algorithm>
#include <chrono>

namespace jackdaw::broker {
namespace {

constexpr duration exclusion_check_interval = std::chrono::milliseconds(100);
// Five Raft heartbeats.
constexpr duration unresponsive_after = std::chrono::milliseconds(500);
// Each omission closes client connections, so a lossy link must not cause one after the other.
constexpr duration listed_again_after = std::chrono::seconds(3);
// The controller decides nothing during a transfer, so one that fails must not be repeated immediately.
constexpr duration transfer_retry_interval = std::chrono::seconds(5);

}  // namespace

broker_exclusions::broker_exclusions(shard_context& control_shard, quorum& q, const cluster_state& state,
                                     active_controller& controller)
    : shard_(control_shard),
      quorum_(q),
      state_(state),
      controller_(controller),
      started_(shard_.now.steady),
      may_readmit_at_(started_ + controller::slow_follower_reports::lifetime) {
  check_after(duration::zero());
}

void broker_exclusions::on_report(const controller::slow_follower_report& report) {
  if (reports_.add(report, shard_.now.steady)) check_after(duration::zero());
}

void broker_exclusions::applied() {
  if (std::exchange(noted_, state_.last_change_for_leaders()) == noted_) return;
  if (state_.committed()->brokers().size() > 1) check_after(duration::zero());
}

void broker_exclusions::check_after(duration delay) {
  const auto due = shard_.now.steady + delay;
  if (due >= next_check_.deadline()) return;
  next_check_.set(due, [this, due] {
    // This process was paused, and has yet to read the reports and heartbeats of that time.
    if (shard_.now.steady - due >= unresponsive_after) {
      started_ = shard_.now.steady;
      may_readmit_at_ = started_ + controller::slow_follower_reports::lifetime;
    }
    check();
  });
}

void broker_exclusions::check() {
  const auto now = shard_.now.steady;
  const auto& brokers = state_.committed()->brokers();
  const bool has_work = std::any_of(brokers.begin(), brokers.end(), [](const auto& b) {
    return b.value->is_excluded() || b.value->is_unlisted || (b.value->unreachable && !b.value->fenced);
  });
  reports_.expire(now);
  if (!has_work && reports_.empty()) return;
  check_after(exclusion_check_interval);
  const bool may_readmit = now >= may_readmit_at_;
  if (transfers_role(controller::broker_to_exclude(*state_.committed(), reports_, may_readmit))) return;
  const auto decide = [&](const metadata::image& image, random_source&) {
    return controller::update_exclusions(image, reports_, may_readmit, unresponsive_brokers());
  };
  controller_.submit(decide, [](const result<void>&) {});
}

// The successor gets the same reports, and is faster at committing the exclusion.
bool broker_exclusions::transfers_role(broker_id excluded) {
  if (excluded != shard_.node_id() || shard_.now.steady < next_transfer_) return false;
  if (!quorum_.takes_proposals() || !quorum_.raft()->can_be_spared()) return false;
  next_transfer_ = shard_.now.steady + transfer_retry_interval;
  if (!quorum_.hand_over()) return false;
  shard_.log(log_level::warning, "Transferring quorum leadership: other brokers report this one as a slow follower");
  return true;
}

std::set<broker_id> broker_exclusions::unresponsive_brokers() {
  std::set<broker_id> out;
  const auto& followers = quorum_.raft()->followers();
  for (const auto& [id, broker] : state_.committed()->brokers()) {
    const auto follower = followers.find(id);
    const auto heard = follower == followers.end() ? started_ : std::max(started_, follower->second.heard);
    auto& silent_at = silent_at_.try_emplace(id, started_).first->second;
    if (shard_.now.steady - heard >= unresponsive_after) silent_at = shard_.now.steady;
    const bool is_silent = silent_at == shard_.now.steady && silent_at != started_;
    const bool stays_unlisted = broker->is_unlisted && shard_.now.steady < silent_at + listed_again_after;
    if (id != shard_.node_id() && (is_silent || stays_unlisted)) out.insert(id);
  }
  return out;
}

}  // namespace jackdaw::broker
