#include "export_plan.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/metadata/format_version.hpp"
#include "jackdaw/metadata/image_builder.hpp"
#include "missing_topics.hpp"

namespace jackdaw::migration {

bool is_last_active_broker(const metadata::image& image, broker_id id) {
  const auto& brokers = image.brokers();
  return std::all_of(brokers.begin(), brokers.end(),
                     [id](const auto& b) { return b.key == id || b.value->fenced || b.value->shutting_down; });
}

namespace exporting {
namespace {

constexpr std::int64_t max_voters = 8;
// One term outweighs this many entries, so the order of epochs is Raft's while fewer entries are uncommitted.
constexpr std::int64_t term_weight = 1024;

// Metadata epochs, in ascending order: those that order the logs, those of larger logs from --metadata, and
// quorum-state with and without --metadata. Kafka rejects a fetch in an epoch above the leader's, so a broker that was
// not exported again with --metadata cannot join with its older state.
constexpr std::int64_t ordered_epochs = 1 << 30;
constexpr std::int64_t wrapping_epochs = 1 << 29;
constexpr std::int64_t shared_quorum_epoch = ordered_epochs + wrapping_epochs;
constexpr std::int64_t own_quorum_epoch = shared_quorum_epoch + (1 << 20);

// Internal partitions: below this epoch, identical copies from --metadata; from here on, one epoch for each broker ID.
constexpr std::int64_t first_broker_epoch = 1000;
constexpr std::int64_t max_broker_id = 1 << 30;

leader_epoch as_epoch(std::int64_t value) { return leader_epoch{static_cast<std::int32_t>(value)}; }

class export_planner {
 public:
  explicit export_planner(const export_source& from) : from_(from), copy_(from.copy()), self_(from.config.node_id) {
    for (const auto& [id, b] : copy_.image->brokers()) highest_id_ = std::max<std::int64_t>(highest_id_, id.value());
  }

  result<export_plan> run() {
    auto image = add_missing_topics(copy_, plan_.found);
    if (!image) return image.error();
    plan_.image = std::move(*image);
    plan_.markers = missing_markers({copy_.groups, *plan_.image});
    if (from_.shared != nullptr) {
      plan_shared();
    } else {
      plan_own();
    }
    metadata::image_builder builder(plan_.image);
    for (const auto& change : partition_changes()) {
      if (auto applied = builder.apply(change); !applied) return applied.error();
    }
    plan_.image = builder.finish(copy_.image->position()).after;
    if (!obstacle_.empty()) plan_.found.push_back(needs_shared_metadata(obstacle_));
    return std::move(plan_);
  }

 private:
  std::optional<std::int64_t> voter_rank() const {
    const auto at = std::ranges::find(copy_.voters, self_, &initial_controller::id);
    return at == copy_.voters.end() ? std::nullopt : std::optional(at - copy_.voters.begin());
  }

  std::int64_t ordered_epoch(std::int64_t rank) const {
    const auto& at = copy_.image->position();
    return (at.index.value() - copy_.image->import_index() + at.term.value() * term_weight) * max_voters + rank;
  }

  // The epochs depend on the position, so that the most complete log also wins if nodes have different sources.
  void plan_shared() {
    plan_.quorum_epoch = as_epoch(shared_quorum_epoch);
    plan_.state_epoch = as_epoch(copy_.image->position().index.value() % first_broker_epoch);
    if (const auto rank = voter_rank()) {
      const auto epoch = ordered_epoch(*rank);
      plan_.metadata_epoch = as_epoch(epoch < ordered_epochs ? epoch : ordered_epochs + epoch % wrapping_epochs);
    }
  }

  void plan_own() {
    plan_.quorum_epoch = as_epoch(own_quorum_epoch);
    plan_.state_epoch = as_epoch(first_broker_epoch + std::min<std::int64_t>(self_.value(), max_broker_id));
    if (highest_id_ > max_broker_id) obstacle_ = "a broker ID is above 2^30";
    if (const auto rank = voter_rank()) return plan_voter(*rank);
    plan_.markers.clear();
    if (!from_.config.is_broker || !has_dedicated_controller()) return;
    if (!is_broker_copy_safe()) {
      obstacle_ = "this broker has no record of a controlled shutdown, so it may lack offsets and transactions";
    } else if (copy_.groups.is_partial() && may_be_selected()) {
      obstacle_ = "this broker has a partial copy of the metadata log, but a controller may rely on it for offsets";
    }
  }

  void plan_voter(std::int64_t rank) {
    const bool is_sole_voter = copy_.voters.size() == 1;
    const auto uncommitted = copy_.image->position().index.value() - from_.stored.committed.value();
    plan_.metadata_epoch = as_epoch(is_sole_voter ? ordered_epochs - 1 : ordered_epoch(rank) % ordered_epochs);
    if (copy_.groups.is_partial()) {
      obstacle_ = "this controller has a partial copy of the metadata log, without offsets and transactions";
    } else if (!from_.stored.is_voter) {
      obstacle_ = "this controller's disk was replaced, and it has not rejoined the quorum";
    } else if (!plan_.markers.empty() && !(is_sole_voter && has_own_copy() && copy_.image->brokers().size() == 1)) {
      obstacle_ = "transactions were being completed when the cluster stopped";
    } else if (is_sole_voter) {
      return;
    } else if (std::ssize(copy_.voters) > max_voters || ordered_epoch(rank) >= ordered_epochs) {
      obstacle_ = "the metadata log has too many entries or voters for Kafka to select the most complete copy";
    } else if (uncommitted >= term_weight) {
      obstacle_ = fmt::format("the last {} metadata entries may be uncommitted", uncommitted);
    }
  }

  bool has_dedicated_controller() const {
    return std::ranges::any_of(copy_.voters, [&](const auto& v) { return copy_.image->find_broker(v.id) == nullptr; });
  }

  // A copy can become partial after its controlled shutdown is logged, and a snapshot does not keep what was logged.
  bool may_be_selected() const {
    const auto* self = copy_.image->find_broker(self_);
    return self != nullptr && self->shutting_down && !self->unreachable &&
           std::ranges::count(from_.stored.ineligible_brokers, self_) == 0;
  }

  // With partial copies, an internal partition may have no replica with a full one. Below level 4, other nodes may be
  // exported by 0.5.0, which then writes only their own replicas.
  bool may_add_replicas() const { return !metadata::is_below_level_4(*copy_.image); }

  // A dedicated controller relies on a broker whose controlled shutdown it has logged. That broker must then have the
  // record too, and so everything before it.
  bool is_broker_copy_safe() const {
    const auto& image = *copy_.image;
    const auto* self = image.find_broker(self_);
    return from_.was_clean_shutdown && self != nullptr &&
           ((self->shutting_down && !self->unreachable) || is_last_active_broker(image, self_));
  }

  bool has_own_copy() const { return from_.config.is_broker && copy_.image->find_broker(self_) != nullptr; }

  // Another voter's copy does not qualify: it may include entries that this log lacks.
  std::optional<broker_id> complete_replica(const metadata::partition_state& state) const {
    if (has_own_copy()) return self_;
    const auto& settled = from_.stored.settled_brokers;
    std::vector<broker_id> candidates(state.replicas.begin(), state.replicas.end());
    if (may_add_replicas()) candidates.insert(candidates.end(), settled.begin(), settled.end());
    for (const auto id : candidates) {
      if (std::ranges::count(settled, id) != 0 && std::ranges::count(copy_.voters, id, &initial_controller::id) == 0)
        return id;
    }
    return std::nullopt;
  }

  // Only one replica is eligible, because the others discard their copies before they replicate.
  static void restrict_to(broker_id leader, metadata::partition_state& state) {
    const auto append = [leader](metadata::broker_list& list) {
      std::vector<broker_id> ids(list.begin(), list.end());
      ids.push_back(leader);
      list = metadata::broker_list(ids);
    };
    if (!state.replicas.contains(leader)) {
      // Kafka completes this reassignment when the assigned replicas are in sync.
      append(state.replicas);
      append(state.removing_replicas);
    }
    state.leader = leader;
    state.isr = {leader};
    state.elr = state.last_known_elr = {};
  }

  metadata::partition_state internal_state(const metadata::topic& topic, partition_id p) {
    auto state = topic.partition(p);
    state.directories = {};
    state.lost_replicas = {};
    state.leader_recovering = state.is_unallocated = false;
    // The term is the coordinator epoch in Jackdaw's transaction markers, and this leader epoch will be Kafka's.
    const auto used =
        std::max(first_broker_epoch + std::min(highest_id_, max_broker_id), copy_.image->position().term.value());
    state.leader_epoch = std::max(state.leader_epoch, as_epoch(used)) + 1;
    // A broker does not know for which partitions the controller selects it, so it writes all of them.
    if (!voter_rank() && from_.shared == nullptr && has_dedicated_controller() && may_add_replicas() &&
        may_be_selected())
      restrict_to(self_, state);
    if (!voter_rank() || (from_.shared != nullptr && !has_own_copy())) return state;
    if (const auto leader = complete_replica(state)) {
      restrict_to(*leader, state);
    } else if (obstacle_.empty()) {
      obstacle_ = fmt::format("no replica of {}-{} is known to have the latest offsets and transactions", topic.name(),
                              p.value());
    }
    return state;
  }

  std::vector<metadata::partition_changed> partition_changes() {
    std::vector<metadata::partition_changed> changes;
    for (const auto& [where, markers] : plan_.markers) {
      const auto* topic = plan_.image->find_topic(where.topic);
      if (topic == nullptr || !topic->has(where.partition)) continue;
      auto state = topic->partition(where.partition);
      state.leader_epoch = epoch_after_markers(state);
      changes.push_back({topic->id(), where.partition, std::move(state)});
    }
    for (const auto which : coordinator::state_topics) {
      const auto* topic = plan_.image->find_topic(coordinator::name_of(which));
      for (std::int32_t p = 0; topic != nullptr && p < topic->partition_count(); ++p)
        changes.push_back({topic->id(), partition_id{p}, internal_state(*topic, partition_id{p})});
    }
    return changes;
  }

  const export_source& from_;
  const cluster_copy& copy_;
  broker_id self_;
  std::int64_t highest_id_ = 0;
  std::string obstacle_;
  export_plan plan_;
};

}  // namespace

bool is_elected_epoch(leader_epoch epoch) noexcept { return epoch.value() > shared_quorum_epoch; }

finding needs_shared_metadata(const std::string& reason) {
  return {severity::blocker, "needs_shared_metadata", "This node cannot be exported from its own metadata: " + reason,
          "Run export-kafka --save-metadata FILE on the controller that reports the highest term and index. Then run "
          "export-kafka --metadata FILE --metadata-checksum CHECKSUM --execute on every node, including those that are "
          "already exported"};
}

result<export_plan> plan_export(const export_source& from) { return export_planner(from).run(); }

}  // namespace exporting
}  // namespace jackdaw::migration
