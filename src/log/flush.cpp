#include "jackdaw/log/flush.hpp"

#include <algorithm>

#include "batch_scan.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/time.hpp"
#include "journal/journal_state.hpp"
#include "recovery.hpp"
#include "txn_index.hpp"

namespace jackdaw::log {

namespace {

constexpr std::size_t copy_step_bytes = 1024 * 1024;

// Writes the file's own bytes over themselves, so that the kernel owes them to the disk again.
result<void> write_again(file& f) {
  auto size = f.size();
  if (!size) return size.error();
  std::vector<std::byte> chunk(std::min<std::uint64_t>(copy_step_bytes, *size));
  for (std::uint64_t at = 0; at < *size; at += chunk.size()) {
    auto got = f.read_at(mutable_bytes(chunk).first(std::min<std::uint64_t>(chunk.size(), *size - at)), at);
    if (!got) return got.error();
    const bytes_view parts[] = {bytes_view(chunk).first(*got)};
    if (auto written = f.write_at(parts, at); !written) return written;
  }
  // The file's end is written again, too: bytes that were cut off may still be on the disk.
  if (auto cut = f.truncate(*size); !cut) return cut;
  return f.sync();
}

// Returns where the range ends validly: the offset behind its last good batch; nothing if all of it is good.
result<std::optional<offset>> write_batches_again(disk& d, const repair_job& job, const repair_job::range& range,
                                                  offset restored_from = no_offset) {
  JD_ASSERT(range.position <= range.end_position, range.position, range.end_position, range.base_offset.value());
  batch_stream batches(*range.log_file, range.position, range.end_position);
  offset next = range.base_offset;
  while (true) {
    const auto position = batches.next_position();
    auto step = batches.next();
    if (step && *step == scan_step::end) break;
    const bool good = step && *step == scan_step::found && batches.batch().base_offset() >= next && batches.validate();
    if (!good) {
      const auto restored = next > restored_from ? restore_from_journal(d, job, range, position, next) : false;
      if (!restored) return restored.error();
      if (*restored) return write_batches_again(d, job, range, next);
      if (!step) return step.error();
      return std::optional<offset>{next};
    }
    const bytes_view parts[] = {batches.batch().bytes()};
    if (auto written = range.log_file->write_at(parts, batches.position()); !written) return written.error();
    next = batches.batch().next_offset();
  }
  if (range.ends_file) {
    if (auto cut = range.log_file->truncate(range.end_position); !cut) return cut.error();
  }
  if (auto synced = range.log_file->sync(); !synced) return synced.error();
  for (const auto& index : range.synced_with_it) {
    if (auto written = write_again(*index); !written) return written.error();
  }
  return std::optional<offset>{};
}

result<void> write_txn_entries_again(const std::vector<repair_job::txn_entry>& entries) {
  for (std::size_t i = 0; i < entries.size(); ++i) {
    const auto& [index, number, aborted] = entries[i];
    if (auto written = write_txn_entry(index, number, aborted); !written) return written;
    if (i + 1 < entries.size() && entries[i + 1].index.entries == index.entries) continue;
    if (auto finished = finish_txn_index(index, number + 1); !finished) return finished;
  }
  return {};
}

}  // namespace

result<void> flush_job::run(disk& d) const {
  auto synced = failure ? *failure : sync_all(d);
  if (!synced) note_failed_sync(d, directory);
  return synced;
}

result<void> flush_job::sync_all(disk& d) const {
  for (const auto& replacement : replacements) {
    if (auto done = replace_file(d, replacement.path, as_bytes(replacement.content), false); !done) return done;
  }
  for (const auto& f : files) {
    if (auto synced = f->sync(); !synced) return synced;
  }
  for (const auto& changed : directories) {
    if (auto synced = d.sync_directory(changed); !synced) return synced;
  }
  return {};
}

flush_decision decide_flush(const log_config& config, const flush_state& state, timestamp_ms now) noexcept {
  if (state.unflushed_messages <= 0) return flush_decision::none;
  if (state.unflushed_messages >= config.flush_messages) return flush_decision::now;
  const timestamp_ms due = flush_due(config, state);
  if (due.value == INT64_MAX) return flush_decision::none;
  return due <= now ? flush_decision::now : flush_decision::later;
}

timestamp_ms flush_due(const log_config& config, const flush_state& state) noexcept {
  if (config.flush_ms == log_config::unlimited) return {INT64_MAX};
  return add_ms(state.last_flush, config.flush_ms);
}

result<repair_job::outcome> repair_job::run(disk& d) const {
  for (const auto& one : ranges) {
    auto written = write_batches_again(d, *this, one);
    if (!written) return written.error();
    if (*written) return outcome{**written, false};
  }
  if (auto written = write_txn_entries_again(txn_entries); !written) return written.error();
  for (const auto& changed : directories) {
    if (auto synced = d.sync_directory(changed); !synced) return synced.error();
  }
  if (const auto mark = directory + '/' + std::string(sync_failed_name); d.exists(mark)) {
    if (auto removed = d.remove(mark); !removed) return removed.error();
  }
  return outcome{end, true};
}

}  // namespace jackdaw::log
