// Brings one partition's remote log from a snapshot up to date with the bucket.
#pragma once

#include <span>

#include "jackdaw/restore/survey.hpp"
#include "jackdaw/tier/keys.hpp"

namespace jackdaw::restore {

// `snapshot_epoch` is the partition's leader epoch in the snapshot.
// `listed` has the partition's objects under all roots, sorted by key.
// `expired` applies to the segments that expired after the snapshot.
result<restore_point> find_restore_point(tier::object_store& store, const tier::log_location& where,
                                         const metadata::remote_log& known, leader_epoch snapshot_epoch,
                                         std::span<const tier::object_info> listed,
                                         tier::expired_segments expired = tier::expired_segments::omit);

}  // namespace jackdaw::restore
