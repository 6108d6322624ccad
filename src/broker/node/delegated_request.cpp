#include "jackdaw/broker/delegated_request.hpp"

#include <algorithm>

#include "entry/delegation.hpp"
#include "entry/delegation_rules.hpp"
#include "supported_apis.hpp"

namespace jackdaw::broker {

std::optional<std::int16_t> delegated_version(protocol::api_key key, std::int16_t limit) noexcept {
  const auto* entry = find_answered_api(static_cast<std::int16_t>(key));
  if (entry == nullptr || limit < entry->version_min) return std::nullopt;
  return std::min(limit, entry->version_max);
}

result<request_traits> inspect_delegated(bytes_view frame) { return traits_of_request(frame, find_answered_api); }

shard_id shard_for_delegated(const server_info& server, time_point now) noexcept {
  auto index = server.shard_count - 1;
  while (index > 0 && server.monitor->is_stalled(shard_id{index}, now)) --index;
  return shard_id{index};
}

void shard::ask(const delegated_request& delegated, delegated_sink done, now_t now) {
  set_now(now);
  route_delegated(*state_, delegated, std::move(done));
}

}  // namespace jackdaw::broker
