// Responses that show nothing about a partition's lag: throttled ones, and those of a preferred read replica.
#include <fmt/format.h>

#include "jackdaw/link/fetch_state.hpp"

namespace jackdaw::link {
namespace {

// Well below fetch_lag::idle_fetch_time, because only the leader confirms that a mirror is up to date.
constexpr duration read_replica_time = std::chrono::milliseconds(500);
constexpr int unserved_redirects_max = 2;
// Then the read replica is tried again, like a consumer's after metadata.max.age.ms.
constexpr duration direct_fetch_time = std::chrono::minutes(5);

}  // namespace

std::vector<mirror_key> fetch_state::partitions_at(broker_id broker) const {
  std::vector<mirror_key> keys;
  for (const auto& [key, point] : brokers_.at(broker).session.partitions()) keys.push_back(key);
  return keys;
}

source_partition fetch_state::source_of(const mirror_key& key) {
  const auto* p = find(key);
  return p != nullptr ? p->source : source_partition{};
}

void fetch_state::on_listed_end(const mirror_key& key, offset end, time_point now) {
  auto* p = find(key);
  if (p == nullptr || !p->position || end < offset{0} || end > source_offset_max) return;
  // Equal offsets do not prove equal logs before a Fetch response has confirmed the partition.
  if (end <= p->position->log_end && !p->is_confirmed) return;
  p->lag = confirmed_lag(*p);
  p->lag.source_ends_at(end, now);
  p->listed_at = now;
}

bool fetch_state::may_be_behind(const partition& p) const {
  const auto broker = brokers_.find(p.session);
  if (broker == brokers_.end() || !broker->second.throttled_at) return false;
  return p.listed_at < *broker->second.throttled_at && p.position->log_end >= p.lag.source_end();
}

bool fetch_state::is_redirected(const mirror_key& key, partition& p, const row& data, fetch_effects& out,
                                time_point now) {
  const auto point = brokers_.at(p.session).session.partitions().at(key);
  const bool has_valid_end = data.high_watermark >= offset{0} && data.high_watermark <= source_offset_max;
  if (p.read_replica != broker_id{}) {
    // A follower that lags would also report that the logs diverge.
    if (!has_valid_end || data.high_watermark >= point.from) return false;
    fail(key, p, fmt::format("the source's preferred read replica, broker {}, is behind", p.session.value()), now);
    return true;
  }
  const broker_id replica{data.preferred_read_replica};
  if (replica.value() < 0 || replica == p.session || !has_valid_end || (data.records && !data.records->bytes().empty()))
    return false;
  p.is_confirmed = false;
  if (data.high_watermark < point.from) {
    out.out_of_range.emplace_back(key, point);
    fail(key, p, p.error, now);
    return true;
  }
  p.lag.source_ends_at(data.high_watermark, now);
  if (p.unserved_redirects++ == unserved_redirects_max) {
    p.unserved_redirects = 0;
    brokers_.at(p.session).direct_until = now + direct_fetch_time;
    back_off(key, p, std::chrono::milliseconds(2), now);
    return true;
  }
  p.read_replica = replica;
  place(key, p);
  return true;
}

void fetch_state::on_high_watermark(const mirror_key& key, partition& p, offset end, time_point now) {
  if (p.read_replica == broker_id{}) {
    p.lag.source_ends_at(end, now);
    p.is_confirmed = true;
    return;
  }
  p.unserved_redirects = 0;
  // A follower's high watermark can be outdated, so the partition returns to the leader when it is due.
  if (!p.due) schedule(key, p, now + read_replica_time);
}

}  // namespace jackdaw::link
