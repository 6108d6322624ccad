// The bytes of a journal file (docs/development/durability.md). Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/bytes.hpp"
#include "jackdaw/log/journal_ids.hpp"

namespace jackdaw::log {

inline constexpr std::size_t journal_page_bytes = 4096;
inline constexpr std::size_t journal_block_header_bytes = 20;
inline constexpr std::size_t journal_entry_header_bytes = 24;
inline constexpr std::size_t journal_block_bytes_max = 1 << 20;

constexpr std::size_t padded_to_journal_pages(std::size_t bytes) noexcept {
  return (bytes + journal_page_bytes - 1) / journal_page_bytes * journal_page_bytes;
}

// The batches that one log had after `from`.
struct journal_entry {
  journal_id log;
  offset from;
  std::uint32_t previous_crc = 0;  // of the batch that ends at `from`; 0 if unknown
  bytes_view batches;
};

// Writes the header, which `entry.batches` must follow.
void encode_journal_entry_header(std::byte* at, const journal_entry& entry) noexcept;
// The entry at the start of `bytes`, if it is complete.
std::optional<journal_entry> decode_journal_entry(bytes_view bytes) noexcept;
// The offset after the last batch, if there are only whole, valid batches whose offsets rise from `from`.
std::optional<offset> end_of_batches(const journal_entry& entry);

// `block` has room for the header, followed by entries. The salt keeps a record from being taken for a block.
void seal_journal_block(mutable_bytes block, std::uint64_t sequence, std::uint32_t salt) noexcept;

struct journal_block {
  std::uint64_t sequence = 0;
  bytes_view entries;
};
// The block at the start of `bytes`, if it is complete and its checksum is right.
std::optional<journal_block> decode_journal_block(bytes_view bytes, std::uint32_t salt) noexcept;

struct located_journal_entry {
  journal_id log;
  offset end;
  std::uint32_t position = 0;
};
struct journal_file_content {
  std::vector<located_journal_entry> entries;
  bool is_corrupt = false;  // a block that was written completely is invalid
};
// A file is reused without being erased. Its older blocks are returned too, because an entry never becomes wrong.
journal_file_content scan_journal_file(bytes_view file, std::uint32_t salt);

// "journal-<salt>-<number>.wal"
inline constexpr std::string_view journal_file_suffix = ".wal";
// The suffix of a file that a clean shutdown had to keep.
inline constexpr std::string_view kept_journal_file_suffix = ".kept";
std::string journal_file_name(std::uint32_t salt, std::uint64_t number);
// With either suffix.
std::optional<std::uint32_t> salt_of_journal_file(std::string_view name);

// A file in a partition directory. Kafka and earlier releases ignore the journal, so the name makes them delete the
// file as an unfinished segment when they open the log.
std::string journal_id_file_name(journal_id id);
std::optional<journal_id> id_of_journal_id_file(std::string_view name);

}  // namespace jackdaw::log
