// log.cleaner.threads of the whole process: so many turns go round its shards. A shard that has a turn compacts a log,
// if one is due, and passes the turn on. When no shard had a log to compact, the turn waits for log.cleaner.backoff.ms.
#pragma once

namespace jackdaw::broker {

class shard_state;

// Every few seconds, on shard 0: begins turns that are missing, since the setting may change.
void begin_cleaner_turns(shard_state& control_shard);

}  // namespace jackdaw::broker
