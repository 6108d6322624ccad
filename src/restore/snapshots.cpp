#include "jackdaw/restore/snapshots.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <iterator>
#include <optional>

#include "jackdaw/base/config.hpp"
#include "jackdaw/controller/configs.hpp"
#include "jackdaw/link/settings.hpp"
#include "jackdaw/metadata/image_builder.hpp"
#include "jackdaw/metadata/link_records.hpp"
#include "jackdaw/tier/discovery.hpp"
#include "jackdaw/tier/frame.hpp"
#include "jackdaw/tier/objects.hpp"
#include "record_object.hpp"

namespace jackdaw::restore {
namespace {

// Ordered by sequence number, because clocks can be wrong and restoring a file backup rewinds the position.
struct snapshot_name {
  std::int64_t sequence = 0;
  metadata::log_position position;
  timestamp_ms taken_at;

  std::string key(const std::string& root) const {
    return fmt::format("{}{:012}-{:010}-{:020}-{}.snapshot", tier::metadata_prefix(root), sequence,
                       position.term.value(), position.index.value(), taken_at.value);
  }
};

struct listed_snapshot {
  snapshot_name name;
  tier::object_info object{};      // without a key if only the checkpoint is left
  tier::object_info checkpoint{};  // without a key if there is none
  std::optional<timestamp_ms> marked_at{};

  bool has_both_objects() const noexcept { return !object.key.empty() && !checkpoint.key.empty(); }
};

std::string obsolete_mark_key(const std::string& snapshot_key) { return snapshot_key + ".obsolete"; }

std::optional<snapshot_name> parse_snapshot_name(const std::string& root, std::string_view key) {
  auto rest = key.substr(key.rfind('/') + 1);
  std::array<std::int64_t, 4> fields{};
  for (auto& field : fields) {
    std::from_chars(rest.data(), rest.data() + rest.size(), field);
    rest.remove_prefix(rest.find('-') + 1);
  }
  const snapshot_name name{fields[0], {raft_index{fields[2]}, raft_term{fields[1]}}, {fields[3]}};
  const auto expected = name.key(root);
  const bool is_known = key == expected || key == tier::checkpoint_key(expected) || key == obsolete_mark_key(expected);
  return is_known ? std::optional(name) : std::nullopt;
}

// Newest first.
result<std::vector<listed_snapshot>> list_snapshots(tier::object_store& store, const std::string& root) {
  std::vector<listed_snapshot> found;
  const auto listed = tier::for_each_object(store, tier::metadata_prefix(root), [&](const tier::object_info& object) {
    const auto name = parse_snapshot_name(root, object.key);
    if (!name) return true;
    const auto key = name->key(root);
    if (found.empty() || found.back().name.key(root) != key) found.push_back({*name});
    if (object.key == obsolete_mark_key(key)) {
      found.back().marked_at = object.modified;
    } else {
      (object.key == key ? found.back().object : found.back().checkpoint) = object;
    }
    return true;
  });
  if (!listed) return listed.error();
  std::ranges::reverse(found);
  return found;
}

// The keys stay, so that a restore can list them.
void clear_link_secrets(metadata::link_changed& r) {
  auto cleared = std::make_shared<metadata::cluster_link>(*r.link);
  for (auto& [key, value] : cleared->settings) {
    if (link::is_secret(key)) value.clear();
  }
  r.link = std::move(cleared);
}

void remove_secrets(metadata::record& r) {
  if (auto* changed = std::get_if<metadata::link_changed>(&r)) clear_link_secrets(*changed);
  if (auto* cluster = std::get_if<metadata::cluster_created>(&r)) cluster->session_key.clear();
  if (auto* broker = std::get_if<metadata::broker_registered>(&r)) broker->incarnation = {};
  // Clients can put anything in their subscriptions.
  if (auto* group = std::get_if<metadata::group_stored>(&r)) group->members.clear();
  auto* config = std::get_if<metadata::config_changed>(&r);
  if (config == nullptr || config->type != metadata::config_resource::broker) return;
  const auto* key = find_key(config_scope::broker, controller::key_without_listener(config->key));
  // An unknown key may hold a secret too.
  if (key == nullptr || key->is_sensitive()) config->value.reset();
}

result<snapshot> load_listed_snapshot(tier::object_store& store, const std::string& root,
                                      const listed_snapshot& listed) {
  auto batches = load_record_object(store, listed.object);
  if (!batches) return batches.error();
  snapshot out{listed.object.key, listed.name.taken_at, {}, {}, {}};
  for (auto& batch : *batches) std::ranges::move(std::exchange(batch, {}), std::back_inserter(out.records));
  auto image = metadata::image_from_snapshot(listed.name.position, out.records);
  if (!image) return tier::corrupt_object(out.key, image.error().detail);
  out.image = std::move(*image);
  const auto& roots = out.image->remote_roots();
  if (roots.empty() || roots.back() != root) return tier::corrupt_object(out.key, "it belongs to another root");
  return out;
}

// Omits the claim, whose renewals are not a reason for another snapshot.
record_object_writer encode_snapshot(const metadata::image& image, const record_source& others) {
  record_object_writer writer;
  record_batcher batcher([&writer](const record_list& batch) { writer.add(batch); });
  const auto add = [&batcher](metadata::record r) {
    if (std::holds_alternative<metadata::remote_claim>(r)) return;
    remove_secrets(r);
    batcher.add(std::move(r));
  };
  image.for_each_record(add);
  others(add);
  batcher.flush();
  return writer;
}

// The stored checkpoint stays consistent while local partitions grow, and a transaction also changes the snapshot.
bool is_equivalent_sample(const tier::log_sample& stored, const tier::log_sample& next) {
  if (!stored.is_local || !next.is_local) return stored == next;
  return stored.topic == next.topic && stored.partition == next.partition && stored.is_missing == next.is_missing;
}

}  // namespace

struct snapshot_uploader::listing {
  std::vector<listed_snapshot> snapshots;  // newest first

  bool has_checkpoint(const std::string& key) const {
    return std::ranges::any_of(snapshots,
                               [&](const auto& s) { return s.object.key == key && !s.checkpoint.key.empty(); });
  }
};

result<void> snapshot_uploader::upload(tier::object_store& store, const metadata::image& image,
                                       const record_source& others, timestamp_ms now,
                                       const timed_checkpoint* checkpoint) {
  auto listed = list_snapshots(store, image.remote_roots().back());
  if (!listed) return listed.error();
  listing existing;
  listing obsolete;
  for (auto& s : *listed) (s.marked_at ? obsolete : existing).snapshots.push_back(std::move(s));
  checkpoints_.forget_if([&](const std::string& key) { return !existing.has_checkpoint(key); });
  checkpoints_.forget_topics_if([&](const uuid& topic) { return image.find_topic(topic) == nullptr; });
  oldest_checkpoint_time_.reset();
  for (const auto& s : existing.snapshots) {
    // A kept checkpoint stays after later ones have completed.
    if (s.has_both_objects() && !(oldest_checkpoint_time_ && is_kept(s.object.key)))
      oldest_checkpoint_time_ = s.name.taken_at;
  }
  const auto* cut = checkpoint != nullptr ? &checkpoint->cut : nullptr;
  if (cut != nullptr) checkpoints_.observe(*cut);
  auto stored = store_unless_current(store, image, others, now, cut, existing);
  if (!stored) return stored;
  if (checkpoint != nullptr) checkpoints_.add(last_.key, checkpoint->cut, checkpoint->taken_at);
  select_obsolete(existing, obsolete);
  return delete_due(store, image.remote_roots().back(), obsolete);
}

result<void> snapshot_uploader::store_unless_current(tier::object_store& store, const metadata::image& image,
                                                     const record_source& others, timestamp_ms now,
                                                     const tier::checkpoint* cut, listing& existing) {
  const auto newest = existing.snapshots.empty() ? listed_snapshot{{-1, {}, {}}} : existing.snapshots.front();
  const bool has_newest = !newest.object.key.empty();
  if (cut == nullptr && has_newest && newest.name.position == image.position()) return {};
  auto writer = encode_snapshot(image, others);
  const auto digest = writer.digest();
  const bool has_samples = cut == nullptr || (existing.has_checkpoint(last_.key) && last_.samples &&
                                              std::ranges::equal(*last_.samples, cut->logs, is_equivalent_sample));
  if (has_newest && newest.object.key == last_.key && digest == last_.digest && has_samples) return {};

  if (image.claim().sequence != 0) writer.add({image.claim()});
  listed_snapshot added{{newest.name.sequence + 1, image.position(), now}};
  const auto key = added.object.key = added.name.key(image.remote_roots().back());
  own_keys_.insert(key);
  if (auto stored = writer.put(store, key); !stored) return stored;
  last_ = {key, digest, std::nullopt};
  if (cut != nullptr) {
    added.checkpoint.key = tier::checkpoint_key(key);
    if (auto stored = tier::store_checkpoint(store, added.checkpoint.key, *cut); !stored) return stored;
    last_.samples = cut->logs;
  }
  existing.snapshots.insert(existing.snapshots.begin(), std::move(added));
  return {};
}

// Another broker's checkpoint can be the newest complete one. Of too many, the oldest stay, because that broker has
// deleted those before its newest complete one.
void snapshot_uploader::select_obsolete(const listing& existing, listing& obsolete) {
  const auto& exact = checkpoints_.newest_exact();
  std::set<std::string> keys;
  std::size_t found = 0;
  // A restore measures the lag of the exact checkpoint from the one after it.
  const bool is_degraded = checkpoints_.newest_complete() && checkpoints_.newest_complete()->is_degraded;
  bool follows_exact = false;
  for (auto i = existing.snapshots.size(); i > snapshots_kept; --i) {
    const auto& listed = existing.snapshots[i - 1];
    const auto& key = listed.object.key;
    const bool may_be_newest_complete =
        listed.has_both_objects() && !own_keys_.contains(key) && (!exact || key > exact->key);
    if (listed.has_both_objects()) {
      const bool may_be_exact = may_be_newest_complete || (exact && key == exact->key);
      if (std::exchange(follows_exact, may_be_exact) && is_degraded && !may_be_newest_complete) continue;
    }
    if (is_kept(key)) continue;
    if (checkpoints_.must_keep(key) || (may_be_newest_complete && ++found <= found_checkpoints_kept)) continue;
    obsolete.snapshots.push_back(listed);
    keys.insert(key);
  }
  checkpoints_.forget_if([&keys](const std::string& key) { return keys.contains(key); });
}

result<void> snapshot_uploader::delete_due(tier::object_store& store, const std::string& root,
                                           const listing& obsolete) {
  std::vector<std::string> due;
  std::vector<std::string> due_marks;
  waiting_bytes_ = 0;
  for (const auto& listed : obsolete.snapshots) {
    const auto key = listed.name.key(root);
    const auto mark = obsolete_mark_key(key);
    auto schedule = schedule_;
    schedule.is_suspended = is_kept(key);
    if (schedule.is_due(tier::deletion_wait::undo, listed.marked_at.value_or(timestamp_ms{-1}))) {
      if (!listed.checkpoint.key.empty()) due.push_back(listed.checkpoint.key);
      if (!listed.object.key.empty()) due.push_back(key);
      if (listed.marked_at) due_marks.push_back(mark);
      continue;
    }
    waiting_bytes_ += static_cast<std::int64_t>(listed.object.size_bytes + listed.checkpoint.size_bytes);
    if (listed.marked_at) continue;
    if (auto marked = tier::put_bytes(store, mark, as_bytes(mark)); !marked) return marked;
  }
  deleted_.insert(deleted_.end(), due.begin(), due.end());
  if (auto removed = due.empty() ? result<void>() : store.remove(due); !removed) return removed;
  for (const auto& key : due) own_keys_.erase(key);
  return due_marks.empty() ? result<void>() : store.remove(due_marks);
}

result<std::vector<stored_checkpoint>> list_checkpoints(tier::object_store& store, const std::string& root) {
  const auto existing = list_snapshots(store, root);
  if (!existing) return existing.error();
  std::vector<stored_checkpoint> found;
  for (const auto& listed : *existing) {
    // Otherwise, one lost object could move a restore of all partitions back by the whole undo period.
    if (listed.has_both_objects() && !listed.marked_at)
      found.push_back({listed.object, listed.checkpoint, listed.name.taken_at, listed.name.sequence});
  }
  return found;
}

result<std::vector<tier::object_info>> list_snapshot_objects(tier::object_store& store, const std::string& root) {
  auto existing = list_snapshots(store, root);
  if (!existing) return existing.error();
  std::vector<tier::object_info> found;
  for (auto listed = existing->rbegin(); listed != existing->rend(); ++listed) {
    if (!listed->object.key.empty()) found.push_back(std::move(listed->object));
  }
  return found;
}

result<snapshot> load_snapshot(tier::object_store& store, const std::string& root, const tier::object_info& object) {
  const auto name = parse_snapshot_name(root, object.key);
  if (!name) return fail(errc::invalid_argument, object.key + " is not a metadata snapshot of root " + root);
  return load_listed_snapshot(store, root, {*name, object});
}

result<snapshot> load_snapshot(tier::object_store& store, const std::string& root) {
  const auto existing = list_snapshots(store, root);
  if (!existing) return existing.error();
  std::vector<std::string> skipped;
  for (const auto& listed : *existing) {
    if (listed.object.key.empty()) continue;
    auto loaded = load_listed_snapshot(store, root, listed);
    if (loaded) loaded->skipped = skipped;
    if (loaded || !tier::is_lost(loaded.error())) return loaded;
    skipped.push_back(loaded.error().detail);
  }
  if (skipped.empty()) return fail(errc::not_found, "No metadata snapshot in root " + root);
  return fail(errc::corrupt, fmt::format("No valid metadata snapshot in root {}. {}", root, skipped.front()));
}

result<std::vector<std::string>> list_roots(tier::object_store& store) {
  const auto names = store.directories("");
  if (!names) return names.error();
  std::vector<std::string> roots;
  for (const auto& name : *names) {
    for (const auto& prefix : {tier::metadata_prefix(name), tier::topics_prefix(name)}) {
      const auto page = store.list(prefix, "");
      if (!page) return page.error();
      if (page->objects.empty()) continue;
      roots.push_back(name);
      break;
    }
  }
  return roots;
}

}  // namespace jackdaw::restore
