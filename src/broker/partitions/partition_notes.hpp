// Bookkeeping that one component keeps in each partition, to save a lookup. None of it affects the log.
#pragma once

#include <boost/intrusive/list.hpp>
#include <cstdint>
#include <optional>

#include "jackdaw/base/shared_budget.hpp"
#include "jackdaw/base/timer_queue.hpp"
#include "partitions/replication/pending_bytes.hpp"
#include "partitions/requests/partition_jobs.hpp"

namespace jackdaw::broker {

struct cursor_reader;

// A reader's position in a partition (read_cursors.hpp). It gets news only while it is in the partition's list.
struct read_cursor : boost::intrusive::list_base_hook<boost::intrusive::link_mode<boost::intrusive::auto_unlink>> {
  cursor_reader* reader = nullptr;
  session_slot slot = 0;
  fetch_target target;
  offset read_to = no_offset;  // the reader has the records below this, if it has reached the end
  std::int64_t wanted_bytes = 0;
  bool is_armed = false;     // `target` is the reader's position, so new records are read from there
  bool is_remote = false;    // it waits for tiered storage, not for new records
  bool has_changed = false;  // was reported in cursor_news::changed since the last request
};
using cursor_list = boost::intrusive::list<read_cursor, boost::intrusive::constant_time_size<false>>;

// The readers that wait, and the bytes that each kind of reader cannot see yet (partition_progress).
struct partition_readers {
  cursor_list cursors;
  pending_bytes unseen;               // above the high watermark
  pending_bytes unstable;             // between the last stable offset and the high watermark
  offset counted_stable = no_offset;  // the last stable offset when the high watermark last moved
};

class flush_notes {
  friend class flush_rounds;
  timer_queue::handle timer{};  // flush.ms
  bool is_wanted = false;       // since the last sync began
  bool is_queued = false;       // for a worker
};

class journal_notes {
  friend class journal_rounds;
  bool is_wanted = false;
  // With which the partition is in its directory's list for checkpoints.
  std::optional<std::pair<std::size_t, std::uint64_t>> listed;
};

class file_notes {
  friend class file_budget;
  budget_lease slot;      // held if used since its files were last let go of: some may be open
  bool was_used = false;  // since the file budget last looked
};

class checkpoint_notes {
  friend class partition_progress;
  bool recovery_point_due = false;  // it moved since the last checkpoint
  bool high_watermark_due = false;
};

class comparison_notes {
  friend class replica_comparisons;
  offset compared_to{0};    // up to where the log was compared with the logs of the other replicas
  leader_epoch unclear_in;  // in which this broker logged that the replicas differ, and no majority decides
};

class append_notes {
  friend class partition_appends;
  std::optional<time_point> failure_logged;  // when the broker's log last had a line about a failed write
};

struct partition_notes {
  flush_notes flushing;
  journal_notes journal;
  file_notes files;
  checkpoint_notes checkpoints;
  comparison_notes comparison;
  append_notes appends;
  bool is_balancing = false;  // automatic balancing is adding this replica
  leader_epoch fetched_in;    // the latest epoch whose leader has served a fetch of this replica
};

}  // namespace jackdaw::broker
