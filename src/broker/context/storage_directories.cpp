// Which data directories are there, away or given up, and whether they have everything that was written.
#include "directory_notes.hpp"
#include "jackdaw/broker/storage.hpp"

namespace jackdaw::broker {

// A directory that has gone may have had records with which this broker was in sync.
std::optional<broker_epoch> storage::kept_epoch() const noexcept {
  return notes_->known().lacks_more ? std::nullopt : notes_->kept_epoch();
}

std::optional<broker_epoch> storage::kept_epoch_of_present() const noexcept { return notes_->kept_epoch(); }

broker_epoch storage::noted_epoch() const noexcept { return notes_->noted_epoch(); }

bool storage::note_registered(broker_epoch epoch) const { return notes_->note_registered(epoch); }

void storage::note_loss() const { notes_->note_loss(); }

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

}  // namespace jackdaw::broker
