// Creating and closing logs, one or very many. Each log syncs its own files: a sync of the whole file system would wait
// for the writes of other programs, too.
#include <set>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/log/jobs.hpp"
#include "jackdaw/log/partition_log.hpp"

namespace jackdaw::log {

namespace {

result<void> sync_new(disk& d, const std::string& directory) {
  auto metadata = d.open(directory + "/partition.metadata", open_mode::write_existing);
  if (metadata) {
    if (auto synced = (*metadata)->sync(); !synced) return synced;
  } else if (metadata.error().code != errc::not_found) {
    return metadata.error();  // a log without a topic id has none
  }
  return d.sync_directory(directory);
}

// Closes the log and syncs all its files, but not the data directory. False if the data directory has no new name of
// this log.
result<bool> close_below_parent(disk& d, partition_log& log) {
  if (auto closed = log.close(false); !closed) return closed.error();
  auto job = log.prepare_flush();
  const bool has_new_name = std::erase(job.directories, parent_directory(log.directory())) != 0;
  if (auto synced = job.run(d); !synced) return synced.error();
  return has_new_name;
}

}  // namespace

std::vector<result<std::unique_ptr<partition_log>>> create_logs(disk& d, std::vector<open_options> wanted) {
  std::vector<result<std::unique_ptr<partition_log>>> made;
  for (std::size_t i = 0; i < wanted.size(); ++i) made.emplace_back(fail(errc::closed, "not created yet"));
  d.do_together(wanted.size(), [&](std::size_t i) {
    wanted[i].is_new = true;
    made[i] = partition_log::open(d, wanted[i]);
    if (!made[i]) return;
    if (auto synced = sync_new(d, wanted[i].directory); !synced) made[i] = synced.error();
  });
  std::set<std::string> parents;
  for (const auto& log : made) {
    if (log) parents.insert(parent_directory((*log)->directory()));
  }
  for (const auto& parent : parents) {
    const auto synced = d.sync_directory(parent);
    for (auto& log : made) {
      if (!log || parent_directory((*log)->directory()) != parent) continue;
      if (synced) {
        (*log)->metadata_synced_ = true;
      } else {
        log = synced.error();
      }
    }
  }
  return made;
}

std::vector<closed_log> close_logs(disk& d, std::vector<std::unique_ptr<partition_log>> logs) {
  struct closing {
    offset synced_before;
    std::string parent;  // empty unless it must be synced, too
  };
  std::vector<closed_log> closed(logs.size());
  std::vector<closing> more(logs.size());
  const auto failed = [&](std::size_t i, const error& why) {
    closed[i].recovery_point = more[i].synced_before;
    closed[i].outcome = why;
  };
  d.do_together(logs.size(), [&](std::size_t i) {
    const auto log = std::move(logs[i]);  // its files go with it: there may be more logs than files open at a time
    JD_ASSERT(log != nullptr, i);
    closed[i] = {log->log_end_offset(), log->log_start_offset()};
    more[i].synced_before = log->recovery_point();
    const auto has_new_name = close_below_parent(d, *log);
    if (!has_new_name) return failed(i, has_new_name.error());
    if (*has_new_name) more[i].parent = parent_directory(log->directory());
  });
  std::set<std::string> parents;
  for (const auto& one : more) parents.insert(one.parent);
  parents.erase("");
  for (const auto& parent : parents) {
    const auto synced = d.sync_directory(parent);
    for (std::size_t i = 0; i < more.size() && !synced; ++i) {
      if (more[i].parent == parent && closed[i].outcome) failed(i, synced.error());
    }
  }
  return closed;
}

}  // namespace jackdaw::log
