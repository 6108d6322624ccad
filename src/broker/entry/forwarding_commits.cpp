// The timeout of offset commits. A commit that has timed out may still be stored, but never after a later commit of its
// client: it is not submitted again, the coordinator keeps the order of the commits that it has received, and the fence
// rejects one that reaches it late.
#include <utility>

#include "forwarding.hpp"

namespace jackdaw::broker {
namespace {

bool is_offset_commit(const request& r) {
  return r.api().key == protocol::api_key::offset_commit || r.api().key == protocol::api_key::txn_offset_commit;
}

}  // namespace

void forwarding::start_timeout(number n, request& r) {
  if (is_offset_commit(r)) commits_.start(n, r);
}

// The sender applies its own timeout. This one detects the stall, which limits what both nodes hold.
void forwarding::handle_forwarded(request_ptr r, const api_entry& entry) {
  start_timeout(++last_, *r);
  execute(std::move(r), entry);
}

// The coordinator holds a commit until it is stored, so the retries of clients would accumulate without a limit.
void forwarding::execute(request_ptr r, const api_entry& entry) {
  if (is_offset_commit(*r) && commits_.must_reject(*r)) r->timeout().has_expired = true;
  entry.handle(std::move(r));
}

void forwarding::time_out_commit(number n, request& r) {
  if (const auto found = waiting_.find(n); found != waiting_.end()) {
    shard_.timers.cancel(found->second.timer);
    return give_up(n);
  }
  r.timeout().has_expired = true;
  // The requests of a connection leave this state together, and route() then rejects this one.
  if (rechecking_.contains(n)) return;
  if (auto found = away_.extract(n)) {
    shard_.timers.cancel(found.mapped().timer);
    const bool is_stored = found.mapped().frame != nullptr;  // it waits only for this broker's metadata
    return is_stored ? hand_back(n, found.mapped()) : refuse(n, std::move(found.mapped()));
  }
  auto copy = commits_.take_over(r);
  copy->timeout().has_expired = true;
  refuse(n, {std::move(copy), shard_.find_api(static_cast<std::int16_t>(r.api().key))});
}

}  // namespace jackdaw::broker
