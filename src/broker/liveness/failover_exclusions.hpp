// Computes a broker's fast failover policy from the topics that its shards have excluded or found incomplete. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>

#include "jackdaw/metadata/records.hpp"

namespace jackdaw::broker {

class failover_exclusions {
 public:
  // With more topics than this, the policy disables fast failover instead, which keeps the registration small.
  static constexpr std::size_t listed_topics_max = 100;
  static constexpr std::size_t incomplete_topics_max = 1000;

  explicit failover_exclusions(bool enabled) : enabled_(enabled), policy_{1, enabled, {}} {}

  // Returns the policy version from which the topic is excluded. Calls are counted: each needs its own remove().
  std::int64_t add(const uuid& topic);
  void remove(const uuid& topic);
  // One more replica of the topic is incomplete, or one fewer.
  void count_incomplete(const uuid& topic, bool is_incomplete);
  const metadata::fast_failover_policy& policy() const noexcept { return policy_; }

 private:
  struct exclusion {
    std::size_t count = 0;
    std::int64_t since_version = 0;
  };

  void update_policy();

  bool enabled_;
  metadata::fast_failover_policy policy_;
  std::map<uuid, exclusion> topics_;
  std::map<uuid, std::size_t> incomplete_;
};

}  // namespace jackdaw::broker
