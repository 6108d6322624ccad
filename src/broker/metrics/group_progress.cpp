#include <algorithm>
#include <unordered_map>

#include "group_metrics.hpp"

namespace jackdaw::broker {
namespace {

using end_map = std::unordered_map<partition_key, const partition_end*, partition_key_hash>;

// Goes through the offsets of one group after the other; those of a topic come together.
class progress_writer {
 public:
  progress_writer(const group_progress& all, const end_map& ends, metrics::consumer_rates& paces, chosen_samples& out)
      : all_(all), ends_(ends), paces_(paces), out_(out) {}

  void begin(std::string_view group) { group_ = group; }

  void add(const metadata::topic& topic, partition_id partition, const read_progress& at) {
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
    const auto [lag, oldest_ms] = lag_at(*end->second, at, all_.now.wall);
    if (is_reported) out_.add(metric::lag, lag, labels);
    lag_ += lag;
    position_.offsets += at.next.value();
    position_.ends += at.next.value() + (oldest_ms > 0 ? lag : 0);
    position_.partitions += (static_cast<std::uint64_t>(partition.value()) + 1) * 0x9e3779b97f4a7c15ULL;
    oldest_ms_ = std::max(oldest_ms_, oldest_ms);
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

bool group_progress::is_wanted(const chosen_samples& out) {
  return out.wants_any({metric::committed_offset, metric::lag, metric::committed_offset_sum, metric::lag_sum,
                        metric::lag_time, metric::catch_up_time, metric::consumed, metric::untold_offsets});
}

void group_progress::add_to(chosen_samples& out, const partition_ends& ends, metrics::consumer_rates& paces) const {
  if (!is_wanted(out)) return;
  end_map end_of;
  if (!groups.groups().empty()) end_of.reserve(ends.size());
  for (const auto& end : ends) {
    if (!groups.groups().empty()) end_of.emplace(end.partition, &end);
  }
  progress_writer writer(*this, end_of, paces, out);
  for (auto group = groups.groups().begin(); group != groups.groups().end(); ++group) {
    writer.begin(group.key());
    for_each_progress(*group.value(), *image, [&writer](const auto&... row) { writer.add(row...); });
    writer.end_topic();
  }
  writer.add_totals();
}

}  // namespace jackdaw::broker
