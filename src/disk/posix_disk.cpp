#include "jackdaw/disk/posix_disk.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>
#include <fstream>

#include <cerrno>
#include <cstdio>
#include <filesystem>

#include "errors.hpp"
#include "file_systems.hpp"
#include "jackdaw/disk/secret_files.hpp"
#include "jackdaw/disk/whole_file.hpp"
#include "mount_id.hpp"
#include "posix_file.hpp"
#include "scan_file.hpp"
#include "together.hpp"

namespace jackdaw::disk {

namespace {

class posix_lock final : public log::file_lock {
 public:
  explicit posix_lock(int descriptor) noexcept : descriptor_(descriptor) {}
  ~posix_lock() override { ::close(descriptor_); }
  posix_lock(const posix_lock&) = delete;
  posix_lock& operator=(const posix_lock&) = delete;

 private:
  const int descriptor_;
};

int flags_of(log::open_mode mode) noexcept {
  switch (mode) {
    case log::open_mode::read_existing: return O_RDONLY;
    case log::open_mode::write_existing: return O_RDWR;
    case log::open_mode::create: return O_RDWR | O_CREAT;
    case log::open_mode::truncate: return O_RDWR | O_CREAT | O_TRUNC;
  }
  return O_RDONLY;
}

// The server must be able to read the meta.properties that another user has formatted.
constexpr mode_t file_mode = 0644;
constexpr mode_t secret_file_mode = 0640;
constexpr mode_t directory_mode = 0750;
// Syncs that wait together share a commit of the file system's journal and a flush of the device.
constexpr std::size_t waits_at_a_time = 16;

}  // namespace

result<std::shared_ptr<log::file>> posix_disk::open(const std::string& path, log::open_mode mode) {
  const int descriptor =
      ::open(path.c_str(), flags_of(mode) | O_CLOEXEC, holds_secrets(path) ? secret_file_mode : file_mode);
  if (descriptor < 0) return system_error(errno, "open", path);
  // Only segments grow large while they stay open.
  if (mode == log::open_mode::truncate && path.ends_with(".log")) limit_preallocation(descriptor);
  return std::shared_ptr<log::file>(std::make_shared<posix_file>(descriptor, path));
}

result<std::shared_ptr<log::file>> posix_disk::open_for_scan(const std::string& path, log::scan_source source) {
  return open_scan_file(path, source);
}

// The mode keeps other users out, as that of a partition directory does.
result<std::shared_ptr<log::file>> posix_disk::open_direct(const std::string& path) {
  const int descriptor = ::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, secret_file_mode);
  if (descriptor < 0) return system_error(errno, "open", path);
  static_cast<void>(::fcntl(descriptor, F_SETFL, O_DIRECT));  // without it, writes only cost more CPU
  return std::shared_ptr<log::file>(std::make_shared<posix_file>(descriptor, path));
}

result<std::shared_ptr<log::file>> posix_disk::create_unnamed(const std::string& directory) {
  int descriptor = ::open(directory.c_str(), O_TMPFILE | O_RDWR | O_CLOEXEC, S_IRUSR | S_IWUSR);
  if (descriptor < 0 && (errno == EOPNOTSUPP || errno == EISDIR)) {
    // Some file systems lack O_TMPFILE. There, a crash between these two calls leaves an empty file.
    std::string path = directory + "/.unnamed-XXXXXX";
    descriptor = ::mkostemp(path.data(), O_CLOEXEC);
    if (descriptor >= 0) ::unlink(path.c_str());
  }
  if (descriptor < 0) return system_error(errno, "create a file in", directory);
  return std::shared_ptr<log::file>(std::make_shared<posix_file>(descriptor, directory));
}

result<std::vector<log::directory_entry>> posix_disk::list(const std::string& directory) {
  DIR* const stream = ::opendir(directory.c_str());
  if (stream == nullptr) return system_error(errno, "list", directory);
  std::vector<log::directory_entry> entries;
  errno = 0;
  while (const dirent* const found = ::readdir(stream)) {
    std::string name = found->d_name;
    if (name == "." || name == "..") continue;
    const bool unknown = found->d_type == DT_UNKNOWN || found->d_type == DT_LNK;
    const bool is_dir = unknown ? is_directory(directory + '/' + name) : found->d_type == DT_DIR;
    entries.push_back({std::move(name), is_dir});
    errno = 0;
  }
  const int code = errno;
  ::closedir(stream);
  if (code != 0) return system_error(code, "list", directory);
  return entries;
}

result<void> posix_disk::create_directory(const std::string& path) {
  if (::mkdir(path.c_str(), directory_mode) == 0 || errno == EEXIST) return {};
  return system_error(errno, "create directory", path);
}

result<void> posix_disk::create_directories(const std::string& path) {
  auto made = create_directory(path);
  if (made || made.error().code != errc::not_found) return made;
  const auto parent = log::parent_directory(path);
  if (holds_secrets(parent)) {
    made = create_directories(parent);
    return made ? create_directory(path) : made;
  }
  // The parents keep the usual mode, because the operator may give only `path` to the server's user.
  std::error_code code;
  std::filesystem::create_directories(parent, code);
  if (code) return system_error(code.value(), "create directory", path);
  return create_directory(path);
}

result<void> posix_disk::remove_all(const std::string& path) {
  std::error_code code;
  std::filesystem::remove_all(path, code);
  if (code) return system_error(code.value(), "remove", path);
  return {};
}

result<void> posix_disk::rename(const std::string& from, const std::string& to) {
  if (::rename(from.c_str(), to.c_str()) != 0) return system_error(errno, "rename", from);
  return {};
}

result<void> posix_disk::remove(const std::string& path) {
  if (::unlink(path.c_str()) != 0) return system_error(errno, "remove", path);
  return {};
}

namespace {

// Nobody may read the directory, or its file system syncs none: the disk didn't fail.
error refusal_or_failure(int code, const char* what, const std::string& path) {
  auto why = system_error(code, what, path);
  if (code == EACCES || code == EINVAL || code == EBADF || code == ENOSYS || code == EOPNOTSUPP)
    why.code = errc::unsupported;
  return why;
}

}  // namespace

result<void> posix_disk::sync_directory(const std::string& path) {
  const int descriptor = ::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (descriptor < 0) return refusal_or_failure(errno, "open", path);
  const int code = ::fsync(descriptor) == 0 ? 0 : errno;
  ::close(descriptor);
  return code == 0 ? result<void>{} : refusal_or_failure(code, "sync", path);
}

std::string posix_disk::mount_id(const std::string& path) {
  std::ifstream file("/proc/sys/kernel/random/boot_id");
  std::string boot;
  std::getline(file, boot);
  const auto mount = jackdaw::disk::mount_id(path);
  return boot.empty() || mount.empty() ? std::string() : boot + ' ' + mount;
}

std::string posix_disk::birth_id(const std::string& path) {
  constexpr unsigned wanted = STATX_INO | STATX_BTIME;
  struct statx found;
  if (::statx(AT_FDCWD, path.c_str(), 0, wanted, &found) != 0) return {};
  if ((found.stx_mask & wanted) != wanted || found.stx_btime.tv_sec == 0) return {};
  return std::to_string(found.stx_ino) + ' ' + std::to_string(found.stx_btime.tv_sec) + ' ' +
         std::to_string(found.stx_btime.tv_nsec);
}

void posix_disk::do_together(std::size_t count, const std::function<void(std::size_t)>& step) {
  together(waits_at_a_time, count, step);
}

result<std::uint64_t> posix_disk::file_size(const std::string& path) {
  struct stat found;
  if (::stat(path.c_str(), &found) != 0) return system_error(errno, "examine", path);
  return static_cast<std::uint64_t>(found.st_size);
}

result<log::file_identity> posix_disk::identify(const std::string& path) {
  struct stat found;
  if (::stat(path.c_str(), &found) != 0) return system_error(errno, "examine", path);
  return log::file_identity{found.st_dev, found.st_ino};
}

bool posix_disk::exists(const std::string& path) { return ::access(path.c_str(), F_OK) == 0; }

result<std::uint64_t> posix_disk::free_bytes(const std::string& path) {
  struct statvfs found;
  if (::statvfs(path.c_str(), &found) != 0) return system_error(errno, "examine", path);
  return static_cast<std::uint64_t>(found.f_bavail) * found.f_frsize;
}

result<std::uint64_t> posix_disk::total_bytes(const std::string& path) {
  struct statvfs found;
  if (::statvfs(path.c_str(), &found) != 0) return system_error(errno, "examine", path);
  return static_cast<std::uint64_t>(found.f_blocks) * found.f_frsize;
}

result<std::unique_ptr<log::file_lock>> posix_disk::lock(const std::string& path) {
  const int descriptor = ::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, file_mode);
  if (descriptor < 0) return system_error(errno, "open", path);
  auto held = std::make_unique<posix_lock>(descriptor);
  // A record lock, as Apache Kafka takes it, but owned by the open file: it also keeps out this same process.
  struct flock whole {};
  whole.l_type = F_WRLCK;
  whole.l_whence = SEEK_SET;
  if (::fcntl(descriptor, F_OFD_SETLK, &whole) != 0) {
    if (errno == EAGAIN || errno == EACCES) return fail(errc::busy, path + " is locked by another process");
    return system_error(errno, "lock", path);
  }
  return std::unique_ptr<log::file_lock>(std::move(held));
}

}  // namespace jackdaw::disk
