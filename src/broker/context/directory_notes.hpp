// What a process writes down about its data directories, so that the next start can tell whether they have everything:
// the note in each of them (directory_note.hpp), and `data-directories` beside the metadata log
// (known_directories.hpp).
#pragma once

#include <atomic>
#include <optional>
#include <string>
#include <vector>

#include "directory_note.hpp"
#include "known_directories.hpp"

namespace jackdaw::broker {

class storage;

// Waits for disks. After take_over(): any worker thread.
class directory_notes {
 public:
  // `before`: as the last run left the file; `now`: as this start has found the directories. The file says that from
  // here on, before a directory is opened: once a node uses one that an operator has formatted, nothing else says what
  // it replaces. `of` outlives the notes.
  directory_notes(const storage& of, std::string metadata_path, known_directories before, known_directories now);

  // Once, when the directories are open: reads their notes, and writes what is known now.
  void take_over();
  // As take_over() left them.
  const known_directories& known() const noexcept { return known_; }
  // The epoch of the last registration, if the directories that are there are from its clean shutdown.
  std::optional<broker_epoch> kept_epoch() const noexcept { return kept_epoch_; }
  // The newest registration that a directory's note named at the start; -1: none.
  broker_epoch noted_epoch() const noexcept { return noted_epoch_; }
  // The epoch of the last clean end, while this process has not been registered; else -1.
  broker_epoch untouched_epoch() const noexcept;
  // Whether a directory is away, or was given up since the last run.
  bool lacks_directory() const;

  // False: not every directory that can be used notes this epoch.
  bool note_registered(broker_epoch epoch);

 private:
  std::optional<broker_epoch> find_kept_epoch() const;
  bool write_in_turn();
  bool write(broker_epoch epoch, bool is_registered);
  bool write_note_of(std::size_t directory, broker_epoch epoch, bool durable);
  void clear_note_of_metadata_directory() const;
  bool store_directories();

  const storage& storage_;
  const std::string metadata_path_;
  const known_directories before_;
  known_directories known_;
  std::optional<broker_epoch> kept_epoch_;
  broker_epoch noted_epoch_;

  std::atomic<std::int64_t> registered_as_ = -1;  // this process
  std::atomic<std::int64_t> written_as_ = -1;     // the last registration that all notes have
  std::atomic<bool> is_writing_ = false;          // the worker that sets it owns the members below
  known_directories wanted_;
  known_directories stored_;
  std::vector<directory_note> notes_;  // as they were read or written last
};

}  // namespace jackdaw::broker
