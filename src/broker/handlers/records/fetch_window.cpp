// A distant follower keeps several fetches at the leader, which uses them one after the other to send records without
// waiting for acknowledgements. Without that, the window is the one fetch that each request replaces.
//
// Invariants:
//   - Only an offset that the follower has sent counts for the high watermark, never fetch_target::is_ahead.
//   - After a request has moved a partition, no fetch returns what it had read before.
#include "fetch_operation.hpp"
#include "handlers/handlers.hpp"

namespace jackdaw::broker {
namespace {

// The next row is an error for an offset that the follower does not have, so it sends its position again.
void end_stream(shard_state& home, std::uint64_t number, session_slot slot) {
  auto* session = home.sessions.find_numbered(number);
  auto* e = session != nullptr ? session->find(slot) : nullptr;
  if (e == nullptr || !e->acknowledged) return;
  e->target.fetch_offset = no_offset;
  auto* fetch = find_fetch(home, session->fetch);
  if (session->set_due(slot) && fetch != nullptr) fetch->data_arrived(INT32_MAX);
}

}  // namespace

// False if the leader is neither ahead nor at that offset already, so that the entry is an ordinary fetch offset.
bool fetch_operation::take_acknowledgement(const protocol::fetch_request::fetch_topic& topic,
                                           const fetch_target& target) {
  auto* e = incremental_ && is_replica() ? session_->find(topic.topic_id, topic.topic, target.partition) : nullptr;
  if (e == nullptr || why_not_read(*e) != protocol::error_code::none) return false;
  const bool is_there = e->target.fetch_id == target.fetch_id && e->target.fetch_offset == target.fetch_offset &&
                        e->target.log_start == target.log_start;
  if (!e->target.is_ahead && !is_there) return false;
  if (!e->acknowledged) e->acknowledged = std::make_unique<fetch_target>();
  *e->acknowledged = target;
  e->acknowledged->topic_id = e->target.topic_id;
  acknowledgements_.emplace_back(e->slot, *e->acknowledged);
  session_->window.fetched(e->slot, target.fetch_offset, r_->home().now.steady);
  return true;
}

void fetch_operation::send_acknowledgements() {
  send_to_owners(acknowledgements_, [session = terms_.watcher, follower = terms_.reader](
                                        shard_state& owner, session_slot slot, const fetch_target& target) {
    if (owner.partitions.reads().acknowledge(follower, target)) return;
    owner.env.post(session.home, [number = session.fetch_id, slot](shard& s) { end_stream(s.state(), number, slot); });
  });
}

void fetch_operation::enter_window() {
  auto& queued = session_->window.queued;
  is_queued_ = session_->window.was_used = true;
  waits_since_ = r_->home().now.steady;
  auto* current = find_fetch(r_->home(), session_->fetch);
  if (current == nullptr) return take_turn();
  queued.push_back(id_);
  // The follower sends at most twice the window, and must always be able to acknowledge.
  const bool is_full = queued.size() >= protocol::fetch_window_requests * 3 / 2;
  if (is_full || (moves_partitions_ && !current->is_queued_)) current->superseded();
}

void fetch_operation::take_turn() {
  auto& shard = r_->home();
  session_->fetch = id_;
  const auto start = std::max(shard.now.steady, session_->records_sent_at + session_->window.spacing());
  timer_ = shard.timers.schedule(start, [this] {
    timer_ = {};
    is_queued_ = false;
    r_->did_wait(r_->home().now.steady - waits_since_);
    start_reading();
  });
}

void fetch_operation::leave_window() {
  auto& queued = session_->window.queued;
  std::erase(queued, id_);
  if (session_->fetch != id_) return;
  session_->fetch = 0;
  if (queued.empty()) return;
  auto* next = find_fetch(r_->home(), queued.front());
  JD_ASSERT(next != nullptr, queued.front());
  queued.erase(queued.begin());
  next->take_turn();
}

// Responses keep the order of their requests, so this one would wait until each of the others had timed out.
void fetch_operation::end_windows(shard_state& shard, connection_id connection) {
  const auto* c = shard.find_connection(connection);
  if (c == nullptr || c->parked_fetches.size() <= 1) return;
  for (const auto id : std::vector(c->parked_fetches)) {
    auto* other = find_fetch(shard, id);
    if (other != nullptr && other->is_windowed_) other->superseded();
  }
}

}  // namespace jackdaw::broker
