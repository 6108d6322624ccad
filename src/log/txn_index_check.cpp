#include "txn_index_check.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <unordered_map>
#include <utility>

#include "batch_scan.hpp"
#include "marker.hpp"
#include "producer_replay.hpp"
#include "segment_view.hpp"
#include "txn_index.hpp"

namespace jackdaw::log {
namespace {

// Nothing without an intact snapshot.
std::optional<std::map<offset, producer_id>> transactions_open_at(disk& d, const std::string& directory, offset at) {
  producer_table producers;
  const auto loaded = load_snapshot(d, directory, at, producers);
  if (!loaded || !*loaded) return std::nullopt;
  return producers.open();
}

// Which producers have transactional records since their last marker. Only their aborts are indexed.
class open_transactions {
 public:
  open_transactions(disk& d, const std::string& directory, const unverified_txn_index& index) {
    if (!index.continues_transactions) return;
    const auto open = transactions_open_at(d, directory, index.base);
    is_open_by_default_ = !open;
    if (!open) return;
    for (const auto& [first_offset, id] : *open) add_records(id);
  }
  void add_records(producer_id id) { is_open_[id] = true; }
  // True if the transaction has records.
  bool end(producer_id id) { return std::exchange(is_open_.try_emplace(id, is_open_by_default_).first->second, false); }

 private:
  std::unordered_map<producer_id, bool> is_open_;
  bool is_open_by_default_ = false;
};

bool is_intact_abort_marker(file& f, const header_scanner& headers) {
  constexpr std::uint32_t control_batch_bytes_max = 1U << 20U;
  if (headers.size_bytes() > control_batch_bytes_max) return false;
  std::vector<std::byte> bytes;
  const auto batch = whole_batch(f, headers, bytes);
  if (!batch || !protocol::validate(*batch)) return false;
  protocol::record_reader reader;
  const auto marker = parse_marker(*batch, reader);
  return marker && *marker && !(*marker)->commit;
}

// Stops at a corrupt or unreadable header: the repair of that range also rebuilds the index.
bool has_unindexed_abort(const segment_view& view, std::uint64_t position, open_transactions open,
                         const std::set<offset>& indexed) {
  for (header_scanner headers(*view.log_file, position, view.size_bytes, wait_mode::may_wait);;) {
    const auto step = headers.next();
    if (!step || *step != scan_step::found) return false;
    const auto& header = headers.header();
    if (!header.is_transactional()) continue;
    if (!header.is_control()) {
      if (header.record_count() > 0) open.add_records(header.producer_id());  // compaction can leave an empty batch
    } else if (open.end(header.producer_id()) && !indexed.contains(header.last_offset()) &&
               is_intact_abort_marker(*view.log_file, headers)) {
      return true;
    }
  }
}

}  // namespace

void expect_lost_txn_indexes(std::span<segment> segments, offset transactions_end) {
  for (segment& one : segments) {
    if (!one.has_txn_index()) one.set_txn_index_verified_from(std::min(one.end(), transactions_end));
  }
}

std::vector<unverified_txn_index> unverified_txn_indexes(std::span<const segment> segments, offset from,
                                                         offset local_start) {
  std::vector<unverified_txn_index> found;
  for (const segment& one : segments) {
    if (std::max(from, one.base()) >= one.txn_index_verified_from() || one.size_bytes() == 0) continue;
    // A reader near the end needs only the end. Doubling keeps the total linear for a reader that moves backward.
    const offset start = std::max(from - (one.end() - from), one.base());
    found.push_back({one.base(), one.end(), one.size_bytes(), start, start == one.base() && start > local_start});
  }
  return found;
}

bool may_end_transactions_below(disk& d, const std::string& directory, const unverified_txn_index& index, offset end) {
  if (index.base < end) return true;
  const auto open = transactions_open_at(d, directory, index.base);
  return !open || (!open->empty() && open->begin()->first < end);
}

result<void> verify_txn_index(disk& d, const std::string& directory, const unverified_txn_index& index,
                              std::span<const aborted_transaction> unwritten) {
  const txn_index stored(d, directory, index.base);
  const auto entries = stored.read();
  if (!entries) return entries.error();
  std::set<offset> indexed;
  for (const auto& entry : *entries) indexed.insert(entry.last_offset);
  for (const auto& entry : unwritten) indexed.insert(entry.last_offset);

  segment copy(index.base, {});
  copy.set_found(index.end, index.size_bytes);
  const auto view = copy.view(d, directory);
  if (!view) return view.error().code == errc::not_found ? fail(errc::busy, view.error().detail) : view.error();
  const auto start = scan_start_for(*view, index.from, wait_mode::may_wait);
  if (!has_unindexed_abort(*view, start ? **start : 0, open_transactions(d, directory, index), indexed)) return {};
  if (auto marked = stored.mark_corrupt(); !marked) return marked;
  return fail(errc::corrupt, segment_path(directory, index.base, ".txnindex") + " is missing");
}

}  // namespace jackdaw::log
