#include "record_appends.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "context/node_pools.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/coordinator/offsets/merged_commits.hpp"
#include "quorum/entry_limit.hpp"

namespace jackdaw::broker {
namespace {

// Batches share an entry up to this size. A larger batch has an entry of its own.
constexpr std::size_t entry_bytes = 4 << 20;
constexpr duration sync_wait_max = std::chrono::seconds(1);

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
  const auto* commit = records->size() == 1 ? std::get_if<metadata::offsets_committed>(&records->front()) : nullptr;
  // Transactions can still complete, because an open one prevents uploads.
  if (commit != nullptr && shard_.pools().is_metadata_space_low)
    return done(fail(errc::no_space, "the remaining space of the metadata disk is reserved for tiered storage"));
  auto bytes = commit != nullptr ? commit->group.size() + metadata::roughly_bytes(records->front()) : 0;
  const bool is_merged = commit != nullptr && bytes <= entry_bytes;
  std::vector<std::byte> encoded;
  if (!is_merged) {
    encoded = metadata::encode(*records, metadata::offset_encoding::packed);
    bytes = encoded.size();
    // Rejected now, before later decisions can build on these records.
    const auto fits = check_entry_size(shard_, *quorum_.raft(), bytes + bytes_to_end_transactions(*records));
    if (!fits) return done(fits);
  }
  auto& last = next_entry(bytes);
  if (is_merged) {
    last.commits.push_back(commit);
  } else {
    encode_commits(last, waiting_.size() == 1);
    last.encoded.insert(last.encoded.end(), encoded.begin(), encoded.end());
  }
  last.bytes += bytes;
  pacing_.on_commit(shard_.now.steady);
  has_only_commits_ = has_only_commits_ && commit != nullptr;
  for (auto& e : derived) {
    last.bytes += e.bytes();
    last.derived.push_back(std::move(e));
  }
  last.records.push_back(std::move(records));
  last.done.push_back(std::move(done));
}

// `is_next`: no waiting entry precedes this one.
void record_appends::encode_commits(entry& e, bool is_next) {
  if (e.commits.empty()) return;
  const bool follows_committed_state = is_next && in_flight_.empty() && e.encoded.empty();
  const auto merged = coordinator::merge_commits(e.commits, follows_committed_state ? &state_.groups() : nullptr);
  const auto encoded = metadata::encode(merged, metadata::offset_encoding::packed);
  e.encoded.insert(e.encoded.end(), encoded.begin(), encoded.end());
  e.commits.clear();
}

std::size_t record_appends::waiting() const noexcept {
  std::size_t count = 0;
  for (const auto& e : waiting_) count += e.done.size();
  return count;
}

bool record_appends::must_wait() {
  // This node was removed from the voters, and leads only until the log has what is decided.
  if (quorum_.raft() != nullptr && quorum_.raft()->is_leaving()) return false;
  const auto now = shard_.now.steady;
  if (quorum_.is_syncing()) {
    // The other voters can commit without this disk. Only that shows it to be hung, and transfers the leadership.
    if (!gathering_end_.is_set() && quorum_.takes_proposals() && quorum_.raft()->voters().size() > 1) {
      gathering_end_.set(now + sync_wait_max, [this] {
        if (quorum_.takes_proposals()) propose_waiting();
        quorum_.pump();
      });
    }
    return true;
  }
  // Transactions and rebalances take several entries in a row, so they are never paced.
  const bool is_paced = has_only_commits_ && waiting_.size() == 1 && quorum_.is_open() && now < pacing_.not_before();
  if (!is_paced && !group_commit_delay_.is_on(quorum_.is_open() ? waiting() : SIZE_MAX, now)) return false;
  const auto until = is_paced ? pacing_.not_before() : group_commit_delay_.until();
  if (until < gathering_end_.deadline()) gathering_end_.set(until, [this] { quorum_.pump(); });
  return true;
}

void record_appends::before_work() {
  if (!waiting_.empty() && !must_wait()) propose_waiting();
}

void record_appends::propose_waiting() {
  if (std::exchange(has_only_commits_, true) && !waiting_.empty())
    pacing_.on_entry(waiting_.front().records.size(), shard_.now.steady);
  for (auto& e : std::exchange(waiting_, {})) {
    encode_commits(e, true);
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
