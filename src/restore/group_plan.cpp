#include "group_plan.hpp"

#include <algorithm>

#include "jackdaw/metadata/group_changes.hpp"
#include "jackdaw/metadata/link_records.hpp"

namespace jackdaw::restore {
namespace {

// All timestamps become `now`, so that the outage does not count toward the retention of offsets.
class group_planner {
 public:
  group_planner(const snapshot& source, const survey& bucket, producer_id next, timestamp_ms now, plan& out)
      : source_(source), bucket_(bucket), next_(next), now_(now), out_(out) {}

  producer_id run() {
    for (const auto& r : source_.records) {
      if (const auto* transaction = std::get_if<metadata::transaction_stored>(&r)) add(*transaction);
    }
    for (const auto& r : source_.records) {
      if (const auto* classic = std::get_if<metadata::group_stored>(&r)) add(*classic);
      if (const auto* assigned = std::get_if<metadata::group_changed>(&r)) add(*assigned->change);
      if (const auto* offsets = std::get_if<metadata::offsets_committed>(&r)) add(*offsets);
      const auto* pending = std::get_if<metadata::offsets_pending>(&r);
      if (pending != nullptr && committing_.contains(pending->producer_id))
        add(metadata::offsets_committed{pending->group, pending->offsets});
    }
    return next_;
  }

 private:
  // A new producer ID fences the old producer, whatever epoch it reached after the snapshot. Partition leaders complete
  // the transactions that are open at their restore points.
  void add(const metadata::transaction_stored& before) {
    if (before.state == metadata::transaction_state::prepare_commit) committing_.insert(before.producer_id);
    if (before.state == metadata::transaction_state::ongoing) out_.open_transactions.push_back(before.transactional_id);
    metadata::transaction_stored after;
    after.transactional_id = before.transactional_id;
    after.producer_id = std::exchange(next_, next_ + 1);
    after.producer_epoch = producer_epoch{0};
    after.timeout_ms = before.timeout_ms;
    after.changed_at = now_;
    out_.records.emplace_back(std::move(after));
  }

  void add(const metadata::group_stored& g) {
    out_.groups.insert(g.group);
    out_.records.emplace_back(metadata::group_stored{g.group, g.protocol_type, g.generation, {}, {}, now_, {}});
  }

  void add(metadata::group_change change) {
    out_.groups.insert(change.group);
    const auto remove_members = [this](auto& group) {
      group.members.clear();
      group.head.state_since = now_;
    };
    if (auto* consumer = std::get_if<metadata::consumer_group_change>(&change.what)) remove_members(*consumer);
    if (auto* streams = std::get_if<metadata::streams_group_change>(&change.what)) {
      remove_members(streams->members);
      streams->members.head.shutdown_by.clear();
    }
    if (auto* share = std::get_if<metadata::share_group_change>(&change.what)) {
      remove_members(share->group);
      for (auto& partition : share->partitions) clamp_share(change.group, partition);
    }
    out_.records.emplace_back(
        metadata::group_changed{std::make_shared<const metadata::group_change>(std::move(change))});
  }

  void add(metadata::offsets_committed commit) {
    out_.groups.insert(commit.group);
    for (auto& entry : commit.offsets) {
      const auto committed_at = std::exchange(entry.committed_at, now_);
      // Clients would detect a truncation if the restored log lacks that epoch.
      entry.leader_epoch = {};
      const auto* topic = source_.image->find_topic(entry.topic);
      if (topic == nullptr) continue;
      clamp(commit.group, *topic, entry.partition, entry.offset);
      // A link may replace an offset from before a failback, which the new timestamp would hide.
      const auto* mirror = source_.image->find_mirror(topic->id());
      if (mirror != nullptr && !mirror->forks.empty() && committed_at < mirror->since) entry.is_mirrored = true;
    }
    out_.records.emplace_back(std::move(commit));
  }

  // New records reuse the offsets from the end, and must not count as acknowledged.
  void clamp_share(const std::string& group, metadata::share_partition_change& state) {
    const auto* topic = source_.image->find_topic(state.topic);
    if (topic == nullptr) return;
    const auto end = clamp(group, *topic, state.partition, state.start);
    for (auto& batch : state.batches) {
      batch.first = std::max(batch.first, state.start);
      batch.last = std::min(batch.last, end - 1);
    }
    std::erase_if(state.batches, [](const auto& batch) { return batch.first > batch.last; });
    state.complete_count = 0;
    for (const auto& batch : state.batches) {
      using enum metadata::share_record_state;
      if (batch.state == acknowledged || batch.state == archived)
        state.complete_count += static_cast<std::int32_t>(batch.last.value() - batch.first.value() + 1);
    }
  }

  // Returns the partition's end offset.
  offset clamp(const std::string& group, const metadata::topic& topic, partition_id p, offset& at) {
    const auto found = bucket_.partitions.find({topic.id(), p});
    const bool is_tiered = found != bucket_.partitions.end();
    const auto end = is_tiered ? found->second.log.end : offset{0};
    const auto to = std::clamp(at, is_tiered ? found->second.log.start : end, end);
    if (at >= offset{0} && at != to) out_.moved_offsets.push_back({group, topic.name(), p, std::exchange(at, to), to});
    return end;
  }

  const snapshot& source_;
  const survey& bucket_;
  producer_id next_;
  timestamp_ms now_;
  plan& out_;
  std::set<producer_id> committing_;
};

}  // namespace

producer_id plan_groups(const snapshot& source, const survey& bucket, producer_id next, timestamp_ms now, plan& out) {
  return group_planner(source, bucket, next, now, out).run();
}

}  // namespace jackdaw::restore
