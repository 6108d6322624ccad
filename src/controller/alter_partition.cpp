// AlterPartition: a leader changes its partition's ISR, reports that it has recovered, or allocates the partition.
#include <algorithm>
#include <map>

#include "broker_epochs.hpp"
#include "jackdaw/controller/partitions.hpp"
#include "partition_change.hpp"
#include "unallocated.hpp"

namespace jackdaw::controller {
namespace {

using metadata::partition_state;
using protocol::alter_partition_request;
using protocol::alter_partition_response;
using protocol::error_code;
using requested_partition = alter_partition_request::partition_data;

// Kafka's numbers (KIP-704).
constexpr std::int8_t recovered = 0;
constexpr std::int8_t recovering = 1;

class isr_changer {
 public:
  isr_changer(const metadata::image& image, const broker_config& config, broker_id leader)
      : image_(image), rules_(image, config), leader_(leader) {}

  decision<alter_partition_response> decide(const alter_partition_request& request) {
    for (const auto& t : request.topics) {
      auto& row = out_.reply.topics.emplace_back();
      row.topic_id = t.topic_id;
      const auto* topic = image_.find_topic(t.topic_id);
      for (const auto& p : t.partitions) row.partitions.push_back(answer(topic, p));
    }
    for (auto& [key, state] : changed_)
      out_.records.push_back(metadata::partition_changed{key.first, key.second, std::move(state)});
    return std::move(out_);
  }

 private:
  alter_partition_response::partition_data answer(const metadata::topic* topic, const requested_partition& asked) {
    alter_partition_response::partition_data row;
    row.partition_index = asked.partition_index;
    row.error_code = topic == nullptr ? error_code::unknown_topic_id : change(*topic, asked);
    if (row.error_code != error_code::none) return row;
    const auto& state = newest(*topic, asked.partition_index);
    row.leader_id = state.leader;
    row.leader_epoch = state.leader_epoch;
    row.isr.assign(state.isr.begin(), state.isr.end());
    row.leader_recovery_state = state.leader_recovering ? recovering : recovered;
    row.partition_epoch = state.partition_epoch.value();
    return row;
  }

  error_code change(const metadata::topic& topic, const requested_partition& asked) {
    if (!topic.has(asked.partition_index)) return error_code::unknown_topic_or_partition;
    const auto& state = newest(topic, asked.partition_index);
    const auto isr = isr_of(asked);
    if (const auto why = why_not(state, asked, isr); why != error_code::none) return why;
    auto wanted = state.is_unallocated ? with_allocation(image_, state, asked.partition_index) : state;
    wanted.isr = metadata::broker_list(std::span<const broker_id>(isr));
    wanted.leader_recovering = asked.leader_recovery_state == recovering;
    auto next = next_state(rules_, topic, state, std::move(wanted));
    if (!next) return error_code::none;
    const bool leads_on = next->leader == leader_;
    changed_.insert_or_assign(state_key(topic.id(), asked.partition_index), std::move(*next));
    return leads_on ? error_code::none : error_code::new_leader_elected;
  }

  static std::vector<broker_id> isr_of(const requested_partition& asked) {
    if (asked.new_isr_with_epochs.empty()) return asked.new_isr;
    std::vector<broker_id> isr;
    for (const auto& b : asked.new_isr_with_epochs) isr.push_back(b.broker_id);
    return isr;
  }

  error_code why_not(const partition_state& state, const requested_partition& asked,
                     const std::vector<broker_id>& isr) const {
    if (asked.leader_epoch > state.leader_epoch || asked.partition_epoch > state.partition_epoch.value())
      return error_code::not_controller;
    if (asked.leader_epoch < state.leader_epoch) return error_code::fenced_leader_epoch;
    if (state.leader != leader_) return error_code::invalid_request;
    if (asked.partition_epoch < state.partition_epoch.value()) return error_code::invalid_update_version;
    if (!is_isr_of(state, isr) || !is_recovery_of(state, asked, isr.size())) return error_code::invalid_request;
    // The controller chooses the ISR with which a partition is allocated.
    if (state.is_unallocated) return is_eligible(leader_) ? error_code::none : error_code::ineligible_replica;
    const bool have_logs = std::all_of(isr.begin(), isr.end(), [&](broker_id id) {
      return !state.lost_replicas.contains(id) && rules_.has_log(state, id);
    });
    return have_logs && are_eligible(asked, isr) ? error_code::none : error_code::ineligible_replica;
  }

  // Whether `isr` has only replicas, each once, and the leader among them.
  static bool is_isr_of(const partition_state& state, std::vector<broker_id> isr) {
    std::sort(isr.begin(), isr.end());
    return std::adjacent_find(isr.begin(), isr.end()) == isr.end() &&
           std::binary_search(isr.begin(), isr.end(), state.leader) &&
           std::all_of(isr.begin(), isr.end(), [&](broker_id id) { return state.replicas.contains(id); });
  }

  // A leader that hasn't recovered has no follower in sync, and it recovers once.
  static bool is_recovery_of(const partition_state& state, const requested_partition& asked, std::size_t in_sync) {
    if (asked.leader_recovery_state == recovered) return true;
    return asked.leader_recovery_state == recovering && state.leader_recovering && in_sync == 1;
  }

  bool are_eligible(const requested_partition& asked, const std::vector<broker_id>& isr) const {
    return std::all_of(isr.begin(), isr.end(), [this](broker_id id) { return is_eligible(id); }) &&
           std::all_of(asked.new_isr_with_epochs.begin(), asked.new_isr_with_epochs.end(), [this](const auto& b) {
             return b.broker_epoch == broker_epoch{} || b.broker_epoch == image_.find_broker(b.broker_id)->epoch;
           });
  }
  // A leader that shuts down, but leads on because no other replica can, may still change the ISR with itself in it.
  bool is_eligible(broker_id id) const { return rules_.is_active(id) || (id == leader_ && rules_.is_stopping(id)); }

  // If a request names a partition twice, the second change is decided on the first.
  const partition_state& newest(const metadata::topic& topic, partition_id p) const {
    const auto earlier = changed_.find(state_key(topic.id(), p));
    return earlier != changed_.end() ? earlier->second : topic.partition(p);
  }

  using state_key = std::pair<uuid, partition_id>;
  const metadata::image& image_;
  cluster_rules rules_;
  broker_id leader_;
  std::map<state_key, partition_state> changed_;
  decision<alter_partition_response> out_;
};

}  // namespace

decision<alter_partition_response> alter_partition(const metadata::image& image, const alter_partition_request& request,
                                                   const broker_config& config) {
  if (!check_epoch(image.find_broker(request.broker_id), request.broker_id, request.broker_epoch).ok()) {
    decision<alter_partition_response> out;
    out.reply.error_code = error_code::stale_broker_epoch;
    return out;
  }
  return isr_changer(image, config, request.broker_id).decide(request);
}

}  // namespace jackdaw::controller
