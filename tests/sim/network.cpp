#include "network.hpp"

#include <algorithm>
#include <cstring>
#include <vector>

namespace jackdaw::sim {
namespace {

constexpr duration retransmission_timeout_min = std::chrono::milliseconds(200);
constexpr duration node_user_timeout = std::chrono::seconds(10);  // TCP_USER_TIMEOUT in net/peer_socket.cpp
constexpr duration other_user_timeout = std::chrono::seconds(20);

}  // namespace

std::uint64_t link::take_turn() {
  slots_.emplace_back();
  return first_turn_ + slots_.size() - 1;
}

std::vector<frame_ptr> link::finish_turn(std::uint64_t turn, frame_ptr answer) {
  auto& s = slots_.at(turn - first_turn_);
  s.is_done = true;
  s.answer = std::move(answer);
  std::vector<frame_ptr> out;
  while (!slots_.empty() && slots_.front().is_done) {
    if (slots_.front().answer) out.push_back(std::move(slots_.front().answer));
    slots_.pop_front();
    ++first_turn_;
  }
  return out;
}

link_ptr network::connect(host_id from, host_id to, port p, link_user& user) {
  auto l = std::make_shared<link>();
  l->number = ++last_link_;
  l->from = from;
  l->to = to;
  l->port = p;
  l->user = &user;
  l->backs_off_ = odds.backoff_permille != 0 && random_.below(1000) < odds.backoff_permille;
  links_.emplace(l->number, l);
  const auto* server = servers_.at(to);
  if (!is_blocked(from, to) && !server->is_silent() && !server->listens(p)) break_link(*l);
  return l;
}

void network::send(link& l, frame_ptr frame) { move(l, false, std::move(frame)); }

void network::send_unanswered(link& l, frame_ptr frame) {
  if (odds.doubled_permille != 0 && random_.below(1000) < odds.doubled_permille) {
    auto copy = std::make_shared<buffer>(frame->size());
    std::memcpy(copy->data(), frame->data(), frame->size());
    move(l, false, std::move(copy));
  }
  move(l, false, std::move(frame));
}

void network::answer(link& l, frame_ptr frame) { move(l, true, std::move(frame)); }

duration network::draw_delay(host_id from, host_id to) {
  const auto span = static_cast<std::uint64_t>((odds.delay_max - odds.delay_min).count() + 1);
  auto delay = odds.delay_min + duration(static_cast<std::int64_t>(random_.below(span)));
  if (random_.below(1000) < odds.late_permille) {
    delay += duration(static_cast<std::int64_t>(random_.below(static_cast<std::uint64_t>(odds.late_max.count()))));
  }
  return delay + (is_remote(from, to) ? remote_latency : duration{}) + conditions.latency(from, to);
}

// A null frame is the user's FIN.
void network::move(link& l, bool is_answer, frame_ptr frame) {
  if (!l.is_open || (l.is_closing && !is_answer)) return;
  auto& d = is_answer ? l.back_ : l.out_;
  d.last_due = std::max(d.last_due, time_.now() + draw_delay(l.from, l.to));
  time_.at(d.last_due, [this, kept = links_.at(l.number), is_answer, frame = std::move(frame)]() mutable {
    arrive(kept, is_answer, std::move(frame));
  });
}

void network::arrive(const link_ptr& l, bool is_answer, frame_ptr frame) {
  if (!l->is_open) return;
  if (!is_answer && is_rejected(l->from, l->to)) return break_link(*l);
  auto& d = is_answer ? l->back_ : l->out_;
  if (!can_pass(*l, is_answer) || !d.stuck.empty()) return stick(*l, is_answer, std::move(frame));
  deliver(l, is_answer, std::move(frame));
}

bool network::can_pass(const link& l, bool is_answer) const {
  if (is_answer) return !is_blocked(l.to, l.from);
  return !is_blocked(l.from, l.to) && !servers_.at(l.to)->is_silent() && time_.now() >= l.stalled_until_;
}

void network::deliver(const link_ptr& l, bool is_answer, frame_ptr frame) {
  if (!l->is_open) return;
  if (!is_answer) return arrive_at_server(l, std::move(frame));
  trace_.note(l->from < first_client ? l->from : 0, time_.now(), "answer", l->number, frame->size());
  if (l->user != nullptr) l->user->on_answer(*l, frame);
}

void network::arrive_at_server(const link_ptr& l, frame_ptr frame) {
  auto* server = servers_.at(l->to);
  if (!frame || !server->listens(l->port)) return break_link(*l);
  trace_.note(l->to, time_.now(), "request", l->number, frame->size());
  if (!l->is_accepted) {
    l->is_accepted = true;
    server->accept(*l);
  }
  if (frame->size() == 0) return answer(*l, std::move(frame));
  server->take(l, std::move(frame));
}

// It is sent again and again until it passes, or until one side gives up.
void network::stick(link& l, bool is_answer, frame_ptr frame) {
  auto& d = is_answer ? l.back_ : l.out_;
  d.stuck.push_back(std::move(frame));
  if (d.stuck.size() > 1) return;
  if (l.backs_off_) {
    const auto timeout = !is_answer && l.from < first_client ? node_user_timeout : other_user_timeout;
    const auto backoff = retransmission_timeout_min + 2 * conditions.latency(l.from, l.to) + between(0, 50'000);
    return retransmit(links_.at(l.number), is_answer, backoff, time_.now() + timeout);
  }
  time_.after(between(1'000'000, 4'000'000), [this, kept = links_.at(l.number), is_answer] {
    if (!(is_answer ? kept->back_ : kept->out_).stuck.empty()) break_link(*kept);
  });
}

void network::retransmit(const link_ptr& l, bool is_answer, duration backoff, duration deadline) {
  time_.at(std::min(time_.now() + backoff, deadline), [this, l, is_answer, backoff, deadline] {
    auto& d = is_answer ? l->back_ : l->out_;
    if (!l->is_open || d.stuck.empty()) return;
    if (time_.now() >= deadline || (!is_answer && is_rejected(l->from, l->to))) return break_link(*l);
    if (!can_pass(*l, is_answer)) return retransmit(l, is_answer, 2 * backoff, deadline);
    for (auto& frame : std::exchange(d.stuck, {})) deliver(l, is_answer, std::move(frame));
  });
}

// The frames stay queued until their retransmission arrives, so that later frames cannot overtake them.
void network::flush(link& l, bool is_answer) {
  auto& d = is_answer ? l.back_ : l.out_;
  if (!l.is_open || l.backs_off_ || d.stuck.empty() || servers_.at(l.to)->is_silent()) return;
  time_.after(draw_delay(l.from, l.to), [this, kept = links_.at(l.number), &d, is_answer] {
    if (!can_pass(*kept, is_answer)) return;
    for (auto& frame : std::exchange(d.stuck, {})) deliver(kept, is_answer, std::move(frame));
  });
}

void network::break_link(link& l) {
  if (!l.is_open) return;
  l.is_open = false;
  const auto kept = links_.at(l.number);
  links_.erase(l.number);
  trace_.note(l.from < first_client ? l.from : 0, time_.now(), "broken", l.number, static_cast<std::uint64_t>(l.to));
  const auto latency = conditions.latency(l.from, l.to);
  time_.after(latency + between(50, 2'000), [kept] {
    if (auto* user = std::exchange(kept->user, nullptr)) user->on_closed(*kept, kept->is_accepted);
  });
  if (!l.is_accepted) return;
  time_.after(latency + between(50, 2'000),
              [this, kept] { notify_server_of_close(kept, time_.now() + std::chrono::seconds(10)); });
}

// During a cut the server keeps a half-open connection, until the reset passes or its own timeout expires.
void network::notify_server_of_close(const link_ptr& l, duration deadline) {
  if (!is_blocked(l->from, l->to) || time_.now() >= deadline) return servers_.at(l->to)->hang_up(*l);
  time_.after(std::chrono::milliseconds(500), [this, l, deadline] { notify_server_of_close(l, deadline); });
}

void network::abandon(link& l, bool is_told) {
  l.user = nullptr;
  if (!l.is_open || l.is_closing) return;
  if (is_told && l.backs_off_ && l.is_accepted) {
    move(l, false, nullptr);
    l.is_closing = true;
    return;
  }
  if (is_told) return break_link(l);
  l.out_.stuck.clear();  // its machine is gone, and sends nothing again
  time_.after(between(1'000'000, 4'000'000), [this, kept = links_.at(l.number)] { break_link(*kept); });
}

void network::block(host_id from, host_id to, bool is_blocked) {
  if (is_blocked) {
    blocked_.insert({from, to});
    return;
  }
  blocked_.erase({from, to});
  for (const auto& [number, l] : std::map(links_)) {
    if (l->from == from && l->to == to) flush(*l, false);
    if (l->from == to && l->to == from) flush(*l, true);
  }
}

void network::set_rejecting(host_id id, bool rejects) {
  if (rejects) {
    rejecting_.insert(id);
  } else if (rejecting_.erase(id) != 0) {
    flush_links_of(id);
  }
}

std::vector<link_ptr> network::stall(host_id from, host_id to, duration lasts) {
  std::vector<link_ptr> stalled;
  for (const auto& [number, l] : links_) {
    if (std::min(l->from, first_client) != from || l->to != to || !l->is_accepted || l->is_closing) continue;
    if (!l->backs_off_ && !(l->out_.stuck.empty() && l->back_.stuck.empty())) continue;  // has no retransmission timer
    l->backs_off_ = true;
    l->stalled_until_ = time_.now() + lasts;
    stalled.push_back(l);
  }
  return stalled;
}

void network::reset_user(link& l) {
  auto* user = l.user;
  if (!l.is_open || user == nullptr) return;
  close(l);
  user->on_closed(l, l.is_accepted);
}

void network::bring_back(host_id id) {
  away_.erase(id);
  flush_links_of(id);
}

void network::flush_links_of(host_id id) {
  for (const auto& [number, l] : std::map(links_)) {
    if (l->from != id && l->to != id) continue;
    flush(*l, false);
    flush(*l, true);
  }
}

void network::unblock_all() {
  for (const auto id : std::set(away_)) bring_back(id);
  for (const auto id : std::set(rejecting_)) set_rejecting(id, false);
  for (const auto& [from, to] : std::set(blocked_)) block(from, to, false);
}

void network::set_isolated(bool is_isolated) {
  if (!std::exchange(is_isolated_, is_isolated) || is_isolated) return;
  for (const auto& [number, l] : std::map(links_)) {
    if (is_remote(l->from, l->to)) break_link(*l);
  }
}

void network::server_changed(host_id id) {
  const auto* server = servers_.at(id);
  for (const auto& [number, l] : std::map(links_)) {
    if (l->to == id && !server->is_silent() && (l->is_accepted || !server->listens(l->port))) break_link(*l);
    if (l->to == id && !server->is_silent()) flush(*l, false);
  }
}

std::size_t network::break_between(host_id a, host_id b) {
  std::size_t broken = 0;
  for (const auto& [number, l] : std::map(links_)) {
    if (!((l->from == a && l->to == b) || (l->from == b && l->to == a))) continue;
    break_link(*l);
    ++broken;
  }
  return broken;
}

}  // namespace jackdaw::sim
