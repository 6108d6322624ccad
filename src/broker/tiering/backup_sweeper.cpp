#include "backup_sweeper.hpp"

#include <fmt/format.h>

#include <utility>

#include "backup_leaders.hpp"
#include "jackdaw/metadata/remote_updates.hpp"
#include "jackdaw/tier/backup.hpp"
#include "partitions/partition_store.hpp"

namespace jackdaw::broker {
namespace {

constexpr duration purge_check_interval = std::chrono::minutes(1);

// One page of the topics that have backups. Each page skips the rest of its last topic.
struct backup_topic_cursor {
  std::string prefix;
  std::string after{};
  std::vector<uuid> topics{};
  bool has_more = true;

  result<void> advance(tier::object_store& store) {
    const auto page = store.list(prefix, after);
    if (!page) return page.error();
    topics.clear();
    has_more = page->has_more;
    for (const auto& object : page->objects) {
      const auto slash = object.key.find('/', prefix.size());
      after = slash == std::string::npos ? object.key : object.key.substr(0, slash) + '0';  // '0' follows '/'
      if (!tier::parse_backup_key(object.key)) continue;
      const auto topic = parse_uuid(std::string_view(object.key).substr(prefix.size(), slash - prefix.size()));
      if (topic && (topics.empty() || topics.back() != *topic)) topics.push_back(*topic);
    }
    return {};
  }
};

// Deletes the backup objects under `prefix`, one page at a time.
task<result<void>> delete_obsolete_backup(shard_context& shard, std::string prefix, std::function<bool()> is_obsolete) {
  const std::string reason = "backup is obsolete";
  std::string after;
  tier::object_page page{.objects = {}, .has_more = true};
  const store_job list = [&](tier::object_store& store) -> result<void> {
    auto next = store.list(prefix, after);
    if (!next) return next.error();
    page = std::move(*next);
    return {};
  };
  while (page.has_more) {
    const auto listed = co_await run_upkeep_job(shard, list, backup_listing_headroom);
    if (!listed) co_return listed;
    std::vector<std::string> keys;
    for (const auto& object : page.objects) {
      if (tier::parse_backup_key(object.key) && is_obsolete()) keys.push_back(object.key);
    }
    if (page.has_more) after = page.objects.back().key;
    if (keys.empty()) continue;
    const auto removed = co_await remove_objects(shard, std::move(keys), reason);
    if (!removed) co_return removed;
  }
  co_return result<void>();
}

}  // namespace

void backup_sweeper::apply(const metadata::delta& change) {
  const auto& image = *shard_.image;
  const bool is_responsible = !is_stopped_ && !image.remote_roots().empty() && metadata::has_remote_ownership(image) &&
                              metadata::maintenance_broker(image) == shard_.node_id();
  if (std::exchange(is_responsible_, is_responsible) == is_responsible && !change.remote_roots) return;
  tasks_.cancel();
  generations_ = {};
  listed_undo_ms_ = partitions_.tiering_counters().waiting_record_bytes = 0;
  if (is_responsible) tasks_.spawn(run());
}

void backup_sweeper::stop() {
  is_stopped_ = true;
  tasks_.cancel();
}

bool backup_sweeper::must_wait(const metadata::remote_deletion& deletion) const {
  return shard_.dynamic.remote.undo_ms > 0 && !generations_.ended.contains(deletion);
}

task<> backup_sweeper::run() {
  const auto subject = "root=" + shard_.image->remote_roots().back();
  const auto interval = duration_of_ms(shard_.config().remote.sweep_interval_ms);
  const auto period = std::min(purge_check_interval, duration_of_ms(shard_.config().remote.snapshot_interval_ms));
  auto& counters = partitions_.tiering_counters();
  store_retries retries;
  for (auto next_sweep = shard_.now.steady + interval;;) {
    co_await pause_until(shard_, std::min(next_sweep, shard_.now.steady + period));
    bool is_due = shard_.now.steady >= next_sweep || shard_.dynamic.remote.undo_ms != listed_undo_ms_;
    if (!is_due && listed_undo_ms_ == 0) continue;
    if (!is_due) is_due = co_await has_purge_request();
    result<void> outcome;
    if (is_due) {
      outcome = co_await sweep();
      next_sweep = shard_.now.steady + interval;
    }
    if (listed_undo_ms_ > 0) {
      const auto queued = co_await enqueue_generations(shard_, &counters, &generations_);
      if (outcome) outcome = queued;
    }
    if (is_due || !outcome) retries.record(shard_, "Backup sweep", subject, outcome);
    if (!outcome && outcome.error().code != errc::closed) counters.events.add<metrics::metric::remote_backup_errors>();
  }
}

// A failed listing is repeated at the next check.
task<bool> backup_sweeper::has_purge_request() {
  if (!check_deletions_allowed(shard_)) co_return false;
  const auto root = shard_.image->remote_roots().back();
  tier::purge_requests found;
  const store_job list = [&](tier::object_store& store) {
    return tier::for_each_object(store, tier::purge_prefix(root), [&](const tier::object_info& object) {
      found.add(root, object);
      return found.keys().empty();
    });
  };
  co_await run_read_job(shard_, list, backup_listing_headroom);
  co_return !found.keys().empty();
}

// A restored tail refers to inherited backups. Without one, the cluster's own backups have replaced them.
bool backup_sweeper::may_sweep(std::size_t root) const {
  const auto& image = *shard_.image;
  return root + 1 == image.remote_roots().size() ||
         (root >= first_writable_root(shard_) && image.restored_tails().empty());
}

bool backup_sweeper::is_obsolete(std::size_t root, const uuid& topic) const {
  const auto& image = *shard_.image;
  if (root + 1 != image.remote_roots().size()) return may_sweep(root);
  const auto* found = image.find_topic(topic);
  return found == nullptr || !is_backed_up(image, shard_.config(), *found);
}

task<result<void>> backup_sweeper::sweep() {
  auto& counters = partitions_.tiering_counters();
  const auto undo_ms = shard_.dynamic.remote.undo_ms;
  queue_sweep queue(shard_, counters, generations_);
  listed_undo_ms_ = 0;
  auto outcome = co_await queue.run();
  if (!outcome) co_return outcome;
  listed_undo_ms_ = undo_ms;
  for (std::size_t root = 0; outcome && root < shard_.image->remote_roots().size(); ++root) {
    if (may_sweep(root)) outcome = co_await sweep_root(root, &queue);
  }
  counters.waiting_record_bytes = queue.waiting_bytes;
  if (!outcome) co_return outcome;
  std::vector<std::string> keys;
  keys.reserve(queue.backup_marks.size());
  for (const auto& mark : queue.backup_marks) keys.push_back(mark.first);
  const std::string reason = "backup is deleted or in use again";
  outcome = co_await remove_objects(shard_, std::move(keys), reason);
  if (outcome) outcome = queue.deletion_outcome();
  const std::string purge_reason = "purge is complete";
  if (outcome) outcome = co_await remove_objects(shard_, queue.purges.keys(), purge_reason);
  co_return outcome;
}

task<result<void>> backup_sweeper::sweep_root(std::size_t root, queue_sweep* queue) {
  backup_topic_cursor cursor{tier::backups_prefix(shard_.image->remote_roots()[root])};
  const store_job list = [&cursor](tier::object_store& store) { return cursor.advance(store); };
  while (cursor.has_more) {
    auto outcome = co_await run_upkeep_job(shard_, list, backup_listing_headroom);
    for (const auto& topic : cursor.topics) {
      if (outcome && is_obsolete(root, topic)) outcome = co_await sweep_topic(root, topic, queue);
    }
    if (!outcome) co_return outcome;
  }
  co_return result<void>();
}

task<result<void>> backup_sweeper::sweep_topic(std::size_t root, uuid topic, queue_sweep* queue) {
  const auto roots = shard_.image->remote_roots();
  const auto prefix = tier::backup_prefix(roots[root], topic);
  const auto key = tier::backup_mark_key(roots.back(), roots[root], topic);
  const auto grace_ms = grace_period_ms(shard_);
  const auto mark = queue->backup_marks.find(key);
  if (mark == queue->backup_marks.end()) {
    const auto* known = shard_.image->find_topic(topic);
    shard_.log(log_level::warning,
               fmt::format("Backup is obsolete and will be deleted (topic={} prefix={} grace_ms={}): the topic was "
                           "deleted, is no longer backed up, or has a backup in a newer root. If this is unexpected, "
                           "check that jackdaw.log.remote.backup and log.cleanup.policy are the same on all brokers",
                           known != nullptr ? known->name() : to_string(topic), prefix, grace_ms));
    const store_job put = [&](tier::object_store& store) { return tier::put_bytes(store, key, as_bytes(prefix)); };
    co_return co_await run_upkeep_job(shard_, put);
  }
  bool is_due =
      tier::has_waited(mark->second, store_time(shard_), grace_ms) || queue->purges.covers(topic, mark->second);
  if (is_due) is_due = co_await queue->may_delete(topic);
  if (!is_due) {
    queue->backup_marks.erase(mark);  // the sweep deletes the remaining marks
    if (listed_undo_ms_ == 0) co_return result<void>();
    const auto size = co_await measure_objects(shard_, prefix);
    if (!size) co_return size.error();
    queue->waiting_bytes += *size;
    co_return result<void>();
  }
  const std::function<bool()> is_still_obsolete = [&] { return is_obsolete(root, topic); };
  co_return co_await delete_obsolete_backup(shard_, prefix, is_still_obsolete);
}

}  // namespace jackdaw::broker
