#include "jackdaw/audit/aggregator.hpp"

#include <algorithm>
#include <functional>
#include <iterator>
#include <utility>

namespace jackdaw::audit {
namespace {

std::size_t hash_of_access(const access& key) noexcept {
  auto hash = static_cast<std::size_t>(key.result);
  for (const auto text :
       {key.principal, key.token_id, key.host, key.client_id, key.operation, key.resource_name, key.detail})
    hash = hash * 31 + std::hash<std::string_view>{}(text);
  return hash;
}

bool is_same_access(const record& known, const access& key) noexcept {
  const auto& who = known.who;
  const bool is_same_resource = known.resources.empty() ? key.resource_type.empty()
                                                        : known.resources[0].type == key.resource_type &&
                                                              known.resources[0].name == key.resource_name;
  return is_same_resource && who.principal == key.principal && who.token_id == key.token_id && who.host == key.host &&
         who.listener == key.listener && who.client_id == key.client_id && who.mechanism == key.mechanism &&
         who.path == key.path && known.operation == key.operation && known.action == key.action &&
         known.result == key.result && known.error == key.error && known.detail == key.detail &&
         std::equal(who.groups.begin(), who.groups.end(), key.groups.begin(), key.groups.end());
}

bool has_lower_partition(const offset_range& a, const offset_range& b) noexcept { return a.partition < b.partition; }

bool is_permitted_access(const record& entry) noexcept {
  return entry.result == outcome::success && !entry.resources.empty();
}

// Returns whether the record is full.
bool add_ranges(record& to, std::span<const offset_range> ranges) {
  const bool is_read = to.action == activity::read;
  bool is_full = false;
  for (const auto& range : ranges) {
    if (!merge_range(to.ranges, range, is_read ? SIZE_MAX : aggregator::max_write_ranges)) to.has_widened_ranges = true;
    if (!is_read || to.ranges.size() < aggregator::max_read_ranges) continue;
    const auto [begin, end] = std::equal_range(to.ranges.begin(), to.ranges.end(), range, has_lower_partition);
    is_full = is_full || static_cast<std::size_t>(end - begin) >= aggregator::max_read_ranges;
  }
  return is_full;
}

}  // namespace

record record_of(const access& key, timestamp_ms time) {
  return {.time = time,
          .who = {.principal = std::string(key.principal),
                  .groups = std::vector<std::string>(key.groups.begin(), key.groups.end()),
                  .token_id = std::string(key.token_id),
                  .host = std::string(key.host),
                  .listener = std::string(key.listener),
                  .client_id = std::string(key.client_id),
                  .mechanism = std::string(key.mechanism),
                  .path = key.path},
          .operation = std::string(key.operation),
          .action = key.action,
          .result = key.result,
          .error = std::string(key.error),
          .detail = std::string(key.detail)};
}

std::size_t memory_size(const record& entry) noexcept {
  const auto& who = entry.who;
  auto bytes = sizeof(record) + who.principal.size() + who.token_id.size() + who.host.size() + who.listener.size() +
               who.client_id.size() + who.mechanism.size() + entry.operation.size() + entry.error.size() +
               entry.detail.size() + entry.ranges.capacity() * sizeof(offset_range);
  const auto& known = who.identity;
  bytes += known.full_name.size() + known.email.size() + known.user_name.size() + known.directory_id.size();
  for (const auto& group : who.groups) bytes += sizeof(std::string) + group.size();
  for (const auto& one : entry.resources) bytes += sizeof(one) + one.type.size() + one.name.size() + one.error.size();
  return bytes;
}

bool merge_range(std::vector<offset_range>& ranges, offset_range added, std::size_t max_per_partition) {
  if (added.first.value() < 0 || added.last < added.first) return true;
  const auto [begin, end] = std::equal_range(ranges.begin(), ranges.end(), added, has_lower_partition);
  const auto from = std::find_if(begin, end, [&](const offset_range& r) { return added.first - r.last <= 1; });
  const auto to = std::find_if(from, end, [&](const offset_range& r) { return r.first - added.last > 1; });
  if (from != to) {
    from->first = std::min(from->first, added.first);
    from->last = std::max(std::prev(to)->last, added.last);
    ranges.erase(std::next(from), to);
    return true;
  }
  if (static_cast<std::size_t>(end - begin) < max_per_partition) {
    ranges.insert(from, added);
    return true;
  }
  if (from == end || (from != begin && added.first - std::prev(from)->last < from->first - added.last)) {
    std::prev(from)->last = added.last;
  } else {
    from->first = added.first;
  }
  return false;
}

void aggregator::add(const access& key, timestamp_ms now, std::span<const offset_range> ranges) {
  const auto hash = hash_of_access(key);
  for (auto [it, end] = entries_.equal_range(hash); it != end; ++it) {
    auto& known = it->second;
    auto& pending = known.pending;
    if (!is_same_access(pending, key)) continue;
    known.is_active = true;
    if (pending.count++ == 0) pending.time = now;
    pending.last_time = now;
    const auto capacity = pending.ranges.capacity();
    const bool is_full = add_ranges(pending, ranges);
    const auto growth = (pending.ranges.capacity() - capacity) * sizeof(offset_range);
    if (growth == 0 && !is_full) return;
    known.bytes += growth;
    bytes_of(pending) += growth;
    if (has_space(pending, 0) && !is_full) return;
    bytes_of(pending) -= known.bytes;
    out_.submit(std::move(pending));
    entries_.erase(it);
    return;
  }
  auto first = record_of(key, now);
  first.kind = record_kind::data_access;
  first.last_time = now;
  if (!key.resource_type.empty())
    first.resources.push_back({.type = std::string(key.resource_type), .name = std::string(key.resource_name)});
  remember(hash, first);
  add_ranges(first, ranges);
  out_.submit(std::move(first));
}

void aggregator::flush() {
  for (auto it = entries_.begin(); it != entries_.end();) {
    auto& known = it->second;
    if (known.pending.count > 0) out_.submit(known.pending);
    known.pending.count = 0;
    known.pending.ranges.clear();
    known.pending.has_widened_ranges = false;
    if (std::exchange(known.is_active, false)) {
      ++it;
    } else {
      bytes_of(known.pending) -= known.bytes;
      it = entries_.erase(it);
    }
  }
}

void aggregator::remember(std::size_t hash, const record& first) {
  const auto bytes = memory_size(first) + sizeof(offset_range);
  if (!has_space(first, bytes)) return;
  auto& pending = entries_.emplace(hash, entry{first, bytes, true})->second.pending;
  pending.count = 0;
  pending.ranges.reserve(1);
  bytes_of(first) += bytes;
}

std::size_t& aggregator::bytes_of(const record& kind) noexcept {
  return is_permitted_access(kind) ? success_bytes_ : other_bytes_;
}

bool aggregator::has_space(const record& kind, std::size_t bytes) noexcept {
  return bytes_of(kind) + bytes <= (is_permitted_access(kind) ? max_bytes_ / 4 * 3 : max_bytes_ / 4);
}

}  // namespace jackdaw::audit
