// Putting journal entries back into a log.
#include "jackdaw/log/imported_epochs.hpp"
#include "jackdaw/log/last_batch.hpp"
#include "jackdaw/log/recovered_journal.hpp"
#include "log_upkeep.hpp"

namespace jackdaw::log {
namespace {

// The rest of an entry after `end`, if a batch ends there.
std::optional<journal_entry> entry_after(journal_entry entry, offset end) {
  while (entry.from < end) {
    const auto size = protocol::peek_batch_size(entry.batches);
    const protocol::batch_view batch(entry.batches.first(*size));
    entry = {entry.log, batch.next_offset(), batch.crc(), entry.batches.subspan(*size)};
  }
  return entry.from == end ? std::optional(entry) : std::nullopt;
}

}  // namespace

result<void> replay_journal(partition_log& log, const recovered_journal& source, timestamp_ms now) {
  auto& journal = log_upkeep::state_of(log)->journal;
  const offset end = source.end_of(journal.id);
  if (end <= log.log_end_offset()) return {};
  // Two copies of a directory share their ID until one of them is truncated.
  journal.last_crc = last_batch_crc(log).value_or(0);
  append_scratch scratch;
  std::vector<std::byte> batches;
  auto replayed = source.for_each(journal.id, log.log_end_offset(), [&](const journal_entry& entry) -> result<bool> {
    const auto rest = entry_after(entry, log.log_end_offset());
    if (!rest || (rest->previous_crc != 0 && journal.last_crc != 0 && rest->previous_crc != journal.last_crc))
      return false;
    if (rest->batches.empty()) return true;
    batches.assign(rest->batches.begin(), rest->batches.end());
    const auto outcome = log.append(batches, {leader_epoch{}, now, append_origin::replication}, scratch);
    if (!outcome.ok()) return fail(outcome.storage, "failed to replay the journal: " + outcome.message);
    apply_epoch_decrease(log, batches);
    return true;
  });
  return replayed && log.log_end_offset() < end ? leave_journal(log) : replayed;
}

result<bool> restore_from_journal(disk& d, const repair_job& job, const repair_job::range& range,
                                  std::uint64_t position, offset next) {
  if (job.journal == journal_id{}) return false;
  // The log's pin keeps its entries in place while the files are read.
  recovered_journal source(d, parent_directory(job.directory));
  if (auto loaded = source.load(false); !loaded) return loaded.error();
  const offset first = next;
  const auto restored = source.for_each(job.journal, next, [&](const journal_entry& entry) -> result<bool> {
    const auto rest = entry_after(entry, next);
    if (!rest || position + rest->batches.size() > range.end_position) return false;
    if (auto written = range.log_file->write_at({&rest->batches, 1}, position); !written) return written.error();
    position += rest->batches.size();
    next = end_of_batches(entry).value_or(next);
    return true;
  });
  if (!restored) return restored.error();
  return next != first;
}

}  // namespace jackdaw::log
