// AlterPartitionReassignments: which brokers shall hold a partition. New replicas join first, and when they are in sync
// the old ones go; where no new one is needed, all happens at once.
#include <algorithm>
#include <map>

#include <set>
#include "assignments.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/controller/partitions.hpp"
#include "partition_change.hpp"
#include "partition_steps.hpp"

namespace jackdaw::controller {
namespace {

using protocol::error_code;

class reassigner {
 public:
  reassigner(const metadata::image& image, const broker_config& config, bool may_change_factor)
      : image_(image), rules_(image, config), may_change_factor_(may_change_factor) {}

  decision<std::vector<decided_topic>> decide(const protocol::alter_partition_reassignments_request& request) {
    for (const auto& t : request.topics) {
      auto& row = out_.reply.emplace_back();
      row.name = t.name;
      for (const auto& p : t.partitions) row.partitions.push_back({p.partition_index, change(t.name, p)});
    }
    for (auto& [key, state] : changed_)
      out_.records.push_back(metadata::partition_changed{key.first, key.second, std::move(state)});
    // Automatic balancing must not move back what an operator has moved off a broker.
    for (const broker_id id : relieved_) set_broker_new(image_, id, false, out_.records);
    return std::move(out_);
  }

 private:
  using requested_partition = protocol::alter_partition_reassignments_request::reassignable_partition;
  using state_key = std::pair<uuid, partition_id>;

  verdict change(std::string_view name, const requested_partition& asked) {
    const auto* topic = image_.find_topic(name);
    if (topic == nullptr) {
      return refuse(error_code::unknown_topic_or_partition, "Unable to find a topic named " + std::string(name) + ".");
    }
    if (!topic->has(asked.partition_index)) {
      return refuse(error_code::unknown_topic_or_partition, "Unable to find partition " + std::string(name) + ":" +
                                                                std::to_string(asked.partition_index.value()) + ".");
    }
    const state_key key{topic->id(), asked.partition_index};
    const auto earlier = changed_.find(key);
    const auto state = earlier != changed_.end() ? earlier->second : topic->partition(asked.partition_index);
    return asked.replicas ? reassign(*topic, asked.partition_index, state, *asked.replicas)
                          : take_back(*topic, asked.partition_index, state);
  }

  verdict take_back(const metadata::topic& topic, partition_id p, const metadata::partition_state& state) {
    if (state.adding_replicas.empty() && state.removing_replicas.empty())
      return {error_code::no_reassignment_in_progress, std::nullopt};
    const auto replicas = without(state.replicas, state.adding_replicas);
    const bool loses_records = leaves_records_behind(state, replicas);
    if (loses_records && !rules_.demands_of(topic).allows_unclean_election) {
      return refuse(
          error_code::invalid_replica_assignment,
          "Cannot cancel the reassignment: none of the original replicas is in the ISR, so records would be lost.");
    }
    decide_state(topic, p, state, without_reassignment(state),
                 loses_records ? leader_choice::unclean : leader_choice::keep);
    return {};
  }

  verdict reassign(const metadata::topic& topic, partition_id p, const metadata::partition_state& state,
                   const std::vector<broker_id>& wanted) {
    if (auto v = check_assignment(image_, wanted, 0, state.replicas); !v.ok()) return v;
    // While a reassignment runs, the brokers before it count.
    const auto current = without(state.replicas, state.adding_replicas);
    JD_ASSERT(!current.empty(), p.value(), state.partition_epoch.value());
    if (!may_change_factor_ && wanted.size() != current.size()) {
      return refuse(error_code::invalid_replication_factor,
                    "The request does not allow changing the replication factor from " +
                        std::to_string(current.size()) + " to " + std::to_string(wanted.size()) + ".");
    }
    auto next = with_reassignment(state, metadata::broker_list(std::span<const broker_id>(wanted)));
    if (leaves_records_behind(state, next.replicas)) {
      return refuse(error_code::invalid_replica_assignment, "None of the target replicas is in the partition's ISR.");
    }
    decide_state(topic, p, state, std::move(next));
    return {};
  }

  void decide_state(const metadata::topic& topic, partition_id p, const metadata::partition_state& before,
                    metadata::partition_state wanted, leader_choice choice = leader_choice::keep) {
    const auto target = without(wanted.replicas, wanted.removing_replicas);
    for (const broker_id id : without(without(before.replicas, before.removing_replicas), target)) relieved_.insert(id);
    if (target[0] != before.replicas[0]) relieved_.insert(before.replicas[0]);
    auto next = next_state(rules_, topic, before, std::move(wanted), choice);
    if (next) changed_.insert_or_assign(state_key(topic.id(), p), std::move(*next));
  }

  const metadata::image& image_;
  cluster_rules rules_;
  bool may_change_factor_;
  std::map<state_key, metadata::partition_state> changed_;
  std::set<broker_id> relieved_;  // these lose a replica or a preferred leadership
  decision<std::vector<decided_topic>> out_;
};

}  // namespace

decision<std::vector<decided_topic>> alter_reassignments(const metadata::image& image,
                                                         const protocol::alter_partition_reassignments_request& request,
                                                         const broker_config& config) {
  return reassigner(image, config, request.allow_replication_factor_change).decide(request);
}

}  // namespace jackdaw::controller
