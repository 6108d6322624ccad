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

using replica::tail_state;

constexpr std::size_t partitions_per_query = 1'000;  // the limit of GetReplicaLogInfo
constexpr duration query_timeout = std::chrono::seconds(10);
constexpr duration wait_logged_after = std::chrono::seconds(1);

bool is_electable(const metadata::partition_state& state, broker_id id) {
  return state.isr.contains(id) || state.elr.contains(id);
}

// A leader numbers its own ISR proposals from 1 upward.
std::uint64_t handover_number(metadata::partition_epoch epoch) {
  return UINT64_MAX - static_cast<std::uint64_t>(epoch.value());
}

// A crash affects all partitions alike, so each phrase is logged once per replica.
void report(const shard_context& shard, log_level level, std::string_view phrase, const partition& p, broker_id other,
            std::string_view explanation) {
  const bool is_first = shard.pools().warnings.lock()->should_say(fmt::format("{} {}", phrase, other.value()));
  shard.log(is_first ? level : log_level::debug,
            fmt::format("{} (partition={} replica={}). {}", phrase, log::directory_name(p.name()), other.value(),
                        explanation));
}

void report_wait(const shard_context& shard, const partition& p, broker_id other) {
  report(shard, log_level::info, "Waiting to compare logs after a crash", p, other,
         "The wait ends when that replica responds, or with a timeout");
}

void report_timeout(const shard_context& shard, const partition& p, broker_id other) {
  report(shard, log_level::warning, "Timed out comparing logs after a crash", p, other,
         "Continuing with this broker's log, because that replica is offline or does not respond");
}

}  // namespace

bool extends_leader_log(const partition& p, offset end, const replica::leader_log& leader) {
  if (end <= leader.end || p.health().corrupt_at || p.health().next_corrupt(leader.end)) return false;
  // A source cluster's epochs do not identify a record.
  if (p.last_record_epoch() < p.log().config().foreign.below_epoch) return false;
  // An empty log has no epoch to compare, but committed records have not diverged.
  if (leader.last_epoch == leader_epoch{}) return p.high_watermark() >= leader.start;
  // Logs that have the same epoch at an offset are equal up to it.
  const auto& epochs = p.log().epochs();
  if (const auto epoch = epochs.epoch_at(leader.end - 1)) return *epoch == leader.last_epoch;
  return !epochs.empty() && epochs.entries().front().epoch >= leader.last_epoch;
}

void confirm_follower_tail(const shard_context& shard, partition& p) {
  const auto* state = shard.image->find_partition(p.topic_id(), p.name().partition);
  const auto* f = p.as_following();
  if (state == nullptr || f == nullptr || !state->isr.contains(shard.node_id())) return;
  // Until a leader has served this process, the ISR may date from before the crash.
  if (p.notes().fetched_in != state->leader_epoch || f->core.lag() > 0) return;
  const bool is_leader_confirmed =
      p.last_record_epoch() == state->leader_epoch || state->isr.size() == state->replicas.size();
  p.notes().tail = is_leader_confirmed ? tail_state::confirmed : tail_state::waited;
}

struct tail_checks::progress final : partition_attachment {
  replica::leader_log log{};  // to which the responses refer
  replica::tail_check check;
  time_point elected_at{};
  std::map<broker_epoch, time_point> rejected_since;  // followers whose fetches wait for a response
  std::optional<metadata::partition_epoch> proposed_in;
  broker_id successor;
};

const metadata::partition_state* tail_checks::state_to_check(const partition* p) const {
  if (p == nullptr || is_tail_confirmed(*p)) return nullptr;
  const auto* state = shard_.image->find_partition(p->topic_id(), p->name().partition);
  return state != nullptr && state->leader == shard_.node_id() ? state : nullptr;
}

tail_checks::progress& tail_checks::progress_of(partition& p, const metadata::partition_state& state) {
  auto& current = p.attachment<progress>();
  const replica::leader_log log{state.leader_epoch, p.last_record_epoch(), p.log().log_start_offset(),
                                p.log().log_end_offset()};
  const auto before = std::exchange(current.log, log);
  if (log.elected_in != before.elected_in) {
    current.elected_at = shard_.now.steady;
    current.rejected_since.clear();
  }
  if (log.end != before.end) current.check = {};
  if (log != before) current.check.expire();
  return current;
}

std::vector<tail_checks::peer> tail_checks::peers_of(const metadata::partition_state& state) const {
  std::vector<peer> peers;
  for (const broker_id id : state.replicas) {
    if (id == shard_.node_id()) continue;
    const auto* b = shard_.image->find_broker(id);
    const bool is_online = b != nullptr && !b->fenced && !b->shutting_down && !state.lost_replicas.contains(id) &&
                           metadata::has_its_directory(state, *b);
    // As for the minimum ISR, the partition's durability does not depend on a replica that is still being added.
    if (!is_online && state.adding_replicas.contains(id) && !is_electable(state, id)) continue;
    peers.push_back({id, b != nullptr ? b->epoch : broker_epoch{}, is_online, is_electable(state, id)});
  }
  return peers;
}

duration tail_checks::response_timeout(const partition& p) {
  return configs_.of_leaders(*shard_.image->find_topic(p.topic_id())).replica_lag_max;
}

// ---- the role

// The core retries with a backoff, which repeats the queries and notices the timeouts.
std::optional<std::string_view> tail_checks::obstacle_to(replica::role role, partition& p) {
  if (!is_tail_confirmed(p)) confirm_follower_tail(shard_, p);
  const auto* state = role == replica::role::leading || p.as_leading() != nullptr ? state_to_check(&p) : nullptr;
  if (state == nullptr) return std::nullopt;
  // A mirror fetches missing records from its source.
  if (state->replicas.size() == 1 || p.is_mirror()) p.notes().tail = tail_state::confirmed;
  if (is_tail_confirmed(p) || !must_wait(p, *state)) return std::nullopt;
  return "this replica is comparing its log with the other replicas after a crash";
}

bool tail_checks::must_wait(partition& p, const metadata::partition_state& state) {
  using enum replica::tail_check::verdict::kind;
  auto& current = progress_of(p, state);
  if (current.proposed_in == state.partition_epoch) return true;
  const auto now = shard_.now.steady;
  replica::tail_check::waits_for waits;
  if (p.notes().tail == tail_state::unconfirmed) {
    waits.offline = now < joined_at_.value_or(now) + duration_of_ms(shard_.config().broker_session_timeout_ms);
    // A crashed broker counts as online until it is fenced.
    waits.online = waits.offline || now < current.elected_at + response_timeout(p);
  }
  const auto peers = peers_of(state);
  const auto [what, other] = current.check.decide(peers, waits);
  switch (what) {
    case confirmed: p.notes().tail = tail_state::confirmed; return false;
    case timed_out:
      if (std::exchange(p.notes().tail, tail_state::waited) != tail_state::waited) report_timeout(shard_, p, other.id);
      return false;
    case wait:
      if (now >= current.elected_at + wait_logged_after) report_wait(shard_, p, other.id);
      for (const peer& missing : peers) {
        if (missing.is_online && !current.check.has_response(missing)) query(p.key(), missing.id);
      }
      return true;
    case hand_over: propose_handover(p, state, other);
  }
  return true;
}

bool tail_checks::check_late(const partition_key& key, broker_id follower) {
  auto* p = table_.find(key);
  const auto* state = state_to_check(p);
  if (state == nullptr) return true;
  auto& current = progress_of(*p, *state);
  if (current.check.is_ruled_out(follower)) return true;
  const auto* registered = shard_.image->find_broker(follower);
  const auto process = registered != nullptr ? registered->epoch : broker_epoch{};
  const auto waited = shard_.now.steady - current.rejected_since.try_emplace(process, shard_.now.steady).first->second;
  if (waited >= response_timeout(*p)) {
    report_timeout(shard_, *p, follower);
    return true;
  }
  if (waited >= wait_logged_after) report_wait(shard_, *p, follower);
  query(key, follower);
  return false;
}

bool tail_checks::must_resume_after_restart(const partition& p) const {
  if (p.notes().tail != tail_state::unconfirmed) return false;
  const auto* state = shard_.image->find_partition(p.topic_id(), p.name().partition);
  return state != nullptr && state->replicas.size() > 1 && is_electable(*state, shard_.node_id());
}

// ---- the handover

void tail_checks::propose_handover(partition& p, const metadata::partition_state& state, const peer& successor) {
  auto& current = p.attachment<progress>();
  current.proposed_in = state.partition_epoch;
  current.successor = successor.id;
  report(shard_, log_level::info, "Handing over leadership after a crash", p, successor.id,
         "That replica has a longer log");
  roles_.propose(p.key(), state.leader_epoch,
                 {{successor.id},
                  state.partition_epoch.value(),
                  {successor.registration},
                  handover_number(state.partition_epoch)});
}

// A controller that supports handovers changes the partition epoch instead.
void tail_checks::isr_refused(partition& p, std::uint64_t number) {
  const auto* current = p.find_attachment<progress>();
  if (current == nullptr || !current->proposed_in || number != handover_number(*current->proposed_in)) return;
  p.notes().tail = tail_state::confirmed;
  report(shard_, log_level::warning, "Leadership handover rejected", p, current->successor,
         "That replica's longer log will be truncated. Upgrade the controllers");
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
    const auto* state = state_to_check(p);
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
      const auto* state = state_to_check(p);
      if (state == nullptr || progress_of(*p, *state).log != asked->second) continue;
      p->attachment<progress>().check.on_response(to, {response->body.broker_epoch, entry.extends_leader_log,
                                                       entry.last_written_leader_epoch, entry.log_end_offset});
      if (p->preparer() == this || p->as_leading() != nullptr) roles_.take_role(*p);
    }
  }
}

}  // namespace jackdaw::broker
