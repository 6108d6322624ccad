#include "jackdaw/disk/owner_scope.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include "jackdaw/base/assert.hpp"

namespace jackdaw::disk {
namespace {

// The first of `names` that exists in any of the directories.
std::optional<struct stat> stat_first(const std::vector<std::string>& directories,
                                      std::initializer_list<const char*> names) {
  for (const char* name : names) {
    for (const auto& directory : directories) {
      struct stat found {};
      if (::stat((directory + name).c_str(), &found) == 0) return found;
    }
  }
  return std::nullopt;
}

// The server wrote quorum-state, whereas another user may have formatted the directory. A switch moves the log.
std::optional<struct stat> stat_server_file(const std::vector<std::string>& directories) {
  return stat_first(directories, {"/__cluster_metadata-0/quorum-state", "/meta.properties"});
}

}  // namespace

private_files_scope::private_files_scope(const std::vector<std::string>& data_directories) {
  const auto file = stat_server_file(data_directories);
  if (!file) return;
  const auto parent = stat_first(data_directories, {"/__cluster_metadata-0"});
  const bool group_reads = (file->st_mode & S_IRGRP) != 0 && (!parent || (parent->st_mode & S_IXGRP) != 0);
  previous_mask_ = ::umask(S_IRWXG | S_IRWXO);
  if (group_reads) ::umask(*previous_mask_ | S_IRWXO);
}

private_files_scope::~private_files_scope() {
  if (previous_mask_) ::umask(*previous_mask_);
}

owner_scope::owner_scope(const std::vector<std::string>& data_directories) : mask_(data_directories) {
  const auto file = stat_server_file(data_directories);
  if (!file || ::geteuid() != 0 || file->st_uid == 0) return;
  previous_group_ = ::getegid();
  if (::setegid(file->st_gid) == 0 && ::seteuid(file->st_uid) == 0) return;
  problem_ = "Cannot switch to the owner of the data directories. Run the command as the user with ID " +
             std::to_string(file->st_uid);
}

owner_scope::~owner_scope() {
  if (!previous_group_) return;
  const bool is_restored = ::seteuid(0) == 0 && ::setegid(*previous_group_) == 0;
  JD_ASSERT(is_restored, *previous_group_);
}

}  // namespace jackdaw::disk
