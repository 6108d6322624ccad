#include "mirror_fetcher.hpp"

#include <fmt/format.h>

#include "context/node_pools.hpp"
#include "entry/shard_calls.hpp"
#include "jackdaw/base/backoff.hpp"
#include "link_pools.hpp"
#include "links_feature.hpp"

namespace jackdaw::broker {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr std::int16_t fetch_with_epochs = 12;
constexpr std::int16_t fetch_without_read_replicas = 10;
constexpr std::size_t fetch_bytes_min = 4 << 10;
constexpr std::size_t fair_fetch_bytes_max = 1 << 20;
constexpr std::size_t backlog_fetch_bytes_max = 15 << 20;
// Finds new leaders while a fetch waits for a host that has disappeared.
constexpr duration metadata_age_max = seconds(5);
// Also limits the rate of ListOffsets requests.
constexpr duration throttled_pause_min = milliseconds(100);
constexpr backoff source_backoff(milliseconds(20), seconds(1));

struct owner_result {
  std::vector<link::mirror_outcome> outcomes;
  duration disk_delay{};
};

// Runs on the owner, and owns the response: it may still run after the fetcher has stopped waiting.
struct owner_job {
  std::shared_ptr<std::vector<link::owner_call>> calls;
  std::shared_ptr<buffer> frame;

  owner_result operator()(shard_state& owner) const {
    std::vector<link::mirror_outcome> outcomes;
    duration delay{};
    auto& mirrors = mirrors_of(owner);
    for (auto& call : *calls) {
      const partition_key key{call.key.topic, call.key.partition};
      if (!call.own_batch.empty()) call.write->batches = call.own_batch;
      outcomes.push_back(call.write ? mirrors.append(key, *call.write) : link::mirror_outcome{mirrors.position(key)});
      if (const auto* p = call.write ? owner.partitions.find_open(key) : nullptr)
        delay += owner.pools().devices[p->directory()]->charge(writeback::writer::copy, call.write->batches.size());
    }
    return {std::move(outcomes), std::min(delay, writeback::device::delay_max)};
  }
};

}  // namespace

void mirror_fetcher::connect(std::unique_ptr<source_client> client) {
  tasks_.cancel();
  fetching_.clear();
  stopping_.clear();
  is_raising_epochs_ = false;
  owners_wake_at_ = time_point::min();
  client_ = std::move(client);
  state_.restart(shard_.now.steady);
  if (!client_) return;
  tasks_.spawn(poll_owners());
  tasks_.spawn(follow_metadata());
  tasks_.spawn(store_checkpoints());
  tasks_.spawn(record_skips());
}

void mirror_fetcher::resume() {
  if (!client_) return;
  skips_recorded_.wake_all();
  if (state_.next_due() < owners_wake_at_) owners_due_.wake_all();
  if (state_.needs_metadata()) metadata_due_.wake_all();
  if (state_.has_skips()) skips_due_.wake_all();
  for (const auto broker : state_.busy_brokers()) {
    if (fetching_.insert(broker).second) tasks_.spawn(fetch_from(broker));
  }
}

task<> mirror_fetcher::poll_owners() {
  while (true) {
    owners_wake_at_ = std::min(state_.next_due(), shard_.now.steady + std::chrono::hours(1));
    co_await owners_due_.wait_until(shard_, owners_wake_at_);
    owners_wake_at_ = time_point::min();
    co_await call_owners(state_.take_due(shard_.now.steady), nullptr);
  }
}

task<> mirror_fetcher::follow_metadata() {
  auto retries = source_backoff;
  duration delay{};
  while (true) {
    // Also lets a metadata change add all its partitions first.
    co_await pause(shard_, delay);
    const auto names = state_.begin_metadata();
    if (!names.empty()) {
      const auto found = co_await client_->fetch_metadata(&names);
      if (found) {
        state_.on_metadata(*found);
      } else {
        state_.on_metadata_failure(found.error().detail);
        log_failure(found.error().detail);
      }
      resume();
    }
    delay = retries.next();
    if (state_.needs_metadata()) continue;
    const auto idle_since = shard_.now.steady;
    co_await metadata_due_.wait_until(shard_, idle_since + metadata_age_max);
    if (shard_.now.steady - idle_since <= seconds(1)) continue;
    retries.reset();
    delay = {};
  }
}

void mirror_fetcher::count_received(std::size_t bytes) {
  received_bytes_ += bytes;
  client_->limits().bandwidth.charge(static_cast<std::int64_t>(bytes), shard_.now.steady);
}

std::size_t mirror_fetcher::fair_fetch_bytes() const {
  const auto& limits = client_->limits();
  const auto share = limits.memory.limit() / 4 / std::max<std::size_t>(limits.fetch_connections.used(), 1);
  return std::clamp(share, fetch_bytes_min, fair_fetch_bytes_max);
}

task<> mirror_fetcher::fetch_from(broker_id broker) {
  // A cancelled task can outlive the client, so it keeps the pools alive itself.
  const auto limits = shard_.pools().features.get<link_pools>().of(link_.id);
  const auto counted = limits->fetch_connections.force_lease(1);
  co_await next_turn(shard_);
  auto retries = source_backoff;
  std::size_t wanted = 0;  // beyond the fair share; doubles while the source fills the responses
  // Kafka withholds a response that exceeds what is left of the quota, so large ones can starve behind small ones.
  std::size_t quota_bytes = 2 * backlog_fetch_bytes_max;
  while (state_.has_partitions(broker)) {
    while (limits->bandwidth.wait(shard_.now.steady) > duration::zero())
      co_await pause(shard_, std::min<duration>(limits->bandwidth.wait(shard_.now.steady), seconds(1)));
    const auto extra = wanted != 0 ? limits->backlog_bytes.lease_up_to(wanted) : budget_lease();
    const auto per_second = static_cast<std::size_t>(client_->settings().bytes_per_second);
    const auto paced = std::max(per_second / 4 / limits->fetch_connections.used(), fetch_bytes_min);
    const auto max_bytes = std::min({fair_fetch_bytes() + extra.amount(), paced, quota_bytes});
    const auto received = co_await fetch_once(broker, max_bytes);
    const bool is_full = received && received->record_bytes > max_bytes / 2;
    wanted = is_full ? std::min(2 * max_bytes, backlog_fetch_bytes_max) : 0;
    if (received && received->is_throttled) quota_bytes = std::max(max_bytes / 2, fetch_bytes_min);
    if (is_full && max_bytes == quota_bytes) quota_bytes += quota_bytes / 4;
    if (received) {
      retries.reset();
      if (disk_throttled_until_ > shard_.now.steady) co_await pause_until(shard_, disk_throttled_until_);
      continue;
    }
    state_.on_failure(broker, received.error().detail, shard_.now.steady);
    log_failure(received.error().detail);
    resume();
    co_await pause(shard_, retries.next());
  }
  fetching_.erase(broker);
}

// Returns the version of the next request.
std::int16_t mirror_fetcher::prepare_fetch(broker_id broker, std::int16_t offered) {
  auto version = state_.has_topic_ids() ? offered : std::min(offered, fetch_with_epochs);
  if (state_.avoids_read_replicas(broker, shard_.now.steady)) version = std::min(version, fetch_without_read_replicas);
  state_.set_validates_epochs(broker, version >= fetch_with_epochs);
  state_.set_connection(broker, client_->connection_id(broker));
  return version;
}

task<result<mirror_fetcher::fetched>> mirror_fetcher::fetch_once(broker_id broker, std::size_t max_bytes) {
  const auto offered = co_await client_->negotiate(broker, protocol::api_key::fetch);
  if (!offered) co_return offered.error();
  const auto version = prepare_fetch(broker, *offered);
  const auto request = state_.next_request(broker, static_cast<std::int32_t>(max_bytes), shard_.now.steady);
  const auto sent_at = shard_.now.steady;
  auto response = co_await call(to_source(*client_, broker), with_version(version, request));
  if (!response) co_return response.error();
  count_received(response->frame->size());
  const auto code = response->body.error_code;
  if (code != protocol::error_code::none) {
    // The source may evict a session at any time.
    co_return fail(errc::closed, request.session_epoch > 0 ? std::string() : link::source_error("Fetch", code));
  }
  co_await convert_legacy(&*response);
  auto effects = state_.on_response(broker, response->body, shard_.now.steady);
  // A source that responds immediately without records must not keep this shard busy.
  const auto idle_until =
      sent_at + (effects.is_throttled ? throttled_pause_min : milliseconds(effects.record_bytes == 0 ? 5 : 0));
  const auto throttle = milliseconds(std::clamp(response->body.throttle_time_ms, 0, 30'000));
  const auto next_at = std::max(idle_until, shard_.now.steady + throttle);
  co_await write_fetched(broker, version, response->frame, &effects);
  if (!effects.out_of_range.empty()) co_await check_ranges(&effects);
  if (!effects.tails.empty()) co_await check_tails(broker, version, &effects);
  if (!effects.is_throttled) co_await check_starts(broker, version, max_bytes, &effects);
  if (!effects.high_epochs.empty() && !std::exchange(is_raising_epochs_, true))
    tasks_.spawn(raise_epochs(std::move(effects.high_epochs)));
  std::erase_if(effects.stops, [this](const auto& stop) { return !stopping_.insert(stop.first).second; });
  if (!effects.stops.empty()) tasks_.spawn(report_stops(std::move(effects.stops)));
  resume();
  if (next_at > shard_.now.steady) co_await pause_until(shard_, next_at);
  // After the pause, because the source does not read from the connection during it.
  if (effects.is_throttled) co_await list_throttled_ends(broker);
  co_return fetched{effects.record_bytes, effects.is_throttled};
}

// Takes the writes and gaps out of `effects`. They have views into `frame`.
task<> mirror_fetcher::write_fetched(broker_id broker, std::int16_t version, std::shared_ptr<buffer> frame,
                                     link::fetch_effects* effects) {
  co_await call_owners(std::move(effects->writes), frame);
  effects->writes.clear();
  if (effects->gaps.empty()) co_return;
  co_await check_gaps(broker, version, effects);
  co_await call_owners(std::move(effects->writes), frame);
  effects->writes.clear();
  effects->gaps.clear();
}

task<> mirror_fetcher::call_owners(std::vector<link::owner_call> calls, std::shared_ptr<buffer> frame) {
  std::map<shard_id, std::vector<link::owner_call>> by_owner;
  for (auto& call : calls) by_owner[shard_.owner_of(call.key.topic, call.key.partition)].push_back(std::move(call));
  std::vector<task<>> parts;
  for (auto& [owner, own_calls] : by_owner) parts.push_back(call_owner(owner, std::move(own_calls), frame));
  co_await when_all(std::move(parts));
  resume();
}

task<> mirror_fetcher::call_owner(shard_id owner, std::vector<link::owner_call> calls, std::shared_ptr<buffer> frame) {
  const owner_job job{std::make_shared<std::vector<link::owner_call>>(std::move(calls)), std::move(frame)};
  const auto done = co_await unless_stalled(shard_, owner, job);
  if (done) disk_throttled_until_ = std::max(disk_throttled_until_, shard_.now.steady + done->disk_delay);
  for (std::size_t i = 0; i < job.calls->size(); ++i) {
    const auto outcome = done ? done->outcomes[i] : link::mirror_outcome{};
    if (!outcome.problem.empty()) log_failure(outcome.problem);
    state_.on_outcome((*job.calls)[i].key, outcome, shard_.now.steady);
  }
}

// If this fails, the next fetch finds the reason for a stop again.
task<> mirror_fetcher::report_stops(std::map<uuid, link::mirror_stop> stops) {
  const auto image = shard_.image;
  auto request = link_request(shard_, link_, link::action::update_mirrors);
  for (const auto& [id, stop] : stops) {
    const auto* topic = image->find_topic(id);
    if (topic == nullptr) continue;
    auto& update = request.mirrors.emplace_back(link::update_of(link::mirror_change::stop, *topic));
    update.state = static_cast<std::int8_t>(stop.state);
    update.detail = stop.detail;
  }
  co_await update_link(shard_, asker(), std::move(request));
  for (const auto& [id, stop] : stops) stopping_.erase(id);
}

void mirror_fetcher::log_failure(const std::string& why) {
  if (why.empty() || shard_.now.steady < quiet_until_) return;
  quiet_until_ = shard_.now.steady + std::chrono::minutes(1);
  shard_.log(log_level::warning, fmt::format("Cluster link fetch failed, retrying (link={}): {}", link_.name, why));
}

}  // namespace jackdaw::broker
