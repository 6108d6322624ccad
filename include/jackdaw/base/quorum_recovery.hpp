// Constants of quorum recovery that the CLI, Raft and the partitions share.
#pragma once

#include <cstdint>
#include <string_view>

namespace jackdaw {

// The action field of a RecoverQuorum request.
enum class recovery_action : std::int8_t {
  describe = 0,
  quarantine_unused_log = 1,
  recover = 2,
  read_offsets = 3,          // from a full copy of the metadata log; includes transactions
  recover_with_offsets = 4,  // on a partial copy
};

// A client with this ID can authenticate before the node is ready, and can then send only RecoverQuorum.
inline constexpr std::string_view recovery_client_id = "jackdaw-quorum-recover";

// A recovery raises the Raft term and all leader epochs to the next multiple of this step, because lost metadata may
// have used the numbers in between.
inline constexpr std::int64_t recovery_epoch_step = 1'000'000;
inline constexpr std::int64_t recovery_producer_id_step = 1'000'000'000'000;

// The number of recoveries that preceded a term or a leader epoch.
template <class Epoch>
constexpr std::int64_t recovery_generation(Epoch epoch) noexcept {
  return epoch.value() / recovery_epoch_step;
}

}  // namespace jackdaw
