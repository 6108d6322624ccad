// Groups, transactions and share state as the logs of Kafka's internal topics. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <vector>

#include "jackdaw/base/result.hpp"
#include "jackdaw/coordinator/views/state_records.hpp"
#include "jackdaw/migration/findings.hpp"

namespace jackdaw::migration {

struct exported_record {
  std::vector<std::byte> key;
  std::vector<std::byte> value;
  producer_id producer{};  // set for an offset of an open transaction
  producer_epoch epoch{};
};

struct exported_state {
  std::vector<std::vector<exported_record>> partitions;  // by partition index, in log order
  findings found;
};

// The image must have `topic`, and __consumer_offsets, as Kafka will see them: their partition counts place the
// records. A topic that the image lacks has no partitions.
exported_state export_state(coordinator::state_topic topic, const coordinator::state_source& from);

// Passes the batches of a log that starts at offset 0 to `write`, and returns the log end offset.
result<offset> write_state_batches(std::span<const exported_record> records, leader_epoch epoch, timestamp_ms now,
                                   const std::function<result<void>(bytes_view)>& write);

}  // namespace jackdaw::migration
