// Interrupts an io_context's wait without taking a lock. asio::post wakes the waiting thread while it holds the
// scheduler's mutex. If that thread preempts a low-priority caller, it blocks until the caller gets a core again.
#pragma once

#include <sys/eventfd.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/basic_stream_descriptor.hpp>

namespace jackdaw::net {

class loop_interrupter {
 public:
  explicit loop_interrupter(boost::asio::io_context& context)
      : fd_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)), descriptor_(context) {
    if (fd_ < 0) return;
    descriptor_.assign(fd_);
    read_next();
  }

  // Thread-safe. Returns false if the process had no file descriptor for it.
  bool interrupt() const noexcept { return ::eventfd_write(fd_, 1) == 0; }

 private:
  void read_next() {
    descriptor_.async_read_some(boost::asio::buffer(&count_, sizeof count_), [this](auto failure, std::size_t) {
      if (!failure) read_next();
    });
  }

  const int fd_;  // owned by descriptor_
  boost::asio::posix::basic_stream_descriptor<boost::asio::io_context::executor_type> descriptor_;
  eventfd_t count_ = 0;
};

}  // namespace jackdaw::net
