// Records that are cut although they may be right: a copy stays beside the log, for people.
#include <algorithm>
#include <functional>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/log/partition_log.hpp"
#include "log_state.hpp"
#include "segment.hpp"

namespace jackdaw::log {
namespace {

constexpr const char* cut_suffix = ".cut";
constexpr std::uint64_t cut_bytes_max = 16 << 20;
constexpr std::size_t cut_files_max = 4;
constexpr std::uint32_t copied_at_once = 1 << 20;

result<void> copy_slice(const read_slice& from, file& to, std::uint64_t position) {
  std::vector<std::byte> bytes(from.size_bytes);
  auto got = from.file->read_at(bytes, from.position);
  if (!got) return got.error();
  if (*got != bytes.size()) return fail(errc::corrupt, "unexpected end of segment");
  const bytes_view parts[] = {bytes};
  return to.write_at(parts, position);
}

// Returns the offset behind the last record that was copied.
result<offset> copy_batches(partition_log& log, offset from, file& to, std::uint64_t bytes_max) {
  std::uint64_t copied = 0;
  while (from < log.log_end_offset() && copied < bytes_max) {
    const auto room = static_cast<std::uint32_t>(std::min<std::uint64_t>(copied_at_once, bytes_max - copied));
    auto found = log.read(from, room, log.log_end_offset(), copied == 0);
    if (!found) return found.error();
    auto slice = found->cold ? found->cold->run() : result<read_slice>(std::move(found->slice));
    if (!slice) return slice.error();
    if (slice->empty()) break;
    if (auto done = copy_slice(*slice, to, copied); !done) return done.error();
    copied += slice->size_bytes;
    from = slice->end;
  }
  return from;
}

result<void> copy_to_segments(disk& d, partition_log& log, offset from, const std::string& directory) {
  constexpr std::uint64_t segment_bytes = 1 << 30;
  while (from < log.log_end_offset()) {
    auto target = d.open(segment_path(directory, from, ".log"), open_mode::truncate);
    if (!target) return target.error();
    const auto end = copy_batches(log, from, **target, segment_bytes);
    if (!end) return end.error();
    if (auto synced = (*target)->sync(); !synced) return synced;
    if (*end == from) break;  // compaction has removed the rest
    from = *end;
  }
  return {};
}

// Makes room for one more.
result<void> drop_old_cuts(disk& d, const std::string& directory) {
  auto listed = d.list(directory);
  if (!listed) return listed.error();
  std::vector<std::string> names;
  for (auto& entry : *listed) {
    if (entry.name.ends_with(cut_suffix)) names.push_back(std::move(entry.name));
  }
  std::sort(names.begin(), names.end(), std::greater<>());
  for (std::size_t i = cut_files_max - 1; i < names.size(); ++i) {
    if (auto removed = d.remove(directory + '/' + names[i]); !removed) return removed;
  }
  return {};
}

}  // namespace

result<std::string> truncation_job::keep_what_is_cut() {
  JD_ASSERT(log_ != nullptr, to_.value());
  const auto& directory = log_->directory_;
  disk& d = log_->disk_;
  const offset from = std::max(to_, log_->local_log_start_offset());
  const auto unfinished = segment_path(directory, from, ".cut.tmp");
  auto target = d.open(unfinished, open_mode::truncate);
  if (!target) return target.error();
  const auto end = copy_batches(*log_, from, **target, cut_bytes_max);
  auto done = end ? (*target)->sync() : result<void>(end.error());
  if (!done) {
    static_cast<void>(d.remove(unfinished));
    return done.error();
  }
  const auto path = segment_path(directory, from, "-") + std::to_string(end->value() - 1) + cut_suffix;
  done = drop_old_cuts(d, directory);
  if (done) done = d.rename(unfinished, path);
  if (done) done = d.sync_directory(directory);
  return done ? result<std::string>(path) : done.error();
}

result<std::string> truncation_job::quarantine(const std::string& directory) {
  JD_ASSERT(log_ != nullptr, to_.value());
  disk& d = log_->disk_;
  if (d.exists(directory)) return fail(errc::io, directory + " already exists");
  auto done = d.create_directory(directory);
  const offset from = restarts_ ? log_->local_log_start_offset() : std::max(to_, log_->local_log_start_offset());
  if (done) done = copy_to_segments(d, *log_, from, directory);
  if (done) done = d.sync_directory(directory);
  if (done) done = d.sync_directory(parent_directory(directory));
  if (done) return directory;
  static_cast<void>(d.remove_all(directory));
  return done.error();
}

}  // namespace jackdaw::log
