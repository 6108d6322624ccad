// Precompiled for the broker's libraries that handle requests.
#pragma once

#include "entry/api_entry.hpp"
#include "entry/shard_state.hpp"
#include "member/cluster_member.hpp"
#include "partition_headers.hpp"
