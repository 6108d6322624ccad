#include "jackdaw/link/copied_records.hpp"

#include <algorithm>

namespace jackdaw::link {

bool record_recount::on_probe(bytes_view records) {
  const offset before = next_;
  protocol::batch_iterator batches(records);
  for (auto found = batches.next(); found && *found && next_ < end_; found = batches.next()) {
    const auto& batch = **found;
    if (batch.next_offset() <= next_) continue;
    if (batch.base_offset() < end_) missing_ -= batch.record_count();
    next_ = batch.next_offset();
  }
  return next_ > before;
}

void copied_records::add(offset mirror_end, bytes_view batches) {
  if (mirror_end == offset{0}) {
    *this = {};
    end_ = mirror_end;
  }
  if (mirror_end > end_ || bytes_ > recount_bytes_max) end_ = no_offset;
  if (end_ == no_offset) return;
  protocol::batch_iterator iterator(batches);
  for (auto found = iterator.next(); found && *found; found = iterator.next()) {
    const auto& batch = **found;
    if (batch.base_offset() < end_) continue;
    if (bytes_ == 0) first_ = batch.base_offset();
    end_ = batch.next_offset();
    records_ += batch.record_count();
    bytes_ += batch.bytes().size();
  }
}

std::optional<record_recount> copied_records::begin_recount(offset source_start) {
  if (end_ == no_offset || recounted_bytes_ + bytes_ > recount_bytes_max) return std::nullopt;
  recounted_bytes_ += bytes_;
  return record_recount(std::max(first_, source_start), end_, records_);
}

}  // namespace jackdaw::link
