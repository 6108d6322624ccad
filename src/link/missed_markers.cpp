#include "jackdaw/link/missed_markers.hpp"

#include <algorithm>
#include <map>

#include "complete_batches.hpp"
#include "jackdaw/protocol/record_reader.hpp"
#include "jackdaw/protocol/transaction_marker.hpp"

namespace jackdaw::link {
namespace {

using protocol::batch_view;

bool is_abort_marker(const batch_view& batch) {
  if (!batch.is_control() || batch.compressed_by() != protocol::codec::none) return false;
  protocol::record_reader reader;
  protocol::record_view record;
  if (!reader.open(batch)) return false;
  if (const auto found = reader.next(record); !found || !*found) return false;
  const auto key = protocol::parse_control_key(record);
  return key && static_cast<protocol::control_type>(key->type) == protocol::control_type::abort;
}

bool is_empty_marker(const batch_view& batch) {
  return batch.is_control() && batch.record_count() == 0 && batch.crc() == batch.computed_crc();
}

// It takes the leader epoch of the batch that it precedes or replaces, because the previous epoch may end before it.
void append_abort_marker(std::vector<std::byte>& to, const open_transaction& aborted, offset at,
                         const batch_view& next) {
  auto bytes = protocol::encode_marker({aborted.producer, aborted.epoch, aborted.coordinator_epoch, false},
                                       next.max_timestamp());
  protocol::mutable_batch marker(bytes);
  marker.set_base_offset(at);
  marker.set_leader_epoch(next.leader_epoch());
  to.insert(to.end(), bytes.begin(), bytes.end());
}

}  // namespace

missed_markers::missed_markers(bytes_view batches, offset mirror_end, offset source_start,
                               const std::vector<open_transaction>& open)
    : batches_(batches), mirror_end_(mirror_end), searched_to_(source_start) {
  // A response comes from one version of one segment, so it has the marker of every transaction whose batches it has.
  // Only a producer's first batch in it matters.
  std::map<producer_id, open_transaction> unseen;
  for (const auto& transaction : open) unseen.emplace(transaction.producer, transaction);
  bool has_gap = false;
  offset end = mirror_end;
  for_each_complete_batch(batches, [&](const batch_view& batch) {
    has_gap = has_gap || batch.base_offset() > end;
    end = batch.next_offset();
    const auto found = unseen.extract(batch.producer_id());
    if (found && (is_empty_marker(batch) || (has_gap && !is_abort_marker(batch))))
      suspects_.push_back({found.mapped(), batch.base_offset(), is_empty_marker(batch)});
  });
  if (!has_gap) return;
  for (const auto& [producer, transaction] : unseen) suspects_.push_back({transaction});
}

std::optional<offset> missed_markers::next_probe() const {
  offset next = mirror_end_;
  for (const auto& s : suspects_) {
    if (!s.has_empty_marker) next = std::min(next, std::max(s.transaction.first, searched_to_));
  }
  return next < mirror_end_ ? std::optional(next) : std::nullopt;
}

bool missed_markers::on_probe(bytes_view records) {
  const offset from = next_probe().value_or(mirror_end_);
  for_each_complete_batch(records, [this](const batch_view& batch) {
    if (batch.magic() != protocol::batch_magic) return;
    searched_to_ = std::max(searched_to_, batch.next_offset());
    if (batch.base_offset() >= mirror_end_ || batch.is_control() || !batch.is_transactional()) return;
    std::erase_if(suspects_, [&batch](const suspect& s) {
      return !s.has_empty_marker && s.transaction.producer == batch.producer_id() &&
             s.transaction.first <= batch.last_offset();
    });
  });
  return searched_to_ > from;
}

std::optional<offset> missed_markers::first_removed() const {
  if (suspects_.empty()) return std::nullopt;
  return std::ranges::min(suspects_, {}, [](const suspect& s) { return s.transaction.first; }).transaction.first;
}

// If the source's marker follows after all, it completes only the batches after the added one, as it does at the
// source.
std::optional<std::vector<std::byte>> missed_markers::with_abort_markers() const {
  std::map<offset, open_transaction> replacing;
  std::vector<suspect> waiting;
  for (const auto& s : suspects_) {
    if (s.has_empty_marker) {
      replacing.emplace(s.next_batch, s.transaction);
    } else {
      waiting.push_back(s);
    }
  }
  std::vector<std::byte> out;
  auto next = waiting.cbegin();
  offset end = mirror_end_;
  for_each_complete_batch(batches_, [&](const batch_view& batch) {
    const offset base = batch.base_offset();
    // The markers end the gap, so a replica that has only some of them still has room for the others.
    offset at = base - std::min<std::int64_t>(base - end, waiting.cend() - next);
    for (; at < base && next->next_batch >= base; at = at + 1, ++next)
      append_abort_marker(out, next->transaction, at, batch);
    if (const auto replaced = replacing.find(base); replaced != replacing.end()) {
      append_abort_marker(out, replaced->second, batch.last_offset(), batch);
    } else {
      out.insert(out.end(), batch.bytes().begin(), batch.bytes().end());
    }
    end = batch.next_offset();
  });
  if (next != waiting.cend()) return std::nullopt;
  return out;
}

}  // namespace jackdaw::link
