// The records that a partial copy of the metadata log lacks.
#include <google/protobuf/io/coded_stream.h>

#include <algorithm>
#include <array>

#include "jackdaw/metadata/records.hpp"
#include "metadata.pb.h"

namespace jackdaw::metadata {
namespace {

constexpr std::array<std::uint32_t, 7> omitted_record_fields{
    wire::Record::kPackedOffsetsFieldNumber,     wire::Record::kOffsetsCommittedFieldNumber,
    wire::Record::kOffsetsRemovedFieldNumber,    wire::Record::kOffsetsPendingFieldNumber,
    wire::Record::kOffsetsSettledFieldNumber,    wire::Record::kTransactionStoredFieldNumber,
    wire::Record::kTransactionRemovedFieldNumber};

template <class... Kinds>
bool holds_one_of(const record& r) noexcept {
  return (std::holds_alternative<Kinds>(r) || ...);
}

}  // namespace

bool is_omitted_from_partial_copy(const record& r) noexcept {
  return holds_one_of<offsets_committed, offsets_removed, offsets_pending, offsets_settled, transaction_stored,
                      transaction_removed>(r);
}

// Whatever this does not recognize is kept.
std::optional<std::vector<std::byte>> partial_copy_of(bytes_view payload) {
  constexpr std::uint32_t length_delimited = 2;
  google::protobuf::io::CodedInputStream in(reinterpret_cast<const std::uint8_t*>(payload.data()),
                                            static_cast<int>(payload.size()));
  const auto position = [&in] { return static_cast<std::size_t>(in.CurrentPosition()); };
  std::vector<bytes_view> kept;
  bool has_omitted = false;
  while (position() < payload.size()) {
    const auto begin = position();
    const auto tag = in.ReadTag();
    std::uint32_t size = 0;
    if ((tag & 7) != length_delimited || !in.ReadVarint32(&size) || size > payload.size() - position())
      return std::nullopt;
    const auto end = position() + size;
    const bool is_record = tag >> 3 == wire::Payload::kRecordsFieldNumber && size != 0;
    if (is_record && std::ranges::count(omitted_record_fields, in.ReadTag() >> 3) != 0) {
      has_omitted = true;
    } else {
      kept.push_back(payload.subspan(begin, end - begin));
    }
    if (position() > end || !in.Skip(static_cast<int>(end - position()))) return std::nullopt;
  }
  if (!has_omitted) return std::nullopt;
  std::vector<std::byte> rest;
  for (const auto field : kept) rest.insert(rest.end(), field.begin(), field.end());
  return rest;
}

}  // namespace jackdaw::metadata
