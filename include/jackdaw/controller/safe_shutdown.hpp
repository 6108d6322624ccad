// Keeps planned restarts from taking a partition below min.insync.replicas.
#pragma once

#include <optional>
#include <string>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/metadata/image.hpp"

namespace jackdaw::controller {

// Whether the broker should fail its readiness probe because it is out of an ISR. Replicas count as for
// find_lagging_replica. If every active broker lags, the one with the lowest ID passes, so that clients can bootstrap.
bool should_report_lag(const metadata::image& image, broker_id id);

// Decides when a broker that was told to stop begins its controlled shutdown.
class shutdown_gate {
 public:
  // A replica on an offline broker may never return, and never does while the whole cluster is being stopped.
  static constexpr duration offline_timeout = std::chrono::seconds(30);

  enum class action { wait, proceed, give_up };

  shutdown_gate(broker_id self, time_point now, duration timeout)
      : self_(self), deadline_(now + timeout), last_progress_(now) {}

  action poll(const metadata::image& image, const broker_config& config, bool has_controller, time_point now);
  // A partition that needed this broker at the last poll, or an empty string.
  const std::string& blocking_partition() const noexcept { return blocking_partition_; }

 private:
  broker_id self_;
  time_point deadline_;
  time_point last_progress_;  // the last time that the wait did not depend on offline brokers alone
  std::optional<time_point> safe_since_;
  std::string blocking_partition_;
};

}  // namespace jackdaw::controller
