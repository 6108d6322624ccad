// What clients saw, and what looks into nodes showed: the history that checkers judge. Plain numbers; partitions,
// groups and readers are numbered by the world.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/protocol/error_codes.hpp"

namespace jackdaw::sim {

using log_number = std::uint32_t;  // of a partition
inline constexpr log_number metadata_log = UINT32_MAX;
inline constexpr log_number partial_metadata_log = UINT32_MAX - 1;  // without the records that a partial copy lacks

// The log is compacted: only the newest record of each key must stay (numbered_records.hpp says which key it has).
struct log_compacted {
  log_number log = 0;
  std::uint64_t keys = 0;
};
// Records have numbers as values; those of one batch follow each other.
struct records_sent {
  log_number log = 0;
  std::uint64_t first = 0;
  std::uint32_t count = 0;
};
struct records_acknowledged {
  log_number log = 0;
  std::uint64_t first = 0;
  std::uint32_t count = 0;
  jackdaw::offset base;    // -1: the answer didn't say
  bool is_durable = true;  // false: acks=1 with more than one replica
};
// All records of an acknowledged batch have this time.
struct records_timed {
  log_number log = 0;
  offset base;
  std::uint64_t first = 0;
  std::uint32_t count = 0;
  std::int64_t time_ms = 0;
};
// The answer to who asked for the first record that isn't older, and who is alone with the log.
struct offset_by_time {
  log_number log = 0;
  std::int64_t time_ms = 0;
  offset found;  // -1: none
};
// What one leader said of a log's ends, first of the earlier one.
struct log_ends_told {
  log_number log = 0;
  offset earliest;
  offset latest;
};
// From this offset on nobody has the records any more: the only disk with them is lost for good.
struct records_gone {
  log_number log = 0;
  offset from;
};
// Its topic is about to be deleted.
struct log_deleted {
  log_number log = 0;
};
// The end of a transaction lies there, which nobody is given as a record.
struct marker_read {
  std::uint32_t reader = 0;
  log_number log = 0;
  jackdaw::offset offset;
};
// Named by a number of its own. Each record is of one transaction; so is the offset that a group is to get with it: the
// transaction's number.
using transaction_number = std::uint32_t;
struct records_in_transaction {
  transaction_number transaction = 0;
  std::uint64_t first = 0;
  std::uint32_t count = 0;
};
struct offset_in_transaction {
  transaction_number transaction = 0;
  std::uint32_t group = 0;
};
// `unknown`: its producer never learned it, and went on as another one. `split`: a failover may have kept a part of it.
enum class transaction_fate : std::uint8_t { committed, aborted, unknown, split };
struct transaction_ended {
  transaction_number transaction = 0;
  transaction_fate fate = transaction_fate::unknown;
};
// A quorum recovery will continue from an outdated metadata log, which can lack the offsets committed so far.
struct metadata_lost {};
// Given to somebody who asks only for what is committed.
struct committed_record_read {
  std::uint32_t reader = 0;
  std::uint64_t record = 0;
};
// Somebody who reads only what is committed has read all there is, after the last transaction ended.
struct committed_reader_done {
  std::uint32_t reader = 0;
};
// Between two transactions, when nothing is pending.
struct transactional_offset_fetched {
  std::uint32_t group = 0;
  transaction_number after = 0;  // none of the group's that came later has begun
  offset value;                  // -1: none
};
struct record_read {
  std::uint32_t reader = 0;
  log_number log = 0;
  jackdaw::offset offset;
  std::uint64_t record = 0;
};
// What an answer said of how far readers may read. `source`: one process that answers, in one epoch.
struct watermark_seen {
  std::uint32_t reader = 0;
  log_number log = 0;
  std::uint64_t source = 0;
  offset high_watermark;
  duration when{};  // since the run began; 0: what was seen long ago needn't be known any more
};
// A reader was told that where it is there is nothing.
struct reader_thrown_back {
  std::uint32_t reader = 0;
  log_number log = 0;
  offset at;
};
// Somebody who commits to a group and a partition alone, ever larger offsets, and asks only when nothing is on its way.
struct commit_sent {
  std::uint32_t group = 0;
  log_number log = 0;
  offset value;
};
struct commit_acknowledged {
  std::uint32_t group = 0;
  log_number log = 0;
  offset value;
};
// It failed or timed out, but may have been stored.
struct commit_failed {
  std::uint32_t group = 0;
  log_number log = 0;
  offset value;
};
struct commit_fetched {
  std::uint32_t group = 0;
  log_number log = 0;
  offset value;  // -1: none
};
// A member was told that its group's members are complete: no earlier generation counts any more.
struct generation_begun {
  std::uint32_t group = 0;
  std::int32_t generation = 0;
  duration asked{};  // to be let in
  duration when{};
};
// A member commits an offset of a partition that is its own in that generation: said as it is sent, and again once it
// is acknowledged.
struct member_committed {
  std::uint32_t group = 0;
  log_number log = 0;
  std::int32_t generation = 0;
  offset value;
  duration sent{};
  bool is_acknowledged = false;
};
// What a member was told to begin with; -1: nothing is committed.
struct member_offset_fetched {
  std::uint32_t group = 0;
  log_number log = 0;
  std::int32_t generation = 0;
  offset value;
};
// A member was told what is its own.
struct share_assigned {
  std::uint32_t group = 0;
  std::int32_t generation = 0;
  std::string member;
  std::vector<log_number> logs;
  duration when{};
  duration joined = when;  // when the member heard of the generation
};
// A member that its coordinator assigns has these from `when` on, and no others; until it says something else, or its
// session may be over.
struct partitions_owned {
  std::uint32_t group = 0;
  std::string member;
  std::vector<log_number> logs;
  duration when{};
  duration until{};
};
// A member of a share group was given a record, and has it. `since`: it asked.
struct shared_record_given {
  std::uint32_t group = 0;
  log_number log = 0;
  jackdaw::offset offset;
  int node = 0;
  duration since{};
  leader_epoch epoch{};  // the node's all the while; -1: another one, or nobody knows
  std::string member{};
  duration when{};
  duration locked_until{};  // at least, unless it is returned or its session ends
};
// It heard that its acceptance counts.
struct shared_record_accepted {
  std::uint32_t group = 0;
  log_number log = 0;
  jackdaw::offset offset;
  int node = 0;
  duration when{};
  leader_epoch epoch{};
};
// It tells what becomes of it.
struct shared_record_returned {
  std::uint32_t group = 0;
  log_number log = 0;
  jackdaw::offset offset;
  std::string member;
};
// A node answered it in the session that it had there before; or there is a new one, and it has no records from there.
struct share_session_seen {
  std::uint32_t group = 0;
  std::string member;
  int node = 0;
  bool is_new = false;
};
// The group is done with everything before this.
struct shared_records_done {
  std::uint32_t group = 0;
  log_number log = 0;
  offset before;
};
// A node believes that it leads.
struct partition_led {
  int node = 0;
  log_number log = 0;
  leader_epoch epoch;
};
// A controller decided that this replica is in sync from now on, and knew it as fenced.
struct fenced_let_in {
  int replica = 0;
  std::int32_t partition = 0;
};
// A node has removed a partition's log. `is_counted_on`: the newest state that was ever committed has this replica in
// sync.
struct log_removed {
  int node = 0;
  std::string log;
  bool is_counted_on = false;
};
struct quorum_led {
  int node = 0;
  raft_term term;
};
// A batch as it lies on a node's disk at the end, where what it lies in is committed.
struct batch_kept {
  int node = 0;
  log_number log = 0;
  offset base;
  offset last;
  leader_epoch epoch;
  std::uint32_t crc = 0;
};
// All that somebody found in a log, in order: a node on its disk while every replica is in sync, or a reader who knows
// of all that was acknowledged.
struct log_read {
  int node = 0;  // 0: a reader
  log_number log = 0;
  std::vector<std::pair<offset, std::uint64_t>> records;
};
// The transactional records on an in-sync replica's disk, by the type of their producer's next marker. That is how
// `read_committed` consumers would treat them if this replica became the leader.
struct replica_transactions {
  int node = 0;
  log_number log = 0;
  std::vector<std::uint64_t> committed{};
  std::vector<std::uint64_t> aborted{};
};
// Somebody has asked for the deletion of all records before this offset: they may be there or not.
struct records_deleted {
  log_number log = 0;
  offset before;
};
// A record as a reader finds it at the end, from the beginning to the end, in order.
struct record_kept {
  log_number log = 0;
  jackdaw::offset offset;
  std::uint64_t record = 0;
};
// What became of a topic for sure, and which there are at the end.
enum class topic_fate : std::uint8_t { made, removed, unknown };
struct topic_changed {
  std::string name;
  topic_fate fate = topic_fate::unknown;
};
struct topic_found {
  std::string name;
  bool is_there = false;
};
// An answer to a client had this error. What it means to an application is what Kafka's own clients make of it.
enum class client_kind : std::uint8_t { idempotent_producer, plain_producer, consumer, committer };
struct error_told {
  client_kind who = client_kind::plain_producer;
  protocol::error_code code = protocol::error_code::none;
};
// A batch got OUT_OF_ORDER_SEQUENCE_NUMBER, although all earlier batches of its producer and epoch were acknowledged.
struct sequence_rejected {
  log_number log = 0;
  offset previous = no_offset;  // the last record of those batches; -1: there are none
  bool is_transactional = false;
};
// Somebody did what ACLs forbid him since a while.
struct right_overstepped {
  std::string host;
  std::string what;
};
// A client did what a setting in the brokers' files forbids, or was refused what it allows.
struct setting_ignored {
  std::string setting;
  std::string what;
};
// An answer gave this id to a producer. Only producers with one transactional id, one after the other, may share it.
struct producer_id_given {
  std::int64_t id = 0;
  std::string transactional_id;  // empty: none
};
// Somebody who works alone on a schema of a subject of the schema registry registers it: said as he asks, and again
// once that is acknowledged. Schemas have numbers, which their texts hold.
struct schema_registered {
  std::uint32_t subject = 0;
  std::uint64_t schema = 0;
  std::int32_t id = 0;  // 0: not acknowledged yet
};
// He deletes it: said twice in the same way. What was deleted permanently he doesn't register again.
struct schema_deleted {
  std::uint32_t subject = 0;
  std::uint64_t schema = 0;
  bool is_permanent = false;
  bool is_acknowledged = false;
};
// An answer showed which schema has this id, and perhaps this version of a subject.
struct schema_shown {
  std::int32_t id = 0;
  std::uint64_t schema = 0;
  std::uint32_t subject = 0;
  std::int32_t version = 0;  // 0: it was about the id alone
};
// He looked for it while nothing of his was on its way.
struct schema_looked_for {
  int node = 0;  // that answered by what it knows; 0: the active controller did
  std::uint32_t subject = 0;
  std::uint64_t schema = 0;
  std::int32_t version = 0;  // 0: there is none
  bool is_newest = false;    // the node knows everything that was acknowledged
};
// Faults have stopped long ago, and still it can't do its work.
struct work_unfinished {
  std::string who;
  std::string what;
};

}  // namespace jackdaw::sim
