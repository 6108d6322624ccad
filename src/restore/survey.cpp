#include "jackdaw/restore/survey.hpp"

#include <algorithm>
#include <atomic>
#include <charconv>
#include <map>
#include <span>
#include <utility>

#include "backup_survey.hpp"
#include "jackdaw/tier/location.hpp"
#include "jackdaw/tier/objects.hpp"
#include "restore_point.hpp"

namespace jackdaw::restore {
namespace {

struct tiered_partition {
  std::string path;  // after ROOT/topics/
  uuid topic;
  partition_id partition;
};

// In key order.
std::vector<tiered_partition> tiered_partitions(const metadata::image& image) {
  std::vector<tiered_partition> all;
  const auto skipped = tier::topics_prefix(image.remote_roots().back()).size();
  for (const auto& [id, topic] : image.topics()) {
    auto where = tier::location_of(image, id, partition_id{0});
    for (std::int32_t p = 0; where && p < topic->partition_count(); ++p) {
      where->partition = partition_id{p};
      all.push_back({tier::partition_prefix(*where, where->own_root()).substr(skipped), id, where->partition});
    }
  }
  std::ranges::sort(all, {}, &tiered_partition::path);
  return all;
}

// Each interval lists up to a page beyond its end, and holds its keys in memory.
std::size_t wanted_intervals(const metadata::image& image) {
  constexpr std::int64_t intervals_min = 32;
  constexpr std::int64_t segments_per_interval = 5000;
  std::int64_t segments = 0;
  for (const auto& [id, topic] : image.remote_topics()) {
    for (const auto& [partition, remote] : topic.logs) segments += remote->segment_count();
  }
  return static_cast<std::size_t>(std::max(intervals_min, segments / segments_per_interval));
}

// For a store that cannot start after a key: sorted directories below `base` that together contain all partitions'
// objects, and of which none spans one of the sorted `bounds`.
result<std::vector<std::string>> directories_between(tier::object_store& store, const std::string& base,
                                                     const std::vector<std::string>& bounds, const job_runner& run) {
  std::vector<std::string> found;
  for (std::vector<std::string> spanning(1); !spanning.empty();) {
    const auto parents = std::exchange(spanning, {});
    std::vector<std::vector<std::string>> names(parents.size());
    const auto listed = run_all(run, parents.size(), [&](std::size_t i) -> result<void> {
      auto children = store.directories(base + parents[i]);
      if (!children) return children.error();
      names[i] = std::move(*children);
      return {};
    });
    if (!listed) return listed.error();
    for (std::size_t i = 0; i < parents.size(); ++i) {
      for (const auto& name : names[i]) {
        auto path = parents[i] + name + '/';
        const auto next = std::ranges::upper_bound(bounds, path);
        auto& target = next != bounds.end() && next->starts_with(path) ? spanning : found;
        target.push_back(std::move(path));
      }
    }
  }
  std::ranges::sort(found);
  return found;
}

// The result of directories_between() for each root, or empty if the store can start after a key.
using root_directories = std::map<std::string, std::vector<std::string>>;

result<root_directories> directories_of_roots(tier::object_store& store, const metadata::image& image,
                                              const std::vector<std::string>& bounds, const job_runner& run) {
  root_directories all;
  if (store.can_start_after_key()) return all;
  for (const auto& root : image.remote_roots()) {
    auto found = directories_between(store, tier::topics_prefix(root), bounds, run);
    if (!found) return found.error();
    all[root] = std::move(*found);
  }
  return all;
}

// Surveys the paths in [from, to), which contain `partitions`; an empty `to` is unlimited. Listing an interval instead
// of each partition takes fewer requests, and also finds the objects that the snapshot does not explain.
class interval_survey {
 public:
  interval_survey(tier::object_store& store, const metadata::image& image, std::span<const tiered_partition> partitions)
      : store_(store), image_(image), partitions_(partitions), listed_(partitions.size()) {}

  result<survey> run(const std::string& from, const std::string& to, const root_directories& directories) {
    for (const auto& root : image_.remote_roots()) {
      const auto prefix = tier::topics_prefix(root);
      const auto visit = [&](const tier::object_info& object) {
        const auto path = std::string_view(object.key).substr(prefix.size());
        if (!to.empty() && path >= to) return false;
        if (!add_known(path, object) && root == image_.remote_roots().back()) add_unknown(path, object);
        return true;
      };
      if (directories.empty()) {
        if (const auto done = tier::for_each_object(store_, prefix, visit, prefix + from); !done) return done.error();
        continue;
      }
      const auto& paths = directories.at(root);
      for (auto it = std::ranges::lower_bound(paths, from); it != paths.end() && (to.empty() || *it < to); ++it) {
        if (const auto done = tier::for_each_object(store_, prefix + *it, visit); !done) return done.error();
      }
    }
    for (std::size_t i = 0; i < partitions_.size(); ++i) {
      const auto& p = partitions_[i];
      const auto* known = image_.find_remote_log(p.topic, p.partition);
      std::ranges::sort(listed_[i], {}, &tier::object_info::key);
      const tier::log_location where{image_.remote_roots(), p.topic, image_.remote_generation_of(p.topic), p.partition};
      const auto epoch = image_.find_partition(p.topic, p.partition)->leader_epoch;
      auto point = find_restore_point(store_, where, metadata::log_or_empty(known), epoch, listed_[i]);
      if (!point) return point.error();
      out_.partitions.emplace(std::pair(p.topic, p.partition), std::move(*point));
    }
    return std::move(out_);
  }

 private:
  bool add_known(std::string_view path, const tier::object_info& object) {
    const std::string directory(path.substr(0, path.rfind('/') + 1));
    const auto found = std::ranges::lower_bound(partitions_, directory, {}, &tiered_partition::path);
    if (found == partitions_.end() || found->path != directory) return false;
    listed_[static_cast<std::size_t>(found - partitions_.begin())].push_back(object);
    return true;
  }

  void add_unknown(std::string_view path, const tier::object_info& object) {
    const auto name = tier::parse_object_name(object.key);
    const auto topic = parse_uuid(path.substr(0, path.find('/')));
    if (!name || !topic) return;
    const auto next_number = [&path] {
      path.remove_prefix(path.find('/') + 1);
      std::int32_t number = 0;
      std::from_chars(path.data(), path.data() + path.size(), number);
      return number;
    };
    const tier::log_location where{image_.remote_roots(), *topic, metadata::remote_generation{next_number()},
                                   partition_id{next_number()}};
    if (image_.remote_deletions().find(metadata::remote_deletion{*topic, where.generation}) != nullptr) return;
    auto& entry = out_.unknown[*topic];
    entry.size_bytes += object.size_bytes;
    if (name->kind != tier::object_kind::index || !entry.topic_name.empty()) return;
    if (const auto index = tier::load_listed_index(store_, where, object)) entry.topic_name = index->topic_name;
  }

  tier::object_store& store_;
  const metadata::image& image_;
  std::span<const tiered_partition> partitions_;
  std::vector<std::vector<tier::object_info>> listed_;
  survey out_;
};

}  // namespace

result<void> run_all(const job_runner& run, std::size_t count, const std::function<result<void>(std::size_t)>& job) {
  std::atomic<bool> has_failed = false;
  result<void> outcome;
  run(count, [&](std::size_t i) {
    if (has_failed) return;
    if (auto done = job(i); !done && !has_failed.exchange(true)) outcome = std::move(done);
  });
  return outcome;
}

result<survey> survey_bucket(tier::object_store& store, const metadata::image& image, const job_runner& run) {
  // First, because a running cluster soon deletes the backups of purged and compacted records.
  auto backups = load_own_backups(store, image, run);
  if (!backups) return backups.error();
  const auto all = tiered_partitions(image);
  std::vector<survey> parts(std::clamp<std::size_t>(all.size(), 1, wanted_intervals(image)));
  // Where each interval begins.
  std::vector<std::string> bounds(parts.size());
  for (std::size_t i = 1; i < parts.size(); ++i) {
    const auto first = i * all.size() / parts.size();
    const auto& path = all[first].path;
    bounds[i] = all[first - 1].topic == all[first].topic ? path : path.substr(0, path.find('/') + 1);
  }
  const auto directories = directories_of_roots(store, image, bounds, run);
  if (!directories) return directories.error();
  const auto surveyed = run_all(run, parts.size(), [&](std::size_t i) -> result<void> {
    const auto first = i * all.size() / parts.size();
    const auto last = (i + 1) * all.size() / parts.size();
    auto part = interval_survey(store, image, std::span(all).subspan(first, last - first))
                    .run(bounds[i], i + 1 == parts.size() ? "" : bounds[i + 1], *directories);
    if (!part) return part.error();
    parts[i] = std::move(*part);
    return {};
  });
  if (!surveyed) return surveyed.error();
  survey out;
  for (auto& part : parts) {
    out.partitions.merge(part.partitions);
    for (const auto& [topic, objects] : part.unknown) {
      auto& total = out.unknown[topic];
      total.size_bytes += objects.size_bytes;
      if (total.topic_name.empty()) total.topic_name = objects.topic_name;
    }
  }
  if (const auto added = add_backups(store, image, std::move(*backups), run, out); !added) return added.error();
  if (const auto added = inherit_tails(store, image, run, out); !added) return added.error();
  for (auto& [key, point] : out.partitions) point.uploaded_end = point.end();
  return out;
}

result<surveyed_root> survey_latest(tier::object_store& store, const std::string& root, const job_runner& run) {
  auto source = load_snapshot(store, root);
  if (!source) return source.error();
  auto bucket = survey_bucket(store, *source->image, run);
  if (!bucket) return bucket.error();
  return surveyed_root{std::move(*source), std::move(*bucket)};
}

}  // namespace jackdaw::restore
