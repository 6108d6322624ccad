#include "jackdaw/coordinator/runtime/group_runtime.hpp"

#include <algorithm>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/coordinator/runtime/stored_kinds.hpp"
#include "jackdaw/coordinator/runtime/sweep.hpp"

namespace jackdaw::coordinator {

using protocol::error_code;

namespace {

// Groups without members that are kept for their history, which `jackdaw group explain` tells.
constexpr std::size_t idle_groups_max = 10'000;

}  // namespace

group_runtime::group_runtime(const coordinator_settings& settings, group_table& committed, now_t now,
                             metadata::image_ptr image)
    : around_{settings, std::move(image)}, newest_(committed) {
  for (const auto& [name, is_occupied] : committed.occupied()) {
    contain([&, &group = name] { open(group, now); });
  }
}

void group_runtime::cluster_changed(metadata::image_ptr image, bool are_topics_others) {
  JD_ASSERT(image != nullptr);
  around_.image = std::move(image);
  if (are_topics_others) ++around_.topics_version;
}

void group_runtime::end(coordinator_effects& out) {
  check_in_flight();
  for (auto& [name, l] : live_) {
    group_effects effects;
    std::visit([&](auto& g) { g.disband(error_code::not_coordinator, effects); }, l.kind);
    std::move(effects.answers.begin(), effects.answers.end(), std::back_inserter(out.answers));
  }
  // The next leader may yet commit these records; this node can't know.
  for (auto& p : pending_) {
    for (auto& [w, a] : p.answers) {
      refuse(a, error_code::not_coordinator);
      out.answers.emplace_back(w, std::move(a));
    }
  }
  pending_.clear();
  live_.clear();
  live_bytes_ = 0;
  around_.members = 0;
  deadlines_.clear();
}

// The groups' proposals in flight are those that wait for the log, and their counted bytes sum up to live_bytes_.
void group_runtime::check_in_flight() const {
  std::size_t of_groups = 0;
  std::size_t bytes = 0;
  for (const auto& [name, l] : live_) {
    of_groups += l.in_flight;
    bytes += l.counted_bytes;
  }
  const auto waiting = std::count_if(pending_.begin(), pending_.end(), [](const auto& p) { return !p.group.empty(); });
  JD_ASSERT(of_groups == static_cast<std::size_t>(waiting), of_groups, waiting);
  JD_ASSERT(bytes == live_bytes_, bytes, live_bytes_);
  JD_ASSERT(deadlines_.size() <= live_.size(), deadlines_.size(), live_.size());
}

// ---- what makes no sense

void group_runtime::set_aside(std::string transactional_id, const char* why) {
  newest_.doubt();
  auto name = std::exchange(at_work_, {});
  for (auto& p : pending_) {
    if (p.group == name) p.group.clear();
  }
  if (const auto at = live_.find(name); at != live_.end()) {
    deadlines_.erase({at->second.scheduled, name});
    live_bytes_ -= at->second.counted_bytes;
    around_.members -= at->second.counted_members;
    live_.erase(at);
  }
  broken_.push_back({transactional_id.empty() ? std::move(name) : std::move(transactional_id), why});
}

// ---- groups that are alive

const group_kind* group_runtime::find(std::string_view group) const {
  at_work_ = group;
  const auto found = live_.find(group);
  return found == live_.end() ? nullptr : &refreshed(found);
}

group_kind* group_runtime::find(const std::string& group, now_t now) {
  at_work_ = group;
  if (const auto found = live_.find(group); found != live_.end()) return &refreshed(found);
  return newest().find(group) == nullptr ? nullptr : &open(group, now);
}

group_kind& group_runtime::open(const std::string& group, now_t now) {
  at_work_ = group;
  if (const auto found = live_.find(group); found != live_.end()) return refreshed(found);
  drop_unused();
  last_made_ = group;
  const auto at = live_.emplace(group, live_group{make_kind(group, newest().find(group), around_, now)}).first;
  refresh(at);
  schedule(at);
  count(at->second);
  return at->second.kind;
}

namespace {

std::int32_t generation_of(const group_kind& kind) noexcept {
  const auto* classic = std::get_if<classic_group>(&kind);
  return classic ? classic->generation() : 0;
}

// The generation that the group would go on from if it were made anew.
std::int32_t stored_generation(const group_entry* entry) noexcept {
  if (entry == nullptr) return 0;
  if (entry->kind() != nullptr) return epoch_of(*entry->kind());
  return entry->stored() != nullptr ? entry->stored()->generation : 0;
}

}  // namespace

// The new kind's generations go on from the last one that members were told, stored or not: else old members could be
// taken for members of a later generation.
void group_runtime::become(live_group& l, group_kind by) noexcept {
  l.generation = std::max(l.generation, generation_of(l.kind));
  l.kind = std::move(by);
  l.history_cursor = 0;
  if (auto* classic = std::get_if<classic_group>(&l.kind)) classic->count_from(l.generation);
}

group_kind& group_runtime::replace(const std::string& group, group_kind by) {
  const auto at = live_.find(group);
  JD_ASSERT(at != live_.end(), group);
  become(at->second, std::move(by));
  refresh(at);
  count(at->second);
  return at->second.kind;
}

group_kind& group_runtime::refreshed(live_map::const_iterator at) const {
  if (at->second.seen != newest_.rebuilds()) refresh(at);
  return at->second.kind;
}

void group_runtime::refresh(live_map::const_iterator at) const {
  at->second.seen = newest_.rebuilds();
  std::visit(
      [&](auto& g) {
        if constexpr (requires { g.replayed(newest().find(at->first)); }) g.replayed(newest().find(at->first));
      },
      at->second.kind);
}

void group_runtime::settle(const std::string& group, group_effects& from, coordinator_effects& out) {
  const auto at = live_.find(group);
  JD_ASSERT(at != live_.end(), group);
  settle(at, from, out);
}

// The group of another kind that this one has become by its last decision, if it has.
std::optional<group_kind> group_runtime::successor_of(group_kind& kind, group_effects& effects) const {
  return std::visit(
      [&](auto& g) -> std::optional<group_kind> {
        if constexpr (requires { g.successor(around_, effects); }) {
          if (auto next = g.successor(around_, effects)) return std::move(*next);
        }
        return std::nullopt;
      },
      kind);
}

void group_runtime::settle(live_map::iterator at, group_effects& from, coordinator_effects& out) {
  std::visit([&](const auto& g) { g.history().read_notices(at->first, at->second.history_cursor, out.rebalances); },
             at->second.kind);
  if (auto next = successor_of(at->second.kind, from)) become(at->second, std::move(*next));
  std::move(from.answers.begin(), from.answers.end(), std::back_inserter(out.answers));
  if (!from.records.empty()) {
    ++at->second.in_flight;
    put_in_flight({0, at->first, from.generation, std::move(from.when_stored)}, std::move(from.records), out);
  } else if (at->second.in_flight == 0) {
    std::move(from.when_stored.begin(), from.when_stored.end(), std::back_inserter(out.answers));
  } else {
    std::move(from.when_stored.begin(), from.when_stored.end(), std::back_inserter(pending_.back().answers));
  }
  schedule(at);
  count(at->second);
  drop_if_idle(at);
}

void group_runtime::schedule(live_map::iterator at) {
  auto& l = at->second;
  const auto next = std::visit([](const auto& g) { return g.next_deadline(); }, l.kind);
  // If the deadline has moved to a later time, that is noticed when the old one comes.
  if (next >= l.scheduled) return;
  deadlines_.erase({l.scheduled, at->first});
  l.scheduled = next;
  deadlines_.insert({next, at->first});
}

void group_runtime::count(live_group& l) {
  JD_ASSERT(live_bytes_ >= l.counted_bytes, live_bytes_, l.counted_bytes);
  live_bytes_ -= l.counted_bytes;
  l.counted_bytes = std::visit([](const auto& g) { return g.bytes(); }, l.kind);
  live_bytes_ += l.counted_bytes;
  around_.members -= l.counted_members;
  l.counted_members = std::visit(
      [](const auto& g) -> std::size_t {
        if constexpr (requires { g.member_count(); }) return g.member_count();
        return 0;
      },
      l.kind);
  around_.members += l.counted_members;
}

// Many requests only ask for a group, and leave it idle without settling anything.
void group_runtime::drop_unused() {
  if (const auto at = live_.find(last_made_); at != live_.end()) drop_if_idle(at);
  last_made_.clear();
}

void group_runtime::drop_if_idle(live_map::iterator at) {
  auto& l = at->second;
  if (!is_idle(l.kind) || l.in_flight != 0) return;
  if (live_.size() <= idle_groups_max) {
    const auto* entry = newest().find(at->first);
    const bool has_history = std::visit([](const auto& g) { return !g.history().reports().empty(); }, l.kind);
    // A group that was about to become one of another kind is again what is stored.
    const bool is_as_stored = entry && std::holds_alternative<classic_group>(l.kind) == (entry->kind() == nullptr);
    if (has_history && is_as_stored) return;
    // Without the generation that couldn't be stored, the next one would have the number of an earlier one.
    if (std::max(l.generation, generation_of(l.kind)) > stored_generation(entry)) return;
  }
  drop(at);
}

void group_runtime::drop(live_map::iterator at) {
  auto& l = at->second;
  live_bytes_ -= l.counted_bytes;
  around_.members -= l.counted_members;
  const std::size_t due = deadlines_.erase({l.scheduled, at->first});
  JD_ASSERT(due == (l.scheduled == time_point::max() ? 0 : 1), at->first, due);
  live_.erase(at);
}

bool group_runtime::refuse_for_memory() noexcept {
  if (!use().is_spent()) return false;
  ++refused_;
  return true;
}

// ---- time

void group_runtime::on_time(now_t now, coordinator_effects& out) {
  for (auto left = deadlines_per_turn; left > 0 && !deadlines_.empty() && deadlines_.begin()->first <= now.steady;
       --left) {
    const auto at = live_.find(deadlines_.begin()->second);
    deadlines_.erase(deadlines_.begin());
    JD_ASSERT(at != live_.end());
    JD_ASSERT(at->second.scheduled <= now.steady, at->first);
    at->second.scheduled = time_point::max();
    contain([&] {
      at_work_ = at->first;
      group_effects effects;
      std::visit([&](auto& g) { g.on_time(settings_for(g, around_), now, effects); }, refreshed(at));
      // Else this loop would never end.
      JD_ASSERT(std::visit([](const auto& g) { return g.next_deadline(); }, at->second.kind) > now.steady, at->first);
      settle(at, effects, out);
    });
  }
}

time_point group_runtime::next_deadline() const noexcept {
  return deadlines_.empty() ? time_point::max() : deadlines_.begin()->first;
}

}  // namespace jackdaw::coordinator
