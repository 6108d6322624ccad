// The users that may log in at the very beginning of a cluster, before an administrator can add others.
#pragma once

#include <vector>

#include "context/shard_context.hpp"
#include "jackdaw/metadata/records.hpp"

namespace jackdaw::broker {

// As the metadata directory was formatted (`jackdaw storage format --add-scram`); mostly none. An error: the file can't
// be read.
result<std::vector<metadata::record>> records_of_first_users(const shard_context& control_shard);

}  // namespace jackdaw::broker
