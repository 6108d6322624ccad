#include "usage_table.hpp"

#include <algorithm>
#include <numeric>
#include <tuple>

namespace jackdaw::broker {
namespace {

constexpr std::size_t software_bytes_max = 64;

std::string_view utf8_prefix(std::string_view text, std::size_t max_bytes) noexcept {
  if (text.size() <= max_bytes) return text;
  while (max_bytes > 0 && (static_cast<unsigned char>(text[max_bytes]) & 0xc0) == 0x80) --max_bytes;
  return text.substr(0, max_bytes);
}

}  // namespace

std::size_t usage_table::key_hash::operator()(const usage_key& key) const noexcept {
  const std::hash<std::string_view> hash;
  return (hash(key.principal) * 31 + hash(key.client_id)) * 31 + std::hash<uuid>{}(key.topic);
}

void usage_table::add(const usage_key& key, const usage_source& source, const usage_counts& more, time_point now,
                      usage_hint& hint) {
  if (now >= window_end_) start_window(now);
  if (hint.slot >= slots_.size() || !slots_[hint.slot]->is_used || slots_[hint.slot]->entry.key() != key)
    hint.slot = find_or_insert(key, source);
  auto& found = *slots_[hint.slot];
  found.rank += more.load();
  found.entry.current += more;
  found.entry.has_bytes_in |= more.bytes_in != 0;
  found.entry.has_bytes_out |= more.bytes_out != 0;
  found.entry.last_seen = now;
}

std::vector<const usage_entry*> usage_table::entries(time_point now) {
  if (now >= window_end_) start_window(now);
  std::vector<const usage_entry*> all;
  for (const auto& s : slots_) {
    if (s->is_used) all.push_back(&s->entry);
  }
  return all;
}

// Ranks restart from the last window's load, so that a formerly heavy client does not keep its slot forever.
void usage_table::start_window(time_point now) {
  const bool is_consecutive = now < window_end_ + window;
  for (const auto& s : slots_) {
    s->entry.previous = is_consecutive ? s->entry.current : usage_counts{};
    s->entry.current = {};
    s->rank = s->entry.previous.load();
  }
  previous_evicted_rank_ = is_consecutive ? evicted_rank_ : 0;
  evicted_rank_ = 0;
  window_end_ = now - now.time_since_epoch() % window + window;
}

std::uint32_t usage_table::find_or_insert(const usage_key& key, const usage_source& source) {
  const usage_key stored{utf8_prefix(key.principal, name_bytes_max), utf8_prefix(key.client_id, name_bytes_max),
                         key.topic};
  const auto known = index_.find(stored);
  const bool is_new = known == index_.end();
  const auto position = is_new ? take_slot() : known->second;
  auto& entry = slots_[position]->entry;
  if (is_new) {
    // Assigning each member reuses the memory of the evicted entry's strings.
    entry.principal = stored.principal;
    entry.client_id = stored.client_id;
    entry.topic = stored.topic;
    entry.current = entry.previous = {};
    entry.is_truncated = entry.has_bytes_in = entry.has_bytes_out = false;
    index_.emplace(entry.key(), position);
  }
  entry.is_truncated |= stored.principal.size() != key.principal.size();
  entry.is_truncated |= stored.client_id.size() != key.client_id.size();
  if (is_new || entry.address != source.address) {
    entry.address = source.address;
    entry.software_name = utf8_prefix(source.software_name, software_bytes_max);
    entry.software_version = utf8_prefix(source.software_version, software_bytes_max);
  }
  return position;
}

std::uint32_t usage_table::take_slot() {
  if (free_.empty() && slots_.size() == capacity_) evict_lower_half();
  if (free_.empty()) {
    free_.push_back(static_cast<std::uint32_t>(slots_.size()));
    slots_.push_back(std::make_unique<slot>());
  }
  const auto position = free_.back();
  free_.pop_back();
  slots_[position]->is_used = true;
  slots_[position]->rank = evicted_rank_;
  return position;
}

void usage_table::evict_lower_half() {
  const auto order = [this](std::uint32_t i) { return std::tuple(slots_[i]->rank, slots_[i]->entry.last_seen); };
  free_.resize(slots_.size());
  std::iota(free_.begin(), free_.end(), 0U);
  const auto evicted = (free_.size() + 1) / 2;
  std::ranges::nth_element(free_, free_.begin() + static_cast<std::ptrdiff_t>(evicted - 1), {}, order);
  free_.resize(evicted);
  evicted_rank_ = std::max(evicted_rank_, slots_[free_.back()]->rank);
  for (const auto position : free_) {
    index_.erase(slots_[position]->entry.key());
    slots_[position]->is_used = false;
  }
}

}  // namespace jackdaw::broker
