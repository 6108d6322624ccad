// A log's side of the journal: which of its batches may go there, and up to where they are durable.
//
// Replay only appends batches. A log therefore uses the journal only while everything else that it needs is synced: its
// journal ID, its active segment's name and its arrival times.
#pragma once

#include <cstdint>
#include <optional>

#include "jackdaw/log/journal.hpp"
#include "jackdaw/log/partition_log.hpp"

namespace jackdaw::log {

// Gives the log this ID, unless it has one. It can use the journal after its next flush.
void enter_journal(partition_log& log, journal_id id);
journal_id journal_id_of(const partition_log& log) noexcept;

// Whether every batch is synced, in the journal, or on its way there.
bool is_journaled(const partition_log& log) noexcept;
// All other batches. Nothing if they need a flush instead, for example because `limit_bytes` or more would be waiting.
// The log holds `pin` until a flush has covered them.
std::optional<journal_range> take_journal_range(partition_log& log, std::uint32_t limit_bytes, const journal_pin& pin);
// Ranges return in the order in which they were taken. True if the log is durable up to the range's end.
bool journal_range_done(partition_log& log, const journal_range& range) noexcept;
// The oldest one that the log holds, or null.
journal_pin journal_pin_of(const partition_log& log) noexcept;

}  // namespace jackdaw::log
