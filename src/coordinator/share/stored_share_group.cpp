#include "jackdaw/coordinator/share/stored_share_group.hpp"

#include <algorithm>
#include <utility>

#include "jackdaw/base/assert.hpp"

namespace jackdaw::coordinator {

using metadata::share_batch;
using metadata::share_partition_change;

namespace {

// Such records were never delivered to a member: that is so of all records without a batch.
bool says_nothing(const share_batch& b) {
  return b.state == metadata::share_record_state::available && b.delivery_count == 0;
}

void add_batch(std::vector<share_batch>& to, share_batch b, offset start) {
  b.first = std::max(b.first, start);
  if (b.first > b.last || says_nothing(b)) return;
  JD_ASSERT(to.empty() || to.back().last < b.first, to.back().last.value(), b.first.value());
  const bool goes_on = !to.empty() && to.back().last + 1 == b.first && to.back().state == b.state &&
                       to.back().delivery_count == b.delivery_count;
  if (goes_on) {
    to.back().last = b.last;
  } else {
    to.push_back(b);
  }
}

}  // namespace

std::vector<share_batch> merge_batches(const std::vector<share_batch>& known, const std::vector<share_batch>& changed,
                                       offset start) {
  std::vector<share_batch> out;
  out.reserve(known.size() + changed.size());
  auto next = changed.begin();
  for (share_batch old : known) {
    // The parts of the old batch that lie between changed ones stay.
    while (old.first <= old.last) {
      while (next != changed.end() && next->last < old.first) add_batch(out, *next++, start);
      if (next == changed.end() || next->first > old.last) {
        add_batch(out, old, start);
        break;
      }
      share_batch before = old;
      before.last = next->first - 1;
      if (before.first <= before.last) add_batch(out, before, start);
      old.first = std::max(old.first, next->last + 1);
    }
  }
  while (next != changed.end()) add_batch(out, *next++, start);
  return out;
}

void stored_share_group::replay(metadata::edit_id edit, const metadata::share_group_change& c) {
  stored_members::replay(edit, c.group);
  for (const auto& p : c.partitions) replay(edit, p);
}

void stored_share_group::replay(metadata::edit_id edit, const share_partition_change& p) {
  const share_partition_key key{p.topic, p.partition};
  const auto* before = find(key);
  auto next = p;
  next.what = share_partition_change::kind::begun_anew;
  if (before && p.what == share_partition_change::kind::written) {
    next.start = std::max(p.start, before->start);
    // A delayed write counts from an earlier start offset.
    if (p.start < before->start) next.complete_count = before->complete_count;
    next.batches = merge_batches(before->batches, p.batches, next.start);
  } else {
    next.batches = merge_batches({}, p.batches, p.start);
  }
  if (before) {
    JD_ASSERT(metadata::bytes_of(*before) <= partition_bytes_, partition_bytes_);
    partition_bytes_ -= metadata::bytes_of(*before);
  }
  if (p.what == share_partition_change::kind::gone) {
    partitions_.erase(edit, key);
    return;
  }
  partition_bytes_ += metadata::bytes_of(next);
  partitions_.set(edit, key, std::make_shared<const partition_state>(std::move(next)));
}

void stored_share_group::for_each_change(const std::function<void(metadata::share_group_change)>& yield) const {
  constexpr std::size_t bytes_per_record = 64 << 10;
  stored_members::for_each_change([&yield](change some) { yield({std::move(some), {}}); });
  metadata::share_group_change some{{head(), {}, {}}, {}};
  std::size_t bytes = 0;
  for (const auto& [key, p] : partitions_) {
    some.partitions.push_back(*p);
    bytes += metadata::bytes_of(*p);
    if (bytes < bytes_per_record) continue;
    yield(std::exchange(some, metadata::share_group_change{{head(), {}, {}}, {}}));
    bytes = 0;
  }
  if (!some.partitions.empty()) yield(std::move(some));
}

bool stored_share_group::operator==(const stored_share_group& other) const {
  if (!stored_members::operator==(other) || partitions_.size() != other.partitions_.size()) return false;
  auto theirs = other.partitions_.begin();
  for (auto ours = partitions_.begin(); ours != partitions_.end(); ++ours, ++theirs) {
    if (ours.key() != theirs.key() || !(*ours.value() == *theirs.value())) return false;
  }
  return true;
}

}  // namespace jackdaw::coordinator
