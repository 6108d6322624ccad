#include "restore_point.hpp"

#include <algorithm>
#include <iterator>
#include <set>

#include "jackdaw/base/quorum_recovery.hpp"
#include "jackdaw/tier/discovery.hpp"

namespace jackdaw::restore {
namespace {

using tier::remote_range;

class partition_survey {
 public:
  partition_survey(tier::object_store& store, const tier::log_location& where, const metadata::remote_log& known,
                   leader_epoch snapshot_epoch, std::span<const tier::object_info> listed,
                   tier::expired_segments expired)
      : store_(store),
        where_(where),
        known_(known),
        snapshot_epoch_(snapshot_epoch),
        listed_(listed),
        expired_(expired),
        start_(known.start),
        end_(known.end) {}

  result<restore_point> run() {
    for (const auto& range : known_.ranges) {
      const auto is_intact = expand(range);
      if (!is_intact) return is_intact.error();
      if (*is_intact && range.level > 0) manifests_.push_back(range);
    }
    // Other roots can have later uploads too, by an original that kept running after an earlier restore.
    const auto own = tier::partition_prefix(where_, where_.own_root());
    const auto rolled = discover(known_, [&own](const auto& object) { return object.key.starts_with(own); });
    if (!rolled) return rolled.error();
    include_last_upload(own);
    std::erase_if(segments_, [this](const remote_range& segment) { return segment.end <= start_; });
    if (expired_ == tier::expired_segments::omit) skip_expired_offsets(own);
    if (const auto checked = drop_unusable_tail(); !checked) return checked.error();
    return restore_point{build_log(), missing_spans(), highest_epoch()};
  }

 private:
  std::uint64_t listed_bytes(const remote_range& segment, tier::object_kind kind) const {
    const auto key = tier::key_of(where_, segment, kind);
    const auto found = std::ranges::lower_bound(listed_, key, {}, &tier::object_info::key);
    return found != listed_.end() && found->key == key ? found->size_bytes : 0;
  }

  // Collects the range's segments that exist. Returns whether all of its manifests are readable.
  result<bool> expand(const remote_range& range) {
    if (range.end <= known_.start) return true;
    if (range.level == 0) {
      const bool is_stored = std::cmp_equal(listed_bytes(range, tier::object_kind::log), range.size_bytes) &&
                             std::cmp_greater(listed_bytes(range, tier::object_kind::index), range.index_bytes);
      if (is_stored || tier::is_accepted_gap(range)) segments_.push_back(range);
      return true;
    }
    const auto children = tier::load_manifest(store_, where_, range);
    if (!children) return tier::is_lost(children.error()) ? replace_manifest(range) : children.error();
    bool is_intact = true;
    for (const auto& child : *children) {
      auto expanded = expand(child);
      if (!expanded) return expanded;
      is_intact = is_intact && *expanded;
    }
    return is_intact;
  }

  result<bool> replace_manifest(const remote_range& manifest) {
    // An inherited root can have segments beyond the point from which a restored cluster continued the log.
    std::set<std::string_view> usable;
    auto limit = manifest.end;
    for (auto root = where_.own_root().value(); root >= 0; --root) {
      const auto prefix = tier::partition_prefix(where_, metadata::root_index{root});
      const auto end = limit;
      for (const auto& object : listed_) {
        const auto name = object.key.starts_with(prefix) ? tier::parse_object_name(object.key) : std::nullopt;
        if (!name || name->end > end) continue;
        usable.insert(object.key);
        if (name->kind != tier::object_kind::manifest) limit = std::min(limit, name->base);
      }
    }
    const auto found = discover({known_.start, manifest.base, {}},
                                [&usable](const tier::object_info& object) { return usable.contains(object.key); });
    if (!found) return found.error();
    return false;
  }

  result<void> discover(const metadata::remote_log& before,
                        const std::function<bool(const tier::object_info&)>& filter) {
    std::vector<tier::object_info> candidates;
    std::ranges::copy_if(listed_, std::back_inserter(candidates), filter);
    const auto found = tier::discover_segments(store_, where_, before, candidates, expired_);
    if (!found) return found.error();
    segments_.insert(segments_.end(), found->segments.begin(), found->segments.end());
    start_ = std::max(start_, found->log_start);
    if (!segments_.empty()) end_ = std::max(end_, segments_.back().end);
    return {};
  }

  // Discovery omits a corrupt last segment, which must still be reported. Older leaders' uploads may have diverged.
  void include_last_upload(const std::string& prefix) {
    const auto epoch = segments_.empty() ? leader_epoch{} : segments_.back().upload_epoch;
    for (const auto& object : listed_) {
      const auto name = object.key.starts_with(prefix) ? tier::parse_object_name(object.key) : std::nullopt;
      if (name && name->kind == tier::object_kind::index && name->base >= end_ && name->upload_epoch >= epoch)
        end_ = name->end;
    }
  }

  // A start mark only explains missing objects, and never drops a segment: a quorum recovery can have lost its commit.
  // Uploads after that recovery can reuse the offsets below the mark, so they invalidate it.
  void skip_expired_offsets(const std::string& prefix) {
    auto epoch = highest_epoch(prefix);
    for (const auto& range : known_.ranges) epoch = std::max(epoch, range.upload_epoch);
    for (const auto& object : listed_) {
      const auto mark = object.key.starts_with(prefix) ? tier::parse_start_mark(object.key) : std::nullopt;
      if (!mark || mark->recoveries < recovery_generation(epoch)) continue;
      // Without segments, the mark is the only record of the offsets that the log has used since the snapshot. After a
      // later quorum recovery, those offsets can belong to new records that are not uploaded yet.
      auto limit = mark->recoveries < recovery_generation(snapshot_epoch_) ? end_ : mark->start;
      if (!segments_.empty()) limit = segments_.front().base;
      start_ = std::max(start_, std::min(mark->start, limit));
      end_ = std::max(end_, start_);
    }
  }

  // Replicas start from the last segment's state, so the partition would stay offline if that were corrupt.
  result<void> drop_unusable_tail() {
    for (; !segments_.empty(); segments_.pop_back()) {
      const auto index = tier::load_index(store_, where_, segments_.back());
      const auto state = index ? tier::load_replica_state(store_, where_, *index) : index.error();
      if (state) break;
      if (!tier::is_lost(state.error())) return state.error();
    }
    return {};
  }

  metadata::remote_log build_log() const {
    metadata::remote_log out;
    out.start = out.end = std::max(start_, segments_.empty() ? end_ : segments_.front().base);
    // deleted_to stays 0, because the original may have left expired objects behind.
    std::int64_t live_bytes = 0;
    std::int32_t live_segments = 0;
    for (const auto& segment : segments_) {
      if (segment.end > out.end) {
        const auto* manifest = tier::range_at(manifests_, segment.base);
        const bool is_listed = manifest != nullptr && manifest->base <= segment.base;
        const auto& next = is_listed && manifest->end <= segments_.back().end ? *manifest : segment;
        if (next.base > out.end) out.ranges.push_back(tier::hole_before(segment, out.end, next.base));
        out.ranges.push_back(next);
        out.end = next.end;
      }
      if (out.ranges.size() > 1) continue;
      live_bytes += segment.size_bytes;
      ++live_segments;
    }
    if (!out.ranges.empty() && out.ranges.front().base < out.start) {
      out.expired_bytes = out.ranges.front().size_bytes - live_bytes;
      out.expired_segments = out.ranges.front().segment_count - live_segments;
    }
    return out;
  }

  std::vector<offset_span> missing_spans() const {
    std::vector<offset_span> spans;
    auto at = start_;
    for (const auto& segment : segments_) {
      if (segment.base > at) spans.push_back({at, segment.base});
      at = segment.end;
    }
    if (end_ > at) spans.push_back({at, end_});
    return spans;
  }

  leader_epoch highest_epoch(std::string_view prefix = {}) const {
    leader_epoch highest;
    for (const auto& object : listed_) {
      if (!object.key.starts_with(prefix)) continue;
      if (const auto name = tier::parse_object_name(object.key)) highest = std::max(highest, name->upload_epoch);
    }
    return highest;
  }

  tier::object_store& store_;
  const tier::log_location& where_;
  const metadata::remote_log& known_;
  leader_epoch snapshot_epoch_;
  std::span<const tier::object_info> listed_;
  tier::expired_segments expired_;
  offset start_;  // the offsets that the bucket should contain
  offset end_;
  std::vector<remote_range> segments_;   // those that exist, ascending
  std::vector<remote_range> manifests_;  // the ranges of `known_` that can still represent their segments
};

}  // namespace

result<restore_point> find_restore_point(tier::object_store& store, const tier::log_location& where,
                                         const metadata::remote_log& known, leader_epoch snapshot_epoch,
                                         std::span<const tier::object_info> listed, tier::expired_segments expired) {
  return partition_survey(store, where, known, snapshot_epoch, listed, expired).run();
}

}  // namespace jackdaw::restore
