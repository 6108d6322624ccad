#include "jackdaw/tier/discovery.hpp"

#include <algorithm>
#include <iterator>
#include <limits>
#include <map>
#include <string_view>
#include <tuple>
#include <utility>

namespace jackdaw::tier {
namespace {

bool can_follow_log(const metadata::remote_log& known, const segment_index& index) {
  if (index.range.base < known.end) return false;
  if (known.ranges.empty() || index.previous_epoch == leader_epoch{}) return true;
  const auto last = known.ranges.back().last_epoch;
  return index.range.base == known.end ? index.previous_epoch == last : index.previous_epoch >= last;
}

bool is_later_upload(const segment_index* a, const segment_index* b) {
  const auto order = [](const remote_range& r) {
    return std::tuple(r.root.value(), r.upload_epoch, r.base, r.end, r.id.value());
  };
  return order(a->range) > order(b->range);
}

// Adds the valid indexes at or above `from` whose .log object is complete.
result<void> load_complete_indexes(object_store& store, const log_location& where, offset from,
                                   std::span<const object_info> listed, std::vector<segment_index>& found) {
  std::map<std::string_view, std::uint64_t> sizes;
  for (const auto& object : listed) sizes.emplace(object.key, object.size_bytes);
  for (const auto& object : listed) {
    const auto name = parse_object_name(object.key);
    if (!name || name->kind != object_kind::index || name->base < from) continue;
    auto index = load_listed_index(store, where, object);
    if (!index && is_lost(index.error())) continue;
    if (!index) return index.error();
    const auto records = sizes.find(key_of(where, index->range, object_kind::log));
    if (std::cmp_equal(records == sizes.end() ? 0 : records->second, index->range.size_bytes))
      found.push_back(std::move(*index));
  }
  return {};
}

// Adds the indexes of the segments in `root` that start in [from, until).
result<void> load_indexes_in_root(object_store& store, const log_location& where, metadata::root_index root,
                                  offset from, offset until, std::vector<segment_index>& found) {
  std::vector<object_info> listed;
  const auto collect = [&listed, until](const object_info& object) {
    if (const auto name = parse_object_name(object.key); name && name->base < until) listed.push_back(object);
    return true;
  };
  auto done = for_each_object(store, partition_prefix(where, root), collect, key_after(where, root, from));
  if (!done) return done;
  return load_complete_indexes(store, where, from, listed, found);
}

// An index names no previous epoch if all earlier ranges had expired. Any segment of an earlier epoch can precede it.
void link_to_expired(const metadata::remote_log& known, std::span<segment_index> found) {
  std::multimap<offset, leader_epoch> last_epochs;
  for (const auto& index : found) last_epochs.emplace(index.range.end, index.range.last_epoch);
  for (auto& index : found) {
    index.log_start = known.start;
    if (index.previous_epoch != leader_epoch{} || index.range.base <= known.end) continue;
    const auto first_epoch = log::epoch_at(index.epochs, index.range.base).value_or(index.range.last_epoch);
    const auto [first, last] = last_epochs.equal_range(index.range.base);
    for (auto it = first; it != last; ++it) {
      if (it->second <= first_epoch) index.previous_epoch = std::max(index.previous_epoch, it->second);
    }
    if (index.previous_epoch == leader_epoch{}) index.previous_epoch = first_epoch;
  }
}

// In a chain, only linked segments are adjacent.
void drop_untrusted(std::vector<remote_range>& segments, search_scope scope) {
  const auto is_trusted = [scope](const remote_range& r) { return r.root.value() >= scope.first_trusted.value(); };
  auto linked = std::ranges::find_if(segments, is_trusted);
  while (linked != segments.begin() && linked != segments.end() && std::prev(linked)->end == linked->base) --linked;
  segments.erase(std::ranges::lower_bound(segments.begin(), linked, scope.gap_end, {}, &remote_range::base), linked);
}

}  // namespace

std::span<const remote_range> discovered_segments::contiguous_from(offset end) const noexcept {
  std::size_t count = 0;
  for (; count < segments.size() && segments[count].base == end; ++count) end = segments[count].end;
  return std::span(segments).first(count);
}

void discovered_segments::drop_superseded(const log::leader_epochs& epochs, offset log_end) {
  const auto is_superseded = [&](const remote_range& segment) {
    return std::ranges::any_of(epochs.entries(), [&](const log::epoch_start& e) {
      return e.epoch > segment.upload_epoch && e.start_offset < std::min(segment.end, log_end);
    });
  };
  segments.erase(std::ranges::find_if(segments, is_superseded), segments.end());
}

std::optional<discovered_segments::commit> discovered_segments::next_commit(const metadata::remote_log& remote) const {
  const auto* next = range_at(segments, std::max(remote.end, log_start));
  if (next == nullptr) {
    const offset start = std::min(log_start, remote.end);
    if (start <= remote.start) return std::nullopt;
    return commit{metadata::advance_start{start}};
  }
  if (next->base <= remote.end) return commit{metadata::append_range{*next}};
  if (remote.end < log_start) return commit{metadata::advance_start{std::min(log_start, next->base)}};
  return commit{metadata::append_range{hole_before(*next, remote.end, next->base)}, true};
}

remote_range hole_before(const remote_range& next, offset base, offset end) noexcept {
  auto hole = next;
  hole.base = base;
  hole.end = end;
  hole.size_bytes = 1;  // reads skip empty ranges
  hole.max_timestamp = timestamp_ms{-1};
  return hole;
}

metadata::root_index first_root_of_cluster(std::span<const std::string> roots) noexcept {
  const auto cluster_of = [](std::string_view root) { return root.substr(0, root.rfind('-')); };
  auto first = roots.size();
  while (first > 0 && cluster_of(roots[first - 1]) == cluster_of(roots.back())) --first;
  return metadata::root_index{static_cast<std::int32_t>(first)};
}

discovered_segments chain_segments(const metadata::remote_log& known, std::span<const segment_index> found) {
  std::vector<const segment_index*> candidates;
  for (const auto& index : found) {
    if (can_follow_log(known, index)) candidates.push_back(&index);
  }
  std::ranges::sort(candidates, is_later_upload);
  // Two logs with the same epoch at an offset are identical up to that offset.
  std::map<std::pair<offset, leader_epoch>, const segment_index*> by_end;
  for (const auto* index : candidates) by_end.try_emplace({index->range.end, index->range.last_epoch}, index);

  discovered_segments out{{}, known.start};
  const segment_index* first = nullptr;
  for (const auto* index : candidates) {
    // Each further chain must end below the gap at which the previous one stopped.
    if (first != nullptr && (index->range.end >= first->range.base || index->range.last_epoch > first->previous_epoch))
      continue;
    while (index != nullptr) {
      first = index;
      out.segments.push_back(index->range);
      out.log_start = std::max(out.log_start, index->log_start);
      const auto previous = by_end.find({index->range.base, index->previous_epoch});
      index = previous == by_end.end() ? nullptr : previous->second;
    }
  }
  std::ranges::reverse(out.segments);
  return out;
}

result<discovered_segments> discover_segments(object_store& store, const log_location& where,
                                              const metadata::remote_log& known, std::span<const object_info> listed,
                                              expired_segments expired) {
  std::vector<segment_index> found;
  if (const auto loaded = load_complete_indexes(store, where, known.end, listed, found); !loaded) return loaded.error();
  if (expired == expired_segments::include) link_to_expired(known, found);
  return chain_segments(known, found);
}

result<discovered_segments> discover_in_roots(object_store& store, const log_location& where,
                                              const metadata::remote_log& known, search_scope scope) {
  std::vector<segment_index> indexes;
  discovered_segments found{{}, known.start};
  for (auto root = where.own_root().value(); root >= first_root_of_cluster(where.roots).value(); --root) {
    const bool is_trusted = root >= scope.first_trusted.value();
    offset until = is_trusted ? offset{std::numeric_limits<std::int64_t>::max()} : scope.gap_end;
    // This cluster wrote the later roots, so its history continues there, whatever an earlier root has.
    if (!found.segments.empty()) until = found.segments.front().base;
    if (until <= std::max(known.end, found.log_start)) break;
    const auto loaded = load_indexes_in_root(store, where, metadata::root_index{root}, known.end, until, indexes);
    if (!loaded) return loaded.error();
    const offset trusted_start = found.log_start;
    found = chain_segments(known, indexes);
    if (!is_trusted) found.log_start = trusted_start;
  }
  drop_untrusted(found.segments, scope);
  return found;
}

}  // namespace jackdaw::tier
