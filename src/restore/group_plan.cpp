#include "group_plan.hpp"

#include <algorithm>
#include <map>
#include <tuple>

#include "jackdaw/metadata/group_changes.hpp"
#include "jackdaw/metadata/link_records.hpp"

namespace jackdaw::restore {
namespace {

// The newest snapshot defines the groups, and the checkpoint has their progress. Progress that is newer than the
// checkpoint becomes the log start offset, because a consumer without an offset may start at the end.
//
// All timestamps become `now`, so that the outage does not count toward the retention of offsets.
class group_planner {
 public:
  group_planner(const snapshot& source, const survey& bucket, producer_id next, timestamp_ms now, plan& out)
      : source_(source),
        progress_(bucket.checkpoint ? *bucket.checkpoint : source),
        bucket_(bucket),
        next_(next),
        now_(now),
        out_(out) {}

  producer_id run() {
    for (const auto& r : progress_.records) read_progress(r);
    for (const auto& r : source_.records) {
      if (const auto* transaction = std::get_if<metadata::transaction_stored>(&r)) add(*transaction);
      if (const auto* classic = std::get_if<metadata::group_stored>(&r)) add(*classic);
      if (const auto* assigned = std::get_if<metadata::group_changed>(&r)) add(*assigned->change);
    }
    for (const auto& r : progress_.records) {
      if (const auto* transaction = std::get_if<metadata::transaction_stored>(&r)) add(*transaction);
      if (const auto* offsets = std::get_if<metadata::offsets_committed>(&r)) add(*offsets);
      const auto* pending = std::get_if<metadata::offsets_pending>(&r);
      if (pending != nullptr && committing_.contains(pending->producer_id))
        add(metadata::offsets_committed{pending->group, pending->offsets});
    }
    if (bucket_.checkpoint) {
      for (const auto* state : {&source_, &progress_}) add_later_offsets(*state);
    }
    return next_;
  }

 private:
  using group_partition = std::tuple<std::string, uuid, partition_id>;

  void read_progress(const metadata::record& r) {
    if (const auto* stored = std::get_if<metadata::transaction_stored>(&r)) {
      if (stored->state == metadata::transaction_state::prepare_commit) committing_.insert(stored->producer_id);
      if (stored->state == metadata::transaction_state::ongoing)
        out_.open_transactions.push_back(stored->transactional_id);
    }
    const auto* changed = std::get_if<metadata::group_changed>(&r);
    const auto* share =
        changed != nullptr ? std::get_if<metadata::share_group_change>(&changed->change->what) : nullptr;
    if (share == nullptr) return;
    for (const auto& state : share->partitions)
      shares_[{changed->change->group, state.topic, state.partition}] = &state;
  }

  // A new producer ID fences the old producer, whatever epoch it reached after the snapshot. Partition leaders complete
  // the transactions that are open at their restore points.
  void add(const metadata::transaction_stored& before) {
    if (!fenced_.insert(before.transactional_id).second) return;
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
      share_groups_.insert(change.group);
      for (auto& partition : share->partitions) clamp_share(change.group, partition);
    }
    out_.records.emplace_back(
        metadata::group_changed{std::make_shared<const metadata::group_change>(std::move(change))});
  }

  // Another topic may have reused the name since the checkpoint.
  const metadata::topic* topic_of(const snapshot& state, const metadata::committed_offset& entry) const {
    if (bucket_.checkpoint && entry.topic_id != uuid{}) return source_.image->find_topic(entry.topic_id);
    const auto* named = state.image->find_topic(entry.topic);
    return named != nullptr ? source_.image->find_topic(named->id()) : nullptr;
  }

  void add(metadata::offsets_committed commit) {
    // The group ID was reused after the checkpoint.
    if (share_groups_.contains(commit.group)) return;
    std::erase_if(commit.offsets, [this](const auto& entry) {
      return topic_of(progress_, entry) == nullptr && source_.image->find_topic(entry.topic) != nullptr;
    });
    for (auto& entry : commit.offsets) restore_offset(commit.group, topic_of(progress_, entry), entry);
    append(std::move(commit));
  }

  void add_later_offsets(const snapshot& state) {
    const auto add_missing = [&](const std::string& group, const std::vector<metadata::committed_offset>& offsets) {
      metadata::offsets_committed commit{group, {}};
      for (auto entry : offsets) {
        const auto* topic = topic_of(state, entry);
        if (topic == nullptr || restored_offsets_.contains({group, topic->id(), entry.partition})) continue;
        rewind(group, *topic, entry.partition, entry.offset);
        entry.metadata.clear();  // Kafka Streams stores its stream time here
        restore_offset(group, topic, entry);
        commit.offsets.push_back(std::move(entry));
      }
      if (!share_groups_.contains(group)) append(std::move(commit));
    };
    for (const auto& r : state.records) {
      if (const auto* offsets = std::get_if<metadata::offsets_committed>(&r))
        add_missing(offsets->group, offsets->offsets);
      if (const auto* pending = std::get_if<metadata::offsets_pending>(&r))
        add_missing(pending->group, pending->offsets);
    }
  }

  void append(metadata::offsets_committed commit) {
    if (commit.offsets.empty()) return;
    out_.groups.insert(commit.group);
    out_.records.emplace_back(std::move(commit));
  }

  void restore_offset(const std::string& group, const metadata::topic* topic, metadata::committed_offset& entry) {
    const auto committed_at = std::exchange(entry.committed_at, now_);
    // Clients would detect a truncation if the restored log lacks that epoch.
    entry.leader_epoch = {};
    if (topic == nullptr) return;
    if (bucket_.checkpoint && entry.offset >= offset{0}) restored_offsets_.emplace(group, topic->id(), entry.partition);
    clamp(group, *topic, entry.partition, entry.offset);
    // A link may replace an offset from before a failback, which the new timestamp would hide.
    const auto* mirror = source_.image->find_mirror(topic->id());
    if (mirror != nullptr && mirror->predates_failback(committed_at)) entry.is_mirrored = true;
  }

  // New records reuse the offsets from the end, and must not count as acknowledged.
  void clamp_share(const std::string& group, metadata::share_partition_change& state) {
    const auto* topic = source_.image->find_topic(state.topic);
    if (topic == nullptr) return;
    if (bucket_.checkpoint) {
      const auto found = shares_.find({group, state.topic, state.partition});
      if (found != shares_.end() && found->second->start >= offset{0}) {
        state.start = found->second->start;
        state.batches = found->second->batches;
      } else {
        rewind(group, *topic, state.partition, state.start);
        state.batches.clear();
      }
    }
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

  offset_span restored_span(const metadata::topic& topic, partition_id p) const {
    const auto found = bucket_.partitions.find({topic.id(), p});
    if (found == bucket_.partitions.end()) return {offset{0}, offset{0}};
    return {found->second.start(), found->second.end()};
  }

  void move_offset(const std::string& group, const metadata::topic& topic, partition_id p, offset& at, offset to) {
    if (at < offset{0} || at == to) return;
    if (at < to) out_.skipping_groups.emplace(group, skip_reason::offset_moved_forward);
    out_.moved_offsets.push_back({group, topic.name(), p, std::exchange(at, to), to});
  }

  void rewind(const std::string& group, const metadata::topic& topic, partition_id p, offset& at) {
    move_offset(group, topic, p, at, restored_span(topic, p).base);
  }

  // Returns the partition's end offset.
  offset clamp(const std::string& group, const metadata::topic& topic, partition_id p, offset& at) {
    const auto span = restored_span(topic, p);
    move_offset(group, topic, p, at, std::clamp(at, span.base, span.end));
    // Nothing records where a group writes its results, so any lost record can be one of them.
    if (at > span.base && (!bucket_.checkpoint || !bucket_.incomplete_topics.empty()))
      out_.skipping_groups.emplace(group,
                                   bucket_.checkpoint ? skip_reason::records_not_restored : skip_reason::no_checkpoint);
    return span.end;
  }

  const snapshot& source_;
  const snapshot& progress_;
  const survey& bucket_;
  producer_id next_;
  timestamp_ms now_;
  plan& out_;
  std::set<producer_id> committing_;
  std::set<std::string> fenced_;
  std::set<std::string> share_groups_;
  std::map<group_partition, const metadata::share_partition_change*> shares_;
  std::set<group_partition> restored_offsets_;
};

}  // namespace

producer_id plan_groups(const snapshot& source, const survey& bucket, producer_id next, timestamp_ms now, plan& out) {
  return group_planner(source, bucket, next, now, out).run();
}

}  // namespace jackdaw::restore
