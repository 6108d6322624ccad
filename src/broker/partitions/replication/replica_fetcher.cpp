#include "replica_fetcher.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "context/calls.hpp"
#include "jackdaw/base/assert.hpp"

namespace jackdaw::broker {
namespace {

using protocol::error_code;

constexpr std::int16_t fetch_version = inter_node_version(protocol::api_key::fetch);
// Partitions in one request, whose size stays well below what a broker accepts.
constexpr std::size_t named_max = 20'000;
// How long the next request waits for the positions of other shards.
constexpr duration owner_wait_max = std::chrono::milliseconds(5);

// The epoch of this process's registration; nothing before the image has it. With the epoch of an earlier process a
// leader would take this process's log for the earlier one's.
std::optional<broker_epoch> own_epoch(const shard_context& shard) {
  const auto* self = shard.image->find_broker(shard.node_id());
  if (self == nullptr || self->incarnation != shard.server().incarnation) return std::nullopt;
  return self->epoch;
}

}  // namespace

replica_fetcher::replica_fetcher(shard_context& shard, broker_id leader, deliver_function deliver)
    : shard_(shard),
      leader_(leader),
      deliver_(std::move(deliver)),
      session_(named_max),
      throttled_(shard.pools().follower_replication, shard.pools().balancing) {}

replica_fetcher::~replica_fetcher() {
  for (const auto timer : {backoff_, request_timeout_, owner_timeout_, quota_delay_}) shard_.timers.cancel(timer);
}

bool replica_fetcher::is_unused() const noexcept {
  return session_.is_empty() && throttled_.is_empty() && borrowers_.empty() && *in_flight_ == 0 &&
         backoff_ == timer_queue::handle{};
}

// ---- owners

void replica_fetcher::update(shard_id owner, const partition_key& key, const std::optional<partition_fetch>& fetch) {
  if (const auto found = borrowers_.find(owner); found != borrowers_.end()) resume(found->second);
  throttled_.remove(key);
  if (fetch && !fetch->quotas.any()) return session_.follow(key, fetch->at);
  session_.leave(key);
  if (fetch) throttled_.add(key, *fetch);
}

// An owner that is late with an earlier response is not awaited again.
void replica_fetcher::lend(shard_id owner, std::size_t bytes) {
  const auto [entry, is_new] = borrowers_.try_emplace(owner);
  entry->second.bytes += bytes;
  if (!is_new || owner_timeout_ != timer_queue::handle{}) return;
  owner_timeout_ = shard_.timers.schedule(shard_.now.steady + owner_wait_max, [this] {
    owner_timeout_ = {};
    for (auto& [id, late] : borrowers_) late.is_awaited = false;
  });
}

void replica_fetcher::released(shard_id owner, std::size_t response_bytes) {
  const auto found = borrowers_.find(owner);
  JD_ASSERT(found != borrowers_.end() && found->second.bytes >= response_bytes, owner.value(), response_bytes);
  resume(found->second);
  found->second.bytes -= response_bytes;
  if (found->second.bytes == 0) borrowers_.erase(found);
  if (std::none_of(borrowers_.begin(), borrowers_.end(), [](const auto& b) { return b.second.is_awaited; }))
    shard_.timers.cancel(std::exchange(owner_timeout_, {}));
}

// A slow owner keeps whole responses in memory. Its partitions leave the session, and the others continue.
void replica_fetcher::suspend_backlogged_owners() {
  for (auto& entry : borrowers_) {
    auto& owner = entry.second;
    const bool is_backlogged = owner.bytes > response_bytes_max() || shard_.pools().replica_responses.available() == 0;
    if (owner.suspended || !is_backlogged) continue;
    owner.suspended = session_.leave_if(
        [&](const partition_key& key) { return shard_.owner_of(key.topic_id, key.partition) == entry.first; });
  }
}

void replica_fetcher::resume(borrower& owner) {
  if (!owner.suspended) return;
  for (const auto& [key, at] : *owner.suspended) session_.follow(key, at);
  owner.suspended.reset();
}

// ---- requests

std::size_t replica_fetcher::response_bytes_max() const noexcept {
  return static_cast<std::size_t>(shard_.config().replica_fetch_response_max_bytes);
}

// Half of the budget is divided among all possible fetchers, so that none ever waits for memory and an idle long poll
// reserves nothing. The other half is node_pools::replica_responses.
std::size_t replica_fetcher::guaranteed_bytes(std::uint32_t fetchers_per_leader) const noexcept {
  const auto leaders = std::max<std::size_t>(shard_.image->brokers().size(), 2) - 1;
  const auto share = shard_.pools().replica_responses.limit() / (leaders * fetchers_per_leader);
  return std::min(share, response_bytes_max());
}

bool replica_fetcher::can_send() const noexcept {
  if (backoff_ != timer_queue::handle{} || owner_timeout_ != timer_queue::handle{}) return false;
  // A request that superseded one with a quota reservation would get its records without the reservation.
  const std::size_t requests_max = 2 * (has_window_ ? protocol::fetch_window_requests : 1);
  return *in_flight_ == 0 || (*in_flight_ < requests_max && session_.is_established() && !holds_quota_);
}

// A throttled partition's records must come in the response to the request that has their reservation.
std::size_t replica_fetcher::window() const noexcept {
  const bool is_used = is_window_offered_ && session_.is_established() && !session_.is_empty() && throttled_.is_empty();
  return is_used ? protocol::fetch_window_requests : 1;
}

std::vector<shared_rate::reservation> replica_fetcher::admit_throttled(std::size_t response_bytes) {
  if (throttled_.is_empty() || quota_delay_ != timer_queue::handle{}) return {};
  auto admitted = throttled_.admit(session_, shard_.config().replica_fetch_max_bytes,
                                   static_cast<std::int64_t>(response_bytes), shard_.now.steady);
  if (admitted.reserved.empty()) start_delay(quota_delay_, admitted.retry_after);
  return std::move(admitted.reserved);
}

void replica_fetcher::send_if_due(std::uint32_t fetchers_per_leader) {
  if (!can_send() || (*in_flight_ >= window() && !session_.has_news() && throttled_.is_empty())) return;
  const auto epoch = own_epoch(shard_);
  if (!epoch) return;  // an image with the registration will come
  // The broker epoch in a request holds for the partitions that it names: with a new one, all have to be named again.
  if (std::exchange(epoch_, *epoch) != *epoch && session_.is_established()) reset_session();
  const auto guaranteed = guaranteed_bytes(fetchers_per_leader);
  auto quota = admit_throttled(guaranteed);
  suspend_backlogged_owners();
  if (session_.is_empty() && !has_window_) return;  // otherwise a last request ends the window
  if (*in_flight_ < window() || session_.has_news()) send(std::move(quota), guaranteed);
  while (has_window_ && *in_flight_ < window() && can_send()) send({}, guaranteed);
}

void replica_fetcher::send(std::vector<shared_rate::reservation> quota, std::size_t guaranteed) {
  const auto address = shard_.address_of_broker(leader_);
  if (!address) return failed();
  auto response = std::make_shared<replica_response>();
  response->pools = shard_.server().pools;
  holds_quota_ = !quota.empty();
  response->quota = std::move(quota);
  if (guaranteed < response_bytes_max() && last_response_bytes_ > guaranteed / 2)
    response->memory = shard_.pools().replica_responses.lease_up_to(response_bytes_max() - guaranteed);
  const auto& config = shard_.config();
  protocol::fetch_request request;
  request.replica_state.replica_id = shard_.node_id();
  request.replica_state.replica_epoch = epoch_;
  request.min_bytes = config.replica_fetch_min_bytes;
  request.max_bytes = static_cast<std::int32_t>(guaranteed + response->memory.amount());
  has_window_ = window() > 1 && !holds_quota_;
  if (has_window_) request.unknown_tags.add({protocol::windowed_fetch_tag, {}});
  const auto number = session_.next(request, config.replica_fetch_max_bytes);
  if (load_.is_high(shard_.monitor(), shard_.now.steady)) request.unknown_tags.add({protocol::busy_follower_tag, {}});
  const bool opens_session = !session_.is_established() && (!is_session_denied_ || session_.has_news());
  // No second request can end the wait of these, and more partitions may be ready.
  request.max_wait_ms = holds_quota_ || opens_session ? 0 : config.replica_fetch_wait_max_ms;
  auto frame = request_frame(fetch_version, protocol::message_ref::of(request));
  JD_ASSERT(frame, to_string(frame.error()));
  ++*in_flight_;
  requests_.add(1, shard_.now.steady);
  arm_request_timeout();
  // Not start_call(), whose larger callback would need an allocation for each fetch.
  shard_.peers.call(*address, peer_lane::replication, std::move(*frame),
                    [this, current = std::weak_ptr(in_flight_), number,
                     pending = std::move(response)](result<std::shared_ptr<buffer>> received) mutable {
                      if (current.expired()) return;
                      if (!received) return failed();
                      pending->frame = std::move(*received);
                      on_response(number, std::exchange(pending, nullptr));
                    });
}

// ---- responses

void replica_fetcher::on_response(follower_session::request_number number,
                                  const std::shared_ptr<replica_response>& response) {
  response_deadline_.reset();
  if (--*in_flight_ > 0) arm_request_timeout();
  auto decoded = protocol::decode_response<protocol::fetch_response>(response->frame->view(), fetch_version);
  if (!decoded) {
    shard_.log(log_level::error, fmt::format("Failed to decode a replica fetch response (leader={}): {}",
                                             leader_.value(), to_string(decoded.error())));
    return failed();
  }
  if (const auto code = decoded->body.error_code; code != error_code::none) {
    const bool is_of_session = code == error_code::fetch_session_id_not_found ||
                               code == error_code::invalid_fetch_session_epoch ||
                               code == error_code::fetch_session_topic_id_error;
    return is_of_session && session_.is_established() ? reset_session() : failed();
  }
  retries_.reset();
  last_response_bytes_ = response->frame->size();
  response->memory = shard_.pools().replica_responses.force_lease(last_response_bytes_);
  response->body = std::move(decoded->body);
  const auto status = protocol::window_status::from(response->body.unknown_tags);
  is_window_offered_ = status.is_offered;
  distribute(number + status.later_requests, response);
  is_session_denied_ = response->body.session_id == 0;
  session_.answered(response->body.session_id);
}

void replica_fetcher::distribute(follower_session::request_number number,
                                 const std::shared_ptr<replica_response>& response) {
  std::map<shard_id, std::vector<fetched_partition>> by_owner;
  protocol::entry_values positions(response->body.unknown_tags);
  for (const auto& topic : response->body.responses) {
    for (const auto& p : topic.partitions) {
      const partition_key key{topic.topic_id, p.partition_index};
      const auto* awaited = session_.awaited_fetch(key, number);
      const auto position = positions.next(protocol::stream_position{awaited != nullptr ? awaited->from : no_offset});
      if (awaited == nullptr) continue;
      const bool is_rejected = p.error_code != error_code::none || p.diverging_epoch.end_offset.value() >= 0;
      const bool has_records = p.records && !p.records->bytes().empty();
      // The leader would repeat a rejection, without waiting, until the owner reacts.
      if (is_rejected) session_.leave(key);
      if (has_records) position.continues ? session_.stream(key) : session_.hold(key);
      by_owner[shard_.owner_of(key.topic_id, key.partition)].push_back(
          {key, awaited->fetch_id, &p, is_rejected || has_records, position});
    }
  }
  for (auto& [owner, partitions] : by_owner) {
    if (owner != shard_.id()) lend(owner, response->frame->size());
    deliver_(owner, {leader_, response, std::move(partitions)});
  }
}

// ---- failures

void replica_fetcher::reset_session() {
  session_.lost();
  is_window_offered_ = has_window_ = false;
  in_flight_ = std::make_shared<std::size_t>(0);
  response_deadline_.reset();
}

void replica_fetcher::arm_request_timeout() {
  if (response_deadline_) return;
  response_deadline_ = shard_.now.steady + duration_of_ms(shard_.config().replica_socket_timeout_ms);
  if (request_timeout_ == timer_queue::handle{}) schedule_timeout_check();
}

void replica_fetcher::schedule_timeout_check() {
  request_timeout_ = shard_.timers.schedule(*response_deadline_, [this] { check_request_timeout(); });
}

// The retry uses a new connection: on this one, its response would wait behind the overdue one.
void replica_fetcher::check_request_timeout() {
  request_timeout_ = {};
  if (!response_deadline_) return;
  if (shard_.now.steady < *response_deadline_) return schedule_timeout_check();
  shard_.log(log_level::warning, fmt::format("Replica fetch timed out; retrying (leader={} timeout_ms={})",
                                             leader_.value(), shard_.config().replica_socket_timeout_ms));
  failed();
  shard_.env.renew_connection(leader_, peer_lane::replication);
}

void replica_fetcher::failed() {
  reset_session();
  start_delay(backoff_, retries_.next());
}

void replica_fetcher::start_delay(timer_queue::handle& timer, duration length) {
  shard_.timers.cancel(timer);
  timer = shard_.timers.schedule(shard_.now.steady + length, [&timer] { timer = {}; });
}

}  // namespace jackdaw::broker
