#include "view_batches.hpp"

#include <algorithm>
#include <array>
#include <vector>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/endian.hpp"
#include "jackdaw/base/quorum_recovery.hpp"
#include "jackdaw/protocol/record_builder.hpp"
#include "jackdaw/protocol/record_reader.hpp"

namespace jackdaw::broker {
namespace {

constexpr std::size_t view_batch_bytes_max = 512 << 10;  // well below any max.message.bytes
constexpr std::string_view position_header = "jackdaw.position";

raft_index position_in(const protocol::record_view& record) {
  for (const auto& h : record.headers) {
    if (h.key == position_header && h.value && h.value->size() == sizeof(std::int64_t))
      return raft_index{load_be<std::int64_t>(h.value->data())};
  }
  return raft_index{-1};
}

}  // namespace

made_batch make_batch(const std::deque<coordinator::state_change>& changes, std::size_t records_max,
                      raft_index position, timestamp_ms now) {
  JD_ASSERT(!changes.empty() && records_max > 0, changes.size(), records_max);
  std::size_t bytes = 0;
  made_batch out;
  for (const auto& c : changes) {
    bytes += c.key.size() + (c.value ? c.value->size() : 0) + 32;
    if (out.count == records_max || (out.count > 0 && bytes > view_batch_bytes_max)) break;
    ++out.count;
  }
  std::array<std::byte, sizeof(std::int64_t)> place{};
  store_be(place.data(), position.value());
  std::array<protocol::record_header, 1> headers;
  headers[0].key = position_header;
  headers[0].value = bytes_view(place);
  protocol::batch_builder builder;
  for (std::size_t i = 0; i < out.count; ++i) {
    protocol::new_record record;
    record.timestamp = now;
    record.key = bytes_view(changes[i].key);
    if (changes[i].value) record.value = bytes_view(*changes[i].value);
    if (i + 1 == out.count) record.headers = headers;
    builder.add(record);
  }
  const auto made = builder.finish();
  JD_ASSERT(made, out.count);
  out.bytes = std::make_shared<buffer>(made->bytes().size());
  std::copy(made->bytes().begin(), made->bytes().end(), out.bytes->data());
  return out;
}

read_batches read_into(view_content& view, const file_slice& piece, offset from, leader_epoch epoch) {
  read_batches out{from};
  std::vector<std::byte> bytes(piece.size);
  const auto got = piece.file->read_at(bytes, piece.position);
  if (!got) {
    out.outcome = got.error();
    return out;
  }
  bytes.resize(*got);
  protocol::batch_iterator batches(bytes);
  protocol::record_reader reader;
  for (auto batch = batches.next(); batch && *batch; batch = batches.next()) {
    out.next = (*batch)->next_offset();
    if ((*batch)->is_control()) continue;
    out.outcome = reader.open(**batch);
    protocol::record_view record;
    while (out.outcome) {
      const auto more = reader.next(record);
      if (!more) out.outcome = more.error();
      if (!more || !*more) break;
      if (record.offset < from || !record.key) continue;
      view.holds(*record.key, record.value);
      // A quorum recovery can move the metadata log back, and raises all leader epochs.
      if (recovery_generation((*batch)->leader_epoch()) >= recovery_generation(epoch))
        out.position = std::max(out.position, position_in(record));
    }
    if (!out.outcome) break;
  }
  return out;
}

}  // namespace jackdaw::broker
