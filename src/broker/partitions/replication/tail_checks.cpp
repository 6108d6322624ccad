#include "tail_checks.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "context/calls.hpp"
#include "context/node_pools.hpp"
#include "jackdaw/metadata/replica_places.hpp"
#include "jackdaw/protocol/messages/get_replica_log_info.hpp"
#include "jackdaw/protocol/partition_rows.hpp"

namespace jackdaw::broker {
namespace {

constexpr std::size_t partitions_per_query = 1'000;  // the limit of GetReplicaLogInfo
constexpr duration query_timeout = std::chrono::seconds(10);

bool is_electable(const metadata::partition_state& state, broker_id id) {
  return state.isr.contains(id) || state.elr.contains(id);
}

// A leader numbers its own ISR proposals from 1 upward.
std::uint64_t handover_number(metadata::partition_epoch epoch) {
  return UINT64_MAX - static_cast<std::uint64_t>(epoch.value());
}

void report_timeout(const shard_context& shard, const partition& p) {
  if (!shard.pools().warnings.lock()->should_say("unconfirmed tail")) return;
  shard.log(log_level::warning,
            fmt::format("Leading after a crash without comparing logs with all replicas (partition={}): a replica is "
                        "offline or did not respond. Other partitions may be affected too",
                        log::directory_name(p.name())));
}

}  // namespace

bool extends_leader_log(const partition& p, offset end, const metadata::partition_state& state, broker_id self,
                        const replica::leader_log& leader) {
  if (end <= leader.end || p.health().corrupt_at || p.health().next_corrupt(leader.end)) return false;
  // A source cluster's epochs do not identify a record.
  if (p.last_record_epoch() < p.log().config().foreign.below_epoch) return false;
  // DeleteRecords has not waited for this replica, so as the leader it would restore the deleted records.
  if (p.log().log_start_offset() < leader.start && !is_electable(state, self)) return false;
  if (leader.last_epoch == leader_epoch{}) return true;
  // Logs that have the same epoch at an offset are equal up to it.
  const auto& epochs = p.log().epochs();
  if (const auto epoch = epochs.epoch_at(leader.end - 1)) return *epoch == leader.last_epoch;
  return !epochs.empty() && epochs.entries().front().epoch >= leader.last_epoch;
}

void confirm_follower_tail(const shard_context& shard, partition& p) {
  const auto* state = shard.image->find_partition(p.topic_id(), p.name().partition);
  // Until a leader has served this process, the ISR may date from before the crash.
  if (state == nullptr || p.notes().fetched_in != state->leader_epoch || !state->isr.contains(shard.node_id())) return;
  if (p.last_record_epoch() == state->leader_epoch || state->isr.size() == state->replicas.size())
    p.notes().is_tail_unconfirmed = false;
}

struct tail_checks::progress final : partition_attachment {
  replica::leader_log log{};  // to which the responses refer
  time_point elected_at{};
  replica::tail_check check;
  std::optional<peer> successor;
  std::optional<metadata::partition_epoch> proposed_in;
};

const metadata::partition_state* tail_checks::state_if_checked(partition& p) {
  if (!p.notes().is_tail_unconfirmed) return nullptr;
  const auto* state = shard_.image->find_partition(p.topic_id(), p.name().partition);
  if (state == nullptr || state->leader != shard_.node_id()) return nullptr;
  // An unclean election has chosen this log already, and a mirror fetches missing records from its source.
  p.notes().is_tail_unconfirmed = state->replicas.size() > 1 && !state->leader_recovering && !p.is_mirror();
  return p.notes().is_tail_unconfirmed ? state : nullptr;
}

tail_checks::progress& tail_checks::progress_of(partition& p, const metadata::partition_state& state) {
  auto& current = p.attachment<progress>();
  const replica::leader_log log{state.leader_epoch, p.last_record_epoch(), p.log().log_start_offset(),
                                p.log().log_end_offset()};
  if (log.elected_in != current.log.elected_in) {
    current.elected_at = shard_.now.steady;
    current.successor.reset();
    current.proposed_in.reset();
  }
  if (std::exchange(current.log, log) != log) current.check = {};
  return current;
}

std::vector<tail_checks::peer> tail_checks::peers_of(const metadata::partition_state& state) const {
  std::vector<peer> peers;
  for (const broker_id id : state.replicas) {
    if (id == shard_.node_id()) continue;
    const auto* b = shard_.image->find_broker(id);
    const bool is_online = b != nullptr && !b->fenced && !b->shutting_down && !state.lost_replicas.contains(id) &&
                           metadata::has_its_directory(state, *b);
    peers.push_back({id, b != nullptr ? b->epoch : broker_epoch{}, is_online});
  }
  return peers;
}

// ---- the role

// The core retries with a backoff, which repeats the queries and notices the timeouts.
std::optional<std::string_view> tail_checks::obstacle_to(replica::role role, partition& p) {
  if (p.notes().is_tail_unconfirmed && p.is_following()) confirm_follower_tail(shard_, p);
  if (role != replica::role::leading && p.as_leading() == nullptr) return std::nullopt;
  const auto* state = state_if_checked(p);
  if (state == nullptr || !must_wait(p, *state)) return std::nullopt;
  return "this replica is comparing its log with the other replicas after a crash";
}

bool tail_checks::must_wait(partition& p, const metadata::partition_state& state) {
  using enum replica::tail_check::verdict::kind;
  auto& current = progress_of(p, state);
  if (!current.successor) {
    const auto peers = peers_of(state);
    const auto verdict = current.check.decide(peers, waits_of(p, current));
    switch (verdict.what) {
      case confirmed: p.notes().is_tail_unconfirmed = false; return false;
      case timed_out: report_timeout(shard_, p); return false;
      case wait:
        for (const peer& other : peers) {
          if (other.is_online && !current.check.has_response(other)) query(p.key(), other.id);
        }
        return p.as_leading() == nullptr;
      case hand_over: current.successor = verdict.successor;
    }
  }
  propose_handover(p, state, current);
  return true;
}

replica::tail_check::waits_for tail_checks::waits_of(const partition& p, const progress& current) {
  const auto now = shard_.now.steady;
  const auto lag_max = configs_.of_leaders(*shard_.image->find_topic(p.topic_id())).replica_lag_max;
  const auto session = duration_of_ms(shard_.config().broker_session_timeout_ms);
  return {.online = now < current.elected_at + lag_max, .offline = now < joined_at_.value_or(now) + session};
}

bool tail_checks::check_late(const partition_key& key, broker_id follower) {
  auto& p = *table_.find(key);
  const auto* state = state_if_checked(p);
  if (state == nullptr) return true;
  if (progress_of(p, *state).check.is_ruled_out(follower)) return true;
  query(key, follower);
  return false;
}

bool tail_checks::is_due(const partition& p) const {
  if (!p.notes().is_tail_unconfirmed || p.as_leading() != nullptr) return false;
  const auto* state = shard_.image->find_partition(p.topic_id(), p.name().partition);
  return state != nullptr && is_electable(*state, shard_.node_id());
}

// ---- the handover

// Only one proposal is in flight per partition epoch, so that a rejection is final.
void tail_checks::propose_handover(partition& p, const metadata::partition_state& state, progress& current) {
  if (std::exchange(current.proposed_in, state.partition_epoch) == state.partition_epoch) return;
  const peer& successor = *current.successor;
  shard_.log(log_level::info,
             fmt::format("Handing over leadership to a replica with a longer log after a crash (partition={} "
                         "log_end_offset={} replica={})",
                         log::directory_name(p.name()), current.log.end.value(), successor.id.value()));
  roles_.propose(p.key(), state.leader_epoch,
                 {{successor.id},
                  state.partition_epoch.value(),
                  {successor.registration},
                  handover_number(state.partition_epoch)});
}

void tail_checks::isr_refused(partition& p, leader_epoch epoch, std::uint64_t number) {
  const auto* state = state_if_checked(p);
  if (state == nullptr || state->leader_epoch != epoch) return;
  auto& current = progress_of(p, *state);
  if (!current.proposed_in || number != handover_number(*current.proposed_in)) return;
  for (const peer& other : peers_of(*state)) {
    if (other.id == current.successor->id) current.check.on_rejected(other);
  }
  current.successor.reset();
  current.proposed_in.reset();
}

// ---- queries. Each shard has one in flight per broker.

void tail_checks::query(const partition_key& key, broker_id to) {
  const auto [queue, is_new] = queued_.try_emplace(to);
  queue->second.insert(key);
  if (is_new) tasks_.spawn(send_queries(to));
}

task<> tail_checks::send_queries(broker_id to) {
  co_await next_turn(shard_);
  while (!queued_.at(to).empty()) co_await send_query(to);
  queued_.erase(to);
}

task<> tail_checks::send_query(broker_id to) {
  protocol::get_replica_log_info_request request;
  std::map<partition_key, replica::leader_log> sent;
  for (auto& queue = queued_.at(to); !queue.empty() && sent.size() < partitions_per_query;) {
    const auto key = queue.extract(queue.begin()).value();
    auto* p = table_.find(key);
    const auto* state = p == nullptr ? nullptr : state_if_checked(*p);
    if (state == nullptr) continue;
    const auto& log = sent[key] = progress_of(*p, *state).log;
    protocol::add_partition(request, key.topic_id, key.partition);
    request.leader_logs.push_back({log.elected_in, log.last_epoch, log.start, log.end, {}});
  }
  if (sent.empty()) co_return;
  const auto response = co_await call(shard_, to_other_broker(to), request, shard_.now.steady + query_timeout);
  if (!response) co_return;
  for (const auto& topic : response->body.topic_partition_log_info_list) {
    for (const auto& entry : topic.partition_log_info) {
      const auto asked = sent.find({topic.topic_id, entry.partition});
      if (asked == sent.end() || entry.error_code != protocol::error_code::none) continue;
      auto* p = table_.find(asked->first);
      const auto* state = p == nullptr ? nullptr : state_if_checked(*p);
      if (state == nullptr || progress_of(*p, *state).log != asked->second) continue;
      p->attachment<progress>().check.on_response(to, {response->body.broker_epoch, entry.extends_leader_log,
                                                       entry.last_written_leader_epoch, entry.log_end_offset});
      if (p->preparer() == this || p->as_leading() != nullptr) roles_.take_role(*p);
    }
  }
}

}  // namespace jackdaw::broker
