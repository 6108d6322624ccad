#include "partition_allocations.hpp"

#include <fmt/format.h>

#include <chrono>
#include <utility>

namespace jackdaw::broker {
namespace {

// Longer than a controller failover, but well below a client's request timeout: later responses on the same connection
// wait for this one.
constexpr duration allocation_timeout = std::chrono::seconds(5);

partition_problem allocation_timed_out() {
  return {protocol::error_code::request_timed_out,
          "timed out waiting for the active controller to allocate the partition"};
}

}  // namespace

partition_allocations::partition_allocations(shard_context& shard, partition_roles& roles, resume_function resume)
    : shard_(shard),
      roles_(roles),
      resume_(std::move(resume)),
      timeouts_logged_(say_once_limits{.again_after = std::chrono::minutes(1)}) {}

void partition_allocations::wait(const partition_key& key, opened_function then) {
  // During an outage, each retry would otherwise delay the other partitions on its connection.
  const bool is_outage = has_timed_out_ && !shard_.controller.is_known();
  if (is_outage && !contains(key)) return then(allocation_timed_out());
  auto& a = waiting_[key];
  a.appends.push_back(std::move(then));
  if (a.appends.size() > 1) return;
  a.timeout = shard_.timers.schedule(shard_.now.steady + allocation_timeout, [this, key] { timed_out(key); });
  request(key, a);
}

// Returns false if there is nothing left to wait for.
bool partition_allocations::request(const partition_key& key, allocation& a) {
  const auto* state = shard_.image->find_partition(key.topic_id, key.partition);
  if (state == nullptr || !state->is_unallocated || state->leader != shard_.node_id()) return false;
  const auto epoch = state->partition_epoch.value();
  if (std::exchange(a.requested_epoch, epoch) != epoch) roles_.propose_allocation(key, *state);
  return true;
}

void partition_allocations::image_changed() {
  has_timed_out_ = false;
  timeouts_logged_.clear();
  std::vector<partition_key> ready;
  for (auto& [key, a] : waiting_) {
    if (!request(key, a)) ready.push_back(key);
  }
  for (const auto& key : ready) {
    for (auto& then : take(key)) resume_(key, std::move(then));
  }
}

void partition_allocations::rejected(const partition_key& key) {
  const auto found = waiting_.find(key);
  if (found == waiting_.end()) return;
  found->second.requested_epoch = -1;
  request(key, found->second);
}

std::vector<opened_function> partition_allocations::take(const partition_key& key) {
  auto node = waiting_.extract(key);
  if (!node) return {};
  shard_.timers.cancel(node.mapped().timeout);
  return std::move(node.mapped().appends);
}

// All appends fail together, so that a later batch doesn't overtake an earlier one. The request stays in flight.
void partition_allocations::timed_out(const partition_key& key) {
  waiting_.at(key).timeout = {};
  const auto* topic = shard_.image->find_topic(key.topic_id);
  if (topic != nullptr) has_timed_out_ = true;
  if (topic != nullptr && timeouts_logged_.should_say({}, shard_.now.steady)) {
    shard_.log(log_level::warning,
               fmt::format("Partition allocation timed out (partition={}-{}): the first write to this partition needs "
                           "the active controller. Run: jackdaw cluster explain",
                           topic->name(), key.partition.value()));
  }
  for (auto& then : take(key)) then(allocation_timed_out());
}

void partition_allocations::close() {
  for (auto& [key, a] : std::exchange(waiting_, {})) {
    shard_.timers.cancel(a.timeout);
    for (auto& then : a.appends) resume_(key, std::move(then));
  }
}

}  // namespace jackdaw::broker
