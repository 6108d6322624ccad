#include "record_appends.hpp"

#include <algorithm>
#include <cstdint>

#include "jackdaw/base/assert.hpp"
#include "quorum/entry_limit.hpp"

namespace jackdaw::broker {
namespace {

// Batches share an entry up to this size. A larger batch has an entry of its own.
constexpr std::size_t entry_bytes = 4 << 20;

// A transaction must be able to end, which takes a record for each of its groups.
std::size_t bytes_to_end_transactions(const std::vector<metadata::record>& records) {
  constexpr std::size_t record_overhead = 64;
  std::size_t bytes = 0;
  for (const auto& r : records) {
    const auto* t = std::get_if<metadata::transaction_stored>(&r);
    if (t != nullptr && t->state == metadata::transaction_state::ongoing)
      bytes += record_overhead * (t->groups.size() + 1);
  }
  return bytes;
}

}  // namespace

record_appends::~record_appends() {
  if (is_gathering_) shard_.timers.cancel(gathering_end_);
}

std::optional<error> record_appends::refusal() const {
  if (is_abandoned_) return fail(errc::not_leader, "this node is not the active controller");
  if (!quorum_.is_open()) return fail(errc::closed, "the broker is shutting down");
  return std::nullopt;
}

record_appends::entry& record_appends::next_entry(std::size_t bytes) {
  if (waiting_.empty() || waiting_.back().bytes + bytes > entry_bytes) waiting_.emplace_back();
  return waiting_.back();
}

void record_appends::confirm(unique_function<void(result<void>)> done) {
  if (const auto refused = refusal()) return done(*refused);
  const auto began = checks_.begin();
  auto& pending = waiting_.empty() ? in_flight_ : waiting_;
  // Reads continue while the disk takes no writes.
  if (pending.empty() || quorum_.raft()->voters().size() == 1 || quorum_.disk_trouble())
    return checks_.wait(began, std::move(done));
  pending.back().done.push_back([this, began, done = std::move(done)](result<void> outcome) mutable {
    if (!outcome) return done(std::move(outcome));
    checks_.wait(began, std::move(done));
  });
}

void record_appends::append(metadata::record_batch records, events::event_list derived,
                            unique_function<void(result<void>)> done) {
  JD_ASSERT(records && !records->empty());
  if (const auto refused = refusal()) return done(*refused);
  if (const auto& trouble = quorum_.disk_trouble()) return done(error(*trouble));
  // Rejected now, before later decisions can build on these records.
  const auto encoded = metadata::encode_batches({&records, 1});
  const auto fits = check_entry_size(shard_, *quorum_.raft(), encoded.size() + bytes_to_end_transactions(*records));
  if (!fits) return done(fits);
  auto& last = next_entry(encoded.size());
  last.encoded.insert(last.encoded.end(), encoded.begin(), encoded.end());
  last.bytes += encoded.size();
  for (auto& e : derived) {
    last.bytes += e.bytes();
    last.derived.push_back(std::move(e));
  }
  last.records.push_back(std::move(records));
  last.done.push_back(std::move(done));
}

std::size_t record_appends::waiting() const noexcept {
  std::size_t count = 0;
  for (const auto& e : waiting_) count += e.done.size();
  return count;
}

bool record_appends::must_wait() {
  // This node was removed from the voters, and leads only until the log has what is decided.
  if (quorum_.raft() != nullptr && quorum_.raft()->is_leaving()) return false;
  if (quorum_.is_syncing()) return true;
  if (!group_commit_delay_.is_on(quorum_.is_open() ? waiting() : SIZE_MAX, shard_.now.steady)) return false;
  if (!std::exchange(is_gathering_, true)) {
    gathering_end_ = shard_.timers.schedule(group_commit_delay_.until(), [this] {
      is_gathering_ = false;
      quorum_.pump();
    });
  }
  return true;
}

void record_appends::before_work() {
  if (!waiting_.empty() && !must_wait()) propose_waiting();
}

void record_appends::propose_waiting() {
  for (auto& e : std::exchange(waiting_, {})) {
    JD_ASSERT(!e.done.empty() && e.records.size() <= e.done.size(), e.records.size(), e.done.size());
    auto proposed = outbox_.propose(std::move(e.encoded), std::move(e.derived));
    if (!proposed) {
      for (auto& done : e.done) done(proposed.error());
      continue;
    }
    JD_ASSERT(in_flight_.empty() || in_flight_.back().position.index < proposed->index, proposed->index.value());
    e.position = *proposed;
    in_flight_.push_back(std::move(e));
  }
}

void record_appends::synced(duration took) {
  const std::size_t answered = in_flight_.empty() ? 0 : in_flight_.front().done.size();
  group_commit_delay_.sync_ended(answered, waiting(), took, shard_.now.steady);
}

const std::vector<metadata::record_batch>* record_appends::find(const raft::log_position& position) const {
  const auto found = std::find_if(in_flight_.begin(), in_flight_.end(),
                                  [&](const auto& e) { return e.position.index >= position.index; });
  return found != in_flight_.end() && found->position == position ? &found->records : nullptr;
}

void record_appends::committed(raft_index up_to) {
  while (!in_flight_.empty() && in_flight_.front().position.index <= up_to) {
    auto e = std::move(in_flight_.front());
    in_flight_.pop_front();
    for (auto& done : e.done) done({});
  }
}

void record_appends::abandon(const error& why) {
  JD_ASSERT(!is_abandoned_, waiting_.size(), in_flight_.size());
  is_abandoned_ = true;
  for (auto* queue : {&waiting_, &in_flight_}) {
    for (auto& e : std::exchange(*queue, {})) {
      for (auto& done : e.done) done(why);
    }
  }
}

}  // namespace jackdaw::broker
