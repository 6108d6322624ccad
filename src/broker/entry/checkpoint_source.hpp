// How FetchGroupState gets a checkpoint of the cluster (docs/development/tiered-storage.md#checkpoints).
#pragma once

#include <cstdint>
#include <vector>

#include "context/task.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/coordinator/views/state_transfer.hpp"
#include "jackdaw/metadata/image.hpp"
#include "jackdaw/tier/checkpoint.hpp"

namespace jackdaw::broker {

struct checkpoint_order {
  std::uint32_t number = 0;  // increases within this process
  tier::checkpoint_id restorable;
  // According to the maintenance broker, whose static defaults a dedicated controller does not have. Sorted.
  std::vector<uuid> backed_up_topics;
};

struct captured_checkpoint {
  metadata::image_ptr image;
  coordinator::group_table groups;
  coordinator::state_pages samples;  // frames for tier::decode_checkpoint; at least one
};

class checkpoint_source {
 public:
  // On shard 0 of the active controller. The error says why the checkpoint was abandoned.
  virtual task<result<captured_checkpoint>> take_checkpoint(checkpoint_order order) = 0;

 protected:
  ~checkpoint_source() = default;
};

}  // namespace jackdaw::broker
