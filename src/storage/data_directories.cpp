#include "jackdaw/storage/data_directories.hpp"

#include <algorithm>
#include <utility>

#include "metadata_log_name.hpp"
#include "registration_writer.hpp"

namespace jackdaw::storage {

data_directories::data_directories(log::disk& d, std::string cluster_id, std::size_t count)
    : disk_(d),
      cluster_id_(std::move(cluster_id)),
      failed_(std::make_unique<std::atomic<bool>[]>(count)),
      partition_counts_(std::make_unique<std::atomic<std::int64_t>[]>(count)) {}

data_directories::~data_directories() = default;

bool data_directories::record_registration(broker_epoch epoch) const { return writer_->record_registration(epoch); }

bool data_directories::is_given_up(const uuid& id) const {
  const auto& missing = history_.missing;
  if (!id.is_zero()) return std::ranges::count(missing.given_up, id) != 0;
  return missing.has_replacement && !missing.has_away && failed_count() == 0;
}

std::size_t data_directories::failed_count() const noexcept {
  std::size_t count = 0;
  for (std::size_t i = 0; i < directories_.size(); ++i) count += is_failed(i) ? 1 : 0;
  return count;
}

std::vector<uuid> data_directories::usable_directories() const {
  std::vector<uuid> ids;
  for (std::size_t i = 0; i < directories_.size(); ++i) {
    if (!is_failed(i)) ids.push_back(directory_id(i));
  }
  return ids;
}

std::vector<directory_failure> data_directories::check_directories(const std::vector<std::size_t>& suspects) const {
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

void data_directories::remove_replayed_journals() const {
  for (std::size_t i = 0; i < directories_.size(); ++i) {
    if (!is_failed(i)) earlier_journal(i).remove_if_unused();
  }
}

void data_directories::count_partitions() {
  for (std::size_t i = 0; i < directories_.size(); ++i) partition_counts_[i] = 0;
  for (const auto& [tp, found] : found_) {
    if (tp.topic != metadata_topic) partition_came(found.directory);
  }
}

std::size_t data_directories::place_partition() const noexcept {
  for (;;) {
    std::size_t least = directories_.size();
    std::int64_t count = INT64_MAX;
    for (std::size_t i = 0; i < directories_.size(); ++i) {
      const auto there = partition_counts_[i].load();
      if (is_failed(i) || there >= count) continue;
      least = i;
      count = there;
    }
    if (least == directories_.size()) return 0;  // all have failed: the log can't be made
    // Another shard may have placed a partition there meanwhile.
    if (partition_counts_[least].compare_exchange_strong(count, count + 1)) return least;
  }
}

std::optional<std::size_t> data_directories::find_directory(const uuid& id) const noexcept {
  for (std::size_t i = 0; i < directories_.size(); ++i) {
    if (!is_failed(i) && directory_id(i) == id) return i;
  }
  return std::nullopt;
}

std::optional<std::size_t> data_directories::find_directory(std::string_view path) const noexcept {
  for (std::size_t i = 0; i < directories_.size(); ++i) {
    if (directories_[i]->path() == path) return i;
  }
  return std::nullopt;
}

const found_log* data_directories::find(const log::topic_partition& tp) const noexcept {
  const auto at = found_.find(tp);
  return at == found_.end() ? nullptr : &at->second;
}

bool data_directories::has_vanished(const log::topic_partition& tp, const uuid& topic) const noexcept {
  const auto [first, last] = vanished_.equal_range(tp);
  return std::any_of(first, last, [&topic](const auto& entry) { return entry.second.speaks_of(topic); });
}

void data_directories::finish_deletions() const {
  for (std::size_t i = 0; i < directories_.size(); ++i) {
    if (is_failed(i)) continue;
    const auto left = directories_[i]->leftover_deletions();
    if (!left) continue;
    for (const auto& path : *left) static_cast<void>(disk_.remove_all(path));
  }
}

// A machine without a battery begins in 1970: what it sets aside then ages from its first look with a right clock on.
constexpr timestamp_ms clocks_are_right_from{1'500'000'000'000};

std::vector<std::string> data_directories::remove_orphans_before(timestamp_ms before, timestamp_ms now) const {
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

void data_directories::write_log_starts() {
  for (std::size_t i = 0; i < directories_.size(); ++i) {
    if (!is_failed(i)) static_cast<void>(directories_[i]->log_starts().write_now(disk_));
  }
}

result<void> data_directories::close_clean(broker_epoch epoch) {
  // A process that never registered has written no record.
  if (epoch == broker_epoch{} && !writer_->has_registered()) epoch = epochs().clean_shutdown.value_or(epoch);
  for (std::size_t i = 0; i < directories_.size(); ++i) {
    if (is_failed(i)) continue;
    if (auto closed = directories_[i]->close_clean(epoch); !closed) return closed;
  }
  return metadata_only_ ? metadata_only_->close_clean(epoch) : result<void>{};
}

}  // namespace jackdaw::storage
