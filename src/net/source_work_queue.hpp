// Runs one shard's DNS lookups and OAuth token requests for cluster links, one at a time. When a source's data center
// fails, these all block. They must not occupy every `dns` worker, which this cluster needs to reach its own nodes.
#pragma once

#include <list>
#include <utility>

#include "jackdaw/broker/environment.hpp"

namespace jackdaw::net {

class source_work_queue {
 public:
  using function = unique_function<void()>;

  explicit source_work_queue(broker::environment& environment) noexcept : environment_(environment) {}

  // `work` runs on a worker, and then `done` on the shard.
  void run_token_request(function work, function done) { add(token_requests_, {std::move(work), std::move(done)}); }
  void run_lookup(function work, function done) { add(lookups_, {std::move(work), std::move(done)}); }
  // Drops the jobs that have not started, now and later.
  void close() noexcept {
    is_closed_ = true;
    token_requests_.clear();
    lookups_.clear();
  }

 private:
  struct job {
    function work;
    function done;
  };

  void add(std::list<job>& queue, job added) {
    if (is_closed_) return;
    queue.push_back(std::move(added));
    if (!is_running_) start_next();
  }

  // The queues take turns, so that a failing name server or token endpoint does not starve the other queue.
  void start_next() {
    ran_token_request_ = !token_requests_.empty() && (!ran_token_request_ || lookups_.empty());
    auto& queue = ran_token_request_ ? token_requests_ : lookups_;
    is_running_ = !queue.empty();
    if (!is_running_) return;
    auto next = std::move(queue.front());
    queue.pop_front();
    environment_.run_on_worker(broker::work_class::dns, std::move(next.work),
                               [this, done = std::move(next.done)]() mutable {
                                 start_next();
                                 done();
                               });
  }

  broker::environment& environment_;
  std::list<job> token_requests_;
  std::list<job> lookups_;
  bool ran_token_request_ = false;
  bool is_running_ = false;
  bool is_closed_ = false;
};

}  // namespace jackdaw::net
