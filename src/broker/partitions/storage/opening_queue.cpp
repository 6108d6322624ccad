#include "opening_queue.hpp"

#include <utility>

#include "jackdaw/base/assert.hpp"

namespace jackdaw::broker {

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
