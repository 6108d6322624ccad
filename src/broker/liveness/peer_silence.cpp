#include "peer_silence.hpp"

#include <algorithm>
#include <chrono>

#include "context/waits.hpp"
#include "jackdaw/protocol/frames.hpp"

namespace jackdaw::broker {
namespace {

using std::chrono::milliseconds;

constexpr duration longest_patience = std::chrono::seconds(2);
// A timer that comes so late says that this process stood still: what the others sent is yet to be read.
constexpr duration late_look = milliseconds(100);
// Sooner than the others can have found this node silent.
constexpr duration cut_off_after = milliseconds(100);
constexpr std::size_t witnesses_max = 5;
// A witness probes for 200 ms.
constexpr duration witnesses_answer_within = milliseconds(300);
// Longer than two elections take.
constexpr duration just_now = std::chrono::seconds(2);

}  // namespace

std::set<broker_id> peer_silence::expected() const {
  std::set<broker_id> out;
  const auto* raft = quorum_.raft();
  if (raft == nullptr) return out;
  if (!raft->is_leader()) {
    out.insert(raft->leader());
    out.erase(broker_id{});
    return out;
  }
  for (const auto& v : raft->voters().voters) out.insert(v.id);
  for (const auto& [id, b] : shard_.image->brokers()) {
    if (!b->fenced) out.insert(id);
  }
  out.erase(shard_.node_id());
  return out;
}

// The image of a node that is let in names all brokers. A later broker or voter has to speak to the leader first.
// A fenced broker counts, too: with two brokers, a long sleep of this shard passes for a pause
// (node/process_pause.hpp).
bool peer_silence::is_alone() const {
  const auto* raft = quorum_.raft();
  return peers_.empty() && raft != nullptr && raft->is_leader() && shard_.is_let_in(*shard_.image) &&
         shard_.image->brokers().size() < 2;
}

task<> peer_silence::watch() {
  auto due = shard_.now.steady;
  while (true) {
    co_await pause_until(shard_, due);
    due = look(shard_.now.steady - due > late_look);
    if (!is_alone()) continue;
    co_await first_peer_.wait();
    due = shard_.now.steady;
  }
}

// Returns when to look again.
time_point peer_silence::look(bool stood_still) {
  const auto now = shard_.now.steady;
  const auto before = std::exchange(expected_, expected());
  for (const broker_id id : expected_) {
    if (stood_still || !before.contains(id)) peers_[id].heard = now;
  }
  auto next = now + silent_after;
  std::vector<broker_id> quiet;
  for (const auto& [id, p] : peers_) {
    if (p.suspected || (!p.silent && !expected_.contains(id))) continue;
    const auto due = p.heard + p.patience;
    now >= due ? quiet.push_back(id) : void(next = std::min(next, due));
  }
  for (const broker_id id : quiet) suspect(id);
  judge_own_place();
  return next;
}

void peer_silence::heard(broker_id id) {
  peers_[id].patience = silent_after;
  host_answers(id);
  first_peer_.wake_all();
}

void peer_silence::host_answers(broker_id id) {
  auto& p = peers_[id];
  p.heard = shard_.now.steady;
  if (!p.suspected && !p.silent) return;
  p.suspected.reset();
  p.silent.reset();
  if (std::exchange(p.is_reported, false)) out_.came_back(id);
  judge_own_place();
}

std::vector<broker_id> peer_silence::just_silent() const {
  std::vector<broker_id> out;
  for (const auto& [id, p] : peers_) {
    if (p.silent && shard_.now.steady - *p.silent < just_now) out.push_back(id);
  }
  return out;
}

void peer_silence::suspect(broker_id id) {
  auto& p = peers_[id];
  const auto* raft = quorum_.raft();
  const auto at = quorum_.address_of(id);
  if (p.suspected || raft == nullptr || !at) return;
  p.suspected = shard_.now.steady;
  p.lacks_own_knock = true;
  p.lacks_witness = raft->is_leader() && !p.silent && ask_witnesses(id);
  if (p.lacks_witness) tasks_.spawn(wait_for_witness(id));
  tasks_.spawn(check_host(id, *at));
  tasks_.spawn(judge_own_place_later(cut_off_after + 2 * probes_.round_trip(id)));
  // A node that doesn't hear the active controller any more may itself be cut off.
  if (id != raft->leader()) return;
  for (const auto& v : raft->voters().voters) {
    if (v.id != shard_.node_id()) suspect(v.id);
  }
}

task<> peer_silence::check_host(broker_id id, peer_address at) {
  const auto suspected = shard_.now.steady;
  const bool has_other_evidence = peers_[id].lacks_witness || peers_[id].silent;
  const auto state = co_await probes_.probe(at);
  // A firewall's refusal says nothing about the host behind it, and a container's name disappears with the container.
  const bool is_inconclusive =
      state == host_state::unknown || (state != host_state::accepts && probes_.blocks_probes(id));
  const bool is_there = is_inconclusive ? !has_other_evidence : state != host_state::unreachable;
  auto& p = peers_[id];
  if (p.suspected != suspected) co_return;  // it was heard meanwhile
  p.patience = std::min(2 * p.patience, longest_patience);
  p.lacks_own_knock = false;
  if (is_there) co_return host_answers(id);
  if (!p.lacks_witness) falls_silent(id);
}

void peer_silence::falls_silent(broker_id id) {
  auto& p = peers_[id];
  // TCP doubles its retransmission timeout, so the old connection would make the interruption up to twice as long.
  if (!p.silent) shard_.env.renew_connection(id, peer_lane::quorum);
  p.suspected.reset();
  p.heard = shard_.now.steady;
  if (!p.silent) p.silent = shard_.now.steady;
  judge_own_place();
}

// ---- what others see

// False: there is no node to ask.
bool peer_silence::ask_witnesses(broker_id about) {
  std::size_t asked = 0;
  // Those after it, in turn, so that many silent nodes aren't all the same few nodes' business.
  std::vector<broker_id> others(expected_.upper_bound(about), expected_.end());
  others.insert(others.end(), expected_.begin(), expected_.lower_bound(about));
  for (const broker_id id : others) {
    if (peers_[id].silent) continue;
    send(id, &protocol::peer_message::do_you_reach, about);
    if (++asked == witnesses_max) break;
  }
  return asked != 0;
}

task<> peer_silence::wait_for_witness(broker_id about) {
  const auto suspected = shard_.now.steady;
  const auto timeout = witnesses_answer_within + 3 * probes_.longest_round_trip(expected_);
  do {
    co_await pause(shard_, timeout);
    if (peers_[about].suspected != suspected) co_return;
  } while (quorum_.raft() != nullptr && quorum_.raft()->is_leader() && ask_witnesses(about));
  witness_misses(about);
}

void peer_silence::witness_reaches(broker_id about) {
  const auto& p = peers_[about];
  if (p.suspected && !p.silent) host_answers(about);
}

void peer_silence::witness_misses(broker_id about) {
  auto& p = peers_[about];
  p.lacks_witness = false;
  if (p.suspected && !p.lacks_own_knock) falls_silent(about);
}

task<> peer_silence::bear_witness(broker_id asker, broker_id about) {
  const auto at = quorum_.address_of(about);
  if (!at || about == shard_.node_id() || probes_.blocks_probes(about)) co_return;
  const auto knocked = shard_.now.steady;
  const auto state = co_await probes_.probe(*at);
  const bool is_there = state != host_state::unreachable;
  send(asker, is_there ? &protocol::peer_message::i_reach : &protocol::peer_message::i_miss, about);
  // Requests that wait here for that node's answers needn't any longer.
  if (!is_there && peers_[about].heard < knocked) falls_silent(about);
}

void peer_silence::send(broker_id to, broker_id protocol::peer_message::*what, broker_id about) {
  if (quorum_.raft() == nullptr) return;
  auto m = quorum_.message_to(to);
  m.*what = about;
  quorum_.send(m);
}

// ---- this node

bool peer_silence::may_be_cut_off() const {
  const auto* raft = quorum_.raft();
  if (raft == nullptr) return false;
  std::size_t out_of_reach = 0;
  for (const auto& v : raft->voters().voters) {
    const auto found = peers_.find(v.id);
    if (v.id == shard_.node_id() || found == peers_.end()) continue;
    const auto& p = found->second;
    if (p.silent || (p.suspected && shard_.now.steady >= *p.suspected + cut_off_after + 2 * probes_.round_trip(v.id)))
      ++out_of_reach;
  }
  return out_of_reach >= raft->voters().majority();
}

task<> peer_silence::judge_own_place_later(duration delay) {
  co_await pause(shard_, delay);
  judge_own_place();
}

void peer_silence::judge_own_place() {
  const bool now = may_be_cut_off();
  if (std::exchange(is_cut_off_, now) != now) out_.cut_off(now);
  if (is_cut_off_) return;
  std::vector<broker_id> news;
  for (auto& [id, p] : peers_) {
    if (p.silent && !std::exchange(p.is_reported, true)) news.push_back(id);
  }
  for (const broker_id id : news) out_.fell_silent(id);
}

}  // namespace jackdaw::broker
