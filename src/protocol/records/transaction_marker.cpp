#include "jackdaw/protocol/transaction_marker.hpp"

#include <array>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/protocol/record_builder.hpp"

namespace jackdaw::protocol {

// A control batch with one record, as Kafka writes it.
std::vector<std::byte> encode_marker(const marker_fields& marker, timestamp_ms now) {
  batch_options how;
  how.producer_id = marker.id;
  how.producer_epoch = marker.epoch;
  how.is_transactional = how.is_control = true;
  batch_builder builder(how);
  std::array<std::byte, 4> key{};
  store_be<std::int16_t>(key.data(), 0);
  store_be<std::int16_t>(key.data() + 2,
                         static_cast<std::int16_t>(marker.commits ? control_type::commit : control_type::abort));
  std::array<std::byte, 6> value{};
  store_be<std::int16_t>(value.data(), 0);
  store_be<std::int32_t>(value.data() + 2, marker.coordinator_epoch);
  new_record record;
  record.timestamp = now;
  record.key = key;
  record.value = value;
  const record_header partitions{marker_partitions_header, marker.partitions};
  if (!marker.partitions.empty()) record.headers = {&partitions, 1};
  builder.add(record);
  const auto made = builder.finish();
  JD_ASSERT(made, marker.id.value());
  return {made->bytes().begin(), made->bytes().end()};
}

}  // namespace jackdaw::protocol
