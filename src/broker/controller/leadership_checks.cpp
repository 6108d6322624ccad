#include "leadership_checks.hpp"

#include <utility>

namespace jackdaw::broker {

leadership_ticket leadership_checks::begin() {
  const auto* raft = quorum_.raft();
  if (raft == nullptr) return {};
  return {raft->term(), quorum_.mark_time(), raft->last_index()};
}

bool leadership_checks::is_confirmed(const leadership_ticket& ticket) const {
  const auto* raft = quorum_.raft();
  if (raft == nullptr || !raft->is_leader() || raft->term() != ticket.term) return false;
  return raft->commit_index() > ticket.last || raft::has_led_since(*raft, ticket.mark);
}

void leadership_checks::wait(const leadership_ticket& ticket, unique_function<void(result<void>)> done) {
  if (is_confirmed(ticket)) return done({});
  if (quorum_.raft() == nullptr || quorum_.raft()->term() != ticket.term)
    return done(fail(errc::not_leader, "another node became the active controller"));
  waiting_.emplace(ticket.mark, waiter{ticket, std::move(done)});
  quorum_.request_echoes();
}

void leadership_checks::complete_confirmed() {
  while (!waiting_.empty() && is_confirmed(waiting_.begin()->second.ticket))
    waiting_.extract(waiting_.begin()).mapped().done({});
}

void leadership_checks::abandon(const error& why) {
  for (auto& [mark, w] : std::exchange(waiting_, {})) w.done(why);
}

}  // namespace jackdaw::broker
