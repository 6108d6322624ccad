// The kinds of groups. A kind is a folder of src/coordinator with a class that models `kind_of_group`, the requests
// that only its members send, and a line here. A kind whose members the coordinator assigns builds on
// assigned_group.hpp.
//
// A group decides on requests, and changes its replicated state only by the records that it yields. The runtime replays
// them at once for the next decision, and calls ended() when they are committed or lost. When a coordinator begins,
// make_kind() makes each group from its replicated state. A kind that decides on its replicated state has
// replayed(const group_entry*): the runtime calls it with the newest state, null if there is none, whenever that
// changed, and before any other call. A kind whose members are told how often to report has member_count(). A kind that
// may become another one by its decisions has successor().
#pragma once

#include <concepts>
#include <string>
#include <variant>
#include <vector>

#include "jackdaw/coordinator/classic/classic_group.hpp"
#include "jackdaw/coordinator/consumer/consumer_group.hpp"
#include "jackdaw/coordinator/runtime/effects.hpp"
#include "jackdaw/coordinator/runtime/group_description.hpp"
#include "jackdaw/coordinator/share/share_group.hpp"
#include "jackdaw/coordinator/streams/streams_group.hpp"

namespace jackdaw::coordinator {

// The part of the surroundings that a kind is given: all, unless it has an overload for less.
template <class Group>
const surroundings& settings_for(const Group&, const surroundings& s) noexcept {
  return s;
}
inline const group_settings& settings_for(const classic_group&, const surroundings& s) noexcept {
  return s.settings.classic;
}

template <class Group>
concept kind_of_group = requires(Group& g, const Group& c, const surroundings& s, now_t now, group_effects& out,
                                 protocol::error_code code, const member_claim& claim) {
  // on_time() has nothing to do before next_deadline().
  { c.next_deadline() } -> std::same_as<time_point>;
  g.on_time(settings_for(g, s), now, out);
  // The records with this generation are committed, or lost.
  g.ended(std::int32_t{}, code, settings_for(g, s), now, out);
  // The end of the group on this node: waiting requests are answered with `code`.
  g.disband(code, out);
  // Whether offsets may be committed under this claim, and since when the group has been in its state.
  { g.check_commit(claim, now) } -> std::same_as<protocol::error_code>;
  { c.state_since() } -> std::same_as<timestamp_ms>;
  // The group has no members, and no member is joining: it may be dropped.
  { c.is_idle() } -> std::same_as<bool>;
  { c.bytes() } -> std::same_as<std::size_t>;
  { c.history() } -> std::same_as<const group_history&>;
  { state_name(c) } -> std::same_as<const char*>;
  { type_name(c) } -> std::same_as<const char*>;  // as ListGroups has it: "consumer"
  { c.protocol_type() } -> std::same_as<const std::string&>;
  { describe(c) } -> std::same_as<group_description>;
  { use_of_offsets(c) } -> std::same_as<offsets_use>;
};

using group_kind = std::variant<classic_group, consumer_group, share_group, streams_group>;

static_assert(kind_of_group<classic_group> && kind_of_group<consumer_group> && kind_of_group<share_group> &&
              kind_of_group<streams_group>);

inline bool is_idle(const group_kind& kind) {
  return std::visit([](const auto& g) { return g.is_idle(); }, kind);
}

// After check_commit() allowed the commit: what these offsets in it are answered. One that the member may not commit
// refuses them all, as in Kafka. `kind` may be null.
protocol::error_code check_offsets(const group_kind* kind, const member_claim& claim,
                                   const std::vector<metadata::committed_offset>& offsets);

// Makes a group from its replicated state: a classic one if there is none (`newest` is null) or only offsets.
group_kind make_kind(const std::string& group, const group_entry* newest, const surroundings& s, now_t now);

}  // namespace jackdaw::coordinator
