#include "connection_table.hpp"

#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>

#include "jackdaw/broker/known_users.hpp"
#include "jackdaw/net/log.hpp"

namespace jackdaw::net {

namespace {

constexpr std::size_t scratch_bytes = 256 * 1024;

duration idle_grain(const connection_options& options) {
  const duration second = std::chrono::seconds(1);
  return options.max_idle > duration::zero() ? std::min(second, options.max_idle / 8) : second;
}

}  // namespace

connection_table::connection_table(identity self, const connection_options& options, socket_set& sockets,
                                   timer_queue& timers, request_handler& handler, closed_sink on_closed,
                                   handshake_queue::run_function run_on_worker)
    : self_(std::move(self)),
      options_(options),
      sockets_(sockets),
      timers_(timers),
      handler_(handler),
      on_closed_(std::move(on_closed)),
      budgets_(*options.pools, self_.shard, self_.shard_count),
      handshakes_(std::move(run_on_worker)),
      scratch_(scratch_bytes),
      idle_(idle_grain(options)) {}

connection_table::~connection_table() {
  for (auto& c : open_) closed_.push_back(std::move(c));
  for (auto& c : closed_) {
    c->is_closed_ = true;
    c->budget_->forget(*c);
    c->node_slot_.reset();
    c->stream_.reset();
  }
  handshakes_.clear();
  destroy_ended();
}

void connection_table::tell(line kind, const std::string& sentence, std::size_t what) {
  std::uint64_t left_out = 0;
  if (!options_.log_limits->lines.lock()->allow(static_cast<std::size_t>(kind), now_.steady, left_out, what)) return;
  const auto level = kind == line::idle ? spdlog::level::info : spdlog::level::warn;
  if (left_out == 0) {
    log_of(log_component::network).write(level, "{}", sentence);
  } else {
    log_of(log_component::network).write(level, "{} ({} similar messages suppressed)", sentence, left_out);
  }
}

void connection_table::adopt(accepted_socket socket) {
  if (!is_reading_) return on_closed_(socket);
  const broker::connection_id id{opened_++ * self_.shard_count + self_.shard.value()};
  int error = 0;
  const auto& listener = self_.listeners[socket.listener];
  auto stream = listener.tls
                    ? make_tls_stream(sockets_, std::move(socket.fd), listener.tls, listener.takes_plain_text, error)
                    : make_plain_stream(sockets_, std::move(socket.fd), error);
  if (error != 0) {
    tell(line::failed,
         fmt::format("Connection rejected: cannot poll the socket (client={}): {}", socket.peer, std::strerror(error)));
    return on_closed_(socket);
  }
  const bool is_stranger = listener.tls != nullptr || listener.has_login;
  auto c = std::make_unique<connection>(*this, id, std::move(socket), std::move(stream), is_stranger);
  log_of(log_component::network)
      .debug("Connection accepted (connection={} client={} listener={})", id.value(), c->socket().peer, listener.name);
  if (!listener.tls) c->greet();
  c->place_in_table_ = static_cast<std::uint32_t>(open_.size());
  touch(*c);
  c->wait_until_readable();
  if (c->socket().use == listener_use::controllers) on_controller_listeners_.emplace(id, c.get());
  if (c->socket().slot != slot_state::admitted) provisional_.emplace(c->socket().serial, c.get());
  open_.push_back(std::move(c));
}

void connection_table::set_slot(std::uint64_t serial, slot_state slot) {
  const auto found = provisional_.find(serial);
  if (found == provisional_.end()) return;
  found->second->set_slot(slot);
  if (slot == slot_state::admitted) provisional_.erase(found);
}

void connection_table::node_identified(const connection& c) {
  provisional_.erase(c.socket().serial);
  on_node_(c.socket());
}

void connection_table::send(broker::connection_id id, bytes_view frame) {
  if (const auto found = on_controller_listeners_.find(id); found != on_controller_listeners_.end())
    found->second->send(frame);
}

void connection_table::introduce(connection& c, std::string certificate_subject) {
  const auto& listener = self_.listeners[c.socket().listener];
  if (!listener.has_login) c.admit();
  handler_.open_connection({c.id(), listener.name, c.socket().peer, std::move(certificate_subject)}, now_);
}

void connection_table::take_turns() {
  // Those who want another turn get it in the next batch.
  for (connection* c : std::exchange(turns_, {})) {
    c->is_in_turn_list_ = false;
    if (c->is_closed_) continue;
    if (c->has_unsent()) flush_later(*c);
    c->read();
  }
}

bool connection_table::flush() {
  closed_some_ = false;
  // Closing a connection may make answers of others ready, so the list may grow while it is worked off.
  for (std::size_t i = 0; i < flushes_.size(); ++i) {
    flushes_[i]->is_in_flush_list_ = false;
    flushes_[i]->flush();
  }
  flushes_.clear();
  if (received_bytes_ + sent_bytes_ > release_scratch_at_) release_scratch_later();
  resume_waiting();
  return closed_some_;
}

// Otherwise a single peak would leave every shard's scratch area resident.
void connection_table::release_scratch_later() {
  release_scratch_at_ = UINT64_MAX;
  timers_.schedule(now_.steady + std::chrono::seconds(5), [this] {
    release_scratch_at_ = received_bytes_ + sent_bytes_ + large_allocation_bytes;
    const auto page = static_cast<std::size_t>(::getpagesize());
    void* start = scratch_.data();
    std::size_t size = scratch_.size();
    if (std::align(page, page, start, size) != nullptr) ::madvise(start, size - size % page, MADV_DONTNEED);
  });
}

void connection_table::destroy_ended() noexcept {
  if (closed_.empty()) return;
  std::erase_if(turns_, [](const connection* c) { return c->is_closed_; });
  std::erase_if(flushes_, [](const connection* c) { return c->is_closed_; });
  for (auto& c : closed_) {
    // What the handler still holds of it may be dropped much later.
    if (c->is_held()) c.release()->is_orphan_ = true;
  }
  closed_.clear();
}

void connection_table::touch(connection& c) noexcept {
  idle_.touch(c, now_.steady);
  if (!idle_timer_armed_) arm_idle_timer();
}

void connection_table::flush_later(connection& c) {
  if (!std::exchange(c.is_in_flush_list_, true)) flushes_.push_back(&c);
}

void connection_table::take_turn_later(connection& c) {
  if (!std::exchange(c.is_in_turn_list_, true)) turns_.push_back(&c);
}

void connection_table::close(connection& c, const std::string& why, bool is_protocol_error) {
  if (std::exchange(c.is_closed_, true)) return;
  closed_some_ = true;
  if (is_protocol_error) {
    tell_fault(c, why);
  } else {
    log_of(log_component::network)
        .debug("Connection closed (connection={} client={}): {}", c.id().value(), c.socket().peer, why);
  }
  on_controller_listeners_.erase(c.id());
  provisional_.erase(c.socket().serial);
  c.unmute();
  timers_.cancel(c.stranger_end_);
  c.budget_->forget(c);
  c.node_slot_.reset();
  idle_.remove(c);
  if (c.is_greeted_) handler_.close_connection(c.id(), now_);
  waiting_answers_ -= std::exchange(c.ready_, 0);
  c.reader_ = frame_reader(0);
  c.charge_reader();
  c.release_memory(c.held_bytes());
  c.stream_.reset();
  on_closed_(c.socket());
  // The last one takes the place of the one that goes.
  const std::uint32_t place = c.place_in_table_;
  closed_.push_back(std::move(open_[place]));
  if (place + 1 != open_.size()) {
    open_[place] = std::move(open_.back());
    open_[place]->place_in_table_ = place;
  }
  open_.pop_back();
}

void connection_table::tell_fault(const connection& c, const std::string& why) {
  const auto& listener = self_.listeners[c.socket().listener].name;
  if (const auto refused = c.stream_->certificate_refusal())
    return handler_.login_refused({listener, "mTLS", c.socket().peer, refused->subject, refused->why}, now_);
  tell(line::protocol_error,
       fmt::format("Connection closed after an error (client={} listener={}): {}", c.socket().peer, listener, why),
       std::hash<std::string>{}(listener + why));
}

void connection_table::arm_idle_timer() {
  idle_hook* oldest = idle_.oldest();
  if (oldest == nullptr || options_.max_idle <= duration::zero()) return;
  idle_timer_armed_ = true;
  timers_.schedule(oldest->touched + options_.max_idle, [this] {
    idle_timer_armed_ = false;
    close_idle();
    if (!idle_timer_armed_) arm_idle_timer();
  });
}

void connection_table::close_idle() {
  for (idle_hook* hook = idle_.oldest(); hook != nullptr; hook = idle_.oldest()) {
    if (hook->touched + options_.max_idle > now_.steady) return;
    auto& c = static_cast<connection&>(*hook);
    if ((c.has_requests() || c.is_muted()) && !c.has_unsent()) {
      idle_.touch(c, now_.steady);  // it waits for us
      continue;
    }
    const auto idle_ms = std::chrono::duration_cast<std::chrono::milliseconds>(now_.steady - hook->touched).count();
    tell(line::idle, fmt::format("Idle connection closed: connections.max.idle.ms exceeded (client={} idle_ms={})",
                                 c.socket().peer, idle_ms));
    close(c, "idle");
  }
}

void connection_table::make_room(std::size_t count, duration idle_for, std::string_view why) {
  std::vector<connection*> chosen;
  for (auto* hook = idle_.oldest(); hook != nullptr && chosen.size() < count; hook = idle_.after(*hook)) {
    if (hook->touched + idle_for > now_.steady) break;
    auto& c = static_cast<connection&>(*hook);
    if (c.socket().slot != slot_state::admitted) continue;  // it has no slot to give up
    const bool waits_for_us = c.has_requests() && !c.has_unsent();
    // Clients may use the listener for brokers, too; a broker makes an idle connection anew.
    const bool is_forgotten = c.socket().use != listener_use::controllers && !waits_for_us;
    if (idle_for == duration::zero() ? c.socket().use == listener_use::clients : is_forgotten) chosen.push_back(&c);
  }
  for (connection* c : chosen) {
    tell(line::gave_way, fmt::format("Longest-idle connection closed (client={}): {}", c->socket().peer, why));
    close(*c, "evicted for a new connection");
  }
}

void connection_table::watch_pressure() {
  if (pressure_timer_armed_) return;
  pressure_timer_armed_ = true;
  timers_.schedule(now_.steady + options_.stall_under_pressure / 10, [this] {
    pressure_timer_armed_ = false;
    close_stalled();
    if (!budgets_.has_waiting()) return;
    // A stalled shard would keep the only overdraft of a size class. The others ask again when they run.
    for (auto& pool : options_.pools->pools) {
      for (auto& overdraft : pool.overdrafts) overdraft.revoke_grants();
      for (auto& bypass : pool.bypasses) bypass.bytes.revoke_grants();
    }
    // A stalled connection may be on a shard that has no other reason to run.
    for (std::uint32_t i = 0; i < self_.shard_count; ++i) options_.pools->wake(shard_id{i});
  });
}

void connection_table::close_stalled() {
  std::vector<connection*> stalled;
  for (const auto& c : open_) {
    if (c->budget_->is_under_pressure() && c->is_stalled()) stalled.push_back(c.get());
  }
  for (connection* c : stalled) {
    tell(line::stalled,
         fmt::format(
             "Stalled connection closed: it held memory that other connections were waiting for (client={} bytes={})",
             c->socket().peer, c->held_bytes()));
    close(*c, "stalled under memory pressure");
  }
}

void connection_table::resume_waiting() {
  if (!budgets_.is_under_pressure()) return;
  // Long enough to outlast stalled connections that were given the bypass first.
  const auto recent = now_.steady - 2 * options_.stall_under_pressure;
  for (auto& budget : budgets_) {
    for (auto* hook : budget.take_resumed(recent)) take_turn_later(static_cast<connection&>(*hook));
  }
  watch_pressure();
}

void connection_table::part_with_clients() {
  for (const auto& c : open_) {
    if (c->socket().use != listener_use::controllers) c->part();
  }
}

void connection_table::close_when_idle(const std::vector<broker::connection_id>& ids) {
  for (const auto& c : open_) {
    if (std::ranges::binary_search(ids, c->id())) c->part();
  }
}

bool connection_table::has_clients() const noexcept {
  return std::any_of(open_.begin(), open_.end(),
                     [](const auto& c) { return c->socket().use != listener_use::controllers; });
}

void connection_table::stop_reading() {
  is_reading_ = false;
  for (const auto& c : open_) c->stop_reading();
}

bool connection_table::has_unsent() noexcept {
  return std::any_of(open_.begin(), open_.end(), [](const auto& c) { return c->has_unsent(); });
}

void connection_table::close_on_listener(const std::string& listener, const std::string& why) {
  std::vector<connection*> found;
  for (const auto& c : open_) {
    if (name_of_listener(c->socket().listener) == listener) found.push_back(c.get());
  }
  for (auto* c : found) close(*c, why);
}

void connection_table::close_all(const std::string& why) {
  while (!open_.empty()) close(*open_.back(), why);
}

}  // namespace jackdaw::net
