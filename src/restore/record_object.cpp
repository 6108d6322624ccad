#include "record_object.hpp"

#include "jackdaw/tier/frame.hpp"

namespace jackdaw::restore {

void record_batcher::add(metadata::record r) {
  constexpr std::size_t batch_bytes = 1U << 20U;
  bytes_ += metadata::roughly_bytes(r);
  batch_.push_back(std::move(r));
  if (bytes_ >= batch_bytes) flush();
}

void record_batcher::flush() {
  if (!batch_.empty()) yield_(std::exchange(batch_, {}));
  bytes_ = 0;
}

void record_object_writer::add(const record_list& batch) { tier::append_frame(content_, metadata::encode(batch)); }

result<void> record_object_writer::put(tier::object_store& store, const std::string& key) {
  tier::append_frame(content_, {});
  return tier::put_bytes(store, key, std::exchange(content_, {}));
}

result<std::vector<record_list>> load_record_object(tier::object_store& store, const tier::object_info& object) {
  const auto content = tier::get_bytes(store, object.key, 0, object.size_bytes);
  if (!content) return content.error();
  std::vector<record_list> batches;
  for (bytes_view rest = *content;;) {
    const auto payload = tier::take_frame(rest, object.key);
    if (!payload) return payload.error();
    if (payload->empty()) break;
    auto records = metadata::decode(*payload);
    if (!records) return fail(records.error().code, object.key + ": " + records.error().detail);
    batches.push_back(std::move(*records));
  }
  if (batches.empty()) return tier::corrupt_object(object.key, "no records");
  return batches;
}

}  // namespace jackdaw::restore
