#include "streamed_records.hpp"

#include "jackdaw/protocol/record_reader.hpp"

namespace jackdaw::log {

namespace {

struct key_hashing final : protocol::record_visitor {
  explicit key_hashing(const key_hash& secret) noexcept : hasher(secret) {}
  void on_key(bytes_view piece) override { hasher.add(piece); }

  key_hasher hasher;
};

class record_copier final : public protocol::record_visitor {
 public:
  record_copier(std::int64_t added_ms, protocol::record_writer& out) noexcept : added_ms_(added_ms), out_(out) {}

  void on_start(const protocol::record_view& start, std::size_t tail_bytes) override {
    const auto delta = protocol::batch_view::wrapping_add(start.timestamp_delta, added_ms_);
    out_.start_record(start.attributes, delta, start.offset_delta, tail_bytes);
  }
  void on_tail(bytes_view piece) override { out_.write(piece); }

 private:
  std::int64_t added_ms_;
  protocol::record_writer& out_;
};

// An imported or mirrored batch has not passed this broker's limit for one record.
result<protocol::record_reader> open_streamed(const protocol::batch_view& batch) {
  protocol::record_reader reader(unpacked_batch_bytes_max);
  reader.limit_unpacked(unpacked_batch_bytes_max);
  if (auto opened = reader.open(batch); !opened) return damaged_batch(batch, opened.error().detail);
  return reader;
}

}  // namespace

result<bool> stream_records(const protocol::batch_view& batch, const key_hash& secret,
                            const std::function<bool(const plain_record&, const key_hash&)>& visit) {
  auto reader = open_streamed(batch);
  if (!reader) return reader.error();
  for (protocol::record_view found;;) {
    key_hashing key(secret);
    const auto more = reader->skim(found, &key);
    if (!more) return damaged_batch(batch, more.error().detail);
    if (!*more) return true;
    plain_record record;
    record.timestamp_delta = found.timestamp_delta;
    record.offset_delta = found.offset_delta;
    record.has_key = found.key.has_value();
    record.has_value = found.value.has_value();
    if (!visit(record, key.hasher.finish())) return false;
  }
}

result<void> copy_kept_records(const protocol::batch_view& batch, const std::vector<bool>& kept, std::int64_t added_ms,
                               protocol::record_writer& out) {
  auto reader = open_streamed(batch);
  if (!reader) return reader.error();
  record_copier copier(added_ms, out);
  protocol::record_view record;
  for (const bool is_kept : kept) {
    const auto more = reader->skim(record, is_kept ? &copier : nullptr);
    if (!more) return damaged_batch(batch, more.error().detail);
  }
  return {};
}

}  // namespace jackdaw::log
