// Connects remote_commits to request dispatch, which `tiering` can't include.
#pragma once

#include "tiering/remote_commits.hpp"

namespace jackdaw::broker {

class shard_state;

// May be called while `shard` is being constructed.
remote_commits::sender remote_commit_sender(shard_state& shard);

}  // namespace jackdaw::broker
