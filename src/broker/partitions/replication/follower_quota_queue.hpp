// The throttled partitions of one fetcher that wait for a replication quota. A partition enters the fetch session only
// after its bytes are reserved, so the burst depends on neither the number of partitions nor the number of fetchers.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "follower_session.hpp"
#include "jackdaw/base/shared_rate.hpp"

namespace jackdaw::broker {

class follower_quota_queue {
 public:
  follower_quota_queue(shared_rate& follower, shared_rate& balancing) : follower_(follower), balancing_(balancing) {}

  void add(const partition_key& key, const partition_fetch& fetch) { queues_[fetch.quotas].waiting[key] = fetch.at; }
  void remove(const partition_key& key);
  bool is_empty() const noexcept;

  struct admission {
    std::vector<shared_rate::reservation> reserved;  // to be held until the response is charged
    duration retry_after{};                          // applies if nothing was reserved
  };
  // Moves partitions into the session, round-robin, as far as the quotas and the response size allow.
  admission admit(follower_session& session, std::int64_t partition_bytes, std::int64_t response_bytes, time_point now);

 private:
  struct queue {
    std::map<partition_key, fetch_position> waiting;
    partition_key last_admitted{};
  };

  shared_rate& follower_;
  shared_rate& balancing_;
  std::map<fetch_quotas, queue> queues_;  // separate, so that an exhausted quota delays only its own partitions
};

}  // namespace jackdaw::broker
