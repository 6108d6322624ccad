#include "jackdaw/replica/partition_leader.hpp"

#include <algorithm>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/replica_counts.hpp"

namespace jackdaw::replica {
namespace {

// The pause before a refused ISR proposal is repeated without an event.
constexpr duration refused_pause = std::chrono::milliseconds(500);
// A healthy follower may ask for the same offset again within this time: its last answer had no room for more.
constexpr duration soon = std::chrono::milliseconds(100);
// A follower whose sync takes longer counts as slow anyway.
constexpr duration join_wait_max = std::chrono::milliseconds(250);
constexpr duration join_retry_interval = std::chrono::seconds(10);

bool has(std::span<const broker_id> list, broker_id id) {
  return std::find(list.begin(), list.end(), id) != list.end();
}

}  // namespace

partition_leader::partition_leader(const start& s, const leader_settings& settings, time_point now)
    : self_(s.self),
      leader_epoch_(s.leader_epoch),
      partition_epoch_(s.partition_epoch),
      settings_(settings),
      epoch_start_(s.log_end),
      log_end_(s.held_end == no_offset ? s.log_end : s.held_end),
      high_watermark_(s.high_watermark) {
  JD_ASSERT(log_end_ <= s.log_end, log_end_.value(), s.log_end.value());
  JD_ASSERT(s.high_watermark <= log_end_, s.high_watermark.value(), log_end_.value());
  JD_ASSERT(has(s.isr, s.self), s.self.value());
  JD_ASSERT(has(s.replicas, s.self), s.self.value());
  isr_decided(s.replicas, s.isr, s.partition_epoch, now, s.adding);
}

partition_leader::follower_state* partition_leader::find(broker_id id) noexcept {
  const auto at = std::find_if(followers_.begin(), followers_.end(), [id](const auto& f) { return f.id == id; });
  return at == followers_.end() ? nullptr : &*at;
}

const partition_leader::follower_state* partition_leader::find(broker_id id) const noexcept {
  return const_cast<partition_leader*>(this)->find(id);
}

bool partition_leader::appended(offset log_end, time_point now) {
  JD_ASSERT(log_end >= log_end_, log_end.value(), log_end_.value());
  for (follower_state& f : followers_) {
    if (log_end > log_end_ && f.end >= log_end_) f.caught_up_at = std::max(f.caught_up_at, now);
  }
  log_end_ = log_end;
  return advance();
}

bool partition_leader::fetched(broker_id follower, offset fetch_offset, time_point now, broker_epoch epoch) {
  follower_state* f = find(follower);
  if (!f) return false;
  // If the follower now has all that the log held at its last fetch, it was caught up then.
  if (fetch_offset >= log_end_) {
    f->caught_up_at = now;
  } else if (f->end != no_offset && fetch_offset >= f->leader_end_then) {
    f->caught_up_at = std::max(f->caught_up_at, f->fetched_at);
  }
  if (f->sent_end != no_offset && fetch_offset >= f->sent_end) {
    f->caught_up_at = std::max(f->caught_up_at, f->sent_at);
    f->sent_end = no_offset;
  }
  if (f->end != fetch_offset) f->moved_at = now;
  f->end = fetch_offset;
  f->epoch = epoch;
  f->leader_end_then = log_end_;
  f->fetched_at = now;
  return advance();
}

void partition_leader::log_starts_at(broker_id follower, offset log_start) {
  if (follower_state* f = find(follower)) f->log_start = log_start;
}

void partition_leader::has_fetched_to(broker_id follower, offset log_end, time_point now,
                                      std::span<const broker_id> slow) {
  follower_state* f = find(follower);
  if (f == nullptr || f->in_isr || !f->eligible || f->end >= high_watermark_ || has(slow, follower)) return;
  if (log_end < std::max(high_watermark_, epoch_start_)) return;
  if (f->joining_since && now < *f->joining_since + join_retry_interval) return;
  f->is_joining = true;
  f->joining_since = now;
}

bool partition_leader::time_passed(time_point now) {
  bool has_ended = false;
  for (follower_state& f : followers_) {
    if (!f.is_joining || (!f.in_isr && now < f.joining_since.value_or(now) + join_wait_max)) continue;
    f.is_joining = false;
    has_ended = true;
  }
  return has_ended && advance();
}

bool partition_leader::isr_decided(std::span<const broker_id> replicas, std::span<const broker_id> isr,
                                   std::int32_t partition_epoch, time_point now, std::size_t adding) {
  JD_ASSERT(partition_epoch >= partition_epoch_, partition_epoch, partition_epoch_);
  replication_factor_ = replicas.size() - adding;
  replica_order_.assign(replicas.begin(), replicas.end());
  std::vector<follower_state> next;
  for (const broker_id id : replicas) {
    if (id == self_) continue;
    follower_state f;
    if (const follower_state* known = find(id)) {
      f = *known;
    } else {
      // A new follower counts as caught up until it has had the time to fetch.
      f.id = id;
      f.caught_up_at = now;
    }
    f.in_isr = has(isr, id);
    f.proposed = false;
    next.push_back(f);
  }
  followers_ = std::move(next);
  isr_size_ = 1 + static_cast<std::size_t>(
                      std::count_if(followers_.begin(), followers_.end(), [](const auto& f) { return f.in_isr; }));
  JD_ASSERT(isr_size_ == isr.size(), isr_size_, isr.size(), replicas.size());  // every member is a replica
  partition_epoch_ = partition_epoch;
  proposal_out_ = false;
  try_again_at_.reset();
  return advance();
}

bool partition_leader::isr_refused(std::uint64_t number, time_point now) {
  if (!proposal_out_ || number != last_proposal_) return false;
  proposal_out_ = false;
  try_again_at_ = now + refused_pause;
  for (follower_state& f : followers_) f.proposed = false;
  return advance();
}

bool partition_leader::settings_changed(const leader_settings& settings) {
  settings_ = settings;
  return advance();
}

void partition_leader::eligible(broker_id follower, bool may_be_in_isr) {
  if (follower_state* f = find(follower)) f->eligible = may_be_in_isr;
}

void partition_leader::reassigning(std::span<const broker_id> adding, std::span<const broker_id> removing) {
  is_removing_ = has(removing, self_);
  for (follower_state& f : followers_) {
    f.is_adding = has(adding, f.id);
    f.is_removing = has(removing, f.id);
  }
}

// KIP-966: nothing becomes committed while the ISR is smaller than min.insync.replicas.
bool partition_leader::advance() {
  if (!has_enough_replicas()) return false;
  offset end = log_end_;
  for (const follower_state& f : followers_) {
    if (f.in_isr || f.proposed || f.is_joining) end = std::min(end, f.end);
  }
  if (end <= high_watermark_) return false;
  high_watermark_ = end;
  return true;
}

bool partition_leader::lags(const follower_state& f, time_point now) const noexcept {
  return f.end < log_end_ && now - f.caught_up_at > settings_.replica_lag_max;
}

// A follower may join the ISR once it has all committed records, and all from before this leader's epoch: until then
// the high watermark may still be behind what the last leader committed.
bool partition_leader::may_join(const follower_state& f) const noexcept {
  return f.eligible && f.end != no_offset && f.end >= high_watermark_ && f.end >= epoch_start_;
}

// Those outside the ISR are dropped first, so that one slow follower never replaces another.
void partition_leader::avoid(std::span<const broker_id> slow) {
  const auto minimum = resolve_min_isr(settings_.min_insync_replicas, replication_factor_);
  const auto needed = std::max(static_cast<std::size_t>(minimum), isr_size_without_slow_replica);
  // The ISR must be large enough now, and when the reassignment completes.
  const auto can_spare = [&](const follower_state& spared) {
    std::size_t size = 1;
    std::size_t final_size = is_removing_ ? 0 : 1;
    for (const follower_state& f : followers_) {
      if (&f != &spared && f.is_wanted) ++size;
      if (f.is_adding || (&f != &spared && f.is_wanted && !f.is_removing)) ++final_size;
    }
    return size >= needed && (spared.is_removing || final_size >= needed);
  };
  offset furthest = no_offset;
  for (const follower_state& f : followers_) furthest = std::max(furthest, f.end);
  for (const bool in_isr : {false, true}) {
    for (follower_state& f : followers_) {
      if (!f.is_wanted || f.in_isr != in_isr || !has(slow, f.id) || (in_isr && f.end >= furthest)) continue;
      f.is_wanted = !can_spare(f);
    }
  }
}

std::optional<isr_proposal> partition_leader::propose_isr(time_point now, bool in_any_case,
                                                          std::span<const broker_id> slow) {
  if (proposal_out_) return std::nullopt;
  // A member of the ISR had all committed records. If it lost some by damage in its log, it mustn't lead before it has
  // them again.
  const auto has_lost_some = [&](const follower_state& f) { return f.end != no_offset && f.end < high_watermark_; };
  if (try_again_at_ && now >= *try_again_at_) try_again_at_.reset();
  // A follower that lags doesn't join: if the high watermark stands still, one that left the ISR would be back at once.
  for (follower_state& f : followers_) f.is_wanted = !lags(f, now) && (f.in_isr ? !has_lost_some(f) : may_join(f));
  if (!slow.empty()) avoid(slow);
  const bool differs = std::ranges::any_of(followers_, [](const follower_state& f) { return f.is_wanted != f.in_isr; });
  if (!differs && !in_any_case) return std::nullopt;
  isr_proposal proposal{{}, partition_epoch_, {}, ++last_proposal_};
  for (const broker_id id : replica_order_) {
    const follower_state* f = find(id);
    if (f != nullptr && !f->is_wanted) continue;
    proposal.isr.push_back(id);
    proposal.epochs.push_back(f != nullptr ? f->epoch : broker_epoch{});
  }
  JD_ASSERT(has(proposal.isr, self_), self_.value(), proposal.isr.size());
  for (follower_state& f : followers_) f.proposed = has(proposal.isr, f.id);
  proposal_out_ = true;
  return proposal;
}

std::optional<time_point> partition_leader::wake_at() const {
  auto at = proposal_out_ ? std::nullopt : try_again_at_;
  const auto note = [&at](time_point due) { at = std::min(at.value_or(due), due); };
  for (const follower_state& f : followers_) {
    if (f.is_joining && f.joining_since) note(*f.joining_since + join_wait_max);
    if (!proposal_out_ && f.in_isr && f.end < log_end_) note(f.caught_up_at + settings_.replica_lag_max + duration(1));
  }
  return at;
}

std::vector<broker_id> partition_leader::isr() const {
  std::vector<broker_id> out;
  for (const broker_id id : replica_order_) {
    const follower_state* f = find(id);
    if (!f || f->in_isr) out.push_back(id);
  }
  JD_ASSERT(out.size() == isr_size_, out.size(), isr_size_);
  return out;
}

bool partition_leader::has_enough_replicas() const noexcept {
  const auto wanted = resolve_min_isr(settings_.min_insync_replicas, replication_factor_);
  return isr_size_ >= std::min(static_cast<std::size_t>(wanted), replication_factor_);
}

acks_all partition_leader::check(offset end) const noexcept {
  if (high_watermark_ < end) return acks_all::wait;
  return has_enough_replicas() ? acks_all::done : acks_all::not_enough_replicas;
}

bool partition_leader::is_replicated(offset end) const noexcept {
  const auto lacks_records = [end](const follower_state& f) { return (f.in_isr || f.proposed) && f.end < end; };
  return high_watermark_ >= end || (log_end_ >= end && std::ranges::none_of(followers_, lacks_records));
}

bool partition_leader::can_spare_leader(offset end) const noexcept {
  const auto minimum = resolve_min_isr(settings_.min_insync_replicas, replication_factor_);
  return isr_size_ > std::max(static_cast<std::size_t>(minimum), isr_size_without_slow_replica) &&
         std::ranges::none_of(followers_,
                              [end](const follower_state& f) { return (f.in_isr || f.proposed) && f.end < end; });
}

bool partition_leader::accept_position(broker_id follower, broker_epoch epoch, std::int64_t fetch_id,
                                       offset fetch_offset) noexcept {
  follower_state* f = find(follower);
  if (f == nullptr) return true;
  const bool is_ordered = fetch_id != 0 && epoch == f->epoch;
  if (is_ordered && std::pair(fetch_id, fetch_offset) < std::pair(f->fetch_id, f->end)) return false;
  f->fetch_id = fetch_id;
  return true;
}

void partition_leader::sent_all(broker_id follower, time_point now) noexcept {
  follower_state* f = find(follower);
  if (f == nullptr || f->sent_end != no_offset) return;
  f->sent_end = log_end_;
  f->sent_at = now;
}

bool partition_leader::asks_again(broker_id follower, offset fetch_offset, time_point now) const noexcept {
  const follower_state* f = find(follower);
  return f != nullptr && f->end == fetch_offset && f->leader_end_then > fetch_offset && now - f->fetched_at >= soon;
}

bool partition_leader::is_in_sync(broker_id follower) const noexcept {
  const follower_state* f = find(follower);
  return f != nullptr && f->in_isr;
}

offset partition_leader::low_watermark(offset own_start) const noexcept {
  offset lowest = own_start;
  for (const follower_state& f : followers_) {
    if (f.in_isr || f.proposed) lowest = std::min(lowest, f.log_start);
  }
  return lowest;
}

bool partition_leader::has_proposed_follower() const noexcept {
  return std::any_of(followers_.begin(), followers_.end(), [](const follower_state& f) { return f.proposed; });
}

std::optional<offset> partition_leader::slowest_active_end(time_point now, duration timeout) const noexcept {
  std::optional<offset> slowest;
  for (const follower_state& f : followers_) {
    if (f.end == no_offset || now - std::max(f.moved_at, f.caught_up_at) > timeout) continue;
    slowest = std::min(slowest.value_or(f.end), f.end);
  }
  return slowest;
}

broker_epoch partition_leader::follower_epoch(broker_id follower) const noexcept {
  const follower_state* f = find(follower);
  return f != nullptr ? f->epoch : broker_epoch{};
}

offset partition_leader::follower_start(broker_id follower) const noexcept {
  const follower_state* f = find(follower);
  return f != nullptr ? f->log_start : no_offset;
}

std::optional<offset> partition_leader::follower_end(broker_id follower) const noexcept {
  const follower_state* f = find(follower);
  if (!f || f->end == no_offset) return std::nullopt;
  return f->end;
}

}  // namespace jackdaw::replica
