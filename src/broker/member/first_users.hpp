// The users that may log in at the very beginning of a cluster, before an administrator can add others.
#pragma once

#include <vector>

#include "context/shard_context.hpp"
#include "jackdaw/metadata/records.hpp"

namespace jackdaw::broker {

// As the metadata directory was formatted (`jackdaw storage format --add-scram`); mostly none. An error: the file can't
// be read.
result<std::vector<metadata::record>> records_of_first_users(const shard_context& control_shard);

// The credential of jackdaw.initial.scram.credential, if that is set. Unlike the users above, it is not written when a
// cluster is restored: it stays in the configuration, and would bring back a password that was changed since.
result<std::vector<metadata::record>> records_of_initial_credential(const broker_config& config, random_source& random);

}  // namespace jackdaw::broker
