// Extends restore points with the records that the logs deleted after an earlier time. Calls block on the store.
#pragma once

#include <span>

#include "jackdaw/restore/survey.hpp"
#include "jackdaw/tier/checkpoint.hpp"

namespace jackdaw::restore {

// The last snapshot and checkpoint before that time.
struct earlier_state {
  snapshot source;
  tier::checkpoint samples;

  offset start_of(const partition_key& key) const;
};

// For tiered partitions. Call it before apply_checkpoint(), which can turn segments into a tail.
result<void> add_expired_segments(tier::object_store& store, const metadata::image& image, const earlier_state& earlier,
                                  survey& bucket);
// For backups. Call it after apply_checkpoint(), which starts them at the checkpoint's log start offsets.
result<void> add_expired_backups(tier::object_store& store, const metadata::image& image, const earlier_state& earlier,
                                 survey& bucket);

}  // namespace jackdaw::restore
