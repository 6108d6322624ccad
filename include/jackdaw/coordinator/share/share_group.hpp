// A share group (KIP-932): its members, and the partitions that each reads. A member needn't give a partition back
// before another one gets it, since several may read a partition: each is told its partitions at its next heartbeat.
//
//   Empty --a member joins--> Stable --the last one leaves, or its session is over--> Empty
//
// What must survive is in the replicated state; the group itself has only sessions, and what each member was told.
#pragma once

#include <chrono>
#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "jackdaw/base/config_share.hpp"
#include "jackdaw/coordinator/group_table.hpp"
#include "jackdaw/coordinator/runtime/assigned_group.hpp"
#include "jackdaw/coordinator/runtime/group_description.hpp"
#include "jackdaw/coordinator/share/stored_share_group.hpp"

namespace jackdaw::coordinator {

// The settings of this group as of now.
share_config share_config_of(const std::string& group, const surroundings& s);

using share_draft = group_draft<metadata::share_group_head, metadata::share_member>;

struct share_member_session {
  time_point expires{};
  time_point renewed{};
  // The last two epochs that the member was sent. -1: the coordinator before this one sent them, and the epoch that the
  // member names is accepted.
  std::int32_t epoch = -1;
  std::int32_t previous_epoch = -1;
  std::optional<std::vector<metadata::topic_partitions>> sent_assignment{};

  time_point deadline() const noexcept { return expires; }
};

class share_group : public assigned_group<share_member_session> {
 public:
  // All members get a whole session from `now` on.
  share_group(std::string name, now_t now) : assigned_group(std::move(name)), now_(now) {}
  share_group(const std::string& name, const surroundings& s, now_t now)
      : assigned_group(name),
        now_(now),
        session_timeout_(duration_of_ms(share_config_of(name, s).session_timeout_ms)) {}

  void replayed(const group_entry* newest);

  // The answer is true once the records in `out`, and all that is in flight, are stored.
  share_answer heartbeat(const share_heartbeat& r, const surroundings& s, now_t now, group_effects& out);

  void on_time(const surroundings& s, now_t now, group_effects& out);
  void ended(std::int32_t epoch, protocol::error_code outcome, const surroundings& s, now_t now, group_effects& out);
  // Share groups have no committed offsets.
  protocol::error_code check_commit(const member_claim&, now_t) { return protocol::error_code::group_id_not_found; }
  timestamp_ms state_since() const noexcept;
  bool is_idle() const noexcept { return sessions_.empty(); }
  std::size_t bytes() const noexcept {
    return sessions_.size() * (sizeof(share_member_session) + 128) + assignment_bytes_;
  }
  const std::string& protocol_type() const noexcept;

  // Null if the group has no replicated state.
  const stored_share_group* stored() const noexcept;

 private:
  share_answer join(share_draft& draft, const share_heartbeat& r, const share_config& config);
  share_answer update_member(share_draft& draft, const share_heartbeat& r);
  void remove(share_draft& draft, const std::string& member_id, cause_kind why);
  void begin_epoch(share_draft& draft, rebalance_cause cause);
  void assign(share_draft& draft, const surroundings& s);
  void reconcile(const share_draft& draft, const std::string& member_id, share_answer& response);
  void write_changes(share_draft& draft, group_effects& out);
  void renew(share_member_session& session) noexcept {
    session.renewed = now_.steady;
    session.expires = add_deadline(now_.steady + session_timeout_);
  }

  now_t now_;
  // Kept alive: the table that has this entry may be made anew.
  boost::intrusive_ptr<const group_entry> newest_;
  std::int32_t seen_epoch_ = -1;
  std::map<std::string, std::vector<metadata::topic_partitions>, std::less<>> assignment_;
  std::uint64_t assigned_topics_ = 0;  // surroundings::topics_version that the assignment was made for
  std::int32_t assigned_epoch_ = -1;   // -1: it isn't known
  duration session_timeout_ = std::chrono::seconds(45);
  std::size_t assignment_bytes_ = 0;
};

const char* state_name(const share_group& group) noexcept;
const char* type_name(const share_group& group) noexcept;
group_description describe(const share_group& group);
offsets_use use_of_offsets(const share_group& group);

}  // namespace jackdaw::coordinator
