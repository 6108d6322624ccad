#include "peer_knock.hpp"

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <utility>

#include "peer_links.hpp"

namespace jackdaw::net {
namespace {

// A single packet may be lost.
constexpr int knocks = 3;
constexpr duration next_knock_after = std::chrono::milliseconds(67);
// A timer that comes so late says that this process stood still, not that the other host is silent.
constexpr duration late_knock = std::chrono::milliseconds(100);

// The network, or this host's part of it, can't say whether anybody is there.
bool is_no_answer(int error) noexcept {
  return error == EHOSTUNREACH || error == ENETUNREACH || error == EHOSTDOWN || error == ENETDOWN || error == ETIMEDOUT;
}

}  // namespace

void peer_knock::begin(const result<std::vector<ip_address>>& at) {
  // Without an address there is no sign of a death.
  if (!at || at->empty()) return end(broker::host_state::unknown);
  addresses_ = *at;
  tries_left_ = knocks;
  try_once();
}

void peer_knock::try_once() {
  --tries_left_;
  failures_ = 0;
  for (const auto& ip : addresses_) {
    int error = 0;
    auto made =
        outbound_connection::open(table_.sockets(), {ip, port_}, {table_.scratch()}, *this, no_requests_, error);
    if (!made) on_error(error);
    if (!done_) return;
    if (made) tries_.push_back(std::move(made));
  }
  wait(tries_left_ > 0 ? next_knock_after : timeout_ - (knocks - 1) * next_knock_after);
}

void peer_knock::wait(duration how_long) {
  const time_point due = table_.now() + how_long;
  timer_ = table_.timers().schedule(due, [this, due] {
    if (table_.now() - due > late_knock) tries_left_ = knocks;
    tries_left_ > 0 ? try_once() : end(was_refused_ ? broker::host_state::refuses : broker::host_state::unreachable);
  });
}

void peer_knock::on_error(int error) {
  if (is_no_answer(error)) return;
  const bool is_refusal = error == ECONNREFUSED || error == ECONNRESET;
  was_refused_ = was_refused_ || is_refusal;
  // The node may listen on only one of its host's addresses.
  if (++failures_ >= addresses_.size()) end(was_refused_ ? broker::host_state::refuses : broker::host_state::unknown);
}

void peer_knock::end(broker::host_state state) {
  if (!done_) return;
  give_up();
  table_.knock_ended(*this, [done = std::exchange(done_, nullptr), state]() mutable { done(state); });
}

void peer_knock::give_up() noexcept {
  table_.timers().cancel(timer_);
  for (auto& c : std::exchange(tries_, {})) {
    c->close();
    table_.bury_later(std::move(c));
  }
}

}  // namespace jackdaw::net
