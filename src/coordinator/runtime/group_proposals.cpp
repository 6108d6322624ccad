// The runtime's records on their way to the log: what follows when they are stored, and when they aren't.
#include <algorithm>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/coordinator/runtime/group_runtime.hpp"
#include "jackdaw/coordinator/runtime/stored_kinds.hpp"

namespace jackdaw::coordinator {

using protocol::error_code;

namespace {

// Whether the live group may go on from the newest state. A classic one may be ahead: its first generation replaces
// what is left of a consumer or streams group without members. A share group stays one.
bool fits(const group_kind& kind, const group_entry* newest) noexcept {
  if (std::holds_alternative<consumer_group>(kind)) return stored_as<stored_consumer_group>(newest) != nullptr;
  if (std::holds_alternative<share_group>(kind)) return stored_as<stored_share_group>(newest) != nullptr;
  if (std::holds_alternative<streams_group>(kind)) return stored_as<stored_streams_group>(newest) != nullptr;
  if (newest == nullptr || newest->kind() == nullptr) return true;
  return stored_as<stored_share_group>(newest) == nullptr && !has_members(*newest->kind());
}

// The group whose members a record changes; empty for offsets and transactions.
std::string_view changed_group(const metadata::record& r) noexcept {
  if (const auto* changed = std::get_if<metadata::group_changed>(&r)) return changed->change->group;
  if (const auto* stored = std::get_if<metadata::group_stored>(&r)) return stored->group;
  const auto* removed = std::get_if<metadata::group_removed>(&r);
  return removed ? std::string_view(removed->group) : std::string_view();
}

}  // namespace

void group_runtime::put_in_flight(pending p, std::vector<metadata::record> records, coordinator_effects& out) {
  auto batch = std::make_shared<const std::vector<metadata::record>>(std::move(records));
  p.id = newest_.append(batch);  // records that can't be replayed never come to the log
  JD_ASSERT(pending_.empty() || pending_.back().id < p.id, pending_.back().id, p.id);
  out.proposals.push_back({p.id, batch});
  pending_.push_back(std::move(p));
  JD_ASSERT(pending_.size() == newest_.in_flight(), pending_.size(), newest_.in_flight());
  for (const auto& r : *batch) {
    const auto at = live_.find(changed_group(r));
    if (at == live_.end()) continue;
    refresh(at);
    const bool is_removed = std::holds_alternative<metadata::group_removed>(r) && !newest().find(at->first);
    if (is_removed && is_idle(at->second.kind) && at->second.in_flight == 0) drop(at);
  }
}

void group_runtime::propose(std::vector<metadata::record> records, waiter w, answer then, coordinator_effects& out) {
  if (records.empty()) {
    out.answers.emplace_back(w, std::move(then));
    return;
  }
  pending p;
  p.answers.emplace_back(w, std::move(then));
  put_in_flight(std::move(p), std::move(records), out);
}

void group_runtime::answer_when_stored(waiter w, answer then, coordinator_effects& out) {
  if (pending_.empty()) {
    out.answers.emplace_back(w, std::move(then));
  } else {
    pending_.back().answers.emplace_back(w, std::move(then));
  }
}

newest_groups::batch_id group_runtime::propose(std::vector<metadata::record> records, coordinator_effects& out) {
  JD_ASSERT(!records.empty());
  put_in_flight({}, std::move(records), out);
  return out.proposals.back().id;
}

// Groups whose decisions won't be stored go on from the newest state without them. Other groups get the pointer to
// their newest state when they are next used.
void group_runtime::roll_back(const std::vector<metadata::record>& lost, now_t now, coordinator_effects& out) {
  for (const auto& r : lost) {
    const auto at = live_.find(changed_group(r));
    if (at == live_.end()) continue;
    contain([&] {
      at_work_ = at->first;
      auto& l = at->second;
      const auto* entry = newest().find(at->first);
      if (!fits(l.kind, entry)) {
        group_effects parting;  // answers for requests that wait for the old kind of group
        std::visit([&](auto& g) { g.disband(error_code::rebalance_in_progress, parting); }, l.kind);
        std::move(parting.answers.begin(), parting.answers.end(), std::back_inserter(out.answers));
        become(l, make_kind(at->first, entry, around_, now));
      }
      refresh(at);
      schedule(at);
      count(at->second);
    });
  }
}

void group_runtime::finished(newest_groups::batch_id id, error_code outcome, now_t now, coordinator_effects& out) {
  const auto at = std::find_if(pending_.begin(), pending_.end(), [id](const pending& p) { return p.id == id; });
  JD_ASSERT(at != pending_.end(), id, pending_.size());
  auto p = std::move(*at);
  pending_.erase(at);
  const bool is_stored = outcome == error_code::none;
  if (is_stored) {
    newest_.committed(id);
  } else {
    roll_back(*newest_.failed(id), now, out);
  }
  JD_ASSERT(pending_.size() == newest_.in_flight(), pending_.size(), newest_.in_flight());
  for (auto& [w, a] : p.answers) {
    if (!is_stored) refuse(a, outcome);
    out.answers.emplace_back(w, std::move(a));
  }
  if (p.group.empty()) return;
  const auto live = live_.find(p.group);
  JD_ASSERT(live != live_.end() && live->second.in_flight > 0, p.group);
  --live->second.in_flight;
  contain([&] {
    at_work_ = live->first;
    group_effects effects;
    std::visit([&](auto& g) { g.ended(p.generation, outcome, settings_for(g, around_), now, effects); },
               refreshed(live));
    settle(live, effects, out);
  });
}

void group_runtime::remove_groups(const std::vector<std::string>& groups, waiter w, coordinator_effects& out) {
  std::vector<metadata::record> records;
  rows_answer rows;
  for (const auto& group : groups) {
    const auto* kind = find(group);
    const bool is_used = kind && std::visit([](const auto& g) { return use_of_offsets(g).has_members; }, *kind);
    auto code = is_used ? error_code::non_empty_group : error_code::none;
    if (!exists(group)) code = error_code::group_id_not_found;
    rows.rows.push_back(code);
    if (code == error_code::none) records.emplace_back(metadata::group_removed{group});
  }
  propose(std::move(records), w, std::move(rows), out);
}

}  // namespace jackdaw::coordinator
