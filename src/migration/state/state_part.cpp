#include "state_part.hpp"

#include <fmt/format.h>

namespace jackdaw::migration {
namespace {

constexpr std::int16_t state_part_version = 0;

}  // namespace

live_record folded_record::live() const noexcept {
  return {load_be<std::int16_t>(key.data()), load_be<std::int16_t>(value.data()), key.subspan(state_prefix_bytes),
          value.subspan(state_prefix_bytes), timestamp};
}

std::vector<std::byte> encode_state_part(std::span<const folded_record> records) {
  std::size_t size = sizeof state_part_version;
  for (const auto& r : records) {
    size += protocol::bytes_size(r.key, true) + protocol::bytes_size(r.value, true) + sizeof r.timestamp.value +
            sizeof(producer_id::rep) + sizeof(producer_epoch::rep);
  }
  std::vector<std::byte> part(size);
  protocol::writer out(part);
  out.fixed(state_part_version);
  for (const auto& r : records) {
    out.bytes(r.key, true);
    out.bytes(r.value, true);
    out.fixed(r.timestamp.value);
    out.fixed(r.producer.value());
    out.fixed(r.epoch.value());
  }
  return part;
}

result<std::vector<folded_record>> decode_state_part(bytes_view part) {
  protocol::reader in(part);
  if (in.fixed<std::int16_t>() != state_part_version)
    return fail(errc::unsupported, "it was converted by another Jackdaw release");
  std::vector<folded_record> records;
  while (in.remaining() != 0) {
    auto& r = records.emplace_back();
    r.key = in.bytes(true);
    r.value = in.bytes(true);
    r.timestamp = {in.fixed<std::int64_t>()};
    r.producer = producer_id{in.fixed<std::int64_t>()};
    r.epoch = producer_epoch{in.fixed<std::int16_t>()};
    if (r.key.size() < state_prefix_bytes || r.value.size() < state_prefix_bytes)
      in.fail(protocol::wire_error::bad_length);
  }
  if (!in.ok()) return fail(errc::corrupt, fmt::format("it is corrupt at position {}", in.position()));
  return records;
}

error unknown_state_record(const live_record& record) {
  return fail(errc::unsupported, fmt::format("unknown record type {} or version {}", record.type, record.version));
}

error invalid_state_record(const live_record& record) {
  return fail(errc::corrupt, fmt::format("invalid record of type {} and version {}", record.type, record.version));
}

}  // namespace jackdaw::migration
