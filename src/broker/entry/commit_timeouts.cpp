#include "commit_timeouts.hpp"

#include <algorithm>
#include <chrono>

#include "context/node_pools.hpp"

namespace jackdaw::broker {
namespace {

// A client that waits for each response reaches this only after minutes. One that pipelines its commits would otherwise
// fill its connection's in-flight limit, and its heartbeats would not be read.
constexpr int overdue_per_client_max = 128;

// An estimate that includes the decoded request and the coordinator's records.
std::size_t memory_of_commit(const request& r) { return 2048 + 8 * r.frame()->view().size(); }

}  // namespace

void commit_timeouts::start(std::uint64_t number, request& r) {
  auto& timeout = r.timeout();
  timeout.owner = &r;
  timeout.number = number;
  // The request fence relies on a client waiting for half a second before it moves on.
  const auto ms = std::max<std::int64_t>(shard_.config().offsets_commit_timeout_ms, 1000);
  timeout.deadline = shard_.now.steady + std::chrono::milliseconds(ms);
  running_.push_back(timeout);
  if (!first_deadline_.is_set()) first_deadline_.set(timeout.deadline, [this] { expire(); });
}

request_ptr commit_timeouts::take_over(request& r) {
  if (overdue_by_client_.size() > 2 * clients_after_pruning_) {
    std::erase_if(overdue_by_client_, [](const auto& entry) { return entry.second.expired(); });
    clients_after_pruning_ = overdue_by_client_.size();
  }
  overdue_.push_back(r.timeout());
  r.timeout().memory = shard_.pools().overdue_commits.force_lease(memory_of_commit(r));
  if (const auto* client = r.client()) {
    auto& share = overdue_by_client_[client->info.peer_address];
    share = r.timeout().client = share.expired() ? std::make_shared<char>() : share.lock();
  }
  return r.split_off_response();
}

bool commit_timeouts::must_reject(const request& r) const {
  if (overdue_.empty()) return false;
  if (shard_.pools().overdue_commits.available() == 0) return true;
  const auto* client = r.client();
  const auto found = client != nullptr ? overdue_by_client_.find(client->info.peer_address) : overdue_by_client_.end();
  return found != overdue_by_client_.end() && found->second.use_count() >= overdue_per_client_max;
}

void commit_timeouts::expire() {
  while (!running_.empty() && running_.front().deadline <= shard_.now.steady) {
    const auto& first = running_.front();
    running_.pop_front();
    on_timeout_(first.number, *first.owner);
  }
  if (!running_.empty()) first_deadline_.set(running_.front().deadline, [this] { expire(); });
}

}  // namespace jackdaw::broker
