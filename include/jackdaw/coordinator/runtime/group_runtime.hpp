// What every kind of group needs of its coordinator: the groups that are live on this node, their deadlines and memory,
// the records on their way to the log and the requests that wait for them.
//
//   request --decide on the newest--> records --replayed onto the newest, proposed--> in flight --finished--> answer
//                                '--none--> answer at once                                '--end(): NOT_COORDINATOR
//
// Exists only while this node is the coordinator: made from the committed state, ended when another node takes over.
// Members, waiting requests and deadlines live here alone and end with it; the next coordinator starts new sessions,
// except for overdue members (overdue_sessions.hpp). Owned by one shard; deterministic: the time comes in.
//
// Holds after every call: a waiting request is answered exactly once, and after the records that its answer depends on
// are stored; next_deadline() isn't later than any group's deadline.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "jackdaw/base/containment.hpp"
#include "jackdaw/base/memory_use.hpp"
#include "jackdaw/coordinator/runtime/effects.hpp"
#include "jackdaw/coordinator/runtime/group_kind.hpp"
#include "jackdaw/coordinator/runtime/newest_groups.hpp"

namespace jackdaw::coordinator {

struct group_listing {
  std::string group;
  std::string protocol_type;
  std::string state;
  std::string type;  // as tools print it: "classic", "consumer"
};

class group_runtime {
 public:
  // `committed` holds all groups and transactions committed before, and outlives the runtime. Members get a whole
  // session, whose length may be configured in `image`.
  group_runtime(const coordinator_settings& settings, group_table& committed, now_t now,
                metadata::image_ptr image = metadata::image::empty());
  group_runtime(const group_runtime&) = delete;
  group_runtime& operator=(const group_runtime&) = delete;

  // This node isn't the coordinator any more: waiting requests are answered with NOT_COORDINATOR. No other call may
  // follow.
  void end(coordinator_effects& out);

  // ---- state that breaks an invariant
  // Runs `work`, a request or deadline of one group or transaction. Returns false if that breaks an invariant: the
  // group that it used last begins anew from its stored state, its members with it, and the caller refuses the request.
  // `transactional_id` is that of the transaction, if the work is for one.
  template <class Work>
  bool contain(Work work, std::string_view transactional_id = {}) {
    if (!settings().sets_broken_aside) return work(), true;
    at_work_.clear();
    try {
      const containment here;
      work();
      return true;
    } catch (const std::exception& why) {
      set_aside(std::string(transactional_id), why.what());
      return false;
    }
  }
  // The broken groups and transactional ids since the last call.
  std::vector<broken_part> take_broken() { return std::exchange(broken_, {}); }

  // ---- time, the cluster and the log
  void on_time(now_t now, coordinator_effects& out);
  time_point next_deadline() const noexcept;
  // The cluster's newest committed state, and whether topics came, went or grew since the last one. Groups look at it
  // at their members' next requests.
  void cluster_changed(metadata::image_ptr image, bool are_topics_others);
  // The brokers' files say something else. Members are held to it from their next request on.
  void change_settings(const coordinator_settings& settings) { around_.settings = settings; }
  // The end of a proposal: error_code::none once its records are replayed into the committed table, in the order of
  // proposals; else the error that it failed with.
  void finished(newest_groups::batch_id id, protocol::error_code outcome, now_t now, coordinator_effects& out);

  // ---- for requests of every kind
  // Groups without members, and their offsets: a row for each.
  void remove_groups(const std::vector<std::string>& groups, waiter w, coordinator_effects& out);
  // The committed state: answers made from it stay true after a failover.
  const group_table& committed() const noexcept { return newest_.committed(); }
  bool exists(std::string_view group) const noexcept;
  std::vector<group_listing> list() const;
  // A part of the list: looks at the `count` names that follow `after`, or at the first ones, adds the groups among
  // them to `to`, and sets `after` to the last name. False if no name is left behind it.
  bool list_some(std::optional<std::string>& after, std::size_t count, std::vector<group_listing>& to) const;
  // The state is Dead if there is no such group.
  group_description describe(std::string_view group) const;
  memory_use use() const noexcept { return {newest().bytes() + live_bytes_, settings().memory_max_bytes, refused_}; }

  // ---- for the kinds and their neighbours in this module
  const coordinator_settings& settings() const noexcept { return around_.settings; }
  const surroundings& around() const noexcept { return around_; }
  const group_table& newest() const noexcept { return newest_.newest(); }
  // The group if it is live, as all groups with members are.
  const group_kind* find(std::string_view group) const;
  // The live group, made from its stored state if need be: so a request is answered alike whatever this coordinator has
  // done before. Null if there is no such group.
  group_kind* find(const std::string& group, now_t now);
  // The same, but null for a group of another kind, too.
  template <class Kind>
  Kind* find_as(const std::string& group, now_t now) {
    return std::get_if<Kind>(find(group, now));
  }
  // Finds the live group, or makes it from the newest state.
  group_kind& open(const std::string& group, now_t now);
  // Makes the group one of another kind. The old one's members are gone.
  group_kind& replace(const std::string& group, group_kind by);
  // After each change of an open group: its effects become the coordinator's, its deadline and memory are noted.
  void settle(const std::string& group, group_effects& from, coordinator_effects& out);
  // Puts records on their way; and answers `then` once they are stored. Without records it answers at once.
  void propose(std::vector<metadata::record> records, waiter w, answer then, coordinator_effects& out);
  // Answers `then` once all records that are in flight are stored.
  void answer_when_stored(waiter w, answer then, coordinator_effects& out);
  // The same without a waiting request. There must be at least one record.
  newest_groups::batch_id propose(std::vector<metadata::record> records, coordinator_effects& out);
  // True, and counted, if the memory for groups is used up.
  bool refuse_for_memory() noexcept;

 private:
  friend class overdue_sessions;

  struct live_group {
    mutable group_kind kind;                  // see refreshed()
    mutable std::uint64_t seen = UINT64_MAX;  // newest_groups::rebuilds
    time_point scheduled = time_point::max();
    std::uint32_t in_flight = 0;  // its own proposals
    std::int32_t generation = 0;  // the last one that members were told before the group became one of another kind
    std::size_t counted_bytes = 0;
    std::size_t counted_members = 0;
    std::uint64_t history_cursor = 0;
  };
  using live_map = std::map<std::string, live_group, std::less<>>;
  // What follows when a proposal is finished.
  struct pending {
    newest_groups::batch_id id = 0;
    std::string group;  // its ended() is called; may be empty
    std::int32_t generation = 0;
    std::vector<std::pair<waiter, answer>> answers;
  };

  void set_aside(std::string transactional_id, const char* why);
  void put_in_flight(pending p, std::vector<metadata::record> records, coordinator_effects& out);
  std::optional<group_kind> successor_of(group_kind& kind, group_effects& effects) const;
  void settle(live_map::iterator at, group_effects& from, coordinator_effects& out);
  void refresh(live_map::const_iterator at) const;
  // The group, with a valid pointer to its newest state, which may have moved since the last call.
  group_kind& refreshed(live_map::const_iterator at) const;
  static void become(live_group& l, group_kind by) noexcept;
  void schedule(live_map::iterator at);
  void drop_unused();
  void drop_if_idle(live_map::iterator at);
  void drop(live_map::iterator at);
  void roll_back(const std::vector<metadata::record>& lost, now_t now, coordinator_effects& out);
  void count(live_group& l);
  void check_in_flight() const;  // O(groups)

  surroundings around_;
  newest_groups newest_;
  std::deque<pending> pending_;  // in the order of ids
  live_map live_;
  std::set<std::pair<time_point, std::string>> deadlines_;
  std::size_t live_bytes_ = 0;
  std::uint64_t refused_ = 0;
  mutable std::string at_work_;  // the group that was looked at last
  std::string last_made_;        // live; dropped before the next one is made if it is idle
  std::vector<broken_part> broken_;
};

}  // namespace jackdaw::coordinator
