// File operations that a log's directory needs before its segments can be recovered. The survey plans them without
// writing, and the opening applies them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "jackdaw/log/disk.hpp"

namespace jackdaw::log {

struct file_repair {
  enum class operation : std::uint8_t { remove, rename, create_empty, sync_directory };

  operation what;
  std::string name{};
  std::string new_name{};
};

// A directory as it will be after the repairs that were planned so far. It only reads.
class planned_directory {
 public:
  planned_directory(disk& d, std::string path, std::vector<directory_entry> entries);

  const std::string& path() const noexcept { return path_; }
  const std::map<std::string, directory_entry>& entries() const noexcept { return entries_; }
  std::vector<directory_entry> list() const;
  const std::vector<file_repair>& repairs() const noexcept { return repairs_; }
  bool contains(const std::string& name) const;
  result<std::uint64_t> file_size(const std::string& name) const;
  // For reading. errc::not_found for a file that is yet to be created.
  result<std::shared_ptr<file>> open(const std::string& name) const;

  // These two do nothing if there is no such file.
  void remove(const std::string& name);
  void rename(const std::string& name, const std::string& new_name);
  // Does nothing if the file exists.
  void create_empty(const std::string& name);
  // The earlier repairs must be durable before the later ones begin.
  void sync();

 private:
  std::optional<std::string> name_on_disk(const std::string& name) const;

  disk& disk_;
  std::string path_;
  std::map<std::string, directory_entry> entries_;                   // by name
  std::map<std::string, std::optional<std::string>> names_on_disk_;  // of renamed files; empty for new files
  std::vector<file_repair> repairs_;
};

// In order, up to the first error. After an error or a crash, a new survey plans the remaining repairs.
result<void> apply_repairs(disk& d, const std::string& directory, std::span<const file_repair> repairs);

}  // namespace jackdaw::log
