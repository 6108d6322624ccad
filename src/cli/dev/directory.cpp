#include "directory.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <thread>

#include "jackdaw/disk/whole_file.hpp"
#include "process.hpp"

namespace jackdaw::cli::dev {
namespace {

constexpr const char* temporary_prefix = "jackdaw-dev-";
constexpr const char* cluster_file = "/dev-cluster.properties";

std::string temporary_root() {
  const char* const root = std::getenv("TMPDIR");
  return root != nullptr && *root != '\0' ? root : "/tmp";
}

std::string create_cluster_directory(const std::string& given) {
  std::error_code problem;
  std::string path = given.empty() ? temporary_root() + '/' + temporary_prefix + "XXXXXX" : given;
  // log.dirs is a comma-separated list.
  if (const std::string full = std::filesystem::absolute(path, problem); full.find(',') != std::string::npos)
    throw usage("cannot use " + full + ": the path contains a comma; set another --dir or TMPDIR");
  if (given.empty() && ::mkdtemp(path.data()) == nullptr)
    throw system_failure("cannot create a temporary directory in " + temporary_root());
  if (std::filesystem::create_directories(path, problem)) ::chmod(path.c_str(), S_IRWXU);
  if (!problem) path = std::filesystem::canonical(path, problem);
  if (problem) throw failure(exit_status::failed, "cannot create the directory " + given + ": " + problem.message());
  return path;
}

net::unique_fd lock_cluster_directory(const std::string& path) {
  net::unique_fd fd(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!fd) throw system_failure("cannot open " + path);
  // The nodes of a supervisor that was just killed need a moment to exit.
  for (int retries = 20; ::flock(fd.get(), LOCK_EX | LOCK_NB) != 0; --retries) {
    if (errno != EWOULDBLOCK) throw system_failure("cannot lock " + path);
    if (retries == 0)
      throw failure(exit_status::failed, "another jackdaw dev is running in " + path, "stop it, or use another --dir");
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
  }
  return fd;
}

// A process that deletes the directory as soon as its lock is free.
int start_cleaner(const std::string& path, int lock_fd) {
  const int pid = ::fork();
  if (pid < 0) throw system_failure("cannot create a process");
  if (pid > 0) return pid;
  ::setsid();  // to survive SIGKILL to the process group
  for (const int fd : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO, lock_fd}) ::close(fd);
  std::error_code ignored;
  if (::flock(::open(path.c_str(), O_RDONLY | O_DIRECTORY), LOCK_EX) == 0) std::filesystem::remove_all(path, ignored);
  ::_exit(0);
}

}  // namespace

cluster_directory::cluster_directory(const std::string& path)
    : path_(create_cluster_directory(path)),
      lock_(lock_cluster_directory(path_)),
      cleaner_pid_(path.empty() ? start_cleaner(path_, lock_.get()) : 0) {}

cluster_directory::~cluster_directory() {
  if (!is_temporary()) return;
  std::error_code problem;
  std::filesystem::remove_all(path_, problem);
  if (problem) std::fprintf(stderr, "jackdaw: cannot delete %s: %s\n", path_.c_str(), problem.message().c_str());
  lock_.reset();
  ::waitpid(cleaner_pid_, nullptr, 0);
}

std::string cluster_directory::log_tail(const node& n) const {
  constexpr std::streamoff max_bytes = 4096;
  std::ifstream file(log_of(n), std::ios::ate);
  const std::streamoff start = std::max<std::streamoff>(file.tellg() - max_bytes, 0);
  file.seekg(start);
  std::string tail(std::istreambuf_iterator<char>(file), {});
  if (start > 0) tail.erase(0, tail.find('\n') + 1);
  if (tail.ends_with('\n')) tail.pop_back();
  return tail;
}

std::optional<cluster> cluster_directory::load() const {
  const std::string file = path_ + cluster_file;
  if (::access(file.c_str(), F_OK) != 0 && errno == ENOENT) return std::nullopt;
  return from_properties(need(disk::whole_file(file)), file);
}

void cluster_directory::check_unused(const cluster& c) const {
  for (const node& n : c.nodes) {
    if (::access(data_of(n).c_str(), F_OK) == 0)
      throw usage(data_of(n) + " exists, but was not created by jackdaw dev; use another --dir");
  }
}

void cluster_directory::save(const cluster& c) const {
  const std::string file = path_ + cluster_file;
  const std::string draft = file + ".tmp";
  const std::string text = "# Ports: broker, controller, schema registry, metrics, console.\n" + to_properties(c);
  const net::unique_fd fd(::open(draft.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0666));
  if (!fd || ::write(fd.get(), text.data(), text.size()) != std::ssize(text) || ::fsync(fd.get()) != 0 ||
      ::rename(draft.c_str(), file.c_str()) != 0)
    throw system_failure("cannot write " + file);
}

std::string supervisor_log_in(const std::string& dir) { return dir + "/dev.log"; }

bool is_locked(int fd) {
  if (::flock(fd, LOCK_SH | LOCK_NB) != 0) return true;
  ::flock(fd, LOCK_UN);
  return false;
}

std::vector<std::string> temporary_directories() {
  std::vector<std::string> paths;
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator(temporary_root(), ignored)) {
    struct stat info {};
    if (entry.path().filename().string().starts_with(temporary_prefix) && ::lstat(entry.path().c_str(), &info) == 0 &&
        info.st_uid == ::geteuid())
      paths.push_back(entry.path());
  }
  return paths;
}

}  // namespace jackdaw::cli::dev
