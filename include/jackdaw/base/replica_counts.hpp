// The defaults of the replication factor and of min.insync.replicas.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace jackdaw {

inline constexpr std::string_view replication_factor_key = "default.replication.factor";
inline constexpr std::string_view min_isr_key = "min.insync.replicas";

// The default replication factor of a cluster with enough brokers.
inline constexpr std::int16_t full_replication_factor = 3;

// A slow replica leaves an ISR only if this many remain, whatever min.insync.replicas allows.
inline constexpr std::size_t isr_size_without_slow_replica = 2;

// Takes the place of min.insync.replicas where no user has set it. It is not a valid value of the setting.
inline constexpr std::int32_t unset_min_isr = 0;

// With fewer than three replicas, a minimum of 2 would reject writes during every restart.
constexpr std::int32_t resolve_min_isr(std::int32_t setting, std::size_t replication_factor) noexcept {
  if (setting != unset_min_isr) return setting;
  return replication_factor >= std::size_t{full_replication_factor} ? 2 : 1;
}

}  // namespace jackdaw
