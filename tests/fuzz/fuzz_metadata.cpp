// Decodes a payload of the metadata log and applies it to a small cluster. The result must survive a snapshot.
#include "fuzz_input.hpp"
#include "jackdaw/metadata/compact_records.hpp"
#include "jackdaw/metadata/image_builder.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace jackdaw;
  using namespace jackdaw::metadata;
  const auto records = decode(fuzz::input_of(data, size));
  if (!records) return fuzz::kept;
  image_builder builder(image::empty());
  // An omitted topic ID is zero, so short inputs reach this topic.
  builder.apply(topic_created{"t", uuid{}}).value();
  builder.apply(partition_created{uuid{}, partition_id{0}, {}}).value();
  for (const auto& r : *records) {
    if (!builder.apply(r)) break;
  }
  const auto change = builder.finish({});
  change.after->check();
  for (const auto& [id, p] : change.partitions)
    fuzz::expect(change.after->find_partition(id, p) != nullptr, "the delta lists an unknown partition");
  std::vector<record> snapshot;
  change.after->for_each_record([&snapshot](record r) { snapshot.push_back(std::move(r)); });
  const auto restored = image_from_snapshot({}, snapshot);
  fuzz::expect(restored.has_value(), "the snapshot does not apply");
  for (const auto& [id, original] : change.after->topics())
    fuzz::expect(*(*restored)->find_topic(id) == *original, "the snapshot changed a topic");
  return fuzz::kept;
}
