#include "jackdaw/broker/storage.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "checkpoint_topic_ids.hpp"
#include "directory_notes.hpp"
#include "directory_survey.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/initial_controllers.hpp"

namespace jackdaw::broker {
namespace {

result<std::string> id_of_new_cluster(const broker_config& config, random_source& random) {
  if (begins_alone(config)) return to_string(random_uuid(random));
  const auto configured = config.settings.find("jackdaw.cluster.id.of.new");
  if (configured != config.settings.end()) return configured->second;
  return fail(
      errc::invalid_argument,
      "Missing cluster ID: set the same CLUSTER_ID or jackdaw.cluster.id on every node of a multi-node cluster");
}

// Why the directories at these paths can't be used, as it is for now.
std::map<std::string, error> reasons_against(log::disk& d, const std::set<std::string>& unmounted,
                                             const std::set<std::string>& older_copies) {
  std::map<std::string, error> reasons;
  for (const auto& path : unmounted) {
    const char* why =
        d.exists(path + "/meta.properties")
            ? " is a data directory that was replaced, and its replacement is missing: mount the disk that has it. To "
              "reuse the old directory as well, list it in log.dirs under a different path"
            : " is empty, but this node had another data directory: mount the disk that has it. If it is permanently "
              "lost, run `jackdaw storage format --ignore-formatted` to create a new one";
    reasons.emplace(path, fail(errc::io, path + why));
  }
  for (const auto& path : older_copies) {
    reasons.emplace(path, fail(errc::io, path +
                                             " is an older copy of one of this node's data directories: mount the disk "
                                             "that has the newest copy. If it is permanently lost, remove " +
                                             path + "/.lock to continue with the older copy"));
  }
  return reasons;
}

}  // namespace

storage::storage(log::disk& d) : disk_(d) {}

storage::~storage() = default;

result<std::unique_ptr<storage>> storage::open(log::disk& d, const broker_config& config, random_source& random) {
  std::unique_ptr<storage> s(new storage(d));
  const auto found = survey_directories(d, config);
  if (!found) return found.error();
  auto metadata = find_metadata_directory(*found, config);
  if (!metadata) return metadata.error();
  if (auto is_same = check_same_history(d, *found, *metadata); !is_same) return is_same.error();
  if (auto is_newest = check_metadata_directory(*found, *metadata); !is_newest) return is_newest.error();
  s->metadata_path_ = std::move(*metadata);
  s->cluster_id_ = config.cluster_id;
  s->metadata_id_ = random_uuid(random);
  for (const auto& f : *found) {
    if (!f.meta) continue;
    if (s->cluster_id_.empty()) s->cluster_id_ = f.meta->cluster_id;
    if (f.path == s->metadata_path_ && !f.meta->directory_id.is_zero()) s->metadata_id_ = f.meta->directory_id;
  }
  auto cluster_id = s->cluster_id_.empty() ? id_of_new_cluster(config, random) : s->cluster_id_;
  if (!cluster_id) return cluster_id.error();
  s->cluster_id_ = std::move(*cluster_id);
  if (auto opened = s->open_all(*found, config, random); !opened) return opened.error();
  s->partition_counts_ = std::make_unique<std::atomic<std::int64_t>[]>(config.log_dirs.size());
  s->count_partitions();
  s->find_vanished();
  return s;
}

// The metadata log's directory comes first: it says what the others are, and a start that is interrupted after it can
// be repeated.
result<void> storage::open_all(const std::vector<surveyed_directory>& found, const broker_config& config,
                               random_source& random) {
  auto metadata = open_formatted(metadata_path_, config, metadata_id_);
  if (!metadata) return metadata.error();
  auto known = load_known_directories(disk_, metadata_path_);
  if (!known) return known.error();
  auto now = *known;
  now.cluster_id = cluster_id_;
  const auto unmounted = compare_directories(found, now);
  const auto unusable = reasons_against(disk_, unmounted, find_older_copies(found, now));
  const auto& all = config.log_dirs;
  const bool holds_partitions = std::ranges::find(all, metadata_path_) != all.end();
  for (const auto& f : found)
    now.is_formatted = now.is_formatted || (f.path == metadata_path_ && holds_partitions && f.is_new());
  notes_ = std::make_unique<directory_notes>(*this, metadata_path_, std::move(*known), std::move(now));
  failed_ = std::make_unique<std::atomic<bool>[]>(all.size());
  if (!holds_partitions) {
    if (auto taken = take_metadata_directory(std::move(*metadata)); !taken) return taken;
  }
  for (const auto& path : all) {
    auto taken =
        path == metadata_path_ ? take_directory(std::move(*metadata)) : open_directory(path, unusable, config, random);
    if (!taken) return taken;
  }
  JD_ASSERT(directories_.size() == all.size(), directories_.size(), all.size());
  if (failed_count() == all.size()) return failed_at_start_.back();
  notes_->take_over();
  write_older_notes(disk_, metadata_path_, notes_->known(), all);
  return {};
}

result<std::unique_ptr<log::log_directory>> storage::open_formatted(const std::string& path,
                                                                    const broker_config& config, const uuid& new_id) {
  return log::log_directory::open(disk_, path, {cluster_id_, config.node_id, uuid{}, metadata_id_}, new_id);
}

result<void> storage::open_directory(const std::string& path, const std::map<std::string, error>& unusable,
                                     const broker_config& config, random_source& random) {
  const std::size_t index = directories_.size();
  result<void> taken;
  if (const auto why = unusable.find(path); why != unusable.end()) {
    taken = why->second;
  } else {
    auto opened = open_formatted(path, config, random_uuid(random));
    taken = opened ? take_directory(std::move(*opened)) : result<void>(opened.error());
  }
  if (taken || taken.error().code != errc::io) return taken;
  // Logs that were found in the directory before it failed can't be used.
  std::erase_if(found_, [index](const auto& f) { return f.second.directory == index; });
  std::erase_if(futures_, [index](const auto& f) { return f.directory == index; });
  std::erase_if(orphans_, [index](const auto& o) { return o.log.directory == index; });
  directories_.resize(index);
  directories_.push_back(log::log_directory::missing(disk_, path));
  set_failed(index);
  failed_at_start_.push_back(taken.error());
  return {};
}

std::size_t storage::failed_count() const noexcept {
  std::size_t count = 0;
  for (std::size_t i = 0; i < directories_.size(); ++i) count += is_failed(i) ? 1 : 0;
  return count;
}

std::vector<uuid> storage::usable_directories() const {
  std::vector<uuid> ids;
  for (std::size_t i = 0; i < directories_.size(); ++i) {
    if (!is_failed(i)) ids.push_back(directory_id(i));
  }
  return ids;
}

result<void> storage::take_metadata_directory(std::unique_ptr<log::log_directory> opened) {
  auto partitions = opened->scan(false);
  if (!partitions) return partitions.error();
  for (const auto& p : *partitions) {
    if (p.tp.topic == metadata_topic) continue;
    return fail(errc::invalid_argument, "Partition found outside log.dirs: metadata.log.dir " + opened->path() +
                                            " contains partition " + log::directory_name(p.tp) +
                                            "; add the directory to log.dirs");
  }
  metadata_only_ = std::move(opened);
  return {};
}

std::vector<storage::directory_failure> storage::check_directories(const std::vector<std::size_t>& suspects) const {
  std::vector<directory_failure> failures;
  for (std::size_t i = 0; i < directories_.size(); ++i) {
    if (is_failed(i)) continue;
    if (auto checked = directories_[i]->check(); !checked) {
      failures.push_back({i, true, checked.error()});
    } else if (std::ranges::find(suspects, i) != suspects.end()) {
      if (auto written = directories_[i]->check_writes(); !written) failures.push_back({i, false, written.error()});
    }
  }
  if (!metadata_only_) return failures;
  if (auto checked = metadata_only_->check(); !checked)
    failures.push_back({directories_.size(), true, checked.error()});
  return failures;
}

void storage::remove_replayed_journals() const {
  for (std::size_t i = 0; i < directories_.size(); ++i) {
    if (!is_failed(i)) earlier_journal(i).remove_if_unused();
  }
}

result<void> storage::take_directory(std::unique_ptr<log::log_directory> opened) {
  if (opened->path() == metadata_path_) metadata_index_ = directories_.size();
  directories_.push_back(std::move(opened));
  const auto& directory = *directories_.back();
  auto partitions = directory.scan(false);
  if (!partitions) return partitions.error();
  for (const auto& p : *partitions) {
    if (auto taken = take_partition(p); !taken) return taken;
  }
  auto futures = directory.futures();
  if (!futures) return futures.error();
  for (auto& f : *futures) futures_.push_back({std::move(f.tp), directories_.size() - 1, std::move(f.path)});
  auto orphans = directory.orphans();
  if (!orphans) return orphans.error();
  for (auto& o : *orphans) {
    const auto known = checkpoints_of({o.name.topic, o.name.partition});
    orphans_.push_back({std::move(o.name), std::move(o.path), known});
  }
  auto moved = add_topic_ids_to_checkpoints(disk_, *directories_.back(), [&] {
    auto logs = *partitions;
    for (const auto& o : orphans_) {
      if (o.log.directory + 1 == directories_.size()) logs.push_back({{o.name.topic, o.name.partition}, o.path, {}});
    }
    return logs;
  });
  if (!moved) return moved.error();
  std::sort(moved->begin(), moved->end());
  // A log that is opened with its start offset assumes that the checkpoint has it, and deletes its own copy.
  const auto forget_moved_starts = [&](auto& logs) {
    for (auto& [tp, found] : logs) {
      if (found.directory + 1 == directories_.size() && std::binary_search(moved->begin(), moved->end(), tp))
        found.log_start_offset = {};
    }
  };
  forget_moved_starts(found_);
  // The metadata can still select one of these instead.
  forget_moved_starts(namesakes_);
  forget_moved_starts(older_copies_);
  return {};
}

storage::found_log storage::checkpoints_of(const log::topic_partition& tp) {
  auto& directory = *directories_.back();
  found_log f;
  f.directory = directories_.size() - 1;
  f.clean = directory.was_clean();
  f.recovery_point = directory.recovery_points().find(tp).value_or(log::checkpointed{});
  f.log_start_offset = directory.log_starts().find(tp).value_or(log::checkpointed{});
  f.high_watermark = directory.high_watermarks().find(tp).value_or(log::checkpointed{});
  f.cleaned_to = directory.cleaned().find(tp).value_or(log::checkpointed{});
  return f;
}

// A crash right after a move can leave a partition in two data directories; and one of them may have been away while
// the partition was copied anew.
result<void> storage::take_partition(const log::found_partition& p) {
  const found_log f = checkpoints_of(p.tp);
  const auto earlier = found_.find(p.tp);
  if (earlier == found_.end()) {
    found_.emplace(p.tp, f);
    return {};
  }
  const auto has_moved_to = [&](std::size_t i) {
    return disk_.exists(directories_[i]->partition_path(p.tp) + log::moved_here_marker);
  };
  const std::size_t other = earlier->second.directory;
  const auto topic = log::topic_id_of(disk_, directories_.back()->partition_path(p.tp));
  const auto topic_before = log::topic_id_of(disk_, directories_[other]->partition_path(p.tp));
  if (topic && topic_before && *topic != *topic_before) {
    namesakes_.emplace_back(p.tp, f);
    return {};
  }
  // Until the cluster's state says which one it means (reconcile).
  const auto extent_in = [&](std::size_t i) { return log::extent_of(disk_, directories_[i]->partition_path(p.tp)); };
  const bool has_moved = has_moved_to(f.directory);
  const bool is_newer = has_moved == has_moved_to(other) ? extent_in(f.directory) > extent_in(other) : has_moved;
  older_copies_.emplace_back(p.tp, is_newer ? std::exchange(earlier->second, f) : f);
  return {};
}

std::optional<std::size_t> storage::find_directory(std::string_view path) const noexcept {
  for (std::size_t i = 0; i < directories_.size(); ++i) {
    if (directories_[i]->path() == path) return i;
  }
  return std::nullopt;
}

const storage::found_log* storage::find(const log::topic_partition& tp) const noexcept {
  const auto at = found_.find(tp);
  return at == found_.end() ? nullptr : &at->second;
}

void storage::finish_deletions() const {
  for (std::size_t i = 0; i < directories_.size(); ++i) {
    if (is_failed(i)) continue;
    const auto left = directories_[i]->leftover_deletions();
    if (!left) continue;
    for (const auto& path : *left) static_cast<void>(disk_.remove_all(path));
  }
}

// A machine without a battery begins in 1970: what it sets aside then ages from its first look with a right clock on.
constexpr timestamp_ms clocks_are_right_from{1'500'000'000'000};

std::vector<std::string> storage::remove_orphans_before(timestamp_ms before, timestamp_ms now) const {
  std::vector<std::string> removed;
  for (std::size_t i = 0; i < directories_.size(); ++i) {
    if (is_failed(i)) continue;
    const auto found = directories_[i]->orphans();
    if (!found) continue;
    for (const auto& orphan : *found) {
      if (orphan.name.since < clocks_are_right_from && now >= clocks_are_right_from) {
        const auto name =
            log::orphan_directory_name({orphan.name.topic, orphan.name.partition}, orphan.name.reason, now);
        static_cast<void>(disk_.rename(orphan.path, directory_path(i) + '/' + name));
      } else if (orphan.name.since < before && disk_.remove_all(orphan.path)) {
        removed.push_back(orphan.path);
      }
    }
  }
  return removed;
}

result<void> storage::close_clean(broker_epoch epoch) {
  if (epoch == broker_epoch{}) epoch = notes_->untouched_epoch();
  for (std::size_t i = 0; i < directories_.size(); ++i) {
    if (is_failed(i)) continue;
    if (auto closed = directories_[i]->close_clean(epoch); !closed) return closed;
  }
  return metadata_only_ ? metadata_only_->close_clean(epoch) : result<void>{};
}

}  // namespace jackdaw::broker
