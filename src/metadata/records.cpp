#include "jackdaw/metadata/records.hpp"

#include <google/protobuf/arena.h>

#include <limits>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/metadata/group_changes.hpp"
#include "jackdaw/metadata/registry_changes.hpp"
#include "metadata.pb.h"
#include "wire_checks.hpp"
#include "wire_conversion.hpp"

namespace jackdaw::metadata {
namespace {

void add(wire::Payload& payload, std::span<const record> records) {
  for (const record& r : records) record_to_wire(r, *payload.add_records());
}

template <class Fill>
std::vector<std::byte> encode_payload(const Fill& fill) {
  google::protobuf::Arena arena;
  auto* payload = google::protobuf::Arena::CreateMessage<wire::Payload>(&arena);
  fill(*payload);
  std::vector<std::byte> out(payload->ByteSizeLong());
  JD_ASSERT(out.size() <= static_cast<std::size_t>(std::numeric_limits<int>::max()), out.size());
  auto* const start = reinterpret_cast<std::uint8_t*>(out.data());
  const std::uint8_t* end = payload->SerializeWithCachedSizesToArray(start);
  JD_ASSERT(end == start + out.size(), end - start, out.size());
  return out;
}

}  // namespace

std::vector<std::byte> encode(std::span<const record> records) {
  return encode_payload([&](wire::Payload& payload) { add(payload, records); });
}

std::vector<std::byte> encode_batches(std::span<const record_batch> batches) {
  return encode_payload([&](wire::Payload& payload) {
    for (const auto& b : batches) add(payload, *b);
  });
}

result<std::vector<record>> decode(bytes_view bytes) {
  google::protobuf::Arena arena;
  auto* payload = google::protobuf::Arena::CreateMessage<wire::Payload>(&arena);
  if (bytes.size() > static_cast<std::size_t>(std::numeric_limits<int>::max()) ||
      !payload->ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) {
    return fail(errc::corrupt, "cannot parse metadata records of " + std::to_string(bytes.size()) + " bytes");
  }
  std::vector<record> out;
  out.reserve(static_cast<std::size_t>(payload->records_size()));
  for (const wire::Record& r : payload->records()) {
    if (auto checked = check_record(r); !checked) return checked.error();
    record_from_wire(r, out.emplace_back());
  }
  return out;
}

bool group_changed::operator==(const group_changed& other) const { return *change == *other.change; }
bool registry_changed::operator==(const registry_changed& other) const { return *change == *other.change; }

}  // namespace jackdaw::metadata
