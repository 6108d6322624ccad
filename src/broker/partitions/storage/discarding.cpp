#include "discarding.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>

#include "context/deleted_logs.hpp"
#include "jackdaw/base/random.hpp"

namespace jackdaw::broker {
namespace {

// Long partition names lose their end, so that file systems take the whole name.
std::string discarded_name(const log::topic_partition& tp, const uuid& unique) {
  constexpr std::size_t name_max = 255;
  const auto suffix = fmt::format(".{}-delete", to_string(unique));
  return log::directory_name(tp).substr(0, name_max - suffix.size()) + suffix;
}

struct renaming {
  std::string from;
  std::string to;
  const unwanted_directory* unwanted;
  result<void> outcome{};
  result<void> marked{};
  bool was_there = false;

  bool is_kept() const { return was_there && unwanted->to_upload && marked; }
};

// A rename can need disk space. The segments go first: after a crash, partition.metadata must still identify them.
result<void> remove_in_place(log::disk& d, const std::string& directory) {
  const auto entries = d.list(directory);
  if (!entries) return entries.error();
  for (const auto& entry : *entries) {
    if (entry.name != "partition.metadata") static_cast<void>(d.remove(directory + '/' + entry.name));
  }
  return d.remove_all(directory);
}

// The journal will not keep the last records for the final upload. After an error, the upload gets what is left.
void sync_last_segments(log::disk& d, const std::string& directory, offset recovery_point) {
  auto entries = d.list(directory);
  if (!entries) return;
  std::ranges::sort(*entries, std::greater(), &log::directory_entry::name);
  for (const auto& entry : *entries) {
    if (!entry.name.ends_with(".log")) continue;
    if (const auto segment = d.open(directory + '/' + entry.name, log::open_mode::write_existing))
      static_cast<void>((*segment)->sync());
    if (entry.name <= fmt::format("{:020}.log", recovery_point.value())) break;
  }
}

void rename_all(log::disk& d, std::vector<renaming>& renamings, timestamp_ms now) {
  std::vector<renaming*> to_keep;
  for (auto& r : renamings) {
    const auto& topic = r.unwanted->topic;
    r.was_there = d.exists(r.from) && log::topic_id_of(d, r.from).value_or(topic) == topic;
    if (r.is_kept()) to_keep.push_back(&r);
  }
  d.do_together(to_keep.size(), [&](std::size_t i) {
    sync_last_segments(d, to_keep[i]->from, to_keep[i]->unwanted->to_upload->recovery_point);
    to_keep[i]->marked = mark_deleted_log(d, to_keep[i]->from, *to_keep[i]->unwanted->to_upload);
  });
  for (auto& r : renamings) {
    if (r.is_kept()) r.to = storage::deleted_log_path(d, log::parent_directory(r.from), r.unwanted->name, now);
    if (r.was_there) r.outcome = d.rename(r.from, r.to);
    if (!r.outcome && r.outcome.error().code == errc::no_space) r.outcome = remove_in_place(d, r.from);
  }
}

// Each path is a job of its own, so that other removals don't wait behind all of a large topic.
task<> remove_in_turn(shard_context& shard, std::vector<std::string> paths) {
  for (; !paths.empty(); paths.pop_back()) {
    co_await on_worker(shard, work_class::removal,
                       [&paths, &disk = shard.disk()] { static_cast<void>(disk.remove_all(paths.back())); });
  }
}

}  // namespace

std::string discarded_path(shard_context& shard, std::size_t directory, const log::topic_partition& tp) {
  return shard.storage().directory_path(directory) + '/' + discarded_name(tp, random_uuid(shard.random));
}

void remove_unused(shard_context& shard, std::vector<std::string> paths) {
  if (!paths.empty()) shard.tasks.spawn(remove_in_turn(shard, std::move(paths)));
}

task<> discard(shard_context& shard, std::vector<unwanted_directory> unwanted) {
  std::vector<renaming> renamings;
  for (const auto& u : unwanted) {
    const auto from = shard.storage().directory_path(u.directory) + '/' + log::directory_name(u.name);
    renamings.push_back({from, discarded_path(shard, u.directory, u.name), &u});
  }
  co_await on_worker(shard, work_class::bulk,
                     [&renamings, now = shard.now.wall, &disk = shard.disk()] { rename_all(disk, renamings, now); });
  std::vector<std::string> to_remove;
  for (auto& r : renamings) {
    if (!r.marked) {
      shard.log(log_level::warning,
                fmt::format("Deleted topic's log removed without its final upload (partition={}): {}",
                            log::directory_name(r.unwanted->name), to_string(r.marked.error())));
    }
    if (!r.outcome) {
      shard.log(log_level::error,
                fmt::format("Failed to delete log (path={}): {}", r.from, to_string(r.outcome.error())));
    } else if (r.was_there && !r.is_kept()) {
      to_remove.push_back(std::move(r.to));
    }
  }
  remove_unused(shard, std::move(to_remove));
}

}  // namespace jackdaw::broker
