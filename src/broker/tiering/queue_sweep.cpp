#include "queue_sweep.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <utility>

#include "backup_leaders.hpp"
#include "jackdaw/base/quorum_recovery.hpp"
#include "jackdaw/base/text.hpp"
#include "jackdaw/tier/discovery.hpp"
#include "jackdaw/tier/final_upload.hpp"
#include "jackdaw/tier/location.hpp"
#include "jackdaw/tier/tail_plan.hpp"
#include "partitions/topic_settings.hpp"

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

// One page at a time, so that a large listing holds no worker.
task<result<void>> for_each_page(shard_context& shard, std::string prefix,
                                 std::function<task<result<void>>(const tier::object_page*)> visit) {
  std::string after;
  tier::object_page page{.objects = {}, .has_more = true};
  const store_job list = [&](tier::object_store& store) -> result<void> {
    auto next = store.list(prefix, after);
    if (!next) return next.error();
    page = std::move(*next);
    return {};
  };
  result<void> outcome;
  while (outcome && page.has_more) {
    outcome = co_await run_upkeep_job(shard, list, backup_listing_headroom);
    if (outcome && page.has_more) after = page.objects.back().key;
    if (outcome) outcome = co_await visit(&page);
  }
  co_return outcome;
}

}  // namespace

// A restored tail refers to inherited backups. Without one, the cluster's own backups have replaced them.
bool may_delete_backups(const shard_context& shard, const std::string& root) {
  const auto& roots = shard.image->remote_roots();
  const auto writable = std::span(roots).subspan(first_writable_root(shard));
  return root == roots.back() ||
         (std::ranges::find(writable, root) != writable.end() && shard.image->restored_tails().empty());
}

bool is_obsolete_backup(const shard_context& shard, const std::string& root, const uuid& topic) {
  const auto& image = *shard.image;
  if (root != image.remote_roots().back()) return may_delete_backups(shard, root);
  const auto* found = image.find_topic(topic);
  return found == nullptr || !is_backed_up(image, shard.config(), *found);
}

task<result<tier::purge_requests>> list_purge_requests(shard_context& shard) {
  result<tier::purge_requests> found = tier::purge_requests();
  const store_job list = [&found, root = shard.image->remote_roots().back()](tier::object_store& store) {
    found = tier::purge_requests::list(store, root);
    return result<void>();
  };
  const auto outcome = co_await run_read_job(shard, list, backup_listing_headroom);
  if (!outcome) co_return outcome.error();
  co_return found;
}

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
    const auto stored = co_await queue_deletion(shard, image->remote_roots().back(), entry);
    if (!stored) co_return stored;
    waits->queued.insert(deletion);
    counters->waiting_record_bytes += entry.size_bytes;
  }
  co_return result<void>();
}

queue_sweep::queue_sweep(shard_context& shard, tiering_activity& counters, generation_waits& waits)
    : shard_(shard), counters_(counters), waits_(waits), root_(shard.image->remote_roots().back()) {}

task<result<void>> queue_sweep::run() {
  auto purges = co_await list_purge_requests(shard_);
  if (!purges) co_return purges.error();
  purges_ = std::move(*purges);
  waits_.queued.clear();
  const auto visit = [this](const tier::object_page* page) { return process(page); };
  const auto listed = co_await for_each_page(shard_, tier::obsolete_prefix(root_), visit);
  const std::string reason = "purge is complete";
  if (listed && outcome_) outcome_ = co_await remove_objects(shard_, purges_.keys(), reason);
  co_return listed;
}

// Groups the due entries, so that a partition costs one deletion however often it has expired records.
task<result<void>> queue_sweep::process(const tier::object_page* page) {
  const auto schedule = deletion_schedule_of(shard_);
  if (outcome_) outcome_ = check_deletions_allowed(shard_);  // so that a suspension postpones the purge requests too
  std::vector<entries> groups;
  for (const auto& object : page->objects) {
    auto entry = tier::parse_queue_key(root_, object.key);
    if (!entry) continue;
    if (entry->is_whole_backup()) queued_backups.insert(object.key);
    if (entry->is_generation() && is_pending_generation(*shard_.image, *entry))
      waits_.queued.insert({entry->topic, entry->generation});
    if (!schedule.is_due(entry->wait, object.modified, purges_.latest(entry->topic))) {
      const auto kept = co_await keep_waiting(*entry);
      if (outcome_) outcome_ = kept;
      continue;
    }
    if (groups.empty() || !groups.back().back().differs_only_in_range(*entry)) groups.emplace_back();
    groups.back().push_back(std::move(*entry));
  }
  for (const auto& due : groups) {
    const bool is_unused = co_await may_delete(due.back().topic);
    auto deleted = outcome_;
    if (is_unused) deleted = co_await delete_due(due);
    if (deleted) continue;
    if (outcome_) outcome_ = deleted;
    if (deleted.error().code == errc::unreachable || deleted.error().code == errc::timed_out) co_return deleted;
    for (const auto& entry : due) co_await keep_waiting(entry);
  }
  co_return result<void>();
}

// A backup that is in use again loses its entry, so that a later deletion waits for a full grace period.
task<result<void>> queue_sweep::keep_waiting(tier::queued_deletion entry) {
  waiting_bytes += entry.size_bytes;
  if (!entry.is_whole_backup()) co_return result<void>();
  const std::string reason = "backup is in use again";
  if (!is_obsolete_backup(shard_, entry.backup_root, entry.topic))
    co_return co_await remove_entries(entries(1, entry), reason);
  if (!deletion_schedule_of(shard_).has_undo_period()) co_return result<void>();  // saves a listing at each sweep
  const auto size = co_await measure_objects(shard_, tier::backup_prefix(entry.backup_root, entry.topic));
  if (!size) co_return size.error();
  waiting_bytes += *size;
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
    if (topic == nullptr || !is_restored_topic(*topic) || inspected_restores_.contains(topic->id())) continue;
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

task<result<void>> queue_sweep::delete_due(entries due) {
  const auto& last = due.back();
  auto deletion = last.is_whole_backup() ? delete_backup(last)
                  : last.is_generation() ? delete_generation(last)
                  : last.chain.empty()   ? delete_expired(last)
                                         : delete_backup_ranges(due);
  const auto deleted = co_await std::move(deletion);
  if (!deleted) co_return deleted;
  const std::string reason = "queued deletion is complete";
  co_return co_await remove_entries(due, reason);
}

task<result<void>> queue_sweep::remove_entries(entries done, std::string reason) {
  std::vector<std::string> keys;
  keys.reserve(done.size());
  for (const auto& entry : done) keys.push_back(tier::queue_key(root_, entry));
  return remove_objects(shard_, std::move(keys), std::move(reason));
}

task<result<void>> queue_sweep::delete_backup(tier::queued_deletion entry) {
  const auto remove_page = [this, &entry](const tier::object_page* page) {
    std::vector<std::string> keys;
    const bool is_obsolete = is_obsolete_backup(shard_, entry.backup_root, entry.topic);
    for (const auto& object : page->objects) {
      if (is_obsolete && (tier::parse_backup_key(object.key) || tier::is_final_log_key(object.key)))
        keys.push_back(object.key);
    }
    return remove_objects(shard_, std::move(keys), "backup is obsolete");
  };
  co_return co_await for_each_page(shard_, tier::backup_prefix(entry.backup_root, entry.topic), remove_page);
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
    co_return co_await queue_deletion(shard_, root_, entry);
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
  tier::range_removal removal;
  const store_job plan = [&removal, &due, root = root_](tier::object_store& store) -> result<void> {
    auto planned = tier::plan_range_removal(store, root, due);
    if (!planned) return planned.error();
    removal = std::move(*planned);
    return {};
  };
  auto outcome = co_await run_upkeep_job(shard_, plan, backup_listing_headroom);
  const std::string reason = "backup is expired or replaced";
  if (outcome) outcome = co_await remove_objects(shard_, std::move(removal.objects), reason);
  if (outcome) outcome = co_await remove_objects(shard_, std::move(removal.marks), reason);
  co_return outcome;
}

}  // namespace jackdaw::broker
