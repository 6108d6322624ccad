#include "log_end_offsets.hpp"

#include <algorithm>
#include <cstring>
#include <mutex>
#include <string>
#include <unordered_map>
#include <utility>

#include "directory_note.hpp"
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

// One directory's file. An entry is written before it is stored to, which allocates its disk space.
class log_end_offsets::table {
 public:
  table(log::disk& d, const std::string& directory) : disk_(d), path_(directory + "/log-end-offsets") {
    const auto note = read_note(d, directory);
    if (note.has_end_offsets && !note.mount.empty() && note.mount == d.mount_id(directory)) load();
    static_cast<void>(open());
  }

  offset found(const partition_key& key) const {
    const std::lock_guard lock(mutex_);
    const auto known = entries_.find(key);
    return known != entries_.end() ? known->second.found : offset{0};
  }

  bool store(entry at, offset end) { return file_->store(end.value(), position_of(at)); }

  result<entry> write(const partition_key& key, offset end) {
    const std::lock_guard lock(mutex_);
    if (auto opened = open(); !opened) return opened.error();
    const auto [known, is_new] = entries_.try_emplace(key);
    if (is_new) known->second.at = allocate();
    known->second.found = offset{0};
    const auto written = write_entry(*file_, known->second.at, key, end);
    return written ? result<entry>(known->second.at) : written.error();
  }

  void erase(const partition_key& key) {
    const std::lock_guard lock(mutex_);
    if (const auto erased = entries_.extract(key)) release(erased.mapped().at);
  }

  void erase_if(const std::function<bool(const partition_key&)>& is_removed) {
    const std::lock_guard lock(mutex_);
    std::erase_if(entries_, [&](const auto& known) {
      if (!is_removed(known.first)) return false;
      release(known.second.at);
      return true;
    });
  }

 private:
  struct known_entry {
    entry at = entry::none;
    offset found{0};
  };

  void load() {
    const auto content = log::read_whole(disk_, path_);
    for (; content && (size_ + 1) * sizeof(stored_end) <= content->size(); ++size_) {
      stored_end stored;
      std::memcpy(&stored, content->data() + position_of(entry{size_}), sizeof stored);
      const partition_key key{stored.topic_id, partition_id{static_cast<std::int32_t>(stored.partition)}};
      if (stored.end == 0 || !entries_.try_emplace(key, known_entry{entry{size_}, offset{stored.end}}).second)
        free_.push_back(entry{size_});
    }
  }

  // Replaces a file that is invalid, or that this process cannot write, such as one that root created.
  result<void> open() {
    if (file_ != nullptr) return {};
    auto opened = size_ != 0 ? disk_.open_mapped(path_, mapped_end_bytes) : fail(errc::not_found, path_);
    if (!opened) {
      if (auto removed = disk_.remove(path_); !removed && removed.error().code != errc::not_found) return removed;
      opened = disk_.open_mapped(path_, mapped_end_bytes);
      if (!opened) return opened.error();
    }
    if (const auto size = (*opened)->size(); !size || *size < position_of(entry{size_})) {
      for (const auto& [key, known] : entries_) {
        if (auto written = write_entry(**opened, known.at, key, known.found); !written) return written;
      }
    }
    file_ = std::move(*opened);
    return {};
  }

  entry allocate() {
    if (free_.empty()) return entry{size_++};
    const entry at = free_.back();
    free_.pop_back();
    return at;
  }

  // If the offset stays, it can only cause a false report of a loss.
  void release(entry at) {
    if (file_ != nullptr) store(at, offset{0});
    free_.push_back(at);
  }

  log::disk& disk_;
  const std::string path_;
  mutable std::mutex mutex_;
  std::shared_ptr<log::file> file_;  // constant once an entry is in use, so store() needs no lock
  std::unordered_map<partition_key, known_entry, partition_key_hash> entries_;
  std::vector<entry> free_;
  std::uint32_t size_ = 0;  // in entries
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
offset log_end_offsets::found(const partition_key& key) const {
  offset end{0};
  for_each_table([&](const table& t) { end = std::max(end, t.found(key)); });
  return end;
}

result<void> log_end_offsets::set(entry& at, std::size_t directory, const partition_key& key, offset end) {
  auto& own = *tables_[directory];
  if (at != entry::none && own.store(at, end)) return {};
  const auto written = own.write(key, end);
  at = written ? *written : entry::none;
  if (!written) return written.error();
  for_each_table([&](table& t) {
    if (&t != &own) t.erase(key);
  });
  return {};
}

void log_end_offsets::erase(const partition_key& key) {
  for_each_table([&](table& t) { t.erase(key); });
}

void log_end_offsets::erase_if(const std::function<bool(const partition_key&)>& is_removed) {
  for_each_table([&](table& t) { t.erase_if(is_removed); });
}

}  // namespace jackdaw::broker
