#include "log_lease.hpp"

#include "hosted_partition.hpp"
#include "jackdaw/base/assert.hpp"

namespace jackdaw::broker {

log_lease::log_lease(hosted_partition& p, lease_kind kind) : truncations_(p.log->truncations()), kind_(kind) {
  if (p.leases.log_ == nullptr) p.leases.log_ = std::make_shared<leased_log>(leased_log{&p});
  log_ = p.leases.log_;
  if (kind_ == lease_kind::writing) ++log_->writers;
}

void log_lease::give_back() {
  const auto log = std::move(log_);
  if (log != nullptr && kind_ == lease_kind::writing && --log->writers == 0) log->returned.wake_all();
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
  const bool is_recalled = co_await log_->recalled.wait_until(shard, shard.now.steady + time);
  if (is_recalled) co_await next_turn(shard);
}

task<> all_returned(shard_context& shard, std::vector<recalled_leases> all) {
  for (const auto& leases : all) {
    if (!leases.are_out()) continue;
    co_await leases.log_->returned.wait();
    co_await next_turn(shard);
  }
}

log_leases::~log_leases() {
  if (log_ != nullptr) log_->partition = nullptr;
}

recalled_leases log_leases::recall() {
  auto log = std::move(log_);
  if (log != nullptr) {
    log->partition = nullptr;
    log->recalled.wake_all();
  }
  return recalled_leases(std::move(log));
}

}  // namespace jackdaw::broker
