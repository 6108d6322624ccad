#include "state_snapshots.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/time.hpp"
#include "raft_snapshot.hpp"

namespace jackdaw::broker {

void state_snapshots::found(std::uint64_t size_bytes) {
  last_bytes_ = size_bytes;
  quorum_.snapshot_begins();
}

void state_snapshots::more_applied() {
  const auto least = static_cast<std::uint64_t>(shard_.config().metadata_log_max_record_bytes_between_snapshots);
  if (quorum_.bytes_since_snapshot() >= std::max(least, last_bytes_)) return take();
  const auto interval_ms = shard_.config().metadata_log_max_snapshot_interval_ms;
  if (interval_ms == 0 || is_due_) return;
  is_due_ = true;
  timer_ = shard_.timers.schedule(shard_.now.steady + duration_of_ms(interval_ms), [this] {
    is_due_ = false;
    take();
  });
}

void state_snapshots::take() {
  // While a snapshot is being written: its end looks again.
  if (is_running_ || !quorum_.is_open()) return;
  is_running_ = true;
  quorum_.snapshot_begins();
  if (std::exchange(is_due_, false)) shard_.timers.cancel(timer_);
  struct attempt {
    metadata::image_ptr image;
    state_parts parts;
    raft::snapshot_info info;
    result<std::uint64_t> outcome = std::uint64_t{0};
  };
  auto a = std::make_shared<attempt>();
  a->image = state_.committed();
  a->parts = state_.parts().share();
  a->info.position = {a->image->position().index, a->image->position().term};
  JD_ASSERT(a->info.position.index <= quorum_.raft()->commit_index(), a->info.position.index.value());
  a->info.voters = quorum_.raft()->voters_at(a->info.position.index);
  shard_.env.run_on_worker(
      work_class::bulk,
      [a, directory = quorum_.directory(), &disk = shard_.disk()] {
        a->outcome = write_snapshot(disk, directory, *a->image, a->parts, a->info);
      },
      [this, a] { ended(a->info.position.index, a->outcome); });
}

void state_snapshots::ended(raft_index last, const result<std::uint64_t>& outcome) {
  JD_ASSERT(is_running_, last.value());
  is_running_ = false;
  if (outcome) {
    last_bytes_ = *outcome;
    quorum_.snapshot_taken(last);
  } else {
    shard_.log(log_level::error, fmt::format("a snapshot of the metadata failed: {}", to_string(outcome.error())));
  }
  if (!outcome || last < state_.committed()->position().index) more_applied();
}

}  // namespace jackdaw::broker
