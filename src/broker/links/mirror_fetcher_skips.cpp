// Confirms a source's log start offsets, records the offsets that it deleted before they were copied, and measures the
// lag under its quota.
#include <fmt/format.h>

#include "entry/shard_calls.hpp"
#include "mirror_fetcher.hpp"

namespace jackdaw::broker {
namespace {

// Each commit rewrites the mirror's whole entry. The partitions that wait meanwhile share the next one.
constexpr duration skip_commit_interval = std::chrono::milliseconds(500);
// The other partitions of the source broker are not fetched meanwhile.
constexpr duration skip_wait_max = 2 * skip_commit_interval;
constexpr std::size_t skipping_topics_max = 500;  // per request

}  // namespace

source_partition_list mirror_fetcher::source_leaders(const std::vector<link::mirror_key>& keys) {
  source_partition_list leaders;
  for (const auto& key : keys) {
    const auto* topic = shard_.image->find_topic(key.topic);
    if (topic == nullptr) {
      leaders.emplace_back();  // without a leader, so it is not requested
    } else {
      leaders.push_back({topic->name(), key.partition, state_.source_of(key)});
    }
  }
  return leaders;
}

// Kafka's response does not say on which side of its log the offset lies.
task<> mirror_fetcher::check_ranges(link::fetch_effects* effects) {
  std::vector<link::mirror_key> keys;
  for (const auto& [key, point] : effects->out_of_range) keys.push_back(key);
  const auto asked = source_leaders(keys);
  const auto found = co_await list_source_offsets(client_.get(), &asked, offset_kinds::start_and_end);
  for (std::size_t i = 0; i < asked.size(); ++i) {
    const auto& [key, point] = effects->out_of_range[i];
    auto stop = state_.on_range(key, point, found[i].start, found[i].end, shard_.now.steady);
    if (stop) effects->stops.emplace(key.topic, std::move(*stop));
  }
}

task<> mirror_fetcher::prefetch(broker_id broker, std::int16_t version, std::size_t max_bytes, prefetched* held) {
  if (held->fetches.empty()) co_return;
  const auto request = link::start_request(held->fetches, static_cast<std::int32_t>(max_bytes));
  auto response = co_await call(to_source(*client_, broker), with_version(version, request));
  if (!response) co_return;
  held->received_at = shard_.now.steady;
  count_received(response->frame->size());
  co_await convert_legacy(&*response);
  held->response.emplace(std::move(*response));
}

task<> mirror_fetcher::write_prefetched(broker_id broker, std::int16_t version, const prefetched* held,
                                        const link::source_metadata* current, link::fetch_effects* effects) {
  auto entries = link::current_leader_entries(held->fetches, held->response->body, *current);
  const auto deadline = shard_.now.steady + skip_wait_max;
  resume();
  for (std::size_t i = 0; i < entries.size(); ++i) {
    auto& entry = entries[i];
    if (entry &&
        (entry->error_code != protocol::error_code::none || !entry->records || entry->records->bytes().empty()))
      entry = nullptr;
    while (entry && state_.awaits_skip(held->fetches[i]) && shard_.now.steady < deadline)
      co_await skips_recorded_.wait_until(shard_, deadline);
  }
  for (std::size_t i = 0; i < entries.size(); ++i) {
    if (entries[i]) state_.on_prefetch(held->fetches[i], *entries[i], *effects, held->received_at);
  }
  co_await write_fetched(broker, version, held->response->frame, effects);
}

task<> mirror_fetcher::check_starts(broker_id broker, std::int16_t version, std::size_t max_bytes,
                                    link::fetch_effects* effects) {
  const auto checks = state_.take_start_checks(broker, shard_.now.steady);
  if (checks.empty()) co_return;
  prefetched held{state_.plan_prefetches(checks)};
  co_await prefetch(broker, version, max_bytes, &held);
  const auto request = link::start_request(checks);
  const auto response = co_await call(to_source(*client_, broker), with_version(version, request));
  std::vector<const protocol::fetch_response::partition_data*> entries(checks.size());
  std::optional<link::source_metadata> current;
  if (response) {
    count_received(response->frame->size());
    std::vector<std::string> names;
    for (const auto& topic : request.topics) names.emplace_back(topic.topic);
    // A replaced leader still accepts its own epoch, and a Fetch by topic name also reaches a re-created topic.
    auto found = co_await client_->fetch_metadata(&names);
    if (found) current = std::move(*found);
    if (current) entries = link::current_leader_entries(checks, response->body, *current);
  }
  for (std::size_t i = 0; i < checks.size(); ++i) {
    const auto& key = checks[i].key;
    if (const auto* mirror = shard_.image->find_mirror(key.topic))
      state_.on_start(checks[i], entries[i], mirror->skips_of(key.partition), *effects, shard_.now.steady);
  }
  if (held.response && current) co_await write_prefetched(broker, version, &held, &*current, effects);
}

// A byte rate quota does not apply to ListOffsets.
task<> mirror_fetcher::list_throttled_ends(broker_id broker) {
  const auto keys = state_.partitions_at(broker);
  const auto asked = source_leaders(keys);
  const auto found = co_await list_source_offsets(client_.get(), &asked, offset_kinds::start_and_end);
  for (std::size_t i = 0; i < keys.size(); ++i) state_.on_listed_end(keys[i], found[i].end, shard_.now.steady);
}

task<> mirror_fetcher::store_skips(std::vector<link::skipped_range> ranges) {
  const auto image = shard_.image;
  auto request = link_request(shard_, link_, link::action::update_mirrors);
  auto& updates = request.mirrors;
  std::vector<std::pair<link::skipped_range, std::size_t>> sent;  // with the index of the update
  for (const auto& range : ranges) {
    const auto* mirror = image->find_mirror(range.key.topic);
    if (mirror == nullptr || (range.first == range.end && mirror->skips_of(range.key.partition).is_recorded()))
      continue;
    if (updates.empty() || updates.back().topic_id != range.key.topic) {
      if (updates.size() == skipping_topics_max) {
        state_.on_skip(range, link::skip_outcome::retry, shard_.now.steady);
        continue;
      }
      updates.push_back(link::update_of(link::mirror_change::skip, *image->find_topic(range.key.topic)));
    }
    updates.back().skips.push_back({range.key.partition, range.first, range.end, {}});
    sent.emplace_back(range, updates.size() - 1);
  }
  if (sent.empty()) co_return;
  const auto verdicts = co_await update_link(shard_, asker(), std::move(request));
  for (const auto& [range, index] : sent) {
    const auto outcome = verdicts.mirrors[index].ok() ? link::skip_outcome::stored : link::skip_outcome::retry;
    state_.on_skip(range, outcome, shard_.now.steady);
  }
}

task<> mirror_fetcher::record_skips() {
  while (true) {
    if (!state_.has_skips()) {
      co_await skips_due_.wait_until(shard_, shard_.now.steady + std::chrono::hours(1));
      continue;
    }
    co_await store_skips(state_.take_skips());
    resume();
    co_await pause(shard_, skip_commit_interval);
  }
}

}  // namespace jackdaw::broker
