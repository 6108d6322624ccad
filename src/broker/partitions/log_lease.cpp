#include "log_lease.hpp"

#include "hosted_partition.hpp"
#include "jackdaw/base/assert.hpp"

namespace jackdaw::broker {

log_lease::log_lease(hosted_partition& p, lease_kind use) : truncations_(p.log->truncations()), kind_(use) {
  auto& leases = p.leases;
  JD_ASSERT(leases.shard_writers_ != nullptr, p.name.topic, p.name.partition.value());
  if (leases.log_ == nullptr) leases.log_ = std::make_shared<leased_log>(leased_log{&p, leases.shard_writers_});
  log_ = leases.log_;
  if (kind_ == lease_kind::reading) return;
  ++log_->writers.count;
  ++log_->shard_writers->count;
}

void log_lease::give_back() {
  const auto log = std::move(log_);
  if (log == nullptr || kind_ == lease_kind::reading) return;
  for (auto* writers : {&log->writers, log->shard_writers.get()}) {
    if (--writers->count == 0) writers->none_left.wake_all();
  }
}

hosted_partition& log_lease::operator*() const {
  JD_ASSERT(*this, "a recalled lease is used");
  return *log_->partition;
}

bool log_lease::is_uncut() const {
  return *this && !(*this)->log->is_truncating() && (*this)->log->truncations() == truncations_;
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

log_leases::~log_leases() {
  if (log_ != nullptr) log_->partition = nullptr;
}

awaited_leases log_leases::recall() {
  const auto log = std::move(log_);
  if (log == nullptr) return {};
  log->partition = nullptr;
  log->pauses.wake_all();
  return awaited_leases(std::shared_ptr<writer_count>(log, &log->writers));
}

void log_leases::end_pauses() {
  if (log_ != nullptr) log_->pauses.wake_all();
}

}  // namespace jackdaw::broker
