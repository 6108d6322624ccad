#include "jackdaw/coordinator/runtime/newest_groups.hpp"

#include <algorithm>
#include <utility>

#include "jackdaw/base/assert.hpp"

namespace jackdaw::coordinator {
namespace {

// Both tables make nodes of their own for what changes. After so many replayed records the newest one is copied again
// from the committed one, so that together they don't take twice the memory. If that were done more often, each change
// would copy its whole path twice.
constexpr std::size_t replayed_max = 8192;

}  // namespace

newest_groups::newest_groups(group_table& committed)
    : committed_(committed), newest_(committed.share()), done_(committed.replays()) {}

newest_groups::batch_id newest_groups::append(metadata::record_batch records) {
  JD_ASSERT(records && !records->empty());
  if (is_stale_) rebuild();
  for (const auto& r : *records) {
    const bool is_ours = newest_.replay(r);
    JD_ASSERT(is_ours, name_of(r));
  }
  replayed_ += records->size();
  batches_.push_back({++last_id_, std::move(records)});
  // A rebuild replays all batches in flight, so a long backlog makes it wait longer.
  if (replayed_ >= std::max(replayed_max, 4 * batches_.size())) {
    ++rebuilds_;
    rebuild();
  }
  return last_id_;
}

void newest_groups::committed(batch_id id) {
  JD_ASSERT(!batches_.empty() && batches_.front().id == id, id, batches_.size());
  done_ += batches_.front().records->size();
  batches_.pop_front();
  // The other half of append()'s promise: the log committed the records of these batches, in order, and no others.
  JD_ASSERT(committed_.replays() >= done_, committed_.replays(), done_);
  if (batches_.empty()) JD_ASSERT(committed_.bytes() == newest().bytes(), committed_.bytes(), newest_.bytes());
}

metadata::record_batch newest_groups::failed(batch_id id) {
  const auto lost = std::find_if(batches_.begin(), batches_.end(), [id](const batch& b) { return b.id == id; });
  JD_ASSERT(lost != batches_.end(), id, batches_.size());
  auto records = std::move(lost->records);
  batches_.erase(lost);
  doubt();
  return records;
}

// The first batches in flight may be in the committed table already: committed() hasn't been called for them yet.
void newest_groups::rebuild() const {
  is_stale_ = false;
  newest_ = committed_.share();
  JD_ASSERT(committed_.replays() >= done_, committed_.replays(), done_);
  auto skip = committed_.replays() - done_;
  replayed_ = 0;
  for (const auto& b : batches_) {
    for (const auto& r : *b.records) {
      if (skip > 0) {
        --skip;
        continue;
      }
      newest_.replay(r);
    }
  }
  JD_ASSERT(skip == 0, skip, batches_.size());  // or the committed table has records that didn't come by append()
}

}  // namespace jackdaw::coordinator
