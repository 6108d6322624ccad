#include "jackdaw/link/legacy_messages.hpp"

#include <algorithm>

#include "complete_batches.hpp"
#include "jackdaw/protocol/legacy_records.hpp"
#include "jackdaw/protocol/record_builder.hpp"

namespace jackdaw::link {
namespace {

// Of one compressed message set, after decompression.
constexpr std::size_t legacy_set_bytes_max = 64 << 20;
// The conversion of a response ends after the message that exceeds this.
constexpr std::size_t legacy_response_bytes_max = 16 << 20;

bool has_legacy_records(const protocol::fetch_response::partition_data& data) {
  bool is_found = false;
  if (!data.records) return false;
  for_each_complete_batch(data.records->bytes(), [&is_found](const protocol::batch_view& batch) {
    is_found = is_found || batch.magic() != protocol::batch_magic;
  });
  return is_found;
}

class legacy_converter {
 public:
  std::vector<std::byte> convert(bytes_view records) {
    std::vector<std::byte> out;
    for (protocol::batch_iterator rest(records); converted_bytes_ < legacy_response_bytes_max;) {
      const auto found = rest.next();
      if (!found || !*found) break;
      const bool is_legacy = (*found)->magic() != protocol::batch_magic;
      const auto converted = is_legacy ? to_batch((*found)->bytes()) : std::nullopt;
      const auto bytes = converted.value_or((*found)->bytes());
      out.insert(out.end(), bytes.begin(), bytes.end());
      if (is_legacy && !converted) break;
    }
    return out;
  }

 private:
  std::optional<bytes_view> to_batch(bytes_view message) {
    const auto batch = protocol::convert_legacy_message(message, legacy_set_bytes_max, builder_);
    if (!batch) return std::nullopt;
    converted_bytes_ += builder_.uncompressed_size_bytes();
    return batch->bytes();
  }

  protocol::batch_builder builder_;
  std::size_t converted_bytes_ = 0;
};

}  // namespace

bool has_legacy_messages(const protocol::fetch_response& response) {
  return std::ranges::any_of(
      response.responses, [](const auto& entry) { return std::ranges::any_of(entry.partitions, has_legacy_records); });
}

std::vector<std::vector<std::byte>> convert_legacy_messages(protocol::fetch_response& response) {
  std::vector<std::vector<std::byte>> converted;
  legacy_converter converter;
  for (auto& entry : response.responses) {
    for (auto& data : entry.partitions) {
      if (!has_legacy_records(data)) continue;
      data.records = protocol::records_view::of(converted.emplace_back(converter.convert(data.records->bytes())));
    }
  }
  return converted;
}

}  // namespace jackdaw::link
