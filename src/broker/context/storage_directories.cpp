// Which data directories are there, away or given up, whether they have everything that was written, and how many
// partitions each has.
#include "directory_notes.hpp"
#include "directory_survey.hpp"
#include "jackdaw/broker/storage.hpp"

namespace jackdaw::broker {

// A directory that has gone may have had records with which this broker was in sync.
std::optional<broker_epoch> storage::kept_epoch() const noexcept {
  return notes_->known().lacks_more ? std::nullopt : notes_->kept_epoch();
}

std::optional<broker_epoch> storage::kept_epoch_of_present() const noexcept { return notes_->kept_epoch(); }

broker_epoch storage::noted_epoch() const noexcept { return notes_->noted_epoch(); }

bool storage::note_registered(broker_epoch epoch) const { return notes_->note_registered(epoch); }

std::optional<std::size_t> storage::find_directory(const uuid& id) const noexcept {
  for (std::size_t i = 0; i < directories_.size(); ++i) {
    if (!is_failed(i) && directory_id(i) == id) return i;
  }
  return std::nullopt;
}

bool storage::is_given_up(const uuid& id) const {
  const auto& known = notes_->known();
  if (const auto* directory = known.find(id)) return directory->state == directory_state::given_up;
  const bool is_one_missing = failed_count() != 0 || is_one_away();
  return id.is_zero() && !is_one_missing && (known.is_formatted || known.has(directory_state::given_up));
}

bool storage::is_one_away() const { return notes_->known().has(directory_state::away); }

void storage::count_partitions() {
  for (std::size_t i = 0; i < directories_.size(); ++i) partition_counts_[i] = 0;
  for (const auto& [tp, found] : found_) {
    if (tp.topic != metadata_topic) partition_came(found.directory);
  }
}

std::size_t storage::place_partition() const noexcept {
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

void storage::find_vanished() {
  for (std::size_t i = 0; i < directories_.size(); ++i) {
    if (is_failed(i)) continue;
    for (const auto* ends : {&directories_[i]->recovery_points(), &directories_[i]->high_watermarks()}) {
      for (const auto& [tp, end] : ends->written()) {
        if (end.value > offset{0} && !found_.contains(tp)) vanished_.emplace(tp, end);
      }
    }
  }
}

}  // namespace jackdaw::broker
