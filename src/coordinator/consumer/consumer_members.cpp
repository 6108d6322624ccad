// Heartbeats of the consumer protocol: members that join, stay and leave.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "holdings.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/coordinator/consumer/consumer_group.hpp"
#include "runtime/group_draft.hpp"
#include "topic_patterns.hpp"

namespace jackdaw::coordinator {

using metadata::consumer_member_state;
using protocol::error_code;

namespace {

consumer_answer refused(error_code why, std::string message) { return {why, std::move(message)}; }

// Whether the heartbeat has all fields, as only a member's first one and one after an error do: the answer then names
// all its partitions.
bool is_complete(const consumer_heartbeat& r) {
  return r.epoch == joining_epoch || (r.rebalance_timeout_ms != -1 && (r.topics || r.topic_regex) && r.owned);
}

std::optional<consumer_answer> check_pattern(const consumer_heartbeat& r, const metadata::consumer_member* known) {
  if (!r.topic_regex || r.topic_regex->empty()) return std::nullopt;
  if (known != nullptr && known->topic_regex == *r.topic_regex) return std::nullopt;
  const auto why = why_no_pattern(*r.topic_regex);
  if (why.empty()) return std::nullopt;
  return refused(error_code::invalid_regular_expression,
                 fmt::format("Invalid subscription pattern {}: {}", *r.topic_regex, why));
}

std::optional<consumer_answer> check_epoch(const consumer_heartbeat& r, const metadata::consumer_member& m) {
  if (r.epoch == m.epoch) return std::nullopt;
  // The answer that told of the new epoch was lost.
  if (r.epoch < m.epoch && r.epoch == m.previous_epoch && r.owned && is_part(*r.owned, m.assigned)) return std::nullopt;
  return refused(
      error_code::fenced_member_epoch,
      fmt::format("Member {} sent epoch {}, but its current epoch is {}. It must release its partitions and rejoin.",
                  r.member_id, r.epoch, m.epoch));
}

}  // namespace

void consumer_group::heartbeat(const consumer_heartbeat& r, waiter w, const surroundings& s, now_t now,
                               group_effects& out) {
  refresh_settings(s, now);
  consumer_draft draft(stored_);
  const bool joins = r.epoch == joining_epoch;
  if (auto wrong = joins ? check_joining(draft, r, s) : check_member(draft, r)) {
    out.answers.emplace_back(w, std::move(*wrong));
    return;
  }
  consumer_answer response;
  if (r.epoch < joining_epoch) {
    response = leave(draft, r, s, now);
  } else {
    if (joins) register_member(draft, r, now);
    const bool has_changed = update_member(draft, r);
    const bool has_other_rights = look_up_rights(*draft.find(r.member_id), r.visible_topics, s, now);
    if (has_changed || has_other_rights)
      begin_epoch(draft, {has_changed ? cause_kind::protocols_changed : cause_kind::rights_changed, r.member_id, ""},
                  now);
    update_assignment(draft, s, now);
    const bool is_late = !sessions_.at(r.member_id).advance_to(r.epoch);
    const auto* owned = is_late || !r.owned ? nullptr : &*r.owned;
    const bool has_news = reconcile(draft, r.member_id, owned, now);
    const member& m = *draft.find(r.member_id);
    renew_session(m, now);
    response.member_id = m.member_id;
    response.epoch = m.epoch;
    response.heartbeat_interval_ms = interval_ms(m, r.latency, s);
    const bool is_reminded = remind(m, now);
    if (has_news || is_reminded || is_complete(r)) response.assigned = m.assigned;
  }
  write_changes(draft, s, out);
  out.when_stored.emplace_back(w, std::move(response));
}

// The coordinator before this one may have asked the member for partitions: true if this one has to ask again. The
// member's time to give them up begins then.
bool consumer_group::remind(const member& m, now_t now) {
  auto& session = sessions_.at(m.member_id);
  if (m.state != consumer_member_state::unrevoked_partitions || session.must_act_by != time_point::max()) return false;
  session.must_act_by = add_deadline(now.steady + duration_of_ms(m.rebalance_timeout_ms));
  return true;
}

// ---- which members may join and stay

const std::string* consumer_group::find_static(std::string_view instance_id) const {
  const auto found = static_members_.find(std::string(instance_id));
  return found == static_members_.end() ? nullptr : &found->second;
}

bool consumer_group::knows(const std::string& member_id, const std::optional<std::string>& instance_id) const {
  return (stored_ && stored_->find(member_id)) || (instance_id && find_static(*instance_id));
}

consumer_group::refusal consumer_group::check_joining(const consumer_draft& draft, const consumer_heartbeat& r,
                                                      const surroundings& s) const {
  const auto* known = draft.find(r.member_id);
  const auto* holder_id = r.instance_id ? find_static(*r.instance_id) : nullptr;
  const auto* holder = holder_id ? draft.find(*holder_id) : nullptr;
  if (holder && holder != known && holder->epoch != away_epoch && !holder->is_classic()) {
    return refused(
        error_code::unreleased_instance_id,
        fmt::format("Member {} cannot join with instance ID {}: member {} still uses that ID and must leave first.",
                    r.member_id, *r.instance_id, holder->member_id));
  }
  const auto max = static_cast<std::size_t>(s.settings.consumer.max_size);
  if (!known && !holder && draft.size() >= max) {
    return refused(
        error_code::group_max_size_reached,
        fmt::format("Group {} has reached its limit of {} members (group.consumer.max.size).", id_, draft.size()));
  }
  return check_pattern(r, known);
}

consumer_group::refusal consumer_group::check_member(const consumer_draft& draft, const consumer_heartbeat& r) const {
  if (r.instance_id) {
    const auto* holder = find_static(*r.instance_id);
    if (holder == nullptr)
      return refused(error_code::unknown_member_id, fmt::format("Unknown instance ID {}.", *r.instance_id));
    if (*holder != r.member_id) {
      return refused(error_code::fenced_instance_id, fmt::format("Member {} has fenced member {} with instance ID {}.",
                                                                 *holder, r.member_id, *r.instance_id));
    }
  }
  const auto* m = draft.find(r.member_id);
  if (m == nullptr) {
    return refused(error_code::unknown_member_id, fmt::format("Group {} has no member {}.", id_, r.member_id));
  }
  if (r.epoch < joining_epoch) return std::nullopt;
  if (auto wrong = check_epoch(r, *m)) return wrong;
  return check_pattern(r, m);
}

// ---- coming

// A member that joins again has the same epoch and partitions as before, until it goes on to its target: what it
// committed meanwhile, and a heartbeat that was on its way, still count.
void consumer_group::register_member(consumer_draft& draft, const consumer_heartbeat& r, now_t now) {
  const auto* holder = r.instance_id ? find_static(*r.instance_id) : nullptr;
  if (holder && *holder != r.member_id) {
    if (draft.find(r.member_id)) erase_member(draft, r.member_id);
    return replace_static_member(draft, std::string(*holder), r);
  }
  if (draft.find(r.member_id)) {
    member& m = draft.edit(r.member_id);
    if (r.instance_id && m.instance_id != r.instance_id) {
      if (m.instance_id) static_members_.erase(*m.instance_id);
      m.instance_id = r.instance_id;
    }
    if (m.epoch == away_epoch) m.epoch = joining_epoch;
    m.classic_session_timeout_ms = -1;
    m.classic_protocols.clear();
    sessions_.at(r.member_id).must_act_by = time_point::max();
  } else {
    member m;
    m.member_id = r.member_id;
    m.instance_id = r.instance_id;
    if (draft.size() == 0) draft.head.state_since = now.wall;
    sessions_[r.member_id] = {};
    draft.add(std::move(m));
    update_member(draft, r);
    begin_epoch(draft, {cause_kind::joined, r.member_id, ""}, now);
  }
  if (r.instance_id) static_members_[*r.instance_id] = r.member_id;
}

// The process of a static member came back: it gets the target of the old member, and no partition moves.
void consumer_group::replace_static_member(consumer_draft& draft, const std::string& old_id,
                                           const consumer_heartbeat& r) {
  member m = *draft.find(old_id);
  erase_member(draft, old_id);
  m.member_id = r.member_id;
  m.epoch = joining_epoch;
  m.previous_epoch = -1;
  m.state = consumer_member_state::stable;
  m.classic_session_timeout_ms = -1;
  m.classic_protocols.clear();
  set_holdings(m, {}, {});
  static_members_[*m.instance_id] = m.member_id;
  sessions_[m.member_id] = {};
  draft.add(std::move(m));
}

// True if the member subscribes to other topics than before.
bool consumer_group::update_member(consumer_draft& draft, const consumer_heartbeat& r) {
  const std::string& id = r.member_id;
  const auto put = [&draft, &id](auto member::*field, const auto& value) {
    if (draft.find(id)->*field == value) return false;
    draft.edit(id).*field = value;
    return true;
  };
  const bool joins = r.epoch == joining_epoch;
  put(&member::client_id, r.client_id);
  put(&member::client_host, r.client_host);
  if (r.rack || joins) put(&member::rack, r.rack);
  if (r.assignor || joins) put(&member::assignor, r.assignor);
  if (r.rebalance_timeout_ms != -1) put(&member::rebalance_timeout_ms, r.rebalance_timeout_ms);
  bool has_changed = false;
  if (r.topics || joins) {
    auto topics = r.topics.value_or(std::vector<std::string>{});
    std::sort(topics.begin(), topics.end());
    topics.erase(std::unique(topics.begin(), topics.end()), topics.end());
    has_changed = put(&member::topics, topics);
  }
  if (r.topic_regex || joins) has_changed = put(&member::topic_regex, r.topic_regex.value_or("")) || has_changed;
  return has_changed;
}

// ---- going

consumer_answer consumer_group::leave(consumer_draft& draft, const consumer_heartbeat& r, const surroundings& s,
                                      now_t now) {
  if (r.epoch == leaving_epoch) {
    remove(draft, r.member_id, {cause_kind::left, r.member_id, ""}, now);
    update_assignment(draft, s, now);
  } else {
    // A static member that is away keeps its partitions. Those that it was asked to give up are free at once.
    member& m = draft.edit(r.member_id);
    if (!m.to_revoke.empty()) {
      if (held_) held_->set(m.to_revoke, false);
      set_holdings(m, assigned_to(m), {});
    }
    m.state = consumer_member_state::stable;
    m.epoch = away_epoch;
    sessions_.at(r.member_id).must_act_by = time_point::max();
    note_progress(draft, r.member_id, now);
    renew_session(m, now);
  }
  consumer_answer response;
  response.member_id = r.member_id;
  response.epoch = r.epoch;
  return response;
}

void consumer_group::remove(consumer_draft& draft, const std::string& id, rebalance_cause cause, now_t now) {
  begin_epoch(draft, std::move(cause), now);
  erase_member(draft, id);
  if (draft.size() != 0) return;
  draft.head.state_since = now.wall;
  history_.epoch_done(draft.head.group_epoch, 0, now);
  history_.sync_done(now);
}

void consumer_group::erase_member(consumer_draft& draft, const std::string& id) {
  const auto* m = draft.find(id);
  const auto session = sessions_.find(id);
  JD_ASSERT(m != nullptr && session != sessions_.end(), id_, id);
  release(*m);
  if (m->instance_id) static_members_.erase(*m->instance_id);
  if (session->second.is_behind && --behind_ == 0) history_.sync_done(now_);
  sessions_.erase(session);
  draft.remove(id);
}

}  // namespace jackdaw::coordinator
