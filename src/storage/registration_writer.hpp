// Keeps the lock files and the directory list current, so that the next startup can recognize stale and missing
// directories. It owns the process's only directory list. Every call waits for the disks.
#pragma once

#include <atomic>
#include <cstdint>
#include <string>
#include <vector>

#include "directory_files.hpp"

namespace jackdaw::storage {

class data_directories;

class registration_writer {
 public:
  // `lock_texts` has the lock file of each of log.dirs. `directories` outlives the writer.
  registration_writer(const data_directories& directories, directory_list_file file, directory_list list,
                      std::vector<std::string> lock_texts);

  // Once, before any other call. True if the directory list is stored.
  bool record_startup();
  // On any worker thread. False unless every online directory has this epoch afterwards.
  bool record_registration(broker_epoch epoch);
  bool has_registered() const noexcept { return registration_ != -1; }

 private:
  struct stored_lock {
    broker_epoch registration;
    std::string text;  // empty after a failed write
  };
  struct written {
    bool locks = true;
    bool list = false;
  };
  written write(broker_epoch epoch, bool is_registered);
  bool write_lock(std::size_t directory, broker_epoch epoch, bool is_durable);

  const data_directories& directories_;
  std::atomic<std::int64_t> registration_ = -1;  // of this process
  std::atomic<std::int64_t> recorded_ = -1;      // the last one that all lock files have
  std::atomic<bool> is_writing_ = false;         // the worker that sets it owns the members below
  directory_list_file file_;
  directory_list list_;
  std::vector<stored_lock> locks_;
};

}  // namespace jackdaw::storage
