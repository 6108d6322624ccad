#include "classic_member.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "jackdaw/protocol/messages/find_coordinator.hpp"
#include "jackdaw/protocol/messages/heartbeat.hpp"
#include "jackdaw/protocol/messages/leave_group.hpp"

namespace jackdaw::sim {
namespace {

using protocol::error_code;

constexpr auto member_answer_max = std::chrono::seconds(2);
constexpr auto join_answer_max = std::chrono::seconds(20);
constexpr std::int32_t session_ms = 6'000;
constexpr std::int32_t rebalance_ms = 8'000;
// Who was heard of within this time is still a member, however slow the coordinator's own clock and disk are.
constexpr auto surely_alive = std::chrono::milliseconds(session_ms / 3);
// Who heard of no rebalance then has had time to join the next generation.
constexpr auto surely_in_time = std::chrono::milliseconds(rebalance_ms / 2);
constexpr int commits_in_flight_max = 3;

// A consumer's subscription, version 0, to no topic: the members' leader gives out all partitions there are.
constexpr std::string_view subscription("\0\0\0\0\0\0\xff\xff\xff\xff", 10);

bool is_of_coordinator(error_code code) {
  return code == error_code::not_coordinator || code == error_code::coordinator_not_available ||
         code == error_code::network_exception;
}

}  // namespace

classic_member::classic_member(world& w, const option_values& options, std::uint64_t seed, std::uint32_t group)
    : world_(w),
      options_(options),
      random_(w.source(seed)),
      client_(w.time(), w.net(), w.next_client()),
      group_(group),
      group_name_("members-" + std::to_string(group)) {}

void classic_member::later(duration most, next_function next) {
  const auto wait = std::chrono::microseconds(
      1'000 +
      random_.below(static_cast<std::uint64_t>(std::chrono::duration_cast<std::chrono::microseconds>(most).count())));
  world_.time().after(wait, [this, next, round = round_] {
    if (round == round_) (this->*next)();
  });
}

void classic_member::tell(std::string_view what, error_code code) {
  world_.told().say(0, world_.time().now(),
                    fmt::format("member {} of group {}, generation {}, was to {} at node {}: {}", id_, group_,
                                generation_, what, coordinator_.value(), protocol::name_of(code)));
}

void classic_member::check_reason(error_code code) {
  // As in Kafka, the next coordinator knows of a member only once its first share was stored.
  if (!is_stored_ || world_.time().now() - heard_ > surely_alive) return;
  if (world_.time().now() - calm_ > surely_in_time) return;
  world_.violated(
      "members aren't forgotten without a reason",
      fmt::format("{} in generation {} of group {} heard {}", id_, generation_, group_, protocol::name_of(code)));
}

// ---- into the group

void classic_member::find() {
  is_finding_ = true;
  protocol::find_coordinator_request asked;
  asked.coordinator_keys = {group_name_};
  const auto anybody = world_.any_broker(random_);
  client_.call<protocol::find_coordinator_response>(
      anybody, 4, asked, member_answer_max, [this, round = round_](const protocol::find_coordinator_response* r) {
        if (round != round_) return;
        const bool is_known = r != nullptr && r->coordinators.at(0).error_code == error_code::none;
        if (!is_known) return later(std::chrono::milliseconds(100), &classic_member::find);
        coordinator_ = r->coordinators[0].node_id;
        is_finding_ = false;
        if (generation_ < 0 || is_giving_back_) return join();
        if (!has_offsets_) fetch_offsets();  // whoever is a member goes on as one
      });
}

void classic_member::lose_coordinator() {
  ++link_;
  commits_in_flight_ = 0;
  client_.close();
  find();
}

void classic_member::join() {
  ++round_;
  is_giving_back_ = false;
  has_offsets_ = false;
  logs_.clear();
  protocol::join_group_request asked;
  asked.group_id = group_name_;
  asked.session_timeout_ms = session_ms;
  asked.rebalance_timeout_ms = rebalance_ms;
  asked.member_id = id_;
  asked.protocol_type = "consumer";
  auto& p = asked.protocols.emplace_back();
  p.name = "range";
  p.metadata = as_bytes(subscription);
  client_.call<protocol::join_group_response>(
      coordinator_, 5, asked, join_answer_max,
      [this, round = round_, sent = world_.time().now()](const protocol::join_group_response* r) {
        if (round == round_) joined(r, sent);
      });
}

void classic_member::joined(const protocol::join_group_response* r, duration asked) {
  const auto code = r == nullptr ? error_code::network_exception : r->error_code;
  tell("join", code);
  generation_ = -1;
  if (code == error_code::member_id_required) {
    id_ = r->member_id;
    is_stored_ = false;
    return join();
  }
  if (code == error_code::unknown_member_id) {
    check_reason(code);
    id_.clear();
  }
  if (is_of_coordinator(code)) return later(std::chrono::milliseconds(100), &classic_member::find);
  if (code != error_code::none) return later(std::chrono::milliseconds(100), &classic_member::join);
  id_ = r->member_id;
  heard_ = world_.time().now();  // it was a member while it waited
  generation_ = r->generation_id;
  joined_ = world_.time().now();
  world_.facts().add(generation_begun{group_, generation_, asked, world_.time().now()});
  std::vector<std::string> members;
  for (const auto& m : r->members) members.emplace_back(m.member_id);
  sync(members);
}

// Only the leader knows members.
void classic_member::sync(const std::vector<std::string>& members) {
  protocol::sync_group_request asked;
  asked.group_id = group_name_;
  asked.generation_id = generation_;
  asked.member_id = id_;
  std::vector<std::string> shares(members.size());
  for (log_number log = 0; log < world_.log_count() && !members.empty(); ++log) {
    shares[log % members.size()].push_back(static_cast<char>(log));
  }
  for (std::size_t i = 0; i < members.size(); ++i) {
    auto& a = asked.assignments.emplace_back();
    a.member_id = members[i];
    a.assignment = as_bytes(shares[i]);
  }
  client_.call<protocol::sync_group_response>(coordinator_, 3, asked, join_answer_max,
                                              [this, round = round_](const protocol::sync_group_response* r) {
                                                if (round == round_) synced(r);
                                              });
}

void classic_member::synced(const protocol::sync_group_response* r) {
  const auto code = r == nullptr ? error_code::network_exception : r->error_code;
  tell("sync", code);
  if (code == error_code::unknown_member_id) check_reason(code);
  if (code != error_code::none) {
    generation_ = -1;
    if (code == error_code::unknown_member_id) id_.clear();
    return later(std::chrono::milliseconds(50),
                 is_of_coordinator(code) ? &classic_member::find : &classic_member::join);
  }
  heard_ = calm_ = world_.time().now();
  is_stored_ = true;
  share_assigned share{group_, generation_, id_, {}, world_.time().now(), joined_};
  for (const auto b : r->assignment) share.logs.push_back(static_cast<log_number>(b));
  world_.facts().add(share);
  logs_ = share.logs;
  beat_later();
  fetch_offsets();
}

void classic_member::fetch_offsets() {
  if (logs_.empty()) {
    has_offsets_ = true;
    if (is_finishing_ && !must_leave_) is_shown_ = true;
    return;
  }
  protocol::offset_fetch_request asked;
  asked.group_id = group_name_;
  asked.require_stable = true;
  auto& topics = asked.topics.emplace();
  for (const auto log : logs_) {
    const std::string_view name = world_.topic_of(log).name;
    if (topics.empty() || topics.back().name != name) topics.emplace_back().name = name;
    topics.back().partition_indexes.emplace_back(world_.partition_of(log).second);
  }
  client_.call<protocol::offset_fetch_response>(coordinator_, 7, asked, member_answer_max,
                                                [this, round = round_](const protocol::offset_fetch_response* r) {
                                                  if (round == round_) offsets_fetched(r);
                                                });
}

void classic_member::offsets_fetched(const protocol::offset_fetch_response* r) {
  const bool is_known = r != nullptr && r->error_code == error_code::none &&
                        std::all_of(r->topics.begin(), r->topics.end(), [](const auto& t) {
                          return std::all_of(t.partitions.begin(), t.partitions.end(),
                                             [](const auto& p) { return p.error_code == error_code::none; });
                        });
  if (!is_known) return later(std::chrono::milliseconds(100), &classic_member::fetch_offsets);
  std::size_t i = 0;
  for (const auto& t : r->topics) {
    for (const auto& p : t.partitions) {
      const auto log = logs_.at(i++);
      world_.facts().add(member_offset_fetched{group_, log, generation_, p.committed_offset});
      next_[log] = std::max(p.committed_offset, offset{0}) + 1;
    }
  }
  has_offsets_ = true;
  commit_later();
}

// ---- a member's life

void classic_member::beat_later() {
  world_.time().after(options_.wait("heartbeat", random_), [this, round = round_] {
    if (round == round_) beat();
  });
}

void classic_member::beat() {
  const bool wants_to_leave = must_leave_ || options_.happens("leaves", random_);
  if (wants_to_leave && !is_giving_back_) {
    must_leave_ = false;
    return leave();
  }
  beat_later();
  if (is_finding_ || is_asleep()) return;
  // As a process that the machine stops, or a collector of garbage: it doesn't know, and goes on as a member.
  if (!is_finishing_ && options_.happens("sleeps", random_)) {
    sleeps_until_ = world_.time().now() + std::chrono::milliseconds(session_ms + random_.below(session_ms));
    return;
  }
  protocol::heartbeat_request asked;
  asked.group_id = group_name_;
  asked.generation_id = generation_;
  asked.member_id = id_;
  client_.call<protocol::heartbeat_response>(
      coordinator_, 3, asked, member_answer_max,
      [this, link = link_, round = round_, sent = world_.time().now()](const protocol::heartbeat_response* r) {
        if (round != round_ || link != link_) return;
        const auto code = r == nullptr ? error_code::network_exception : r->error_code;
        if (code == error_code::none) calm_ = std::max(calm_, sent);
        if (code == error_code::none || code == error_code::rebalance_in_progress) heard(sent);
        take(code);
      });
}

void classic_member::commit_later() {
  world_.time().after(options_.wait("commits", random_), [this, round = round_] {
    if (round != round_ || is_giving_back_) return;
    if (!is_finding_ && !is_asleep() && commits_in_flight_ < commits_in_flight_max) commit([] {});
    commit_later();
  });
}

// All its partitions, as consumers do that commit by themselves.
void classic_member::commit(unique_function<void()> then) {
  const auto tell_commits = [this, logs = logs_, generation = generation_, sent = world_.time().now()](
                                const protocol::offset_commit_request& asked, bool is_acknowledged) {
    std::size_t i = 0;
    for (const auto& t : asked.topics) {
      for (const auto& p : t.partitions) {
        world_.facts().add(
            member_committed{group_, logs.at(i++), generation, p.committed_offset, sent, is_acknowledged});
      }
    }
  };
  auto asked = std::make_shared<protocol::offset_commit_request>();
  asked->group_id = group_name_;
  asked->generation_id_or_member_epoch = generation_;
  asked->member_id = id_;
  for (const auto log : logs_) {
    const std::string_view name = world_.topic_of(log).name;
    if (asked->topics.empty() || asked->topics.back().name != name) asked->topics.emplace_back().name = name;
    auto& row = asked->topics.back().partitions.emplace_back();
    row.partition_index = partition_id{world_.partition_of(log).second};
    row.committed_offset = next_[log];
    row.committed_metadata = "";
    next_[log] = next_[log] + 1 + static_cast<std::int64_t>(random_.below(3));
  }
  tell_commits(*asked, false);
  ++commits_in_flight_;
  client_.call<protocol::offset_commit_response>(
      coordinator_, 8, *asked, member_answer_max,
      [this, tell_commits, asked, link = link_, round = round_, sent = world_.time().now(),
       then = std::move(then)](const protocol::offset_commit_response* r) mutable {
        if (link == link_) --commits_in_flight_;
        const auto code = r == nullptr ? error_code::network_exception : r->topics.at(0).partitions.at(0).error_code;
        if (code == error_code::none) tell_commits(*asked, true);
        if (round != round_ || link != link_) return;
        if (code == error_code::none) heard(sent);
        if (code == error_code::none && is_finishing_ && !must_leave_) is_shown_ = true;
        if (!is_giving_back_ || code != error_code::rebalance_in_progress) take(code);
        if (round == round_ && link == link_) then();
      });
}

void classic_member::take(error_code code) {
  if (code == error_code::none || code == error_code::coordinator_load_in_progress) return;
  tell("stay", code);
  if (is_of_coordinator(code)) return lose_coordinator();
  if (code == error_code::rebalance_in_progress) return is_giving_back_ ? void() : give_back();
  check_reason(code);
  generation_ = -1;
  if (code == error_code::unknown_member_id) id_.clear();
  ++round_;
  later(std::chrono::milliseconds(50), &classic_member::join);
}

// Heartbeats go on while the application ends what it does with its partitions.
void classic_member::give_back() {
  is_giving_back_ = true;
  world_.time().after(options_.wait("gives_back", random_), [this, round = round_] {
    if (round != round_) return;
    if (logs_.empty()) return join();
    commit([this] { join(); });
  });
}

void classic_member::leave() {
  ++round_;
  protocol::leave_group_request asked;
  asked.group_id = group_name_;
  asked.members.emplace_back().member_id = id_;
  client_.call<protocol::leave_group_response>(coordinator_, 3, asked, member_answer_max,
                                               [this, round = round_](const protocol::leave_group_response*) {
                                                 if (round != round_) return;
                                                 // As a new process, whether or not somebody knows that it left.
                                                 id_.clear();
                                                 generation_ = -1;
                                                 logs_.clear();
                                                 later(std::chrono::milliseconds(50), &classic_member::find);
                                               });
}

}  // namespace jackdaw::sim
