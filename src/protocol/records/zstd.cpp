#include <zstd.h>

#include <algorithm>
#include <array>
#include <string>

#include "codecs.hpp"
#include "jackdaw/base/assert.hpp"

namespace jackdaw::protocol {

namespace {

constexpr int window_log_max = 27;  // 128 MiB: what Kafka's clients can read
// A context that served a large window is given back instead of kept.
constexpr std::size_t context_kept_bytes = 8 * 1024 * 1024;

class zstd_packer final : public packer {
 public:
  zstd_packer() : context_(ZSTD_createCCtx()) { JD_ASSERT(context_ != nullptr); }
  ~zstd_packer() override { ZSTD_freeCCtx(context_); }
  zstd_packer(const zstd_packer&) = delete;
  zstd_packer& operator=(const zstd_packer&) = delete;

  result<void> append(int level, bytes_view in, stream_part part, std::vector<std::byte>& out) override {
    if (part.is_first) {
      configure(level, part.is_last ? in.size() : SIZE_MAX);
      frame_start_ = out.size();
      content_bytes_ = 0;
    }
    if (part.is_first && part.is_last) return append_whole(in, out);
    content_bytes_ += in.size();
    auto appended = append_part(in, part.is_last, out);
    if (appended && part.is_last) insert_content_size(out);
    return appended;
  }

 private:
  static error compression_failure(std::size_t status) {
    return fail(errc::busy, std::string("zstd: ") + ZSTD_getErrorName(status));
  }

  // For a large input, the high levels would allocate up to several hundred MiB, which each shard keeps.
  void configure(int level, std::size_t size_bytes) {
    constexpr int table_log_max = 20;
    constexpr int small_tables_level_max = 8;
    constexpr int small_window_level_max = 19;
    constexpr int small_window_log = 23;
    ZSTD_CCtx_reset(context_, ZSTD_reset_session_and_parameters);
    ZSTD_CCtx_setParameter(context_, ZSTD_c_compressionLevel, level);
    if (level <= small_tables_level_max || size_bytes <= (std::size_t{1} << table_log_max) / 2) return;
    for (const auto table : {ZSTD_c_hashLog, ZSTD_c_chainLog}) ZSTD_CCtx_setParameter(context_, table, table_log_max);
    if (level > small_window_level_max) ZSTD_CCtx_setParameter(context_, ZSTD_c_windowLog, small_window_log);
  }

  result<void> append_whole(bytes_view in, std::vector<std::byte>& out) {
    const std::size_t before = out.size();
    out.resize(before + ZSTD_compressBound(in.size()));
    const std::size_t size = ZSTD_compress2(context_, out.data() + before, out.size() - before, in.data(), in.size());
    if (ZSTD_isError(size)) return compression_failure(size);
    out.resize(before + size);
    return {};
  }

  result<void> append_part(bytes_view in, bool is_last, std::vector<std::byte>& out) {
    for (ZSTD_inBuffer from{in.data(), in.size(), 0};;) {
      const std::size_t before = out.size();
      out.resize(before + ZSTD_CStreamOutSize());
      ZSTD_outBuffer to{out.data(), out.size(), before};
      const std::size_t left = ZSTD_compressStream2(context_, &to, &from, is_last ? ZSTD_e_end : ZSTD_e_continue);
      out.resize(to.pos);
      if (ZSTD_isError(left)) return compression_failure(left);
      if (is_last ? left == 0 : from.pos == from.size) return {};
    }
  }

  // kafka-python 2 and librdkafka size their buffers by this optional field (RFC 8878, section 3.1.1.1), and can fail
  // without it. The library writes it only if it knows the size in advance.
  void insert_content_size(std::vector<std::byte>& out) const {
    constexpr std::size_t descriptor_at = 4;
    constexpr std::size_t size_at = 6;  // after the window descriptor
    constexpr std::byte has_eight_byte_size{0xc0};
    std::byte& descriptor = out[frame_start_ + descriptor_at];
    JD_ASSERT(descriptor == std::byte{0}, std::to_integer<int>(descriptor));
    descriptor = has_eight_byte_size;
    std::array<std::byte, 8> size{};
    for (std::size_t i = 0; i < size.size(); ++i) size[i] = static_cast<std::byte>(content_bytes_ >> (8 * i));
    out.insert(out.begin() + static_cast<std::ptrdiff_t>(frame_start_ + size_at), size.begin(), size.end());
  }

  ZSTD_CCtx* context_;
  std::size_t frame_start_ = 0;  // in the output
  std::uint64_t content_bytes_ = 0;
};

class zstd_unpacker final : public unpacker {
 public:
  explicit zstd_unpacker(std::size_t window_limit_bytes) : window_limit_bytes_(window_limit_bytes) { create(); }
  ~zstd_unpacker() override { ZSTD_freeDCtx(context_); }
  zstd_unpacker(const zstd_unpacker&) = delete;
  zstd_unpacker& operator=(const zstd_unpacker&) = delete;

  result<void> open(bytes_view in) override {
    ZSTD_DCtx_reset(context_, ZSTD_reset_session_only);
    in_ = {in.data(), in.size(), 0};
    read_bytes_ = 0;
    frame_open_ = true;  // no bytes at all are no stream
    return {};
  }

  result<std::size_t> read(mutable_bytes out) override {
    ZSTD_outBuffer to{out.data(), out.size(), 0};
    while (to.pos < to.size) {
      if (in_.pos == in_.size && !frame_open_) break;
      const std::size_t in_before = in_.pos;
      const std::size_t out_before = to.pos;
      const std::size_t status = ZSTD_decompressStream(context_, &to, &in_);
      if (ZSTD_isError(status)) {
        return fail(errc::corrupt, std::string("zstd data is corrupt: ") + ZSTD_getErrorName(status));
      }
      frame_open_ = status != 0;
      if (frame_open_ && in_before == in_.pos && out_before == to.pos) {
        return fail(errc::corrupt, "zstd data is truncated");
      }
    }
    // Streaming compressors declare a large window for any input, but only its used part takes memory.
    read_bytes_ += to.pos;
    if (read_bytes_ > window_limit_bytes_ && ZSTD_sizeof_DCtx(context_) > window_limit_bytes_) {
      return fail(errc::too_large,
                  "the zstd window exceeds the limit of " + std::to_string(window_limit_bytes_) + " bytes");
    }
    return to.pos;
  }

  void close() override {
    if (ZSTD_sizeof_DCtx(context_) <= context_kept_bytes) return;
    ZSTD_freeDCtx(context_);
    create();
  }

 private:
  void create() {
    context_ = ZSTD_createDCtx();
    JD_ASSERT(context_ != nullptr);
    ZSTD_DCtx_setParameter(context_, ZSTD_d_windowLogMax, window_log_max);
  }

  std::size_t window_limit_bytes_;
  std::size_t read_bytes_ = 0;
  ZSTD_DCtx* context_ = nullptr;
  ZSTD_inBuffer in_{};
  bool frame_open_ = false;
};

}  // namespace

std::unique_ptr<packer> make_zstd_packer() { return std::make_unique<zstd_packer>(); }
std::unique_ptr<unpacker> make_zstd_unpacker(std::size_t block_limit_bytes) {
  // Only a lowered limit applies, because Kafka accepts windows above the default one.
  constexpr std::size_t usual_context_bytes_max = 16 << 20;  // the levels up to 19 use windows of up to 8 MiB
  const bool is_lowered = block_limit_bytes < decompressor::block_limit_bytes_default;
  return std::make_unique<zstd_unpacker>(is_lowered ? std::max(block_limit_bytes, usual_context_bytes_max) : SIZE_MAX);
}

}  // namespace jackdaw::protocol
