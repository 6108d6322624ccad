#include "log_opening.hpp"

#include <algorithm>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/log/handover.hpp"
#include "jackdaw/log/journaled_log.hpp"

namespace jackdaw::broker {

void log_opening::run(storage& s) {
  open(s);
  sync(s);
}

void log_opening::sync(storage& s) {
  // If this repair fails, flush_rounds tries again.
  if (log && (*log)->needs_repair()) static_cast<void>((*log)->repair_now());
  if (!log) return;
  const auto release_journal = [&] { s.earlier_journal(directory).release(log::journal_id_of(**log)); };
  if (!(*log)->needs_repair() && !(*log)->wants_flush()) release_journal();
  if (!(*log)->wants_flush()) return;
  // The recovered records are synced here: else another crash might lose them, and the files would stay open until a
  // later sync.
  const auto job = (*log)->prepare_flush();
  if (auto synced = job.run(s.disk())) {
    (*log)->flush_done(job);
    release_journal();
  } else {
    (*log)->flush_failed(job, synced.error());
  }
  (*log)->release_files();
}

void log_opening::open(storage& s) {
  if (auto there = how.must_exist ? s.check_place(directory) : s.check_new_log(directory, name); !there) {
    log = there.error();
    return;
  }
  const auto known_before = log::handed_over_high_watermark(s.disk(), how.directory);
  log = log::partition_log::open(s.disk(), how, &report);
  if (log) high_watermark = std::max(high_watermark, known_before);
  // A log start beyond the log's end is another topic's, or a power cut took the records before it: the records that
  // are left stay.
  if (log && uncertain_log_start > (*log)->log_start_offset() && uncertain_log_start <= (*log)->log_end_offset())
    static_cast<void>((*log)->move_log_start(uncertain_log_start));
  // The log must not grow past the rejected start while that is still on the disk.
  if (log && uncertain_log_start > (*log)->log_end_offset()) {
    if (auto allowed = s.check_new_log(directory, name); !allowed) {
      log = allowed.error();
      return;
    }
  }
  if (log) unverified = log::find_last_batch_after_gap(**log, high_watermark);
  if (log || log.error().code != errc::invalid_argument) return;
  // The directory belongs to another topic of the same name, whose deletion this broker hasn't seen: it is put aside.
  if (auto allowed = s.check_new_log(directory, name); !allowed) {
    log = allowed.error();
    return;
  }
  const auto aside = log::orphan_directory_name(name, log::orphan_reason::unknown_topic, how.now);
  auto path = s.directory_path(directory) + '/' + aside;
  if (auto renamed = s.disk().rename(how.directory, path); !renamed) {
    log = renamed.error();
    return;
  }
  orphan = std::move(path);
  orphan_bytes = log::size_of(s.disk(), orphan);
  how.must_exist = how.clean_shutdown = false;
  how.recovery_point = how.log_start_offset = offset{0};
  report = {};
  log = log::partition_log::open(s.disk(), how, &report);
}

std::optional<std::vector<opened_function>> opening_queue::let_in(const partition_key& key) {
  auto held = held_back_.extract(key);
  return held ? std::optional(std::move(held.mapped())) : std::nullopt;
}

void opening_queue::ask(const partition_key& key, opened_function then) {
  if (const auto held = held_back_.find(key); held != held_back_.end()) return held->second.push_back(std::move(then));
  auto& o = openings_[key];
  if (!o.is_running && o.waiting.empty()) urgent_.push_back(key);
  o.waiting.push_back(std::move(then));
}

void opening_queue::ask_in_background(const partition_key& key) {
  const auto [at, added] = openings_.try_emplace(key);
  at->second.is_in_background = true;
  if (added) background_.push_back(key);
}

void opening_queue::ask_quietly(const partition_key& key) {
  if (!is_held_back(key) && openings_.try_emplace(key).second) background_.push_back(key);
}

void opening_queue::begin_making(const partition_key& key) {
  const auto [at, added] = openings_.try_emplace(key);
  JD_ASSERT(added, key.partition.value());
  at->second.is_running = true;
}

// Returns whether a log is left.
bool opening_queue::skip_stale(std::deque<partition_key>& from) {
  for (; !from.empty(); from.pop_front()) {
    const auto found = openings_.find(from.front());
    if (found != openings_.end() && !found->second.is_running) return true;
  }
  return false;
}

std::optional<partition_key> opening_queue::next() {
  if (!has_next()) return std::nullopt;
  auto& from = urgent_.empty() ? background_ : urgent_;
  const auto key = from.front();
  from.pop_front();
  openings_.at(key).is_running = true;
  return key;
}

void opening_queue::postpone(const partition_key& key) {
  auto& o = openings_.at(key);
  o.is_running = false;
  (o.waiting.empty() ? background_ : urgent_).push_front(key);
}

opening_queue::ended opening_queue::finished(const partition_key& key) {
  auto node = openings_.extract(key);
  JD_ASSERT(node && node.mapped().is_running, key.partition.value());
  auto& o = node.mapped();
  return {std::move(o.waiting), std::move(o.dropped), o.is_in_background};
}

std::vector<opened_function> opening_queue::drop(const partition_key& key, removed_log log) {
  const auto found = openings_.find(key);
  if (found == openings_.end()) return {};
  auto waiting = std::move(found->second.waiting);
  found->second.waiting.clear();
  if (found->second.is_running) {
    found->second.dropped = std::make_unique<removed_log>(std::move(log));
  } else {
    openings_.erase(found);
  }
  return waiting;
}

bool opening_queue::is_dropped(const partition_key& key) const {
  const auto found = openings_.find(key);
  return found != openings_.end() && found->second.dropped != nullptr;
}

std::vector<opened_function> opening_queue::give_up() {
  std::vector<opened_function> waiting;
  for (auto at = openings_.begin(); at != openings_.end();) {
    if (at->second.is_running) {
      ++at;
      continue;
    }
    for (auto& w : at->second.waiting) waiting.push_back(std::move(w));
    at = openings_.erase(at);
  }
  for (auto& [key, held] : std::exchange(held_back_, {})) {
    for (auto& w : held) waiting.push_back(std::move(w));
  }
  urgent_.clear();
  background_.clear();
  return waiting;
}

}  // namespace jackdaw::broker
