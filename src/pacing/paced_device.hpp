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

#include "jackdaw/pacing/paced_disk.hpp"
#include "jackdaw/writeback/pacer.hpp"

namespace jackdaw::pacing {

// The disks of a node share the kernel's limits.
struct node_totals {
  std::atomic<std::uint64_t> unwritten_bytes = 0;
  std::atomic<std::size_t> disks = 0;
};

// A file that is open, or was closed with unwritten bytes. Only the path may be used without the device's lock.
struct tracked_file : writeback::dirty_file, std::enable_shared_from_this<tracked_file> {
  explicit tracked_file(std::string opened_as) : path(std::move(opened_as)) {}

  const std::string path;
  std::shared_ptr<log::file> inner;  // null while it is closed
  std::unique_ptr<error> failure;    // for its next sync
};

// One thread at a time makes the next system call: the host's, or that of a sync which waits for the writeback. No
// thread holds the lock during a call, so an append never waits for the disk here.
class paced_device final : public writeback::device, public std::enable_shared_from_this<paced_device> {
 public:
  paced_device(log::disk& inner, pacing::host& host, std::shared_ptr<node_totals> totals, bool is_enabled);

  // Only before the disk is used.
  void add_error_handler(std::function<void()> handler) { error_handlers_.push_back(std::move(handler)); }

  std::shared_ptr<tracked_file> opened(const std::string& path, log::open_mode mode, std::shared_ptr<log::file> inner);
  void written(tracked_file& f, std::uint64_t position, std::uint64_t end);
  void truncated(tracked_file& f, std::uint64_t size);
  void closed(tracked_file& f);
  result<void> sync(tracked_file& f);
  result<void> sync_directory(const std::string& path);
  void stop();

  duration charge(writeback::writer kind, std::uint64_t bytes) override;
  bool must_copies_wait() override;
  writeback::device_status status() override;

 private:
  using lock_type = std::unique_lock<std::mutex>;
  struct write {
    std::shared_ptr<tracked_file> file;
    std::shared_ptr<log::file> inner;  // null: the file has been deleted or renamed
    std::uint64_t position;
    std::uint64_t length;
    bool is_reopened;
  };

  bool has_work() const noexcept { return pacer_.has_work() && !is_stopped_; }
  void schedule(lock_type& lock);
  bool step_in_background();
  void step(lock_type& lock);
  std::shared_ptr<log::file> reopen(lock_type& lock, tracked_file& f);
  void start(lock_type& lock, const writeback::file_range& range);
  void await_oldest(lock_type& lock);
  void on_error(lock_type& lock, tracked_file& f, const error& why);
  void read_limits(lock_type& lock);
  void update_limits();
  template <class Call>
  result<void> timed(lock_type& lock, Call call);

  log::disk& inner_;
  pacing::host& host_;
  const std::shared_ptr<node_totals> totals_;
  const std::uint64_t unit_bytes_;
  std::vector<std::function<void()>> error_handlers_;
  std::atomic<bool> is_enabled_;
  std::atomic<bool> is_behind_ = false;  // spares appends the lock

  std::mutex mutex_;
  std::condition_variable stepped_;
  // A node with more active logs than file descriptors closes them all the time. Outlives the pacer's lists.
  std::map<std::string, std::shared_ptr<tracked_file>> closed_;
  writeback::pacer pacer_;
  writeback::dirty_limits limits_;    // of all disks
  std::uint64_t reported_bytes_ = 0;  // to the totals
  std::deque<write> in_flight_;
  std::size_t reopened_ = 0;  // among those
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

}  // namespace jackdaw::pacing
