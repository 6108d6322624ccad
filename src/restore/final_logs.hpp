// Extends the restore of a deleted topic to its last records (tier/final_upload.hpp).
#pragma once

#include <map>
#include <span>
#include <string>

#include "jackdaw/restore/survey.hpp"
#include "jackdaw/tier/final_upload.hpp"

namespace jackdaw::restore {

using final_logs = std::map<partition_id, tier::final_log>;

// For each partition, that of the replica with the most records whose objects exist. Blocks on the store.
result<final_logs> load_best_final_logs(tier::object_store& store, std::span<const std::string> roots,
                                        const uuid& topic);

// Adds the topic, its partitions and its tiering, as far as `image` lacks them.
result<metadata::image_ptr> image_with_definition(const metadata::image_ptr& image,
                                                  const tier::topic_definition& topic);

// Selects the records that preceded the final upload. With `include`, a tiered log keeps those below its last log start
// offset.
void end_before_final_upload(restore_point& point, std::span<const tier::backup_chain> chains,
                             const tier::final_log& last, tier::expired_segments expired);
// Call it after end_before_final_upload(). Transactions that are open at the end are aborted.
void append_final_upload(restore_point& point, const tier::final_log& last);

}  // namespace jackdaw::restore
