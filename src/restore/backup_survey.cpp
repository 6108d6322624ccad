#include "backup_survey.hpp"

#include <algorithm>
#include <charconv>

#include "jackdaw/metadata/format_version.hpp"
#include "jackdaw/metadata/remote_updates.hpp"
#include "jackdaw/tier/discovery.hpp"
#include "tails.hpp"

namespace jackdaw::restore {
namespace {

// With an undo period, each deletion leaves a range mark.
void add_kept_range(std::vector<kept_backup_range>& kept, kept_backup_range next) {
  if (kept.empty() || kept.back().prefix != next.prefix || kept.back().offsets.end != next.offsets.base)
    return kept.push_back(std::move(next));
  kept.back().offsets.end = next.offsets.end;
}

// Lists the partitions that have a backup in the last of `roots`.
result<std::vector<listed_backup>> list_backups(tier::object_store& store, const std::vector<std::string>& roots) {
  std::vector<listed_backup> found;
  const auto prefix = tier::backups_prefix(roots.back());
  const auto listed = tier::for_each_object(store, prefix, [&](const tier::object_info& object) {
    auto path = std::string_view(object.key).substr(prefix.size());
    const auto name = tier::parse_object_name(object.key);
    const auto topic = parse_uuid(path.substr(0, path.find('/')));
    path.remove_prefix(path.find('/') + 1);
    std::int32_t partition = -1;
    std::from_chars(path.data(), path.data() + path.size(), partition);
    const auto parsed = name ? std::nullopt : tier::parse_backup_key(object.key);
    const bool is_range_mark = parsed && parsed->is_range_mark;
    if ((!name && !is_range_mark) || !topic || partition < 0) return true;
    const partition_key key(*topic, partition_id{partition});
    if (found.empty() || found.back().key != key) found.push_back({key});
    if (is_range_mark) {
      add_kept_range(found.back().kept,
                     {key, {parsed->name.base, parsed->name.end}, object.key.substr(0, object.key.rfind('/') + 1)});
      return true;
    }
    found.back().size_bytes += object.size_bytes;
    found.back().highest_epoch = std::max(found.back().highest_epoch, name->upload_epoch);
    return true;
  });
  if (!listed) return listed.error();
  return found;
}

result<void> load_chains(tier::object_store& store, const std::vector<std::string>& roots, const job_runner& run,
                         std::vector<listed_backup>& backups) {
  return run_all(run, backups.size(), [&](std::size_t i) -> result<void> {
    auto chains = tier::load_backup_chains(store, {roots, backups[i].key.first, {}, backups[i].key.second});
    if (!chains) return chains.error();
    backups[i].chains = std::move(*chains);
    return {};
  });
}

void add_unknown_backup(const listed_backup& backup, survey& out) {
  auto& entry = out.unknown[backup.key.first];
  entry.size_bytes += backup.size_bytes;
  for (const auto& chain : backup.chains) {
    if (entry.topic_name.empty() && !chain.segments.empty()) entry.topic_name = chain.segments.front().topic_name;
  }
}

// A topic that was tiered recently can have more records in its backup than in its remote log.
void add_backup(const listed_backup& backup, survey& out) {
  auto latest = latest_backup(backup.chains, std::nullopt);
  if (!latest) return add_unknown_backup(backup, out);
  auto& point = out.partitions[backup.key];
  latest->highest_epoch = point.highest_epoch;
  if (latest->end() > point.end() && (point.log.ranges.empty() || latest->start() <= point.start()))
    point = std::move(*latest);
}

bool is_within_accepted_gaps(const tier::source_archive& archive, offset_span span) {
  auto segment =
      std::ranges::partition_point(archive.segments, [&](const auto& s) { return s.range.end <= span.base; });
  for (; segment != archive.segments.end() && tier::is_accepted_gap(segment->range); ++segment) {
    if (segment->range.end >= span.end) return true;
  }
  return false;
}

// An accepted gap has no objects. If the leader committed it after the snapshot, only the plan tells it from a hole.
void restore_accepted_gaps(restore_point& point, const tier::source_archive& archive) {
  std::erase_if(point.missing, [&](const offset_span& span) { return is_within_accepted_gaps(archive, span); });
  for (auto& range : point.log.ranges) {
    if (range.level == 0 && is_within_accepted_gaps(archive, {range.base, range.end}))
      range.size_bytes = range.index_bytes = 0;
  }
}

void inherit_tail(restore_point& point, const metadata::restored_tail& known, const result<tier::tail_plan>& stored) {
  if (stored) restore_accepted_gaps(point, stored->archive);
  if (point.end() > known.end) return;
  const bool follows_remote_log = stored && (!point.log.ranges.empty() || !stored->archive.segments.empty());
  if (!stored || (follows_remote_log && point.log.end < stored->start)) {
    if (point.end() < known.end) point.missing.push_back({point.end(), known.end});
    return;
  }
  point.is_inherited_tail = true;
  if (point.tail && point.end() == known.end) {
    point.tail->committed = stored->committed;  // the cluster's own backup lacks only the markers
    return;
  }
  tier::tail_plan tail{std::max(stored->start, point.log.end), stored->end, {}, stored->committed};
  for (const auto& source : stored->sources) add_source(tail, source.key, source.chunks);
  if (point.log.ranges.empty()) point.log.start = point.log.end = tail.start;
  point.tail = std::move(tail);
}

}  // namespace

result<std::vector<listed_backup>> load_own_backups(tier::object_store& store, const metadata::image& image,
                                                    const job_runner& run) {
  auto backups = list_backups(store, image.remote_roots());
  if (!backups) return backups;
  if (const auto loaded = load_chains(store, image.remote_roots(), run, *backups); !loaded) return loaded.error();
  return backups;
}

result<void> add_backups(tier::object_store& store, const metadata::image& image, std::vector<listed_backup> own,
                         const job_runner& run, survey& out) {
  const auto first_root = static_cast<std::size_t>(tier::first_root_of_cluster(image.remote_roots()).value());
  const auto is_described = [&image](const listed_backup& backup) {
    return !metadata::is_below_level_4(image) && image.find_partition(backup.key.first, backup.key.second) != nullptr;
  };
  const auto add = [&](const listed_backup& backup) {
    out.highest_backup_epoch = std::max(out.highest_backup_epoch, backup.highest_epoch);
    if (!is_described(backup)) return add_unknown_backup(backup, out);
    add_backup(backup, out);
    out.kept_backups.insert(out.kept_backups.end(), backup.kept.begin(), backup.kept.end());
  };
  for (auto& backup : own) {
    add(backup);
    if (is_described(backup)) out.backups.emplace(backup.key, std::move(backup.chains));
  }
  // A cluster that changed its root may not have uploaded every backup again. In contrast, the backups from before a
  // restore have records that the restore omitted, at offsets that were reused.
  auto roots = image.remote_roots();
  for (roots.pop_back(); roots.size() > first_root; roots.pop_back()) {
    auto backups = list_backups(store, roots);
    if (!backups) return backups.error();
    std::erase_if(*backups, [&](const listed_backup& backup) {
      const auto point = out.partitions.find(backup.key);
      return !is_described(backup) || (point != out.partitions.end() && point->second.end() > offset{0});
    });
    if (auto loaded = load_chains(store, roots, run, *backups); !loaded) return loaded;
    std::ranges::for_each(*backups, add);
  }
  return {};
}

result<void> inherit_tails(tier::object_store& store, const metadata::image& image, const job_runner& run,
                           survey& out) {
  std::vector<std::pair<restore_point*, const metadata::restored_tail*>> tails;
  for (const auto& [key, tail] : image.restored_tails())
    tails.emplace_back(&out.partitions[key], image.restored_tails().find(key));
  auto inherited = run_all(run, tails.size(), [&](std::size_t i) -> result<void> {
    const auto stored = tier::load_tail_plan(store, tails[i].second->key);
    if (!stored && !tier::is_lost(stored.error())) return stored.error();
    inherit_tail(*tails[i].first, *tails[i].second, stored);
    return {};
  });
  for (auto& [key, point] : out.partitions) {
    if (!point.is_inherited_tail || image.is_tiered(key.first)) continue;
    const auto& sources = point.tail->sources;
    point.backup_root =
        sources.empty() ? image.remote_roots().back() : sources.front().key.substr(0, sources.front().key.find('/'));
  }
  return inherited;
}

}  // namespace jackdaw::restore
