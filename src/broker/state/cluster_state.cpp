#include "cluster_state.hpp"

#include <algorithm>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/controller/auto_balance.hpp"
#include "jackdaw/controller/cordon.hpp"
#include "jackdaw/controller/self_healing.hpp"
#include "jackdaw/metadata/difference.hpp"

namespace jackdaw::broker {

cluster_state::cluster_state(publish_function publish, published_function published, deletion_observer deleting)
    : publish_(std::move(publish)), published_(std::move(published)), deleting_(std::move(deleting)) {
  restore(committed_, {});
}

void cluster_state::restore(metadata::image_ptr image, state_parts parts) {
  JD_ASSERT(is_published());
  last_to_publish_ = raft_index{-1};
  last_change_for_leaders_ = {};
  committed_ = std::move(image);
  parts_ = std::move(parts);
  builder_ = std::make_unique<metadata::image_builder>(committed_);
}

void cluster_state::publish_restored() {
  auto change = builder_->finish(committed_->position());
  committed_ = change.after;
  publish_later(std::move(change));
  publish_all();
}

result<topics_effect> cluster_state::apply(const std::vector<committed_entry>& entries) {
  bool touched = false;  // whether shards see a difference to the last change that was published
  auto topics = topics_effect::none;
  for (const auto& e : entries) {
    JD_ASSERT(e.position.index > committed_->position().index, e.position.index.value(),
              committed_->position().index.value());
    JD_ASSERT(e.records == nullptr || e.bytes.empty(), e.position.index.value(), e.bytes.size());
    effect_of_entry effect;
    result<void> applied;
    if (e.records != nullptr) {
      for (const auto& batch : *e.records) {
        if (applied) applied = apply_records(*batch, effect);
      }
    } else if (!e.bytes.empty()) {
      auto records = metadata::decode(e.bytes);
      applied = records ? apply_records(*records, effect) : result<void>(records.error());
    }
    if (!applied) return applied.error();
    // Callers that wait for an entry wait until its position is published, also when it changed nothing that shards
    // see.
    touched = touched || effect.touches_image || e.records == nullptr;
    topics = std::max(topics, effect.topics);
    if (effect.concerns_leaders) last_change_for_leaders_ = e.position.index;
    if (effect.topics != topics_effect::deleted && &e != &entries.back()) continue;
    auto change = builder_->finish(e.position);
    committed_ = change.after;
    if (std::exchange(touched, false)) publish_later(std::move(change));
  }
  publish_all();
  return topics;
}

namespace {

// broker_watch looks at all partitions after such a change, so settings that leave leaders alone must not count.
bool concerns_leaders(const metadata::record& r) {
  if (const auto* c = std::get_if<metadata::config_changed>(&r))
    return c->key == "min.insync.replicas" || c->key == "unclean.leader.election.enable" ||
           c->key == controller::auto_balance_key || c->key == controller::self_healing_key ||
           c->key == controller::cordon_key;
  return std::holds_alternative<metadata::broker_registered>(r) ||
         std::holds_alternative<metadata::broker_changed>(r) || std::holds_alternative<metadata::broker_removed>(r) ||
         std::holds_alternative<metadata::feature_level_set>(r);
}

topics_effect effect_on_topics(const metadata::record& r, bool adds_partitions) {
  if (std::holds_alternative<metadata::topic_deleted>(r)) return topics_effect::deleted;
  const bool grows = std::holds_alternative<metadata::topic_created>(r) || adds_partitions;
  return grows ? topics_effect::changed : topics_effect::none;
}

}  // namespace

void cluster_state::note_deletion(const metadata::record& r) {
  const auto* d = std::get_if<metadata::topic_deleted>(&r);
  const auto* topic = d != nullptr ? builder_->current().find_topic(d->id) : nullptr;
  if (topic == nullptr) return;
  deleted_topics_.insert({topic->name(), topic->id()});
  if (deleting_) deleting_(builder_->current(), *topic);
}

result<void> cluster_state::apply_records(const std::vector<metadata::record>& records, effect_of_entry& effect) {
  for (const auto& r : records) {
    if (parts_.replay_committed(r)) {
      if (const auto* commit = std::get_if<metadata::offsets_committed>(&r)) offsets_applied_ += commit->offsets.size();
      for (auto& [subscriber, names] : changed_) names.add(r);
      // A node that passed a call of the schema registry on to this one waits for the position.
      effect.touches_image = effect.touches_image || std::holds_alternative<metadata::registry_changed>(r);
      continue;
    }
    effect.touches_image = true;
    if (notes_deletions_) note_deletion(r);
    const auto partitions = builder_->current().partition_count();
    if (auto applied = builder_->apply(r); !applied) return applied;
    effect.topics = std::max(effect.topics, effect_on_topics(r, builder_->current().partition_count() > partitions));
    effect.concerns_leaders = effect.concerns_leaders || concerns_leaders(r);
  }
  return {};
}

coordinator::changed_names cluster_state::take_changed(shard_id subscriber) {
  const auto [names, is_new] = changed_.try_emplace(subscriber);
  auto taken = std::exchange(names->second, {});
  taken.are_all = taken.are_all || is_new;
  return taken;
}

void cluster_state::install(metadata::image_ptr image, state_parts parts) {
  JD_ASSERT(image->position().index > committed_->position().index, image->position().index.value(),
            committed_->position().index.value());
  auto change = metadata::difference(committed_, image);
  if (notes_deletions_) deleted_topics_.insert(change.deleted_topics.begin(), change.deleted_topics.end());
  if (!change.deleted_topics.empty()) {
    // Deletions are published by themselves, as those of committed entries are: new topics may have the names already.
    for (const auto& t : change.deleted_topics) {
      const auto deleted = builder_->apply(metadata::topic_deleted{t.id});
      JD_ASSERT(deleted.has_value(), t.name);
    }
    publish_later(builder_->finish(committed_->position()));
    change = metadata::difference(to_publish_.back()->after, image);
  }
  JD_ASSERT(change.deleted_topics.empty(), change.deleted_topics.size());
  committed_ = std::move(image);
  parts_ = std::move(parts);
  for (auto& [subscriber, names] : changed_) names.are_all = true;
  builder_ = std::make_unique<metadata::image_builder>(committed_);
  publish_later(std::move(change));
  publish_all();
}

void cluster_state::publish_later(metadata::delta change) {
  // Each change comes on top of those before it, in the order of the log.
  JD_ASSERT(change.after->position().index >= last_to_publish_, change.after->position().index.value(),
            last_to_publish_.value());
  last_to_publish_ = change.after->position().index;
  to_publish_.push_back(std::make_shared<const metadata::delta>(std::move(change)));
}

void cluster_state::publish_all() {
  on_their_way_ += to_publish_.size();
  for (auto& change : std::exchange(to_publish_, {})) {
    auto image = change->after;
    publish_(std::move(change), [this, image = std::move(image)] {
      JD_ASSERT(on_their_way_ > 0, image->position().index.value());
      --on_their_way_;
      published_(image);
    });
  }
}

}  // namespace jackdaw::broker
