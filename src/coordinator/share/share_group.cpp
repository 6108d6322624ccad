#include "jackdaw/coordinator/share/share_group.hpp"

#include <algorithm>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/coordinator/runtime/stored_kinds.hpp"
#include "runtime/assigned_rules.hpp"
#include "runtime/group_draft.hpp"
#include "simple_assignor.hpp"

namespace jackdaw::coordinator {

using metadata::share_member;
using protocol::error_code;

share_config share_config_of(const std::string& group, const surroundings& s) {
  config_layers layers;
  layers.resource = &s.image->configs(metadata::config_resource::group, group);
  layers.dynamic_default = &s.image->configs(metadata::config_resource::broker, metadata::default_broker_resource);
  layers.static_broker = s.settings.broker_configs;
  return effective_share_config(layers);
}

// ---- what is replicated

const stored_share_group* share_group::stored() const noexcept { return stored_as<stored_share_group>(newest_.get()); }

// Exactly the members of the newest state have sessions. Most changes are of partitions, and leave the members alone.
void share_group::replayed(const group_entry* newest) {
  newest_ = boost::intrusive_ptr<const group_entry>(newest);
  const auto* state = stored();
  const auto epoch = state ? state->head().group_epoch : -1;
  if (epoch == seen_epoch_ && epoch != -1) return;
  if (epoch < seen_epoch_) assigned_epoch_ = -1;  // a decision was lost
  seen_epoch_ = epoch;
  match_sessions(stored_share_group::or_empty(state),
                 [this](const share_member&, share_member_session& session) { renew(session); });
}

// Decisions that were made on top of a lost one may still be in the newest state.
void share_group::ended(std::int32_t, error_code outcome, const surroundings&, now_t now, group_effects&) {
  now_ = now;
  if (outcome == error_code::none) return;
  seen_epoch_ = INT32_MAX;
  replayed(newest_.get());
}

timestamp_ms share_group::state_since() const noexcept {
  const auto* state = stored();
  return state ? state->head().state_since : timestamp_ms{};
}

const std::string& share_group::protocol_type() const noexcept {
  static const std::string name = "share";
  return name;
}

// ---- deciding

// One report in the history for all that happens together.
void share_group::begin_epoch(share_draft& draft, rebalance_cause cause) {
  history_.caused(std::move(cause), !draft.has_new_epoch(), now_);
  draft.raise_epoch();
}

void share_group::remove(share_draft& draft, const std::string& member_id, cause_kind why) {
  const auto* m = draft.find(member_id);
  JD_ASSERT(m != nullptr, id_, member_id);
  begin_epoch(draft, caused_by(why, *m));
  draft.remove(member_id);
  sessions_.erase(member_id);
}

void share_group::write_changes(share_draft& draft, group_effects& out) {
  if (!draft.has_new_epoch()) return;
  auto& head = draft.head;
  if (draft.stored().members().empty() != (draft.size() == 0)) head.state_since = now_.wall;
  if (draft.size() != 0) head.assignment_epoch = head.group_epoch;
  history_.join_done(head.group_epoch, draft.size(), now_);
  history_.sync_done(now_);
  out.generation = head.group_epoch;
  seen_epoch_ = head.group_epoch;  // the sessions already match this record, so its replay need not visit them
  out.records.push_back(changed_record(id_, metadata::share_group_change{draft.release_edits(), {}}));
}

// ---- members

namespace {

std::vector<std::string> in_order(std::vector<std::string> topics) {
  std::sort(topics.begin(), topics.end());
  topics.erase(std::unique(topics.begin(), topics.end()), topics.end());
  return topics;
}

share_answer refused_share(error_code code, std::string why) { return {code, std::move(why)}; }

share_answer not_a_member(const std::string& member_id, const std::string& group) {
  return refused_share(error_code::unknown_member_id,
                       "Member " + member_id + " is not a member of group " + group + ".");
}

std::optional<share_answer> check_share_epoch(const share_member_session& m, std::int32_t epoch,
                                              std::int32_t group_epoch) {
  const auto known = m.epoch >= 0 ? m.epoch : group_epoch;
  const bool is_before = epoch < known;
  if (epoch == known || (is_before && (m.epoch < 0 || epoch == m.previous_epoch))) return std::nullopt;
  auto why = "The share group member has a " + std::string(is_before ? "smaller" : "greater") + " member epoch (" +
             std::to_string(epoch) + ") than the one known by the group coordinator (" + std::to_string(known) + ")";
  if (is_before) why += ", and it does not match the previous member epoch (" + std::to_string(m.previous_epoch) + ")";
  why += ". The member must abandon all its partitions and rejoin.";
  return refused_share(error_code::fenced_member_epoch, std::move(why));
}

}  // namespace

share_answer share_group::heartbeat(const share_heartbeat& r, const surroundings& s, now_t now, group_effects& out) {
  now_ = now;
  const auto config = share_config_of(id_, s);
  session_timeout_ = std::chrono::milliseconds(config.session_timeout_ms);
  share_draft draft(stored());
  share_answer response;
  if (r.member_epoch < 0) {
    if (!draft.find(r.member_id)) return not_a_member(r.member_id, id_);
    remove(draft, r.member_id, cause_kind::left);
    response.member_epoch = r.member_epoch;
  } else {
    response = r.member_epoch == 0 ? join(draft, r, config) : update_member(draft, r);
    if (response.error != error_code::none) return response;
    assign(draft, s);
    reconcile(draft, r.member_id, response);
    response.heartbeat_interval_ms = config.heartbeat_interval_ms;
  }
  write_changes(draft, out);
  return response;
}

share_answer share_group::join(share_draft& draft, const share_heartbeat& r, const share_config& config) {
  const auto* known = draft.find(r.member_id);
  if (!known && draft.size() >= static_cast<std::size_t>(config.max_size)) {
    return refused_share(error_code::group_max_size_reached, "The share group has reached its maximum capacity of " +
                                                                 std::to_string(config.max_size) + " members.");
  }
  share_member m{r.member_id, r.rack, r.client_id, r.client_host,
                 in_order(r.topics.value_or(std::vector<std::string>{}))};
  if (!known || !(*known == m)) {
    begin_epoch(draft, caused_by(known ? cause_kind::joined_again : cause_kind::joined, m));
    draft.put(std::move(m));
  }
  renew(sessions_[r.member_id] = {});
  return {};
}

share_answer share_group::update_member(share_draft& draft, const share_heartbeat& r) {
  const auto* known = draft.find(r.member_id);
  const auto live = sessions_.find(r.member_id);
  if (!known || live == sessions_.end()) return not_a_member(r.member_id, id_);
  auto& session = live->second;
  if (auto wrong = check_share_epoch(session, r.member_epoch, draft.head.group_epoch)) return std::move(*wrong);
  renew(session);
  // A member that names its topics or is an epoch behind may not have got the last answer.
  if (r.topics || r.member_epoch != session.epoch) session.sent_assignment.reset();
  share_member m = *known;
  if (r.topics) m.topics = in_order(*r.topics);
  if (r.rack) m.rack = r.rack;
  if (m == *known) return {};
  begin_epoch(draft, caused_by(cause_kind::protocols_changed, m));
  draft.put(std::move(m));
  return {};
}

// ---- which member reads which partitions

void share_group::assign(share_draft& draft, const surroundings& s) {
  const auto& head = draft.head;
  const bool is_known = assigned_epoch_ == head.group_epoch;
  if (is_known && assigned_topics_ == s.topics_version) return;
  auto next = assign_shares(*s.image, draft.members());
  if (is_known && next != assignment_)
    begin_epoch(
        draft, {cause_kind::protocols_changed, "", "subscribed topics were created, deleted or given more partitions"});
  assignment_ = std::move(next);
  assignment_bytes_ = 0;
  for (const auto& [id, topics] : assignment_) assignment_bytes_ += 64 + id.size() + metadata::bytes_of(topics);
  assigned_topics_ = s.topics_version;
  assigned_epoch_ = head.group_epoch;
}

// Puts what the member doesn't know yet into its answer.
void share_group::reconcile(const share_draft& draft, const std::string& member_id, share_answer& response) {
  auto& session = sessions_.at(member_id);
  const auto epoch = draft.head.group_epoch;
  if (session.epoch != epoch) session.previous_epoch = std::exchange(session.epoch, epoch);
  response.member_epoch = epoch;
  const auto& assigned = assignment_.at(member_id);
  if (session.sent_assignment == assigned) return;
  response.assignment = session.sent_assignment = assigned;
}

// ---- time

void share_group::on_time(const surroundings&, now_t now, group_effects& out) {
  now_ = now;
  share_draft draft(stored());
  for (const auto& [id, why] : overdue_members(now)) remove(draft, id, why);
  write_changes(draft, out);
  find_deadline();
}

// ---- for describing

const char* state_name(const share_group& group) noexcept { return group.is_idle() ? "Empty" : "Stable"; }

const char* type_name(const share_group&) noexcept { return "share"; }

group_description describe(const share_group& group) { return describe_assigned(group, group.stored()); }

offsets_use use_of_offsets(const share_group& group) {
  offsets_use use;
  use.has_members = !group.is_idle();
  return use;
}

}  // namespace jackdaw::coordinator
