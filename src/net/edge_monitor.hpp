// The only file that uses Asio's internal reactor interface, in the way that asio::signal_set does. The public
// async_wait() calls epoll_ctl() for every wait. An operation that never completes needs that call only once.
#pragma once

#include <array>
#include <boost/asio/detail/epoll_reactor.hpp>
#include <boost/asio/io_context.hpp>
#include <cstddef>
#include <utility>

#include "socket_set.hpp"

namespace jackdaw::net {

// Reports the edge-triggered epoll events of one socket. It neither owns nor closes the file descriptor.
class edge_monitor {
 public:
  class listener {
   public:
    // Runs on the context's thread under Asio's lock for the socket, so it must not call the monitor. An error is
    // reported as `broken` first, and then as every other enabled state. Events may be spurious.
    virtual void on_edge(readiness state) = 0;

   protected:
    ~listener() = default;
  };

  // Reports only `broken` until enable() is called.
  edge_monitor(boost::asio::io_context& context, int fd, listener& to)
      : context_(context),
        reactor_(boost::asio::use_service<reactor>(context)),
        fd_(fd),
        operations_{{{to, readiness::readable}, {to, readiness::writable}, {to, readiness::broken}}} {
    reactor_.init_task();
    error_ = reactor_.register_internal_descriptor(reactor::except_op, fd_, data_, &operation_of(readiness::broken));
  }
  edge_monitor(const edge_monitor&) = delete;
  edge_monitor& operator=(const edge_monitor&) = delete;
  // Waits for an on_edge() call that is running on another thread. No call follows.
  ~edge_monitor() {
    reactor_.deregister_internal_descriptor(fd_, data_);
    reactor_.cleanup_descriptor_data(data_);
    for (const auto& one : operations_) {
      if (one.is_started) context_.get_executor().on_work_finished();
    }
  }

  // The errno of a failed registration, or 0. A failed monitor can only be destroyed.
  int error() const noexcept { return error_; }
  // Returns true if this call enabled `state`. The monitor then also reports it if the socket is ready already.
  bool enable(readiness state) {
    if (state == readiness::broken || std::exchange(operation_of(state).is_started, true)) return false;
    const int type = state == readiness::readable ? reactor::read_op : reactor::write_op;
    reactor_.start_op(type, fd_, data_, &operation_of(state), false, false);
    return true;
  }

 private:
  using reactor = boost::asio::detail::epoll_reactor;
  using reactor_op = boost::asio::detail::reactor_op;
  struct operation : reactor_op {
    operation(listener& to, readiness of) : reactor_op({}, report, ignore), target(to), state(of) {}
    static status report(reactor_op* base) {
      auto& self = *static_cast<operation*>(base);
      self.target.on_edge(self.state);
      return not_done;
    }
    // Asio calls this function to destroy the operation, but the monitor owns it.
    static void ignore(void*, boost::asio::detail::operation*, const boost::system::error_code&, std::size_t) {}

    listener& target;
    readiness state;
    bool is_started = false;  // by start_op(), which counts it as work of the context
  };
  operation& operation_of(readiness state) noexcept { return operations_[static_cast<std::size_t>(state)]; }

  boost::asio::io_context& context_;
  reactor& reactor_;
  reactor::per_descriptor_data data_ = nullptr;
  int fd_;
  int error_ = 0;
  std::array<operation, 3> operations_;
};

}  // namespace jackdaw::net
