#include "directory_notes.hpp"

#include <algorithm>
#include <utility>

#include "jackdaw/broker/storage.hpp"

namespace jackdaw::broker {
namespace {

// Whether a directory isn't there that was, or whose loss the cluster hasn't heard of.
bool lacks_more(const known_directories& before, const known_directories& now) {
  return std::ranges::any_of(now.all, [&before](const auto& k) {
    const auto* earlier = before.find(k.id);
    const bool was_in_use = earlier != nullptr && earlier->state == directory_state::in_use;
    return k.state != directory_state::in_use && (was_in_use || before.lacks_more);
  });
}

void leave_failed(const storage& s, known_directories& known, broker_epoch run) {
  for (auto& k : known.all) {
    const auto at = s.find_directory(k.path);
    if (at && s.is_failed(*at) && k.state == directory_state::in_use) k.leave(run);
  }
}

}  // namespace

directory_notes::directory_notes(const storage& of, std::string metadata_path, known_directories before,
                                 known_directories now)
    : storage_(of),
      metadata_path_(std::move(metadata_path)),
      before_(std::move(before)),
      known_(std::move(now)),
      stored_(before_) {
  known_.lacks_more = lacks_more(before_, known_);
  wanted_ = known_;
  store_directories();
}

void directory_notes::take_over() {
  leave_failed(storage_, known_, before_.last_run);
  known_.lacks_more = lacks_more(before_, known_);
  const auto add = [this](const uuid& id, const std::string& path) {
    if (known_.find(id) == nullptr) known_.all.push_back({id, path});
  };
  notes_.resize(storage_.directory_count());
  for (std::size_t i = 0; i < notes_.size(); ++i) {
    if (storage_.is_failed(i)) continue;
    notes_[i] = read_note(storage_.disk(), storage_.directory_path(i));
    noted_epoch_ = std::max(noted_epoch_, notes_[i].registered_as);
    static_cast<void>(storage_.disk().remove(storage_.directory_path(i) + "/log-end-offsets"));  // of release 0.4.0
    add(storage_.directory_id(i), storage_.directory_path(i));
  }
  add(storage_.metadata_directory_id(), metadata_path_);
  if (!storage_.find_directory(metadata_path_)) clear_note_of_metadata_directory();
  kept_epoch_ = find_kept_epoch();
  wanted_ = known_;
  write_in_turn();
}

// It may have held partitions before. Its note isn't written any more, and would make it seem an older copy.
void directory_notes::clear_note_of_metadata_directory() const {
  if (read_note(storage_.disk(), metadata_path_).registered_as != broker_epoch{})
    write_note(storage_.disk(), metadata_path_, {{}, metadata_path_}, true);
}

broker_epoch directory_notes::untouched_epoch() const noexcept {
  return registered_as_ == -1 ? kept_epoch_.value_or(broker_epoch{}) : broker_epoch{};
}

bool directory_notes::lacks_directory() const {
  return std::ranges::any_of(known_.all, [this](const auto& k) {
    const auto* earlier = before_.find(k.id);
    return k.state != directory_state::in_use && (earlier == nullptr || earlier->state != directory_state::given_up);
  });
}

// Only the clean-shutdown marker counts. A copy of a running node looks exactly like a killed one.
std::optional<broker_epoch> directory_notes::find_kept_epoch() const {
  const auto& found = storage_.found();
  const auto last = before_.last_run;
  std::optional<broker_epoch> epoch;
  for (std::size_t i = 0; i < notes_.size(); ++i) {
    if (storage_.is_failed(i)) continue;
    const auto* known = before_.find(storage_.directory_id(i));
    const auto is_here = [i](const auto& log) { return log.second.directory == i; };
    if (known == nullptr && !before_.all.empty() && std::ranges::none_of(found, is_here)) continue;
    auto kept = storage_.epoch_of_clean_end(i).value_or(broker_epoch{});
    // Replicas stay eligible while their directory is away, so it has to come back with all that it had.
    if (known != nullptr && known->left && kept != last)
      kept = kept != broker_epoch{} && kept == *known->left ? last : broker_epoch{};
    if (kept == broker_epoch{} || kept != epoch.value_or(kept)) return std::nullopt;
    epoch = kept;
  }
  return epoch;
}

bool directory_notes::note_registered(broker_epoch epoch) {
  auto before = registered_as_.load();
  while (before < epoch.value() && !registered_as_.compare_exchange_weak(before, epoch.value())) {
  }
  write_in_turn();
  return written_as_ == epoch.value();
}

// One worker writes at a time. A second one needn't wait, and gets false: the first looks again afterwards.
bool directory_notes::write_in_turn() {
  while (!is_writing_.exchange(true)) {
    const broker_epoch registered{registered_as_};
    const auto epoch = registered != broker_epoch{} ? registered : kept_epoch_.value_or(broker_epoch{});
    if (write(epoch, registered != broker_epoch{})) written_as_ = registered.value();
    is_writing_ = false;
    if (registered_as_ == registered.value()) return true;
  }
  return false;
}

// Without an epoch the note keeps its own, by which an older copy is told.
bool directory_notes::write_note_of(std::size_t directory, broker_epoch epoch, bool durable) {
  const auto& path = storage_.directory_path(directory);
  directory_note note{epoch != broker_epoch{} ? epoch : notes_[directory].registered_as, metadata_path_};
  if (notes_[directory] == note) return true;
  const bool is_written = write_note(storage_.disk(), path, note, durable);
  if (!is_written) note.metadata_path.clear();  // so that the next try writes it
  notes_[directory] = std::move(note);
  return is_written;
}

bool directory_notes::write(broker_epoch epoch, bool is_registered) {
  // The metadata log's directory first: it would seem to be an older copy beside one with a newer note.
  bool is_written = true;
  for (const bool has_metadata : {true, false}) {
    const auto noted = is_written ? epoch : broker_epoch{};
    for (std::size_t i = 0; i < notes_.size(); ++i) {
      if (storage_.is_failed(i) || (storage_.directory_path(i) == metadata_path_) != has_metadata) continue;
      is_written = write_note_of(i, noted, is_registered) && is_written;
    }
  }
  wanted_.lacks_more = wanted_.lacks_more && !is_registered;
  // A directory that is back counts like the others once its note of the new registration is on the disk.
  for (auto& k : wanted_.all) {
    const bool is_back = k.state == directory_state::in_use && storage_.has_directory(k.id);
    if (is_back && is_registered && is_written) k.left.reset();
  }
  leave_failed(storage_, wanted_, stored_.last_run);
  // Else a directory without its note, or one that the file doesn't know to be away, would seem to be an older copy.
  const bool is_noted = store_directories() && is_written && epoch != broker_epoch{};
  if (is_noted && epoch != stored_.last_run && store_run(storage_.disk(), metadata_path_, epoch))
    stored_.last_run = epoch;
  return is_written;
}

// False: the file couldn't be replaced, and says something else.
bool directory_notes::store_directories() {
  wanted_.has_log = stored_.has_log || storage_.disk().exists(metadata_path_ + "/__cluster_metadata-0");
  wanted_.last_run = stored_.last_run;
  if (wanted_ != stored_ && store_known_directories(storage_.disk(), metadata_path_, wanted_)) stored_ = wanted_;
  return wanted_ == stored_;
}

}  // namespace jackdaw::broker
