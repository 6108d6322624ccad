// A request's way back to its connection: its place among the answers, also after the connection has gone.
#include <utility>

#include "connection.hpp"

namespace jackdaw::net {

reply_ticket::reply_ticket(connection& c, reply_queue::ticket t) noexcept : connection_(&c), ticket_(t) {
  ++c.tickets_;
}

reply_ticket::~reply_ticket() {
  if (connection_ == nullptr) return;
  if (!connection_->is_closed_) {
    connection_->complete_reply(take_place(),
                                broker::reply::close_connection("a request was dropped without a response"));
  }
  connection_->ticket_gone();
}

void reply_ticket::let_pass() {
  JD_ASSERT(has_turn_, ticket_);
  has_turn_ = false;
  if (connection_->is_closed_) return;
  // It still holds what it held.
  cost_ = std::exchange(connection_->replies_[ticket_].cost, 0);
  connection_->complete_reply(ticket_, broker::reply::nothing());
}

reply_queue::ticket reply_ticket::take_place() {
  if (has_turn_) return ticket_;
  const auto place = connection_->replies_.reserve();
  connection_->replies_[place].cost = cost_;
  return place;
}

void reply_ticket::operator()(broker::reply answer) {
  JD_ASSERT(connection_ != nullptr, ticket_);
  if (answer.what == broker::reply::action::let_pass) return let_pass();
  if (answer.what == broker::reply::action::release) {
    if (connection_->is_closed_) return;
    (has_turn_ ? connection_->replies_[ticket_].cost : cost_) -= answer.released_bytes;
    return connection_->release_memory(answer.released_bytes);
  }
  const auto place = connection_->is_closed_ ? ticket_ : take_place();
  connection& c = *std::exchange(connection_, nullptr);
  if (!c.is_closed_) c.complete_reply(place, std::move(answer));
  c.ticket_gone();
}

}  // namespace jackdaw::net
