// A connection while it is a stranger: the TLS handshake, and the time that it has for that and for its login.
#include <fmt/format.h>

#include <utility>

#include "connection.hpp"
#include "connection_table.hpp"

namespace jackdaw::net {

void connection::wait_for_name() {
  const auto patience = table_.options().stranger_patience;
  stranger_end_ = table_.timers_.schedule(table_.now().steady + patience, [this, patience] {
    end_after_flush(fmt::format("authentication timed out after {} s",
                                std::chrono::duration_cast<std::chrono::seconds>(patience).count()),
                    true);
  });
}

bool connection::greet() {
  if (is_greeted_) return true;
  // Controllers are few, and an election must not wait behind the handshakes of clients.
  if (!stream_->has_handshake() || socket_.use == listener_use::controllers) return take_greeting(stream_->greet());
  if (std::exchange(is_in_handshake_queue_, true)) return false;
  ++tickets_;
  using place = handshake_queue::place;
  const auto first = socket_.use == listener_use::brokers ? place::of_broker : place::last;
  table_.handshakes_.add(stream_, std::exchange(has_begun_handshake_, true) ? place::begun : first,
                         [this](const io_result& outcome) {
                           is_in_handshake_queue_ = false;
                           if (!is_closed_) {
                             if (!is_ending_ && take_greeting(outcome)) table_.take_turn_later(*this);
                             table_.flush_later(*this);
                           }
                           ticket_gone();
                         });
  return false;
}

bool connection::take_greeting(const io_result& outcome) {
  if (outcome.what == io_result::state::full) {
    is_readable_ = false;
    if (stream_->has_refused()) end_soon(outcome);
    wait_until_readable();
    return false;
  }
  if (outcome.what != io_result::state::some) {
    is_readable_ = false;
    const bool is_end = outcome.what == io_result::state::end;
    end_after_flush(is_end ? "closed by the peer" : stream_->trouble(outcome), !is_end);
    return false;
  }
  is_greeted_ = true;
  table_.introduce(*this, stream_->peer_subject());
  return true;
}

// Some clients never close what was refused.
void connection::end_soon(const io_result& outcome) {
  constexpr duration time_to_read = std::chrono::seconds(1);
  if (!is_stranger_ || std::exchange(is_refused_, true)) return;
  table_.timers_.cancel(stranger_end_);
  stranger_end_ = table_.timers_.schedule(table_.now().steady + time_to_read,
                                          [this, why = stream_->trouble(outcome)] { end_after_flush(why, true); });
}

void connection::admit() {
  if (!std::exchange(is_stranger_, false)) return;
  table_.timers_.cancel(stranger_end_);
  reader_.allow(table_.options().max_frame_bytes);
  change_budget(table_.budgets_.of(socket_.use, false));
  if (origin_ == connection_origin::claims_node) table_.take_turn_later(*this);
}

}  // namespace jackdaw::net
