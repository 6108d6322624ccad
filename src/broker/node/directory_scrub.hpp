// The scrub verifies every log of a data directory in the background, at jackdaw.scrub.bytes.per.second. Shard 0 runs
// one pass per directory, and has each step done by the partition's shard (partitions/storage/log_scrub.hpp).
#pragma once

namespace jackdaw::broker {

class shard_state;

// Periodically, on shard 0: starts or resumes the passes that are due.
void start_due_scrubs(shard_state& control_shard);

}  // namespace jackdaw::broker
