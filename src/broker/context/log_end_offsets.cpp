#include "log_end_offsets.hpp"

#include <algorithm>
#include <cstring>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>

#include "directory_note.hpp"
#include "jackdaw/base/guarded.hpp"
#include "jackdaw/broker/storage.hpp"

namespace jackdaw::broker {
namespace {

// In native byte order, because the file is valid on one machine only.
struct stored_end {
  std::int64_t end = 0;  // 0: the entry is free
  uuid topic_id;
  std::int64_t partition = 0;
};
static_assert(sizeof(stored_end) == 32);

constexpr std::uint64_t mapped_end_bytes = 64 << 20;  // two million logs; further ones need a system call per append

std::uint64_t position_of(log_end_offsets::entry at) { return static_cast<std::uint64_t>(at) * sizeof(stored_end); }

result<void> write_entry(log::file& f, log_end_offsets::entry at, const partition_key& key, offset end) {
  const stored_end stored{end.value(), key.topic_id, key.partition.value()};
  const bytes_view parts[] = {std::as_bytes(std::span(&stored, 1))};
  return f.write_at(parts, position_of(at));
}

}  // namespace

// One directory's file. An entry is written before it is stored to, which allocates its disk space. Each entry is free,
// in the index, or held by an open log.
class log_end_offsets::table {
 public:
  table(log::disk& d, const std::string& directory) : disk_(d), path_(directory + "/log-end-offsets") {
    const auto note = read_note(d, directory);
    if (note.has_end_offsets && !note.mount.empty() && note.mount == d.mount_id(directory) && load() && open()) return;
    // The file is invalid, or this process cannot write it, such as one that root created.
    static_cast<void>(d.remove(path_));
    if (!open()) return;
    for (const auto& [key, known] : copy_entries()) static_cast<void>(write_entry(*file_, known.at, key, known.found));
  }

  std::optional<offset> found(const partition_key& key) const {
    const auto index = index_.lock();
    const auto known = index->entries.find(key);
    return known != index->entries.end() ? std::optional(known->second.found) : std::nullopt;
  }

  bool store(entry at, offset end) { return file_->store(end.value(), position_of(at)); }

  result<entry> write(const partition_key& key, offset end) {
    if (auto opened = open(); !opened) return opened.error();
    const entry at = take(key);
    const auto written = write_entry(*file_, at, key, end);
    if (!written) release(at, key);
    return written ? result<entry>(at) : written.error();
  }

  void release(entry at, const partition_key& key) { index_.lock()->entries.try_emplace(key, known_entry{at}); }

  // If the offset stays in the file, it can only cause a false report of a loss.
  void erase(const partition_key& key) {
    const auto erased = index_.lock()->entries.extract(key);
    if (!erased) return;
    if (open()) store(erased.mapped().at, offset{0});
    index_.lock()->free.push_back(erased.mapped().at);
  }

  void erase_if(const std::function<bool(const partition_key&)>& is_removed) {
    for (const auto& known : copy_entries()) {
      if (is_removed(known.first)) erase(known.first);
    }
  }

 private:
  struct known_entry {
    entry at = entry::none;
    offset found{0};
  };
  struct entry_index {
    std::unordered_map<partition_key, known_entry, partition_key_hash> entries;
    std::vector<entry> free;
    std::uint32_t size = 0;  // in entries
    bool is_open = false;
  };

  bool load() {
    const auto content = log::read_whole(disk_, path_);
    if (!content) return false;
    const auto index = index_.lock();
    for (; (index->size + 1) * sizeof(stored_end) <= content->size(); ++index->size) {
      const entry at{index->size};
      stored_end stored;
      std::memcpy(&stored, content->data() + position_of(at), sizeof stored);
      const partition_key key{stored.topic_id, partition_id{static_cast<std::int32_t>(stored.partition)}};
      if (stored.end == 0 || !index->entries.try_emplace(key, known_entry{at, offset{stored.end}}).second)
        index->free.push_back(at);
    }
    return true;
  }

  result<void> open() {
    if (index_.lock()->is_open) return {};
    auto opened = disk_.open_mapped(path_, mapped_end_bytes);
    if (!opened) return fail(opened.error().code, opened.error().detail + "; if this file exists, delete it");
    if (const auto index = index_.lock(); !std::exchange(index->is_open, true)) file_ = std::move(*opened);
    return {};
  }

  std::vector<std::pair<partition_key, known_entry>> copy_entries() const {
    const auto index = index_.lock();
    return {index->entries.begin(), index->entries.end()};
  }

  entry take(const partition_key& key) {
    const auto index = index_.lock();
    if (const auto known = index->entries.extract(key)) return known.mapped().at;
    if (index->free.empty()) return entry{index->size++};
    const entry at = index->free.back();
    index->free.pop_back();
    return at;
  }

  log::disk& disk_;
  const std::string path_;
  std::shared_ptr<log::file> file_;  // constant once open() has succeeded, so store() needs no lock
  guarded<entry_index> index_;
};

log_end_offsets::log_end_offsets(const storage& of) : storage_(of), tables_(of.directory_count()) {
  for (std::size_t i = 0; i < tables_.size(); ++i) {
    if (!of.is_failed(i)) tables_[i] = std::make_unique<table>(of.disk(), of.directory_path(i));
  }
}

log_end_offsets::~log_end_offsets() = default;

template <class F>
void log_end_offsets::for_each_table(F&& visit) const {
  for (std::size_t i = 0; i < tables_.size(); ++i) {
    if (!storage_.is_failed(i)) visit(*tables_[i]);
  }
}

// A log that has vanished, or whose move a crash has interrupted, can have its entry in any directory.
offset log_end_offsets::found(std::size_t directory, const partition_key& key) const {
  if (const auto own = storage_.is_failed(directory) ? std::nullopt : tables_[directory]->found(key)) return *own;
  offset end{0};
  for_each_table([&](const table& t) { end = std::max(end, t.found(key).value_or(end)); });
  return end;
}

result<void> log_end_offsets::set(entry& at, std::size_t directory, const partition_key& key, offset end) {
  auto& own = *tables_[directory];
  if (at != entry::none && own.store(at, end)) return {};
  release(at, directory, key);
  const auto written = own.write(key, end);
  if (!written) return written.error();
  at = *written;
  for_each_table([&](table& t) {
    if (&t != &own) t.erase(key);
  });
  return {};
}

void log_end_offsets::release(entry& at, std::size_t directory, const partition_key& key) {
  if (at != entry::none) tables_[directory]->release(std::exchange(at, entry::none), key);
}

void log_end_offsets::erase(const partition_key& key) {
  for_each_table([&](table& t) { t.erase(key); });
}

void log_end_offsets::erase_if(const std::function<bool(const partition_key&)>& is_removed) {
  for_each_table([&](table& t) { t.erase_if(is_removed); });
}

}  // namespace jackdaw::broker
