// Produces records in steps that can be repeated without duplicates, from any process.
//
// The caller saves the state before each call of write_step. After an exception or a lost response, it repeats the call
// with the saved state and the same records. The call then sends the same batches with the same sequence numbers, and
// the leaders deduplicate them. A leader compares only sequence numbers, so it would silently drop other records that
// are sent with a used state: the caller must bind the records to the state, for example by their position in a file.
//
// Only WRITE on the topics is required. The state is untrusted: it holds only values that any producer can choose.
#pragma once

#include <span>

#include "jackdaw/admin/partition_choice.hpp"
#include "jackdaw/protocol/record_builder.hpp"

namespace jackdaw::admin {

inline constexpr std::size_t write_topics_max = 100;
inline constexpr std::size_t write_state_bytes_max = 1 << 20;

struct partition_write_state {
  std::int16_t epoch = 0;  // increases after a rejected record, so that no other record reuses its sequence number
  std::int32_t next_sequence = 0;
  std::int32_t done = 0;       // records of an incomplete step that were written or rejected
  std::int32_t batch_max = 0;  // records in the next batch, after a rejected batch; 0: no limit
};

struct topic_write_state {
  std::string name;
  uuid id;
  std::int32_t partition_count = 0;  // at the start, so that added partitions do not change the choice of partition
  std::map<partition_id, partition_write_state> partitions{};
  key_hash hash = key_hash::murmur2;
};

struct write_state {
  producer_id producer;
  producer_epoch epoch;         // of a partition without an entry
  std::int64_t issued_ms = 0;   // precedes every attempt that uses this state
  std::int64_t max_age_ms = 0;  // a fraction of producer.id.expiration.ms
  std::vector<topic_write_state> topics{};
};

// The text contains only ASCII letters, digits, '.', '-' and '_'.
std::string encode_write_state(const write_state& state);
// Throws a usage failure.
write_state decode_write_state(std::string_view text);

// Gets a producer ID and fixes the topics' IDs and partition counts. Writes nothing and creates no topic.
write_state begin_writes(net::client& client, const std::vector<std::string>& topics);
// Continues after write_result::uncertain with a new producer ID. The caller's user must accept duplicates first.
write_state renew_writes(net::client& client, write_state state);

struct step_record {
  std::size_t topic = 0;                    // an index into write_state::topics
  std::optional<partition_id> partition{};  // the original one, for partitioner::choose
  std::uint64_t position = 0;               // the same in every attempt, such as a line number or a source offset
  protocol::new_record content{};           // only the timestamp may differ between attempts
  protocol::codec codec = protocol::codec::none;
};

struct rejected_record {
  std::size_t index = 0;  // into the step's records
  std::string reason;
};

struct write_result {
  write_state next;
  // False: call write_step with `next` and the same records. A call sends at most one batch to each partition.
  bool is_complete = false;
  std::size_t written = 0;  // by this call, or by an earlier attempt with the same state
  // `next` continues without these records. To stop instead, do not use it.
  std::vector<rejected_record> rejected{};
  // Set if continuing could write duplicates: the state is too old, or another run has advanced beyond it. `next` is
  // then the given state, and the step's remaining records may or may not have been written.
  std::optional<std::string> uncertain{};
};

// Uses acks=all and keeps the order of the records within each partition. After any exception, some batches may have
// been written, and the call can be repeated. failure_kind::unreachable is temporary, for example a leader change.
// failure_kind::already_exists means that a topic was recreated.
write_result write_step(net::client& client, const write_state& state, std::span<const step_record> records,
                        record_memory& memory);

}  // namespace jackdaw::admin
