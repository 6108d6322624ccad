#include "isr_changes.hpp"

#include <chrono>
#include <utility>
#include <vector>

#include <algorithm>
#include "context/calls.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/controller/partitions.hpp"
#include "metadata_submit.hpp"
#include "own_epoch.hpp"
#include "shard_state.hpp"

namespace jackdaw::broker {
namespace {

using protocol::error_code;

constexpr duration ask_again_after = std::chrono::milliseconds(50);
// A change that was refused would be refused again at once.
constexpr duration want_again_after = std::chrono::milliseconds(100);
// The most that one request names.
constexpr std::size_t partitions_max = 10'000;

// The image tells what was decided, or what another request changed meanwhile, or has told it already: the leader may
// want something else by then.
bool is_left_to_image(error_code code) {
  return code == error_code::none || code == error_code::fenced_leader_epoch ||
         code == error_code::invalid_update_version || code == error_code::new_leader_elected ||
         code == error_code::unknown_topic_id || code == error_code::unknown_topic_or_partition;
}

}  // namespace

void decide_isr(shard_state& shard, std::shared_ptr<isr_decision> d, unique_function<void()> done) {
  submit_metadata(
      shard,
      [d, server = shard.options.server](const metadata::image& image, random_source&) {
        auto decided = controller::alter_partition(image, d->asked, server->config);
        d->reply = std::move(decided.reply);
        return std::move(decided.records);
      },
      [d, done = std::move(done)](const result<void>& outcome) mutable {
        if (!outcome) {
          d->reply = {};
          d->reply.error_code = error_code::not_controller;
        }
        done();
      });
}

isr_changes::isr_changes(shard_state& shard) : shard_(shard), rounds_(shard, [this] { return ask(); }) {}

void isr_changes::propose(const partition_key& key, leader_epoch epoch, const replica::isr_proposal& isr) {
  JD_ASSERT(isr.isr.size() == isr.epochs.size(), isr.isr.size(), isr.epochs.size());
  const auto* state = shard_.image->find_partition(key.topic_id, key.partition);
  const bool is_allocation = state != nullptr && state->is_unallocated;
  open_.insert_or_assign(key, proposal{epoch, isr, is_allocation});
  rounds_.note_news();
  if (is_allocation) rounds_.end_pause();
}

// Whether the partition's state that the proposal is to change is still the newest.
bool isr_changes::is_open(const partition_key& key, const proposal& p) const {
  const auto* state = shard_.image->find_partition(key.topic_id, key.partition);
  return state != nullptr && state->leader == shard_.node_id() && state->leader_epoch == p.epoch &&
         state->partition_epoch.value() == p.isr.partition_epoch;
}

// False if there is nothing to ask.
bool isr_changes::gather(protocol::alter_partition_request& request) {
  request.broker_id = shard_.node_id();
  request.broker_epoch = epoch_of_this_process(shard_);
  std::size_t named = 0;
  for (auto at = open_.begin(); at != open_.end();) {
    auto& [key, p] = *at;
    if (!is_open(key, p)) {
      at = open_.erase(at);
      continue;
    }
    p.is_asked = named < partitions_max;
    if (named++ == partitions_max) break;
    auto& topics = request.topics;
    if (topics.empty() || topics.back().topic_id != key.topic_id) topics.emplace_back().topic_id = key.topic_id;
    auto& row = topics.back().partitions.emplace_back();
    row.partition_index = key.partition;
    row.leader_epoch = p.epoch;
    row.partition_epoch = p.isr.partition_epoch;
    for (std::size_t i = 0; i < p.isr.isr.size(); ++i) {
      auto& member = row.new_isr_with_epochs.emplace_back();
      member.broker_id = p.isr.isr[i];
      member.broker_epoch = member.broker_id == shard_.node_id() ? request.broker_epoch : p.isr.epochs[i];
    }
    ++at;
  }
  return !request.topics.empty();
}

task<request_rounds::next_round> isr_changes::ask() {
  const auto decision = std::make_shared<isr_decision>();
  if (!gather(decision->asked)) co_return std::nullopt;
  const auto at = shard_.controller;
  if (decision->asked.broker_epoch == broker_epoch{} || (!at.is_here && !at.elsewhere)) co_return ask_again_after;
  if (at.is_here) {
    co_await wait_for([&](resumer<> done) { decide_isr(shard_, decision, std::move(done)); });
    co_return on_response(decision->reply);
  }
  const auto response = co_await call(shard_, to_controller(), decision->asked);
  if (response) co_return on_response(response->body);
  if (response.error().code == errc::corrupt) {
    shard_.log(log_level::error,
               "Failed to decode the active controller's AlterPartition response: " + to_string(response.error()));
  }
  co_return ask_again_after;
}

request_rounds::next_round isr_changes::on_response(const protocol::alter_partition_response& response) {
  if (response.error_code != error_code::none) return ask_again_after;
  std::vector<std::pair<partition_key, proposal>> refused;
  for (const auto& topic : response.topics) {
    for (const auto& row : topic.partitions) {
      const auto found = open_.find({topic.topic_id, row.partition_index});
      // A proposal that was made after the request isn't what this row answers.
      if (found == open_.end() || !found->second.is_asked) continue;
      // The controller doesn't know the newest state yet: it is asked again.
      if (row.error_code == error_code::not_controller) continue;
      if (!is_left_to_image(row.error_code)) refused.emplace_back(*found);
      open_.erase(found);
    }
  }
  if (!refused.empty()) {
    shard_.timers.schedule(shard_.now.steady + want_again_after, [this, refused = std::move(refused)] {
      for (const auto& [key, p] : refused) shard_.partitions.isr_refused(key, p.epoch, p.isr.number);
    });
  }
  if (open_.empty()) return std::nullopt;
  // The pause batches ISR changes, but a producer is waiting for each allocation.
  const auto is_urgent = [](const auto& entry) { return entry.second.is_allocation && !entry.second.is_asked; };
  if (std::ranges::none_of(open_, is_urgent)) return ask_again_after;
  rounds_.note_news();
  return std::nullopt;
}

}  // namespace jackdaw::broker
