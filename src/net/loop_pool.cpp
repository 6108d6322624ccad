#include "loop_pool.hpp"

#include <string>

#include "loop_monitor.hpp"

namespace jackdaw::net {

loop_pool::loop_pool(const placement_limits& limits) : limits_(limits) {}

loop_pool::~loop_pool() = default;

std::size_t loop_pool::add(batch_loop& loop) {
  members_.emplace_back(loop);
  return size() - 1;
}

void loop_pool::start() {
  if (size() > 1) {
    shared_ = std::make_unique<loop_thread>([this] { monitor_->schedule_check(); });
    monitor_ = std::make_unique<loop_monitor>(*this, *shared_, limits_);
    for (auto& one : members_) one.is_shared = true;
    shared_->start("shared-loop");
    monitor_->thread().start("loop-monitor");
  }
  for (std::size_t i = 0; i < size(); ++i) members_[i].thread.start("shard-" + std::to_string(i));
  for (std::size_t i = 0; i < size(); ++i) schedule(i);
}

void loop_pool::join() {
  for (auto* thread : threads()) thread->join();
}

void loop_pool::schedule(std::size_t index) {
  member& one = members_[index];
  if (!one.is_shared) return one.thread.enqueue(one.loop);
  shared_->enqueue(one.loop);
  // The monitor may have moved the loop in between, and the shared thread may be stalled.
  if (!one.is_shared) requeue(one);
}

void loop_pool::move_to_dedicated_thread(std::size_t index) {
  members_[index].is_shared = false;
  requeue(members_[index]);
}

void loop_pool::requeue(member& moved) {
  if (shared_->remove(moved.loop)) moved.thread.enqueue(moved.loop);
}

void loop_pool::on_loop_stopped() {
  if (++stopped_loops_ < size()) return;
  for (auto* thread : threads()) thread->stop();
}

std::vector<loop_thread*> loop_pool::threads() {
  std::vector<loop_thread*> all;
  if (shared_) all = {shared_.get(), &monitor_->thread()};
  for (auto& one : members_) all.push_back(&one.thread);
  return all;
}

}  // namespace jackdaw::net
