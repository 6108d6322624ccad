#include "connection.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "connection_table.hpp"
#include "peer_ping.hpp"

namespace jackdaw::net {

namespace {

// What one connection may read before others have a turn; and once all of a shard have read so much in a batch.
constexpr std::size_t turn_bytes = 1024 * 1024;
constexpr std::size_t late_turn_bytes = 32 * 1024;
constexpr std::size_t batch_bytes = 2 * turn_bytes;
// What a request costs beyond its bytes while it waits, here and in the handler.
constexpr std::size_t request_overhead = 512;

std::size_t cost_of(const broker::reply& answer) noexcept {
  return answer.bytes.capacity() + answer.slices.capacity() * sizeof(broker::reply_slice);
}

}  // namespace

connection::connection(connection_table& table, broker::connection_id id, accepted_socket from,
                       std::unique_ptr<byte_stream> stream, bool is_stranger)
    : table_(table),
      id_(id),
      socket_(std::move(from)),
      stream_(std::move(stream)),
      budget_(&table.budgets_.of(socket_.use, is_stranger)),
      reader_(is_stranger ? table.options().stranger_frame_bytes : table.options().max_frame_bytes),
      is_stranger_(is_stranger) {
  if (is_stranger_) wait_for_name();
  is_gated_ = table.self_.listeners[socket_.listener].is_inter_broker;
  if (is_gated_) origin_ = connection_origin::unknown;
}

void connection::on_ready(readiness what) {
  if (is_closed_) return;
  switch (what) {
    case readiness::readable:
      is_readable_ = true;
      read();
      break;
    case readiness::writable:
      is_blocked_ = false;
      table_.flush_later(*this);
      break;
    case readiness::broken:
      // No client is left that would wait for the quota's end.
      if (is_muted() || socket_.slot != slot_state::admitted) end_after_flush("the peer disconnected", false);
      break;
  }
}

void connection::mute(duration wait) {
  const time_point until = table_.now().steady + wait;
  if (until <= muted_until_) return;
  if (is_muted()) table_.timers_.cancel(mute_end_);
  muted_until_ = until;
  stream_->wait(readiness::broken, *this);
  mute_end_ = table_.timers_.schedule(until, [this] {
    unmute();
    table_.touch(*this);  // from here on it's the peer's turn
    if (!is_paused_) return;
    is_paused_ = false;
    table_.take_turn_later(*this);
  });
}

void connection::unmute() {
  if (!is_muted()) return;
  table_.timers_.cancel(mute_end_);
  muted_until_ = time_point::min();
}

void connection::read() {
  if (is_closed_ || is_ending_ || !is_reading_ || !greet()) return;
  // Large requests of many connections at once, into memory that is new, would keep small ones waiting.
  const std::size_t most = table_.batch_received_bytes_ < batch_bytes ? turn_bytes : late_turn_bytes;
  std::size_t turn = 0;
  const bool was_inside_frame = is_inside_frame();
  while (start_requests() && is_readable_ && may_read()) {
    if (turn >= most) {
      table_.take_turn_later(*this);
      break;
    }
    const std::size_t limit = read_limit();
    const auto space = reader_.space(table_.scratch());
    const std::size_t asked = std::min({space.size(), most - turn, limit});
    const auto got = stream_->read(space.first(asked));
    if (got.what == io_result::state::some) {
      turn += got.bytes;
      reader_.received(got.bytes);
      if (is_identifying()) identification_bytes_left_ -= static_cast<std::uint16_t>(got.bytes);
      charge_reader();
      // A stream that gives less than asked is empty. What has come since, its end included, ends the next wait at
      // once.
      if (got.bytes < asked) is_readable_ = false;
      continue;
    }
    is_readable_ = false;
    if (got.what == io_result::state::end) end_after_flush("closed by the peer", false);
    if (got.what == io_result::state::failed) end_after_flush(stream_->trouble(got), false);
  }
  table_.received_bytes_ += turn;
  table_.batch_received_bytes_ += turn;
  reader_.leave_scratch();
  if (is_paused_) budget_->end_admission(*this);
  charge_reader();
  note_progress(turn, was_inside_frame);
  if (turn != 0) table_.touch(*this);
  if (turn != 0 && has_pinged_) acknowledge_bytes();
  if (!is_readable_ && !is_ending_) wait_until_readable();
  is_quiet_ = turn == 0 && !is_readable_;
  if (is_parting_) table_.flush_later(*this);
}

void connection::part() {
  is_parting_ = true;
  table_.flush_later(*this);
}

void connection::stop_reading() {
  is_reading_ = false;
  table_.flush_later(*this);
}

// Hands over the whole frames that are there. False when no more should be read now.
bool connection::start_requests() {
  while (!is_ending_) {
    identify();
    if (origin_ == connection_origin::unknown) return true;
    if (is_gated_ && !is_identifying() && !pass_gate()) return false;
    if (!may_start_request()) {
      is_paused_ = true;
      return false;
    }
    std::shared_ptr<buffer> frame;
    switch (reader_.next(frame)) {
      case frame_reader::status::frame: start(std::move(frame)); break;
      case frame_reader::status::need_more: return true;
      case frame_reader::status::bad_size:
        end_after_flush(
            fmt::format("invalid request size of {} bytes; expected 1 to {}", reader_.claimed(),
                        is_stranger_ ? fmt::format("{} before authentication (sasl.server.max.receive.size)",
                                                   table_.options().stranger_frame_bytes)
                                     : fmt::format("{} (socket.request.max.bytes)", table_.options().max_frame_bytes)),
            true);
        break;
    }
  }
  return false;
}

// The quorum never waits for a pool. The limits for one connection still apply.
bool connection::is_exempt_from_pool() const noexcept {
  return socket_.use == listener_use::controllers && !is_stranger_;
}

bool connection::may_read() {
  if (is_exempt_from_pool() || reader_.has_space() || is_identifying()) return true;
  const auto size = reader_.frame_bytes();
  const auto growth = reader_.growth();
  // Only a frame that grows has a buffer of its own already.
  const auto rest = growth != 0 ? size - reader_.held_bytes() : size;
  return budget_->may_read(*this, {std::max(held_bytes_, size), growth, rest}, table_.now().steady);
}

std::size_t connection::read_limit() const noexcept {
  if (is_identifying()) return std::min<std::size_t>(node_claim_bytes, identification_bytes_left_);
  if (reserved) return reserved.amount();
  const bool may_read_ahead = is_exempt_from_pool() || (!is_admitted() && !budget_->is_scarce());
  return may_read_ahead ? SIZE_MAX : reader_.bytes_to_next_size();
}

bool connection::is_from_node() const noexcept {
  return origin_ == connection_origin::node || socket_.use == listener_use::controllers;
}

bool connection::may_start_request() const noexcept {
  if (is_muted()) return false;
  // A request that lets others pass keeps only its ticket. Nodes may have any number: they send those of many clients.
  const auto in_flight = is_from_node() ? replies_.size() : std::max<std::size_t>(replies_.size(), tickets_);
  if (in_flight == 0) return true;
  if (is_stranger_) return false;
  const auto& o = table_.options();
  return in_flight < o.requests_in_flight && held_bytes_ - reader_bytes_ < o.connection_bytes &&
         unsent_bytes_ < o.unsent_reply_bytes;
}

void connection::start(std::shared_ptr<buffer> frame) {
  const bool is_node_ping = is_ping(frame->view()) && is_from_node() && !is_stranger_;
  const std::size_t cost = is_node_ping ? 0 : frame->size() + request_overhead;
  hold(cost);
  budget_->end_admission(*this);
  waiting_since.reset();
  charge_reader();
  progress_at_ = table_.now().steady;
  has_waited_long_ = false;
  if (is_node_ping) {
    has_pinged_ = true;
    return send_pong();
  }
  const auto ticket = replies_.reserve();
  replies_[ticket].cost = cost;
  table_.handler().handle(id_, std::move(frame), reply_ticket(*this, ticket), table_.now());
}

void connection::ticket_gone() {
  --tickets_;
  if (is_orphan_ && !is_held()) delete this;
}

void connection::complete_reply(reply_queue::ticket ticket, broker::reply answer) {
  auto& slot = replies_[ticket];
  JD_ASSERT(!slot.is_ready, ticket);
  if (answer.mute_for > duration::zero()) mute(answer.mute_for);
  if (answer.admits) admit();
  reader_.allow_empty(answer.expects_token);
  if (answer.is_from_node && !is_stranger_) reader_.allow(INT32_MAX);
  const std::size_t cost = cost_of(answer);
  release_memory(slot.cost);
  hold(cost);
  unsent_bytes_ += cost;
  slot.cost = cost;
  slot.answer = std::move(answer);
  slot.ready_at = table_.now().steady;
  slot.is_ready = true;
  ++ready_;
  ++table_.waiting_answers_;
  if (ticket == replies_.first_ticket()) table_.flush_later(*this);
}

void connection::send(bytes_view frame) {
  // More than Raft has in flight to one follower.
  constexpr std::size_t unsent_bytes_max = 64 * 1024 * 1024;
  if (is_ending_ || unsent_bytes_ > unsent_bytes_max) return;
  broker::reply message;
  message.bytes = buffer(frame.size());
  std::copy(frame.begin(), frame.end(), message.bytes.data());
  complete_reply(replies_.reserve(), std::move(message));
}

void connection::look_for_late() {
  for (std::size_t i = 0; i < replies_.size(); ++i) {
    const auto& slot = replies_.at(i);
    if (!slot.is_ready) return;
    if (slot.ready_at != table_.now().steady)
      table_.late_.push_back({replies_.first_ticket() + i, slot.answer.about, slot.ready_at});
  }
}

void connection::count_left(reply_queue::ticket first_before) noexcept {
  const auto left = static_cast<std::uint32_t>(replies_.first_ticket() - first_before);
  ready_ -= left;
  table_.waiting_answers_ -= left;
  if (!table_.late_.empty()) tell_late(first_before);
  if (left != 0) last_left_ = table_.now().steady;
}

// `first` is the ticket of the oldest reply in this write. The turn of a later reply came only with this write.
void connection::tell_late(reply_queue::ticket first) {
  const auto now = table_.now().steady;
  for (const auto& late : std::exchange(table_.late_, {})) {
    if (late.ticket >= replies_.first_ticket() || late.about.row == broker::answer_mark::untold) continue;
    const auto its_turn = late.ticket == first ? std::max(late.ready, last_left_) : now;
    table_.handler().left_late({late.about, late.ready, its_turn, now});
  }
}

void connection::flush() {
  if (is_closed_) return;
  if (is_in_handshake_queue_) {
    if (is_ending_ || is_parting_ || !is_reading_)
      table_.close(*this, is_ending_ ? end_reason_ : "the server is shutting down");
    return;
  }
  std::size_t sent = 0;
  std::size_t freed = 0;
  auto outcome = reply_writer::status::drained;
  if (!is_blocked_) {
    look_for_late();
    const auto first = replies_.first_ticket();
    outcome = writer_.send(*stream_, replies_, table_.scratch(), sent, freed);
    count_left(first);
    table_.sent_bytes_ += sent;
    unsent_bytes_ -= freed;
    release_memory(freed);
    charge(writer_bytes_, writer_.held_bytes() + stream_->held_bytes());
  }
  if (outcome == reply_writer::status::closed) return table_.close(*this, writer_.reason(), writer_.is_fault());
  if (is_ending_) return table_.close(*this, end_reason_, is_protocol_error_);
  if (!has_requests()) {
    // A connection that isn't read counts as idle.
    const bool may_part =
        is_parting_ && (is_quiet_ || is_muted() || is_waiting || socket_.slot != slot_state::admitted);
    if (!is_reading_) return table_.close(*this, "the server is shutting down");
    if (may_part) return table_.close(*this, "the client must refresh its metadata");
    if (is_parting_) {
      is_readable_ = true;  // perhaps: what has come since is taken before it closes
      table_.take_turn_later(*this);
    }
  }
  if (outcome == reply_writer::status::blocked && !std::exchange(is_blocked_, true)) {
    stream_->wait(readiness::writable, *this);
  }
  if (outcome == reply_writer::status::more) table_.take_turn_later(*this);
  if (sent != 0) table_.touch(*this);
  if (sent != 0) pong_due_ = time_point::max();
  resume_if_drained();
}

void connection::resume_if_drained() {
  const auto& o = table_.options();
  // Half of each limit: reading in steps of one request would cost more than waiting a little.
  if (is_paused_ && !is_muted() &&
      (replies_.empty() ||
       (replies_.size() <= o.requests_in_flight / 2 && held_bytes_ - reader_bytes_ <= o.connection_bytes / 2 &&
        unsent_bytes_ <= o.unsent_reply_bytes / 2))) {
    is_paused_ = false;
    table_.take_turn_later(*this);
  }
}

void connection::charge(std::size_t& charged, std::size_t bytes) noexcept {
  if (bytes > charged) {
    hold(bytes - charged);
  } else {
    release_memory(charged - bytes);
  }
  charged = bytes;
}

void connection::end_after_flush(std::string why, bool is_protocol_error) {
  is_ending_ = true;
  is_protocol_error_ = is_protocol_error;
  end_reason_ = std::move(why);
  table_.flush_later(*this);
}

void connection::hold(std::size_t bytes) noexcept {
  held_bytes_ += bytes;
  budget_->take(memory_budget::kind::complete, bytes);
}

void connection::release_memory(std::size_t bytes) noexcept {
  held_bytes_ -= bytes;
  budget_->give_back(memory_budget::kind::complete, bytes);
}

}  // namespace jackdaw::net
