#include "jackdaw/log/recovered_journal.hpp"

#include <algorithm>
#include <set>

#include "jackdaw/base/endian.hpp"

namespace jackdaw::log {

result<void> recovered_journal::load(bool was_clean) {
  const auto listed = disk_.list(directory_);
  if (!listed) return listed.error();
  bool has_removed = false;
  for (const auto& entry : *listed) {
    const auto salt = entry.is_directory ? std::nullopt : salt_of_journal_file(entry.name);
    if (!salt) continue;
    const bool is_stale = was_clean && entry.name.ends_with(journal_file_suffix);
    has_removed = has_removed || is_stale;
    if (auto done = is_stale ? disk_.remove(directory_ + '/' + entry.name) : load_file(entry.name, *salt); !done)
      return done;
  }
  const auto entries = entries_.lock();
  for (auto& [log, locations] : *entries) std::ranges::sort(locations, {}, &location::end);
  return has_removed ? disk_.sync_directory(directory_) : result<void>{};
}

result<void> recovered_journal::load_file(const std::string& name, std::uint32_t salt) {
  const auto path = directory_ + '/' + name;
  const auto bytes = read_whole(disk_, path, 64 << 20);
  if (!bytes) {
    return fail(errc::io, "failed to read the journal file " + path + ": " + bytes.error().detail +
                              ". It may have the only copy of acknowledged records. To start without them, delete it");
  }
  const auto content = scan_journal_file(*bytes, salt);
  if (content.is_corrupt) corrupt_files_.push_back(path);
  const auto entries = entries_.lock();
  for (const auto& one : content.entries)
    (*entries)[one.log].push_back({one.end, static_cast<std::uint32_t>(files_.size()), one.position});
  files_.push_back(name);
  is_removed_.push_back(false);
  return {};
}

offset recovered_journal::end_of(journal_id log) const {
  const auto entries = entries_.lock();
  const auto found = entries->find(log);
  return found != entries->end() ? found->second.back().end : no_offset;
}

result<void> recovered_journal::for_each(journal_id log, offset after, const visitor& visit) const {
  std::vector<location> wanted;
  {
    const auto entries = entries_.lock();
    const auto found = entries->find(log);
    if (found == entries->end()) return {};
    wanted.assign(std::ranges::upper_bound(found->second, after, {}, &location::end), found->second.end());
  }
  std::shared_ptr<file> source;
  std::vector<std::byte> bytes;
  for (std::size_t i = 0; i < wanted.size(); ++i) {
    const auto path = directory_ + '/' + files_[wanted[i].file];
    if (i == 0 || wanted[i].file != wanted[i - 1].file) {
      auto opened = disk_.open(path, open_mode::read_existing);
      if (!opened) return opened.error();
      source = std::move(*opened);
    }
    // The header ends with the size of the batches.
    bytes.resize(journal_entry_header_bytes);
    auto read = source->read_at(bytes, wanted[i].position);
    const auto size = load_be<std::uint32_t>(bytes.data() + bytes.size() - sizeof(std::uint32_t));
    bytes.resize(bytes.size() + std::min<std::size_t>(size, journal_block_bytes_max));
    if (read) read = source->read_at(bytes, wanted[i].position);
    if (!read) return read.error();
    const auto entry = decode_journal_entry(bytes_view(bytes).first(*read));
    if (!entry || entry->log != log || end_of_batches(*entry) != wanted[i].end)
      return fail(errc::io, "the journal file " + path + " has changed since it was read");
    const auto continues = visit(*entry);
    if (!continues) return continues.error();
    if (!*continues) break;
  }
  return {};
}

void recovered_journal::release(journal_id log) { entries_.lock()->erase(log); }

// An error means that it is unknown, for example because a directory was renamed meanwhile.
result<void> recovered_journal::forget_missing_logs() {
  const auto listed = disk_.list(directory_);
  if (!listed) return listed.error();
  std::vector<std::string> users;
  std::set<journal_id> found;
  for (const auto& entry : *listed) {
    // The names of all directories of logs have a dash. Others, such as lost+found, may be unreadable.
    if (!entry.is_directory || !entry.name.contains('-')) continue;
    const auto files = disk_.list(directory_ + '/' + entry.name);
    if (!files) return files.error();
    for (const auto& one : *files) {
      const auto id = id_of_journal_id_file(one.name);
      if (id && end_of(*id) != no_offset && found.insert(*id).second)
        users.push_back(directory_ + '/' + entry.name + '/' + one.name);
    }
  }
  std::erase_if(*entries_.lock(), [&found](const auto& log) { return !found.contains(log.first); });
  users_ = std::move(users);
  return {};
}

void recovered_journal::remove_if_unused() {
  if (std::ranges::count(is_removed_, false) == 0) return;
  const auto logs = entries_.lock()->size();
  const auto exists = [this](const std::string& path) { return disk_.exists(path); };
  if (users_ && logs != 0 && users_->size() == logs && std::ranges::all_of(*users_, exists)) return;
  if (logs != 0 && !forget_missing_logs()) return;
  std::vector<bool> is_needed(files_.size());
  for (const auto entries = entries_.lock(); const auto& [log, locations] : *entries) {
    for (const auto& one : locations) is_needed[one.file] = true;
  }
  for (std::size_t i = 0; i < files_.size(); ++i) {
    if (is_needed[i] || is_removed_[i]) continue;
    static_cast<void>(disk_.remove(directory_ + '/' + files_[i]));
    is_removed_[i] = true;
  }
}

result<void> recovered_journal::close() {
  remove_if_unused();
  const auto listed = disk_.list(directory_);
  if (!listed) return listed.error();
  bool has_renamed = false;
  for (const auto& entry : *listed) {
    if (!salt_of_journal_file(entry.name) || !entry.name.ends_with(journal_file_suffix)) continue;
    const auto path = directory_ + '/' + entry.name;
    const auto earlier = std::ranges::find(files_, entry.name);
    const bool is_kept = earlier != files_.end() && !is_removed_[static_cast<std::size_t>(earlier - files_.begin())];
    has_renamed = has_renamed || is_kept;
    if (auto done = is_kept ? disk_.rename(path, path + std::string(kept_journal_file_suffix)) : disk_.remove(path);
        !done)
      return done;
  }
  return has_renamed ? disk_.sync_directory(directory_) : result<void>{};
}

}  // namespace jackdaw::log
