// The threads that run the shards' loops: a dedicated thread for each loop, a shared thread, and its monitor.
#pragma once

#include <atomic>
#include <cstddef>
#include <deque>
#include <memory>
#include <vector>

#include "loop_placement.hpp"
#include "loop_thread.hpp"

namespace jackdaw::net {

class loop_monitor;

// Waking a thread costs more than most batches, so loops start on the shared thread. loop_monitor decides when they
// move. Loops on dedicated threads have no lock in common. A pool with one loop has only that loop's thread.
class loop_pool {
 public:
  explicit loop_pool(const placement_limits& limits = {});
  // Joined, or never started.
  ~loop_pool();

  void start();
  // Waits until every loop has stopped.
  void join();

  // For batch_loop. add() returns the loop's index.
  std::size_t add(batch_loop& loop);
  boost::asio::io_context& dedicated_context(std::size_t index) noexcept { return members_[index].thread.context(); }
  void schedule(std::size_t index);
  void on_loop_stopped();

  // For loop_monitor.
  std::size_t size() const noexcept { return members_.size(); }
  const batch_loop& loop(std::size_t index) const noexcept { return members_[index].loop; }
  bool is_shared(std::size_t index) const noexcept { return members_[index].is_shared; }
  void move_to_shared_thread(std::size_t index) noexcept { members_[index].is_shared = true; }
  void move_to_dedicated_thread(std::size_t index);

 private:
  struct member {
    explicit member(batch_loop& of) : loop(of) {}
    batch_loop& loop;
    loop_thread thread;
    std::atomic<bool> is_shared{false};
  };
  void requeue(member& moved);
  std::vector<loop_thread*> threads();

  placement_limits limits_;
  std::deque<member> members_;
  std::unique_ptr<loop_thread> shared_;
  std::unique_ptr<loop_monitor> monitor_;
  std::atomic<std::size_t> stopped_loops_{0};
};

}  // namespace jackdaw::net
