#include "jackdaw/protocol/record_reader.hpp"

#include <algorithm>
#include <cstring>
#include <string>

#include "jackdaw/base/assert.hpp"
#include "varint.hpp"

namespace jackdaw::protocol {

namespace {

constexpr std::size_t window_bytes = 64 * 1024;
constexpr std::size_t window_kept_bytes = 1024 * 1024;
constexpr std::size_t varint_bytes_max = 5;
constexpr std::size_t varlong_bytes_max = 10;

error malformed(const batch_view& batch, const char* what) {
  return fail(errc::invalid_argument, "batch at offset " + std::to_string(batch.base_offset().value()) + ": " + what);
}

error record_too_large(std::size_t size_bytes, std::size_t limit_bytes) {
  return fail(errc::too_large, "a record of " + std::to_string(size_bytes) + " bytes exceeds the limit of " +
                                   std::to_string(limit_bytes));
}

// `size` bytes, or null when it is -1. False for any other negative size, and when they aren't there.
bool take_nullable(const std::byte*& at, const std::byte* end, std::optional<bytes_view>& out) noexcept {
  std::int32_t size = 0;
  if (!read_varint(at, end, size) || size < -1 || size > end - at) return false;
  if (size < 0) {
    out.reset();
    return true;
  }
  out = bytes_view{at, static_cast<std::size_t>(size)};
  at += size;
  return true;
}

bool skip_header(const std::byte*& at, const std::byte* end) noexcept {
  std::int32_t key_size = 0;
  if (!read_varint(at, end, key_size) || key_size < 0 || key_size > end - at) return false;
  at += key_size;
  std::optional<bytes_view> value;
  return take_nullable(at, end, value);
}

// The fields after the length, which must end exactly at `end`.
bool parse_body(const std::byte* at, const std::byte* end, record_view& out) noexcept {
  if (at == end) return false;
  out.attributes = static_cast<std::int8_t>(*at++);
  if (!read_varlong(at, end, out.timestamp_delta) || !read_varint(at, end, out.offset_delta)) return false;
  if (!take_nullable(at, end, out.key) || !take_nullable(at, end, out.value)) return false;
  std::int32_t headers = 0;
  if (!read_varint(at, end, headers) || headers < 0 || headers > end - at) return false;
  const std::byte* const first = at;
  for (std::int32_t i = 0; i < headers; ++i) {
    if (!skip_header(at, end)) return false;
  }
  out.headers = record_headers{{first, at}, headers};
  return at == end;
}

}  // namespace

void record_headers::iterator::parse() noexcept {
  if (left_ == 0) return;
  std::int32_t size = 0;
  // parse_body() has checked the headers.
  const bool has_key = read_varint(at_, end_, size) && size >= 0 && size <= end_ - at_;
  JD_ASSERT(has_key, left_, size);
  current_.key = as_text({at_, static_cast<std::size_t>(size)});
  at_ += size;
  const bool has_value = take_nullable(at_, end_, current_.value);
  JD_ASSERT(has_value, left_, size);
}

record_reader::record_reader(std::size_t memory_limit_bytes)
    : decompressor_(memory_limit_bytes), memory_limit_bytes_(memory_limit_bytes) {}

result<void> record_reader::open(const batch_view& batch) {
  JD_ASSERT(batch.magic() == batch_magic, int{batch.magic()});
  batch_ = batch;
  records_left_ = 0;
  uncompressed_bytes_ = unpacked_bytes_ = 0;
  cur_ = end_ = nullptr;
  stream_ended_ = true;
  const auto codec_used = batch.compressed_by();
  if (!codec_used) {
    return fail(errc::unsupported, "batch at offset " + std::to_string(batch.base_offset().value()) +
                                       " uses the unknown codec " + std::to_string(batch.codec_id()));
  }
  if (batch.record_count() < 0) return malformed(batch, "negative record count");
  streaming_ = *codec_used != codec::none;
  // An empty batch has nothing to decompress, not even a stream's frame.
  if (batch.record_count() == 0) return {};
  records_left_ = batch.record_count();
  if (!streaming_) {
    cur_ = batch.payload().data();
    end_ = cur_ + batch.payload().size();
    return {};
  }
  close();
  stream_ended_ = false;
  auto opened = decompressor_.open(*codec_used, batch.payload());
  if (!opened) records_left_ = 0;
  return opened;
}

void record_reader::close() {
  if (window_.size() > window_kept_bytes) window_ = buffer();
  decompressor_.close();
}

// Makes `need_bytes` readable at cur_, unless the stream ends before.
result<void> record_reader::fill(std::size_t need_bytes) {
  const auto kept = static_cast<std::size_t>(end_ - cur_);
  JD_ASSERT(streaming_ && kept <= window_.size(), kept, window_.size());
  if (need_bytes > memory_limit_bytes_) return record_too_large(need_bytes, memory_limit_bytes_);
  // Grows by doubling as bytes arrive: a wrong length field costs no memory.
  if (window_.empty()) window_.resize(window_bytes);
  if (kept != 0) std::memmove(window_.data(), cur_, kept);
  std::size_t filled = kept;
  while (filled < need_bytes && !stream_ended_) {
    if (filled == window_.size()) window_.resize(std::min(window_.size() * 2, need_bytes + window_bytes));
    auto got = decompressor_.read(window_.span().subspan(filled));
    if (!got) return got.error();
    if (*got == 0) stream_ended_ = true;
    filled += *got;
    unpacked_bytes_ += *got;
    if (unpacked_bytes_ > unpacked_max_) {
      return fail(errc::too_large, "the batch decompresses to more than " + std::to_string(unpacked_max_) + " bytes");
    }
  }
  cur_ = window_.data();
  end_ = cur_ + filled;
  return {};
}

result<bool> record_reader::finish() {
  if (streaming_ && cur_ == end_ && !stream_ended_) {
    if (auto filled = fill(1); !filled) return filled.error();
  }
  if (cur_ != end_) {
    end_ = cur_;
    return malformed(batch_, "trailing bytes after the last record");
  }
  return false;
}

result<bool> record_reader::next(record_view& out) {
  if (records_left_ == 0) return finish();
  if (streaming_ && static_cast<std::size_t>(end_ - cur_) < varint_bytes_max) {
    if (auto filled = fill(varint_bytes_max); !filled) return filled.error();
  }
  const std::byte* at = cur_;
  std::int32_t length = 0;
  if (at == end_) return malformed(batch_, "fewer records than the header declares");
  if (!read_varint(at, end_, length) || length < 0) return malformed(batch_, "invalid record length");
  const auto size = static_cast<std::size_t>(at - cur_) + static_cast<std::size_t>(length);
  if (static_cast<std::size_t>(end_ - cur_) < size) {
    if (streaming_) {
      const auto length_bytes = at - cur_;
      if (auto filled = fill(size); !filled) return filled.error();
      at = cur_ + length_bytes;
    }
    if (static_cast<std::size_t>(end_ - cur_) < size)
      return malformed(batch_, "a record extends past the end of the batch");
  }
  if (!parse_body(at, cur_ + size, out)) return malformed(batch_, "a record is corrupt");
  cur_ += size;
  complete(out, size);
  return true;
}

void record_reader::complete(record_view& out, std::size_t size_bytes) noexcept {
  out.offset = batch_.at_delta(out.offset_delta);
  out.timestamp = batch_.timestamp_type() == timestamp_type::log_append_time
                      ? batch_.max_timestamp()
                      : timestamp_ms{batch_view::wrapping_add(batch_.base_timestamp().value, out.timestamp_delta)};
  out.sequence = batch_.sequence_at(out.offset_delta);
  out.size_bytes = size_bytes;
  uncompressed_bytes_ += size_bytes;
  --records_left_;
}

// parse_body() for a record that passes through the window in pieces.
class record_reader::field_stream {
 public:
  field_stream(record_reader& reader, std::size_t body_bytes, record_visitor* visitor) noexcept
      : reader_(reader), visitor_(visitor), left_(body_bytes) {}

  result<void> parse(record_view& out) {
    if (parse_start(out) && parse_tail(out)) return {};
    return failure_ ? *failure_ : malformed(reader_.batch_, "a record is corrupt");
  }

 private:
  enum class part : std::uint8_t { start, key, other };

  bool parse_start(record_view& out) {
    const bytes_view bytes = peek(1 + varlong_bytes_max + varint_bytes_max);
    if (bytes.empty()) return false;
    const std::byte* at = bytes.data();
    const std::byte* const end = at + bytes.size();
    out.attributes = static_cast<std::int8_t>(*at++);
    if (!read_varlong(at, end, out.timestamp_delta) || !read_varint(at, end, out.offset_delta)) return false;
    take({bytes.data(), at}, part::start);
    if (visitor_ != nullptr) visitor_->on_start(out, left_);
    return true;
  }

  bool parse_tail(record_view& out) {
    out.headers = {};
    std::int32_t headers = 0;
    if (!nullable(out.key, part::key) || !nullable(out.value, part::other)) return false;
    if (!number(headers) || headers < 0) return false;
    for (std::optional<bytes_view> field; headers > 0; --headers) {
      if (!nullable(field, part::other) || !field || !nullable(field, part::other)) return false;
    }
    return left_ == 0;
  }

  bool number(std::int32_t& out) {
    const bytes_view bytes = peek(varint_bytes_max);
    const std::byte* at = bytes.data();
    if (!read_varint(at, at + bytes.size(), out)) return false;
    take({bytes.data(), at}, part::other);
    return true;
  }

  bool nullable(std::optional<bytes_view>& out, part kind) {
    std::int32_t size = 0;
    if (!number(size) || size < -1) return false;
    out = size < 0 ? std::nullopt : std::optional(bytes_view());
    for (auto missing = static_cast<std::size_t>(std::max(size, 0)); missing != 0;) {
      const bytes_view bytes = peek(1);
      if (bytes.empty()) return false;
      const bytes_view piece = bytes.first(std::min(bytes.size(), missing));
      take(piece, kind);
      missing -= piece.size();
    }
    return true;
  }

  // At least `need_bytes`, unless the record ends before. Empty after a failure.
  bytes_view peek(std::size_t need_bytes) {
    need_bytes = std::min(need_bytes, left_);
    if (reader_.streaming_ && buffered() < need_bytes) {
      if (auto filled = reader_.fill(need_bytes); !filled) failure_ = filled.error();
    }
    if (!failure_ && buffered() < need_bytes)
      failure_ = malformed(reader_.batch_, "a record extends past the end of the batch");
    return failure_ ? bytes_view() : bytes_view(reader_.cur_, std::min(buffered(), left_));
  }

  void take(bytes_view piece, part kind) {
    reader_.cur_ += piece.size();
    left_ -= piece.size();
    if (visitor_ == nullptr || kind == part::start) return;
    visitor_->on_tail(piece);
    if (kind == part::key) visitor_->on_key(piece);
  }

  std::size_t buffered() const noexcept { return static_cast<std::size_t>(reader_.end_ - reader_.cur_); }

  record_reader& reader_;
  record_visitor* visitor_;
  std::size_t left_;
  std::optional<error> failure_;
};

result<bool> record_reader::skim(record_view& out, record_visitor* visitor) {
  if (records_left_ == 0 || (!streaming_ && visitor == nullptr)) return next(out);
  if (streaming_ && static_cast<std::size_t>(end_ - cur_) < varint_bytes_max) {
    if (auto filled = fill(varint_bytes_max); !filled) return filled.error();
  }
  const std::byte* at = cur_;
  std::int32_t length = 0;
  if (!read_varint(at, end_, length) || length < 0) return next(out);  // which reports the error
  const auto size = static_cast<std::size_t>(at - cur_) + static_cast<std::size_t>(length);
  if (size <= window_bytes && visitor == nullptr) return next(out);
  // A record that passes here must also be readable with next().
  if (streaming_ && size > memory_limit_bytes_) return record_too_large(size, memory_limit_bytes_);
  cur_ = at;
  if (auto parsed = field_stream(*this, static_cast<std::size_t>(length), visitor).parse(out); !parsed)
    return parsed.error();
  complete(out, size);
  return true;
}

}  // namespace jackdaw::protocol
