#include "jackdaw/coordinator/streams/streams_requests.hpp"

#include <utility>
#include <variant>

#include "jackdaw/coordinator/runtime/blank.hpp"
#include "reconciliation.hpp"
#include "topology.hpp"

namespace jackdaw::coordinator {

using protocol::error_code;

namespace {

// A description is for people; a larger one is left out.
constexpr std::size_t description_bytes_max = 1 << 20;

const char* wrong_while_joining(const streams_heartbeat& r) {
  if (r.rebalance_timeout_ms < 0) return "A joining member must specify a rebalance timeout.";
  if (!r.topology) return "A joining member must specify a topology.";
  if (!r.owned || !r.owned->empty())
    return "A joining member must send empty lists of active, standby and warm-up tasks.";
  return nullptr;
}

// Refuses heartbeats that are wrong whatever the state of the group.
std::optional<streams_answer> refuse_heartbeat(const std::string& group, const streams_heartbeat& r) {
  const char* wrong = nullptr;
  if (is_blank(group)) wrong = "The group id is empty.";
  if (is_blank(r.member_id)) wrong = "The member id is empty.";
  if (r.instance_id && is_blank(*r.instance_id)) wrong = "The instance id is empty.";
  if (r.rack && is_blank(*r.rack)) wrong = "The rack id is empty.";
  if (r.member_epoch < away_epoch) wrong = "The member epoch must be at least -2.";
  if (r.member_epoch == away_epoch && !r.instance_id) wrong = "Only a static member can leave temporarily.";
  if (r.member_epoch == joining_epoch && wrong == nullptr) wrong = wrong_while_joining(r);
  if (r.member_epoch != joining_epoch && r.topology) wrong = "Only a joining member can specify a topology.";
  if (wrong != nullptr) return refused_heartbeat(error_code::invalid_request, wrong);
  if (!r.topology) return std::nullopt;
  auto invalid = why_invalid(*r.topology);
  return invalid ? std::optional(refused_heartbeat(error_code::streams_invalid_topology, std::move(*invalid)))
                 : std::nullopt;
}

}  // namespace

// A classic group without members becomes a streams group, and keeps its offsets. Epochs go on where generations ended,
// so that no old member is taken for a member of the streams group.
streams_group* streams_requests::open(const std::string& group, const streams_heartbeat& r, now_t now,
                                      coordinator_effects& out) {
  if (auto* known = runtime_.find_as<streams_group>(group, now); known || r.member_epoch != joining_epoch) return known;
  auto& kind = runtime_.open(group, now);
  if (auto* made = std::get_if<streams_group>(&kind)) return made;
  const auto* classic = std::get_if<classic_group>(&kind);
  if (classic == nullptr || !classic->is_idle()) return nullptr;
  const auto generation = classic->generation();
  const auto since = classic->state_since();
  runtime_.replace(group, streams_group(group, runtime_.newest().find(group), runtime_.around(), now));
  if (generation > 0) {
    metadata::streams_group_change c{};
    c.members.head.group_epoch = c.members.head.assignment_epoch = generation;
    c.members.head.state_since = since;
    group_effects effects;
    effects.records.push_back(changed_record(group, std::move(c)));
    runtime_.settle(group, effects, out);
  }
  return runtime_.find_as<streams_group>(group, now);
}

void streams_requests::heartbeat(const std::string& group, streams_heartbeat r, waiter w, now_t now,
                                 coordinator_effects& out) {
  const auto refuse = [&](streams_answer a) { out.answers.emplace_back(w, std::move(a)); };
  if (auto refused = refuse_heartbeat(group, r)) return refuse(std::move(*refused));
  auto* g = open(group, r, now, out);
  if (g == nullptr)
    return refuse(refused_heartbeat(error_code::group_id_not_found, "Group " + group + " is not a streams group."));
  for (const auto& held : r.owned.value_or(metadata::task_list{})) {
    const auto& topology = g->stored().topology();
    if (!topology || find_subtopology(*topology, held.id.subtopology) == nullptr)
      return refuse(refused_heartbeat(error_code::invalid_request,
                                      "The group's topology has no subtopology " + held.id.subtopology + "."));
  }
  // Known members may join again: if they were refused, an overload would cause rebalances without end.
  const bool is_new = r.member_epoch == joining_epoch && !g->knows(r.member_id, r.instance_id);
  group_effects effects;
  auto a = is_new && runtime_.refuse_for_memory() ? refused_heartbeat(error_code::coordinator_not_available)
                                                  : g->heartbeat(r, runtime_.around(), now, effects);
  auto& answers = a.error == error_code::none ? effects.when_stored : effects.answers;
  answers.emplace_back(w, std::move(a));
  runtime_.settle(group, effects, out);
}

void streams_requests::describe_topology(const std::string& group, const std::string& member_id,
                                         metadata::streams_description description, waiter w, now_t now,
                                         coordinator_effects& out) {
  auto* g = runtime_.find_as<streams_group>(group, now);
  const bool is_too_large = description.message.size() > description_bytes_max;
  // An empty description is kept in place of one that is too large, so that members aren't asked again.
  if (is_too_large) description.message.clear();
  group_effects effects;
  rows_answer response;
  response.error =
      g ? g->describe_topology(member_id, std::move(description), effects) : error_code::group_id_not_found;
  if (response.error == error_code::none && is_too_large)
    response.error = error_code::streams_topology_description_update_failed;
  if (!g) {
    out.answers.emplace_back(w, std::move(response));
    return;
  }
  effects.when_stored.emplace_back(w, std::move(response));
  runtime_.settle(group, effects, out);
}

}  // namespace jackdaw::coordinator
