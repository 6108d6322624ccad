#include "jackdaw/net/cancellation.hpp"

#include <sys/eventfd.h>

#include "wait_budget.hpp"

namespace jackdaw::net {

cancellation::cancellation() noexcept : event_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {}

void cancellation::cancel() noexcept {
  is_cancelled_ = true;
  ::eventfd_write(event_.get(), 1);
}

void cancellation::sleep_for(duration time) const noexcept { wait_budget(time, 0, this).wait(-1, 0); }

}  // namespace jackdaw::net
