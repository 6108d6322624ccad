#include "jackdaw/restore/topic_plan.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "expired_records.hpp"
#include "final_logs.hpp"
#include "group_plan.hpp"
#include "jackdaw/base/deletion_protection.hpp"
#include "jackdaw/base/streams_topics.hpp"
#include "jackdaw/base/text.hpp"
#include "jackdaw/metadata/image_builder.hpp"
#include "jackdaw/restore/deleted_topics.hpp"
#include "jackdaw/tier/discovery.hpp"
#include "jackdaw/tier/earlier_store.hpp"
#include "jackdaw/tier/location.hpp"
#include "jackdaw/tier/reconciliation.hpp"
#include "topic_store.hpp"

namespace jackdaw::restore {
namespace {

// The throttles refer to the source's replicas, and the others would skip records or prevent the topic's own copy.
bool is_restored_topic_config(std::string_view key) {
  return !key.ends_with(".replication.throttled.replicas") && key != "jackdaw.remote.allow.missing.state" &&
         key != "remote.log.copy.disable";
}

// The cluster restore then surveys and judges only that topic.
result<metadata::image_ptr> image_with_only(const metadata::image_ptr& image, const uuid& topic) {
  metadata::image_builder builder(image);
  for (const auto& [id, other] : image->topics()) {
    if (id == topic) continue;
    if (const auto applied = builder.apply(metadata::topic_deleted{id}); !applied) return applied.error();
  }
  return builder.finish(image->position()).after;
}

// Complete or not, it shows what the bucket had. Without that, a restore from an earlier one would hide a loss.
result<tier::checkpoint> load_newest_checkpoint(tier::object_store& store, const std::string& root) {
  const auto listed = list_checkpoints(store, root);
  if (!listed) return listed.error();
  for (const auto& stored : *listed) {
    auto loaded = tier::load_checkpoint(store, stored.checkpoint);
    if (loaded || !tier::is_lost(loaded.error())) return loaded;
  }
  return tier::checkpoint{};
}

std::vector<offset_span> lost_spans_of(const restore_point& point, const tier::log_sample* newest) {
  if (!point.missing.empty() || newest == nullptr || newest->is_missing) return point.missing;
  const offset_span stored{std::max(newest->start, newest->stored_from), newest->stored_to};
  if (stored.base >= stored.end) return {};
  if (point.uploaded_end < stored.end) return {{std::max(stored.base, point.uploaded_end), stored.end}};
  if (newest->is_backup && point.start() > stored.base) return {{stored.base, point.start()}};
  return {};
}

result<void> add_archived_segments(tier::object_store& store, std::span<const tier::remote_range> ranges,
                                   std::span<const offset_span> missing, tier::source_archive& archive) {
  for (const auto& range : ranges) {
    if (range.end <= archive.start) continue;
    if (range.level == 0) {
      const bool is_missing = std::ranges::any_of(missing, [&](const offset_span& span) {
        return span.base < range.end && span.end > std::max(range.base, archive.start);
      });
      archive.segments.push_back({range, is_missing || tier::is_accepted_gap(range)});
      continue;
    }
    const auto children = tier::load_manifest(store, archive.where, range);
    if (!children) return children.error();
    if (auto added = add_archived_segments(store, *children, missing, archive); !added) return added;
  }
  return {};
}

// A cluster restore leaves this to the leader if the remote log needs no tail.
result<std::vector<producer_id>> committed_at_end_of(tier::object_store& store, const tier::source_archive& archive) {
  const auto index = tier::load_index(store, archive.where, archive.segments.back().range);
  const auto state = index ? tier::load_replica_state(store, archive.where, *index) : index.error();
  if (!state) return state.error();
  std::vector<producer_id> committed;
  // The leader reports an invalid snapshot.
  if (const auto producers = log::describe_snapshot(state->producer_snapshot)) {
    for (const auto& outcome : tier::outcomes_at(index->range.end, *producers, index->aborted)) {
      if (outcome.is_committed) committed.push_back(outcome.id);
    }
  }
  return committed;
}

void report_missing_final_upload(topic_plan& plan, std::string_view name) {
  plan.lacks_final_upload = true;
  plan.losses.push_back(fmt::format(
      "The last records of {} are not in the bucket. Try again when its brokers have logged \"Final upload complete\". "
      "If the undo period did not cover the topic at its deletion, these records are lost",
      name));
}

class topic_planner {
 public:
  topic_planner(tier::object_store& store, const snapshot& source, const uuid& topic, const earlier_state* earlier,
                const final_logs* finals = nullptr)
      : store_(store), source_(source), topic_(*source.image->find_topic(topic)), earlier_(earlier), finals_(finals) {}

  result<topic_plan> run(const job_runner& runner) {
    if (const auto done = finals_ != nullptr ? survey_deleted_topic(runner) : survey_topic(runner); !done)
      return done.error();
    const auto taken_at = bucket_.checkpoint ? bucket_.checkpoint->taken_at : source_.taken_at;
    const auto definition =
        finals_ != nullptr ? last_definition() : tier::topic_definition::of(*source_.image, topic_, taken_at);
    out_.restore_point = definition.deleted_at;
    out_.source = topic_.id();
    out_.configs = definition.configs;
    out_.replication_factor = definition.replication_factor;
    if (earlier_ != nullptr) revert_configs();
    std::erase_if(out_.configs, [](const auto& config) { return !is_restored_topic_config(config.first); });
    protect_again();
    for (std::int32_t p = 0; p < topic_.partition_count(); ++p) {
      if (const auto added = add_partition(partition_id{p}); !added) return added.error();
    }
    if (finals_ == nullptr) report_checkpoint();
    add_offsets();
    return std::move(out_);
  }

 private:
  result<void> survey_topic(const job_runner& runner) {
    const auto& image = *source_.image;
    auto newest = load_newest_checkpoint(store_, image.remote_roots().back());
    if (!newest) return newest.error();
    newest_ = std::move(*newest);
    auto surveyed = survey_bucket(store_, image, runner);
    if (!surveyed) return surveyed.error();
    bucket_ = std::move(*surveyed);
    auto done = earlier_ != nullptr ? add_expired_segments(store_, image, *earlier_, bucket_) : result<void>();
    if (done) done = apply_checkpoint(store_, image, runner, bucket_);
    if (done && !bucket_.checkpoint) done = find_transactional_uploads(store_, source_, runner, bucket_);
    return done && earlier_ != nullptr ? add_expired_backups(store_, image, *earlier_, bucket_) : done;
  }

  const tier::topic_definition& last_definition() const { return finals_->begin()->second.log.topic; }

  // No checkpoint is needed, because the logs no longer change. A partition without a final log keeps all uploads.
  result<void> survey_deleted_topic(const job_runner& runner) {
    const auto& image = *source_.image;
    auto surveyed = survey_bucket(store_, image, runner);
    if (!surveyed) return surveyed.error();
    bucket_ = std::move(*surveyed);
    auto done = earlier_ != nullptr ? add_expired_segments(store_, image, *earlier_, bucket_) : result<void>();
    const auto expired = earlier_ != nullptr ? tier::expired_segments::include : tier::expired_segments::omit;
    for (const auto& [p, last] : *finals_)
      end_before_final_upload(bucket_.partitions[{topic_.id(), p}], bucket_.backups[{topic_.id(), p}], last, expired);
    if (done && earlier_ != nullptr) done = add_expired_backups(store_, image, *earlier_, bucket_);
    for (const auto& [p, last] : *finals_) append_final_upload(bucket_.partitions[{topic_.id(), p}], last);
    for (std::int32_t p = 0; p < topic_.partition_count(); ++p) {
      if (finals_->contains(partition_id{p}) || !last_definition().is_allocated(partition_id{p})) continue;
      report_missing_final_upload(out_, fmt::format("{}-{}", topic_.name(), p));
    }
    return done;
  }

  void revert_configs() {
    const auto& before = *earlier_->source.image;
    auto later = std::exchange(out_.configs, before.configs(metadata::config_resource::topic, topic_.name()));
    if (const bool is_tiered = source_.image->is_tiered(topic_.id()); is_tiered != before.is_tiered(topic_.id())) {
      // Tiering determines how the leaders load the records, and the other config must fit it.
      for (const std::string key : {"remote.storage.enable", is_tiered ? "cleanup.policy" : "jackdaw.remote.backup"}) {
        out_.configs.erase(key);
        out_.configs.insert(later.extract(key));
      }
      out_.warnings.emplace_back(
          "Tiering was enabled or disabled after that time. Records that were deleted before that change need a "
          "separate restore of a single time");
    }
    const auto is_compacted = [](const tier::backup_chain& chain) {
      return chain.segments.back().cleaned_to > offset{0};
    };
    if (std::ranges::any_of(bucket_.backups,
                            [&](const auto& p) { return std::ranges::any_of(p.second, is_compacted); })) {
      out_.warnings.emplace_back(
          "Records that compaction has removed can be missing. To undo a compaction, restore a single time instead");
    }
  }

  // A mistake on a protected topic begins with lifting the protection.
  void protect_again() {
    const auto protection = out_.configs.find(topic_protection_key);
    if (protection == out_.configs.end() || to_lower(trim(protection->second)) == "true") return;
    if (is_repartition_topic(topic_.name())) {
      out_.configs.erase(protection);  // its own `true` would reject the purges of Kafka Streams
      return;
    }
    protection->second = "true";
    out_.warnings.push_back(fmt::format("{} was false, and is true on the restored topic", topic_protection_key));
  }

  result<void> add_partition(partition_id p) {
    const auto found = bucket_.partitions.find({topic_.id(), p});
    const auto point = found != bucket_.partitions.end() ? found->second : restore_point{};
    const auto epoch = std::max({topic_.partition(p).leader_epoch, point.highest_epoch, bucket_.highest_backup_epoch});
    out_.first_epoch = std::max(out_.first_epoch, epoch + 1);
    report_partition(p, point);
    auto& tail = out_.partitions.emplace_back().tail;
    tail = point.tail.value_or(tier::tail_plan{point.end(), point.end(), {}, {}});
    const auto where = tier::location_of(*source_.image, topic_.id(), p);
    if (!where || point.log.ranges.empty()) return {};
    tail.archive = {*where, point.log.start};
    if (auto added = add_archived_segments(store_, point.log.ranges, point.missing, tail.archive); !added) return added;
    // A short retention leaves a gap at each check. The operator accepts them, and consumers skip empty ranges.
    for (auto& segment : tail.archive.segments) {
      if (!segment.is_missing || earlier_ == nullptr) continue;
      segment.range.size_bytes = segment.range.index_bytes = 0;
      segment.range.max_timestamp = timestamp_ms{-1};
    }
    if (point.tail || tail.archive.segments.empty()) return {};
    auto committed = committed_at_end_of(store_, tail.archive);
    if (!committed) return committed.error();
    tail.committed = std::move(*committed);
    return {};
  }

  void report_partition(partition_id p, const restore_point& point) {
    const auto* sample = newest_.find(topic_.id(), p);
    if (earlier_ != nullptr) {
      report_unrestored_deletions(p, point, sample);
    } else {
      for (const auto& span : lost_spans_of(point, sample)) {
        out_.losses.push_back(fmt::format("The objects of offsets {} to {} of {}-{} are deleted or corrupt",
                                          span.base.value(), span.end.value() - 1, topic_.name(), p.value()));
      }
    }
    has_records_ = has_records_ || point.start() < point.end();
    if (sample == nullptr || sample->is_missing) return;
    is_sampled_ = true;
    omitted_offsets_ += std::max<std::int64_t>(sample->end - std::max(sample->start, point.end()), 0);
  }

  void report_unrestored_deletions(partition_id p, const restore_point& point, const tier::log_sample* newest) {
    auto spans = lost_spans_of(point, newest);
    const offset start = earlier_->start_of({topic_.id(), p});
    const offset accounted_from = spans.empty() ? point.start() : std::min(point.start(), spans.front().base);
    if (start < accounted_from) spans.insert(spans.begin(), {start, accounted_from});
    const offset accounted_to = std::max(start, spans.empty() ? point.end() : std::max(point.end(), spans.back().end));
    if (newest != nullptr && !newest->is_missing && newest->start > accounted_to)
      spans.push_back({accounted_to, newest->start});
    for (const auto& span : spans) {
      const bool is_gap = span.base > point.start() && span.base < point.end();
      out_.losses.push_back(
          fmt::format("Offsets {} to {} of {}-{} were not uploaded before the checkpoint, or their objects are deleted "
                      "or corrupt{}",
                      span.base.value(), span.end.value() - 1, topic_.name(), p.value(),
                      is_gap ? ". Without the markers and tombstones of this gap, a transaction can have the wrong "
                               "outcome, and a deleted key can reappear"
                             : ""));
    }
  }

  void add_offsets() {
    plan groups;
    // A group can have skipped the deleted records since then.
    if (earlier_ != nullptr) bucket_.checkpoint = earlier_->source;
    plan_groups(source_, bucket_, producer_id{0}, source_.taken_at, groups);
    // A later record replaces an earlier one.
    std::map<std::pair<std::string, partition_id>, offset> offsets;
    for (const auto& r : groups.records) {
      const auto* commit = std::get_if<metadata::offsets_committed>(&r);
      if (commit == nullptr) continue;
      for (const auto& entry : commit->offsets) {
        if (entry.topic == topic_.name() && topic_.has(entry.partition) && entry.offset >= offset{0})
          offsets[{commit->group, entry.partition}] = entry.offset;
      }
    }
    for (const auto& [key, committed] : offsets) out_.offsets.push_back({key.first, key.second, committed});
  }

  void report_checkpoint() {
    if (!has_records_ && out_.losses.empty() && (omitted_offsets_ > 0 || !is_sampled_)) {
      out_.losses.emplace_back(
          "The bucket has no records of the topic from that time: it was neither tiered nor backed up, or nothing was "
          "uploaded yet");
    } else if (omitted_offsets_ > 0) {
      out_.warnings.push_back(
          fmt::format("{} offsets at the end of the last checkpoint are not restored", omitted_offsets_));
    }
    if (!has_records_ && out_.losses.empty())
      out_.warnings.emplace_back("The topic had no records at that checkpoint, so the restored topic is empty");
    if (bucket_.is_checkpoint_damaged && out_.losses.empty())
      out_.losses.emplace_back("Objects that the checkpoint needs are deleted or corrupt");
    for (const auto& name : bucket_.torn_partitions)
      out_.losses.push_back(name + " can lack part of a committed transaction");
    if (!bucket_.checkpoint)
      out_.warnings.emplace_back("No checkpoint before that time is complete, so all uploaded records are restored");
  }

  tier::object_store& store_;
  const snapshot& source_;
  const metadata::topic& topic_;
  const earlier_state* earlier_;  // null: only the records that existed at the restore point
  const final_logs* finals_;      // null, or not empty
  survey bucket_;
  tier::checkpoint newest_;
  topic_plan out_;
  bool has_records_ = false;
  bool is_sampled_ = false;
  std::int64_t omitted_offsets_ = 0;
};

result<uuid> find_topic_id(const snapshot& source, std::string_view name, timestamp_ms at) {
  if (const auto* named = source.image->find_topic(name)) return named->id();
  return fail(errc::not_found,
              fmt::format("The last metadata snapshot before that time has no topic {}. It is {} s older. Choose a "
                          "time before the deletion, and within jackdaw.remote.storage.undo.ms",
                          name, std::max<std::int64_t>(at.value - source.taken_at.value, 0) / 1000));
}

// `source` is the last snapshot before `at`, and has the topic.
result<topic_plan> plan_from_snapshot(tier::object_store& store, snapshot source, const uuid& topic, timestamp_ms at,
                                      const earlier_state* before, const job_runner& run) {
  auto image = image_with_only(source.image, topic);
  if (!image) return image.error();
  source.image = std::move(*image);
  tier::earlier_store earlier(store, at);
  topic_store objects(earlier, topic);
  return topic_planner(objects, source, topic, before).run(run);
}

// Plans the restore of a topic that the running cluster lacks.
class deleted_topic_planner {
 public:
  deleted_topic_planner(tier::object_store& store, const running_cluster& cluster, std::string_view name,
                        const uuid& topic, const job_runner& run)
      : store_(store), cluster_(cluster), name_(name), topic_(topic), run_(run) {}

  result<void> load() {
    auto loaded = load_best_final_logs(store_, cluster_.image->remote_roots(), topic_);
    if (!loaded) return loaded.error();
    finals_ = std::move(*loaded);
    return {};
  }

  // `until` follows the last snapshot that has the topic, if there is one.
  result<topic_plan> plan_to_end(timestamp_ms until, const earlier_state* before) const {
    auto source = load_snapshot_before(store_, cluster_.image->remote_roots(), until);
    if (!source && source.error().code != errc::not_found) return source.error();
    const bool has_topic = source && source->image->find_topic(topic_) != nullptr;
    if (!finals_.empty())
      return plan_from_final_logs(has_topic ? std::move(*source) : snapshot{{}, until, cluster_.image, {}, {}}, before);
    if (!has_topic)
      return fail(errc::not_found, "The bucket has no snapshot with the deleted topic. Repeat the command");
    auto plan = plan_from_snapshot(store_, std::move(*source), topic_, until, before, run_);
    if (plan && cluster_.undo_ms > 0) report_missing_final_upload(*plan, name_);
    return plan;
  }

  // `source` is the last snapshot before `time`, and has the topic.
  result<topic_plan> plan_from(snapshot source, restore_range range, timestamp_ms time) const {
    const auto deleted_at = find_deletion_time(store_, cluster_.image->remote_roots(), topic_, source.key);
    if (!deleted_at) return deleted_at.error();
    const auto until = std::min(deleted_at->value_or(cluster_.now), cluster_.now);
    if (range == restore_range::since) {
      tier::earlier_store earlier(store_, time);
      const auto before = load_earlier_state(earlier, std::move(source), topic_);
      return before ? plan_to_end(until, &*before) : before.error();
    }
    auto whole = plan_to_end(until, nullptr);
    if (!whole || time >= until || is_time_of_deletion(time)) return whole;
    auto plan = plan_from_snapshot(store_, std::move(source), topic_, time, nullptr, run_);
    if (plan) report_later_records(*plan, *whole);
    return plan;
  }

 private:
  // The brokers apply a deletion at slightly different times.
  bool is_time_of_deletion(timestamp_ms time) const {
    constexpr std::int64_t tolerance_ms = 1000;
    return !finals_.empty() && add_ms(time, tolerance_ms) >= finals_.begin()->second.log.topic.deleted_at;
  }

  result<topic_plan> plan_from_final_logs(snapshot source, const earlier_state* before) const {
    auto image = image_with_only(source.image, topic_);
    if (image) image = image_with_definition(*image, finals_.begin()->second.log.topic);
    if (!image) return image.error();
    source.image = std::move(*image);
    topic_store objects(store_, topic_);
    return topic_planner(objects, source, topic_, before, &finals_).run(run_);
  }

  void report_later_records(topic_plan& plan, const topic_plan& whole) const {
    for (std::size_t p = 0; p < whole.partitions.size(); ++p) {
      const offset from = p < plan.partitions.size() ? plan.partitions[p].tail.end : offset{0};
      const offset end = whole.partitions[p].tail.end;
      if (end <= from) continue;
      plan.losses.push_back(
          fmt::format("Offsets {} to {} of {}-{} are from after the restore point, and were deleted "
                      "with the topic. To restore them too, use --since instead of --at",
                      from.value(), end.value() - 1, name_, p));
    }
    if (whole.lacks_final_upload) report_missing_final_upload(plan, name_);
  }

  tier::object_store& store_;
  const running_cluster& cluster_;
  std::string_view name_;
  uuid topic_;
  const job_runner& run_;
  final_logs finals_;
};

// No snapshot need have the topic whose listed deletion time this is.
result<std::optional<uuid>> find_topic_deleted_at(tier::object_store& store, const running_cluster& cluster,
                                                  std::string_view name, timestamp_ms at) {
  const auto deleted = list_deleted_topics(store, *cluster.image, cluster.undo_start());
  if (!deleted) return deleted.error();
  const auto found =
      std::ranges::find_if(*deleted, [&](const auto& t) { return t.name == name && t.deleted_at == at; });
  return found != deleted->end() ? std::optional(found->id) : std::nullopt;
}

// The subjects of a new name do not exist, so validation would reject every record.
void disable_subject_validation(topic_plan& plan) {
  const auto has = [&plan](const std::string& key, std::string_view ending) {
    const auto found = plan.configs.find(key);
    return found != plan.configs.end() && to_lower(trim(found->second)).ends_with(ending);
  };
  const auto uses_topic_name = [&has](std::string_view part) {
    return !has(fmt::format("confluent.{}.subject.name.strategy", part), ".recordnamestrategy");
  };
  const auto drop = [&plan](const std::string& key) {
    plan.configs.erase(key);
    plan.warnings.push_back(key +
                            " is not restored, because the topic's name selects the subject. Register schemas "
                            "for the new name, and set it again");
  };
  bool is_validated = false;
  for (const std::string_view part : {"key", "value"}) {
    const auto key = fmt::format("confluent.{}.schema.validation", part);
    if (has(key, "true") && uses_topic_name(part)) drop(key);
    is_validated = is_validated || has(key, "true");
  }
  // On its own, this config applies to values.
  const std::string depth = "jackdaw.schema.validation";
  if (!is_validated && has(depth, "payload") && uses_topic_name("value")) drop(depth);
}

}  // namespace

std::int64_t planned_partition::size_bytes() const noexcept {
  std::int64_t total = 0;
  for (const auto& segment : tail.archive.segments) total += segment.range.size_bytes;
  for (const auto& source : tail.sources) {
    for (const auto& part : source.chunks) total += part.size_bytes;
  }
  return total;
}

timestamp_ms planned_partition::oldest_timestamp() const noexcept {
  if (!tail.archive.segments.empty()) return tail.archive.segments.front().range.retention_timestamp;
  return tail.sources.empty() ? timestamp_ms{-1} : tail.sources.front().chunks.front().max_timestamp;
}

result<snapshot> load_snapshot_before(tier::object_store& store, std::span<const std::string> roots, timestamp_ms at) {
  tier::earlier_store earlier(store, at);
  // The roots before a cluster restore have offsets that were reused since.
  const auto first = static_cast<std::size_t>(tier::first_root_of_cluster(roots).value());
  for (auto root = roots.size(); root-- > first;) {
    auto loaded = load_snapshot(earlier, roots[root]);
    if (loaded || loaded.error().code != errc::not_found) return loaded;
  }
  return fail(errc::not_found,
              "No metadata snapshot is older than that time. Choose a later time. To keep snapshots and deleted "
              "objects longer, raise jackdaw.remote.storage.undo.ms");
}

result<topic_plan> plan_topic(tier::object_store& store, std::span<const std::string> roots, std::string_view name,
                              timestamp_ms at, const job_runner& run) {
  auto source = load_snapshot_before(store, roots, at);
  if (!source) return source.error();
  const auto id = find_topic_id(*source, name, at);
  if (!id) return id.error();
  return plan_from_snapshot(store, std::move(*source), *id, at, nullptr, run);
}

result<topic_plan> plan_topic_since(tier::object_store& store, std::span<const std::string> roots,
                                    std::string_view name, timestamp_ms since, timestamp_ms now,
                                    const job_runner& run) {
  auto first = load_snapshot_before(store, roots, since);
  const auto id = first ? find_topic_id(*first, name, since) : first.error();
  if (!id) return id.error();
  tier::earlier_store earlier(store, since);
  const auto before = load_earlier_state(earlier, std::move(*first), *id);
  if (!before) return before.error();
  const auto deleted_at = find_deletion_time(store, roots, *id, before->source.key);
  if (!deleted_at) return deleted_at.error();
  const auto until = std::min(deleted_at->value_or(now), now);
  auto last = load_snapshot_before(store, roots, until);
  if (!last) return last.error();
  if (last->image->find_topic(*id) == nullptr)
    return fail(errc::not_found, "The topic was deleted while the restore was planned. Repeat the command");
  return plan_from_snapshot(store, std::move(*last), *id, until, &*before, run);
}

result<topic_plan> plan_topic_restore(tier::object_store& store, const running_cluster& cluster, std::string_view name,
                                      restore_range range, timestamp_ms time, const job_runner& run) {
  const auto& roots = cluster.image->remote_roots();
  auto source = load_snapshot_before(store, roots, time);
  const auto id = source ? find_topic_id(*source, name, time) : source.error();
  if (!id && id.error().code != errc::not_found) return id.error();
  if (id && cluster.image->find_topic(*id) != nullptr) {
    return range == restore_range::since ? plan_topic_since(store, roots, name, time, cluster.now, run)
                                         : plan_topic(store, roots, name, time, run);
  }
  const auto listed = range == restore_range::at ? find_topic_deleted_at(store, cluster, name, time)
                                                 : result<std::optional<uuid>>(std::optional<uuid>());
  if (!listed) return listed.error();
  if (!*listed && !id) return id.error();
  deleted_topic_planner planner(store, cluster, name, *listed ? **listed : *id, run);
  if (const auto loaded = planner.load(); !loaded) return loaded.error();
  return *listed ? planner.plan_to_end(time, nullptr) : planner.plan_from(std::move(*source), range, time);
}

void name_restored_topic(topic_plan& plan, std::string_view original_name, std::string_view new_name) {
  if (new_name != original_name) return disable_subject_validation(plan);
  plan.warnings.emplace_back(
      "If the topic had records after the restore point, new records reuse their offsets. Reset consumers that store "
      "offsets outside the cluster");
}

std::vector<metadata::committed_offset> group_offsets_in(const snapshot& state, std::string_view group) {
  std::set<producer_id> committing;
  std::map<std::pair<std::string, partition_id>, metadata::committed_offset> latest;
  const auto add = [&](std::span<const metadata::committed_offset> offsets) {
    for (auto entry : offsets) {
      const auto* topic = state.image->find_topic(entry.topic);
      if (topic == nullptr || entry.offset < offset{0}) continue;
      if (entry.topic_id.is_zero()) entry.topic_id = topic->id();
      latest[{entry.topic, entry.partition}] = entry;
    }
  };
  for (const auto& r : state.records) {
    const auto* transaction = std::get_if<metadata::transaction_stored>(&r);
    if (transaction != nullptr && transaction->state == metadata::transaction_state::prepare_commit)
      committing.insert(transaction->producer_id);
    const auto* commit = std::get_if<metadata::offsets_committed>(&r);
    if (commit != nullptr && commit->group == group) add(commit->offsets);
  }
  for (const auto& r : state.records) {
    const auto* pending = std::get_if<metadata::offsets_pending>(&r);
    if (pending != nullptr && pending->group == group && committing.contains(pending->producer_id))
      add(pending->offsets);
  }
  std::vector<metadata::committed_offset> offsets;
  offsets.reserve(latest.size());
  for (auto& [key, entry] : latest) offsets.push_back(std::move(entry));
  return offsets;
}

}  // namespace jackdaw::restore
