// Collects what link::fetch_state needs to know before a mirror passes a compaction gap.
#include <fmt/format.h>

#include "entry/shard_calls.hpp"
#include "mirror_fetcher.hpp"

namespace jackdaw::broker {
namespace {

// A probe usually needs only its first batch.
constexpr std::size_t first_probe_bytes = 4 << 10;
constexpr int throttled_probes_max = 3;

struct stored_mirror {
  std::vector<link::open_transaction> open;
  timestamp_ms copy_began;
  std::shared_ptr<log::timestamp_lookup> newest{};
  std::optional<broker_id> absent_follower{};  // one that has not fetched from this leader
};

// Runs on the owner. Nothing unless it leads the mirror, and the log still ends at `end`.
struct read_stored_mirror {
  partition_key key;
  offset end;
  bool needs_timestamp;

  std::optional<stored_mirror> operator()(shard_state& owner) const {
    const auto position = owner.partitions.mirrors().position(key);
    if (!position || position->log_end != end) return std::nullopt;
    const auto& hosted = *owner.partitions.find_open(key);
    const auto& log = *hosted.log;
    if (log.is_truncating()) return std::nullopt;
    const auto& mirror = *owner.image->find_mirror(key.topic_id);
    const auto index = static_cast<std::size_t>(key.partition.value());
    const offset fork = index < mirror.forks.size() ? mirror.forks[index].end : offset{0};
    // A failback keeps the records before the fork point.
    stored_mirror out{{}, fork > offset{0} && end >= fork ? timestamp_ms{-1} : mirror.since};
    for (const auto& p : log.describe_producers()) {
      if (p.transaction_start != no_offset)
        out.open.push_back({p.id, p.epoch, p.coordinator_epoch, p.transaction_start});
    }
    if (needs_timestamp) out.newest = std::make_shared<log::timestamp_lookup>(log.find_max_timestamp(end));
    for (const broker_id id : owner.image->find_partition(key.topic_id, key.partition)->replicas) {
      if (id != owner.node_id() && !hosted.as_leading()->core.follower_end(id)) out.absent_follower = id;
    }
    return out;
  }
};

}  // namespace

task<> mirror_fetcher::check_gaps(broker_id broker, std::int16_t version, link::fetch_effects* effects) {
  for (auto& gap : effects->gaps) {
    const auto problem = co_await check_gap(broker, version, &gap, effects);
    if (!problem) continue;
    log_failure(*problem);
    state_.on_gap_failure(gap.key, *problem, shard_.now.steady);
    effects->record_bytes = 0;  // a smaller response leaves more memory for the probes
  }
}

task<std::optional<std::string>> mirror_fetcher::check_gap(broker_id broker, std::int16_t version, link::gap_check* gap,
                                                           link::fetch_effects* effects) {
  const read_stored_mirror read{{gap->key.topic, gap->key.partition}, gap->write.from, gap->needs_timestamp};
  const auto found = co_await unless_stalled(shard_, shard_.owner_of(gap->key.topic, gap->key.partition), read);
  if (!found || !*found) co_return std::string();
  const auto& stored = **found;
  link::mirror_history history{.now = shard_.now.wall, .copy_began = stored.copy_began};
  if (stored.newest) {
    const auto newest = co_await on_worker(shard_, work_class::read, [&stored] { return stored.newest->run(); });
    if (!newest) co_return "failed to read the mirror's largest timestamp: " + newest.error().detail;
    if (*newest) history.newest = (*newest)->timestamp;
  }
  link::missed_markers markers(gap->write.batches, gap->write.from, gap->write.source_log_start, stored.open);
  auto problem = co_await find_markers(broker, version, gap, &markers);
  // An absent follower's log may extend past the gap with the same leader epochs, so it would never fetch the marker.
  if (!problem && !gap->is_harmless && markers.first_removed() && stored.absent_follower) {
    problem = fmt::format(
        "waiting for the replica on broker {}, which could miss an abort marker; start that broker, "
        "or reassign the partition",
        stored.absent_follower->value());
  }
  if (!problem) state_.on_gap(*gap, history, markers, *effects, shard_.now.steady);
  co_return problem;
}

// The fetched batches must be older than the probes, so they stay in memory meanwhile.
task<std::optional<std::string>> mirror_fetcher::find_markers(broker_id broker, std::int16_t version,
                                                              link::gap_check* gap, link::missed_markers* markers) {
  const version_range versions{version, version};
  std::size_t max_bytes = first_probe_bytes;
  int throttled = 0;
  while (const auto from = markers->next_probe()) {
    const auto request = gap->probe(*from, static_cast<std::int32_t>(max_bytes));
    const auto response = co_await client_->call(broker, versions, &request);
    if (!response) co_return response.error().detail;
    count_received(response->frame->size());
    const auto problem = gap->on_probe(response->body, *markers);
    const auto throttle = std::chrono::milliseconds(std::clamp(response->body.throttle_time_ms, 0, 30'000));
    throttled = problem.empty() ? 0 : throttled + 1;
    // A source that enforces a quota returns no records.
    if (!problem.empty() && (throttle.count() == 0 || throttled > throttled_probes_max)) co_return problem;
    if (throttle.count() != 0) co_await pause(shard_, throttle);
    max_bytes = std::min(16 * max_bytes, fair_fetch_bytes());
  }
  co_return std::nullopt;
}

}  // namespace jackdaw::broker
