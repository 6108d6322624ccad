// The core of the groups whose members the coordinator assigns: consumer (KIP-848), share (KIP-932) and streams groups
// (KIP-1071). Each kind decides on a request or a deadline in the same steps:
//
//   draft of the stored state --> members come, change or go --> the group epoch rises --> the kind's assignor sets
//   targets --> the kind's reconciler leads the member towards its target --> one record with the draft's changes
//
// The replicated state is a stored_members, the draft a group_draft. This class has the rest, which begins anew with
// another coordinator: a session for each member, the next deadline, and the history.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "jackdaw/coordinator/group_history.hpp"
#include "jackdaw/coordinator/runtime/effects.hpp"

namespace jackdaw::coordinator {

template <class Head, class Member>
class group_draft;

// The session of a member that has to give a partition or task back before another member gets it.
struct reconciled_session {
  time_point expires{};
  time_point renewed{};
  time_point must_act_by = time_point::max();  // to give back what is revoked; a classic member: to join, or to sync
  std::int32_t newest_epoch = 0;               // that the member has named

  time_point deadline() const noexcept { return std::min(expires, must_act_by); }
  // A heartbeat may be held up between nodes until the member has said more by another connection. False for such a
  // late heartbeat: what it says that the member owns doesn't count.
  bool advance_to(std::int32_t epoch) noexcept {
    if (epoch != joining_epoch && epoch < newest_epoch) return false;
    newest_epoch = epoch;
    return true;
  }
};

// A Session has `expires`, `renewed` and `deadline()`, as reconciled_session does.
template <class Session>
class assigned_group {
 public:
  // May be too early, as a renewed session doesn't move it: on_time() then finds the true one.
  time_point next_deadline() const noexcept { return next_deadline_; }
  const group_history& history() const noexcept { return history_; }
  // No request waits in the group itself: the runtime holds the requests, and destroys the group after this call.
  void disband(protocol::error_code /*why*/, group_effects& /*out*/) {}
  const std::map<std::string, Session, std::less<>>& sessions() const noexcept { return sessions_; }
  // Continues a session of the previous coordinator.
  void shorten_session(const std::string& member_id, time_point expires) {
    sessions_.at(member_id).expires = add_deadline(expires);
  }

 protected:
  explicit assigned_group(std::string id) : id_(std::move(id)) {}

  // Returns `when`, for the field that keeps it.
  time_point add_deadline(time_point when) noexcept {
    next_deadline_ = std::min(next_deadline_, when);
    return when;
  }
  // `assign_at`: when an assignment is due that was put off.
  void find_deadline(time_point assign_at = time_point::max()) noexcept {
    next_deadline_ = assign_at;
    for (const auto& [id, s] : sessions_) add_deadline(s.deadline());
  }
  // The members whose deadline has come, in the order of ids.
  std::vector<std::pair<std::string, cause_kind>> overdue_members(now_t now) const {
    std::vector<std::pair<std::string, cause_kind>> overdue;
    for (const auto& [id, s] : sessions_) {
      if (s.deadline() > now.steady) continue;
      overdue.emplace_back(id, s.expires <= now.steady ? cause_kind::session_over : cause_kind::did_not_revoke);
    }
    return overdue;
  }
  // After a start or a lost record: exactly the stored members have sessions. Calls `begin(member, session)` for each
  // session that is new.
  template <class Stored, class Begin>
  void match_sessions(const Stored& stored, Begin begin) {
    std::erase_if(sessions_, [&stored](const auto& s) { return stored.find(s.first) == nullptr; });
    for (const auto& [id, m] : stored.members()) {
      const auto [at, is_new] = sessions_.try_emplace(id);
      if (is_new) begin(*m, at->second);
    }
  }

  std::string id_;
  std::map<std::string, Session, std::less<>> sessions_;  // by member id
  group_history history_;

 private:
  time_point next_deadline_ = time_point::max();
};

}  // namespace jackdaw::coordinator
