#include "batch_loop.hpp"

#include <algorithm>

#include "loop_pool.hpp"

namespace jackdaw::net {

// Keeps Asio out of the header.
struct batch_loop::timer : loop_timer {
  using loop_timer::loop_timer;
};

batch_loop::batch_loop(loop_pool& pool, user& of)
    : pool_(pool), user_(of), index_(pool.add(*this)), sockets_([this] { wake(); }) {
  sockets_.use(pool.dedicated_context(index_));
}

batch_loop::~batch_loop() = default;

void batch_loop::wake() {
  if (wakes_.fetch_add(1) == 0) pool_.schedule(index_);
}

time_point batch_loop::run_batch(boost::asio::io_context& context, time_point now) {
  // An exchange, so that the batch sees what each waking thread wrote.
  wakes_.exchange(1);
  busy_.begin(now);
  if (has_timer_expired_ && has_timer_expired_.exchange(false)) timer_set_for_ = time_point::max();
  sockets_.use(context);
  user_.begin_batch();
  sockets_.notify_watchers();
  const bool may_sleep = sleep_until(context, user_.end_batch());
  const time_point end = loop_clock();
  busy_.end(end);
  if (is_stopped_) {
    pool_.on_loop_stopped();
  } else if (!may_sleep || wakes_.fetch_sub(1) != 1) {
    pool_.schedule(index_);
  }
  return end;
}

// Setting a timer is a system call, and most waits are over before their time: one that was set too early is left, and
// only ends a sleep for nothing.
bool batch_loop::sleep_until(boost::asio::io_context& context, time_point when) {
  if (when == time_point::min()) return false;
  if (when >= timer_set_for_) return true;
  const auto left = std::min<duration>(when - user_.read_clock(), std::chrono::hours(24));
  if (left <= duration::zero()) return false;
  timer_set_for_ = when;
  timer_ = std::make_unique<timer>(context, left);
  timer_->async_wait([this](const boost::system::error_code& cancelled) {
    if (cancelled) return;
    has_timer_expired_ = true;
    wake();
  });
  return true;
}

}  // namespace jackdaw::net
