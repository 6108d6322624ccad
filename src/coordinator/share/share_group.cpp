#include "jackdaw/coordinator/share/share_group.hpp"

#include <algorithm>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/coordinator/runtime/stored_kinds.hpp"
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
  if (!state) return members_.clear();
  std::erase_if(members_, [state](const auto& m) { return state->find(m.first) == nullptr; });
  for (const auto& [id, m] : state->members()) members_.try_emplace(id, live_member{now_.steady + session_timeout_});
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

share_group::draft share_group::begin() const {
  draft d;
  if (const auto* state = stored()) {
    d.change.head = state->head();
    d.members = state->members();
  }
  return d;
}

void share_group::change(draft& d) const {
  if (std::exchange(d.is_changed, true)) return;
  ++d.change.head.group_epoch;
}

void share_group::put(draft& d, share_member m) const {
  change(d);
  d.members.set(metadata::edit_id::fresh(), m.member_id, std::make_shared<const share_member>(m));
  d.change.members.push_back(std::move(m));
}

void share_group::remove(draft& d, const std::string& member_id, cause_kind why) {
  const auto* found = d.members.find(member_id);
  JD_ASSERT(found != nullptr, name_, member_id);
  note(why, **found);
  change(d);
  d.members.erase(metadata::edit_id::fresh(), member_id);
  d.change.gone.push_back(member_id);
  members_.erase(member_id);
}

void share_group::finish(draft& d, group_effects& out) {
  bytes_ = members_.size() * (sizeof(live_member) + 128);
  for (const auto& [id, topics] : assignment_) bytes_ += 64 + id.size() + metadata::bytes_of(topics);
  if (!d.is_changed) return;
  auto& head = d.change.head;
  const bool was_empty = !stored() || stored()->members().empty();
  if (was_empty != d.members.empty()) head.state_since = now_.wall;
  if (!d.members.empty()) head.assignment_epoch = head.group_epoch;
  if (std::exchange(is_noted_, false)) {
    history_.join_done(head.group_epoch, d.members.size(), now_);
    history_.sync_done(now_);
  }
  out.generation = head.group_epoch;
  metadata::group_change change{name_, metadata::share_group_change{std::move(d.change), {}}};
  out.records.emplace_back(metadata::group_changed{std::make_shared<const metadata::group_change>(std::move(change))});
}

void share_group::note(cause_kind why, const share_member& m, const std::string& reason) {
  history_.caused({why, m.member_id, reason, m.client_id, m.client_host}, !std::exchange(is_noted_, true), now_);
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

}  // namespace

share_answer share_group::heartbeat(const share_heartbeat& r, const surroundings& s, now_t now, group_effects& out) {
  now_ = now;
  const auto config = share_config_of(name_, s);
  session_timeout_ = std::chrono::milliseconds(config.session_timeout_ms);
  draft d = begin();
  share_answer a;
  if (r.member_epoch < 0) {
    if (!d.members.find(r.member_id)) return not_a_member(r.member_id, name_);
    remove(d, r.member_id, cause_kind::left);
    a.member_epoch = r.member_epoch;
  } else {
    a = r.member_epoch == 0 ? join(d, r, config) : go_on(d, r);
    if (a.error != error_code::none) return a;
    assign(d, s);
    tell(d, r.member_id, a);
    a.heartbeat_interval_ms = config.heartbeat_interval_ms;
  }
  finish(d, out);
  return a;
}

share_answer share_group::join(draft& d, const share_heartbeat& r, const share_config& config) {
  const auto* known = d.members.find(r.member_id);
  if (!known && d.members.size() >= static_cast<std::size_t>(config.max_size)) {
    return refused_share(error_code::group_max_size_reached, "The share group has reached its maximum capacity of " +
                                                                 std::to_string(config.max_size) + " members.");
  }
  share_member m{r.member_id, r.rack, r.client_id, r.client_host,
                 in_order(r.topics.value_or(std::vector<std::string>{}))};
  if (!known || !(**known == m)) {
    note(known ? cause_kind::joined_again : cause_kind::joined, m);
    put(d, std::move(m));
  }
  members_[r.member_id] = live_member{now_.steady + session_timeout_};
  return {};
}

share_answer share_group::go_on(draft& d, const share_heartbeat& r) {
  const auto* known = d.members.find(r.member_id);
  const auto live = members_.find(r.member_id);
  if (!known || live == members_.end()) return not_a_member(r.member_id, name_);
  std::string why;
  const auto wrong = check_epoch(live->second, r.member_epoch, d.change.head.group_epoch, why);
  if (wrong != error_code::none) return refused_share(wrong, std::move(why));
  live->second.session_ends = now_.steady + session_timeout_;
  // A member that names its topics or is an epoch behind may not have got the last answer.
  if (r.topics || r.member_epoch != live->second.epoch) live->second.told.reset();
  share_member m = **known;
  if (r.topics) m.topics = in_order(*r.topics);
  if (r.rack) m.rack = r.rack;
  if (m == **known) return {};
  note(cause_kind::protocols_changed, m);
  put(d, std::move(m));
  return {};
}

error_code share_group::check_epoch(const live_member& m, std::int32_t epoch, std::int32_t group_epoch,
                                    std::string& why) const {
  const auto known = m.epoch >= 0 ? m.epoch : group_epoch;
  const bool is_before = epoch < known;
  if (epoch == known || (is_before && (m.epoch < 0 || epoch == m.previous_epoch))) return error_code::none;
  why = "The share group member has a " + std::string(is_before ? "smaller" : "greater") + " member epoch (" +
        std::to_string(epoch) + ") than the one known by the group coordinator (" + std::to_string(known) + ")";
  if (is_before) why += ", and it does not match the previous member epoch (" + std::to_string(m.previous_epoch) + ")";
  why += ". The member must abandon all its partitions and rejoin.";
  return error_code::fenced_member_epoch;
}

// ---- which member reads which partitions

void share_group::assign(draft& d, const surroundings& s) {
  const auto& head = d.change.head;
  const bool is_known = assigned_epoch_ == head.group_epoch;
  if (is_known && assigned_topics_ == s.topics_version) return;
  auto next = assign_shares(*s.image, d.members);
  if (is_known && next != assignment_) {
    note(cause_kind::protocols_changed, share_member{}, "topics that it reads came, went or grew");
    change(d);
  }
  assignment_ = std::move(next);
  assigned_topics_ = s.topics_version;
  assigned_epoch_ = head.group_epoch;
}

// Puts what the member doesn't know yet into its answer.
void share_group::tell(const draft& d, const std::string& member_id, share_answer& to) {
  auto& live = members_.at(member_id);
  const auto epoch = d.change.head.group_epoch;
  if (live.epoch != epoch) live.previous_epoch = std::exchange(live.epoch, epoch);
  to.member_epoch = epoch;
  const auto& theirs = assignment_.at(member_id);
  if (live.told == theirs) return;
  to.assignment = live.told = theirs;
}

// ---- time

time_point share_group::next_deadline() const noexcept {
  auto next = time_point::max();
  for (const auto& [id, m] : members_) next = std::min(next, m.session_ends);
  return next;
}

void share_group::on_time(const surroundings&, now_t now, group_effects& out) {
  now_ = now;
  std::vector<std::string> silent;
  for (const auto& [id, m] : members_) {
    if (m.session_ends <= now.steady) silent.push_back(id);
  }
  draft d = begin();
  for (const auto& id : silent) {
    JD_ASSERT(d.members.find(id) != nullptr, name_, id);
    remove(d, id, cause_kind::session_over);
  }
  finish(d, out);
}

// ---- for describing

const char* state_name(const share_group& group) noexcept { return group.is_idle() ? "Empty" : "Stable"; }

const char* type_name(const share_group&) noexcept { return "share"; }

group_description describe(const share_group& group) {
  group_description d;
  d.state = state_name(group);
  d.type = type_name(group);
  d.protocol_type = group.protocol_type();
  if (const auto* state = group.stored()) {
    for (const auto& [id, m] : state->members()) {
      d.members.push_back({id, std::nullopt, m->client_id, m->client_host, 0, 0, {}, {}});
      d.topics.insert(m->topics.begin(), m->topics.end());
    }
  }
  d.history.assign(group.history().reports().begin(), group.history().reports().end());
  return d;
}

offsets_use use_of_offsets(const share_group& group) {
  offsets_use use;
  use.has_members = !group.is_idle();
  return use;
}

}  // namespace jackdaw::coordinator
