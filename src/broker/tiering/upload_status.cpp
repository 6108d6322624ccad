#include "upload_status.hpp"

#include <algorithm>

#include "partitions/partition.hpp"
#include "remote_leaders.hpp"
#include "tiered_logs.hpp"
#include "tiering.hpp"

namespace jackdaw::broker {
namespace {

void describe_pending_upload(upload_status& status, const led_log& led, offset end) {
  status.state = upload_state::queued;
  const auto found = led.uploads.find(end);
  if (found == led.uploads.end()) return;
  const auto& upload = found->second;
  if (upload.has_slot || upload.copied) status.state = upload_state::uploading;
  if (upload.step.retries.is_failing()) status.state = upload_state::failed;
  status.last_error = upload.last_error;
}

void describe_recovery_point(upload_status& status, const led_log& led, const log::local_segment& oldest,
                             const log::log_config& config) {
  const auto age_of = [now = led.shard.now.wall](timestamp_ms at) {
    return duration_of_ms(std::max<std::int64_t>(subtract_ms(now, at.value).value, 0));
  };
  // Arrival times are not stored, so only a lower bound is known for records from before a restart.
  const bool is_known = oldest.first_arrival.value > 0;
  const auto arrival = is_known ? oldest.first_arrival : std::min(log::newest_arrived(oldest), led.began);
  status.local_only_age = age_of(arrival);
  if (config.remote_max_local_only_ms >= 0 && !config.remote_log_copy_disable)
    status.recovery_point_overdue = age_of(add_ms(arrival, config.remote_max_local_only_ms));
  if (status.state == upload_state::open_transaction || status.state == upload_state::not_replicated)
    status.oldest_pending = age_of(oldest.last_arrival);
}

}  // namespace

upload_status upload_status_of(const tiering& tiers, const partition& p) {
  upload_status status;
  if (p.as_leading() == nullptr || !p.log().config().remote_storage_enable) return status;
  const auto* led = tiers.leaders->find(p.key());
  if (led == nullptr) return {upload_state::active_segment};  // unallocated
  const auto local = led->view_of(p);
  const auto plan = tier::plan_uploads(local, upload_config_of(led->shard, p));
  status.state = plan.next;
  if (plan.eligible > 0) describe_pending_upload(status, *led, local.segments.front().end);
  if (std::max(led->remote().end, local.log_start) < local.local_start && !led->recovery_error.empty())
    status = {upload_state::failed, led->recovery_error};
  if (plan.eligible > 0 && !tiers.leaders->may_use_store()) status.state = upload_state::store_unverified;

  for (const auto& segment : local.segments) {
    if (segment.is_active || plan.next == upload_state::copy_disabled) break;
    status.copy_lag_bytes += static_cast<std::int64_t>(segment.size_bytes);
    ++status.copy_lag_segments;
  }
  if (!led->eligible_since.empty()) status.oldest_pending = led->shard.now.steady - led->eligible_since.front().second;
  if (!local.segments.empty()) describe_recovery_point(status, *led, local.segments.front(), p.log().config());
  if (tier::has_expired_objects(led->remote())) {
    // The amount that earlier leaders expired is unknown.
    status.delete_lag_bytes = led->undeleted.bytes;
    status.delete_lag_segments = std::max<std::int64_t>(led->undeleted.segments, 1);
  }
  return status;
}

}  // namespace jackdaw::broker
