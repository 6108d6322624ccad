#include "jackdaw/disk/owner_scope.hpp"

#include <grp.h>
#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>

#include "jackdaw/base/assert.hpp"

namespace jackdaw::disk {
namespace {

// The first of `names` that exists in any of the directories. A link counts as its creator's.
std::optional<struct stat> stat_first(const std::vector<std::string>& directories,
                                      std::initializer_list<const char*> names) {
  for (const char* name : names) {
    for (const auto& directory : directories) {
      struct stat found {};
      if (::lstat((directory + name).c_str(), &found) == 0) return found;
    }
  }
  return std::nullopt;
}

// The server wrote quorum-state, whereas another user may have formatted the directory. A switch moves the log.
std::optional<struct stat> stat_server_file(const std::vector<std::string>& directories) {
  return stat_first(directories, {"/__cluster_metadata-0/quorum-state", "/meta.properties"});
}

std::optional<struct stat> stat_owner(const std::vector<std::string>& directories) {
  const auto log = stat_first(directories, {"/__cluster_metadata-0"});
  return log && log->st_uid != 0 ? log : stat_server_file(directories);
}

// Users in containers often have no account.
bool set_groups_of(uid_t user, gid_t group) {
  passwd account{};
  passwd* found = nullptr;
  std::vector<char> buffer(16384);
  const bool has_account = ::getpwuid_r(user, &account, buffer.data(), buffer.size(), &found) == 0 && found != nullptr;
  return (has_account ? ::initgroups(account.pw_name, account.pw_gid) : ::setgroups(1, &group)) == 0 &&
         ::setegid(group) == 0;
}

}  // namespace

// The owner of one of these paths could redirect root's writes and deletions with a link.
std::string find_other_owner(const std::vector<std::string>& data_directories) {
  for (const auto& directory : data_directories) {
    for (const char* name :
         {"", "/", "/__cluster_metadata-0", "/__cluster_metadata-099", "/meta.properties", "/.lock"}) {
      if (const auto found = stat_first({directory}, {name}); found && found->st_uid != 0) return directory + name;
    }
  }
  return {};
}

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
  const auto file = stat_owner(data_directories);
  if (!file || ::geteuid() != 0) return;
  if (file->st_uid == 0) {
    if (const auto path = find_other_owner(data_directories); !path.empty()) {
      problem_ = "Data directories have mixed owners: the metadata log belongs to root, but " + path +
                 " does not. Use chown -R to give the directories to the user that runs the server";
    }
    return;
  }
  previous_groups_.resize(static_cast<std::size_t>(std::max(::getgroups(0, nullptr), 0)));
  if (::getgroups(static_cast<int>(previous_groups_.size()), previous_groups_.data()) < 0) previous_groups_.clear();
  previous_group_ = ::getegid();
  if (set_groups_of(file->st_uid, file->st_gid) && ::seteuid(file->st_uid) == 0) return;
  problem_ = "Cannot switch to the owner of the data directories. Run the command as the user with ID " +
             std::to_string(file->st_uid);
}

owner_scope::~owner_scope() {
  if (!previous_group_) return;
  const bool is_restored = ::seteuid(0) == 0 && ::setegid(*previous_group_) == 0;
  JD_ASSERT(is_restored, *previous_group_);
  ::setgroups(previous_groups_.size(), previous_groups_.data());  // fails only if they could not be changed
}

}  // namespace jackdaw::disk
