// What this broker did and does, for `jackdaw top`: docs/development/formats/activity.md.
#pragma once

#include "clients/activity.hpp"
#include "entry/shard_state.hpp"
#include "jackdaw/protocol/messages/broker_activity.hpp"
#include "jackdaw/protocol/tagged_fields.hpp"

namespace jackdaw::broker {

// The sum of all shards.
task<activity_report> gather_activity(shard_state& shard);
// The message has views of `report`.
protocol::broker_activity to_message(const activity_report& report);
// What the production checks cannot read from configs. `out` gets views of `server`.
void add_production_facts(const server_info& server, protocol::broker_activity& out);
// Adds this broker's evidence against slow and unresponsive brokers.
task<> add_sick_brokers(shard_state& shard, protocol::broker_activity* out);

}  // namespace jackdaw::broker
