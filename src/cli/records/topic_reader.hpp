// Reads topics until a limit is reached: as a member of a group, of a share group, or alone.
#pragma once

#include <limits>
#include <optional>
#include <string>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/net/client_fetcher.hpp"
#include "jackdaw/net/client_group_member.hpp"
#include "kit/context.hpp"

namespace jackdaw::cli {

struct read_record {
  std::string_view topic;
  partition_id partition;
  const protocol::record_view& record;
  protocol::timestamp_type time_type = protocol::timestamp_type::create_time;
  std::optional<std::int16_t> delivery_count = {};  // in a share group
};

// Where records go. A record is committed or acknowledged only after its text has been written.
class record_sink {
 public:
  virtual ~record_sink() = default;
  virtual void add(const read_record& r) = 0;
  // After each round of fetching, also one without records.
  virtual void flush() {}
  // The partitions that are read from now on; none when the group has taken them back.
  virtual void on_assigned(const net::assigned_partitions&) {}
  virtual void on_committed(const net::group_positions&) {}

  std::string text;                   // the sink appends to it, and the reader writes it to standard output
  std::size_t discarded_records = 0;  // added, but not written when the reader stopped
  bool has_write_failed = false;
};

enum class commit_policy { never, by_interval, each_round };

struct reading_options {
  net::group_member_options member;  // its topics count without a group, too
  // For the protocol of KIP-848; empty: the broker's default. Nothing: the classic protocol.
  std::optional<std::string> remote_assignor;
  std::optional<std::string> pattern;  // in the place of topics: what whole names must match
  bool matches_internal_topics = false;
  bool may_create_topics = false;
  std::optional<partition_id> partition;        // without a group: this one only,
  std::optional<position_spec> first_position;  // and from there
  // Where there is no offset, or the log doesn't hold it; nothing: that is a failure.
  std::optional<position_spec> start;
  // These two override `start`, which could skip records that are still in the log.
  bool resumes_at_log_start = false;      // if the offset is below it
  bool rejects_offset_after_end = false;  // as after a truncation
  bool rejects_hidden_records = false;    // at the idle limit, if an open transaction hides them
  commit_policy commits = commit_policy::by_interval;
  net::fetcher_options fetching;
  std::uint64_t count = std::numeric_limits<std::uint64_t>::max();
  std::optional<std::chrono::milliseconds> idle_limit;
  // As Kafka's consumer: waits for brokers, topics and leaders that are missing, and that time counts as idle.
  bool is_patient = false;
  std::chrono::milliseconds metadata_age_max{5000};  // of a patient reader: then it looks for topics and partitions
  std::chrono::milliseconds farewell_time{5000};     // for the last commit and the leaving
  // How long heartbeats continue while the output is blocked. Default: the rebalance timeout.
  std::optional<std::chrono::milliseconds> max_poll_interval;
  bool is_verbose = false;
  bool (*is_stopped)() = nullptr;
};

enum class reading_end { counted, idle, stopped };

reading_end read_topics(context& ctx, const reading_options& options, record_sink& sink);

// Kafka's numbers.
enum class acknowledgement : std::int8_t { gap = 0, accept = 1, release = 2, reject = 3, renew = 4 };

struct share_options {
  acknowledgement verdict = acknowledgement::accept;
  bool rejects_failed = false;  // a record that the sink fails on is rejected, and the reading goes on
};

// As a member of the share group `options.member.group`, which says itself where to start.
reading_end read_shared(context& ctx, const reading_options& options, const share_options& share, record_sink& sink);

}  // namespace jackdaw::cli
