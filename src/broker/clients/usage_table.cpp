#include "usage_table.hpp"

#include <algorithm>
#include <bit>
#include <tuple>

#include "jackdaw/base/utf8.hpp"

namespace jackdaw::broker {
namespace {

constexpr std::size_t software_bytes_max = 64;

std::size_t hash_usage_key(const usage_key& key) noexcept {
  const std::hash<std::string_view> hash;
  return (hash(key.principal) * 31 + hash(key.client_id)) * 31 + std::hash<uuid>{}(key.topic);
}

}  // namespace

void usage_table::add(const usage_key& key, const usage_source& source, const usage_counts& more, time_point now,
                      usage_hint& hint) {
  if (now >= window_end_) start_window(now);
  if (hint.slot >= slots_.size() || !slots_[hint.slot].is_used || slots_[hint.slot].entry.key() != key)
    hint.slot = find_or_insert(key, source);
  auto& found = slots_[hint.slot];
  found.rank += more.load();
  found.entry.current += more;
  found.entry.has_written |= more.record_bytes_in != 0;
  found.entry.has_read |= more.record_bytes_in == 0;
  found.entry.last_seen = now;
}

std::vector<const usage_entry*> usage_table::entries(time_point now) {
  if (now >= window_end_) start_window(now);
  std::vector<const usage_entry*> all;
  for (const auto& s : slots_) {
    if (s.is_used) all.push_back(&s.entry);
  }
  return all;
}

// Ranks restart from the last window's load, so that a formerly heavy client does not keep its slot forever.
void usage_table::start_window(time_point now) {
  const bool is_consecutive = now < window_end_ + window;
  for (auto& s : slots_) {
    s.entry.previous = is_consecutive ? s.entry.current : usage_counts{};
    s.entry.current = {};
    s.rank = s.entry.previous.load();
  }
  previous_evicted_rank_ = is_consecutive ? evicted_rank_ : 0;
  evicted_rank_ = 0;
  window_end_ = now - now.time_since_epoch() % window + window;
}

// The bucket that has the key's slot, or else the empty one where it belongs.
std::uint32_t& usage_table::bucket_of(const usage_key& key, std::size_t hash) noexcept {
  for (auto at = hash;; ++at) {
    auto& bucket = index_[at & (index_.size() - 1)];
    if (bucket == no_slot || (slots_[bucket].hash == hash && slots_[bucket].entry.key() == key)) return bucket;
  }
}

std::uint32_t usage_table::find_or_insert(const usage_key& key, const usage_source& source) {
  if (index_.empty()) index_.assign(std::bit_ceil(4 * capacity_), no_slot);
  const usage_key stored{utf8_prefix(key.principal, name_bytes_max), utf8_prefix(key.client_id, name_bytes_max),
                         key.topic};
  const auto hash = hash_usage_key(stored);
  const auto known = bucket_of(stored, hash);
  const bool is_new = known == no_slot;
  const auto position = is_new ? take_slot() : known;
  auto& entry = slots_[position].entry;
  if (is_new) {
    bucket_of(stored, hash) = position;  // take_slot() may have rebuilt the index
    slots_[position].hash = hash;
    // Assigning each member reuses the memory of the evicted entry's strings.
    entry.principal = stored.principal;
    entry.client_id = stored.client_id;
    entry.topic = stored.topic;
    entry.current = entry.previous = {};
    entry.is_truncated = entry.has_written = entry.has_read = false;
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
    slots_.emplace_back();
  }
  const auto position = free_.back();
  free_.pop_back();
  slots_[position].is_used = true;
  slots_[position].rank = evicted_rank_;
  return position;
}

void usage_table::evict_lower_half() {
  std::vector<std::tuple<std::uint64_t, time_point, std::uint32_t>> order;
  order.reserve(slots_.size());
  for (std::uint32_t i = 0; i < slots_.size(); ++i) order.emplace_back(slots_[i].rank, slots_[i].entry.last_seen, i);
  const auto last_evicted = order.begin() + (std::ssize(order) - 1) / 2;
  std::ranges::nth_element(order, last_evicted);
  evicted_rank_ = std::max(evicted_rank_, std::get<0>(*last_evicted));
  std::ranges::fill(index_, no_slot);
  for (auto at = order.begin(); at != order.end(); ++at) {
    const auto position = std::get<2>(*at);
    auto& s = slots_[position];
    s.is_used = at > last_evicted;
    if (s.is_used) {
      bucket_of(s.entry.key(), s.hash) = position;
    } else {
      free_.push_back(position);
    }
  }
}

void shard_usage::count(const usage_key& client, const usage_source& source, usage_counts total,
                        request_topics& by_topic, time_point now, usage_hints& hints) {
  by_topic.for_each([&](const topic_bytes& bytes) {
    const usage_counts counts{.bytes_in = bytes.in,
                              .bytes_out = bytes.out,
                              .requests = 1,
                              .throttle_ms = total.throttle_ms,
                              .record_bytes_in = bytes.in,
                              .record_bytes_out = bytes.out};
    topics.add({client.principal, client.client_id, bytes.topic}, source, counts, now, hints.topic);
    total.record_bytes_in += bytes.in;
    total.record_bytes_out += bytes.out;
  });
  if (total.record_bytes_in + total.record_bytes_out == 0) total.other_load = total.load();
  clients.add(client, source, total, now, hints.client);
  principals.add({client.principal, {}}, source, total, now, hints.principal);
}

}  // namespace jackdaw::broker
