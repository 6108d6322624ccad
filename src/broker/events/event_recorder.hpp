// Writes a node's events to the server log and keeps the recent ones for `jackdaw cluster events`.
#pragma once

#include "context/shard_context.hpp"
#include "jackdaw/events/journal.hpp"
#include "jackdaw/events/log_limiter.hpp"

namespace jackdaw::broker {

// Shard 0's thread only.
class event_recorder {
 public:
  explicit event_recorder(shard_context& control_shard) noexcept : shard_(control_shard) {}

  // At startup, with the end of the metadata log on disk and the stored term.
  void start(metadata::log_position stored);
  // Records the events in the payload of a committed entry. Only the quorum's leader adds them to its audit log, so
  // that the cluster has one record of each.
  void on_committed(metadata::log_position position, bytes_view payload, bool is_leader);
  // Records an event that only this node knows of.
  void record_local(events::event e);
  // Logs the summaries of suppressed events.
  void flush();

  const events::journal& recent() const noexcept { return journal_; }

 private:
  static constexpr std::size_t journal_bytes = 4 << 20;

  bool is_replay(metadata::log_position position, timestamp_ms time) const noexcept;
  void log(const events::event& e);

  shard_context& shard_;
  events::journal journal_{journal_bytes};
  events::log_limiter limiter_;
  timer window_end_{shard_.timers, shard_.tasks};
  metadata::log_position stored_;
  now_t started_;
};

}  // namespace jackdaw::broker
