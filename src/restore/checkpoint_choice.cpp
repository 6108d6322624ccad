// Selects the newest checkpoint whose records are all in the bucket, and cuts the restore points there.
#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <iterator>
#include <memory>

#include "jackdaw/controller/topic_names.hpp"
#include "jackdaw/metadata/format_version.hpp"
#include "jackdaw/metadata/partition_visits.hpp"
#include "jackdaw/metadata/remote_updates.hpp"
#include "jackdaw/restore/survey.hpp"
#include "jackdaw/tier/discovery.hpp"
#include "jackdaw/tier/location.hpp"
#include "pinned_checkpoints.hpp"
#include "tails.hpp"

namespace jackdaw::restore {
namespace {

// The worst checkpoint that a search accepts. A partial one lacks samples. The backups of a degraded one can also lack
// records that expired after it. The records of a damaged one were uploaded, but some are now missing or corrupt.
enum class checkpoint_quality : std::uint8_t { exact, partial, degraded, damaged };

// Kafka Streams deletes the repartition records that it has processed, and needs them again after a restore. So an
// exact checkpoint is better than a degraded one, unless it is much older.
constexpr std::array searches_of_stable_bucket{checkpoint_quality::exact, checkpoint_quality::degraded,
                                               checkpoint_quality::damaged};
// Records that the cluster deleted during the survey would look as if they had expired or were lost.
constexpr std::array searches_of_changing_bucket{checkpoint_quality::exact, checkpoint_quality::partial};

bool has_transactional_ids(const snapshot& state) {
  return std::ranges::any_of(state.records,
                             [](const auto& r) { return std::holds_alternative<metadata::transaction_stored>(r); });
}

std::string partition_name_in(const metadata::image& image, const partition_key& key) {
  return fmt::format("{}-{}", image.find_topic(key.first)->name(), key.second.value());
}

std::span<const tier::backup_chain> chains_in(const survey& bucket, const partition_key& key) {
  const auto found = bucket.backups.find(key);
  if (found == bucket.backups.end()) return {};
  return found->second;
}

class checkpoint_cut {
 public:
  checkpoint_cut(tier::object_store& store, const metadata::image& image, survey& bucket, checkpoint_quality quality,
                 std::shared_ptr<const checkpoint_cut> exact)
      : store_(store), image_(image), bucket_(bucket), quality_(quality), exact_(std::move(exact)) {}

  // Fails with a tier::is_lost() error if the checkpoint is incomplete. Only finish() changes the survey.
  result<void> prepare(const stored_checkpoint& stored, const job_runner& runner) {
    auto samples = tier::load_checkpoint(store_, stored.checkpoint);
    if (!samples) return samples.error();
    samples_ = std::move(*samples);
    // Most incomplete checkpoints are rejected here, without further requests.
    for (const auto& sample : samples_.logs) {
      if (image_.find_partition(sample.topic, sample.partition) == nullptr) continue;
      if (sample.degrades_checkpoint() && quality_ == checkpoint_quality::exact)
        return fail(errc::not_found, name_of(sample) + " was unavailable at the checkpoint");
      if (sample.is_required() && uploaded_end({sample.topic, sample.partition}) < sample.end)
        return not_uploaded(sample);
    }
    auto state = load_snapshot(store_, image_.remote_roots().back(), stored.snapshot);
    if (!state) return state.error();
    state_ = std::move(*state);
    collect_partitions();
    return run_all(runner, partitions_.size(), [this](std::size_t i) { return cut(partitions_[i]); });
  }

  // An unchanged checkpoint is not stored again, so this one was current until the next one. `all` is newest first.
  timestamp_ms preferred_until(std::span<const stored_checkpoint> all) const {
    const auto own =
        std::ranges::find_if(all, [this](const auto& stored) { return stored.snapshot.key == state_.key; });
    // If its successor was deleted, the next one in the bucket is always recent and would never replace it.
    const bool has_successor = own != all.begin() && std::prev(own)->sequence == own->sequence + 1;
    return add_ms(has_successor ? std::prev(own)->taken_at : state_.taken_at, samples_.objective_ms);
  }

  void finish();

 private:
  struct partition_cut {
    partition_key key;
    restore_point point;
    std::optional<tier::log_sample> sample;  // nothing: its end at the checkpoint is unknown
    bool is_at_checkpoint = false;
  };

  std::string name_of(const tier::log_sample& sample) const {
    return partition_name_in(image_, {sample.topic, sample.partition});
  }

  error not_uploaded(const tier::log_sample& sample) const {
    return fail(errc::not_found,
                fmt::format("{} is not uploaded up to offset {}", name_of(sample), sample.end.value()));
  }

  // After an unclean election, an older backup chain can reach further than the latest.
  offset uploaded_end(const partition_key& key) const {
    const auto point = bucket_.partitions.find(key);
    if (point == bucket_.partitions.end()) return offset{0};
    auto end = point->second.end();
    for (const auto& chain : chains_in(bucket_, key)) end = std::max(end, chain.segments.back().range.end);
    if (quality_ == checkpoint_quality::damaged) {
      for (const auto& span : point->second.missing) end = std::max(end, span.end);
    }
    return end;
  }

  std::optional<tier::log_sample> sample_of(const partition_key& key) const {
    if (const auto* sample = samples_.find(key.first, key.second))
      return sample->is_missing ? std::nullopt : std::optional(*sample);
    // A checkpoint with samples omits only partitions without records. The snapshot cannot tell, because it is newer.
    const auto* before = state_.image->find_partition(key.first, key.second);
    if (samples_.logs.empty() && before != nullptr && !before->is_unallocated) return std::nullopt;
    tier::log_sample empty{};
    empty.start = empty.last_stable = empty.end = offset{0};
    return empty;
  }

  void collect_partitions() {
    metadata::visit_partitions(image_,
                               [this](const metadata::topic& topic, partition_id p, const metadata::partition_state&) {
                                 if (controller::is_internal_topic(topic.name())) return;
                                 const partition_key key(topic.id(), p);
                                 const auto point = bucket_.partitions.find(key);
                                 auto sample = sample_of(key);
                                 if (point != bucket_.partitions.end()) {
                                   partitions_.push_back({key, point->second, sample});
                                 } else if (sample && sample->is_backup) {
                                   partitions_.push_back({key, {}, sample});
                                 } else if (!sample || sample->start < sample->end) {
                                   unrestored_.push_back({key, {}, sample});
                                 }
                               });
  }

  std::optional<restore_point> backup_at(const partition_cut& p) const {
    const auto chains = chains_in(bucket_, p.key);
    auto sample = *p.sample;
    auto point = cut_backup(chains, sample, p.point);
    // Offsets that are missing at the start were lost instead.
    const bool has_expired = p.point.missing.empty() || p.point.missing.front().end > p.point.start();
    if (!point && quality_ >= checkpoint_quality::degraded && has_expired && !chains.empty()) {
      sample.start = std::max(sample.start, std::min(p.point.start(), sample.end));
      point = cut_backup(chains, sample, p.point);
    }
    if (point) point->backup_root = image_.remote_roots().back();
    return point;
  }

  // For a partition that has no usable sample.
  tier::log_sample missing_sample_of(const partition_key& key) const {
    const auto* stored = samples_.find(key.first, key.second);
    auto missing = stored != nullptr ? *stored : tier::log_sample::missing(key.first, key.second);
    // No topic was tiered or backed up, so any record can be a later one.
    if (stored == nullptr) missing.is_local = true;
    // A leader can fail to sample a partition that it has sampled before. Those records precede the checkpoint.
    const auto* earlier = exact_ != nullptr ? exact_->samples_.find(key.first, key.second) : nullptr;
    if (earlier != nullptr && earlier->epoch == missing.epoch) {
      missing.last_stable = std::max(missing.last_stable, earlier->last_stable);
      missing.end = std::max(missing.end, earlier->end);
    }
    return missing;
  }

  // The partition cannot be restored to the checkpoint, but must not contribute parts of later transactions.
  result<void> cut_before(partition_cut& p, const tier::log_sample& limit) const {
    if (p.point.is_inherited_tail) return {};
    const auto where = p.point.tail ? std::nullopt : tier::location_of(image_, p.key.first, p.key.second);
    if (!where) {
      p.point = backup_before(chains_in(bucket_, p.key), limit, std::move(p.point));
      return {};
    }
    auto point = remote_log_at(store_, *where, state_, limit, p.point);
    if (!point) return point.error();
    p.point = std::move(*point);
    const bool ends_at_loss = std::ranges::any_of(p.point.missing, [&p](const offset_span& span) {
      return p.point.tail && span.base <= p.point.end() && p.point.end() < span.end;
    });
    if (ends_at_loss && limit.degrades_checkpoint() && exact_ != nullptr)
      return fail(errc::not_found, name_of(limit) + " has a missing or corrupt segment");
    return {};
  }

  result<void> cut(partition_cut& p) const {
    if (!p.sample) return cut_before(p, missing_sample_of(p.key));
    const auto& sample = *p.sample;
    if (p.point.is_inherited_tail) {
      // The partition is unchanged since the earlier restore, whose plan also has the outcomes of its transactions.
      p.is_at_checkpoint = sample.end <= p.point.end();
      return {};
    }
    const auto* tail = state_.image->restored_tails().find(p.key);
    if (tail != nullptr && sample.end < tail->end)
      return fail(errc::not_found, "a restored partition was still loading");
    const auto where = p.point.tail ? std::nullopt : tier::location_of(image_, p.key.first, p.key.second);
    auto point =
        where ? cut_remote_log(store_, *where, sample, p.point) : result<std::optional<restore_point>>(backup_at(p));
    if (!point) return point.error();
    if (!*point && sample.is_required() && quality_ != checkpoint_quality::damaged) return not_uploaded(sample);
    p.is_at_checkpoint = point->has_value() || (sample.start == sample.end && p.point.end() <= sample.end);
    if (*point) p.point = std::move(**point);
    return p.is_at_checkpoint ? result<void>() : cut_before(p, sample);
  }

  void report(const partition_cut& p, bool has_producers);

  tier::object_store& store_;
  const metadata::image& image_;
  survey& bucket_;
  checkpoint_quality quality_;
  std::shared_ptr<const checkpoint_cut> exact_;  // the older checkpoint that a degraded one would replace, or null
  tier::checkpoint samples_;
  snapshot state_;
  std::vector<partition_cut> partitions_;
  std::vector<partition_cut> unrestored_;  // had records, and have none in the bucket
};

// Reports what a partition in the bucket lacks of the records that existed at the checkpoint.
void checkpoint_cut::report(const partition_cut& p, bool has_producers) {
  std::optional<offset> first_lacking;
  if (!p.is_at_checkpoint) first_lacking = p.point.end();
  for (const auto& span : p.point.missing) {
    // The survey omits expired offsets, so a span at the start is a loss too, unless the sample starts after it.
    const auto start = p.sample ? std::min(p.sample->start, p.point.start()) : offset{0};
    if (span.end > start && span.base < first_lacking.value_or(p.point.end())) first_lacking = span.base;
  }
  if (first_lacking || (p.sample && p.sample->lacks_acknowledged))
    bucket_.incomplete_topics.insert(image_.find_topic(p.key.first)->name());
  if (!first_lacking) return;
  const bool is_truncated = !p.is_at_checkpoint && p.point.end() < p.point.uploaded_end;
  // A sample that is not transactional can still have transactions among its uploaded records.
  const bool has_transactions =
      p.sample ? p.sample->is_transactional || (has_producers && *first_lacking < p.sample->stored_to)
               : has_producers || missing_sample_of(p.key).degrades_checkpoint();
  if (is_truncated || has_transactions) bucket_.torn_partitions.insert(partition_name_in(image_, p.key));
}

void checkpoint_cut::finish() {
  std::vector<producer_id> committed;
  for (const auto& r : state_.records) {
    const auto* transaction = std::get_if<metadata::transaction_stored>(&r);
    if (transaction != nullptr && transaction->state == metadata::transaction_state::prepare_commit)
      committed.push_back(transaction->producer_id);
  }
  const bool has_producers = has_transactional_ids(state_);
  for (const auto& p : unrestored_) {
    bucket_.incomplete_topics.insert(image_.find_topic(p.key.first)->name());
    if (p.sample ? p.sample->is_local : missing_sample_of(p.key).is_local) {
      // Every restore omits it by configuration. An option that is always required would hide real losses.
      if (p.sample ? p.sample->is_transactional : has_producers) bucket_.omits_transactional_topics = true;
    } else if (!p.sample || p.sample->is_transactional) {
      bucket_.torn_partitions.insert(partition_name_in(image_, p.key));
    }
  }
  for (auto& p : partitions_) {
    report(p, has_producers);
    if (p.is_at_checkpoint && p.point.tail && !p.point.is_inherited_tail) p.point.tail->committed = committed;
    bucket_.partitions[p.key] = std::move(p.point);
  }
  bucket_.is_checkpoint_damaged = quality_ == checkpoint_quality::damaged;
  bucket_.checkpoint_objective_ms = samples_.objective_ms;
  bucket_.checkpoint = std::move(state_);
}

struct checkpoint_search {
  std::shared_ptr<checkpoint_cut> found;
  std::vector<std::string> skipped;
};

// `checkpoints` is newest first.
result<void> apply_best_checkpoint(tier::object_store& store, const metadata::image& image,
                                   std::span<const stored_checkpoint> checkpoints,
                                   std::span<const checkpoint_quality> searches, const job_runner& run,
                                   survey& bucket) {
  checkpoint_search best;
  for (const auto quality : searches) {
    // The last resort. Without a checkpoint, one lost object would split transactions in all partitions.
    if (quality == checkpoint_quality::damaged && best.found) break;
    checkpoint_search search;
    for (const auto& stored : checkpoints) {
      if (search.found || (best.found && stored.taken_at <= best.found->preferred_until(checkpoints))) break;
      auto cut = std::make_shared<checkpoint_cut>(store, image, bucket, quality, best.found);
      if (auto done = cut->prepare(stored, run); done) {
        search.found = std::move(cut);
      } else if (tier::is_lost(done.error())) {
        search.skipped.push_back(done.error().detail);
      } else {
        return done;
      }
    }
    if (search.found || !best.found) best = std::move(search);
  }
  bucket.skipped_checkpoints = std::move(best.skipped);
  if (best.found) best.found->finish();
  return {};
}

}  // namespace

result<void> apply_checkpoint(tier::object_store& store, const metadata::image& image, const job_runner& run,
                              survey& bucket) {
  if (metadata::is_below_level_4(image)) return {};
  const auto checkpoints = list_checkpoints(store, image.remote_roots().back());
  if (!checkpoints) return checkpoints.error();
  return apply_best_checkpoint(store, image, *checkpoints, searches_of_stable_bucket, run, bucket);
}

result<void> find_transactional_uploads(tier::object_store& store, const snapshot& source, const job_runner& run,
                                        survey& bucket) {
  if (metadata::is_below_level_4(*source.image)) return {};
  const bool has_producers = has_transactional_ids(source);
  std::vector<std::pair<partition_key, bool>> found;
  for (const auto& entry : bucket.partitions) found.emplace_back(entry.first, false);
  auto done = run_all(run, found.size(), [&](std::size_t i) -> result<void> {
    const auto key = found[i].first;
    const auto& point = bucket.partitions.at(key);
    const auto where = point.tail ? std::nullopt : tier::location_of(*source.image, key.first, key.second);
    // Every record follows this sample, so any transactional one causes a truncation.
    auto limit = tier::log_sample::missing(key.first, key.second);
    if (where && !has_producers) {
      // The first transaction can be newer than the snapshot. Older indexes are skipped, because those of 0.2.0 count
      // as transactional.
      const auto* known = source.image->find_remote_log(key.first, key.second);
      limit.is_missing = false;
      limit.epoch = point.highest_epoch;
      limit.last_stable = limit.end = std::max(point.start(), metadata::log_or_empty(known).end);
    }
    const auto cut = where ? remote_log_before(store, *where, limit, point, false)
                           : result<restore_point>(backup_before(chains_in(bucket, key), limit, point));
    if (!cut) return cut.error();
    found[i].second = cut->end() < point.end() || (has_producers && !point.missing.empty());
    return {};
  });
  for (const auto& [key, is_transactional] : found) {
    if (is_transactional) bucket.torn_partitions.insert(partition_name_in(*source.image, key));
  }
  return done;
}

result<surveyed_root> survey_at_checkpoint(tier::object_store& store, const std::string& root, const job_runner& run) {
  // Later checkpoints can need topics that the snapshot lacks, and uploads that the survey misses.
  pinned_checkpoints checkpoints(store, root);
  if (const auto done = checkpoints.pin(); !done) return done.error();
  auto surveyed = survey_latest(store, root, run);
  if (!surveyed || metadata::is_below_level_4(*surveyed->source.image)) return surveyed;
  auto& [source, bucket] = *surveyed;
  const auto is_changing = checkpoints.have_changed();
  if (!is_changing) return is_changing.error();
  std::span<const checkpoint_quality> searches = searches_of_stable_bucket;
  if (*is_changing) searches = searches_of_changing_bucket;
  auto done = apply_best_checkpoint(checkpoints, *source.image, checkpoints.pinned(), searches, run, bucket);
  if (done && !bucket.checkpoint) done = find_transactional_uploads(store, source, run, bucket);
  if (!done) return done.error();
  bucket.are_checkpoints_outdated = *is_changing && !bucket.checkpoint;
  return surveyed;
}

}  // namespace jackdaw::restore
