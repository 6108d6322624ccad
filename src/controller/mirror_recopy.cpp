// Copies a topic again: a mirror that keeps its ID, or a promoted topic that was deleted.
// See "Recopy" in docs/development/cluster-links.md.
#include <algorithm>
#include <map>
#include <set>

#include "jackdaw/link/requests.hpp"
#include "link_parts.hpp"
#include "partition_steps.hpp"

namespace jackdaw::controller {
namespace {

constexpr std::size_t deleted_topics_max = 10'000;  // per link

verdict check_discard(const metadata::image& image, const metadata::topic& topic) {
  for (std::int32_t p = 0; p < topic.partition_count(); ++p) {
    const partition_id id{p};
    const auto* remote = image.find_remote_log(topic.id(), id);
    if ((remote != nullptr && remote->end > offset{0}) ||
        image.restored_tails().find(std::pair(topic.id(), id)) != nullptr) {
      return reject_update(
          "Partition {0} has records in tiered storage, which cannot be quarantined. Delete the mirror instead, which "
          "loses the records that the source no longer has: (1) stop its consumers; (2) for each group that has "
          "committed here, run `jackdaw group reset GROUP --to-current --export > GROUP.csv`, keep this topic's lines, "
          "and lower offsets beyond a truncation of the source; (3) run `jackdaw topic delete {1}`, and set the local "
          "configs on the new mirror; (4) when it has no lag, run `jackdaw group reset GROUP --from-file GROUP.csv "
          "--execute`.",
          p, topic.name());
    }
    for (const broker_id replica : topic.partition(id).replicas) {
      if (const auto* broker = image.find_broker(replica); broker == nullptr || broker->fenced)
        return reject_update("Broker {} is offline. Start it, or reassign partition {}.", replica.value(), p);
    }
  }
  return {};
}

// A replica applies its fork point when it gets a new role, which takes a new leader epoch.
void store_with_new_epoch(const metadata::topic& topic, metadata::mirror_topic mirror,
                          std::vector<metadata::record>& records) {
  const auto epoch = highest_leader_epoch(topic) + 1;
  for (std::int32_t p = 0; p < topic.partition_count(); ++p) {
    const auto& before = topic.partition(partition_id{p});
    auto next = before;
    next.leader_epoch = epoch;
    ++next.partition_epoch;
    check_step(before, next);
    records.emplace_back(metadata::partition_changed{topic.id(), partition_id{p}, std::move(next)});
  }
  records.emplace_back(
      metadata::mirror_changed{topic.id(), std::make_shared<const metadata::mirror_topic>(std::move(mirror))});
}

verdict recopy_mirror(const metadata::image& image, const link_request& request, const mirror_update& u,
                      std::vector<metadata::record>& records) {
  const auto* topic = image.find_topic(u.topic_id);
  const auto* old = image.find_mirror(u.topic_id);
  if (old == nullptr || topic->name() != u.name || old->link_id != request.link_id || !old->is_read_only())
    return reject_update("Topic {:.255} is not a mirror of cluster link {}.", u.name, request.name);
  // Checkpoints and the rest of the mirror's history describe the old copy.
  metadata::mirror_topic next{.link = old->link,
                              .link_id = old->link_id,
                              .source_cluster_id = old->source_cluster_id,
                              .source_topic_id = old->source_topic_id};
  next.kept_forks = old->failback_forks();
  if (!next.kept_forks.empty()) next.kept_since = old->failback_time();
  if (static_cast<link::mirror_change>(u.change) == link::mirror_change::discard) {
    if (auto v = check_discard(image, *topic); !v.ok()) return v;
    // After a repeated command, the old copy is gone, so only the stored divergences show which groups to rewind.
    if (old->state == metadata::mirror_state::recopying) next.divergences = old->divergences;
    for (const auto& d : u.divergences) {
      if (!topic->has(d.partition) || d.end_offset < offset{0})
        return reject_update("Invalid divergence for partition {}.", d.partition.value());
      next.divergences.push_back({d.partition, d.end_offset});
    }
    // Each partition keeps its lowest offset.
    std::ranges::sort(next.divergences, {}, [](const auto& d) { return std::pair(d.partition, d.end); });
    const auto duplicates = std::ranges::unique(next.divergences, {}, &metadata::mirror_divergence::partition);
    next.divergences.erase(duplicates.begin(), duplicates.end());
    next.state = metadata::mirror_state::recopying;
    // Fork points rewind the offsets that were committed before `since`, and these must rewind no offset.
    next.since = timestamp_ms{0};
    next.fork_epoch = highest_leader_epoch(*topic) + 1;
    next.forks.assign(static_cast<std::size_t>(topic->partition_count()), {leader_epoch{}, offset{0}});
  } else if (old->state == metadata::mirror_state::recopying && old->fork_epoch == u.fork_epoch) {
    next.since = timestamp_ms{request.now_ms};
  } else {
    return reject_update("The recopy of topic {} has finished or was started again.", u.name);
  }
  store_with_new_epoch(*topic, std::move(next), records);
  return {};
}

}  // namespace

decision<std::vector<verdict>> recopy_mirrors(const metadata::image& image, const metadata::cluster_link& current,
                                              const link_request& request) {
  decision<std::vector<verdict>> out;
  std::set<std::string_view> seen;
  std::set<std::string_view> undeleted;
  for (const auto& u : request.mirrors) {
    if (!seen.insert(u.name).second) {
      out.reply.push_back(reject_update("Duplicate topic name."));
    } else if (static_cast<link::mirror_change>(u.change) == link::mirror_change::create) {
      undeleted.insert(u.name);
      out.reply.emplace_back();
    } else {
      out.reply.push_back(recopy_mirror(image, request, u, out.records));
    }
  }
  if (undeleted.empty()) return out;
  auto next = std::make_shared<metadata::cluster_link>(current);
  std::erase_if(next->deleted_topics, [&undeleted](const std::string& name) { return undeleted.contains(name); });
  out.records.emplace_back(metadata::link_changed{std::string(request.name), std::move(next)});
  return out;
}

void remember_failbacks(const metadata::image& image, const std::set<uuid>& topics,
                        std::vector<metadata::record>& records) {
  if (image.acls().size() == 0) return;  // No ACL can be the original of a source's ACL.
  std::set<metadata::acl> markers;
  for (const uuid& id : topics) {
    const auto* mirror = image.find_mirror(id);
    if (mirror != nullptr && !mirror->failback_forks().empty())
      markers.insert(metadata::failback_marker_of(mirror->source_cluster_id));
  }
  for (const auto& marker : markers) {
    if (image.acls().find(marker) == nullptr) records.emplace_back(metadata::acl_changed{marker, true});
  }
}

void remember_deleted_topics(const metadata::image& image, const std::set<uuid>& topics,
                             std::vector<metadata::record>& records) {
  remember_failbacks(image, topics, records);
  if (image.links().empty()) return;
  std::map<std::string, std::shared_ptr<metadata::cluster_link>> changed;
  for (const uuid& id : topics) {
    const auto* mirror = image.find_mirror(id);
    const auto* stored = mirror != nullptr ? image.find_link(mirror->link) : nullptr;
    if (stored == nullptr || stored->id != mirror->link_id || mirror->is_read_only()) continue;
    auto& next = changed[mirror->link];
    if (!next) next = std::make_shared<metadata::cluster_link>(*stored);
    next->deleted_topics.push_back(image.find_topic(id)->name());
  }
  for (auto& [name, next] : changed) {
    auto& deleted = next->deleted_topics;
    if (deleted.size() > deleted_topics_max)
      deleted.erase(deleted.begin(), deleted.end() - std::ptrdiff_t{deleted_topics_max});
    records.emplace_back(metadata::link_changed{name, std::move(next)});
  }
}

}  // namespace jackdaw::controller
