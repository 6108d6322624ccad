// A failed fsync leaves data in the page cache that no later fsync writes. If the disk also rejected the `sync-failed`
// marker and the process died, the next process cannot tell, so it rewrites the entries not known to be durable.
#pragma once

#include "jackdaw/log/partition_log.hpp"

namespace jackdaw::broker {

// Rewrites the batches from `from` to the log end offset in place. Blocks; the caller must sync the log afterwards.
result<void> rewrite_unsynced_tail(log::partition_log& entries, offset from);

}  // namespace jackdaw::broker
