// Tells nodes from clients on a listener that both use. Nodes free the memory that clients wait for, so a connection
// gets a few bytes to identify itself regardless of memory and connection limits. A client's request is then held until
// the limits allow it.
#include <utility>

#include "claim_limiter.hpp"
#include "connection.hpp"
#include "connection_table.hpp"

namespace jackdaw::net {

void connection::identify() {
  if (origin_ == connection_origin::unknown) {
    origin_ = origin_of_first_bytes(reader_.unread());
    if (origin_ == connection_origin::claims_node && is_stranger_ && socket_.slot != slot_state::admitted &&
        !table_.options().claims->allow(socket_.ip, table_.now().steady))
      identification_bytes_left_ = 0;
  }
  // Repeated while it fails, because the ACL may not be loaded yet.
  if (origin_ != connection_origin::claims_node || is_stranger_ || !table_.handler().may_act_as_node(id_)) return;
  node_slot_ = table_.options().pools->node_connections.try_lease(1);
  if (!node_slot_) return;
  origin_ = connection_origin::node;
  is_gated_ = false;
  socket_.slot = slot_state::admitted;
  change_budget(table_.budgets_.of_nodes());
  table_.node_identified(*this);
}

bool connection::is_identifying() const noexcept {
  return origin_ == connection_origin::unknown ||
         (origin_ == connection_origin::claims_node && is_stranger_ && identification_bytes_left_ != 0);
}

bool connection::pass_gate() {
  if (socket_.slot == slot_state::rejected) end_after_flush("connection limit reached", false);
  if (socket_.slot == slot_state::provisional) stream_->wait(readiness::broken, *this);
  is_gated_ = socket_.slot != slot_state::admitted || !may_read();
  return !is_gated_;
}

void connection::set_slot(slot_state slot) {
  socket_.slot = slot;
  if (slot == slot_state::evicted) return end_after_flush("connection limit reached", false);
  if (is_greeted_) table_.take_turn_later(*this);
}

void connection::change_budget(memory_budget& to) {
  using kind = memory_budget::kind;
  if (is_waiting) table_.take_turn_later(*this);
  budget_->forget(*this);
  charge_reader();
  for (const auto& [of, bytes] :
       {std::pair(kind::partial, reader_bytes_), std::pair(kind::complete, held_bytes_ - reader_bytes_)}) {
    budget_->give_back(of, bytes);
    to.take(of, bytes);
  }
  budget_ = &to;
}

}  // namespace jackdaw::net
