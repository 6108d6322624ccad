#include "cluster_rules.hpp"

#include <algorithm>

#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/controller/features.hpp"
#include "jackdaw/controller/replication_defaults.hpp"
#include "jackdaw/metadata/replica_places.hpp"

namespace jackdaw::controller {

cluster_rules::cluster_rules(const metadata::image& image, const broker_config& config)
    : image_(image), config_(config), has_eligible_replicas_(keeps_eligible_replicas(image)) {
  for (const auto& [id, broker] : image.brokers()) {
    if (broker->unclean_end) unclean_.push_back(id);
    if (broker->is_excluded() && !broker->fenced) excluded_ = id;
    if (broker->fast_failover && !broker->fast_failover->incomplete_topics.empty()) repairing_.push_back(id);
    if (!broker->missing_directories.empty()) incomplete_.push_back(id);
    if (!broker->fenced) (broker->shutting_down ? stopping_ : active_).push_back(id);
  }
  for (const broker_id id : active_) active_cache_[cache_slot(id)] = id;
}

bool cluster_rules::is_last_choice(const uuid& topic, broker_id id) const noexcept {
  if (is_excluded(id)) return true;
  return has(repairing_, id) &&
         std::ranges::binary_search(image_.find_broker(id)->fast_failover->incomplete_topics, topic);
}

bool cluster_rules::must_keep_leader(const uuid& topic, const metadata::partition_state& state) const noexcept {
  if (!is_stopping(state.leader) && !is_excluded(state.leader)) return false;
  if (!state.isr.contains(state.leader) || state.lost_replicas.contains(state.leader)) return false;
  const auto& leader = *image_.find_broker(state.leader);
  if ((leader.shutting_down && !leader.unreachable) || state.is_unallocated) return false;
  if (!leader.shutting_down && !can_serve(state, state.leader)) return false;
  if (!leader.fast_failover || !leader.fast_failover->enabled) return true;
  const auto& excluded = leader.fast_failover->excluded_topics;
  return std::find(excluded.begin(), excluded.end(), topic) != excluded.end();
}

bool cluster_rules::has_log(const metadata::partition_state& state, broker_id id) const noexcept {
  if (state.directories.empty() && !has(incomplete_, id)) return true;
  const auto* broker = image_.find_broker(id);
  return broker != nullptr && metadata::has_its_directory(state, *broker);
}

bool cluster_rules::names_directory(const metadata::partition_state& state, broker_id id,
                                    const uuid& directory) const noexcept {
  const auto* broker = image_.find_broker(id);
  return !directory.is_zero() && broker != nullptr && metadata::has_to_name(state, *broker, directory);
}

uuid cluster_rules::directory_for(broker_id id) const noexcept {
  const auto* broker = image_.find_broker(id);
  return broker == nullptr || broker->directories.empty() ? uuid{} : broker->directories.front();
}

void cluster_rules::count_as_active(broker_id id) {
  count_as_gone(id);
  active_.insert(std::lower_bound(active_.begin(), active_.end(), id), id);
}

void cluster_rules::count_as_gone(broker_id id) {
  remove(active_, id);
  active_cache_[cache_slot(id)].reset();
  remove(stopping_, id);
  if (excluded_ == id) excluded_ = {};
}

const cluster_rules::topic_demands& cluster_rules::demands_of(const metadata::topic& topic) {
  if (demanding_ == &topic) return demands_;
  using metadata::config_resource;
  config_layers layers;
  layers.resource = &image_.configs(config_resource::topic, topic.name());
  layers.dynamic_default = &image_.configs(config_resource::broker, metadata::default_broker_resource);
  layers.static_broker = &config_.settings;
  // Two keys, not the whole settings of a topic: walks need these values for very many topics.
  demands_.min_insync_replicas = min_isr_setting(image_, layers);
  demands_.allows_unclean_election = setting<bool>(config_scope::topic, "unclean.leader.election.enable", layers);
  demanding_ = &topic;
  return demands_;
}

bool cluster_rules::has(const sorted_brokers& brokers, broker_id id) noexcept {
  return std::binary_search(brokers.begin(), brokers.end(), id);
}

void cluster_rules::remove(sorted_brokers& brokers, broker_id id) {
  brokers.erase(std::remove(brokers.begin(), brokers.end(), id), brokers.end());
}

}  // namespace jackdaw::controller
