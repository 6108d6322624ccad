#include "producer_table.hpp"

#include <algorithm>
#include <utility>

namespace jackdaw::log {

namespace {

// Sequences wrap from 2147483647 to 0.
std::int32_t add_to_sequence(std::int32_t sequence, std::int64_t distance) noexcept {
  return static_cast<std::int32_t>((sequence + distance) & INT32_MAX);
}

std::string number(std::int64_t value) { return std::to_string(value); }

// For a producer that reuses sequences, and a batch whose records differ from the remembered ones. A duplicate can have
// taken the producer past the last appended batch again. An overlapping range stays an error, because a retry of sarama
// can look like that.
bool continues_reuse(const producer_entry& entry, const protocol::batch_view& batch) {
  const auto base = batch.base_sequence();
  const bool is_ahead = protocol::is_later_sequence(base, entry.last_sequence());
  return batch.producer_epoch() == entry.epoch && std::ranges::any_of(entry.batches(), [&](const batch_memory& b) {
           return b.has_sequences_of(batch) || (is_ahead && base == add_to_sequence(b.last_sequence, 1));
         });
}

producer_table::verdict sequence_error(const producer_entry& entry, const protocol::batch_view& batch) {
  const auto sent = "producer " + number(batch.producer_id().value()) + " with epoch " +
                    number(batch.producer_epoch().value()) + " sent sequence " + number(batch.base_sequence());
  if (batch.producer_epoch() != entry.epoch)
    return {append_error::out_of_order_sequence_number, sent + ", but a new epoch must start at sequence 0", nullptr};
  // After an abort, librdkafka reuses the sequences of batches that it had no response for. A sequence error would be
  // fatal for it, but with this one it aborts again and bumps its epoch.
  const auto completed = entry.batches().first(entry.batches().size() - entry.retriable_by(batch).size());
  if (!completed.empty() &&
      protocol::is_later_sequence(add_to_sequence(completed.back().last_sequence, 1), batch.base_sequence()))
    return {append_error::unknown_producer_id, sent + ", which a completed transaction has used", nullptr};
  return {append_error::out_of_order_sequence_number,
          sent + ", but the last sequence was " + number(entry.last_sequence()), nullptr};
}

}  // namespace

std::int32_t batch_memory::first_sequence() const noexcept {
  return add_to_sequence(last_sequence, -std::int64_t{offset_delta});
}

void producer_entry::remember(const batch_memory& batch) noexcept {
  if (count_ == batches_kept) {
    std::move(batches_.begin() + 1, batches_.end(), batches_.begin());
    --count_;
  }
  batches_[count_++] = batch;
}

void producer_entry::recall(const batch_memory& batch) noexcept {
  if (!has_batches() || batch.last_offset >= last_batch().last_offset) return;
  const batch_memory last = last_batch();
  --count_;
  remember(batch);
  remember(last);
}

std::span<const batch_memory> producer_entry::retriable_by(const protocol::batch_view& batch) const noexcept {
  if (batch.producer_epoch() != epoch || (batch.is_transactional() && transaction_start == no_offset)) return {};
  auto recent = batches();
  while (batch.is_transactional() && !recent.empty() && recent.front().last_offset < transaction_start)
    recent = recent.subspan(1);
  return recent;
}

std::int32_t producer_entry::next_sequence(producer_epoch in) const noexcept {
  if (in != epoch) return in < epoch ? -1 : 0;
  return add_to_sequence(last_sequence(), 1);
}

producer_table::verdict producer_table::check_data(const protocol::batch_view& batch,
                                                   std::optional<offset> original) const {
  const auto found = entries_.find(batch.producer_id());
  // A producer that isn't known, or not any more, may begin with any sequence: its earlier records may have been
  // deleted.
  if (found == entries_.end()) return {};
  const producer_entry& entry = found->second;
  const producer_epoch epoch = batch.producer_epoch();
  if (epoch < entry.epoch) {
    return {append_error::invalid_producer_epoch,
            "producer " + number(batch.producer_id().value()) + " has epoch " + number(epoch.value()) +
                ", but the current epoch is " + number(entry.epoch.value()),
            nullptr};
  }
  for (const auto& known : entry.retriable_by(batch)) {
    if (known.has_sequences_of(batch) && original.value_or(known.last_offset) == known.last_offset)
      return {append_error::none, {}, &known};
  }
  const bool is_foreign = epoch != entry.epoch && entry.epoch.value() < 0;
  const bool in_order = batch.base_sequence() == entry.next_sequence(epoch) || is_foreign ||
                        (original == no_offset && continues_reuse(entry, batch));
  if (!in_order) return sequence_error(entry, batch);
  if (entry.transaction_start != no_offset && !batch.is_transactional()) {
    return {append_error::invalid_txn_state,
            "producer " + number(batch.producer_id().value()) +
                " sent a non-transactional batch during an open transaction",
            nullptr};
  }
  return {};
}

std::vector<offset> producer_table::batches_with_sequences_of(const protocol::batch_view& batch) const {
  std::vector<offset> last_offsets;
  const auto found = entries_.find(batch.producer_id());
  if (found == entries_.end() || found->second.epoch != batch.producer_epoch()) return last_offsets;
  for (const auto& known : found->second.batches()) {
    if (known.has_sequences_of(batch)) last_offsets.push_back(known.last_offset);
  }
  return last_offsets;
}

producer_table::verdict producer_table::check_marker(const transaction_marker& marker, bool must_rise) const {
  const auto found = entries_.find(marker.id);
  if (found == entries_.end()) return {};
  const producer_entry& entry = found->second;
  if (marker.epoch < entry.epoch) {
    return {append_error::invalid_producer_epoch,
            "marker for producer " + number(marker.id.value()) + " has epoch " + number(marker.epoch.value()) +
                ", but the current epoch is " + number(entry.epoch.value()),
            nullptr};
  }
  if (must_rise && marker.epoch == entry.epoch && entry.transaction_start != no_offset) {
    return {append_error::invalid_producer_epoch,
            "marker for producer " + number(marker.id.value()) + " has epoch " + number(marker.epoch.value()) +
                ", the same as the open transaction: the marker belongs to the previous transaction",
            nullptr};
  }
  if (marker.coordinator_epoch < entry.coordinator_epoch) {
    return {append_error::transaction_coordinator_fenced,
            "marker for producer " + number(marker.id.value()) + " has coordinator epoch " +
                number(marker.coordinator_epoch) + ", but the current coordinator epoch is " +
                number(entry.coordinator_epoch),
            nullptr};
  }
  return {};
}

bool producer_table::has_batch_from(producer_id id, offset from) const noexcept {
  const auto found = entries_.find(id);
  return found != entries_.end() && found->second.has_batches() && found->second.last_batch().last_offset >= from;
}

bool producer_table::has_epoch(producer_id id, producer_epoch epoch) const noexcept {
  const auto found = entries_.find(id);
  return found != entries_.end() && epoch == found->second.epoch;
}

transaction_progress producer_table::progress_of(producer_id id, producer_epoch epoch) const noexcept {
  const auto found = entries_.find(id);
  if (found == entries_.end()) return {};
  const producer_entry& entry = found->second;
  const bool follows_abort = epoch == entry.epoch && entry.has_batches() && entry.may_be_aborted;
  return {true, epoch == entry.epoch && entry.transaction_start != no_offset, entry.next_sequence(epoch),
          follows_abort ? std::optional(entry.last_batch().last_offset) : std::nullopt};
}

producer_entry& producer_table::entry_of(producer_id id, producer_epoch epoch) {
  producer_entry& entry = entries_[id];
  if (entry.epoch != epoch) {
    entry.forget_batches();
    entry.epoch = epoch;
  }
  return entry;
}

// This also removes a local producer's state from before a failback, which the mirrored batches have made stale.
void producer_table::forget_all_but_transaction(producer_id id) {
  const auto found = entries_.find(id);
  if (found == entries_.end()) return;
  producer_entry& entry = found->second;
  if (entry.transaction_start == no_offset) {
    entries_.erase(found);
    return;
  }
  entry.epoch = producer_epoch{};
  entry.coordinator_epoch = -1;
  entry.forget_batches();
}

void producer_table::apply_data(const protocol::batch_view& batch, timestamp_ms now, const foreign_producers& foreign) {
  const bool is_foreign = foreign.contains(batch.leader_epoch(), batch.producer_id());
  if (is_foreign && !batch.is_transactional()) return forget_all_but_transaction(batch.producer_id());
  producer_entry& entry = entry_of(batch.producer_id(), batch.producer_epoch());
  entry.remember({batch.last_sequence(), batch.last_offset_delta(), batch.last_offset(), batch.max_timestamp()});
  entry.may_be_aborted = false;
  entry.last_timestamp = batch.max_timestamp();
  entry.last_seen = now;
  if (batch.is_transactional()) transactions_end_ = batch.last_offset() + 1;
  if (batch.is_transactional() && entry.transaction_start == no_offset) {
    entry.transaction_start = batch.base_offset();
    open_.emplace(batch.base_offset(), batch.producer_id());
  }
  if (is_foreign) forget_all_but_transaction(batch.producer_id());
}

void producer_table::recall(const protocol::batch_view& batch, const foreign_producers& foreign) {
  if (foreign.contains(batch.leader_epoch(), batch.producer_id())) return;
  const auto found = entries_.find(batch.producer_id());
  if (found == entries_.end() || found->second.epoch != batch.producer_epoch()) return;
  found->second.recall({batch.last_sequence(), batch.last_offset_delta(), batch.last_offset(), batch.max_timestamp()});
}

void producer_table::recall_outcomes(offset from, std::span<const aborted_transaction> aborted) {
  for (auto& [id, entry] : entries_) {
    if (entry.has_batches() && entry.last_batch().last_offset >= from) entry.may_be_aborted = false;
  }
  for (const auto& transaction : aborted) {
    const auto found = entries_.find(transaction.id);
    if (found == entries_.end() || !found->second.has_batches()) continue;
    if (found->second.last_batch().last_offset < transaction.last_offset) found->second.may_be_aborted = true;
  }
}

// The start of a committed transaction is lost, but its records become visible in any case.
void producer_table::undo(const protocol::batch_view& batch, offset to, offset aborted_from) {
  producer_entry& entry = entry_of(batch.producer_id(), batch.producer_epoch());
  if (batch.is_control()) entry.transaction_start = aborted_from;
  if (entry.transaction_start >= to) entry.transaction_start = no_offset;
  if (batch.is_control()) return;
  entry.forget_batches();
  // Only the sequence of the previous batch is known. An empty range continues it and matches no retry.
  if (batch.base_sequence() > 0) entry.remember({batch.base_sequence() - 1, -1, to - 1, entry.last_timestamp});
}

std::optional<aborted_transaction> producer_table::apply_marker(const transaction_marker& marker, timestamp_ms now,
                                                                const foreign_producers& foreign) {
  producer_entry& entry = entry_of(marker.id, marker.epoch);
  transactions_end_ = marker.at + 1;
  entry.coordinator_epoch = marker.coordinator_epoch;
  entry.last_timestamp = marker.timestamp;
  entry.last_seen = now;
  const offset start = std::exchange(entry.transaction_start, no_offset);
  if (start != no_offset) entry.may_be_aborted = !marker.commit;
  // A marker without a producer epoch aborts a foreign transaction after a promotion.
  if (marker.epoch.value() < 0 || foreign.contains(marker.written_in, marker.id)) entries_.erase(marker.id);
  if (start == no_offset) return std::nullopt;
  open_.erase(start);
  unreplicated_.emplace(start, marker.at);
  if (start < segment_base_) unsure_.emplace(start, marker.at);
  if (marker.commit) return std::nullopt;
  const auto open_before = first_open_besides(marker.id);
  return aborted_transaction{marker.id, start, marker.at, open_before.value_or(marker.at + 1)};
}

std::optional<offset> producer_table::first_open_besides(producer_id id) const noexcept {
  for (const auto& [start, producer] : open_) {
    if (producer != id) return start;
  }
  return std::nullopt;
}

std::optional<offset> producer_table::first_unstable() const noexcept {
  auto first = first_open();
  if (!unreplicated_.empty() && (!first || unreplicated_.begin()->first < *first)) first = unreplicated_.begin()->first;
  return first;
}

void producer_table::forget_open_transactions() {
  for (const auto& [start, id] : std::exchange(open_, {})) entries_.at(id).transaction_start = no_offset;
}

void producer_table::high_watermark_moved(offset high_watermark) {
  for (auto at = unreplicated_.begin(); at != unreplicated_.end();) {
    at = at->second < high_watermark ? unreplicated_.erase(at) : std::next(at);
  }
}

void producer_table::synced_to(offset end) {
  std::erase_if(unsure_, [end](const auto& ended) { return ended.second < end; });
}

void producer_table::log_start_moved(offset log_start) { high_watermark_moved(log_start); }

void producer_table::expire(timestamp_ms now, std::int64_t expiration_ms) {
  std::erase_if(entries_, [&](const auto& item) {
    const producer_entry& entry = item.second;
    const std::int64_t last = std::max(entry.last_seen, entry.last_timestamp).value;
    if (entry.transaction_start != no_offset || now.value - last < expiration_ms) return false;
    if (entry.is_transactional() && (!expired_transactional_ || expired_transactional_->first <= item.first))
      expired_transactional_ = std::make_shared<const std::pair<producer_id, producer_entry>>(item);
    return true;
  });
}

std::vector<producer_description> producer_table::describe() const {
  std::vector<producer_description> all;
  all.reserve(entries_.size());
  for (const auto& [id, entry] : entries_) {
    all.push_back({id, entry.epoch, entry.last_sequence(), entry.last_timestamp, entry.coordinator_epoch,
                   entry.transaction_start});
  }
  std::sort(all.begin(), all.end(), [](const auto& a, const auto& b) { return a.id < b.id; });
  return all;
}

std::unordered_map<producer_id, producer_last> producer_table::last_batches() const {
  std::unordered_map<producer_id, producer_last> all;
  all.reserve(entries_.size());
  for (const auto& [id, entry] : entries_) {
    all.emplace(id, entry.has_batches()
                        ? producer_last{entry.last_batch().last_offset, entry.epoch, entry.oldest_batch().last_offset}
                        : producer_last{no_offset, entry.epoch});
  }
  return all;
}

void producer_table::clear() {
  entries_.clear();
  open_.clear();
  unreplicated_.clear();
  unsure_.clear();
  transactions_end_ = offset{0};
  expired_transactional_.reset();
}

}  // namespace jackdaw::log
