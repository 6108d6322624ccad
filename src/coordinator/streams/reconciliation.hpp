// How a member of a streams group gets from the tasks that it has to its target (KIP-848, with tasks for partitions):
//
//   stable --another target--> unrevoked: gives back what isn't its own any more --done--> gets what is free
//     ^                                                                                          |
//     +--------------------- all of it ------- unreleased: others hold the rest still <----------+
//
// So a task runs in one place at a time, and is nowhere opened while another member of the same process has its state.
// Pure.
#pragma once

#include <optional>
#include <string>

#include "jackdaw/coordinator/streams/task_holders.hpp"
#include "streams_draft.hpp"

namespace jackdaw::coordinator {

// `owned` is what the member says that it has, if it says so; a member that joins has nothing. True if the member was
// changed. `holders` is the index of `group.stored()`; it is built here if it is needed and absent.
bool reconcile(streams_draft& group, std::optional<task_holders>& holders, const std::string& member_id,
               const std::optional<metadata::task_list>& owned, bool is_joining);

// Null if it isn't in the list.
const metadata::held_task* find_task(const metadata::task_list& list, const metadata::streams_task& id) noexcept;

}  // namespace jackdaw::coordinator
