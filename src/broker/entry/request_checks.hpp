// The two checks of a request on the active controller: it must not be outdated when it is executed
// (controller/request_fence.hpp), and its response needs confirmed leadership (controller/leadership_checks.hpp).
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

#include "context/task.hpp"
#include "jackdaw/base/result.hpp"
#include "request.hpp"

namespace jackdaw::broker {

inline std::uint64_t mix_hash(std::uint64_t seed, std::uint64_t value) noexcept {
  seed = (seed ^ value) * 0x9e37'79b9'7f4a'7c15;
  return seed ^ (seed >> 32);
}
inline std::uint64_t mix_hash(std::uint64_t seed, std::string_view text) noexcept {
  return mix_hash(seed, std::hash<std::string_view>{}(text));
}
template <class Id>
  requires requires(Id id) { id.value(); }
std::uint64_t mix_hash(std::uint64_t seed, Id id) noexcept {
  return mix_hash(seed, static_cast<std::uint64_t>(id.value()));
}

// `scope` separates the kinds of keys. Different users never share a key.
template <class... Parts>
fence_key fence_key_of(const request& r, std::string_view scope, const Parts&... parts) noexcept {
  auto key = mix_hash(mix_hash(0, r.from().name), scope);
  ((key = mix_hash(key, parts)), ...);
  return key;
}

// A handler calls these before it submits the request. Without them, the request counts as an admin request, whose key
// is the client ID.
inline void fence_by(request& r, fence_rule rule, fence_key key) {
  r.fencing().rule = rule;
  r.fencing().keys.push_back(key);
}
inline void skip_fence(request& r) noexcept { r.fencing().rule = fence_rule::none; }
// For the requests of a group member. A member without an ID yet has no earlier requests.
inline void fence_by_member(request& r, fence_rule rule, std::string_view scope, std::string_view group,
                            std::string_view member) {
  if (!member.empty()) return fence_by(r, rule, fence_key_of(r, scope, group, member));
  if (r.fencing().keys.empty()) skip_fence(r);
}

// On shard 0, right before the request is executed. If false, the caller must requeue it instead.
bool passes_fence(shard_state& control_shard, request& r);

// On shard 0. `done` runs once; with an error unless this node has been the active controller since the call.
void confirm_leadership(shard_state& control_shard, unique_function<void(result<void>)> done);
// The same from any shard.
task<bool> is_leadership_confirmed(shard_state& shard);

}  // namespace jackdaw::broker
