// AssignReplicasToDirs: a broker tells in which data directories its replicas are, and which it can't use.
#include <map>
#include <utility>

#include "broker_epochs.hpp"
#include "jackdaw/controller/brokers.hpp"
#include "jackdaw/controller/partitions.hpp"
#include "jackdaw/metadata/replica_places.hpp"
#include "partition_change.hpp"
#include "partition_steps.hpp"
#include "unallocated.hpp"

namespace jackdaw::controller {
namespace {

using protocol::assign_replicas_to_dirs_request;
using protocol::assign_replicas_to_dirs_response;
using protocol::error_code;

class replica_assigner {
 public:
  replica_assigner(const metadata::image& image, const broker_config& config, broker_id of)
      : image_(image), rules_(image, config), of_(of) {}

  decision<assign_replicas_to_dirs_response> decide(const assign_replicas_to_dirs_request& request) {
    for (const auto& d : request.directories) {
      auto& directory = out_.reply.directories.emplace_back();
      directory.id = d.id;
      for (const auto& t : d.topics) {
        auto& row = directory.topics.emplace_back();
        row.topic_id = t.topic_id;
        for (const auto& p : t.partitions) {
          auto& answer = row.partitions.emplace_back();
          answer.partition_index = p.partition_index;
          answer.error_code = assign(t.topic_id, p.partition_index, d.id);
        }
      }
    }
    for (auto& [key, state] : changed_)
      out_.records.push_back(metadata::partition_changed{key.first, key.second, std::move(state)});
    return std::move(out_);
  }

 private:
  using state_key = std::pair<uuid, partition_id>;

  error_code assign(const uuid& id, partition_id p, const uuid& where) {
    const auto* topic = image_.find_topic(id);
    if (topic == nullptr) return error_code::unknown_topic_id;
    if (!topic->has(p)) return error_code::unknown_topic_or_partition;
    // If a request names a partition twice, the first mention counts.
    const state_key key{id, p};
    if (changed_.contains(key)) return error_code::none;
    const auto& state = topic->partition(p);
    if (!state.replicas.contains(of_)) return error_code::not_leader_or_follower;
    if (state.is_unallocated) return metadata::is_a_directory(where) ? adopt_log(key, state, where) : error_code::none;
    const bool is_lost = metadata::is_no_directory(where);
    const bool is_known = is_lost ? metadata::has_heard(state, of_, where)
                                  : !state.lost_replicas.contains(of_) && !rules_.names_directory(state, of_, where);
    if (is_known) return error_code::none;
    // Only the log that the state means can be on its way: an older copy that moves would take its place.
    const bool is_other = where == metadata::moving_directory && !rules_.has_log(state, of_);
    if (is_other || (!is_lost && waits_for_other_log(state))) return error_code::ineligible_replica;
    auto next = with_replica_in(rules_, *topic, state, of_, where);
    if (next) changed_.emplace(key, std::move(*next));
    return error_code::none;
  }

  // The broker has records of an unallocated partition, so the metadata was restored from before the allocation. Any
  // other leader could be empty and would make the broker truncate them.
  error_code adopt_log(const state_key& key, const metadata::partition_state& state, const uuid& directory) {
    if (!rules_.is_active(of_)) return error_code::ineligible_replica;
    auto next = with_allocation(image_, state, key.second);
    if (rules_.names_directory(next, of_, directory)) next.directories.set(of_, directory);
    next.leader = of_;
    next.isr = {of_};
    ++next.leader_epoch;
    ++next.partition_epoch;
    check_step(state, next);
    changed_.emplace(key, std::move(next));
    return error_code::none;
  }

  // Whether the broker's replica may be needed as it is in a directory that is away. Another log isn't that replica.
  bool waits_for_other_log(const metadata::partition_state& state) const {
    const bool may_lead_next = state.elr.contains(of_) || state.last_known_elr.contains(of_);
    const bool is_needed = state.isr.contains(of_) || (may_lead_next && state.leader == broker_id{});
    return state.replicas.size() > 1 && is_needed && metadata::is_a_directory(state.directories.of(of_)) &&
           !rules_.has_log(state, of_);
  }

  const metadata::image& image_;
  cluster_rules rules_;
  broker_id of_;
  std::map<state_key, metadata::partition_state> changed_;
  decision<assign_replicas_to_dirs_response> out_;
};

}  // namespace

decision<assign_replicas_to_dirs_response> assign_replicas(const metadata::image& image,
                                                           const assign_replicas_to_dirs_request& request,
                                                           const broker_config& config) {
  if (!check_epoch(image.find_broker(request.broker_id), request.broker_id, request.broker_epoch).ok()) {
    decision<assign_replicas_to_dirs_response> out;
    out.reply.error_code = error_code::stale_broker_epoch;
    return out;
  }
  return replica_assigner(image, config, request.broker_id).decide(request);
}

}  // namespace jackdaw::controller
