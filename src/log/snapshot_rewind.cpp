#include "jackdaw/log/snapshot_rewind.hpp"

#include <algorithm>
#include <map>

#include "log_tail_headers.hpp"
#include "producer_replay.hpp"
#include "recovery.hpp"
#include "txn_index.hpp"

namespace jackdaw::log {
namespace {

class snapshot_rewinder {
 public:
  snapshot_rewinder(disk& d, const std::string& directory, directory_content files, const checkpoint_offsets& offsets)
      : disk_(d), directory_(directory), files_(std::move(files)), offsets_(offsets) {}

  result<snapshot_rewind> plan(timestamp_ms active_since) {
    if (files_.snapshots.empty() || files_.segments.empty()) return snapshot_rewind{};
    const offset end = files_.snapshots.back();
    const auto loaded = load_snapshot(disk_, directory_, end, producers_);
    if (!loaded) return loaded.error();
    for (const auto& p : producers_.describe()) {
      if (p.last_timestamp >= active_since || offsets_.high_watermark < end) batches_seen_[p.id] = 0;
    }
    if (!*loaded || batches_seen_.empty()) return snapshot_rewind{};
    auto tail = read_tail_headers([this](std::size_t i) { return open_segment(i); }, files_.segments.size() - 1,
                                  producers_.size());
    if (!tail) return tail.error();
    tail_ = std::move(*tail);
    const offset from = first_retriable(end);
    if (from == end) return snapshot_rewind{};
    // Kafka deletes a snapshot inside any segment but the last.
    if (from <= files_.segments.back()) return rewind_to_segment(from);
    return rewind_within_segment(from);
  }

 private:
  result<segment_view> open_segment(std::size_t i) {
    segment_view v;
    v.base = files_.segments[i];
    v.end = i + 1 < files_.segments.size() ? files_.segments[i + 1] : files_.snapshots.back();
    const auto records = disk_.open(segment_path(directory_, v.base, ".log"), open_mode::read_existing);
    const auto size = records ? (*records)->size() : records.error();
    if (!size) return size.error();
    v.log_file = *records;
    v.size_bytes = *size;
    const auto index = disk_.open(segment_path(directory_, v.base, ".index"), open_mode::read_existing);
    if (const auto index_size = index ? (*index)->size() : index.error()) {
      v.index_file = *index;
      v.index_count = static_cast<std::uint32_t>(*index_size / offset_entry::encoded_bytes);
    }
    return v;
  }

  // Kafka deletes a snapshot at or below the log start offset, which is harmless only for the empty one at 0.
  bool kafka_can_start_at(offset at) const { return at > offsets_.log_start || offsets_.log_start == offset{0}; }

  // Stops at a gap, so that no unreadable batch is skipped.
  offset first_retriable(offset end) {
    offset first = end;
    offset next = end;
    for (auto at = tail_.rbegin(); at != tail_.rend() && at->view().next_offset() == next; ++at) {
      const auto batch = at->view();
      next = batch.base_offset();
      const auto seen = batches_seen_.find(batch.producer_id());
      if (seen == batches_seen_.end() || batch.is_control() || !kafka_can_start_at(next)) continue;
      if (!producers_.has_epoch(batch.producer_id(), batch.producer_epoch())) continue;
      const auto count = ++seen->second;
      if (count > 1 && count <= producer_entry::batches_kept) first = next;
    }
    return first;
  }

  // One snapshot must remain: without any, Kafka assumes that a cleanly closed log has no producers.
  result<snapshot_rewind> rewind_to_segment(offset from) {
    auto base = std::upper_bound(files_.segments.begin(), files_.segments.end(), from);
    if (base != files_.segments.begin()) --base;
    for (; base != files_.segments.end(); ++base) {
      if (!kafka_can_start_at(*base)) continue;
      const auto loaded = load_snapshot(disk_, directory_, *base, producers_);
      if (!loaded) return loaded.error();
      if (*loaded || *base == offset{0}) return ending_at(*base, !*loaded);
    }
    return snapshot_rewind{};
  }

  result<snapshot_rewind> rewind_within_segment(offset from) {
    const auto aborted = txn_index(disk_, directory_, files_.segments.back()).read();
    if (!aborted) return aborted.error();
    for (auto at = tail_.rbegin(); at != tail_.rend() && at->view().base_offset() >= from; ++at) {
      const auto batch = at->view();
      const auto entry = std::ranges::lower_bound(*aborted, batch.base_offset(), {}, &aborted_transaction::last_offset);
      const bool aborts = entry != aborted->end() && entry->last_offset == batch.base_offset();
      if (batch.has_producer_id()) producers_.undo(batch, from, aborts ? entry->first_offset : no_offset);
    }
    return ending_at(from, true);
  }

  snapshot_rewind ending_at(offset at, bool adds_snapshot) const {
    const auto name = [](offset o) { return segment_path("", o, ".snapshot").substr(1); };
    snapshot_rewind out;
    for (const offset later : files_.snapshots) {
      if (later > at) out.removed.push_back(name(later));
    }
    if (adds_snapshot) {
      out.added = name(at);
      out.content = producers_.encode_snapshot();
    }
    return out;
  }

  disk& disk_;
  const std::string& directory_;
  directory_content files_;
  checkpoint_offsets offsets_;
  producer_table producers_;
  std::map<producer_id, std::size_t> batches_seen_;  // of the producers that can retry
  std::vector<stored_header> tail_;
};

}  // namespace

result<snapshot_rewind> plan_snapshot_rewind(disk& d, const std::string& directory, const checkpoint_offsets& offsets,
                                             timestamp_ms active_since) {
  const auto entries = d.list(directory);
  if (!entries) return entries.error();
  return snapshot_rewinder(d, directory, classify_files(*entries), offsets).plan(active_since);
}

}  // namespace jackdaw::log
