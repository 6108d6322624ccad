// Converts transactional IDs, and decides what becomes of the offsets that wait for a transaction marker.
#pragma once

#include <optional>
#include <string>

#include "group_state.hpp"

namespace jackdaw::migration {

// Nothing for an ID that Kafka was removing. The partitions still include those of __consumer_offsets.
result<std::optional<metadata::transaction_stored>> import_transaction(const std::string& id, const live_record& record,
                                                                       const metadata::image& image, findings& found);

enum class pending_outcome : std::uint8_t { open, committed, aborted, unknown };

// For an offset that the producer of `t` wrote to a partition of __consumer_offsets, which has no marker for it.
pending_outcome outcome_of_pending(const metadata::transaction_stored& t, partition_id partition, producer_epoch epoch,
                                   timestamp_ms written_at);

// A prepared transaction becomes complete, because the export writes its markers (transaction_markers.hpp).
coordinator::state_records export_transaction(metadata::transaction_stored t, const metadata::image& image);

}  // namespace jackdaw::migration
