// Heartbeats of the consumer protocol: members that join, stay and leave.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "group_edit.hpp"
#include "holdings.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/coordinator/consumer/consumer_group.hpp"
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
                 fmt::format("The pattern {} of the subscription can't be read: {}", *r.topic_regex, why));
}

std::optional<consumer_answer> check_epoch(const consumer_heartbeat& r, const metadata::consumer_member& m) {
  if (r.epoch == m.epoch) return std::nullopt;
  // The answer that told of the new epoch was lost.
  if (r.epoch < m.epoch && r.epoch == m.previous_epoch && r.owned && is_part(*r.owned, m.assigned)) return std::nullopt;
  return refused(error_code::fenced_member_epoch,
                 fmt::format("Member {} says that it is at epoch {}, but it is at {}: it has to give up all its "
                             "partitions and join again.",
                             r.member_id, r.epoch, m.epoch));
}

}  // namespace

void consumer_group::heartbeat(const consumer_heartbeat& r, waiter w, const surroundings& s, now_t now,
                               group_effects& out) {
  learn(s, now);
  group_edit e(stored_);
  const bool joins = r.epoch == joining_epoch;
  if (auto wrong = joins ? check_joining(e, r, s) : check_member(e, r)) {
    out.answers.emplace_back(w, std::move(*wrong));
    return;
  }
  consumer_answer told;
  if (r.epoch < joining_epoch) {
    told = leave(e, r, s, now);
  } else {
    if (joins) take_in(e, r, now);
    const bool has_changed = update(e, r);
    const bool has_other_rights = look_up_rights(*e.find(r.member_id), r.visible_topics, s, now);
    if (has_changed || has_other_rights)
      begin_epoch(e, {has_changed ? cause_kind::protocols_changed : cause_kind::rights_changed, r.member_id, ""}, now);
    update_assignment(e, s, now);
    const auto* owned = is_late(r) || !r.owned ? nullptr : &*r.owned;
    const bool has_news = step(e, r.member_id, owned, now);
    const member& m = *e.find(r.member_id);
    session_begins(m, now);
    told.member_id = m.member_id;
    told.epoch = m.epoch;
    told.heartbeat_interval_ms = interval_ms(m, s);
    const bool is_reminded = remind(m, now);
    if (has_news || is_reminded || is_complete(r)) told.assigned = m.assigned;
  }
  finish(e, s, out);
  out.when_stored.emplace_back(w, std::move(told));
}

// A heartbeat may be held up between nodes until the member has said more by another connection: what it says of the
// partitions doesn't count then.
bool consumer_group::is_late(const consumer_heartbeat& r) {
  auto& newest = present_.at(r.member_id).newest_epoch;
  if (r.epoch != joining_epoch && r.epoch < newest) return true;
  newest = r.epoch;
  return false;
}

// The coordinator before this one may have asked the member for partitions: true if this one has to ask again. The
// member's time to give them up begins then.
bool consumer_group::remind(const member& m, now_t now) {
  auto& p = present_.at(m.member_id);
  if (m.state != consumer_member_state::unrevoked_partitions || p.must_act_by != time_point::max()) return false;
  p.must_act_by = now.steady + duration_of_ms(m.rebalance_timeout_ms);
  deadline(p.must_act_by);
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

consumer_group::refusal consumer_group::check_joining(const group_edit& e, const consumer_heartbeat& r,
                                                      const surroundings& s) const {
  const auto* known = e.find(r.member_id);
  const auto* holder_id = r.instance_id ? find_static(*r.instance_id) : nullptr;
  const auto* holder = holder_id ? e.find(*holder_id) : nullptr;
  if (holder && holder != known && holder->epoch != away_epoch && !holder->is_classic()) {
    return refused(error_code::unreleased_instance_id,
                   fmt::format("Member {} can't join as instance {}: member {} still has that name, and has to leave.",
                               r.member_id, *r.instance_id, holder->member_id));
  }
  const auto max = static_cast<std::size_t>(s.settings.consumer.max_size);
  if (!known && !holder && e.size() >= max) {
    return refused(error_code::group_max_size_reached,
                   fmt::format("Group {} has {} members, and group.consumer.max.size allows no more.", id_, e.size()));
  }
  return check_pattern(r, known);
}

consumer_group::refusal consumer_group::check_member(const group_edit& e, const consumer_heartbeat& r) const {
  if (r.instance_id) {
    const auto* holder = find_static(*r.instance_id);
    if (holder == nullptr)
      return refused(error_code::unknown_member_id, fmt::format("No member is instance {}.", *r.instance_id));
    if (*holder != r.member_id) {
      return refused(
          error_code::fenced_instance_id,
          fmt::format("Member {} took the place of member {} as instance {}.", *holder, r.member_id, *r.instance_id));
    }
  }
  const auto* m = e.find(r.member_id);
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
void consumer_group::take_in(group_edit& e, const consumer_heartbeat& r, now_t now) {
  const auto* holder = r.instance_id ? find_static(*r.instance_id) : nullptr;
  if (holder && *holder != r.member_id) {
    if (e.find(r.member_id)) forget(e, r.member_id);
    return take_place_of(e, std::string(*holder), r);
  }
  if (e.find(r.member_id)) {
    member& m = e.change(r.member_id);
    if (r.instance_id && m.instance_id != r.instance_id) {
      if (m.instance_id) static_members_.erase(*m.instance_id);
      m.instance_id = r.instance_id;
    }
    if (m.epoch == away_epoch) m.epoch = joining_epoch;
    m.classic_session_timeout_ms = -1;
    m.classic_protocols.clear();
    present_.at(r.member_id).must_act_by = time_point::max();
  } else {
    member m;
    m.member_id = r.member_id;
    m.instance_id = r.instance_id;
    if (e.size() == 0) e.change_head().state_since = now.wall;
    present_[r.member_id] = {};
    e.add(std::move(m));
    update(e, r);
    begin_epoch(e, {cause_kind::joined, r.member_id, ""}, now);
  }
  if (r.instance_id) static_members_[*r.instance_id] = r.member_id;
}

// The process of a static member came back: it gets the target of the old member, and no partition moves.
void consumer_group::take_place_of(group_edit& e, const std::string& old_id, const consumer_heartbeat& r) {
  member m = *e.find(old_id);
  forget(e, old_id);
  m.member_id = r.member_id;
  m.epoch = joining_epoch;
  m.previous_epoch = -1;
  m.state = consumer_member_state::stable;
  m.classic_session_timeout_ms = -1;
  m.classic_protocols.clear();
  set_holdings(m, {}, {});
  static_members_[*m.instance_id] = m.member_id;
  present_[m.member_id] = {};
  e.add(std::move(m));
}

// True if the member subscribes to other topics than before.
bool consumer_group::update(group_edit& e, const consumer_heartbeat& r) {
  const std::string& id = r.member_id;
  const auto put = [&e, &id](auto member::*field, const auto& value) {
    if (e.find(id)->*field == value) return false;
    e.change(id).*field = value;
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

consumer_answer consumer_group::leave(group_edit& e, const consumer_heartbeat& r, const surroundings& s, now_t now) {
  if (r.epoch == leaving_epoch) {
    remove(e, r.member_id, {cause_kind::left, r.member_id, ""}, now);
    update_assignment(e, s, now);
  } else {
    // A static member that is away keeps its partitions. Those that it was asked to give up are free at once.
    member& m = e.change(r.member_id);
    if (!m.to_revoke.empty()) {
      if (held_) held_->set(m.to_revoke, false);
      set_holdings(m, assigned_to(m), {});
    }
    m.state = consumer_member_state::stable;
    m.epoch = away_epoch;
    present_.at(r.member_id).must_act_by = time_point::max();
    note_progress(e, r.member_id, now);
    session_begins(m, now);
  }
  consumer_answer told;
  told.member_id = r.member_id;
  told.epoch = r.epoch;
  return told;
}

void consumer_group::remove(group_edit& e, const std::string& id, rebalance_cause cause, now_t now) {
  begin_epoch(e, std::move(cause), now);
  forget(e, id);
  if (e.size() != 0) return;
  e.change_head().state_since = now.wall;
  tell_epoch(e, now);
}

void consumer_group::forget(group_edit& e, const std::string& id) {
  const auto* m = e.find(id);
  const auto present = present_.find(id);
  JD_ASSERT(m != nullptr && present != present_.end(), id_, id);
  release(*m);
  if (m->instance_id) static_members_.erase(*m->instance_id);
  if (present->second.is_behind && --behind_ == 0) history_.sync_done(now_);
  present_.erase(present);
  e.remove(id);
}

}  // namespace jackdaw::coordinator
