// The facts that decisions about partitions depend on: which brokers can serve, and a topic's settings.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <vector>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/metadata/image.hpp"

namespace jackdaw::controller {

// One decision's view of an image. References are valid as long as the decision.
class cluster_rules {
 public:
  cluster_rules(const metadata::image& image, const broker_config& config);

  // Counts a broker as it will be once the decision is applied.
  void count_as_active(broker_id id);
  void count_as_gone(broker_id id);

  // Whether the broker is registered, and neither fenced nor about to stop: it may lead.
  bool is_active(broker_id id) const noexcept { return active_cache_[cache_slot(id)] == id || has(active_, id); }
  bool is_anybody_active() const noexcept { return !active_.empty(); }
  // Whether the broker is about to stop, but still there: it leads on where no other replica can.
  bool is_stopping(broker_id id) const noexcept { return has(stopping_, id); }
  // Whether the broker is the last choice for every partition (excluded_brokers.hpp).
  bool is_excluded(broker_id id) const noexcept { return id == excluded_ && id != broker_id{}; }
  // Whether the broker is elected for the topic only if no other replica can lead.
  bool is_last_choice(const uuid& topic, broker_id id) const noexcept;
  // Whether the leader is unreachable or excluded, and replacing it before it is fenced could lose acks=0 or acks=1
  // records.
  bool must_keep_leader(const uuid& topic, const metadata::partition_state& state) const noexcept;
  // Whether the broker has the data directory with its log of the partition.
  bool has_log(const metadata::partition_state& state, broker_id id) const noexcept;
  // Whether the broker may lead this partition: it is active, and can use its log.
  bool can_serve(const metadata::partition_state& state, broker_id id) const noexcept {
    return is_active(id) && !state.lost_replicas.contains(id) && has_log(state, id);
  }
  // Whether the broker's last process ended without a clean shutdown, and the broker hasn't been unfenced since.
  bool has_unclean_end(broker_id id) const noexcept { return has(unclean_, id); }
  // `id` may lack records of the partition that it had acknowledged. A sole replica is trusted: no other one has more.
  bool is_distrusted(const metadata::partition_state& state, broker_id id) const noexcept {
    return may_lack_records(state, id) || (state.replicas.size() > 1 && state.lost_replicas.contains(id));
  }
  // The same of a replica that can be used.
  bool may_lack_records(const metadata::partition_state& state, broker_id id) const noexcept {
    return state.replicas.size() > 1 && (has(unclean_, id) || !has_log(state, id));
  }
  // Whether the broker has lost nothing, but lacks the data directory that the state names. A broker that comes back
  // with less in that directory than it had registers as after an unclean end.
  bool is_log_away(const metadata::partition_state& state, broker_id id) const noexcept {
    return !has(unclean_, id) && metadata::is_a_directory(state.directories.of(id)) && !has_log(state, id);
  }
  // Whether the cluster's state is to say from now on that the broker's replica is in this directory.
  bool names_directory(const metadata::partition_state& state, broker_id id, const uuid& directory) const noexcept;
  // One of the broker's data directories, for a log that it is yet to make; zero if they aren't known.
  uuid directory_for(broker_id id) const noexcept;

  // Whether the cluster keeps eligible leader replicas (KIP-966).
  bool has_eligible_replicas() const noexcept { return has_eligible_replicas_; }

  struct topic_demands {
    std::int32_t min_insync_replicas = 1;  // or unset_min_isr: see required_isr()
    bool allows_unclean_election = false;
  };
  // Looked up once for several calls in a row with the same topic.
  const topic_demands& demands_of(const metadata::topic& topic);

 private:
  using sorted_brokers = std::vector<broker_id>;
  static bool has(const sorted_brokers& brokers, broker_id id) noexcept;
  static std::uint8_t cache_slot(broker_id id) noexcept { return static_cast<std::uint8_t>(id.value()); }
  static void remove(sorted_brokers& brokers, broker_id id);

  const metadata::image& image_;
  const broker_config& config_;
  sorted_brokers active_;
  // Some of `active_`, by the low byte of the ID. A walk checks every replica, and a search would dominate its cost.
  std::array<std::optional<broker_id>, 256> active_cache_{};
  sorted_brokers stopping_;
  broker_id excluded_;
  sorted_brokers repairing_;  // they have incomplete replicas
  sorted_brokers unclean_;
  sorted_brokers incomplete_;  // they lack a data directory that they had
  bool has_eligible_replicas_;
  const metadata::topic* demanding_ = nullptr;
  topic_demands demands_;
};

}  // namespace jackdaw::controller
