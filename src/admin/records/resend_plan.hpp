// The rules for resending a record, and the state of a bulk resend between calls.
#pragma once

#include "jackdaw/admin/bulk_resend.hpp"
#include "jackdaw/admin/idempotent_writes.hpp"

namespace jackdaw::admin {

// Why the record must not be resent.
std::optional<failure> resend_obstacle(const protocol::record_view& record, const record_origin& origin,
                                       bool allows_uncommitted);
// The result points into the record.
std::vector<protocol::record_header> resent_headers(const protocol::record_view& record,
                                                    bool removes_dead_letter_headers);
// The destination topic, or why the record is skipped. `writes` is null in a preview, which allows every topic.
outcome<std::string> resend_topic_of(const resend_request& request, const write_state* writes,
                                     const protocol::record_view& record, const record_origin& origin);
bool is_original_topic(const std::string& destination, const protocol::record_view& record);
// The partition of `destination` that a record of `source` came from, if that is known.
std::optional<partition_id> original_partition_in(const std::string& destination, const std::string& source,
                                                  partition_id source_partition, const protocol::record_view& record);

inline constexpr std::int32_t resend_step_records_max = 200;
inline constexpr std::int64_t resend_step_bytes_max = 512 << 10;

struct resend_range {
  partition_id partition;
  offset low;
  offset high;  // exclusive
};

// The records of one step. Its limits count records and bytes but not time, so that two runs plan the same steps.
struct resend_batch {
  partition_id partition{0};
  std::vector<offset> offsets{};
  std::int64_t bytes = 0;
  bool is_closed = false;
  std::vector<offset> rejected{};  // among `offsets`; a step with a rejected record can take several calls

  // False if the record belongs to the next step.
  bool add(resend_position position, std::int64_t record_bytes, std::int32_t records_max);
};

// It comes from the caller, so it is validated and grants no permission.
struct resend_state {
  uuid topic_id;
  std::int64_t fingerprint = 0;
  std::int64_t total_offsets = 0;
  std::vector<resend_range> ranges{};  // that are not planned yet; the first one is next
  std::int32_t step_records = resend_step_records_max;
  std::int64_t resent_records = 0;
  resend_batch batch{};
  std::int64_t started_ms = 0;  // times such as "-1h" are relative to it, so that they do not move with each call
  std::optional<write_state> writes{};  // not set in a preview
  // Of the latest partition that has one: the first record that was left out, but that a later resend could write.
  std::optional<resend_position> first_unsent{};

  std::int64_t remaining_offsets() const noexcept;
  // Moves the start of the first range. A partition can have several ranges, but a step does not span partitions.
  void advance(offset to);
  void note_unsent(resend_position position);
  // Returns the offsets of the batch to the ranges, so that they are planned again.
  void discard_batch();
};

// Detects a call that does not repeat the source, the destination and the options. The selection must be sorted.
std::int64_t resend_fingerprint(const resend_request& request);
std::string encode_resend_state(const resend_state& state);
// Throws a usage failure.
resend_state decode_resend_state(std::string_view text);

// Extends the last entry if it is adjacent and has the same reason.
void add_unsent(std::vector<unsent_records>& list, unsent_records entry);

}  // namespace jackdaw::admin
