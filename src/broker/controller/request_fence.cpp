#include "request_fence.hpp"

#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>
#include <chrono>
#include <utility>

namespace jackdaw::broker {
namespace {

// Where concurrent requests and a retry look alike, a client is assumed to wait at least this long for a response.
constexpr duration client_timeout_min = std::chrono::milliseconds(500);
// Linux retransmits from a closed socket for less than two minutes.
constexpr duration fence_generation_age = std::chrono::minutes(2);
constexpr std::size_t fence_generation_keys = 100'000;

struct key_use {
  std::uint64_t connection = 0;
  std::uint64_t sequence = 0;
  time_point arrived{};
  time_point executed{};
};

// Whether `last` may be a later request of the client that sent `stamp`.
bool may_supersede(const key_use& last, fence_rule rule, const request_stamp& stamp, time_point now) {
  if (rule == fence_rule::shared) {
    if (stamp.is_rechecked) return last.arrived > stamp.arrived + client_timeout_min;
    const auto since = last.connection == stamp.connection ? stamp.arrived : stamp.sent_after;
    if (now - since < retransmission_delay_min) return false;
  }
  if (last.connection == stamp.connection) return last.sequence > stamp.sequence;
  if (rule == fence_rule::shared) return last.arrived > stamp.sent_after;
  const bool is_awaited = stamp.is_rechecked && (rule == fence_rule::exclusive || stamp.is_never_retried);
  return last.executed > (is_awaited ? stamp.arrived : stamp.sent_after);
}

}  // namespace

// Two generations bound the memory without a timer or a list.
struct request_fence::history {
  using table = boost::unordered_flat_map<fence_key, key_use>;

  const key_use* find(fence_key key) const {
    if (const auto found = recent.find(key); found != recent.end()) return &found->second;
    const auto found = older.find(key);
    return found != older.end() ? &found->second : nullptr;
  }
  void record(fence_key key, key_use use, time_point now) {
    if (recent.size() >= fence_generation_keys || (!recent.empty() && now >= began + fence_generation_age)) {
      older = std::exchange(recent, {});
      forgotten_until = std::exchange(older_until, last_use);
    }
    if (recent.empty()) began = now;
    last_use = now;
    recent.insert_or_assign(key, use);
  }

  // Requests that are in flight behind a rejected one must not overtake its second attempt.
  bool follows_rejected(const request_stamp& stamp) {
    const auto found = first_rejected.find(stamp.connection);
    if (found == first_rejected.end()) return false;
    if (!stamp.is_rechecked) return stamp.sequence > found->second;
    first_rejected.erase(found);
    return false;
  }
  void record_rejected(const request_stamp& stamp) {
    if (stamp.is_rechecked) return;
    // Closed connections leave their entries behind.
    if (first_rejected.size() >= fence_generation_keys) first_rejected.clear();
    first_rejected.try_emplace(stamp.connection, stamp.sequence);
  }

  table recent;
  table older;
  boost::unordered_flat_map<std::uint64_t, std::uint64_t> first_rejected;  // sequence by connection
  time_point began{};                                                      // of `recent`
  time_point last_use{};
  time_point older_until = time_point::min();
  time_point forgotten_until = time_point::min();
};

request_fence::request_fence(raft_term term, time_point known_from)
    : term_(term), known_from_(known_from), history_(std::make_unique<history>()) {}

request_fence::~request_fence() = default;

bool request_fence::is_outdated(const fenced_request& r, const request_stamp& stamp, time_point now) const {
  // A retry from before the history would not be found in it.
  const auto history_start = std::max(known_from_, history_->forgotten_until);
  const bool may_be_retransmitted = !stamp.is_rechecked && now < history_start + fence_generation_age;
  const auto sent = may_be_retransmitted ? stamp.sent_after : stamp.arrived;
  if (sent + client_timeout_min < history_start && !(stamp.is_rechecked && stamp.is_never_retried)) return true;
  const auto* end = r.superseded_by ? history_->find(*r.superseded_by) : nullptr;
  if (end != nullptr && end->executed > stamp.arrived + client_timeout_min) return true;
  return std::ranges::any_of(r.keys, [&](fence_key key) {
    const auto* last = history_->find(key);
    return last != nullptr && may_supersede(*last, r.rule, stamp, now);
  });
}

fence_verdict request_fence::admit(const fenced_request& r, time_point now) {
  if (r.stamp && history_->follows_rejected(*r.stamp)) return fence_verdict::outdated;
  if (r.keys.empty()) return fence_verdict::admitted;
  if (r.term && *r.term != term_) return fence_verdict::other_epoch;
  if (r.stamp && is_outdated(r, *r.stamp, now)) {
    history_->record_rejected(*r.stamp);
    return fence_verdict::outdated;
  }
  const key_use use = r.stamp ? key_use{r.stamp->connection, r.stamp->sequence, r.stamp->arrived, now}
                              : key_use{.arrived = now, .executed = now};
  for (const auto key : r.keys) {
    // Concurrent requests are admitted out of order, and the latest arrival must not be forgotten.
    const auto* last = r.rule == fence_rule::shared ? history_->find(key) : nullptr;
    history_->record(key, last != nullptr && last->arrived > use.arrived ? *last : use, now);
  }
  return fence_verdict::admitted;
}

}  // namespace jackdaw::broker
