// How one member gets from the partitions that it has to its target, without two members ever having the same
// partition.
#include <algorithm>

#include "holdings.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/coordinator/consumer/consumer_group.hpp"
#include "runtime/assigned_rules.hpp"
#include "runtime/group_draft.hpp"

namespace jackdaw::coordinator {

using metadata::consumer_member_state;

held_partitions& consumer_group::held(const consumer_draft& draft) {
  if (held_) return *held_;
  held_.emplace();
  for (const auto* m : draft.members()) {
    held_->set(m->assigned, true);
    held_->set(m->to_revoke, true);
  }
  return *held_;
}

void consumer_group::release(const member& m) {
  if (!held_) return;
  held_->set(m.assigned, false);
  held_->set(m.to_revoke, false);
}

bool consumer_group::is_anything_free(const consumer_draft& draft, const member& m) {
  const auto& h = held(draft);
  const auto wanted = without(holdings_of(m.target, 0), assigned_to(m));
  return std::any_of(wanted.begin(), wanted.end(), [&h](const auto& x) { return !h.contains(x.topic, x.partition); });
}

// True if the member has given up all partitions that it was asked for. `owned` is null if its heartbeat names none.
bool consumer_group::confirm_revocation(consumer_draft& draft, const std::string& id, const partition_list* owned) {
  const member& m = *draft.find(id);
  if (m.state != consumer_member_state::unrevoked_partitions) return true;
  if (owned == nullptr || have_common(*owned, m.to_revoke)) return false;
  if (held_) held_->set(m.to_revoke, false);
  member& next = draft.edit(id);
  set_holdings(next, assigned_to(next), {});
  next.state = consumer_member_state::stable;
  sessions_.at(id).must_act_by = time_point::max();
  return true;
}

// True if the member is to have other partitions than it was told last.
bool consumer_group::reconcile(consumer_draft& draft, const std::string& id, const partition_list* owned, now_t now) {
  if (!confirm_revocation(draft, id, owned)) return false;
  const std::int32_t epoch = draft.head.assignment_epoch;
  const member& m = *draft.find(id);
  const bool waits = m.state == consumer_member_state::unreleased_partitions;
  if (m.epoch == epoch && !(waits && is_anything_free(draft, m))) return false;
  const auto had = assigned_to(m);
  const auto target = holdings_of(m.target, epoch);
  const auto lost = without(had, target);
  const auto kept = common(had, target);
  const auto lost_list = list_of(lost);
  auto& h = held(draft);  // before anything changes
  member& next = draft.edit(id);
  if (!lost.empty() && (owned == nullptr || have_common(*owned, lost_list))) {
    next.state = consumer_member_state::unrevoked_partitions;
    set_holdings(next, kept, lost);
    sessions_.at(id).must_act_by = add_deadline(now.steady + duration_of_ms(next.rebalance_timeout_ms));
    note_progress(draft, id, now);
    return true;
  }
  h.set(lost_list, false);
  holdings gained;
  const auto wanted = without(target, had);
  std::copy_if(wanted.begin(), wanted.end(), std::back_inserter(gained),
               [&h](const auto& x) { return !h.contains(x.topic, x.partition); });
  h.set(list_of(gained), true);
  set_holdings(next, joined(kept, gained), {});
  if (next.epoch != epoch) next.previous_epoch = std::exchange(next.epoch, epoch);
  next.state =
      gained.size() == wanted.size() ? consumer_member_state::stable : consumer_member_state::unreleased_partitions;
  note_progress(draft, id, now);
  return !gained.empty() || !lost.empty();
}

// Notes whether the member has all partitions of its target. Once all members do, the rebalance is over.
void consumer_group::note_progress(const consumer_draft& draft, const std::string& id, now_t now) {
  const member& m = *draft.find(id);
  auto& session = sessions_.at(id);
  const bool is_behind = m.epoch != away_epoch && !is_reconciled(m, draft.head);
  if (session.is_behind == is_behind) return;
  session.is_behind = is_behind;
  if (is_behind) {
    ++behind_;
    return;
  }
  JD_ASSERT(behind_ > 0, id_, id);
  --behind_;
  history_.member_joined(id);
  if (behind_ == 0) history_.sync_done(now);
}

}  // namespace jackdaw::coordinator
