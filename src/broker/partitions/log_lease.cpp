#include "log_lease.hpp"

#include "jackdaw/base/assert.hpp"
#include "partition.hpp"

namespace jackdaw::broker {

log_lease::log_lease(partition& p, operation purpose)
    : log_(p.shared_by_leases()), truncations_(p.log().truncations()), purpose_(purpose) {
  JD_ASSERT(purpose == operation::read || p.may_start(purpose), static_cast<int>(purpose), p.name().topic);
  log_->running.start(purpose);
  if (!writes_files(purpose)) return;
  ++log_->writers.count;
  ++log_->shard_writers->count;
}

void log_lease::give_back() {
  const auto log = std::move(log_);
  if (log == nullptr) return;
  log->running.finish(purpose_);
  if (log->owner != nullptr) log->owner->wake();
  if (!writes_files(purpose_)) return;
  for (auto* writers : {&log->writers, log->shard_writers.get()}) {
    if (--writers->count == 0) writers->none_left.wake_all();
  }
}

void log_lease::keep_forever() {
  JD_ASSERT(!writes_files(purpose_), static_cast<int>(purpose_));
  log_.reset();
}

partition& log_lease::operator*() const {
  JD_ASSERT(*this, "a recalled lease is used");
  return *log_->owner;
}

bool log_lease::is_uncut() const {
  return *this && !(*this)->log().is_truncating() && (*this)->log().truncations() == truncations_;
}

bool log_lease::is_undisturbed() const {
  if (!is_uncut()) return false;
  auto blockers = blockers_of(purpose_);
  blockers.set(purpose_, false);
  return !(*this)->active_operations().intersects(blockers);
}

// Both waits end inside another part's call, in the midst of its changes: so the task goes on a turn later.

task<> log_lease::pause(shard_context& shard, duration time) const {
  if (!*this) co_return;
  const bool is_cut_short = co_await log_->pauses.wait_until(shard, shard.now.steady + time);
  if (is_cut_short) co_await next_turn(shard);
}

task<> awaited_leases::returned(shard_context& shard) const {
  if (!are_out()) co_return;
  co_await writers_->none_left.wait();
  co_await next_turn(shard);
}

}  // namespace jackdaw::broker
