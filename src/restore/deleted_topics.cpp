#include "jackdaw/restore/deleted_topics.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "jackdaw/restore/snapshots.hpp"
#include "jackdaw/tier/discovery.hpp"
#include "jackdaw/tier/final_upload.hpp"

namespace jackdaw::restore {
namespace {

// An undo period has thousands of snapshots. A topic ID never returns, so a binary search finds its last one.
class snapshot_history {
 public:
  snapshot_history(tier::object_store& store, std::set<uuid> topics) : store_(store), topics_(std::move(topics)) {}

  result<void> list(std::span<const std::string> roots) {
    for (const auto& root : roots.subspan(static_cast<std::size_t>(tier::first_root_of_cluster(roots).value()))) {
      auto objects = list_snapshot_objects(store_, root);
      if (!objects) return objects.error();
      for (auto& object : *objects) entries_.push_back({root, std::move(object), std::nullopt});
    }
    return {};
  }

  // Nothing unless the topic is in the oldest snapshot, or in one next to `existed_at`.
  result<std::optional<deleted_topic>> find(const uuid& topic, timestamp_ms existed_at) {
    const auto later = std::ranges::find_if(entries_, [&](const entry& e) { return e.object.modified >= existed_at; });
    const auto next = static_cast<std::size_t>(later - entries_.begin());
    return find_from(topic, {next, next - 1, 0});
  }

  result<std::optional<deleted_topic>> find(const uuid& topic, const std::string& snapshot_key) {
    const auto found = std::ranges::find_if(entries_, [&](const entry& e) { return e.object.key == snapshot_key; });
    return find_from(topic, {static_cast<std::size_t>(found - entries_.begin())});
  }

 private:
  struct entry {
    std::string root;
    tier::object_info object;
    std::optional<std::map<uuid, deleted_topic>> topics;  // once loaded
    bool is_lost = false;
  };

  result<std::optional<deleted_topic>> find_from(const uuid& topic, std::initializer_list<std::size_t> candidates) {
    for (const auto i : candidates) {
      const auto found = i < entries_.size() ? topic_in(i, topic) : result<const deleted_topic*>(nullptr);
      if (!found) return found.error();
      if (*found != nullptr) return find_last(topic, i, **found);
    }
    return std::optional<deleted_topic>();
  }

  result<std::optional<deleted_topic>> find_last(const uuid& topic, std::size_t present, deleted_topic last) {
    auto absent = entries_.size();
    while (absent - present > 1) {
      const auto middle = present + (absent - present) / 2;
      const auto found = topic_in(middle, topic);
      if (!found) return found.error();
      (*found != nullptr ? present : absent) = middle;
      if (*found != nullptr) last = **found;
    }
    if (absent < entries_.size()) last.deleted_at = entries_[absent].object.modified;
    return std::optional(std::move(last));
  }

  // Like a restore, this falls back on an older snapshot if one is missing or corrupt.
  result<const deleted_topic*> topic_in(std::size_t i, const uuid& topic) {
    for (++i; i-- > 0;) {
      auto& e = entries_[i];
      if (const auto loaded = e.topics ? result<void>() : load(e); !loaded) return loaded.error();
      if (e.is_lost) continue;
      const auto found = e.topics->find(topic);
      return found == e.topics->end() ? nullptr : &std::as_const(found->second);
    }
    return static_cast<const deleted_topic*>(nullptr);
  }

  result<void> load(entry& e) {
    const auto state = load_snapshot(store_, e.root, e.object);
    if (!state && !tier::is_lost(state.error())) return state.error();
    e.is_lost = !state;
    e.topics.emplace();
    for (const auto& id : topics_) {
      if (const auto* topic = state ? state->image->find_topic(id) : nullptr)
        e.topics->emplace(id, deleted_topic{topic->name(), id, topic->partition_count(), std::nullopt});
    }
    return {};
  }

  tier::object_store& store_;
  std::set<uuid> topics_;       // the only ones that entries keep
  std::vector<entry> entries_;  // oldest first
};

// Adds the topics under `prefix` that `current` lacks, each with a time at which its leader stored an object.
result<void> add_upload_times(tier::object_store& store, const std::string& prefix, const metadata::image& current,
                              std::map<uuid, timestamp_ms>& times) {
  const auto names = store.directories(prefix);
  if (!names) return names.error();
  for (const auto& name : *names) {
    const auto id = parse_uuid(name);
    if (!id || current.find_topic(*id) != nullptr) continue;
    const auto page = store.list(prefix + name + '/', "");
    if (!page) return page.error();
    for (const auto& object : page->objects) {
      auto& oldest = times.try_emplace(*id, object.modified).first->second;
      oldest = std::min(oldest, object.modified);
    }
  }
  return {};
}

// A broker that was offline at the deletion records a later time than the snapshots.
result<void> apply_final_logs(tier::object_store& store, std::span<const std::string> roots, const uuid& id,
                              timestamp_ms undo_start, std::optional<deleted_topic>& topic) {
  for (const auto& root : roots.subspan(static_cast<std::size_t>(tier::first_root_of_cluster(roots).value()))) {
    const auto loaded = tier::load_topic_definition(store, root, id);
    if (!loaded) return loaded.error();
    if (!*loaded || (!topic && (*loaded)->deleted_at < undo_start)) continue;
    const auto& last = **loaded;
    const auto deleted_at =
        std::min(last.deleted_at, topic ? topic->deleted_at.value_or(last.deleted_at) : last.deleted_at);
    topic = deleted_topic{last.name, id, last.partition_count, deleted_at};
  }
  return {};
}

}  // namespace

result<std::vector<deleted_topic>> list_deleted_topics(tier::object_store& store, const metadata::image& current,
                                                       timestamp_ms undo_start) {
  std::map<uuid, timestamp_ms> uploaded_at;
  for (const auto& root : current.remote_roots()) {
    for (const auto& prefix : {tier::topics_prefix(root), tier::backups_prefix(root)}) {
      if (const auto added = add_upload_times(store, prefix, current, uploaded_at); !added) return added.error();
    }
  }
  std::vector<deleted_topic> topics;
  if (uploaded_at.empty()) return topics;
  std::set<uuid> ids;
  for (const auto& [id, at] : uploaded_at) ids.insert(id);
  snapshot_history history(store, std::move(ids));
  if (const auto listed = history.list(current.remote_roots()); !listed) return listed.error();
  for (const auto& [id, at] : uploaded_at) {
    auto found = history.find(id, at);
    if (!found) return found.error();
    if (const auto done = apply_final_logs(store, current.remote_roots(), id, undo_start, *found); !done)
      return done.error();
    if (*found) topics.push_back(std::move(**found));
  }
  return topics;
}

result<std::optional<timestamp_ms>> find_deletion_time(tier::object_store& store, std::span<const std::string> roots,
                                                       const uuid& topic, const std::string& snapshot_key) {
  snapshot_history history(store, {topic});
  if (const auto listed = history.list(roots); !listed) return listed.error();
  const auto found = history.find(topic, snapshot_key);
  if (!found) return found.error();
  if (!*found) return fail(errc::not_found, "The metadata snapshot of that time was deleted. Choose a later time");
  return (*found)->deleted_at;
}

}  // namespace jackdaw::restore
