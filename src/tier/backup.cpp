#include "jackdaw/tier/backup.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <tuple>
#include <utility>

#include "jackdaw/protocol/record_batch.hpp"
#include "jackdaw/tier/discovery.hpp"

namespace jackdaw::tier {
namespace {

// 'd' is a decimal digit, and 'x' a hexadecimal one.
constexpr std::string_view chain_name_pattern = "dddddddddd-dddddddddd-xxxxxxxxxxxxxxxx";
constexpr std::size_t chain_number_digits = 10;
constexpr std::string_view keep_mark_name = "keep";

bool is_chain_name(std::string_view name) {
  return std::ranges::equal(name, chain_name_pattern, [](char c, char expected) {
    if (expected == '-') return c == '-';
    return (c >= '0' && c <= '9') || (expected == 'x' && c >= 'a' && c <= 'f');
  });
}

std::string_view take_last_key_component(std::string_view& key) {
  const auto slash = key.rfind('/');
  const auto last = key.substr(slash + 1);
  key = key.substr(0, slash == std::string_view::npos ? 0 : slash);
  return last;
}

std::string range_mark_name(offset base, offset end) {
  return fmt::format("{}-{:020}-{:020}", keep_mark_name, base.value(), end.value());
}

std::optional<object_name> parse_range_mark_name(std::string_view file) {
  if (!file.starts_with(keep_mark_name)) return std::nullopt;
  const auto number_after = [file](std::size_t dash) {
    std::int64_t value = 0;
    if (dash != std::string_view::npos) std::from_chars(file.data() + dash + 1, file.data() + file.size(), value);
    return offset{value};
  };
  object_name name{};
  name.base = number_after(file.find('-'));
  name.end = number_after(file.rfind('-'));
  return file == range_mark_name(name.base, name.end) ? std::optional(name) : std::nullopt;
}

// An index whose .log object exists.
struct listed_backup_segment {
  backup_object parsed;
  object_info index;
  std::uint64_t log_bytes = 0;

  // A stale leader's late objects rank below those of its successor. Within a chain, chain_segments() has this order.
  auto rank() const {
    const auto& name = parsed.name;
    return std::tuple(name.upload_epoch, std::string_view(parsed.chain), name.base, name.end, name.id.value());
  }
};

// In key order. A range mark covers expired segments. Also notes the chains and leader epochs of all objects in
// `summary`.
result<std::vector<listed_backup_segment>> list_backup_segments(object_store& store, const log_location& where,
                                                                backup_listing& summary,
                                                                expired_segments expired = expired_segments::omit) {
  std::vector<listed_backup_segment> found;
  std::map<std::string, std::uint64_t> log_sizes;
  std::vector<backup_object> range_marks;
  const auto stem = [](const std::string& key) { return key.substr(0, key.rfind('.')); };
  const auto visit = [&](const object_info& object) {
    auto parsed = parse_backup_key(object.key);
    if (!parsed) return true;
    summary.newest_chain = parsed->chain;
    if (parsed->is_range_mark) {
      range_marks.push_back(std::move(*parsed));
      summary.has_range_marks = true;
      return true;
    }
    if (summary.oldest_chain.empty()) summary.oldest_chain = parsed->chain;
    if (parsed->is_keep_mark) {
      summary.kept.insert(parsed->chain);
      return true;
    }
    summary.newest_epoch = std::max(summary.newest_epoch, parsed->name.upload_epoch);
    if (parsed->name.kind == object_kind::log) {
      log_sizes.emplace(stem(object.key), object.size_bytes);
    } else {
      found.push_back({std::move(*parsed), object});
    }
    return true;
  };
  const auto listed = for_each_object(store, backup_prefix(where.roots.back(), where.topic, where.partition), visit);
  if (!listed) return listed.error();
  if (expired == expired_segments::include) range_marks.clear();
  std::erase_if(found, [&](const auto& segment) {
    return !log_sizes.contains(stem(segment.index.key)) ||
           std::ranges::any_of(range_marks, [&](const auto& mark) { return mark.covers(segment.parsed); });
  });
  for (auto& segment : found) segment.log_bytes = log_sizes.at(stem(segment.index.key));
  return found;
}

// Nothing if the index or the .log object is lost.
result<std::optional<segment_index>> load_backup_index(object_store& store, log_location where,
                                                       const listed_backup_segment& segment) {
  where.backup_chain = segment.parsed.chain;
  auto index = load_listed_index(store, where, segment.index);
  if (!index && !is_lost(index.error())) return index.error();
  if (!index || std::cmp_not_equal(index->range.size_bytes, segment.log_bytes)) return std::optional<segment_index>();
  return std::optional(std::move(*index));
}

std::vector<segment_index> one_backup_history(std::vector<segment_index> found) {
  const auto history = chain_segments({}, found).segments;
  std::erase_if(found, [&](const segment_index& index) {
    const auto* chosen = range_at(history, index.range.base);
    return chosen == nullptr || *chosen != index.range;
  });
  return found;
}

void describe_backup_head(std::span<const listed_backup_segment> listed, const std::string& chain,
                          const std::optional<segment_index>& last, backup_listing& out) {
  std::map<offset, const listed_backup_segment*> by_end;
  for (const auto& segment : listed) {
    if (segment.parsed.chain != chain) continue;
    out.segments.push_back({segment.parsed.name.end, segment.log_bytes});
    auto& best = by_end[segment.parsed.name.end];
    if (best == nullptr || best->rank() < segment.rank()) best = &segment;
  }
  if (!last) return;
  out.head = {chain, last->range.base, last->range.end, last->cleaned_to, last->range.last_epoch};
  out.cleaned_epoch = last->cleaned_epoch;
  // Other marks are assumed, so two logs can have the same one after different removals.
  if (last->removals.id > 0) out.head.source = last->removals;
  while (by_end.contains(out.head.from)) out.head.from = by_end.at(out.head.from)->parsed.name.base;
}

}  // namespace

std::string next_chain_name(leader_epoch epoch, std::string_view newest, std::uint64_t random) {
  std::uint64_t sequence = 0;
  if (is_chain_name(newest)) {
    const auto digits = newest.substr(chain_number_digits + 1, chain_number_digits);
    std::from_chars(digits.data(), digits.data() + digits.size(), sequence);
  }
  return fmt::format("{:010}-{:010}-{:016x}", epoch.value(), sequence + 1, random);
}

std::optional<backup_object> parse_backup_key(std::string_view key) {
  const auto file = take_last_key_component(key);
  const auto marked = parse_range_mark_name(file);
  auto name = marked ? marked : parse_object_name(file);
  if (file == keep_mark_name) name = object_name{};
  const auto chain = take_last_key_component(key);
  const auto partition = take_last_key_component(key);
  const auto topic = take_last_key_component(key);
  if (!name || name->kind == object_kind::manifest || !is_chain_name(chain)) return std::nullopt;
  if (partition.empty() || partition.find_first_not_of("0123456789") != std::string_view::npos) return std::nullopt;
  if (!parse_uuid(topic) || take_last_key_component(key) != "backups") return std::nullopt;
  if (key.find('/') != std::string_view::npos) return std::nullopt;
  return backup_object{std::string(chain), *name, file == keep_mark_name, marked.has_value()};
}

std::string keep_mark_key(const log_location& where, std::string_view chain) {
  return fmt::format("{}{}/{}", backup_prefix(where.roots.back(), where.topic, where.partition), chain, keep_mark_name);
}

std::string range_mark_key(const log_location& where, std::string_view chain, offset base, offset end) {
  return fmt::format("{}{}/{}", backup_prefix(where.roots.back(), where.topic, where.partition), chain,
                     range_mark_name(base, end));
}

result<std::vector<backup_chain>> load_backup_chains(object_store& store, const log_location& where,
                                                     expired_segments expired) {
  backup_listing summary;
  const auto listed = list_backup_segments(store, where, summary, expired);
  if (!listed) return listed.error();
  std::map<std::string, std::vector<segment_index>> by_chain;
  for (const auto& segment : *listed) {
    auto index = load_backup_index(store, where, segment);
    if (!index) return index.error();
    if (*index) by_chain[segment.parsed.chain].push_back(std::move(**index));
  }
  std::vector<backup_chain> chains;
  for (auto& [name, found] : by_chain) {
    chains.push_back({where, one_backup_history(std::move(found))});
    chains.back().where.backup_chain = name;
  }
  std::ranges::sort(chains, std::greater{}, [](const backup_chain& chain) {
    return std::pair(chain.segments.back().range.upload_epoch, std::string_view(chain.where.backup_chain));
  });
  return chains;
}

std::optional<std::span<const segment_index>> segments_for(const backup_chain& chain, offset start, offset end) {
  if (start >= end) return std::span<const segment_index>();
  const auto first =
      std::ranges::partition_point(chain.segments, [start](const auto& index) { return index.range.end <= start; });
  auto last = first;
  for (offset at = start; at < end; at = (last++)->range.end) {
    if (last == chain.segments.end() || last->range.base > at || last->cleaned_to > end) return std::nullopt;
  }
  return std::span<const segment_index>(first, last);
}

result<backup_batches> read_backup(object_store& store, log_location where, offset from) {
  backup_listing unused;
  auto listed = list_backup_segments(store, where, unused);
  if (!listed) return listed.error();
  std::ranges::sort(*listed, [](const auto& a, const auto& b) { return a.rank() > b.rank(); });
  backup_batches none;
  for (const auto& segment : *listed) {
    const auto& name = segment.parsed.name;
    if (name.base > from) none.end = std::min(none.end, name.base);
    if (name.base > from || name.end <= from) continue;
    none.end = std::min(none.end, name.end);
    const auto index = load_backup_index(store, where, segment);
    if (!index) return index.error();
    if (!*index) continue;
    const auto found = std::ranges::upper_bound((*index)->chunks, from, {}, &chunk::end);
    if (found == (*index)->chunks.end()) continue;
    where.backup_chain = segment.parsed.chain;
    auto bytes = get_bytes(store, key_of(where, (*index)->range, object_kind::log), found->position, found->size_bytes);
    if (!bytes && !is_lost(bytes.error())) return bytes.error();
    none.end = std::min(none.end, found->end);
    if (!bytes) continue;
    protocol::batch_iterator batches(*bytes);
    auto batch = batches.next();
    while (batch && *batch && (*batch)->next_offset() <= from) batch = batches.next();
    if (!batch || !*batch) continue;
    if (protocol::validate(**batch))
      return backup_batches{{(*batch)->bytes().begin(), bytes_view(*bytes).end()}, name.end};
    none.end = std::min(none.end, (*batch)->next_offset());
  }
  return none;
}

result<backup_listing> list_backup(object_store& store, const log_location& where) {
  backup_listing out;
  const auto listed = list_backup_segments(store, where, out);
  if (!listed) return listed.error();
  std::map<std::string, const listed_backup_segment*> last_by_chain;
  const listed_backup_segment* newest = nullptr;
  for (const auto& segment : *listed) {
    if (out.kept.contains(segment.parsed.chain)) continue;
    auto& last = last_by_chain[segment.parsed.chain];
    if (last == nullptr || last->rank() < segment.rank()) last = &segment;
    if (newest == nullptr || newest->rank() < segment.rank()) newest = &segment;
  }
  for (const auto& [chain, last] : last_by_chain) {
    const auto loaded = load_backup_index(store, where, *last);
    if (!loaded) return loaded.error();
    const auto& index = *loaded;
    out.tips.push_back({chain, last->parsed.name.end, index ? index->log_start : offset{0},
                        index ? index->range.last_epoch : leader_epoch{}});
    if (last == newest) describe_backup_head(*listed, chain, index, out);
  }
  return out;
}

}  // namespace jackdaw::tier
