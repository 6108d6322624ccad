// Selects the records that a restored partition's leader loads into its local log.
#pragma once

#include <optional>
#include <span>

#include "jackdaw/restore/survey.hpp"
#include "jackdaw/tier/checkpoint.hpp"

namespace jackdaw::restore {

// The leader epoch of offset `end - 1`, which the segment contains.
leader_epoch epoch_before(const tier::segment_index& index, offset end);

// Appends the chunks of an object that overlap the tail.
void add_source(tier::tail_plan& tail, const std::string& key, std::span<const tier::chunk> chunks);
// The same for all chunks of a segment, with its arrival time (see tail_plan::source).
void add_source(tier::tail_plan& tail, const std::string& key, const tier::segment_index& index);

// The backup that reaches furthest, from `start` or else from its own log start offset.
std::optional<restore_point> latest_backup(std::span<const tier::backup_chain> chains, std::optional<offset> start);

// The next two restore a partition to its sample. They return nothing if the bucket lacks records for that.
std::optional<restore_point> cut_backup(std::span<const tier::backup_chain> chains, const tier::log_sample& sample,
                                        restore_point uploaded);
// Blocks on the store.
result<std::optional<restore_point>> cut_remote_log(tier::object_store& store, const tier::log_location& where,
                                                    const tier::log_sample& sample, const restore_point& uploaded);

// The next two find a prefix without transactions from after the checkpoint, if the bucket cannot supply `limit` or
// that is a missing sample. Both keep everything if no later record is transactional.
restore_point backup_before(std::span<const tier::backup_chain> chains, const tier::log_sample& limit,
                            restore_point uploaded);
// Blocks on the store. If the cut needs a segment that is missing or corrupt, the prefix ends before that segment.
// `needs_tail`: a transaction that is open at the end of the remote log was committed after the checkpoint.
result<restore_point> remote_log_before(tier::object_store& store, const tier::log_location& where,
                                        tier::log_sample limit, const restore_point& uploaded, bool needs_tail);
// Like remote_log_before(), and commits an open transaction only if it was decided before the checkpoint `state`.
result<restore_point> remote_log_at(tier::object_store& store, const tier::log_location& where, const snapshot& state,
                                    const tier::log_sample& limit, const restore_point& uploaded);

}  // namespace jackdaw::restore
