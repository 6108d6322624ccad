// A broker that two leaders report as a slow follower (replica/slow_followers.hpp) is excluded. It coordinates no
// groups, and is the last choice for every partition: it leads only if no other replica can, or if its fast failover
// policy requires that, and it stays in an ISR only while that would otherwise be too small. So an exclusion
// takes no partition offline. Its partitions follow by the walk (walks.hpp). Pure.
#pragma once

#include <chrono>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "jackdaw/base/time.hpp"
#include "jackdaw/metadata/image.hpp"

namespace jackdaw::controller {

struct slow_follower_report {
  broker_id leader;
  broker_id follower;
  broker_epoch follower_epoch;
  bool is_late = true;  // false if the follower is only on probation
};

// Leaders repeat a report while it holds, so one that ends just expires.
class slow_follower_reports {
 public:
  static constexpr duration lifetime = std::chrono::seconds(3);

  // False if it repeats a report.
  bool add(const slow_follower_report& report, time_point now);
  void expire(time_point now);
  bool empty() const noexcept { return reports_.empty(); }
  // The serving brokers that report this registration. A probation keeps an exclusion but starts none, because two
  // links that fail one after the other say nothing about the broker.
  std::vector<broker_id> reporting_leaders(const metadata::image& image,
                                           const metadata::broker_registered& broker) const;

 private:
  struct received_report : slow_follower_report {
    time_point received;
  };
  std::map<std::pair<broker_id, broker_id>, received_report> reports_;  // by follower and leader
};

// Whether every broker that serves can report its write rate and honor an exclusion.
bool supports_exclusion(const metadata::image& image);

// The one broker that is to be excluded, or -1. `may_readmit` is false while reports may still be on their way to a
// new controller.
broker_id broker_to_exclude(const metadata::image& image, const slow_follower_reports& reports, bool may_readmit);

// Excludes that broker and readmits any other. A broker that is excluded or unreachable is omitted from Metadata while
// it is `unresponsive` and leads nothing: it cannot redirect its clients itself.
std::vector<metadata::record> update_exclusions(const metadata::image& image, const slow_follower_reports& reports,
                                                bool may_readmit, const std::set<broker_id>& unresponsive);

}  // namespace jackdaw::controller
