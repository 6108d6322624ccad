// Records that pass through a window: record_reader::skim(), record_writer and large snappy blocks.
#include <gtest/gtest.h>
#include <zstd.h>

#include "jackdaw/protocol/record_writer.hpp"
#include "jackdaw/protocol/wire.hpp"
#include "records_support.hpp"
#include "support/peak_memory.hpp"

namespace jackdaw::protocol::testing {
namespace {

constexpr std::size_t one_mib = 1 << 20;

batch_options compressed_with(codec type) {
  batch_options options;
  options.compression.type = type;
  return options;
}

std::vector<owned_record> records_of_all_sizes() {
  random_source random(3);
  auto records = random_records(random, 40);
  records[5].value = random_text(random, 100) + std::string(3 * one_mib, 'v');
  records[6].key = random_text(random, 100) + std::string(200'000, 'k');
  records[7].headers = {{std::string(70'000, 'h'), std::nullopt}, {"b", std::string(300'000, 'x')}};
  records[7].key = records[7].value = std::nullopt;
  for (std::size_t i = 20; i < 30; ++i) records[i].value = random_text(random, 300'000);
  return records;
}

buffer with_payload(bytes_view header, codec type, bytes_view payload) {
  buffer out(header.begin(), header.begin() + batch_header_bytes);
  out.insert(out.end(), payload.begin(), payload.end());
  store_be(out.data() + batch_field::length, static_cast<std::int32_t>(out.size() - batch_prefix_bytes));
  poke(out, batch_field::attributes, static_cast<std::uint16_t>(type));
  return out;
}

struct key_collector final : record_visitor {
  void on_key(bytes_view piece) override { key += as_text(piece); }
  std::string key;
};

TEST(record_streaming, skim_finds_the_same_records_as_next) {
  const auto records = records_of_all_sizes();
  for (const codec c : all_codecs) {
    const buffer batch = build(records, compressed_with(c));
    for (const bool has_visitor : {false, true}) {
      record_reader reader;
      ASSERT_TRUE(reader.open(batch_view(batch)));
      record_view found;
      for (const auto& record : records) {
        key_collector keys;
        ASSERT_TRUE(reader.skim(found, has_visitor ? &keys : nullptr).value()) << name_of(c);
        EXPECT_EQ(found.timestamp.value, record.timestamp_ms);
        EXPECT_EQ(found.offset.value(), &record - records.data());
        EXPECT_EQ(found.key.has_value(), record.key.has_value());
        EXPECT_EQ(found.value.has_value(), record.value.has_value());
        EXPECT_TRUE(!has_visitor || keys.key == record.key.value_or(""));
      }
      EXPECT_FALSE(reader.skim(found).value());
    }
  }
}

TEST(record_streaming, skim_accepts_and_rejects_the_same_records_as_next) {
  random_source random(5);
  int rejected = 0;
  for (int round = 0; round < 3000; ++round) {
    const buffer plain = build(random_records(random, 2));
    buffer payload(plain.begin() + batch_header_bytes, plain.end());
    const std::size_t near_edge = random.below(std::min<std::size_t>(payload.size(), 12));
    payload[random.one_in(2) ? near_edge : payload.size() - 1 - near_edge] = static_cast<std::byte>(random.next());
    if (random.one_in(10)) payload.pop_back();
    buffer packed;
    ASSERT_TRUE(compressor().append({codec::lz4}, payload, packed));
    const buffer batch = with_payload(plain, codec::lz4, packed);
    record_reader reader;
    const bool is_valid = read_all(batch_view(batch), reader).has_value();
    buffer out;
    compressor pack;
    ASSERT_EQ(renumber(batch_view(batch), {}, reader, pack, out).has_value(), is_valid) << round;
    rejected += is_valid ? 0 : 1;
  }
  EXPECT_GT(rejected, 500);
}

TEST(record_streaming, large_batches_are_recompressed_and_renumbered_with_every_codec) {
  const auto records = records_of_all_sizes();
  const buffer original = build(records, compressed_with(codec::lz4));
  record_reader reader;
  decompressor unpack;
  compressor pack;
  for (const compression how : {compression{}, {codec::gzip, 1}, {codec::snappy}, {codec::lz4}, {codec::zstd, 9}}) {
    buffer out;
    const batch_view made = recompress(batch_view(original), how, 64 * one_mib, unpack, pack, out).value();
    EXPECT_EQ(made.compressed_by(), how.type);
    EXPECT_TRUE(read_all(made, reader).value() == records) << name_of(how.type);
    const batch_view renumbered = renumber(batch_view(original), how, reader, pack, out).value();
    EXPECT_TRUE(read_all(renumbered, reader).value() == records) << name_of(how.type);
  }
}

TEST(record_streaming, a_streamed_zstd_frame_declares_its_size) {
  const buffer plain = build(records_of_all_sizes());
  decompressor unpack;
  compressor pack;
  buffer out;
  const auto frame = recompress(batch_view(plain), {codec::zstd}, 64 * one_mib, unpack, pack, out).value().payload();
  const auto expected = batch_view(plain).payload();
  ASSERT_EQ(ZSTD_getFrameContentSize(frame.data(), frame.size()), expected.size());
  buffer content(expected.size());
  EXPECT_EQ(ZSTD_decompress(content.data(), content.size(), frame.data(), frame.size()), content.size());
  EXPECT_TRUE(std::ranges::equal(content, expected));
}

TEST(record_streaming, a_lowered_limit_applies_to_the_used_part_of_a_zstd_window) {
  const auto is_accepted = [](int window_log, std::size_t size_bytes) {
    const buffer content(size_bytes);
    buffer frame(ZSTD_compressBound(size_bytes));
    const std::unique_ptr<ZSTD_CCtx, decltype(&ZSTD_freeCCtx)> context(ZSTD_createCCtx(), &ZSTD_freeCCtx);
    ZSTD_CCtx_setParameter(context.get(), ZSTD_c_windowLog, window_log);
    ZSTD_inBuffer in{content.data(), content.size(), 0};
    ZSTD_outBuffer out{frame.data(), frame.size(), 0};
    for (const auto step : {ZSTD_e_continue, ZSTD_e_end}) ZSTD_compressStream2(context.get(), &out, &in, step);
    frame.resize(out.pos);
    decompressor unpack(16 * one_mib);
    buffer result;
    return decompress(unpack, codec::zstd, frame, size_bytes, result).has_value() && result == content;
  };
  EXPECT_TRUE(is_accepted(20, 20 * one_mib));
  EXPECT_TRUE(is_accepted(25, 3 * one_mib));
  EXPECT_FALSE(is_accepted(25, 20 * one_mib));
}

// A raw snappy block, and what it must decompress to.
struct snappy_block {
  void add_size(std::size_t value, std::size_t bytes) {
    for (std::size_t i = 0; i < bytes; ++i) elements.push_back(static_cast<char>(value >> (8 * i)));
  }
  void add_literal(const std::string& text) {
    const bool is_short = text.size() <= 60;
    add_size((is_short ? text.size() - 1 : 62) << 2, 1);
    if (!is_short) add_size(text.size() - 1, 3);
    elements += text;
    plain += text;
  }
  void add_copy(std::size_t size, std::size_t distance) {
    const bool is_short = size >= 4 && size <= 11 && distance < 2048;
    const bool is_far = distance > 0xffff;
    add_size(is_short ? (distance >> 8) << 5 | (size - 4) << 2 | 1 : (size - 1) << 2 | (is_far ? 3 : 2), 1);
    add_size(distance, is_short ? 1 : 2U << unsigned{is_far});
    for (std::size_t i = 0; i < size; ++i) plain.push_back(plain[plain.size() - distance]);
  }
  buffer bytes() const {
    buffer out(uvarint_size(plain.size()) + elements.size());
    writer to(out);
    to.uvarint(static_cast<std::uint32_t>(plain.size()));
    to.raw(as_bytes(elements));
    return out;
  }

  std::string elements;
  std::string plain;
};

TEST(record_streaming, a_large_snappy_block_is_decompressed_whatever_its_copies_refer_to) {
  random_source random(9);
  for (const std::size_t distance_max : {std::size_t{3}, std::size_t{3000}, std::size_t{600'000}, 3 * one_mib}) {
    snappy_block block;
    while (block.plain.size() < 3 * one_mib) {
      block.add_literal('x' + random_text(random, random.one_in(200) ? 400'000 : 80));
      for (int i = 0; i < 50; ++i)
        block.add_copy(1 + random.below(64), 1 + random.below(std::min(distance_max, block.plain.size())));
    }
    decompressor unpack;
    buffer packed = block.bytes();
    buffer out;
    ASSERT_TRUE(decompress(unpack, codec::snappy, packed, 8 * one_mib, out));
    EXPECT_TRUE(as_text(out) == block.plain) << distance_max;
    packed.pop_back();
    EXPECT_EQ(decompress(unpack, codec::snappy, packed, 8 * one_mib, out).error().code, errc::corrupt);
  }
}

TEST(record_streaming, a_distant_snappy_copy_takes_no_memory_before_it_is_reached) {
  snappy_block block;
  block.add_literal("x");
  while (block.plain.size() < 16 * one_mib) block.add_copy(64, 1);
  block.add_copy(64, 15 * one_mib);
  const buffer packed = block.bytes();
  decompressor unpack;
  ASSERT_TRUE(unpack.open(codec::snappy, packed));
  buffer out(4 * one_mib);
  EXPECT_LT(unpack.read(out).value(), one_mib);
}

TEST(record_streaming, a_large_snappy_block_is_validated_in_little_memory) {
  const buffer plain =
      build({{.timestamp_ms = 1, .key = "k", .value = std::string(24 * one_mib, '\0'), .headers = {}}});
  const auto payload = as_text(batch_view(plain).payload());
  snappy_block block;
  block.add_literal(std::string(payload.substr(0, 50)));
  while (block.plain.size() < payload.size())
    block.add_copy(std::min<std::size_t>(64, payload.size() - block.plain.size()), 1);
  const buffer batch = with_payload(plain, codec::snappy, block.bytes());
  record_reader reader;
  EXPECT_LT(jackdaw::testing::peak_memory_of([&] { EXPECT_TRUE(inspect_client_batch(batch_view(batch), {}, reader)); }),
            4 * one_mib);
}

}  // namespace
}  // namespace jackdaw::protocol::testing
