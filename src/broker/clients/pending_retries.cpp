#include "pending_retries.hpp"

namespace jackdaw::broker {
namespace {

// The retry may go to another broker. By this time, a client has read the response or closed the connection.
constexpr duration pending_retry_timeout = std::chrono::minutes(10);

bool is_later_batch(batch_sequence a, batch_sequence b) { return a.epoch > b.epoch || a.follows(b); }

}  // namespace

void pending_retries::note_rejected(const key& k, batch_sequence sequence, time_point now) {
  const auto expires_at = now + pending_retry_timeout;
  if (const auto found = entries_.find(k); found != entries_.end()) {
    auto& e = found->second;
    if (e.expires_at <= now || sequence.epoch > e.last.epoch) e.first = e.last = sequence;
    if (e.first.follows(sequence)) e.first = sequence;
    if (sequence.follows(e.last)) e.last = sequence;
    e.expires_at = expires_at;
    return;
  }
  if (entries_.size() == entries_max && overflow_expires_at_ <= now)
    std::erase_if(entries_, [now](const auto& e) { return e.second.expires_at <= now; });
  if (entries_.size() == entries_max) {
    overflow_expires_at_ = expires_at;
  } else {
    entries_.emplace(k, entry{sequence, sequence, expires_at});
  }
}

// An earlier batch can complete after the rejection, because it waits for replication.
void pending_retries::note_acknowledged(const key& k, batch_sequence sequence) {
  const auto found = entries_.find(k);
  if (found != entries_.end() && !is_later_batch(found->second.last, sequence)) entries_.erase(found);
}

bool pending_retries::may_overtake(const key& k, batch_sequence sequence, time_point now) const {
  // An entry can be stale, and such a client has read every response. librdkafka sends one partition per request.
  if (has_combined_partitions_ && !has_pipelined_) return false;
  if (now < overflow_expires_at_) return true;
  const auto found = entries_.find(k);
  return found != entries_.end() && now < found->second.expires_at && sequence != found->second.first;
}

}  // namespace jackdaw::broker
