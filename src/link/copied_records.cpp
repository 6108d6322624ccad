#include "jackdaw/link/copied_records.hpp"

#include <algorithm>

#include "complete_batches.hpp"

namespace jackdaw::link {
namespace {

constexpr std::size_t old_gaps_max = 50'000;

std::optional<sparse_range> gap_until(offset from, const protocol::batch_view& batch) {
  if (batch.next_offset() - from == batch.record_count()) return std::nullopt;
  return sparse_range{from, batch.next_offset(), batch.record_count()};
}

// After a leader change at the source, an extra record in one batch must not make up for a missing one in another.
std::uint64_t weighted_count(const protocol::batch_view& batch) {
  auto weight = (static_cast<std::uint64_t>(batch.base_offset().value()) + 1) * 0x9e3779b97f4a7c15U;
  weight ^= weight >> 32U;
  return weight * static_cast<std::uint64_t>(batch.record_count());
}

}  // namespace

std::optional<offset> record_recount::next_probe() const {
  if (ahead_ < ahead_end_) return ahead_;
  return next_ < end_ ? std::optional(next_) : std::nullopt;
}

void record_recount::look_ahead(bytes_view records) {
  const offset before = ahead_;
  for_each_complete_batch(records, [this](const protocol::batch_view& batch) {
    if (batch.base_offset() < ahead_ || gaps_.size() == old_gaps_max) return;
    if (const auto gap = gap_until(ahead_, batch)) gaps_.push_back(*gap);
    ahead_ = batch.next_offset();
  });
  bytes_left_ -= std::ssize(records);
  if (ahead_ == before || bytes_left_ <= 0) ahead_end_ = ahead_;
}

bool record_recount::on_probe(bytes_view records) {
  if (ahead_ < ahead_end_) {
    look_ahead(records);
    return true;
  }
  const offset before = next_;
  for_each_complete_batch(records, [this](const protocol::batch_view& batch) {
    if (batch.next_offset() <= next_) return;
    if (batch.base_offset() < end_) missing_ -= weighted_count(batch);
    next_ = batch.next_offset();
  });
  return next_ > before;
}

void copied_records::add(offset mirror_end, bytes_view batches) {
  if (mirror_end == offset{0}) {
    *this = {};
    end_ = mirror_end;
  }
  if (!old_gaps_.empty() && mirror_end >= old_gaps_.back().end) old_gaps_ = std::vector<sparse_range>();
  if (mirror_end > end_ || bytes_ > bytes_left_) end_ = no_offset;
  if (end_ == no_offset) return;
  for_each_complete_batch(batches, [this](const protocol::batch_view& batch) {
    if (batch.base_offset() < end_) return;
    if (bytes_ == 0) first_ = batch.base_offset();
    end_ = batch.next_offset();
    records_ += weighted_count(batch);
    bytes_ += std::ssize(batch.bytes());
  });
}

std::optional<record_recount> copied_records::begin_recount(offset source_start, offset source_end) {
  if (end_ == no_offset || bytes_ > bytes_left_) return std::nullopt;
  bytes_left_ -= bytes_;
  record_recount recount;
  recount.ahead_ = recount.end_ = end_;
  recount.ahead_end_ = source_end;
  recount.bytes_left_ = bytes_left_;
  recount.next_ = std::max(first_, source_start);
  recount.missing_ = records_;
  return recount;
}

void copied_records::finish_recount(const record_recount& recount, leader_epoch source_epoch) {
  bytes_left_ = recount.bytes_left_;
  old_gaps_ = recount.gaps_;
  old_gaps_epoch_ = source_epoch;
}

bool copied_records::has_only_old_gaps(offset mirror_end, bytes_view batches, leader_epoch source_epoch) const {
  bool are_old = source_epoch == old_gaps_epoch_;
  for_each_complete_batch(batches, [&](const protocol::batch_view& batch) {
    const auto gap = gap_until(mirror_end, batch);
    are_old = are_old && (!gap || std::binary_search(old_gaps_.begin(), old_gaps_.end(), *gap));
    mirror_end = batch.next_offset();
  });
  return are_old;
}

}  // namespace jackdaw::link
