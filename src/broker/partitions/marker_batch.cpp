#include "marker_batch.hpp"

#include <cstring>
#include <vector>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/protocol/record_builder.hpp"

namespace jackdaw::broker {

// A control batch with one record, as Kafka writes it.
std::shared_ptr<buffer> marker_batch(const marker_fields& marker, timestamp_ms now) {
  protocol::batch_options how;
  how.producer_id = marker.id;
  how.producer_epoch = marker.epoch;
  how.is_transactional = how.is_control = true;
  protocol::batch_builder builder(how);
  std::vector<std::byte> key(4);
  store_be<std::int16_t>(key.data(), 0);
  store_be<std::int16_t>(key.data() + 2, static_cast<std::int16_t>(marker.commits ? protocol::control_type::commit
                                                                                  : protocol::control_type::abort));
  std::vector<std::byte> value(6);
  store_be<std::int16_t>(value.data(), 0);
  store_be<std::int32_t>(value.data() + 2, marker.coordinator_epoch);
  protocol::new_record record;
  record.timestamp = now;
  record.key = key;
  record.value = value;
  builder.add(record);
  const auto made = builder.finish();
  JD_ASSERT(made, marker.id.value());
  auto frame = std::make_shared<buffer>(made->bytes().size());
  std::memcpy(frame->data(), made->bytes().data(), frame->size());
  return frame;
}

}  // namespace jackdaw::broker
