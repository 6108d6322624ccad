// Shows another node that its connection works (peer_watchdog.hpp), however long its requests take.
#include "connection.hpp"
#include "connection_table.hpp"
#include "peer_ping.hpp"
#include "peer_watchdog.hpp"

namespace jackdaw::net {

// A pong overtakes the responses that are not ready. If the first one is ready, its bytes serve the same purpose.
void connection::send_pong() {
  pong_due_ = time_point::max();
  if (has_unsent() && replies_.front().answer.what != broker::reply::action::skip) return;
  broker::reply pong;
  pong.bytes = make_pong();
  complete_reply(replies_.reserve_first(), std::move(pong));
}

// On a slow link, a ping can be many seconds behind a snapshot, so the bytes ahead of it get pongs too.
void connection::acknowledge_bytes() {
  const time_point now = table_.now().steady;
  if (pong_due_ == time_point::max()) pong_due_ = now + peer_watchdog::check_interval;
  if (now >= pong_due_) send_pong();
}

}  // namespace jackdaw::net
