// Compares the leader epochs and the fetch offset of a read with the partition's log.
#pragma once

#include "partition_jobs.hpp"
#include "partitions/partition_table.hpp"

namespace jackdaw::broker {

protocol::error_code check_epoch(leader_epoch asked, leader_epoch ours);
// Sets the item's diverging epoch and end offset (KIP-595). False if the request shows no divergence.
bool find_divergence(const partition& p, read_item& item, const reader_identity& reader);
// Whether a client's last record has an epoch that this log doesn't know, so that its position can't be found here.
bool has_unknown_epoch(const partition& p, const read_item& item, const read_terms& job);
// Where a replica can continue from this log.
offset first_replicable_offset(const partition& p, leader_epoch last_fetched);
// How far a follower counts for the high watermark.
offset acknowledged_offset(const partition& p, const fetch_target& target, const reader_identity& follower);

}  // namespace jackdaw::broker
