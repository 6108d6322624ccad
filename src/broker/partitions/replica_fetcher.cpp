#include "replica_fetcher.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/pauses.hpp"
#include "jackdaw/protocol/frames.hpp"

namespace jackdaw::broker {
namespace {

using protocol::error_code;

constexpr std::int16_t fetch_version = 18;
// Partitions in one request, whose size stays well below what a broker accepts.
constexpr std::size_t named_max = 20'000;

// The epoch of this process's registration; nothing before the image has it. With the epoch of an earlier process a
// leader would take this process's log for the earlier one's.
std::optional<broker_epoch> own_epoch(const shard_context& shard) {
  const auto* self = shard.image->find_broker(shard.node_id());
  if (self == nullptr || self->incarnation != shard.server().incarnation) return std::nullopt;
  return self->epoch;
}

}  // namespace

replica_fetcher::link::link(broker_id id) : leader(id), session(named_max) {}

void replica_fetcher::fetch(broker_id leader, const partition_key& key, const fetch_position& at) {
  auto& l = links_[leader];
  if (!l) {
    l = std::make_unique<link>(leader);
    l->life = ++last_life_;
  }
  l->session.follow(key, at);
}

void replica_fetcher::leave(broker_id leader, const partition_key& key) {
  if (const auto found = links_.find(leader); found != links_.end()) found->second->session.leave(key);
}

void replica_fetcher::close() {
  is_closed_ = true;
  for (auto& [id, l] : links_) {
    shard_.timers.cancel(l->pause);
    shard_.timers.cancel(l->patience);
  }
  links_.clear();
}

std::optional<double> replica_fetcher::least_requests_per_second(time_point now) {
  std::optional<double> least;
  for (const auto& [id, l] : links_) {
    const auto rate = l->requests.per_second(now);
    least = std::min(least.value_or(rate), rate);
  }
  return least;
}

// ---- asking

bool replica_fetcher::may_send(const link& l) const noexcept {
  if (l.session.is_empty() || l.pause != timer_queue::handle{}) return false;
  return l.unanswered == 0 || (l.unanswered == 1 && l.session.is_established() && l.session.has_news());
}

void replica_fetcher::end_of_batch() {
  if (is_closed_) return;
  for (auto at = links_.begin(); at != links_.end();) {
    auto& l = *at->second;
    if (may_send(l)) send(l);
    at = l.session.is_empty() && l.unanswered == 0 && l.pause == timer_queue::handle{} ? links_.erase(at)
                                                                                       : std::next(at);
  }
}

void replica_fetcher::send(link& l) {
  const auto epoch = own_epoch(shard_);
  if (!epoch) return;  // an image with the registration will come
  const auto address = shard_.address_of_broker(l.leader);
  if (!address) return failed(l);
  // The broker epoch in a request holds for the partitions that it names: with a new one, all have to be named again.
  if (std::exchange(l.epoch, *epoch) != *epoch && l.session.is_established()) begin_anew(l);
  const auto& config = shard_.config();
  protocol::fetch_request request;
  request.replica_state.replica_id = shard_.node_id();
  request.replica_state.replica_epoch = *epoch;
  request.max_wait_ms = config.replica_fetch_wait_max_ms;
  request.min_bytes = config.replica_fetch_min_bytes;
  request.max_bytes = config.replica_fetch_response_max_bytes;
  const auto number = l.session.next(request, config.replica_fetch_max_bytes);
  if (!l.session.is_established() && l.session.has_news()) request.max_wait_ms = 0;  // the next request names the rest
  protocol::request_header header;
  header.api_version = fetch_version;
  auto frame = protocol::encode_request_frame(std::move(header), request);
  JD_ASSERT(frame, to_string(frame.error()));
  ++l.unanswered;
  l.requests.add(1, shard_.now.steady);
  be_patient(l);
  shard_.env.call_peer(*address, peer_lane::replication, std::move(*frame),
                       [this, leader = l.leader, life = l.life, number](result<std::shared_ptr<buffer>> answer) {
                         answered(leader, life, number, answer);
                       });
}

// ---- answers

void replica_fetcher::answered(broker_id leader, std::uint64_t life, follower_session::request_number number,
                               const result<std::shared_ptr<buffer>>& answer) {
  const auto found = links_.find(leader);
  if (is_closed_ || found == links_.end() || found->second->life != life) return;
  auto& l = *found->second;
  JD_ASSERT(l.unanswered > 0, leader.value());
  --l.unanswered;
  shard_.timers.cancel(std::exchange(l.patience, {}));
  if (l.unanswered > 0) be_patient(l);
  if (!answer) return failed(l);
  apply_response(l, number, **answer);
}

void replica_fetcher::apply_response(link& l, follower_session::request_number number, buffer& frame) {
  const auto response = protocol::decode_response<protocol::fetch_response>(frame.view(), fetch_version);
  if (!response) {
    shard_.log(log_level::error, fmt::format("Failed to decode a replica fetch response (leader={}): {}",
                                             l.leader.value(), to_string(response.error())));
    return failed(l);
  }
  const auto& answer = response->body;
  if (answer.error_code != error_code::none) {
    const bool is_of_session = answer.error_code == error_code::fetch_session_id_not_found ||
                               answer.error_code == error_code::invalid_fetch_session_epoch ||
                               answer.error_code == error_code::fetch_session_topic_id_error;
    if (!is_of_session || !l.session.is_established()) return failed(l);
    return begin_anew(l);
  }
  l.failures = 0;
  for (const auto& topic : answer.responses) {
    for (const auto& p : topic.partitions) {
      const partition_key key{topic.topic_id, p.partition_index};
      if (l.session.is_awaited(key, number)) take_(key, p);
    }
  }
  l.session.answered(answer.session_id);
}

// Answers that are still on their way don't count.
void replica_fetcher::begin_anew(link& l) {
  l.session.lost();
  l.life = ++last_life_;
  l.unanswered = 0;
  shard_.timers.cancel(std::exchange(l.patience, {}));
}

// A leader that is silent, e.g. because its host has vanished, is asked again; by another connection, since this one
// may be dead in one direction alone.
void replica_fetcher::be_patient(link& l) {
  if (l.patience != timer_queue::handle{}) return;
  const auto longest = duration_of_ms(shard_.config().replica_socket_timeout_ms);
  l.patience = shard_.timers.schedule(shard_.now.steady + longest, [this, leader = l.leader] {
    const auto found = links_.find(leader);
    if (found == links_.end()) return;
    found->second->patience = {};
    shard_.log(log_level::warning,
               fmt::format("Replica fetch timed out; retrying (leader={} replica.socket.timeout.ms={})", leader.value(),
                           shard_.config().replica_socket_timeout_ms));
    failed(*found->second);
    shard_.env.renew_connection(leader, peer_lane::replication);
  });
}

void replica_fetcher::failed(link& l) {
  begin_anew(l);
  const auto pause = pause_after_failures(duration_of_ms(shard_.config().replica_fetch_backoff_ms), ++l.failures);
  shard_.timers.cancel(l.pause);
  l.pause = shard_.timers.schedule(shard_.now.steady + pause, [this, leader = l.leader] {
    if (const auto found = links_.find(leader); found != links_.end()) found->second->pause = {};
  });
}

}  // namespace jackdaw::broker
