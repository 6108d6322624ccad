#include "jackdaw/log/journal_format.hpp"

#include <fmt/format.h>

#include <charconv>

#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/base/endian.hpp"
#include "jackdaw/protocol/record_batch.hpp"

namespace jackdaw::log {
namespace {

constexpr std::uint32_t journal_magic = 0x4a444a31;  // "JDJ1"
constexpr std::string_view journal_name_prefix = "journal-";
constexpr std::string_view journal_id_prefix = "09223372036854775807.journal-";

namespace block_field {
constexpr std::size_t crc = 4;
constexpr std::size_t size = 8;  // the checksum covers from here to the end
constexpr std::size_t sequence = 12;
}  // namespace block_field

namespace entry_field {
constexpr std::size_t from = 8;
constexpr std::size_t previous_crc = 16;
constexpr std::size_t size = 20;
}  // namespace entry_field

template <class Number>
std::optional<Number> number_in_journal_name(std::string_view name, std::string_view prefix) {
  if (!name.starts_with(prefix)) return std::nullopt;
  name.remove_prefix(prefix.size());
  Number number = 0;
  const auto* first = name.data();
  const auto parsed = std::from_chars(first, first + name.size(), number, 16);
  return parsed.ec == std::errc{} && parsed.ptr == first + 2 * sizeof(Number) ? std::optional(number) : std::nullopt;
}

// False if the block has anything but valid entries.
bool locate_entries(bytes_view entries, std::size_t position, std::vector<located_journal_entry>& out) {
  while (!entries.empty()) {
    const auto entry = decode_journal_entry(entries);
    const auto end = entry ? end_of_batches(*entry) : std::nullopt;
    if (!entry || !end) return false;
    out.push_back({entry->log, *end, static_cast<std::uint32_t>(position)});
    const auto size = journal_entry_header_bytes + entry->batches.size();
    entries = entries.subspan(size);
    position += size;
  }
  return true;
}

}  // namespace

void encode_journal_entry_header(std::byte* at, const journal_entry& entry) noexcept {
  store_be(at, entry.log.value());
  store_be(at + entry_field::from, entry.from.value());
  store_be(at + entry_field::previous_crc, entry.previous_crc);
  store_be(at + entry_field::size, static_cast<std::uint32_t>(entry.batches.size()));
}

std::optional<journal_entry> decode_journal_entry(bytes_view bytes) noexcept {
  if (bytes.size() < journal_entry_header_bytes) return std::nullopt;
  const auto* at = bytes.data();
  const auto size = load_be<std::uint32_t>(at + entry_field::size);
  if (size > bytes.size() - journal_entry_header_bytes) return std::nullopt;
  return journal_entry{journal_id{load_be<std::uint64_t>(at)}, offset{load_be<std::int64_t>(at + entry_field::from)},
                       load_be<std::uint32_t>(at + entry_field::previous_crc),
                       bytes.subspan(journal_entry_header_bytes, size)};
}

std::optional<offset> end_of_batches(const journal_entry& entry) {
  if (entry.from < offset{0} || entry.batches.empty()) return std::nullopt;
  offset end = entry.from;
  for (protocol::batch_iterator rest(entry.batches); rest.remaining() != 0;) {
    const auto next = rest.next();
    if (!next) return std::nullopt;
    const auto& batch = *next;
    if (!batch || batch->magic() != protocol::batch_magic || !protocol::validate(*batch)) return std::nullopt;
    if (batch->base_offset() < end || batch->next_offset() <= batch->base_offset()) return std::nullopt;
    end = batch->next_offset();
  }
  return end;
}

void seal_journal_block(mutable_bytes block, std::uint64_t sequence, std::uint32_t salt) noexcept {
  auto* at = block.data();
  store_be(at, journal_magic);
  store_be(at + block_field::size, static_cast<std::uint32_t>(block.size()));
  store_be(at + block_field::sequence, sequence);
  store_be(at + block_field::crc, crc32c(block.subspan(block_field::size), salt));
}

std::optional<journal_block> decode_journal_block(bytes_view bytes, std::uint32_t salt) noexcept {
  const auto* at = bytes.data();
  if (bytes.size() < journal_block_header_bytes || load_be<std::uint32_t>(at) != journal_magic) return std::nullopt;
  const auto size = load_be<std::uint32_t>(at + block_field::size);
  if (size < journal_block_header_bytes || size > std::min(bytes.size(), journal_block_bytes_max)) return std::nullopt;
  const auto block = bytes.first(size);
  if (crc32c(block.subspan(block_field::size), salt) != load_be<std::uint32_t>(at + block_field::crc))
    return std::nullopt;
  return journal_block{load_be<std::uint64_t>(at + block_field::sequence), block.subspan(journal_block_header_bytes)};
}

journal_file_content scan_journal_file(bytes_view file, std::uint32_t salt) {
  journal_file_content out;
  std::optional<std::uint64_t> previous;
  for (std::size_t at = 0; at < file.size();) {
    const auto block = decode_journal_block(file.subspan(at), salt);
    if (!block) {
      at += journal_page_bytes;
      continue;
    }
    // A power failure tears only the last block, and the blocks after that one are older.
    const bool has_skipped = previous && block->sequence > *previous + 1;
    if (!locate_entries(block->entries, at + journal_block_header_bytes, out.entries) || has_skipped)
      out.is_corrupt = true;
    previous = block->sequence;
    at += padded_to_journal_pages(journal_block_header_bytes + block->entries.size());
  }
  return out;
}

std::string journal_file_name(std::uint32_t salt, std::uint64_t number) {
  return fmt::format("{}{:08x}-{}{}", journal_name_prefix, salt, number, journal_file_suffix);
}

std::optional<std::uint32_t> salt_of_journal_file(std::string_view name) {
  if (!name.ends_with(journal_file_suffix) && !name.ends_with(kept_journal_file_suffix)) return std::nullopt;
  return number_in_journal_name<std::uint32_t>(name, journal_name_prefix);
}

std::string journal_id_file_name(journal_id id) {
  return fmt::format("{}{:016x}.cleaned", journal_id_prefix, id.value());
}

std::optional<journal_id> id_of_journal_id_file(std::string_view name) {
  const journal_id id{number_in_journal_name<std::uint64_t>(name, journal_id_prefix).value_or(0)};
  return id != journal_id{} && name == journal_id_file_name(id) ? std::optional(id) : std::nullopt;
}

}  // namespace jackdaw::log
