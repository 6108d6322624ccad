#include "directory_watch.hpp"

#include <algorithm>
#include <chrono>

namespace jackdaw::broker {
namespace {

constexpr duration patience = std::chrono::seconds(10);

}  // namespace

void directory_watch::suspect(std::size_t directory) {
  if (!shard_.storage().is_failed(directory) && suspects_.insert(directory).second) look();
}

void directory_watch::look() {
  if (checking_.is_idle()) checking_.spawn(check_directories());
}

// Checks again if new suspects came while the worker checked.
task<> directory_watch::check_directories() {
  const auto data = shard_.server().storage;
  std::vector<std::size_t> checked;
  do {
    checked.assign(suspects_.begin(), suspects_.end());
    const auto failures = co_await on_worker(shard_, work_class::bulk, [&] {
      data->remove_replayed_journals();
      return data->check_directories(checked);
    });
    on_checked(checked, failures);
  } while (!std::includes(checked.begin(), checked.end(), suspects_.begin(), suspects_.end()));
}

void directory_watch::on_checked(const std::vector<std::size_t>& suspects,
                                 const std::vector<storage::directory_failure>& failures) {
  for (const auto s : suspects) {
    const auto is_it = [s](const auto& f) { return f.directory == s; };
    if (std::any_of(failures.begin(), failures.end(), is_it)) continue;
    suspects_.erase(s);
    unwritable_since_.erase(s);
  }
  for (const auto& f : failures) {
    if (is_needed(f.directory)) {
      if (!may_recover(f)) shard_.env.fail(f.why);
      continue;
    }
    suspects_.erase(f.directory);
    shard_.storage().set_failed(f.directory);
    shard_.log(log_level::error, "Data directory failed; its replicas are offline until the next restart (path=" +
                                     shard_.storage().directory_path(f.directory) + "): " + to_string(f.why));
    failed_(f.directory);
  }
}

bool directory_watch::is_needed(std::size_t directory) const {
  const auto& s = shard_.storage();
  return directory == s.directory_count() || s.has_metadata(directory) || s.failed_count() + 1 == s.directory_count();
}

bool directory_watch::may_recover(const storage::directory_failure& f) {
  if (f.is_gone) return false;
  const auto since = unwritable_since_.try_emplace(f.directory, shard_.now.steady).first->second;
  return shard_.now.steady - since < patience;
}

}  // namespace jackdaw::broker
