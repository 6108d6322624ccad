// A backup is a copy of a partition whose whole log stays local. Only a restore, a repair or an unclean election reads
// it, and the cluster metadata does not describe it.
//
//   ROOT/backups/TOPIC-ID/PARTITION/CHAIN/END-BASE-EPOCH-UPLOAD.KIND
//   ROOT/backups/TOPIC-ID/PARTITION/CHAIN/keep
//   ROOT/backups/TOPIC-ID/PARTITION/CHAIN/keep-BASE-END
//
// A chain is a copy of the log, followed by what was appended later. A new chain replaces it when compaction has made
// it wasteful or impossible to continue.
#pragma once

#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/protocol/removal_mark.hpp"
#include "jackdaw/tier/objects.hpp"

namespace jackdaw::tier {

struct backup_chain {
  log_location where;
  std::vector<segment_index> segments;  // ascending, of one history, and with intact .log objects; gaps are possible
};

// Names sort by leader epoch, and then by age. `newest` is the greatest name so far, or empty.
std::string next_chain_name(leader_epoch epoch, std::string_view newest, std::uint64_t random);

struct backup_object {
  std::string chain;
  object_name name;
  bool is_keep_mark = false;   // it has no name
  bool is_range_mark = false;  // its name has only `base` and `end`

  // For a range mark.
  bool covers(const backup_object& other) const noexcept {
    return other.chain == chain && other.name.end > name.base && other.name.end <= name.end;
  }
};
// Nothing unless `key` is a .log object, an index or a mark of a backup. Other objects are never deleted.
std::optional<backup_object> parse_backup_key(std::string_view key);

// No leader continues a chain with a keep mark, which has records that the log has lost.
std::string keep_mark_key(const log_location& where, std::string_view chain);
// Listings omit the objects that end in (base, end], while they wait in the deletion queue.
std::string range_mark_key(const log_location& where, std::string_view chain, offset base, offset end);

// The partition's chains under the last root of `where`, the most recently written first. None is empty. The first can
// be a copy that was never completed. Blocks on the store.
result<std::vector<backup_chain>> load_backup_chains(object_store& store, const log_location& where,
                                                     expired_segments expired = expired_segments::omit);

// The segments that give the partition's exact contents in [start, end). Nothing if there is a gap, or if compaction
// has removed a record from them because of one at or after `end`.
std::optional<std::span<const segment_index>> segments_for(const backup_chain& chain, offset start, offset end);

struct backup_batches {
  std::vector<std::byte> records{};  // not verified
  offset end{INT64_MAX};             // of their segment; without records, the backup has none before this offset
};
// Up to a chunk of batches that end above `from`, from the newest chain in which the first is intact. Blocks on the
// store.
result<backup_batches> read_backup(object_store& store, log_location where, offset from);

// The contiguous offsets at the end of a chain.
struct backup_extent {
  std::string chain{};  // empty: none
  offset from{0};
  offset to{0};
  offset cleaned_to{0};
  leader_epoch last_epoch{};  // of the chain's last segment
  // The log's removal mark when `from` was read.
  std::optional<protocol::removal_mark> source{};
  bool is_restart = false;  // a removal made it impossible to continue the previous chain

  bool can_restore(offset start, offset end) const noexcept { return from <= start && end <= to && cleaned_to <= end; }
};

// What a leader needs to know about a partition's objects.
struct backup_listing {
  struct segment {
    offset end;
    std::uint64_t size_bytes = 0;
  };
  // The last segment of a chain. If its index is lost, only the first two fields are known.
  struct tip {
    std::string chain;
    offset end;
    offset log_start{0};
    leader_epoch last_epoch{};
  };
  std::set<std::string> kept{};  // the chains with a keep mark
  bool has_range_marks = false;
  std::string oldest_chain{};
  std::string newest_chain{};
  leader_epoch newest_epoch{};

  // The rest omits kept chains.
  backup_extent head{};             // of the most recently written chain
  leader_epoch cleaned_epoch{};     // of its last index
  std::vector<segment> segments{};  // of that chain, ascending
  std::vector<tip> tips{};
};

// Lists the partition under the last root of `where`, and loads one index per chain. Blocks on the store.
result<backup_listing> list_backup(object_store& store, const log_location& where);

}  // namespace jackdaw::tier
