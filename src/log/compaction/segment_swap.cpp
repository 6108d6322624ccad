#include "jackdaw/log/segment_swap.hpp"

#include "jackdaw/base/assert.hpp"
#include "recovery.hpp"
#include "segment.hpp"
#include "swap_names.hpp"

namespace jackdaw::log {

result<void> move_once(disk& d, const std::string& from, const std::string& to) {
  auto moved = d.rename(from, to);
  return !moved && moved.error().code == errc::not_found && d.exists(to) ? result<void>{} : moved;
}

result<void> move_if_there(disk& d, const std::string& from, const std::string& to) {
  auto moved = d.rename(from, to);
  return !moved && moved.error().code == errc::not_found ? result<void>{} : moved;
}

result<void> segment_swap::run(disk& d) {
  JD_ASSERT(!replaced.empty(), directory);
  while (!is_done()) {
    if (auto done = do_step(d); !done) return done;
    // The renames of a step are on the disk before the next one begins.
    if (auto synced = d.sync_directory(directory); !synced) return synced;
    ++step_;
  }
  return {};
}

result<void> segment_swap::do_step(disk& d) {
  const auto name = [this](const char* suffix) { return segment_path(directory, replaced.front(), suffix); };
  switch (step_) {
    case 0:
      if (auto removed = remove_strangers(d); !removed) return removed;
      for (const char* suffix : {".index", ".timeindex", ".txncrc", ".txnindex"}) {
        if (auto moved = move_if_there(d, name(suffix) + cleaned_suffix, name(suffix) + swap_suffix); !moved)
          return moved;
      }
      return {};
    case 1: return move_once(d, name(".log") + cleaned_suffix, name(".log") + swap_suffix);
    case 2: return put_old_away(d);
    case 3:
      if (auto moved = move_if_there(d, name(".index") + swap_suffix, name(".index")); !moved) return moved;
      return move_if_there(d, name(".timeindex") + swap_suffix, name(".timeindex"));
    case 4:
      if (auto moved = move_if_there(d, name(".txncrc") + swap_suffix, name(".txncrc")); !moved) return moved;
      return move_if_there(d, name(".txnindex") + swap_suffix, name(".txnindex"));
    default: return move_once(d, name(".log") + swap_suffix, name(".log"));
  }
}

// Removes files of compactions that were given up: beside a .swap file they would tell recovery to undo the swap.
result<void> segment_swap::remove_strangers(disk& d) const {
  auto entries = d.list(directory);
  if (!entries) return entries.error();
  const std::string own = segment_path("", replaced.front(), "").substr(1);
  for (const auto& entry : *entries) {
    if (!entry.name.ends_with(cleaned_suffix) || entry.name.starts_with(own)) continue;
    // The removal checkpoint and the journal ID only look unfinished, for other programs.
    if (base_of_file(entry.name) == offset{INT64_MAX}) continue;
    if (auto removed = d.remove(directory + '/' + entry.name); !removed) return removed;
  }
  return {};
}

result<void> segment_swap::put_old_away(disk& d) {
  const auto put_away = [&](const std::string& name) -> result<void> {
    auto moved = d.rename(name, name + put_away_suffix);
    if (moved) deleted.push_back(name + put_away_suffix);
    return !moved && moved.error().code == errc::not_found ? result<void>{} : moved;
  };
  for (const offset base : replaced) {
    for (const char* suffix : segment_suffixes) {
      if (auto done = put_away(segment_path(directory, base, suffix)); !done) return done;
    }
  }
  return {};
}

}  // namespace jackdaw::log
