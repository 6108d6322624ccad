#include "jackdaw/log/log_directory.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/log/text_lines.hpp"
#include "recovery.hpp"
#include "temporary_files.hpp"

namespace jackdaw::log {

namespace {

constexpr const char* meta_name = "/meta.properties";
constexpr const char* lock_name = "/.lock";
constexpr const char* marker_name = "/.kafka_cleanshutdown";
constexpr const char* log_starts_name = "/log-start-offset-checkpoint";
constexpr std::string_view deleted_suffix = "-delete";
constexpr std::string_view future_suffix = "-future";
constexpr std::size_t hex_digits = 32;
constexpr std::size_t directory_name_max = 255;

std::string encode_marker(broker_epoch epoch) {
  return "{\"version\":0,\"brokerEpoch\":" + std::to_string(epoch.value()) + '}';
}

// The marker's JSON has one number that matters; -1 if it isn't there (older markers are empty files).
broker_epoch decode_marker(std::string_view text) {
  constexpr std::string_view key = "\"brokerEpoch\":";
  const auto at = text.find(key);
  if (at == std::string_view::npos) return {};
  std::string_view rest = text.substr(at + key.size());
  while (rest.starts_with(' ')) rest.remove_prefix(1);
  const auto end = rest.find_first_of(",} ");
  return broker_epoch{parse_number(rest.substr(0, end)).value_or(-1)};
}

// A directory above the data directory may be unreadable for the broker, or on a file system that syncs no directories.
// New names in it then depend on the data directory's own sync: journals keep a new directory and its name together.
result<void> sync_ancestor(disk& d, const std::string& path) {
  auto synced = d.sync_directory(path);
  return !synced && synced.error().code == errc::unsupported ? result<void>{} : synced;
}

}  // namespace

std::string directory_name(const topic_partition& tp) { return tp.topic + '-' + std::to_string(tp.partition.value()); }

std::optional<topic_partition> parse_directory_name(std::string_view name) {
  const auto dash = name.rfind('-');
  if (dash == std::string_view::npos || dash == 0 || dash + 1 == name.size()) return std::nullopt;
  const auto number = parse_number(name.substr(dash + 1));
  if (!number || *number < 0 || *number > INT32_MAX) return std::nullopt;
  topic_partition tp{std::string(name.substr(0, dash)), partition_id{static_cast<std::int32_t>(*number)}};
  if (directory_name(tp) != name) return std::nullopt;
  return tp;
}

std::string future_directory_name(const topic_partition& tp, const uuid& unique) {
  const std::string name = directory_name(tp);
  const auto kept = std::min(name.size(), directory_name_max - hex_digits - 1 - future_suffix.size());
  auto future = fmt::format("{}.{:016x}{:016x}{}", name.substr(0, kept), unique.high, unique.low, future_suffix);
  JD_ASSERT(future.size() <= directory_name_max, future);
  return future;
}

bool is_future_directory_name(std::string_view name) { return name.ends_with(future_suffix); }

std::optional<topic_partition> parse_future_directory_name(std::string_view name) {
  const std::size_t tail = hex_digits + 1 + future_suffix.size();
  if (!is_future_directory_name(name) || name.size() <= tail || name[name.size() - tail] != '.') return std::nullopt;
  if (name.size() == directory_name_max) return std::nullopt;  // it may have been cut
  return parse_directory_name(name.substr(0, name.size() - tail));
}

result<std::unique_ptr<log_directory>> log_directory::open(disk& d, std::string path, meta_properties expected,
                                                           uuid new_directory_id) {
  if (auto made = d.create_directories(path); !made) return made.error();
  if (auto synced = sync_ancestor(d, parent_directory(path)); !synced) return synced.error();
  std::unique_ptr<log_directory> dir(new log_directory(d, std::move(path)));
  auto lock = d.lock(dir->path_ + lock_name);
  if (!lock && lock.error().code == errc::busy) {
    return fail(errc::busy, "another process is using the data directory " + dir->path_ +
                                ": stop that process, or set log.dirs to a different directory");
  }
  if (!lock) return lock.error();
  dir->lock_ = std::move(*lock);
  auto identity = d.identify(dir->path_ + lock_name);
  if (!identity) return identity.error();
  dir->lock_identity_ = *identity;
  if (auto removed = dir->remove_leftovers(); !removed) return removed.error();
  if (auto known = dir->load_meta(std::move(expected), new_directory_id); !known) return known.error();
  const bool was_clean = d.exists(dir->path_ + marker_name);
  if (auto loaded = dir->load_checkpoints(was_clean); !loaded) return loaded.error();
  if (auto loaded = dir->earlier_journal_.load(was_clean); !loaded) return loaded.error();
  if (auto taken = dir->take_marker(); !taken) return taken.error();
  return dir;
}

std::unique_ptr<log_directory> log_directory::missing(disk& d, std::string path) {
  return std::unique_ptr<log_directory>(new log_directory(d, std::move(path)));
}

result<void> log_directory::check_writes() const {
  const std::string probe = path_ + "/write-check.tmp";  // remove_leftovers() removes the file if a crash leaves it
  const auto checked = [&]() -> result<void> {
    auto f = disk_.open(probe, open_mode::truncate);
    if (!f) return f.error();
    const bytes_view parts[] = {as_bytes("1")};
    if (auto written = (*f)->write_at(parts, 0); !written) return written;
    return (*f)->sync();
  }();
  static_cast<void>(disk_.remove(probe));
  const bool is_failure = !checked && checked.error().code != errc::no_space && checked.error().code != errc::busy;
  return is_failure ? checked : result<void>{};
}

result<void> log_directory::check() const {
  const auto gone = [this](const std::string& what) {
    return fail(errc::io, "the data directory " + path_ + " was removed or replaced while in use: " + what);
  };
  const auto lock = disk_.identify(path_ + lock_name);
  if (!lock) return gone(lock.error().detail);
  if (*lock != lock_identity_) return gone(path_ + lock_name + " has been replaced since startup");
  if (const auto meta = disk_.identify(path_ + meta_name); !meta) return gone(meta.error().detail);
  return {};
}

result<void> log_directory::check_new_log(const topic_partition& tp) const {
  if (auto there = check(); !there || !may_have_starts_without_id_) return there;
  const auto on_disk = offset_checkpoint::load(disk_, path_ + log_starts_name, true);
  if (!on_disk) return on_disk.error();
  const auto could_hide_records = [](const checkpointed& e) { return e.topic.is_zero() && e.value > offset{0}; };
  if (std::ranges::none_of(on_disk->written(), could_hide_records, &offset_checkpoint::table::value_type::second))
    may_have_starts_without_id_ = false;
  if (!could_hide_records(on_disk->find(tp).value_or(checkpointed{}))) return {};
  return fail(errc::no_space, path_ + log_starts_name +
                                  " could not be written, and still has the log start offset of an earlier log with "
                                  "this name. Free disk space; the broker retries the write");
}

// Removes temporary files that a crash left while files were being replaced.
result<void> log_directory::remove_leftovers() {
  auto entries = disk_.list(path_);
  if (!entries) return entries.error();
  for (const auto& entry : *entries) {
    if (entry.is_directory || !is_own_temporary_file(entry.name)) continue;
    if (auto removed = disk_.remove(path_ + '/' + entry.name); !removed) return removed;
  }
  return {};
}

namespace {

// The name of a new directory is in its parent, whose name may be as new, and so on: unless all are synced, everything
// below may be gone after a power cut, however well it was synced itself.
result<void> sync_ancestors(disk& d, std::string path) {
  for (std::string parent = parent_directory(path); parent != path; parent = parent_directory(path)) {
    if (auto synced = sync_ancestor(d, parent); !synced) return synced;
    if (parent == "." || parent == "/") break;
    path = parent;
  }
  return {};
}

}  // namespace

result<void> log_directory::load_meta(meta_properties expected, uuid new_directory_id) {
  const std::string file = path_ + meta_name;
  auto content = read_whole(disk_, file);
  if (!content && content.error().code != errc::not_found) return content.error();
  bool is_complete = false;
  if (content) {
    auto found = meta_properties::decode(as_text(*content));
    if (!found) return fail(errc::corrupt, file + " is corrupt: " + found.error().detail);
    if (auto is_ours = found->check_owner(path_, expected.cluster_id, expected.node); !is_ours) return is_ours;
    meta_ = std::move(*found);
    const bool is_used_so =
        expected.metadata_directory.is_zero() || meta_.metadata_directory == expected.metadata_directory;
    if (!meta_.directory_id.is_zero() && is_used_so) return {};
    is_complete = !meta_.directory_id.is_zero();
    if (meta_.directory_id.is_zero()) meta_.directory_id = new_directory_id;
    if (!is_used_so) meta_.metadata_directory = expected.metadata_directory;
  } else {
    meta_ = std::move(expected);
    if (meta_.directory_id.is_zero()) meta_.directory_id = new_directory_id;
  }
  const std::string text = meta_.encode();
  if (auto written = replace_file(disk_, file, as_bytes(text), true); !written) {
    // Only Jackdaw's own line is missing then: a later start has room for it.
    return is_complete && written.error().code == errc::no_space ? result<void>{} : written;
  }
  return sync_ancestors(disk_, path_);
}

result<void> log_directory::load_checkpoints(bool was_clean) {
  auto points = offset_checkpoint::load(disk_, path_ + "/recovery-point-offset-checkpoint", was_clean);
  if (!points) return points.error();
  recovery_points_ = std::move(*points);
  auto starts = offset_checkpoint::load(disk_, path_ + log_starts_name, was_clean);
  if (!starts) return starts.error();
  log_starts_ = std::move(*starts);
  auto watermarks = offset_checkpoint::load(disk_, path_ + "/replication-offset-checkpoint", was_clean);
  if (!watermarks) return watermarks.error();
  high_watermarks_ = std::move(*watermarks);
  const std::string cleaned_path = path_ + "/cleaner-offset-checkpoint";
  auto cleaned = offset_checkpoint::load(disk_, cleaned_path, was_clean);
  // Without this checkpoint logs are compacted from their start on, which only costs time.
  if (!cleaned && cleaned.error().code == errc::corrupt && disk_.remove(cleaned_path))
    cleaned = offset_checkpoint::load(disk_, cleaned_path, was_clean);
  if (!cleaned) return cleaned.error();
  cleaned_ = std::move(*cleaned);
  return {};
}

// Takes the clean-shutdown marker away before anything is written.
result<void> log_directory::take_marker() {
  auto content = read_whole(disk_, path_ + marker_name, 4096);
  if (!content && content.error().code == errc::not_found) return {};
  if (!content) return content.error();
  was_clean_ = true;
  previous_epoch_ = decode_marker(as_text(*content));
  if (auto removed = disk_.remove(path_ + marker_name); !removed) return removed;
  return disk_.sync_directory(path_);
}

result<std::vector<found_partition>> log_directory::scan(bool with_topic_ids) const {
  auto entries = disk_.list(path_);
  if (!entries) return entries.error();
  std::vector<found_partition> found;
  for (const auto& entry : *entries) {
    if (!entry.is_directory) continue;
    auto tp = parse_directory_name(entry.name);
    if (!tp) continue;
    found_partition one{std::move(*tp), path_ + '/' + entry.name, std::nullopt};
    if (with_topic_ids) {
      auto text = read_whole(disk_, one.path + "/partition.metadata", 4096);
      if (!text && text.error().code != errc::not_found) return text.error();
      if (text) {
        if (auto id = decode_partition_metadata(as_text(*text))) one.topic_id = *id;
      }
    }
    found.push_back(std::move(one));
  }
  return found;
}

result<std::vector<log_directory::found_future>> log_directory::futures() const {
  auto entries = disk_.list(path_);
  if (!entries) return entries.error();
  std::vector<found_future> found;
  for (const auto& entry : *entries) {
    if (entry.is_directory && is_future_directory_name(entry.name))
      found.push_back({parse_future_directory_name(entry.name), path_ + '/' + entry.name});
  }
  return found;
}

result<std::vector<log_directory::found_orphan>> log_directory::orphans() const {
  auto entries = disk_.list(path_);
  if (!entries) return entries.error();
  std::vector<found_orphan> found;
  for (const auto& entry : *entries) {
    auto name = entry.is_directory ? parse_orphan_directory_name(entry.name) : std::nullopt;
    if (name) found.push_back({std::move(*name), path_ + '/' + entry.name});
  }
  return found;
}

result<std::vector<std::string>> log_directory::leftover_deletions() const {
  auto entries = disk_.list(path_);
  if (!entries) return entries.error();
  std::vector<std::string> found;
  for (const auto& entry : *entries) {
    if (entry.is_directory && entry.name.ends_with(deleted_suffix)) found.push_back(path_ + '/' + entry.name);
  }
  return found;
}

std::string log_directory::deleted_path(const topic_partition& tp, const uuid& unique) const {
  const std::string id = to_string(unique);
  std::string kept = directory_name(tp);
  // Long topic names lose their end, so that the name stays one that file systems take.
  kept.resize(std::min(kept.size(), directory_name_max - id.size() - 1 - deleted_suffix.size()));
  return path_ + '/' + kept + '.' + id + std::string(deleted_suffix);
}

result<std::string> log_directory::mark_deleted(const topic_partition& tp, uuid unique) {
  std::string target = deleted_path(tp, unique);
  if (auto renamed = disk_.rename(partition_path(tp), target); !renamed) return renamed.error();
  recovery_points_.remove(tp);
  log_starts_.remove(tp);
  high_watermarks_.remove(tp);
  cleaned_.remove(tp);
  return target;
}

result<void> log_directory::close_clean(broker_epoch epoch) {
  JD_ASSERT(lock_ != nullptr, path_);
  if (auto closed = earlier_journal_.close(); !closed) return closed;
  for (auto* checkpoint : {&log_starts_, &recovery_points_, &high_watermarks_, &cleaned_}) {
    if (auto written = checkpoint->write_now(disk_); !written) return written;
  }
  const std::string marker = encode_marker(epoch);
  if (auto written = replace_file(disk_, path_ + marker_name, as_bytes(marker), true); !written) return written;
  lock_.reset();
  return {};
}

}  // namespace jackdaw::log
