#include "process.hpp"

#include <fcntl.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <random>

#include "control_groups.hpp"
#include "heap_trimmer.hpp"

namespace jackdaw::app {

namespace {

// A parent that ignores SIGHUP, as nohup does, wants the process to outlive its terminal.
const sigset_t& stop_signals() {
  static const sigset_t all = [] {
    sigset_t set;
    ::sigemptyset(&set);
    ::sigaddset(&set, SIGTERM);
    ::sigaddset(&set, SIGINT);
    struct sigaction inherited {};
    if (::sigaction(SIGHUP, nullptr, &inherited) != 0 || inherited.sa_handler != SIG_IGN) ::sigaddset(&set, SIGHUP);
    return set;
  }();
  return all;
}

std::string text_of_kernel_file(const std::string& path) {
  std::string text;
  std::FILE* file = std::fopen(path.c_str(), "re");
  if (file == nullptr) return text;
  char piece[4096];
  while (const auto size = std::fread(piece, 1, sizeof piece, file)) text.append(piece, size);
  std::fclose(file);
  return text;
}

const control_group_limits& own_limits() {
  static const auto limits = find_control_group_limits(text_of_kernel_file);
  return limits;
}

// Each time that Linux doubles the table of descriptors of a process with threads, the thread that accepts waits for a
// grace period of RCU, 10 to 20 ms. Before the first thread the table grows without a wait, by 8 bytes an entry.
void reserve_descriptors() {
  constexpr std::size_t reserved = 16'384;
  const int any = ::open("/", O_PATH | O_CLOEXEC);
  if (any < 0) return;
  const int last = ::fcntl(any, F_DUPFD_CLOEXEC, static_cast<int>(std::min(open_files_max(), reserved)) - 1);
  if (last >= 0) ::close(last);
  ::close(any);
}

}  // namespace

void prepare_process() {
  const sigset_t set = stop_signals();
  ::pthread_sigmask(SIG_BLOCK, &set, nullptr);
  ::signal(SIGPIPE, SIG_IGN);
  ::signal(SIGXFSZ, SIG_IGN);  // a file that may not grow is an error of the write
  // Other users would bypass the ACLs. The group keeps its permissions, for fsGroup and arbitrary UIDs.
  ::umask(::umask(S_IRWXO) | S_IRWXO);
  rlimit files{};
  if (::getrlimit(RLIMIT_NOFILE, &files) == 0 && files.rlim_cur < files.rlim_max) {
    files.rlim_cur = files.rlim_max;
    ::setrlimit(RLIMIT_NOFILE, &files);
  }
  reserve_descriptors();
}

std::size_t open_files_max() {
  rlimit files{};
  if (::getrlimit(RLIMIT_NOFILE, &files) != 0) return 1024;
  return static_cast<std::size_t>(std::min<rlim_t>(files.rlim_cur, 1 << 24));
}

bool is_stop_signal_pending() {
  sigset_t pending;
  sigemptyset(&pending);
  ::sigpending(&pending);
  return sigismember(&pending, SIGTERM) == 1 || sigismember(&pending, SIGINT) == 1 ||
         sigismember(&pending, SIGHUP) == 1;
}

std::string wait_for_stop_signal() {
  const sigset_t set = stop_signals();
  const int number = trim_heap_until_signal(set);
  struct sigaction action {};
  action.sa_handler = [](int) { ::_exit(130); };
  for (const int s : {SIGTERM, SIGINT, SIGHUP}) {
    if (sigismember(&set, s) == 1) ::sigaction(s, &action, nullptr);
  }
  ::pthread_sigmask(SIG_UNBLOCK, &set, nullptr);
  return std::string("SIG") + ::sigabbrev_np(number);
}

std::string random_secret() {
  std::random_device device;
  std::string secret;
  for (int i = 0; i < 32; ++i) secret += static_cast<char>(device());
  return secret;
}

std::size_t usable_cores() {
  cpu_set_t cpus;
  CPU_ZERO(&cpus);
  std::size_t cores = 1;
  if (::sched_getaffinity(0, sizeof cpus, &cpus) == 0) cores = static_cast<std::size_t>(std::max(CPU_COUNT(&cpus), 1));
  return std::min(cores, own_limits().cores.value_or(cores));
}

std::optional<std::uint64_t> memory_limit_bytes() { return own_limits().memory_bytes; }

std::uint64_t random_seed() {
  std::random_device device;
  return (static_cast<std::uint64_t>(device()) << 32) | device();
}

}  // namespace jackdaw::app
