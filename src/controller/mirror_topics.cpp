// Creates mirror topics, makes them follow their source, and switches them between read-only and writable.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "jackdaw/base/utf8.hpp"
#include "jackdaw/controller/replication_defaults.hpp"
#include "jackdaw/controller/topics.hpp"
#include "jackdaw/link/requests.hpp"
#include "jackdaw/link/settings.hpp"
#include "link_parts.hpp"
#include "partition_steps.hpp"
#include "placement.hpp"
#include "protected_topics.hpp"
#include "unallocated.hpp"

namespace jackdaw::controller {
namespace {

using link::mirror_change;
using metadata::mirror_state;
using metadata::mirror_topic;
using protocol::error_code;

constexpr std::size_t stop_detail_bytes_max = 1000;

leader_epoch epoch_above(leader_epoch source) { return std::max(source, leader_epoch{0}) + link::epoch_margin; }

class mirror_updater {
 public:
  mirror_updater(const link_context& context, const metadata::cluster_link& current, const link_request& request)
      : context_(context), image_(context.image), link_(current), request_(request) {}

  decision<std::vector<verdict>> decide() {
    std::set<std::string_view> seen;
    bool is_atomic = false;
    for (const auto& u : request_.mirrors) {
      is_atomic |= change_of(u) == mirror_change::promote || change_of(u) == mirror_change::fail_over;
      out_.reply.push_back(seen.insert(u.name).second ? update(u) : reject_update("Duplicate topic name."));
    }
    create_pending();
    // At the end, so that the partition records before them merge into one.
    out_.records.insert(out_.records.end(), states_.begin(), states_.end());
    remember_failbacks(image_, with_new_source_, out_.records);
    remove_fences(image_, attached_, out_.records);
    if (is_atomic && !std::ranges::all_of(out_.reply, &verdict::ok)) {
      out_.records.clear();
      std::ranges::replace_if(out_.reply, &verdict::ok,
                              refuse(error_code::operation_not_attempted, "Another selected topic was rejected."));
    }
    return std::move(out_);
  }

 private:
  struct pending_creation {
    std::size_t index;   // in the request
    config_map configs;  // `creations_` has views of them
  };

  mirror_change change_of(const mirror_update& u) const {
    const bool is_failover = static_cast<link::action>(request_.action) == link::action::failover;
    return is_failover ? mirror_change::fail_over : static_cast<mirror_change>(u.change);
  }

  verdict update(const mirror_update& u) {
    if (!link::can_be_mirrored(u.name))
      return refuse(error_code::invalid_topic_exception, fmt::format("Internal topic {} cannot be mirrored.", u.name));
    const auto change = change_of(u);
    if (change == mirror_change::create) return prepare_creation(u);
    const auto* topic = image_.find_topic(u.topic_id);
    if (topic == nullptr || topic->name() != u.name)
      return refuse(error_code::unknown_topic_id, fmt::format("Topic {:.255} was deleted or re-created.", u.name));
    if (change == mirror_change::attach) return attach(*topic, u);
    const auto* mirror = image_.find_mirror(u.topic_id);
    if (mirror == nullptr || mirror->link_id != link_.id)
      return reject_update("Topic {} is not a mirror of cluster link {}.", u.name, request_.name);
    switch (change) {
      case mirror_change::follow: return follow(*topic, *mirror, u);
      case mirror_change::stop: return stop(*mirror, u);
      case mirror_change::checkpoint: return checkpoint(*topic, *mirror, u);
      case mirror_change::skip: return add_skips(image_, u, timestamp_ms{request_.now_ms}, states_);
      case mirror_change::restart: return restart(*mirror, u);
      case mirror_change::promote:
        return is_stopped(mirror->state) || mirror->state == mirror_state::recopying ? wrong_state(*mirror, u)
                                                                                     : promote(*topic, *mirror, u);
      case mirror_change::fail_over: return promote(*topic, *mirror, u);
      default: return reject_update("Unknown mirror change {}", u.change);
    }
  }

  static verdict wrong_state(const mirror_topic& mirror, const mirror_update& u) {
    return reject_update("Mirror topic {} is in state {}.", u.name, name_of(mirror.state));
  }

  mirror_topic new_mirror(const mirror_update& u) const {
    return {.link = std::string(request_.name),
            .link_id = link_.id,
            .source_cluster_id = link_.source_cluster_id,
            .source_topic_id = u.source_topic_id,
            .since = timestamp_ms{request_.now_ms}};
  }

  void store(const uuid& topic, mirror_topic mirror) {
    states_.emplace_back(metadata::mirror_changed{topic, std::make_shared<const mirror_topic>(std::move(mirror))});
  }

  verdict reserve_partitions(std::int32_t count) {
    if (count > partitions_left_) {
      return refuse(error_code::policy_violation,
                    fmt::format("Too many new partitions in one request: the limit is {}", partitions_per_request_max));
    }
    if (count > link_partitions_left_) return too_many_mirror_partitions(request_.name);
    partitions_left_ -= count;
    link_partitions_left_ -= count;
    return {};
  }

  // Fenced brokers count, so that an outage does not lower the replication factor permanently.
  std::int16_t replication_factor(const mirror_update& u) {
    if (!configured_replication_factor_) {
      const auto parsed = link::parse_settings(link_.settings);
      configured_replication_factor_ = parsed ? parsed->replication_factor : std::int16_t{-1};
    }
    if (*configured_replication_factor_ > 0) return *configured_replication_factor_;
    const std::int64_t wanted =
        std::max(u.source_replication_factor, default_replication_factor(image_, context_.config));
    return static_cast<std::int16_t>(
        std::max<std::int64_t>(1, std::min<std::int64_t>(wanted, std::ssize(image_.brokers()))));
  }

  verdict prepare_creation(const mirror_update& u) {
    if (image_.find_topic(u.name) != nullptr)
      return refuse(error_code::topic_already_exists, fmt::format("Topic '{}' already exists.", u.name));
    if (auto v = check_source_numbers(u); !v.ok()) return v;
    auto followed = select_followed_configs(context_, u);
    if (!followed.outcome.ok()) return followed.outcome;
    const auto replicas = replication_factor(u);
    if (std::ssize(brokers_) < replicas) {
      return refuse(error_code::invalid_replication_factor,
                    fmt::format("Replication factor {} requires more than the {} usable broker(s). Add or uncordon "
                                "brokers, or lower the link's --replicas.",
                                replicas, brokers_.size()));
    }
    if (auto v = reserve_partitions(u.partition_count); !v.ok()) return v;
    auto& pending = pending_[u.name] = {out_.reply.size(), std::move(followed.configs)};
    auto& topic = creations_.topics.emplace_back();
    topic.name = u.name;
    topic.num_partitions = u.partition_count;
    // With the default, a mirror that is created while the cluster is forming gets more replicas later.
    const bool is_default =
        *configured_replication_factor_ <= 0 && replicas == default_replication_factor(image_, context_.config);
    topic.replication_factor = is_default ? std::int16_t{-1} : replicas;
    for (const auto& [key, value] : pending.configs) topic.configs.push_back({key, value, {}});
    return followed.outcome;
  }

  // In one decision, which also detects names that collide with each other.
  void create_pending() {
    if (pending_.empty()) return;
    constexpr std::int32_t never_lazy = -1;
    auto created = create_topics(image_, creations_, context_.config, context_.random, nullptr, never_lazy);
    std::map<uuid, leader_epoch> epochs;
    for (auto& topic : created.reply) {
      const auto index = pending_.at(topic.name).index;
      if (!topic.outcome.ok()) {
        out_.reply[index] = std::move(topic.outcome);
        continue;
      }
      epochs[topic.id] = epoch_above(request_.mirrors[index].source_epoch);
      store(topic.id, new_mirror(request_.mirrors[index]));
    }
    for (auto& r : created.records) {
      if (auto* p = std::get_if<metadata::partition_created>(&r)) p->state.leader_epoch = epochs.at(p->topic);
      out_.records.push_back(std::move(r));
    }
  }

  void set_epoch(const metadata::topic& topic, partition_id p, leader_epoch epoch) {
    const auto& before = topic.partition(p);
    auto next = before;
    if (before.is_unallocated && before.leader != broker_id{}) {
      next = with_allocation(image_, before, p);
      next.elr = eligible_at_allocation(rules_, rules_.demands_of(topic).min_insync_replicas, next);
    }
    next.leader_epoch = epoch;
    ++next.partition_epoch;
    check_step(before, next);
    out_.records.emplace_back(metadata::partition_changed{topic.id(), p, std::move(next)});
  }

  void set_epochs(const metadata::topic& topic, leader_epoch epoch) {
    for (std::int32_t p = 0; p < topic.partition_count(); ++p) set_epoch(topic, partition_id{p}, epoch);
  }

  verdict add_partitions(const metadata::topic& topic, std::int32_t count, leader_epoch epoch) {
    if (count <= topic.partition_count()) return {};
    const auto added = count - topic.partition_count();
    if (auto v = reserve_partitions(added); !v.ok()) return v;
    const auto& first = topic.partition(partition_id{0});
    const auto replicas = static_cast<std::int16_t>(first.replicas.size() - first.removing_replicas.size());
    const auto placed = place_replicas(brokers_, added, replicas, context_.random);
    std::int32_t p = topic.partition_count();
    for (const auto& brokers : placed.replicas) {
      auto state = first_state(image_, brokers, static_cast<std::size_t>(p));
      state.leader_epoch = epoch;
      out_.records.emplace_back(metadata::partition_created{topic.id(), partition_id{p++}, std::move(state)});
    }
    return placed.outcome;
  }

  // After a rejection, the other configs are still copied.
  verdict copy_configs(const metadata::topic& topic, config_map configs, mirror_topic& mirror) {
    auto outcome = keep_protected_configs(image_, context_.config, topic.name(), configs);
    set_followed_configs(image_, topic.name(), configs, mirror, out_.records);
    return outcome;
  }

  // The three parts are independent: an invalid config must not hold back the epochs, which fetching needs.
  verdict follow(const metadata::topic& topic, const mirror_topic& mirror, const mirror_update& u) {
    if (mirror.state != mirror_state::mirroring) return wrong_state(mirror, u);
    if (auto v = check_source_numbers(u); !v.ok()) return v;
    auto next = mirror;
    if (!u.source_topic_id.is_zero() && u.source_topic_id != mirror.source_topic_id) {
      if (!mirror.source_topic_id.is_zero())
        return refuse(error_code::inconsistent_topic_id, fmt::format("Source topic {} was re-created.", u.name));
      next.source_topic_id = u.source_topic_id;  // the source was upgraded to a version with topic IDs
    }
    const auto epoch = epoch_above(u.source_epoch);
    for (std::int32_t p = 0; p < topic.partition_count(); ++p) {
      if (link::needs_higher_epoch(topic.partition(partition_id{p}).leader_epoch, u.source_epoch))
        set_epoch(topic, partition_id{p}, epoch);
    }
    auto followed = select_followed_configs(context_, u);
    if (u.configs && followed.outcome.ok()) {
      if (auto v = copy_configs(topic, followed.configs, next); !v.ok()) followed.outcome = std::move(v);
    }
    if (next != mirror) store(topic.id(), std::move(next));
    const auto grown = add_partitions(topic, u.partition_count, epoch);
    return grown.ok() ? followed.outcome : grown;
  }

  verdict stop(mirror_topic mirror, const mirror_update& u) {
    const auto state = static_cast<mirror_state>(u.state);
    if (!is_stopped(state) || state > mirror_state::invalid_source)
      return reject_update("Invalid state {} for a stopped mirror", u.state);
    if (mirror.state != mirror_state::mirroring) return wrong_state(mirror, u);
    mirror.state = state;
    mirror.detail = utf8_prefix(u.detail, stop_detail_bytes_max);
    store(u.topic_id, std::move(mirror));
    return {};
  }

  verdict checkpoint(const metadata::topic& topic, mirror_topic mirror, const mirror_update& u) {
    if (mirror.state != mirror_state::mirroring) return wrong_state(mirror, u);
    if (auto v = set_checkpoints(topic, u, mirror); !v.ok()) return v;
    store(u.topic_id, std::move(mirror));
    return {};
  }

  verdict restart(mirror_topic mirror, const mirror_update& u) {
    if (!is_stopped(mirror.state)) return wrong_state(mirror, u);
    mirror.state = mirror_state::mirroring;
    mirror.detail.clear();
    store(u.topic_id, std::move(mirror));
    return {};
  }

  verdict promote(const metadata::topic& topic, mirror_topic mirror, const mirror_update& u) {
    if (!mirror.is_read_only()) return {};
    const auto highest = highest_leader_epoch(topic);
    if (highest.value() > INT32_MAX - 2 * link::promotion_epoch_step)
      return reject_update("The leader epochs of topic {} are exhausted.", topic.name());
    mirror.state = mirror_state::promoted;
    mirror.detail.clear();
    mirror.checkpoints.clear();
    if (!u.checkpoints.empty()) {
      if (auto v = set_checkpoints(topic, u, mirror); !v.ok()) return v;
    }
    mirror.promoted_epoch = highest + link::promotion_epoch_step;
    set_epochs(topic, mirror.promoted_epoch);
    resolve_tiering_conflict(image_, topic.name(), out_.records);
    store(topic.id(), std::move(mirror));
    return {};
  }

  verdict attach(const metadata::topic& topic, const mirror_update& u) {
    const auto* old = image_.find_mirror(topic.id());
    if (old != nullptr && old->is_read_only())
      return reject_update("Topic {} is already a mirror of cluster link {}.", u.name, old->link);
    if (auto v = check_source_numbers(u); !v.ok()) return v;
    if (auto v = check_failback(image_, topic, u); !v.ok()) return v;
    const auto followed = select_followed_configs(context_, u);
    if (!followed.outcome.ok()) return followed.outcome;
    const auto epoch = epoch_above(std::max(u.source_epoch, u.fork_epoch));
    if (auto v = add_partitions(topic, u.partition_count, epoch); !v.ok()) return v;
    set_epochs(topic, epoch);
    auto mirror = new_mirror(u);
    if (u.configs) copy_configs(topic, followed.configs, mirror);  // the next follow() reports a rejection
    mirror.fork_epoch = u.fork_epoch;
    for (const auto& fork : u.forks) mirror.forks.push_back({fork.epoch, fork.end_offset, fork.missing_offsets});
    if (old != nullptr && old->source_cluster_id != link_.source_cluster_id) with_new_source_.insert(topic.id());
    store(topic.id(), std::move(mirror));
    attached_.push_back(topic.name());
    return followed.outcome;
  }

  const link_context& context_;
  const metadata::image& image_;
  const metadata::cluster_link& link_;
  const link_request& request_;
  cluster_rules rules_{image_, context_.config};
  const std::vector<placement_broker> brokers_ = brokers_for_placement(image_);
  std::optional<std::int16_t> configured_replication_factor_;
  std::int32_t partitions_left_ = partitions_per_request_max;
  std::int64_t link_partitions_left_ = mirror_partitions_left(image_, link_);
  std::map<std::string_view, pending_creation> pending_;
  protocol::create_topics_request creations_;
  std::vector<metadata::record> states_;
  std::set<uuid> with_new_source_;
  std::vector<std::string_view> attached_;
  decision<std::vector<verdict>> out_;
};

}  // namespace

decision<std::vector<verdict>> update_mirrors(const link_context& context, const metadata::cluster_link& current,
                                              const link_request& request) {
  return mirror_updater(context, current, request).decide();
}

}  // namespace jackdaw::controller
