#include "detach.hpp"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdio>
#include <tuple>

#include "process.hpp"

namespace jackdaw::cli::dev {
namespace {

// Also opens the standard descriptors that are closed, so that redirecting them later replaces no socket.
net::unique_fd open_null_device() {
  int fd = 0;
  while (fd >= 0 && fd <= STDERR_FILENO) fd = ::open("/dev/null", O_RDWR);
  if (fd < 0 || ::fcntl(fd, F_SETFD, FD_CLOEXEC) != 0) throw system_failure("cannot open /dev/null");
  return net::unique_fd(fd);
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
  const net::unique_fd null = open_null_device();
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) throw system_failure("cannot create a pipe");
  net::unique_fd reader(ends[0]);
  net::unique_fd writer(ends[1]);
  std::signal(SIGCHLD, SIG_DFL);  // if the parent ignores it, the status would be lost
  const int parent = ::getpid();
  const int pid = ::fork();
  if (pid < 0) throw system_failure("cannot create a process");
  if (pid > 0) {
    writer.reset();
    return wait_for_detach(pid, reader.get());
  }
  reader.reset();
  ::setsid();
  if (::prctl(PR_SET_PDEATHSIG, SIGTERM) != 0 || ::getppid() != parent) return static_cast<int>(exit_status::failed);
  ::dup2(null.get(), STDIN_FILENO);
  return work([&](const std::string& log_file) {
    const net::unique_fd log(::open(log_file.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0666));
    if (!log) throw system_failure("cannot open " + log_file);
    // A CI step or a command substitution ends only when these are closed.
    ::dup2(null.get(), STDOUT_FILENO);
    ::dup2(log.get(), STDERR_FILENO);
    ::prctl(PR_SET_PDEATHSIG, 0);
    std::ignore = ::write(writer.get(), "", 1);
  });
}

}  // namespace jackdaw::cli::dev
