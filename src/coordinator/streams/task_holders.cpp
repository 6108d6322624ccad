#include "jackdaw/coordinator/streams/task_holders.hpp"

#include "jackdaw/base/assert.hpp"
#include "reconciliation.hpp"

namespace jackdaw::coordinator {

using metadata::streams_member;
using metadata::streams_task;

namespace {

// Calls `f(task)` for each task that `a` holds and `b` does not. Either may be null.
template <class F>
void for_each_held_only_by(const streams_member* a, const streams_member* b, F f) {
  if (a == nullptr) return;
  for (const auto* list : {&a->assigned, &a->to_revoke}) {
    for (const auto& t : *list) {
      if (b == nullptr || (!find_task(b->assigned, t.id) && !find_task(b->to_revoke, t.id))) f(t.id);
    }
  }
}

// The approximate size of an index entry that contains this string.
std::size_t holder_entry_bytes(const std::string& text) noexcept { return 112 + text.size(); }

}  // namespace

task_holders::task_holders(const stored_streams_group::member_map& members) {
  for (const auto& [id, m] : members) update(nullptr, m.get());
}

void task_holders::update(const streams_member* before, const streams_member* after) {
  if (before == nullptr && after == nullptr) return;
  const auto [id, is_new] = member_ids_.insert(before ? before->member_id : after->member_id);
  JD_ASSERT(is_new == (before == nullptr), *id);
  for_each_held_only_by(before, after, [&](const streams_task& t) {
    if (holders_.erase({t, *id}) != 0) bytes_ -= holder_entry_bytes(t.subtopology);
  });
  for_each_held_only_by(after, before, [&](const streams_task& t) {
    if (holders_.emplace(t, *id).second) bytes_ += holder_entry_bytes(t.subtopology);
  });
  if (before) topology_epochs_.extract(before->topology_epoch);
  if (after) topology_epochs_.insert(after->topology_epoch);
  if (!before) bytes_ += holder_entry_bytes(*id);
  if (!after) {
    bytes_ -= holder_entry_bytes(*id);
    member_ids_.erase(id);
  }
}

std::set<std::string_view> task_holders::find(const metadata::task_list& tasks) const {
  std::set<std::string_view> ids;
  for (const auto& t : tasks) {
    for (auto at = holders_.lower_bound({t.id, {}}); at != holders_.end() && at->first == t.id; ++at)
      ids.insert(at->second);
  }
  return ids;
}

bool task_holders::has_stale_member(std::int32_t topology_epoch) const noexcept {
  return !topology_epochs_.empty() && *topology_epochs_.begin() < topology_epoch;
}

}  // namespace jackdaw::coordinator
