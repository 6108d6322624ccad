#include "jackdaw/disk/secret_files.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>

#include "errors.hpp"
#include "jackdaw/log/disk.hpp"

namespace jackdaw::disk {
namespace {

bool is_secret_name(std::string_view name) noexcept {
  return name.starts_with("__cluster_metadata-") || name == "initial-users" || name == "initial-users.tmp" ||
         name == "bootstrap.checkpoint";
}

// TOPIC-PARTITION, also with a suffix such as that of a deleted, future or quarantined log.
bool is_partition_name(std::string_view name) noexcept {
  return std::ranges::adjacent_find(name, [](char a, char b) { return a == '-' && b >= '0' && b <= '9'; }) !=
         name.end();
}

// Follows a symbolic link.
result<void> remove_access_of_others(const std::string& path) {
  struct stat found {};
  if (::stat(path.c_str(), &found) != 0 || (found.st_mode & S_IRWXO) == 0) return {};
  if (::chmod(path.c_str(), found.st_mode & 07770U) != 0) return system_error(errno, "change the mode of", path);
  return {};
}

// The directory's mode already protects these files. Their own modes matter once they are copied, so errors are
// ignored.
void restrict_directory_contents(const std::filesystem::path& directory) {
  std::error_code code;
  for (std::filesystem::recursive_directory_iterator it(directory, code), end; !code && it != end; it.increment(code)) {
    std::error_code ignored;
    if (!it->is_symlink(ignored)) static_cast<void>(remove_access_of_others(it->path().string()));
  }
}

}  // namespace

bool holds_secrets(std::string_view path) noexcept {
  for (auto slash = path.find('/'); slash != std::string_view::npos; slash = path.find('/')) {
    if (path.starts_with("__cluster_metadata-")) return true;
    path.remove_prefix(slash + 1);
  }
  return is_secret_name(path);
}

// The data directory itself keeps its mode: it is often a mount point that belongs to root, or is shared.
result<void> restrict_data_directory(const std::string& data_directory) {
  result<void> outcome;
  std::error_code code;  // startup reports a data directory that cannot be read
  for (std::filesystem::directory_iterator it(data_directory, code), end; !code && it != end; it.increment(code)) {
    const std::string name = it->path().filename();
    std::error_code ignored;
    if (!is_secret_name(name) && !(is_partition_name(name) && it->is_directory(ignored))) continue;
    if (auto changed = remove_access_of_others(it->path().string()); !changed && outcome) outcome = std::move(changed);
    if (is_secret_name(name)) restrict_directory_contents(it->path());
  }
  return outcome;
}

result<void> give_to_directory_owner(const std::string& path) {
  struct stat parent {};
  if (::geteuid() != 0 || ::stat(log::parent_directory(path).c_str(), &parent) != 0 || parent.st_uid == 0) return {};
  const int descriptor = ::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
  if (descriptor < 0) return system_error(errno, "open", path);
  // The directory's owner could have replaced the file with a hard link to another file of root.
  struct stat file {};
  const bool is_own = ::fstat(descriptor, &file) == 0 && file.st_nlink == 1;
  const int code = !is_own ? EPERM : ::fchown(descriptor, parent.st_uid, parent.st_gid) == 0 ? 0 : errno;
  ::close(descriptor);
  if (code != 0) return system_error(code, "change the owner of", path);
  return {};
}

}  // namespace jackdaw::disk
