// Each client's quota usage on this node. All shards share the meters, because a client's connections are spread over
// them.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "jackdaw/base/guarded.hpp"
#include "jackdaw/metrics/recent_sum.hpp"
#include "jackdaw/security/paced_use.hpp"
#include "jackdaw/security/quotas.hpp"

namespace jackdaw::broker {

// One entity's usage of one kind of quota. Thread-safe. Throttle times are in milliseconds.
class quota_meter {
 public:
  quota_meter(security::quota_kind of_kind, metadata::quota_entity of_entity, const security::rate_window& window)
      : kind(of_kind), entity(std::move(of_entity)), state_(state{security::paced_use(window)}) {}

  // Byte rates, as in security::paced_use.
  std::int32_t charge(double amount, double limit, time_point now);
  std::int32_t wait_before(double amount, double limit, time_point now);
  double portion(double limit, time_point now);

  // Request time, which is not paced.
  void add(double amount, time_point now);
  std::int32_t window_wait(double limit, duration longest, time_point now);

  double per_second(time_point now);
  // The average throttle time of the last minute.
  double wait_ms(time_point now);
  bool is_idle(time_point now);

  const security::quota_kind kind;
  const metadata::quota_entity entity;

 private:
  struct waits {
    metrics::recent_sum count;
    metrics::recent_sum ms;
  };
  struct state {
    security::paced_use used;
    time_point latest = time_point::min();
    std::unique_ptr<waits> waited{};  // null: never throttled

    // Each shard passes the start of its own batch, so times arrive out of order.
    time_point advance(time_point now) noexcept { return latest = std::max(latest, now); }
    std::int32_t throttle(duration wait);
  };
  guarded<state> state_;
};

// Thread-safe. Connections cache their meters, so requests don't take the table's lock.
class quota_meters {
 public:
  using meter_ptr = std::shared_ptr<quota_meter>;

  explicit quota_meters(const security::rate_window& window) : window_(window) {}

  meter_ptr find_or_add(security::quota_kind kind, const metadata::quota_entity& entity);
  std::vector<meter_ptr> list(std::size_t count_max) const;
  void clear() { table_.lock()->meters.clear(); }

  // True for one caller, which must then call sweep() periodically until that returns false.
  bool claim_sweeps() { return !std::exchange(table_.lock()->has_sweeper, true); }
  // Removes idle meters. Returns whether any meter is left.
  bool sweep(time_point now);

 private:
  struct entry {
    meter_ptr meter;
    std::optional<time_point> unused_since;
  };
  struct table {
    std::map<std::pair<security::quota_kind, metadata::quota_entity>, entry> meters;
    bool has_sweeper;
  };

  security::rate_window window_;
  guarded<table> table_;
};

}  // namespace jackdaw::broker
