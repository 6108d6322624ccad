#include "backup_sweeper.hpp"

#include <fmt/format.h>

#include <utility>

#include "jackdaw/metadata/remote_updates.hpp"
#include "jackdaw/tier/backup.hpp"
#include "jackdaw/tier/final_upload.hpp"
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
      if (!tier::parse_backup_key(object.key) && !tier::is_final_log_key(object.key)) continue;
      const auto topic = parse_uuid(std::string_view(object.key).substr(prefix.size(), slash - prefix.size()));
      if (topic && (topics.empty() || topics.back() != *topic)) topics.push_back(*topic);
    }
    return {};
  }
};

}  // namespace

void backup_sweeper::apply(const metadata::delta& change) {
  const auto& image = *shard_.image;
  const bool is_responsible =
      !is_stopped_ && !image.remote_roots().empty() && metadata::maintenance_broker(image) == shard_.node_id();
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
  return deletion_schedule_of(shard_).has_undo_period() && !generations_.ended.contains(deletion);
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
  const auto found = co_await list_purge_requests(shard_);
  co_return (found && !found->keys().empty());
}

task<result<void>> backup_sweeper::sweep() {
  auto& counters = partitions_.tiering_counters();
  const auto undo_ms = shard_.dynamic.remote.undo_ms;
  queue_sweep queue(shard_, counters, generations_);
  listed_undo_ms_ = 0;
  auto outcome = co_await queue.run();
  if (!outcome) co_return outcome;
  listed_undo_ms_ = undo_ms;
  counters.waiting_record_bytes = undo_ms > 0 ? queue.waiting_bytes : 0;
  const auto roots = shard_.image->remote_roots();
  for (const auto& root : roots) {
    if (outcome && may_delete_backups(shard_, root))
      outcome = co_await queue_obsolete_backups(root, &queue.queued_backups);
  }
  co_return outcome ? queue.deletion_outcome() : outcome;
}

task<result<void>> backup_sweeper::queue_obsolete_backups(std::string root, const std::set<std::string>* queued) {
  const auto own_root = shard_.image->remote_roots().back();
  backup_topic_cursor cursor{tier::backups_prefix(root)};
  const store_job list = [&cursor](tier::object_store& store) { return cursor.advance(store); };
  while (cursor.has_more) {
    auto outcome = co_await run_upkeep_job(shard_, list, backup_listing_headroom);
    for (const auto& topic : cursor.topics) {
      const auto entry = tier::queued_deletion::of_backup(root, topic);
      if (!outcome || !is_obsolete_backup(shard_, root, topic) || queued->contains(tier::queue_key(own_root, entry)))
        continue;
      const auto* known = shard_.image->find_topic(topic);
      shard_.log(log_level::warning,
                 fmt::format("Backup is obsolete and will be deleted (topic={} prefix={} grace_ms={}): the topic was "
                             "deleted, is no longer backed up, or has a backup in a newer root. If this is unexpected, "
                             "check that jackdaw.log.remote.backup and log.cleanup.policy are the same on all brokers",
                             known != nullptr ? known->name() : to_string(topic), tier::backup_prefix(root, topic),
                             grace_period_ms(shard_)));
      outcome = co_await queue_deletion(shard_, own_root, entry);
    }
    if (!outcome) co_return outcome;
  }
  co_return result<void>();
}

}  // namespace jackdaw::broker
