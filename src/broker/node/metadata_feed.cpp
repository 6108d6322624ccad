#include "metadata_feed.hpp"

#include <utility>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/metadata/difference.hpp"

namespace jackdaw::broker {

std::vector<shard_id> metadata_feed::append(const update& next, const shard_set& affected, const shard_set& stalled) {
  std::vector<shard_id> to_wake;
  const std::scoped_lock lock(mutex_);
  if (next.change) newest_ = next.change->after;
  // Before is_waiting is read: either this thread sees that flag, or the reader sees the new version.
  ++version_;
  for (std::uint32_t i = 0; i < readers_.size(); ++i) {
    const shard_id id{i};
    auto& r = readers_[i];
    r.updates.push_back(next);
    const bool needs_wake = affected.contains(id) || r.is_waiting || r.updates.size() >= wake_backlog;
    if (needs_wake && !std::exchange(r.is_woken, true)) to_wake.push_back(id);
    if (r.skipped || (r.updates.size() >= coalesce_backlog && r.may_coalesce && stalled.contains(id))) coalesce(r);
  }
  return to_wake;
}

void metadata_feed::advance(std::shared_ptr<const metadata::delta> change) {
  const std::scoped_lock lock(mutex_);
  newest_ = change->after;
  readers_.front().updates.push_back({std::move(change)});
  ++version_;
}

std::vector<shard_id> metadata_feed::wake_lagging() {
  std::vector<shard_id> to_wake;
  const std::scoped_lock lock(mutex_);
  for (std::uint32_t i = 0; i < readers_.size(); ++i) {
    if (!readers_[i].updates.empty() && !std::exchange(readers_[i].is_woken, true)) to_wake.emplace_back(i);
  }
  return to_wake;
}

metadata_feed::backlog metadata_feed::read(shard_id id, const metadata::image_ptr& current) {
  auto& r = readers_[id.value()];
  std::unique_lock lock(mutex_);
  backlog unread{std::exchange(r.updates, {}), newest_};
  const auto skipped = std::move(r.skipped);
  r.version = version_;
  r.is_woken = false;
  lock.unlock();
  if (skipped) unread.updates = bridge(std::move(*skipped), current, unread.image);
  return unread;
}

void metadata_feed::set_waiting(shard_id id, bool is_waiting) noexcept {
  auto& flag = readers_[id.value()].is_waiting;
  if (flag != is_waiting) flag = is_waiting;
}

void metadata_feed::coalesce(reader& r) {
  if (!r.skipped) r.skipped = std::make_unique<gap>();
  auto& [deleted, released] = *r.skipped;
  for (const auto& u : std::exchange(r.updates, {})) {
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
