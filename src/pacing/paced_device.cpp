#include "paced_device.hpp"

#include <algorithm>
#include <utility>

#include "jackdaw/log/failed_writeback.hpp"

namespace jackdaw::pacing {

using namespace std::chrono_literals;

paced_device::paced_device(log::disk& inner, pacing::host& host, std::shared_ptr<node_totals> totals, bool is_enabled)
    : inner_(inner),
      host_(host),
      totals_(std::move(totals)),
      unit_bytes_(host.sizes().unit_bytes),
      is_enabled_(is_enabled),
      pacer_(host.sizes()),
      limits_(host.limits()) {
  ++totals_->disks;
  update_limits();
}

// They follow the memory that other processes leave.
void paced_device::read_limits(lock_type& lock) {
  lock.unlock();
  const auto all = host_.limits();
  lock.lock();
  limits_ = all;
  limits_expire_ = host_.now() + 10s;
}

void paced_device::update_limits() {
  const auto own = pacer_.unwritten_bytes();
  const auto all = totals_->unwritten_bytes += own - std::exchange(reported_bytes_, own);
  pacer_.set_limits(limits_, all - own, totals_->disks);
  is_behind_ = pacer_.throttles_any();
}

// ---- writers

std::shared_ptr<tracked_file> paced_device::opened(const std::string& path, log::open_mode mode,
                                                   std::shared_ptr<log::file> inner) {
  const lock_type lock(mutex_);
  auto known = closed_.extract(path);
  auto f = known ? std::move(known.mapped()) : std::make_shared<tracked_file>(path);
  if (mode == log::open_mode::truncate) pacer_.files().forget(*f);
  f->inner = std::move(inner);
  return f;
}

void paced_device::written(tracked_file& f, std::uint64_t position, std::uint64_t end) {
  const auto from = position - position % unit_bytes_;
  const auto to = end - end % unit_bytes_;
  if (from == to || !is_enabled_.load(std::memory_order_relaxed)) return;
  lock_type lock(mutex_);
  pacer_.files().written(f, from, to);
  update_limits();
  schedule(lock);
}

void paced_device::truncated(tracked_file& f, std::uint64_t size) {
  const lock_type lock(mutex_);
  pacer_.files().truncated(f, size);
}

void paced_device::closed(tracked_file& f) {
  const lock_type lock(mutex_);
  f.inner.reset();  // not the last reference
  if (f.is_clean() || !closed_.try_emplace(f.path, f.shared_from_this()).second) pacer_.files().forget(f);
}

template <class Call>
result<void> paced_device::timed(lock_type& lock, Call call) {
  const auto began = running_calls_.insert(host_.now());
  lock.unlock();
  auto outcome = call();
  const auto now = host_.now();
  lock.lock();
  if (const auto took = now - *began; took >= writeback::device_status::slow_call) {
    while (!slow_calls_.empty() && slow_calls_.back().second <= took) slow_calls_.pop_back();
    slow_calls_.emplace_back(now, took);
  }
  running_calls_.erase(began);
  return outcome;
}

result<void> paced_device::sync(tracked_file& f) {
  lock_type lock(mutex_);
  const auto end = f.end();
  if (pacer_.must_sync_wait(f, end)) {
    pacer_.files().expedite(f, end);
    while (pacer_.must_sync_wait(f, end)) is_stepping_ ? stepped_.wait(lock) : step(lock);
  }
  const auto bytes = pacer_.begin_sync(f, end);
  schedule(lock);  // for the writes that this thread has started
  auto synced = timed(lock, [&inner = *f.inner] { return inner.sync(); });
  pacer_.end_sync(bytes);
  update_limits();
  // A wait that is running may have taken the error that the sync would have reported.
  if (awaited_ != nullptr && awaited_->path == f.path)
    stepped_.wait(lock, [&, seen = steps_] { return steps_ != seen; });
  const auto of_path = failed_paths_.extract(f.path);
  if (const auto failure = std::move(f.failure)) return *failure;
  if (of_path) return of_path.mapped();
  return synced;
}

result<void> paced_device::sync_directory(const std::string& path) {
  lock_type lock(mutex_);
  return timed(lock, [&] { return inner_.sync_directory(path); });
}

// ---- writeback

void paced_device::stop() {
  const lock_type lock(mutex_);
  is_stopped_ = true;
}

void paced_device::schedule(lock_type& lock) {
  if (!has_work() || std::exchange(is_scheduled_, true)) return;
  lock.unlock();
  host_.run([self = shared_from_this()] { return self->step_in_background(); });
  lock.lock();
}

bool paced_device::step_in_background() {
  lock_type lock(mutex_);
  if (host_.now() >= limits_expire_) read_limits(lock);
  stepped_.wait(lock, [this] { return !is_stepping_; });
  has_work() ? step(lock) : update_limits();
  is_scheduled_ = has_work();
  return is_scheduled_;
}

void paced_device::step(lock_type& lock) {
  is_stepping_ = true;
  auto now = host_.now();
  if (const auto due = pacer_.next_start(); in_flight_.empty() && due > now) {
    lock.unlock();
    host_.wait_until(due);
    now = std::max(due, host_.now());
    lock.lock();
  }
  // The descriptors of reopened files are outside the node's file budget.
  constexpr std::size_t reopened_max = 16;
  if (const auto range = reopened_ < reopened_max ? pacer_.start_next(now) : std::nullopt) {
    start(lock, *range);
  } else if (!in_flight_.empty()) {
    await_oldest(lock);
  }
  update_limits();
  is_stepping_ = false;
  ++steps_;
  stepped_.notify_all();
}

std::shared_ptr<log::file> paced_device::reopen(lock_type& lock, tracked_file& f) {
  lock.unlock();
  auto opened = inner_.open(f.path, log::open_mode::read_existing);
  lock.lock();
  const auto found = closed_.find(f.path);
  if (found != closed_.end() && found->second.get() == &f && (!opened || f.is_clean())) {
    pacer_.files().forget(f);
    closed_.erase(found);
  }
  return opened ? std::move(*opened) : nullptr;
}

void paced_device::start(lock_type& lock, const writeback::file_range& range) {
  const auto f = static_cast<tracked_file&>(*range.file).shared_from_this();
  const bool is_reopened = !f->inner;
  const auto inner = is_reopened ? reopen(lock, *f) : f->inner;
  reopened_ += is_reopened ? 1 : 0;
  in_flight_.push_back({f, inner, range.position, range.length, is_reopened});
  if (!inner) return;
  const auto started = timed(lock, [&] { return inner->start_writeback(range.position, range.length); });
  if (!started) on_error(lock, *f, started.error());
}

void paced_device::await_oldest(lock_type& lock) {
  auto oldest = std::move(in_flight_.front());
  in_flight_.pop_front();
  reopened_ -= oldest.is_reopened ? 1 : 0;
  awaited_ = oldest.file.get();
  const auto wait = [&] { return oldest.inner->await_writeback(oldest.position, oldest.length); };
  const auto written = oldest.inner ? timed(lock, wait) : result<void>();
  pacer_.oldest_completed(host_.now());
  if (!written) on_error(lock, *oldest.file, written.error());
  awaited_ = nullptr;
  // Closing a deleted file can take long.
  lock.unlock();
  oldest.inner.reset();
  lock.lock();
}

void paced_device::on_error(lock_type& lock, tracked_file& f, const error& why) {
  if (why.code == errc::unsupported) {
    is_enabled_ = false;  // the remaining ranges complete immediately, so no backlog stays
    return;
  }
  failed_paths_.insert_or_assign(f.path, why);
  if (std::exchange(f.failure, std::make_unique<error>(why))) return;
  const bool is_running = !is_stopped_;
  lock.unlock();
  log::note_failed_writeback(inner_, f.path);
  if (is_running) {
    for (const auto& handler : error_handlers_) handler();
  }
  lock.lock();
}

// ---- for the broker

duration paced_device::charge(writeback::writer kind, std::uint64_t bytes) {
  if (!is_behind_.load(std::memory_order_relaxed)) return {};
  const lock_type lock(mutex_);
  return pacer_.charge(kind, bytes);
}

bool paced_device::must_copies_wait() {
  const lock_type lock(mutex_);
  return pacer_.must_copies_wait();
}

writeback::device_status paced_device::status() {
  const lock_type lock(mutex_);
  const auto now = host_.now();
  auto status = pacer_.status();
  if (!is_enabled_) status.throttle_bytes = status.written_bytes = 0;
  if (!running_calls_.empty()) status.oldest_call = now - *running_calls_.begin();
  while (!slow_calls_.empty() && now - slow_calls_.front().first > 1min) slow_calls_.pop_front();
  if (!slow_calls_.empty()) status.recent_slow_call = slow_calls_.front().second;
  return status;
}

}  // namespace jackdaw::pacing
