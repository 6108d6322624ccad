// On a broker with a partial copy of the metadata log, each followed partition of __consumer_offsets and
// __transaction_state gets its state from the active controller. Local reports still set the pace.
#include <algorithm>
#include <utility>

#include "followed_partition.hpp"

namespace jackdaw::broker {

bool internal_topic_writer::needs_fetches(const view& v) const {
  return newest_.is_partial && v.content->omitted_state().has_value();
}

bool internal_topic_writer::lacks_state(const partition_key& key) const {
  const auto found = views_.find(key);
  if (found == views_.end()) return false;
  const auto& v = *found->second;
  return needs_fetches(v) && v.written == 0 && v.fetched.state == nullptr;
}

// Null while the partition's state is unknown. It must not be compared then, or the log would get tombstones.
const state_report* internal_topic_writer::source_of(const view& v, std::int32_t partitions) const {
  if (needs_fetches(v)) return v.fetched.state != nullptr && v.fetched_partitions == partitions ? &v.fetched : nullptr;
  if (newest_.state == nullptr || (newest_.state->is_partial() && v.content->omitted_state())) return nullptr;
  return &newest_;
}

task<> internal_topic_writer::fetch_state(view_ptr v) {
  const auto* topic = shard_.image->find_topic(v->key.topic_id);
  if (v->is_fetching || topic == nullptr) co_return;
  auto filter = *v->content->omitted_state();
  filter.partition = v->key.partition;
  filter.partition_count = topic->partition_count();
  // Every reader that waits for this report or an earlier one has already arrived.
  const auto report = reports_requested_;
  const bool is_awaited = !v->waiting.empty();
  // A partial copy has an entry for every commit, so its position shows whether there can be a change.
  const auto* known = source_of(*v, filter.partition_count);
  if (!is_awaited && known != nullptr && known->position >= newest_.position &&
      shard_.now.steady < v->fetched_at + idle_fetch_interval)
    co_return;
  v->is_fetching = true;
  auto fetched = co_await reporter_.fetch_report(v->fetched, filter, is_awaited);
  v->is_fetching = false;
  const auto found = views_.find(v->key);
  if (found == views_.end() || found->second != v || !needs_fetches(*v)) co_return;
  if (!fetched) {
    // Readers wait for an election, but in a longer outage they get what the log has.
    if (!fetches_fail_since_) fetches_fail_since_ = shard_.now.steady;
    if (shard_.now.steady >= *fetches_fail_since_ + waits_at_most) release(*v, report, shard_.now.steady);
    co_return;
  }
  fetches_fail_since_.reset();
  v->changed.add(std::exchange(fetched->changed, {}));
  // The log may have been written from a full copy while the request was in flight.
  if (v->fetched.state == nullptr) v->changed.are_all = true;
  v->fetched = std::move(*fetched);
  v->fetched.image = newest_.image;
  v->fetched_partitions = filter.partition_count;
  v->fetched_at = shard_.now.steady;
  v->seen = report;
  if (std::ranges::any_of(v->waiting, [report](const auto& w) { return w.report > report; })) request_report();
  co_await catch_up(v);
}

}  // namespace jackdaw::broker
