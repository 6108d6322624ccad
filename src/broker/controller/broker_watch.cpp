#include "broker_watch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <memory>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/controller/brokers.hpp"
#include "jackdaw/controller/replication_defaults.hpp"
#include "jackdaw/controller/silent_brokers.hpp"
#include "liveness/unreachable_timeout.hpp"

namespace jackdaw::broker {
namespace {

constexpr duration again_after_refusal = std::chrono::milliseconds(100);

// Longer than a broker takes to find a new leader of the metadata log.
constexpr duration brokers_follow_within = std::chrono::seconds(3);

constexpr duration lag_sample_interval = std::chrono::milliseconds(500);

// Long enough for an orchestrator to provision the next broker's host and volume.
constexpr duration cluster_formation_timeout = std::chrono::minutes(30);

// With a shorter timeout, the fsyncs of a snapshot transfer could fence a healthy broker.
duration stale_metadata_timeout(const broker_config& config) {
  return std::max<duration>(duration_of_ms(config.broker_session_timeout_ms), std::chrono::seconds(6));
}

// Independent of `unreachable`: a partial partition does not set it, and it is cleared before the next heartbeat.
duration fencing_timeout(const broker_config& config, const metadata::broker_registered& broker) {
  const auto& policy = broker.fast_failover;
  const bool may_lose_records = !policy || !policy->enabled || !policy->excluded_topics.empty();
  return may_lose_records ? unreachable_timeout(config) : duration_of_ms(config.broker_session_timeout_ms);
}

bool listens_at(const controller::registration& registration, const std::string& host, std::uint16_t port) {
  return std::any_of(registration.endpoints.begin(), registration.endpoints.end(),
                     [&](const auto& e) { return e.host == host && e.port == port; });
}

bool is_elsewhere(const metadata::broker_registered& known, const controller::registration& asking) {
  return !asking.endpoints.empty() && std::none_of(known.endpoints.begin(), known.endpoints.end(),
                                                   [&](const auto& e) { return listens_at(asking, e.host, e.port); });
}

bool has_other_disks(const metadata::broker_registered& known, const controller::registration& asking) {
  const auto& had = known.directories;
  const auto& has = asking.directories;
  return !had.empty() && std::find_first_of(had.begin(), had.end(), has.begin(), has.end()) == had.end();
}

// The next look() repeats a decision that fails, and continues one that is incomplete.
void apply_replication_defaults(const shard_context& shard, active_controller& decides,
                                const metadata::image& committed, const std::map<broker_id, time_point>& known_since) {
  const bool has_timed_out = !known_since.empty() && std::ranges::all_of(known_since, [&](const auto& known) {
    return shard.now.steady >= known.second + cluster_formation_timeout;
  });
  const auto decide = [&config = shard.config(), has_timed_out](const metadata::image& image) {
    auto records = controller::reconcile_min_isr(image, config);
    return records.empty() ? controller::continue_cluster_formation(image, config, has_timed_out) : records;
  };
  if (decide(committed).empty()) return;
  decides.submit([decide](const metadata::image& image, random_source&) { return decide(image); },
                 [](const result<void>&) {});
}

}  // namespace

broker_watch::broker_watch(shard_context& control_shard, const quorum& q, cluster_state& state,
                           active_controller& decides, const std::set<broker_id>& down)
    : shard_(control_shard),
      quorum_(q),
      state_(state),
      decides_(decides),
      down_(down),
      looked_at_(control_shard.now.steady),
      lag_(stale_metadata_timeout(control_shard.config()), state.committed()->position().index) {
  note_brokers();
  walk();
  for (const broker_id id : down_) peer_down(id);
  look_later();
}

broker_watch::~broker_watch() {
  for (auto& done : std::exchange(when_in_line_, {})) done();
}

// ---- which brokers are alive

void broker_watch::applied() {
  if (state_.last_change_for_leaders() <= noted_) return;
  noted_ = state_.last_change_for_leaders();
  note_brokers();
  preferred_leaders_.brokers_changed();
  // A walk sees all changes that were proposed before it began.
  if (noted_ > walked_for_) walk();
}

void broker_watch::note_brokers() {
  const auto& image = *state_.committed();
  std::erase_if(known_since_, [&](const auto& known) { return image.find_broker(known.first) == nullptr; });
  for (const auto& [id, b] : image.brokers()) known_since_.try_emplace(id, shard_.now.steady);
}

time_point broker_watch::heard(broker_id id) const {
  const auto since = known_since_.find(id);
  const time_point known = since == known_since_.end() ? shard_.now.steady : since->second;
  const auto& followers = quorum_.raft()->followers();
  const auto follower = followers.find(id);
  return follower == followers.end() ? known : std::max(known, follower->second.heard);
}

bool broker_watch::has_double(const metadata::image& image, const registration_request& request) const {
  const auto* known = image.find_broker(request.registration.id);
  if (known == nullptr || known->fenced) return false;
  if (request.registration.id == shard_.node_id())
    return request.registration.incarnation != shard_.server().incarnation;
  // A controller that has just begun, or stood still, may not have heard the registered broker yet.
  const auto since = known_since_.find(request.registration.id);
  const auto session = duration_of_ms(shard_.config().broker_session_timeout_ms);
  const auto patience =
      has_other_disks(*known, request.registration) ? session : std::min(session, brokers_follow_within);
  const bool is_early = (since != known_since_.end() && shard_.now.steady < since->second + patience) ||
                        shard_.now.steady < listens_since_ + answers_within;
  if (is_early && !known->shutting_down && is_elsewhere(*known, request.registration)) return true;
  const auto& followers = quorum_.raft()->followers();
  const auto follower = followers.find(request.registration.id);
  if (follower == followers.end() || shard_.now.steady >= follower->second.heard + answers_within) return false;
  if (quorum_.has_double(request.registration.id) && is_elsewhere(*known, request.registration)) return true;
  // A broker that was restarted follows with the disk by which it asks.
  return !request.voter_directory.is_zero() && !follower->second.directory.is_zero() &&
         follower->second.directory != request.voter_directory;
}

void broker_watch::look_later() {
  const auto session = duration_of_ms(shard_.config().broker_session_timeout_ms);
  auto due = shard_.now.steady + session / 4;
  if (!quorum_.raft()->followers().empty()) due = std::min(due, shard_.now.steady + lag_sample_interval);
  // Partitions that keep an unreachable leader are unavailable until it is fenced, so that must not be late.
  for (const auto& [id, b] : state_.committed()->brokers()) {
    const auto expiry = heard(id) + fencing_timeout(shard_.config(), *b) + std::chrono::milliseconds(1);
    if (!b->fenced && expiry > shard_.now.steady) due = std::min(due, expiry);
  }
  next_look_.set(due, [this] { look(); });
}

void broker_watch::look() {
  const auto session = duration_of_ms(shard_.config().broker_session_timeout_ms);
  const auto since = shard_.now.steady - std::exchange(looked_at_, shard_.now.steady);
  // If this process itself stood still for so long, the silence of the brokers says nothing about them.
  if (since > session / 2) {
    for (auto& [id, known] : known_since_) known = shard_.now.steady;
  }
  std::vector<broker_id> silent;
  for (const auto& [id, b] : state_.committed()->brokers()) {
    if (id != shard_.node_id() && !b->fenced && shard_.now.steady - heard(id) > fencing_timeout(shard_.config(), *b))
      silent.push_back(id);
  }
  for (const broker_id id : silent)
    fence_if_served(id, controller::expire_session, "no heartbeat within broker.session.timeout.ms");
  sample_metadata_lag(since);
  fence_stale_brokers();
  apply_replication_defaults(shard_, decides_, *state_.committed(), known_since_);
  look_later();
}

void broker_watch::peer_down(broker_id id) {
  fence_if_served(id, controller::fence_broker, "connections reset and new connections refused");
}

void broker_watch::fence_if_served(broker_id id, fence_function fence, const char* why) {
  const auto* broker = state_.committed()->find_broker(id);
  if (broker == nullptr || broker->fenced || id == shard_.node_id()) return;
  bool is_new = false;  // a crash can be reported again before the fencing is committed
  decides_.submit(
      [id, fence, epoch = broker->epoch, &is_new](const metadata::image& image, random_source&) {
        auto records = fence(image, id, epoch).records;
        is_new = !records.empty();
        return records;
      },
      [](const result<void>&) {}, {.reason = why});
  if (is_new) walk();
}

// ---- stale metadata

void broker_watch::sample_metadata_lag(duration elapsed) {
  // Brokers could make no progress while this process was paused.
  elapsed = std::min(elapsed, 2 * lag_sample_interval);
  std::map<broker_id, controller::metadata_progress> brokers;
  for (const auto& [id, p] : quorum_.raft()->followers()) {
    if (state_.committed()->find_broker(id) == nullptr) continue;
    const bool is_first_transfer = p.state == raft::progress::mode::snapshot && p.snapshot_failures == 0;
    const bool has_responded = p.heard >= shard_.now.steady - std::max(elapsed, lag_sample_interval);
    brokers[id] = {p.received, is_first_transfer ? p.snapshot_byte : 0, has_responded};
  }
  lag_.sample(elapsed, state_.committed()->position().index, brokers);
}

bool broker_watch::is_caught_up(broker_id id, raft_index reported) const {
  const auto& followers = quorum_.raft()->followers();
  const auto follower = followers.find(id);
  return follower == followers.end() || lag_.is_caught_up(id, std::max(reported, follower->second.received));
}

void broker_watch::fence_stale_brokers() {
  std::vector<broker_id> stale;
  bool has_replacement = false;
  for (const auto& [id, b] : state_.committed()->brokers()) {
    if (b->fenced || b->shutting_down) continue;
    if (lag_.is_stale(id)) stale.push_back(id);
    has_replacement = has_replacement || is_caught_up(id);
  }
  std::erase_if(logged_as_stale_, [this](broker_id id) { return is_caught_up(id); });
  for (const broker_id id : stale) {
    if (logged_as_stale_.insert(id).second) {
      shard_.log(log_level::warning,
                 fmt::format("Broker is not applying the metadata log (broker={} committed_offset={}). Check its "
                             "metadata disk and its server log",
                             id.value(), state_.committed()->position().index.value()));
    }
    // Stale brokers still serve the partitions that they know, which is better than a cluster without brokers.
    if (!has_replacement) continue;
    bool is_new = false;
    decides_.submit(
        [&, this](const metadata::image& image, random_source&) {
          auto records = controller::fence_stale_broker(image, shard_.config(), id);
          is_new = !records.empty();
          return records;
        },
        [](const result<void>&) {}, {.reason = "stale metadata: the broker is not applying the metadata log"});
    if (is_new) walk();
  }
}

// ---- out of reach

void broker_watch::leave_out(broker_id id) {
  const auto* broker = state_.committed()->find_broker(id);
  if (broker == nullptr || broker->fenced || broker->shutting_down || id == shard_.node_id()) return;
  decides_.submit(
      [id](const metadata::image& image, random_source&) { return controller::leave_out_broker(image, id); },
      [](const result<void>&) {}, {.reason = "its host does not respond"});
  walk();
}

void broker_watch::take_back(broker_id id) {
  decides_.submit(
      [id](const metadata::image& image, random_source&) {
        const auto* broker = image.find_broker(id);
        if (broker == nullptr || !broker->unreachable) return std::vector<metadata::record>{};
        return controller::take_back_broker(image, id, broker->epoch).records;
      },
      [](const result<void>&) {});
}

// ---- partitions follow

void broker_watch::when_in_line(unique_function<void()> done) {
  when_in_line_.push_back(std::move(done));
  walk();
}

void broker_watch::walk() {
  ++walks_;
  walked_for_ = quorum_.raft()->last_index();
  walking_.emplace();
  walk_later(duration::zero());
}

void broker_watch::walk_later(duration wait) {
  next_step_.set(shard_.now.steady + wait, [this] { step(); });
}

// Looks at some partitions at a time, so that other work comes in between.
void broker_watch::step() {
  JD_ASSERT(walking_, shard_.node_id().value());
  apply_replication_defaults(shard_, decides_, *state_.committed(), known_since_);
  const auto from = *walking_;
  const auto is_refused = std::make_shared<bool>(false);  // outlives this step: later answers go there, too
  decides_.submit(
      [&, this](const metadata::image& image, random_source&) {
        auto decided = controller::reconcile_partitions(image, shard_.config(), from);
        walking_ = decided.reply.next;
        return std::move(decided.records);
      },
      [is_refused](const result<void>& outcome) { *is_refused = !outcome; });
  // Leadership is being handed over, this node is stopping, or its disk takes no records: the step's changes are lost.
  if (*is_refused) {
    walking_ = from;
    return walk_later(again_after_refusal);
  }
  if (walking_) return walk_later(duration::zero());
  for (auto& done : std::exchange(when_in_line_, {})) done();
}

// A broker is normally unfenced right after it has registered. It can also fail in between, once or in a loop,
// so a new registration does not extend the wait.
void broker_watch::find_restarting(const metadata::image& image) {
  const auto timeout = duration_of_ms(shard_.config().broker_session_timeout_ms);
  const auto known = std::exchange(registered_at_, {});
  restarting_.clear();
  for (const auto& [id, broker] : image.brokers()) {
    if (!broker->fenced || !broker->unclean_end) continue;
    const auto since = known.contains(id) ? known.at(id) : shard_.now.steady;
    registered_at_.emplace(id, since);
    if (shard_.now.steady < since + timeout) restarting_.push_back(id);
  }
}

std::vector<controller::partition_number> broker_watch::partitions_to_measure(std::size_t most) {
  const auto& image = state_.committed();
  if (measured_ == image) return {};
  find_restarting(*image);
  auto found = controller::partitions_to_measure(*image, shard_.config(), most, restarting_);
  if (found.empty() && restarting_.empty()) measured_ = image;
  return found;
}

}  // namespace jackdaw::broker
