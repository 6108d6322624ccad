#include "queue_sweep.hpp"

#include <fmt/format.h>

#include <utility>

#include "jackdaw/base/quorum_recovery.hpp"
#include "jackdaw/base/text.hpp"
#include "jackdaw/tier/discovery.hpp"
#include "jackdaw/tier/location.hpp"
#include "jackdaw/tier/tail_plan.hpp"

namespace jackdaw::broker {
namespace {

bool is_pending_generation(const metadata::image& image, const tier::queued_deletion& entry) {
  return entry.recoveries == recovery_generation(image.position().term) &&
         image.remote_deletions().find(metadata::remote_deletion{entry.topic, entry.generation}) != nullptr;
}

std::optional<uuid> source_topic_of(const tier::tail_plan& plan) {
  if (!plan.archive.segments.empty()) return plan.archive.where.topic;
  if (plan.sources.empty()) return std::nullopt;
  const auto path = split(plan.sources.front().key, '/');  // ROOT/topics/TOPIC-ID/... or ROOT/backups/TOPIC-ID/...
  return path.size() > 2 ? parse_uuid(path[2]) : std::nullopt;
}

task<result<void>> store_queue_entry(shard_context& shard, std::string root, tier::queued_deletion entry) {
  const store_job put = [&](tier::object_store& store) { return tier::enqueue_deletion(store, root, entry); };
  co_return co_await run_upkeep_job(shard, put);
}

}  // namespace

task<result<void>> enqueue_generations(shard_context& shard, tiering_activity* counters, generation_waits* waits) {
  const auto image = shard.image;
  std::erase_if(waits->ended, [&](const auto& one) { return image->remote_deletions().find(one) == nullptr; });
  for (const auto& [deletion, topic_name] : image->remote_deletions()) {
    if (waits->queued.contains(deletion) || waits->ended.contains(deletion)) continue;
    tier::queued_deletion entry{.topic = deletion.topic,
                                .generation = deletion.generation,
                                .recoveries = recovery_generation(image->position().term)};
    for (const auto& root : image->remote_roots()) {
      const auto size = co_await measure_objects(shard, tier::generation_prefix(root, entry.topic, entry.generation));
      if (!size) co_return size.error();
      entry.size_bytes += *size;
    }
    // A predecessor may have deleted the objects already.
    if (entry.size_bytes == 0) {
      waits->ended.insert(deletion);
      continue;
    }
    const auto stored = co_await store_queue_entry(shard, image->remote_roots().back(), entry);
    if (!stored) co_return stored;
    waits->queued.insert(deletion);
    counters->waiting_record_bytes += entry.size_bytes;
  }
  co_return result<void>();
}

queue_sweep::queue_sweep(shard_context& shard, tiering_activity& counters, generation_waits& waits)
    : shard_(shard), counters_(counters), waits_(waits), root_(shard.image->remote_roots().back()) {}

task<result<void>> queue_sweep::run() {
  const auto prefix = tier::obsolete_prefix(root_);
  std::string after;
  tier::object_page page{.objects = {}, .has_more = true};
  const store_job list = [&](tier::object_store& store) -> result<void> {
    auto next = store.list(prefix, after);
    if (!next) return next.error();
    page = std::move(*next);
    return {};
  };
  waits_.queued.clear();
  while (page.has_more) {
    const auto listed = co_await run_upkeep_job(shard_, list, backup_listing_headroom);
    if (!listed) co_return listed;
    if (page.has_more) after = page.objects.back().key;
    const auto groups = select(page);
    for (const auto& due : groups) {
      const bool is_unused = co_await may_delete(due.back().topic);
      auto deleted = outcome_;
      if (is_unused) deleted = co_await delete_due(due);
      if (deleted) continue;
      for (const auto& entry : due) waiting_bytes += entry.size_bytes;
      if (outcome_) outcome_ = deleted;
      if (deleted.error().code == errc::unreachable || deleted.error().code == errc::timed_out) co_return deleted;
    }
  }
  co_return result<void>();
}

task<bool> queue_sweep::may_delete(uuid topic) {
  auto allowed = co_await find_restore_sources();
  if (allowed && restore_sources_.contains(topic)) {
    allowed = fail(errc::closed, "a topic restore needs the objects");
    if (outcome_) {
      shard_.log(log_level::info, fmt::format("Remote deletion postponed (topic_id={}): a topic restore needs the "
                                              "objects until the new topic has uploaded its records or is deleted",
                                              to_string(topic)));
    }
  }
  if (outcome_) outcome_ = allowed;
  co_return allowed.has_value();
}

// Only the tail plans record the source. It is the same for all partitions of a topic.
task<result<void>> queue_sweep::find_restore_sources() {
  const auto image = shard_.image;
  for (const auto& [partition, tail] : image->restored_tails()) {
    const auto* topic = image->find_topic(partition.first);
    if (topic == nullptr || topic->restored_epoch() <= leader_epoch{0} || inspected_restores_.contains(topic->id()))
      continue;
    std::optional<uuid> source;
    const store_job load = [&source, key = tail.key](tier::object_store& store) -> result<void> {
      const auto plan = tier::load_tail_plan(store, key);
      if (!plan && !tier::is_lost(plan.error())) return plan.error();
      if (plan) source = source_topic_of(*plan);
      return {};
    };
    const auto loaded = co_await run_read_job(shard_, load, backup_listing_headroom);
    if (!loaded) co_return loaded;
    if (!source) continue;
    restore_sources_.insert(*source);
    inspected_restores_.insert(topic->id());
  }
  co_return result<void>();
}

bool queue_sweep::is_due(const tier::queued_deletion& entry, timestamp_ms marked_at) const {
  const auto undo_ms = shard_.dynamic.remote.undo_ms;
  return undo_ms == 0 || tier::has_waited(marked_at, store_time(shard_), undo_ms) ||
         purges.covers(entry.topic, marked_at);
}

// Groups the due entries, so that a partition costs one deletion however often it has expired records.
std::vector<queue_sweep::entries> queue_sweep::select(const tier::object_page& page) {
  const auto marks_prefix = tier::backup_marks_prefix(root_);
  std::vector<entries> groups;
  for (const auto& object : page.objects) {
    if (object.key.starts_with(marks_prefix) && parse_uuid(object.key.substr(object.key.rfind('/') + 1)))
      backup_marks.emplace(object.key, object.modified);
    purges.add(root_, object);
    auto entry = tier::parse_queue_key(root_, object.key);
    if (!entry) continue;
    if (entry->is_generation() && is_pending_generation(*shard_.image, *entry))
      waits_.queued.insert({entry->topic, entry->generation});
    if (!is_due(*entry, object.modified)) {
      waiting_bytes += entry->size_bytes;
      continue;
    }
    if (groups.empty() || !groups.back().back().differs_only_in_range(*entry)) groups.emplace_back();
    groups.back().push_back(std::move(*entry));
  }
  return groups;
}

task<result<void>> queue_sweep::delete_due(entries due) {
  if (const auto allowed = check_deletions_allowed(shard_); !allowed) co_return allowed;
  const auto& last = due.back();
  auto deletion = last.is_generation() ? delete_generation(last)
                  : last.chain.empty() ? delete_expired(last)
                                       : delete_backup_ranges(due);
  const auto deleted = co_await std::move(deletion);
  if (!deleted) co_return deleted;
  std::vector<std::string> keys;
  keys.reserve(due.size());
  for (const auto& entry : due) keys.push_back(tier::queue_key(root_, entry));
  const std::string reason = "queued deletion is complete";
  co_return co_await remove_objects(shard_, std::move(keys), reason);
}

// If this broker's image is only stale, the deletion gets a new entry.
task<result<void>> queue_sweep::delete_generation(tier::queued_deletion entry) {
  if (!is_pending_generation(*shard_.image, entry)) co_return result<void>();
  const metadata::remote_deletion deletion{entry.topic, entry.generation};
  const auto deleted = co_await delete_generation_objects(shard_, &counters_, deletion);
  if (!deleted) co_return deleted;
  waits_.queued.erase(deletion);
  waits_.ended.insert(deletion);
  co_return deleted;
}

task<result<void>> queue_sweep::delete_expired(tier::queued_deletion entry) {
  const auto image = shard_.image;
  const auto where = tier::location_of(*image, entry.topic, entry.partition);
  const auto* partition = image->find_partition(entry.topic, entry.partition);
  // The objects of an ended generation are deleted with it.
  if (!where || partition == nullptr || where->generation != entry.generation) co_return result<void>();
  const offset start = metadata::log_or_empty(image->find_remote_log(entry.topic, entry.partition)).start;
  if (const auto recoveries = recovery_generation(partition->leader_epoch); entry.recoveries < recoveries) {
    // The records may be in the log again, or have expired a second time only recently.
    entry.recoveries = recoveries;
    entry.end = std::min(entry.end, start);
    co_return co_await store_queue_entry(shard_, root_, entry);
  }
  if (start < entry.end) co_return fail(errc::closed, "this broker's metadata lacks the log start offset");
  const auto roots = writable_roots(shard_);
  for (const auto root : roots) {
    const auto job = tier::cleanup_job::of_expired(*where, root, entry.end);
    const auto deleted = co_await run_cleanup(shard_, &counters_, entry.topic, job);
    if (!deleted) co_return deleted;
  }
  co_return result<void>();
}

task<result<void>> queue_sweep::delete_backup_ranges(entries due) {
  tier::backup_removal removal;
  const store_job plan = [&removal, &due, root = root_](tier::object_store& store) -> result<void> {
    auto planned = tier::plan_range_removal(store, root, due);
    if (!planned) return planned.error();
    removal = std::move(*planned);
    return {};
  };
  auto outcome = co_await run_upkeep_job(shard_, plan, backup_listing_headroom);
  const std::string reason = "backup is expired or replaced";
  if (outcome) outcome = co_await remove_objects(shard_, std::move(removal.objects), reason);
  if (outcome) outcome = co_await remove_objects(shard_, std::move(removal.expired_marks), reason);
  co_return outcome;
}

}  // namespace jackdaw::broker
