#include "leadership_checks.hpp"

#include <algorithm>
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
  if (waiting_.empty() || !quorum_.takes_proposals() || quorum_.disk_trouble()) return;
  // Voters of an older release confirm the leadership only by accepting a new entry.
  const auto& raft = *quorum_.raft();
  const auto is_older_voter = [](const auto& f) { return f.second.voter && f.second.lacks_echo; };
  if (raft.last_index() == waiting_.rbegin()->second.ticket.last &&
      std::ranges::any_of(raft.followers(), is_older_voter))
    static_cast<void>(outbox_.propose({}, {}));
}

void leadership_checks::abandon(const error& why) {
  for (auto& [mark, w] : std::exchange(waiting_, {})) w.done(why);
}

}  // namespace jackdaw::broker
