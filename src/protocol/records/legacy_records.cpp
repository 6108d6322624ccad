#include "jackdaw/protocol/legacy_records.hpp"

#include <zlib.h>

#include <string>

#include "codecs.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/protocol/record_builder.hpp"
#include "jackdaw/protocol/wire.hpp"

namespace jackdaw::protocol {

namespace {

constexpr std::size_t crc_covers_from = batch_field::magic;  // to the end

std::uint32_t crc32(bytes_view bytes) {
  return static_cast<std::uint32_t>(::crc32_z(0, reinterpret_cast<const Bytef*>(bytes.data()), bytes.size()));
}

error damaged(const legacy_message& message, const char* what) {
  return fail(errc::corrupt, "message at offset " + std::to_string(message.offset.value()) + ": " + what);
}

std::optional<bytes_view> nullable(reader& in) {
  const auto size = in.fixed<std::int32_t>();
  if (size == -1) return std::nullopt;
  if (size < 0) {
    in.fail(wire_error::bad_length);
    return std::nullopt;
  }
  return in.take(static_cast<std::size_t>(size));
}

result<void> read_inner(const legacy_message& outer, bytes_view inner, std::vector<legacy_record>& out) {
  batch_iterator messages(inner);
  while (true) {
    auto next = messages.next();
    if (!next) return next.error();
    if (!*next) break;
    auto message = parse_legacy_message((*next)->bytes());
    if (!message) return message.error();
    if (message->magic != outer.magic || message->codec_id() != 0) {
      return damaged(outer, "an inner message has a different format or is itself compressed");
    }
    out.push_back({message->offset, outer.is_log_append_time() ? outer.timestamp : message->timestamp, message->key,
                   message->value});
  }
  if (messages.remaining() != 0) return damaged(outer, "the last inner message is truncated");
  if (out.empty()) return damaged(outer, "the compressed wrapper contains no messages");
  if (outer.magic == 0) return {};
  // Offsets inside a compressed message count from its first record; the outer offset is that of the last one.
  const std::int64_t base = batch_view::wrapping_subtract(outer.offset.value(), out.back().offset.value());
  for (legacy_record& record : out)
    record.offset = jackdaw::offset{batch_view::wrapping_add(record.offset.value(), base)};
  return {};
}

}  // namespace

result<legacy_message> parse_legacy_message(bytes_view message) {
  reader in(message);
  legacy_message out;
  out.offset = jackdaw::offset{in.fixed<std::int64_t>()};
  out.message_size = in.fixed<std::int32_t>();
  out.crc = in.fixed<std::uint32_t>();
  out.magic = in.fixed<std::int8_t>();
  if (in.ok() && (out.magic < 0 || out.magic > 1)) return damaged(out, "unexpected message format version");
  out.attributes = in.fixed<std::int8_t>();
  if (out.magic == 1) out.timestamp = {in.fixed<std::int64_t>()};
  out.key = nullable(in);
  out.value = nullable(in);
  in.expect_end();
  if (!in.ok()) return damaged(out, name_of(in.status()));
  if (static_cast<std::int64_t>(message.size()) !=
      std::int64_t{out.message_size} + static_cast<std::int64_t>(batch_prefix_bytes)) {
    return damaged(out, "invalid size field");
  }
  if (crc32(message.subspan(crc_covers_from)) != out.crc) return damaged(out, "checksum mismatch");
  return out;
}

result<legacy_records> read_legacy_records(bytes_view message, std::size_t memory_limit_bytes) {
  auto outer = parse_legacy_message(message);
  if (!outer) return outer.error();
  legacy_records out;
  out.outer = *outer;
  const std::uint8_t id = outer->codec_id();
  if (id == 0) {
    out.records.push_back({outer->offset, outer->timestamp, outer->key, outer->value});
    return out;
  }
  if (id >= static_cast<std::uint8_t>(codec::zstd)) return damaged(*outer, "the compression codec requires magic 2");
  if (!outer->value) return damaged(*outer, "the compressed wrapper has a null value");
  decompressor unpack(memory_limit_bytes);
  const auto packed_by = static_cast<codec>(id);
  auto opened =
      outer->magic == 0 ? unpack.open_magic_0(packed_by, *outer->value) : unpack.open(packed_by, *outer->value);
  if (!opened) return opened.error();
  if (auto done = read_all(unpack, memory_limit_bytes, out.storage); !done) return done.error();
  if (auto done = read_inner(*outer, out.storage, out.records); !done) return done.error();
  return out;
}

result<batch_view> convert_legacy_message(bytes_view message, std::size_t memory_limit_bytes, batch_builder& builder,
                                          std::optional<jackdaw::offset> from) {
  // The builder asserts that a batch stays below 2 GiB.
  if (message.size() > INT32_MAX / 2) return fail(errc::too_large, "a message exceeds 1 GiB");
  auto read = read_legacy_records(message, memory_limit_bytes);
  if (!read) return read.error();
  if (from) std::erase_if(read->records, [&from](const legacy_record& record) { return record.offset < *from; });
  if (read->records.empty()) return damaged(read->outer, "offsets are out of order");
  batch_options options;
  options.base_offset = read->records.front().offset;
  options.compression.type = static_cast<codec>(read->outer.codec_id());
  if (read->outer.is_log_append_time()) {
    options.timestamp_type = timestamp_type::log_append_time;
    options.append_time = read->outer.timestamp;
  }
  builder.reset(options);
  jackdaw::offset previous = no_offset;
  for (const legacy_record& record : read->records) {
    if (record.offset <= previous || record.offset - options.base_offset >= INT32_MAX)
      return damaged(read->outer, "offsets are out of order");
    builder.add_at(static_cast<std::int32_t>(record.offset - options.base_offset),
                   {record.timestamp, record.key, record.value, {}});
    previous = record.offset;
  }
  return builder.finish();
}

void append_legacy_message(const legacy_message& message, std::vector<std::byte>& out) {
  JD_ASSERT(message.magic == 0 || message.magic == 1, int{message.magic});
  const std::size_t key = message.key ? message.key->size() : 0;
  const std::size_t value = message.value ? message.value->size() : 0;
  const std::size_t size = legacy_message_bytes_min + (message.magic == 1 ? 8 : 0) + key + value;
  const std::size_t start = out.size();
  out.resize(start + size);
  const mutable_bytes at = mutable_bytes(out).subspan(start);
  writer to(at);
  to.fixed(message.offset.value());
  to.fixed(static_cast<std::int32_t>(size - batch_prefix_bytes));
  to.fixed<std::uint32_t>(0);
  to.fixed(message.magic);
  to.fixed(message.attributes);
  if (message.magic == 1) to.fixed(message.timestamp.value);
  const auto put = [&](const std::optional<bytes_view>& bytes) {
    to.fixed(bytes ? static_cast<std::int32_t>(bytes->size()) : std::int32_t{-1});
    if (bytes) to.raw(*bytes);
  };
  put(message.key);
  put(message.value);
  JD_ASSERT(to.written() == size, to.written(), size);
  store_be(at.data() + batch_prefix_bytes, crc32(at.subspan(crc_covers_from)));
}

}  // namespace jackdaw::protocol
