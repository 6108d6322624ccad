// Runs the writeback policy of one disk: the lock around it, and the system calls that it asks for.
#pragma once

#include <atomic>
#include <condition_variable>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>

#include "jackdaw/writeback/paced_disk.hpp"
#include "pacer.hpp"

namespace jackdaw::writeback {

// An open file. A write in flight keeps it open after its owner has closed it.
struct tracked_file : dirty_file, std::enable_shared_from_this<tracked_file> {
  tracked_file(std::shared_ptr<log::file> opened, std::string opened_as)
      : inner(std::move(opened)), path(std::move(opened_as)) {}

  const std::shared_ptr<log::file> inner;
  const std::string path;
  std::unique_ptr<error> failure;  // for its next sync; under the device's lock
};

// One thread at a time makes the next system call: the host's, or that of a sync which waits for the writeback. No
// thread holds the lock during a call, so an append never waits for the disk here.
class paced_device final : public writeback::device, public std::enable_shared_from_this<paced_device> {
 public:
  paced_device(log::disk& inner, writeback::host& host, std::shared_ptr<std::atomic<std::size_t>> disks_behind,
               bool is_enabled);

  // Only before the disk is used.
  void add_error_handler(std::function<void()> handler) { error_handlers_.push_back(std::move(handler)); }

  void written(tracked_file& f, std::uint64_t position, std::uint64_t end);
  void truncated(tracked_file& f, std::uint64_t size);
  void closed(tracked_file& f);
  result<void> sync(tracked_file& f);
  result<void> sync_directory(const std::string& path);
  void stop();

  duration charge(writer kind, std::uint64_t bytes) override;
  bool must_copies_wait() override;
  device_status status() override;

 private:
  using lock_type = std::unique_lock<std::mutex>;
  struct write {
    std::shared_ptr<tracked_file> file;
    std::uint64_t position;
    std::uint64_t length;
  };

  bool has_work() const noexcept { return pacer_.has_work() && !is_stopped_; }
  void schedule(lock_type& lock);
  bool step_in_background();
  void step(lock_type& lock);
  void start(lock_type& lock, const file_range& range);
  void await_oldest(lock_type& lock);
  void on_error(lock_type& lock, tracked_file& f, const error& why);
  void read_limits(lock_type& lock);
  void update_limits();
  template <class Call>
  result<void> timed(lock_type& lock, Call call);

  log::disk& inner_;
  writeback::host& host_;
  const std::shared_ptr<std::atomic<std::size_t>> disks_behind_;
  const std::uint64_t unit_bytes_;
  std::vector<std::function<void()>> error_handlers_;
  std::atomic<bool> is_enabled_;
  std::atomic<bool> is_behind_ = false;  // spares appends the lock

  std::mutex mutex_;
  std::condition_variable stepped_;
  pacer pacer_;
  dirty_limits limits_;  // of all disks
  std::deque<write> in_flight_;
  bool is_scheduled_ = false;
  bool is_stepping_ = false;
  bool is_stopped_ = false;
  const tracked_file* awaited_ = nullptr;
  std::uint64_t steps_ = 0;
  time_point limits_expire_{};
  // By path, for a writer that syncs through another handle than the one that it wrote through.
  std::map<std::string, error> failed_paths_;

  std::multiset<time_point> running_calls_;
  std::deque<std::pair<time_point, duration>> slow_calls_;  // when each returned; the longest is first
};

}  // namespace jackdaw::writeback
