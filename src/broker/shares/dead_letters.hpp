// Dead-letter queues of share groups (KIP-1191): for each record that members rejected, or that was delivered too often
// in vain, a letter is written to the topic that the group names, with headers that say where the record was. If the
// group wants copies of its records, a letter has the record's key and value; without the record no letter is written.
#pragma once

#include "context/task.hpp"
#include "jackdaw/base/config_share.hpp"
#include "share_outside.hpp"

namespace jackdaw::broker {

class shard_state;

// Runs on the shard that owns the records' partition. Ends when the letters are written, or have failed after some
// tries: then the broker's log names the records that have none.
task<> send_dead_letters(shard_state& shard, share_key key, dead_records dead, share_config config);

}  // namespace jackdaw::broker
