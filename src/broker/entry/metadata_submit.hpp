// From any shard to the controller: decide on the newest state, replicate, and come back when every shard here knows.
#pragma once

#include "controller/decide_function.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/events/event.hpp"

namespace jackdaw::broker {

class shard_state;

// `done` runs on `broker::shard`'s thread: once the records are committed and every shard of this process has applied
// them (at once when there are none), or with an error when they can't be: errc::not_leader, errc::closed, errc::io.
void submit_metadata(shard_state& shard, decide_function decide, unique_function<void(result<void>)> done);
// The same; `prepare` runs on shard 0's thread before anything is decided. If it returns false, `done` gets
// errc::not_leader without waiting for the log. `from` must be valid until `done` runs. `prepare` and `decide`
// run again after a leader handover (active_controller::submit_planned).
void submit_metadata(shard_state& shard, const events::origin& from,
                     unique_function<bool(shard_state& control_shard)> prepare, decide_function decide,
                     unique_function<void(result<void>)> done);

}  // namespace jackdaw::broker
