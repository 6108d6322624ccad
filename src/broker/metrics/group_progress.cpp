#include <algorithm>
#include <unordered_map>

#include "group_metrics.hpp"
#include "jackdaw/coordinator/runtime/stored_kinds.hpp"

namespace jackdaw::broker {
namespace {

using end_map = std::unordered_map<partition_key, const partition_end*, partition_key_hash>;

// How far a group has read of a partition.
struct progress {
  offset next;
  std::int64_t done_beyond = 0;  // records from `next` on that are done with
};

// Goes through the offsets of one group after the other; those of a topic come together.
class progress_writer {
 public:
  progress_writer(const group_progress& all, const end_map& ends, metrics::consumer_rates& paces, chosen_samples& out)
      : all_(all), ends_(ends), paces_(paces), out_(out) {}

  void begin(std::string_view group) { group_ = group; }

  void add(const metadata::topic& topic, partition_id partition, const progress& at) {
    const auto leader = topic.partition(partition).leader;
    if (leader != all_.self && !(all_.is_controller && leader.value() < 0)) return;
    if (topic_ != &topic) end_topic();
    topic_ = &topic;
    const bool is_reported = reported_ < all_.reported_rows_max;
    is_reported ? ++reported_ : ++unreported_;
    const auto labels = is_reported ? out_.keep({group_, topic.name(), label_value(partition.value())}) : label_set{};
    if (is_reported) out_.add(metric::committed_offset, at.next.value(), labels);
    offsets_ += at.next.value();
    if (is_reported && topic.partition(partition).is_unallocated) out_.add(metric::lag, 0, labels);
    const auto end = ends_.find({topic.id(), partition});
    if (end == ends_.end()) return;
    // A commit may be newer than the high watermark that is known here.
    const auto lag = std::max<std::int64_t>(end->second->high_watermark - at.next - at.done_beyond, 0);
    if (is_reported) out_.add(metric::lag, lag, labels);
    lag_ += lag;
    position_.offsets += at.next.value();
    const auto unread = end->second->gap.skip(std::max(at.next, end->second->log_start));
    const bool is_behind = lag > 0 && unread < end->second->high_watermark;
    position_.ends += at.next.value() + (is_behind ? lag : 0);
    position_.partitions += (static_cast<std::uint64_t>(partition.value()) + 1) * 0x9e3779b97f4a7c15ULL;
    if (!is_behind) return;
    auto since = end->second->trail.time_of(unread);
    if (since.value < 0) since = end->second->gap.last_record_at;  // the log has had no append since the start
    oldest_ms_ = std::max<std::int64_t>(oldest_ms_, 1);            // 0 means that no record waits, also to the alerts
    if (since.value >= 0) oldest_ms_ = std::max(oldest_ms_, all_.now.wall.value - since.value);
  }

  void end_topic() {
    if (topic_ == nullptr) return;
    const auto labels = out_.keep({group_, topic_->name()});
    out_.add(metric::committed_offset_sum, offsets_, labels);
    out_.add(metric::lag_sum, lag_, labels);
    out_.add(metric::lag_time, static_cast<double>(oldest_ms_) / 1000, labels);
    if (position_.partitions != 0 && out_.wants_any({metric::catch_up_time, metric::consumed})) {
      const auto pace = paces_.note(group_, topic_->name(), position_, all_.now.steady);
      if (pace.seconds_to_end) out_.add(metric::catch_up_time, *pace.seconds_to_end, labels);
      out_.add(metric::consumed, pace.consumed, labels);
    }
    topic_ = nullptr;
    offsets_ = lag_ = oldest_ms_ = 0;
    position_ = {};
  }
  void add_totals() {
    out_.add(metric::untold_offsets, unreported_);
    paces_.forget_old(all_.now.steady);
  }

 private:
  const group_progress& all_;
  const end_map& ends_;
  metrics::consumer_rates& paces_;
  chosen_samples& out_;
  std::string_view group_;
  const metadata::topic* topic_ = nullptr;
  std::size_t reported_ = 0;
  std::size_t unreported_ = 0;
  // Sums of the topic.
  std::int64_t offsets_ = 0;
  std::int64_t lag_ = 0;
  std::int64_t oldest_ms_ = 0;
  metrics::group_position position_;
};

}  // namespace

void group_progress::add_to(chosen_samples& out, const partition_ends& ends, metrics::consumer_rates& paces) const {
  if (!out.wants_any({metric::committed_offset, metric::lag, metric::committed_offset_sum, metric::lag_sum,
                      metric::lag_time, metric::catch_up_time, metric::consumed, metric::untold_offsets}))
    return;
  end_map end_of;
  if (!groups.groups().empty()) end_of.reserve(ends.size());
  for (const auto& end : ends) {
    if (!groups.groups().empty()) end_of.emplace(end.partition, &end);
  }
  progress_writer writer(*this, end_of, paces, out);
  for (auto group = groups.groups().begin(); group != groups.groups().end(); ++group) {
    writer.begin(group.key());
    const auto& offsets = group.value()->offsets();
    for (auto at = offsets.begin(); at != offsets.end(); ++at) {
      const auto* topic = image->find_topic(at.key().topic);
      if (topic != nullptr && topic->has(at.key().partition))
        writer.add(*topic, at.key().partition, {at.value().offset});
    }
    // Share groups commit no offsets: their progress is in their own state.
    if (const auto* share = coordinator::stored_as<coordinator::stored_share_group>(group.value().get())) {
      for (auto at = share->partitions().begin(); at != share->partitions().end(); ++at) {
        const auto* topic = image->find_topic(at.key().topic);
        const auto& state = *at.value();
        if (topic != nullptr && topic->has(at.key().partition) && state.start.value() >= 0)
          writer.add(*topic, at.key().partition, {state.start, state.complete_count});
      }
    }
    writer.end_topic();
  }
  writer.add_totals();
}

}  // namespace jackdaw::broker
