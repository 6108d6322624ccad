// Runs the DNS lookups and OAuth token requests of cluster links. When a source's data center fails, these all block.
// They must not occupy the workers that this cluster needs to reach its own nodes, or delay a shutdown.
#pragma once

#include <cstddef>
#include <list>
#include <memory>

#include "peer_names.hpp"

namespace jackdaw::net {

// Passes jobs on to `run`, but only `limit` at a time. Used on one shard.
class limited_jobs {
 public:
  limited_jobs(std::size_t limit, peer_names::run_function run) : free_(limit), run_(std::move(run)) {}

  void run(unique_function<void()> work, unique_function<void()> done);
  // Drops the jobs that have not started, now and later.
  void close() noexcept;

 private:
  struct job {
    unique_function<void()> work;
    unique_function<void()> done;
  };
  void start_next();

  std::size_t free_;
  peer_names::run_function run_;
  std::list<job> queue_;
  bool is_closed_ = false;
};

// Runs each job on a thread of its own, which a shutdown leaves behind: getaddrinfo() cannot be interrupted.
class detached_jobs {
 public:
  // Runs its argument on the shard. It is called on any thread, but never after close().
  using post_function = unique_function<void(unique_function<void()>)>;

  // `fallback` runs the jobs for which the system refuses a thread.
  detached_jobs(post_function post, peer_names::run_function fallback);
  detached_jobs(const detached_jobs&) = delete;
  detached_jobs& operator=(const detached_jobs&) = delete;
  ~detached_jobs() { close(); }

  // `work` must own everything that it uses. After close(), `done` is destroyed on the job's thread.
  void run(unique_function<void()> work, unique_function<void()> done);
  void close() noexcept;

 private:
  struct mailbox;
  std::shared_ptr<mailbox> mailbox_;
  peer_names::run_function fallback_;
};

}  // namespace jackdaw::net
