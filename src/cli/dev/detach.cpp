#include "detach.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdio>
#include <tuple>

#include "process.hpp"

namespace jackdaw::cli::dev {
namespace {

constexpr int ready_fd = STDERR_FILENO + 1;

// So that redirecting them later replaces no socket.
void open_standard_descriptors() {
  int fd = 0;
  while (fd >= 0 && fd <= STDERR_FILENO) fd = ::open("/dev/null", O_RDWR);
  if (fd < 0) throw system_failure("cannot open /dev/null");
  ::close(fd);
}

void detach_from_caller(const std::string& log_file) {
  const net::unique_fd log(::open(log_file.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0666));
  if (!log || ::flock(log.get(), LOCK_EX) != 0) throw system_failure("cannot open " + log_file);
  ::dup2(STDIN_FILENO, STDOUT_FILENO);
  ::dup2(log.get(), STDERR_FILENO);
  ::prctl(PR_SET_PDEATHSIG, 0);
  std::ignore = ::write(ready_fd, "", 1);
}

int wait_for_detach(int pid, int reader) {
  if (char byte = 0; ::read(reader, &byte, 1) == 1) return 0;
  int status = 0;
  if (::waitpid(pid, &status, 0) != pid) throw system_failure("cannot wait for the supervisor");
  if (WIFSIGNALED(status)) return status_of_signal(WTERMSIG(status));
  if (WEXITSTATUS(status) == 0) throw failure(exit_status::failed, "the cluster was stopped before it was ready");
  return WEXITSTATUS(status);
}

}  // namespace

int run_in_background(const std::function<int(const detach_callback&)>& work) {
  open_standard_descriptors();
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) throw system_failure("cannot create a pipe");
  std::signal(SIGCHLD, SIG_DFL);  // if the parent ignores it, the status would be lost
  const int parent = ::getpid();
  const int pid = ::fork();
  if (pid < 0) throw system_failure("cannot create a process");
  if (pid > 0) {
    ::close(ends[1]);
    return wait_for_detach(pid, net::unique_fd(ends[0]).get());
  }
  ::setsid();
  if (::prctl(PR_SET_PDEATHSIG, SIGTERM) != 0 || ::getppid() != parent) return static_cast<int>(exit_status::failed);
  // A CI step or a pipeline ends only when the cluster has none of the caller's descriptors.
  ::dup2(::open("/dev/null", O_RDWR), STDIN_FILENO);
  ::dup3(ends[1], ready_fd, O_CLOEXEC);
  ::closefrom(ready_fd + 1);
  return work(detach_from_caller);
}

}  // namespace jackdaw::cli::dev
