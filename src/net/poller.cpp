#include "poller.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <utility>

#include "jackdaw/base/assert.hpp"

namespace jackdaw::net {

namespace {

// Reported whatever the interest is.
constexpr std::uint32_t broken_bits = EPOLLERR | EPOLLHUP;

constexpr std::uint32_t interest_in(readiness what) noexcept {
  return what == readiness::readable ? EPOLLIN : what == readiness::writable ? EPOLLOUT : EPOLLHUP;
}

bool control(int epoll, int operation, int fd, std::uint32_t interest, std::uint64_t key) noexcept {
  epoll_event event{};
  event.events = interest;
  event.data.u64 = key;
  return ::epoll_ctl(epoll, operation, fd, &event) == 0;
}

}  // namespace

bool poller::events::has_sockets() const noexcept { return std::ranges::any_of(all(), is_of_socket); }

poller::poller() : epoll_(::epoll_create1(EPOLL_CLOEXEC)) {
  JD_ASSERT(epoll_, "no file descriptor for epoll:", std::strerror(errno));
}

bool poller::watch(int fd, std::uint32_t interest, source name) noexcept {
  return control(epoll_.get(), EPOLL_CTL_ADD, fd, interest, name);
}

void poller::unwatch(int fd) noexcept { control(epoll_.get(), EPOLL_CTL_DEL, fd, 0, 0); }

void poller::look(events& into, bool may_sleep) noexcept {
  const int count =
      ::epoll_wait(epoll_.get(), into.found_.data(), static_cast<int>(into.found_.size()), may_sleep ? -1 : 0);
  JD_ASSERT(count >= 0 || errno == EINTR, errno);
  into.count_ = static_cast<std::size_t>(std::max(count, 0));
}

void poller::tell_watchers(const events& found) {
  for (const auto& event : found.all()) {
    if (is_of_socket(event)) tell_watcher(event);
  }
}

// Each watcher may close the socket, or begin other waits.
void poller::tell_watcher(const epoll_event& event) {
  const std::uint32_t ready = (event.events & broken_bits) != 0 ? ~std::uint32_t{0} : event.events;
  auto* socket = find(event.data.u64);
  if (socket == nullptr) return;
  const auto waits = socket->waits_;
  const bool is_unwanted = (socket->interest_ & ready & ~socket->waited_for()) != 0;
  for (std::size_t what = 0; what < waits.size(); ++what) {
    if ((waits[what].interest & ready) == 0) continue;
    socket->waits_[what] = {};
    waits[what].watcher->on_ready(static_cast<readiness>(what));
    socket = find(event.data.u64);
    if (socket == nullptr) return;
  }
  if (is_unwanted) socket->set_interest(socket->waited_for());
}

std::uint64_t poller::add(waited_socket& socket) {
  if (free_slots_.empty()) {
    free_slots_.push_back(static_cast<std::uint32_t>(slots_.size()));
    slots_.emplace_back();
  }
  const std::uint32_t number = free_slots_.back();
  free_slots_.pop_back();
  slots_[number].socket = &socket;
  socket_count_.fetch_add(1, std::memory_order_relaxed);
  return std::uint64_t{slots_[number].generation} << 32 | number;
}

void poller::remove(std::uint64_t key) {
  const auto number = static_cast<std::uint32_t>(key);
  slots_[number] = {nullptr, std::max<std::uint32_t>(slots_[number].generation + 1, 1)};
  free_slots_.push_back(number);
  socket_count_.fetch_sub(1, std::memory_order_relaxed);
}

waited_socket* poller::find(std::uint64_t key) const noexcept {
  const slot& of_key = slots_[static_cast<std::uint32_t>(key)];
  return of_key.generation == key >> 32 ? of_key.socket : nullptr;
}

// The kernel allocates only here, so no later change of the interest can fail.
int waited_socket::adopt(unique_fd socket) {
  JD_ASSERT(!is_open());
  key_ = poller_.add(*this);
  interest_ = EPOLLIN;
  if (!control(poller_.fd(), EPOLL_CTL_ADD, socket.get(), interest_, key_)) {
    const int error = errno;
    poller_.remove(key_);
    return error;
  }
  fd_ = std::move(socket);
  return 0;
}

void waited_socket::close() {
  if (!is_open()) return;
  // Closing alone leaves the socket in the set while a copy of its descriptor exists.
  poller_.unwatch(fd_.get());
  poller_.remove(key_);
  fd_.reset();
  waits_ = {};
}

void waited_socket::wait_until(readiness needed, readiness what, stream_watcher& watcher) {
  if (!is_open()) return;
  waits_[static_cast<std::size_t>(what)] = {&watcher, interest_in(needed)};
  set_interest(interest_ | interest_in(needed));
}

std::uint32_t waited_socket::waited_for() const noexcept {
  std::uint32_t interest = 0;
  for (const auto& one : waits_) interest |= one.interest;
  return interest;
}

// Without an interest a broken socket would still be reported at every look: EPOLLONESHOT ends that.
void waited_socket::set_interest(std::uint32_t interest) {
  if (std::exchange(interest_, interest) == interest) return;
  const bool is_set = control(poller_.fd(), EPOLL_CTL_MOD, fd_.get(), interest != 0 ? interest : EPOLLONESHOT, key_);
  JD_ASSERT(is_set, errno);
}

}  // namespace jackdaw::net
