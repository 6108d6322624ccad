#include "expired_records.hpp"

#include <algorithm>
#include <deque>
#include <set>

#include "jackdaw/tier/discovery.hpp"
#include "jackdaw/tier/location.hpp"
#include "restore_point.hpp"
#include "tails.hpp"

namespace jackdaw::restore {
namespace {

// The segments of one history of a log, ascending. A new chain starts at the log start offset, so older records can be
// in any earlier chain, and so can records that an unclean election has replaced.
class backup_history {
 public:
  backup_history(offset start, offset end) : start_(start), end_(end) {}

  // Returns whether the chain has the tail's objects.
  bool select(const tier::backup_chain& chain, const std::set<std::string_view>& keys) {
    for (const auto& index : chain.segments) {
      if (const segment s{&chain, &index}; keys.contains(s.key())) segments_.push_back(s);
    }
    return !segments_.empty();
  }

  // Takes as much as possible from an older chain. The newer one can lack a tombstone or a transaction marker whose
  // earlier records had expired.
  void prepend(const tier::backup_chain& chain) {
    const offset covered = segments_.empty() ? end_ : segments_.front().index->range.base;
    if (covered <= start_ || chain.segments.front().range.base >= covered) return;
    auto last = chain.segments.begin();
    while (last != chain.segments.end() && can_use(*last, covered)) {
      const bool follows_gap = last == chain.segments.begin() || std::prev(last)->range.end < last->range.base;
      if (follows_gap && last->range.base >= covered) break;
      ++last;
    }
    if (last == chain.segments.begin()) return;
    const offset junction = std::min(std::prev(last)->range.end, end_);
    while (!segments_.empty() && std::min(segments_.front().index->range.end, end_) <= junction) segments_.pop_front();
    while (last != chain.segments.begin() && std::prev(last)->range.end > start_)
      segments_.push_front({&chain, &*--last});
  }

  void replace(restore_point& point) const {
    auto& tail = *point.tail;
    if (!segments_.empty()) tail.start = std::min(tail.start, std::max(start_, segments_.front().index->range.base));
    tail.sources.clear();
    point.log.start = point.log.end = tail.start;
    std::vector<offset_span> missing;
    offset at = start_;
    for (const auto& s : segments_) {
      if (s.index->range.base > at) missing.push_back({at, s.index->range.base});
      at = std::max(at, s.index->range.end);
      add_source(tail, s.key(), *s.index);
    }
    if (at < end_) missing.push_back({at, end_});
    std::ranges::copy_if(point.missing, std::back_inserter(missing), [this](const auto& s) { return s.base >= end_; });
    point.missing = std::move(missing);
  }

 private:
  struct segment {
    const tier::backup_chain* chain;
    const tier::segment_index* index;

    std::string key() const { return tier::key_of(chain->where, index->range, tier::object_kind::log); }
  };

  // Two logs with the same leader epoch at an offset are identical up to it.
  bool can_use(const tier::segment_index& index, offset covered) const {
    if (index.range.base >= end_ || index.cleaned_to > end_) return false;
    if (segments_.empty()) return true;
    const offset end = std::min(index.range.end, end_);
    if (end <= covered) return index.range.last_epoch <= epoch_before(*segments_.front().index, covered + 1);
    const auto same =
        std::ranges::partition_point(segments_, [end](const segment& s) { return s.index->range.end < end; });
    return same != segments_.end() && same->index->range.base < end &&
           epoch_before(*same->index, end) == epoch_before(index, end);
  }

  offset start_;
  offset end_;
  std::deque<segment> segments_;
};

void prepend_expired_backup(std::span<const tier::backup_chain> chains, offset start, restore_point& point) {
  std::set<std::string_view> keys;
  for (const auto& source : point.tail->sources) keys.insert(source.key);
  backup_history history(start, point.tail->end);
  // Newer chains can be from after the restore point.
  const auto own = keys.empty() ? chains.begin()
                                : std::ranges::find_if(chains, [&](const auto& c) { return history.select(c, keys); });
  if (own == chains.end()) return;
  for (const auto& chain : std::span(own, chains.end())) history.prepend(chain);
  history.replace(point);
}

result<std::vector<tier::object_info>> list_in_all_roots(tier::object_store& store, const tier::log_location& where) {
  std::vector<tier::object_info> listed;
  const auto add = [&listed](const tier::object_info& object) {
    listed.push_back(object);
    return true;
  };
  for (std::int32_t root = 0; root <= where.own_root().value(); ++root) {
    const auto done = tier::for_each_object(store, tier::partition_prefix(where, metadata::root_index{root}), add);
    if (!done) return done.error();
  }
  std::ranges::sort(listed, {}, &tier::object_info::key);
  return listed;
}

}  // namespace

offset earlier_state::start_of(const partition_key& key) const {
  const auto sampled = sampled_starts.find(key.second);
  const offset start = metadata::log_or_empty(source.image->find_remote_log(key.first, key.second)).start;
  return sampled == sampled_starts.end() ? start : std::max(start, sampled->second);
}

result<earlier_state> load_earlier_state(tier::object_store& store, snapshot source, const uuid& topic) {
  earlier_state state{std::move(source), {}};
  const auto listed = list_checkpoints(store, state.source.image->remote_roots().back());
  if (!listed) return listed.error();
  // The newest ones lack a partition that was offline.
  for (const auto& stored : *listed) {
    const auto loaded = tier::load_checkpoint(store, stored.checkpoint);
    if (!loaded && !tier::is_lost(loaded.error())) return loaded.error();
    if (!loaded) continue;
    bool lacks_samples = false;
    for (const auto& sample : loaded->logs) {
      if (sample.topic != topic) continue;
      if (!sample.is_missing) state.sampled_starts.emplace(sample.partition, sample.start);
      lacks_samples = lacks_samples || !state.sampled_starts.contains(sample.partition);
    }
    if (!lacks_samples) break;
  }
  return state;
}

result<void> add_expired_segments(tier::object_store& store, const metadata::image& image, const earlier_state& earlier,
                                  survey& bucket) {
  const auto& before = *earlier.source.image;
  for (auto& [key, point] : bucket.partitions) {
    const auto where = tier::location_of(image, key.first, key.second);
    if (!where || point.tail || point.start() <= earlier.start_of(key)) continue;
    const bool is_same_log = before.remote_generation_of(key.first) == where->generation;
    auto known = metadata::log_or_empty(is_same_log ? before.find_remote_log(key.first, key.second) : nullptr);
    known.start = earlier.start_of(key);
    const auto listed = list_in_all_roots(store, *where);
    if (!listed) return listed.error();
    const auto epoch = image.find_partition(key.first, key.second)->leader_epoch;
    auto found = find_restore_point(store, *where, known, epoch, *listed, tier::expired_segments::include);
    if (!found) return found.error();
    // The newer snapshot can have segments that this search cannot verify, such as those of an earlier root.
    if (found->log.ranges.empty() || (!point.log.ranges.empty() && found->end() < point.end())) continue;
    point = std::move(*found);
    point.uploaded_end = point.end();
  }
  return {};
}

result<void> add_expired_backups(tier::object_store& store, const metadata::image& image, const earlier_state& earlier,
                                 survey& bucket) {
  for (auto& [key, point] : bucket.partitions) {
    if (!point.tail || !point.log.ranges.empty() || point.start() <= earlier.start_of(key)) continue;
    const tier::log_location where{image.remote_roots(), key.first, {}, key.second};
    const auto chains = tier::load_backup_chains(store, where, tier::expired_segments::include);
    if (!chains) return chains.error();
    prepend_expired_backup(*chains, earlier.start_of(key), point);
  }
  return {};
}

}  // namespace jackdaw::restore
