#include "file_repairs.hpp"

#include <utility>

namespace jackdaw::log {
namespace {

result<void> apply_file_repair(disk& d, const std::string& directory, const file_repair& repair) {
  const std::string path = directory + '/' + repair.name;
  switch (repair.what) {
    case file_repair::operation::remove: {
      auto removed = d.remove(path);
      return !removed && removed.error().code == errc::not_found ? result<void>() : removed;
    }
    case file_repair::operation::rename: return d.rename(path, directory + '/' + repair.new_name);
    case file_repair::operation::create_empty: {
      // Does not truncate, because an operator may have restored the file since the survey.
      const auto created = d.open(path, open_mode::create);
      return created ? result<void>() : created.error();
    }
    case file_repair::operation::sync_directory: return d.sync_directory(directory);
  }
  std::unreachable();
}

}  // namespace

planned_directory::planned_directory(disk& d, std::string path, std::vector<directory_entry> entries)
    : disk_(d), path_(std::move(path)) {
  for (auto& entry : entries) {
    auto name = entry.name;
    entries_.emplace(std::move(name), std::move(entry));
  }
}

std::vector<directory_entry> planned_directory::list() const {
  std::vector<directory_entry> all;
  all.reserve(entries_.size());
  for (const auto& [name, entry] : entries_) all.push_back(entry);
  return all;
}

bool planned_directory::contains(const std::string& name) const { return entries_.contains(name); }

std::optional<std::string> planned_directory::name_on_disk(const std::string& name) const {
  const auto changed = names_on_disk_.find(name);
  return changed == names_on_disk_.end() ? std::optional(name) : changed->second;
}

result<std::uint64_t> planned_directory::file_size(const std::string& name) const {
  const auto source = name_on_disk(name);
  if (!source) return std::uint64_t{0};
  return disk_.file_size(path_ + '/' + *source);
}

result<std::shared_ptr<file>> planned_directory::open(const std::string& name) const {
  const auto source = name_on_disk(name);
  if (!source) return fail(errc::not_found, path_ + '/' + name + " does not exist yet");
  return disk_.open(path_ + '/' + *source, open_mode::read_existing);
}

void planned_directory::remove(const std::string& name) {
  if (entries_.erase(name) != 0) repairs_.push_back({file_repair::operation::remove, name});
}

void planned_directory::rename(const std::string& name, const std::string& new_name) {
  if (entries_.erase(name) == 0) return;
  entries_.emplace(new_name, directory_entry{new_name});
  names_on_disk_.insert_or_assign(new_name, name_on_disk(name));
  repairs_.push_back({file_repair::operation::rename, name, new_name});
}

void planned_directory::create_empty(const std::string& name) {
  if (contains(name)) return;
  entries_.emplace(name, directory_entry{name});
  names_on_disk_.insert_or_assign(name, std::nullopt);
  repairs_.push_back({file_repair::operation::create_empty, name});
}

void planned_directory::sync() { repairs_.push_back({file_repair::operation::sync_directory}); }

result<void> apply_repairs(disk& d, const std::string& directory, std::span<const file_repair> repairs) {
  for (const auto& repair : repairs) {
    if (auto applied = apply_file_repair(d, directory, repair); !applied) return applied;
  }
  return {};
}

}  // namespace jackdaw::log
