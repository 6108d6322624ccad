#include "jackdaw/metrics/packed_exposition.hpp"

#include <zlib.h>

#include <algorithm>
#include <bit>
#include <boost/container_hash/hash.hpp>
#include <functional>
#include <optional>
#include <span>

#include "family_text.hpp"
#include "jackdaw/base/assert.hpp"

namespace jackdaw::metrics {
namespace {

constexpr std::size_t piece_samples = 256;
// Several servers may scrape by turns, each something else.
constexpr std::uint64_t writes_remembered = 32;
// Fixed fields of the header: deflate, no name, no time, unknown system.
constexpr std::string_view gzip_header("\x1f\x8b\x08\0\0\0\0\0\0\xff", 10);
// An empty last block with fixed codes.
constexpr std::string_view last_block("\x03\0", 2);

// Raw deflate of one text after the other, each without a look at those before.
class deflater {
 public:
  deflater() {
    constexpr int quickly = 1;
    constexpr int raw_window = -15;
    constexpr int usual_memory = 8;
    const int made = deflateInit2(&stream_, quickly, Z_DEFLATED, raw_window, usual_memory, Z_DEFAULT_STRATEGY);
    JD_ASSERT(made == Z_OK, made);
  }
  ~deflater() { deflateEnd(&stream_); }
  deflater(const deflater&) = delete;
  deflater& operator=(const deflater&) = delete;

  // Ends at a whole byte, so that more may follow.
  void append(std::string_view text, std::string& out) {
    constexpr std::size_t marker_bytes = 16;
    const auto before = out.size();
    const auto room = deflateBound(&stream_, text.size()) + marker_bytes;
    out.resize(before + room);
    stream_.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(text.data()));
    stream_.avail_in = static_cast<uInt>(text.size());
    stream_.next_out = reinterpret_cast<Bytef*>(out.data() + before);
    stream_.avail_out = static_cast<uInt>(room);
    const int done = deflate(&stream_, Z_FULL_FLUSH);
    JD_ASSERT(done == Z_OK && stream_.avail_in == 0 && stream_.avail_out != 0, done, text.size());
    out.resize(before + room - stream_.avail_out);
    deflateReset(&stream_);
  }

 private:
  z_stream stream_{};
};

std::uint32_t checksum_of(std::string_view text) noexcept {
  return static_cast<std::uint32_t>(crc32_z(0, reinterpret_cast<const Bytef*>(text.data()), text.size()));
}

std::uint64_t content_of(std::span<const samples::sample> series) noexcept {
  std::size_t all = series.size();
  for (const auto& s : series) {
    boost::hash_combine(all, std::hash<std::string_view>{}(s.labels));
    boost::hash_combine(all, std::bit_cast<std::uint64_t>(s.value));
  }
  return all;
}

void append_little_endian(std::string& out, std::uint32_t number) {
  for (int shift = 0; shift < 32; shift += 8) out += static_cast<char>(number >> shift & 0xff);
}

using piece_map = packed_exposition::piece_map;

class packed_writer {
 public:
  packed_writer(exposition_format format, piece_map& pieces, std::uint64_t number)
      : format_(format), pieces_(pieces), number_(number), out_(gzip_header) {}

  void write(const samples& all, const metric_row& row, std::size_t name) {
    const auto& series = all.of(row.id);
    family_text family(text_, format_, row, row.all_names[name]);
    if (series.size() <= piece_samples || !family.has_all_labels()) {
      for (const auto& s : series) family.write(s);
      for (const auto& t : all.times_of(row.id)) family.write(t);
      return;
    }
    pack_text();
    for (std::size_t at = 0; at < series.size(); at += piece_samples) {
      const auto some = std::span(series).subspan(at, std::min(piece_samples, series.size() - at));
      const auto key =
          ((static_cast<std::uint64_t>(row.id) * row.all_names.size() + name) * 2 + static_cast<std::uint64_t>(format_))
              << 32 |
          at / piece_samples;
      auto& p = pieces_[key];
      p.used_in = number_;
      if (const auto content = content_of(some); p.packed.empty() || p.content != content) {
        if (at != 0) family.skip_head();
        for (const auto& s : some) family.write(s);
        p = {content, {}, checksum_of(text_), text_.size(), number_};
        deflater_.append(text_, p.packed);
        text_.clear();
      }
      append(p.packed, p.checksum, p.size);
    }
  }
  std::string finish() {
    if (format_ == exposition_format::open_metrics) text_ += last_line_of_open_metrics;
    pack_text();
    out_ += last_block;
    append_little_endian(out_, checksum_);
    append_little_endian(out_, static_cast<std::uint32_t>(size_));
    return std::move(out_);
  }

 private:
  void pack_text() {
    if (text_.empty()) return;
    std::string packed;
    deflater_.append(text_, packed);
    append(packed, checksum_of(text_), text_.size());
    text_.clear();
  }
  void append(std::string_view packed, std::uint32_t checksum, std::size_t size) {
    out_ += packed;
    checksum_ = static_cast<std::uint32_t>(crc32_combine(checksum_, checksum, static_cast<z_off_t>(size)));
    size_ += size;
  }

  exposition_format format_;
  piece_map& pieces_;
  std::uint64_t number_;
  std::string out_;
  std::string text_;  // not packed yet
  std::uint32_t checksum_ = 0;
  std::size_t size_ = 0;
  deflater deflater_;
};

}  // namespace

std::string packed_exposition::write(const samples& all, exposition_format format, const name_choice& chosen) {
  packed_writer out(format, pieces_, ++writes_);
  for (const auto& section : sections()) {
    for (const auto& row : section.rows) {
      for (std::size_t i = 0; i < row.names().size(); ++i) {
        if (chosen.has(row.id, i)) out.write(all, row, i);
      }
    }
  }
  forget_old();
  return out.finish();
}

void packed_exposition::forget_old() {
  std::erase_if(pieces_, [this](const auto& p) { return p.second.used_in + writes_remembered < writes_; });
}

}  // namespace jackdaw::metrics
