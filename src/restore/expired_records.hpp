// Extends restore points with the records that the logs deleted after an earlier time. Calls block on the store.
#pragma once

#include <map>

#include "jackdaw/restore/survey.hpp"

namespace jackdaw::restore {

// One topic before that time.
struct earlier_state {
  snapshot source;
  std::map<partition_id, offset> sampled_starts;

  offset start_of(const partition_key& key) const;
};

// `store` has only the objects from before that time, and `source` is its last snapshot.
result<earlier_state> load_earlier_state(tier::object_store& store, snapshot source, const uuid& topic);

// For tiered partitions. Call it before apply_checkpoint(), which can turn segments into a tail.
result<void> add_expired_segments(tier::object_store& store, const metadata::image& image, const earlier_state& earlier,
                                  survey& bucket);
// For backups. Call it after apply_checkpoint(), which starts them at the checkpoint's log start offsets.
result<void> add_expired_backups(tier::object_store& store, const metadata::image& image, const earlier_state& earlier,
                                 survey& bucket);

}  // namespace jackdaw::restore
