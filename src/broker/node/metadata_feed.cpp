#include "metadata_feed.hpp"

#include <utility>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/metadata/difference.hpp"

namespace jackdaw::broker {

std::vector<shard_id> metadata_feed::append(const update& next, const shard_set& affected, const shard_set& stalled) {
  std::vector<shard_id> to_wake;
  const auto shared = contents_.lock();
  if (next.change) shared->newest = next.change->after;
  // Before is_waiting is read: either this thread sees that flag, or the reader sees the new version.
  ++version_;
  for (std::uint32_t i = 0; i < readers_.size(); ++i) {
    const shard_id id{i};
    const auto& r = readers_[i];
    auto& q = shared->queues[i];
    q.updates.push_back(next);
    const bool needs_wake = affected.contains(id) || r.is_waiting || q.updates.size() >= wake_backlog;
    if (needs_wake && !std::exchange(q.is_woken, true)) to_wake.push_back(id);
    if (q.skipped || (q.updates.size() >= coalesce_backlog && r.may_coalesce && stalled.contains(id))) coalesce(q);
  }
  return to_wake;
}

void metadata_feed::advance(std::shared_ptr<const metadata::delta> change) {
  const auto shared = contents_.lock();
  shared->newest = change->after;
  shared->queues.front().updates.push_back({std::move(change)});
  ++version_;
}

std::vector<shard_id> metadata_feed::wake_lagging() {
  std::vector<shard_id> to_wake;
  const auto shared = contents_.lock();
  for (std::uint32_t i = 0; i < readers_.size(); ++i) {
    if (!shared->queues[i].updates.empty() && !std::exchange(shared->queues[i].is_woken, true)) to_wake.emplace_back(i);
  }
  return to_wake;
}

metadata_feed::backlog metadata_feed::read(shard_id id, const metadata::image_ptr& current) {
  backlog unread;
  std::unique_ptr<gap> skipped;
  {
    const auto shared = contents_.lock();
    auto taken = std::exchange(shared->queues[id.value()], {});
    unread = {std::move(taken.updates), shared->newest};
    skipped = std::move(taken.skipped);
    readers_[id.value()].version = version_;
  }
  if (skipped) unread.updates = bridge(std::move(*skipped), current, unread.image);
  return unread;
}

void metadata_feed::set_waiting(shard_id id, bool is_waiting) noexcept {
  auto& flag = readers_[id.value()].is_waiting;
  if (flag != is_waiting) flag = is_waiting;
}

void metadata_feed::coalesce(queue& q) {
  if (!q.skipped) q.skipped = std::make_unique<gap>();
  auto& [deleted, released] = *q.skipped;
  for (const auto& u : std::exchange(q.updates, {})) {
    if (u.change) deleted.insert(u.change->deleted_topics.begin(), u.change->deleted_topics.end());
    released.insert(released.end(), u.released_topics.begin(), u.released_topics.end());
  }
}

// Deletions come first and separately, because new topics may have the same names.
std::vector<metadata_feed::update> metadata_feed::bridge(gap skipped, const metadata::image_ptr& from,
                                                         const metadata::image_ptr& to) {
  metadata::image_builder builder(from);
  for (const auto& topic : skipped.deleted_topics) {
    if (from->find_topic(topic.id) == nullptr) continue;
    const auto applied = builder.apply(metadata::topic_deleted{topic.id});
    JD_ASSERT(applied.has_value(), topic.name);
  }
  auto deletions = std::make_shared<metadata::delta>(builder.finish(from->position()));
  // Other shards may have logs of topics that this shard never saw.
  deletions->deleted_topics = std::move(skipped.deleted_topics);
  auto rest = std::make_shared<const metadata::delta>(metadata::difference(deletions->after, to));
  return {update{std::move(deletions), std::move(skipped.released_topics)}, update{std::move(rest)}};
}

}  // namespace jackdaw::broker
