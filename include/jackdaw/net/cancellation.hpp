// Interrupts blocking network calls and backoffs on other threads.
#pragma once

#include <atomic>

#include "jackdaw/base/time.hpp"
#include "jackdaw/net/unique_fd.hpp"

namespace jackdaw::net {

// Thread-safe. It cannot be reset.
class cancellation {
 public:
  cancellation() noexcept;

  void cancel() noexcept;
  bool is_cancelled() const noexcept { return is_cancelled_; }
  // Returns early after cancel().
  void sleep_for(duration time) const noexcept;
  // Readable after cancel(). Negative if the process had no descriptor left; waits then last until their timeout.
  int fd() const noexcept { return event_.get(); }

 private:
  unique_fd event_;
  std::atomic<bool> is_cancelled_ = false;
};

}  // namespace jackdaw::net
