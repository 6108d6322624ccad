// Gives the files that a migration creates the owner and the access restrictions of the node's metadata log.
#pragma once

#include <sys/types.h>

#include <optional>
#include <string>
#include <vector>

namespace jackdaw::disk {

// A path that makes a migration as root unsafe because root does not own it; empty if there is none.
std::string find_other_owner(const std::vector<std::string>& data_directories);

// Both classes affect the whole process while they exist, and do nothing if no data directory is formatted.

// New files are inaccessible to other users, and to the group unless it can read the metadata log.
class private_files_scope {
 public:
  explicit private_files_scope(const std::vector<std::string>& data_directories);
  ~private_files_scope();
  private_files_scope(const private_files_scope&) = delete;
  private_files_scope& operator=(const private_files_scope&) = delete;

 private:
  std::optional<mode_t> previous_mask_;
};

// In addition, root acts as the log's owner. Unlike a final chown, this also covers a command that is killed.
class owner_scope {
 public:
  explicit owner_scope(const std::vector<std::string>& data_directories);
  ~owner_scope();
  owner_scope(const owner_scope&) = delete;
  owner_scope& operator=(const owner_scope&) = delete;

  // Empty, or why root cannot act as the owner, with the fix.
  const std::string& problem() const noexcept { return problem_; }

 private:
  private_files_scope mask_;
  std::optional<gid_t> previous_group_;
  std::vector<gid_t> previous_groups_;
  std::string problem_;
};

}  // namespace jackdaw::disk
