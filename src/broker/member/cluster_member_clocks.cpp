// Whose clocks this node's is compared with.
#include "cluster_member.hpp"
#include "context/node_pools.hpp"

namespace jackdaw::broker {

void cluster_member::heard_clock(broker_id from, timestamp_ms theirs) {
  const bool is_news = clock_.heard(from, theirs, shard_.now);
  // Every message says the time: once it is known, comparing every few seconds is enough.
  if (is_news && !clock_.is_agreed() && quorum_.is_open()) compare_clocks();
}

void cluster_member::compare_clocks() {
  std::set<broker_id> others;
  bool is_one_away = false;
  for (const auto& v : controllers()) others.insert(v.id);
  for (const auto& [id, b] : state_.committed()->brokers()) {
    if (!b->fenced) others.insert(id);
    is_one_away = is_one_away || (b->fenced && id != shard_.node_id());
  }
  others.erase(shard_.node_id());
  clock_.compare(others, is_one_away, shard_.now);
  share_time();
  if (roles_ && roles_->coordinator) roles_->coordinator->clocks_compared();
  if (const auto text = clock_.complaint(shard_.now); !text.empty()) shard_.log(log_level::warning, text);
}

void cluster_member::share_time() const { shard_.pools().cluster_time.set(clock_.for_retention(shard_.now)); }

}  // namespace jackdaw::broker
