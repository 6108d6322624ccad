#include "registration_writer.hpp"

#include <utility>

#include "jackdaw/storage/data_directories.hpp"
#include "metadata_log_name.hpp"

namespace jackdaw::storage {

registration_writer::registration_writer(const data_directories& directories, directory_list_file file,
                                         directory_list list, std::vector<std::string> lock_texts)
    : directories_(directories), file_(std::move(file)), list_(std::move(list)) {
  for (auto& text : lock_texts) locks_.push_back({lock_file::decode(text).registration, std::move(text)});
}

bool registration_writer::record_startup() {
  auto& disk = directories_.disk();
  const auto& path = directories_.metadata_directory();
  // It may have been one of log.dirs. Its epoch is no longer updated, and would make it look stale.
  if (!directories_.find_directory(path)) {
    const auto text = read_lock_text(disk, path);
    if (text && lock_file::decode(*text).registration != broker_epoch{})
      write_lock_text(disk, path, lock_file{{}, path}.encode(), true);
  }
  return write(directories_.epochs().clean_shutdown.value_or(broker_epoch{}), false).list;
}

// One worker writes at a time. A second one does not wait: the first writes its epoch afterwards.
bool registration_writer::record_registration(broker_epoch epoch) {
  auto before = registration_.load();
  while (before < epoch.value() && !registration_.compare_exchange_weak(before, epoch.value())) {
  }
  while (has_registered() && !is_writing_.exchange(true)) {
    const broker_epoch newest{registration_};
    if (write(newest, true).locks) recorded_ = newest.value();
    is_writing_ = false;
    if (registration_ == newest.value()) break;
  }
  return recorded_ == epoch.value();
}

// Without an epoch the file keeps its own, which identifies a stale copy.
bool registration_writer::write_lock(std::size_t directory, broker_epoch epoch, bool is_durable) {
  auto& lock = locks_[directory];
  if (epoch != broker_epoch{}) lock.registration = epoch;
  auto text = lock_file{lock.registration, directories_.metadata_directory()}.encode();
  if (text == lock.text) return true;
  const bool is_written =
      write_lock_text(directories_.disk(), directories_.directory_path(directory), text, is_durable);
  lock.text = is_written ? std::move(text) : std::string();
  return is_written;
}

registration_writer::written registration_writer::write(broker_epoch epoch, bool is_registered) {
  written done;
  // The metadata directory is first, because it would look stale next to a directory with a newer epoch.
  for (const bool has_metadata : {true, false}) {
    const auto next = done.locks ? epoch : broker_epoch{};
    for (std::size_t i = 0; i < locks_.size(); ++i) {
      if (directories_.is_failed(i) || directories_.has_metadata(i) != has_metadata) continue;
      done.locks = write_lock(i, next, is_registered) && done.locks;
    }
  }
  if (is_registered) list_.has_unreported_loss = false;
  // A directory that has returned counts like the others once it durably has the new registration.
  for (auto& entry : list_.entries) {
    const bool is_online = entry.state == directory_state::in_use && directories_.has_directory(entry.id);
    if (is_online && is_registered && done.locks) entry.left_in.reset();
  }
  for (std::size_t i = 0; i < locks_.size(); ++i) {
    if (directories_.is_failed(i)) list_.mark_failed(directories_.directory_path(i));
  }
  const auto log_path = directories_.metadata_directory() + '/' + std::string(metadata_log_name);
  list_.has_metadata_log = list_.has_metadata_log || directories_.disk().exists(log_path);
  done.list = file_.store(list_);
  // Otherwise a directory without the new epoch would look stale, unless the file lists it as away.
  if (done.list && done.locks && epoch != broker_epoch{} && epoch != list_.registration)
    file_.store_registration(list_, epoch);
  return done;
}

}  // namespace jackdaw::storage
