// Collects what link::fetch_state needs to know before a mirror passes a compaction gap.
#include <fmt/format.h>

#include "entry/shard_calls.hpp"
#include "links_feature.hpp"
#include "mirror_fetcher.hpp"
#include "topic_sync.hpp"

namespace jackdaw::broker {
namespace {

// A probe usually needs only its first batch.
constexpr std::size_t first_probe_bytes = 4 << 10;
constexpr int throttled_probes_max = 3;
constexpr std::size_t checkpointed_topics_max = 100;  // per request

struct stored_mirror {
  std::vector<link::open_transaction> open;
  link::mirror_history history;
  std::shared_ptr<log::timestamp_lookup> newest{};
  std::optional<broker_id> absent_follower{};  // one that has not fetched from this leader
};

// Runs on the owner. Nothing unless it leads the mirror, and the log still ends at `end`.
struct read_stored_mirror {
  partition_key key;
  offset end;
  bool needs_history;

  std::optional<stored_mirror> operator()(shard_state& owner) const {
    const auto position = mirrors_of(owner).position(key);
    if (!position || position->log_end != end) return std::nullopt;
    const auto& hosted = *owner.partitions.find_open(key);
    const auto& log = hosted.log();
    if (log.is_truncating()) return std::nullopt;
    const auto& mirror = *owner.image->find_mirror(key.topic_id);
    const auto index = static_cast<std::size_t>(key.partition.value());
    // A failback keeps the records before the fork point.
    const bool is_failback = index < mirror.forks.size() && mirror.forks[index].common_end() > offset{0};
    stored_mirror out{{},
                      {.now = owner.now.wall,
                       .copy_began = is_failback ? timestamp_ms{-1} : mirror.since,
                       .checkpoint = mirror.checkpoint_of(key.partition),
                       .earlier_retention_ms = mirror.earlier_delete_retention_ms}};
    for (const auto& p : log.describe_producers()) {
      if (p.transaction_start != no_offset)
        out.open.push_back({p.id, p.epoch, p.coordinator_epoch, p.transaction_start});
    }
    if (needs_history && is_failback) out.newest = std::make_shared<log::timestamp_lookup>(log.find_max_timestamp(end));
    for (const broker_id id : owner.image->find_partition(key.topic_id, key.partition)->replicas) {
      if (id != owner.node_id() && !hosted.as_leading()->core.follower_end(id)) out.absent_follower = id;
    }
    return out;
  }
};

}  // namespace

// The fetched batches must be older than the probes, so they stay in memory meanwhile.
template <class Search>
task<std::optional<std::string>> mirror_fetcher::probe(broker_id broker, std::int16_t version, link::gap_check* gap,
                                                       Search* search) {
  std::size_t max_bytes = first_probe_bytes;
  int throttled = 0;
  while (const auto from = search->next_probe()) {
    const auto request = gap->probe(*from, static_cast<std::int32_t>(max_bytes));
    auto response = co_await call(to_source(*client_, broker), with_version(version, request));
    if (!response) co_return response.error().detail;
    count_received(response->frame->size());
    co_await convert_legacy(&*response);
    const auto records = gap->on_probe(response->body);
    if (!records) co_return records.error().detail;
    const auto throttle = std::chrono::milliseconds(std::clamp(response->body.throttle_time_ms, 0, 30'000));
    throttled = search->on_probe(*records) ? 0 : throttled + 1;
    // A source that enforces a quota returns no records.
    if (throttled > (throttle.count() == 0 ? 0 : throttled_probes_max))
      co_return fmt::format("the source returned no batch at offset {}", from->value());
    if (throttle.count() != 0) co_await pause(shard_, throttle);
    max_bytes = std::min(16 * max_bytes, fair_fetch_bytes());
  }
  co_return std::nullopt;
}

task<> mirror_fetcher::check_gaps(broker_id broker, std::int16_t version, link::fetch_effects* effects) {
  std::set<std::string> unconfirmed;
  for (const auto& gap : effects->gaps) {
    if (!gap.is_harmless) unconfirmed.insert(gap.source.name);
  }
  std::vector<std::string> names(unconfirmed.begin(), unconfirmed.end());
  const auto described = co_await describe_source_configs(client_.get(), std::move(names), broker);
  for (auto& gap : effects->gaps) {
    std::optional<std::string> problem;
    if (!gap.is_harmless && !described) {
      problem = described.error().detail;
    } else if (!gap.is_harmless) {
      const auto& configs = described->at(gap.source.name);
      if (configs) gap.described_retention = link::delete_retention_of(*configs);
      if (!configs) problem = configs.error().detail;
    }
    if (!problem) problem = co_await check_gap(broker, version, &gap, effects);
    if (!problem) continue;
    log_failure(*problem);
    state_.on_gap_failure(gap.key, *problem, shard_.now.steady);
    effects->record_bytes = 0;  // a smaller response leaves more memory for the probes
  }
}

task<std::optional<std::string>> mirror_fetcher::check_gap(broker_id broker, std::int16_t version, link::gap_check* gap,
                                                           link::fetch_effects* effects) {
  const read_stored_mirror read{{gap->key.topic, gap->key.partition}, gap->write.from, gap->needs_history};
  const auto found = co_await unless_stalled(shard_, shard_.owner_of(gap->key.topic, gap->key.partition), read);
  if (!found || !*found) co_return std::string();
  const auto& stored = **found;
  auto history = stored.history;
  if (stored.newest) {
    const auto newest = co_await on_worker(shard_, work_class::read, [&stored] { return stored.newest->run(); });
    if (!newest) co_return "failed to read the mirror's largest timestamp: " + newest.error().detail;
    if (*newest) history.newest = (*newest)->timestamp;
  }
  link::missed_markers markers(gap->write.batches, gap->write.from, gap->write.source_log_start, stored.open);
  auto problem = co_await probe(broker, version, gap, &markers);
  // An absent follower's log may extend past the gap with the same leader epochs, so it would never fetch the marker.
  if (!problem && !gap->is_harmless && markers.first_removed() && stored.absent_follower) {
    problem = fmt::format(
        "waiting for the replica on broker {}, which could miss an abort marker; start that broker, "
        "or reassign the partition",
        stored.absent_follower->value());
  }
  if (problem) co_return problem;
  state_.plan_recount(*gap, history);
  if (gap->recount) problem = co_await probe(broker, version, gap, &*gap->recount);
  if (!problem) state_.on_gap(*gap, history, markers, *effects, shard_.now.steady);
  co_return problem;
}

// A missing checkpoint only makes the next leader overestimate the lag.
task<> mirror_fetcher::store_checkpoints() {
  uuid last_sent;  // so that the topics take turns
  while (true) {
    co_await pause(shard_, std::chrono::seconds(1));
    const auto image = shard_.image;
    auto request = link_request(shard_, link_, link::action::update_mirrors);
    auto& updates = request.mirrors;
    state_.for_each_checkpoint(shard_.now.steady, shard_.now.wall, [&](const auto& key, const auto& current) {
      const auto* mirror = key.topic > last_sent ? image->find_mirror(key.topic) : nullptr;
      if (mirror == nullptr || !link::is_checkpoint_due(mirror->checkpoint_of(key.partition), current)) return;
      if (updates.empty() || updates.back().topic_id != key.topic) {
        if (updates.size() == checkpointed_topics_max) return;
        updates.push_back(link::update_of(link::mirror_change::checkpoint, *image->find_topic(key.topic)));
      }
      updates.back().checkpoints.push_back(
          {key.partition, current.end, current.at.value, current.delete_retention_ms, current.has_passed_removals, {}});
    });
    last_sent = updates.size() == checkpointed_topics_max ? updates.back().topic_id : uuid{};
    if (updates.empty()) continue;
    const auto verdicts = co_await update_link(shard_, asker(), std::move(request));
    // Back off while the controller rejects every checkpoint.
    if (!std::ranges::any_of(verdicts.mirrors, &controller::verdict::ok))
      co_await pause(shard_, std::chrono::seconds(30));
  }
}

}  // namespace jackdaw::broker
