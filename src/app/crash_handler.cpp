#include "crash_handler.hpp"

#include <fmt/format.h>
#include <link.h>
#include <pthread.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <ucontext.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <boost/stacktrace/safe_dump_to.hpp>
#include <cerrno>
#include <cstdint>
#include <cstring>
#include <span>
#include <string>
#include <vector>

#include "jackdaw/disk/threads.hpp"

#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
#define JACKDAW_SANITIZER_REPORTS_CRASHES
#elif defined(__has_feature)
#if __has_feature(address_sanitizer) || __has_feature(thread_sanitizer)
#define JACKDAW_SANITIZER_REPORTS_CRASHES
#endif
#endif

#ifdef JACKDAW_SANITIZER_REPORTS_CRASHES

void jackdaw::app::install_crash_handler(const build_info&) {}
bool jackdaw::app::has_crash_handler() noexcept { return false; }

#else

namespace jackdaw::app {
namespace {

constexpr std::array crash_signals{SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGTRAP, SIGABRT};
constexpr unsigned crash_log_timeout_seconds = 2;

struct code_segment {
  std::string file;
  std::uintptr_t load_address;
  std::uintptr_t begin;
  std::uintptr_t end;
};

// Collected at startup, because a signal handler must not allocate memory or lock the dynamic loader.
struct program_layout {
  std::string version;
  std::string build_id = "unknown";
  std::vector<code_segment> segments{};
};

const program_layout* crash_layout = nullptr;  // never freed: a static destructor can crash too
std::atomic<int> first_crash_signal = 0;

void read_build_id(std::span<const unsigned char> notes, std::size_t alignment, std::string& build_id) {
  const auto aligned = [alignment](std::size_t size) { return (size + alignment - 1) / alignment * alignment; };
  for (ElfW(Nhdr) note{}; notes.size() >= sizeof note;) {
    std::memcpy(&note, notes.data(), sizeof note);
    const auto content = aligned(sizeof note + note.n_namesz);
    if (content + note.n_descsz > notes.size()) return;
    if (note.n_type == NT_GNU_BUILD_ID) {
      build_id.clear();
      for (const unsigned byte : notes.subspan(content, note.n_descsz)) build_id += fmt::format("{:02x}", byte);
    }
    notes = notes.subspan(std::min(notes.size(), aligned(content + note.n_descsz)));
  }
}

int add_loaded_file(dl_phdr_info* file, std::size_t, void* to) {
  auto& layout = *static_cast<program_layout*>(to);
  const bool is_program = layout.segments.empty();
  const std::string path = is_program ? "jackdawd" : file->dlpi_name;
  for (const auto& header : std::span(file->dlpi_phdr, file->dlpi_phnum)) {
    const std::uintptr_t begin = file->dlpi_addr + header.p_vaddr;
    if (header.p_type == PT_LOAD && (header.p_flags & PF_X) != 0)
      layout.segments.push_back({path.substr(path.rfind('/') + 1), file->dlpi_addr, begin, begin + header.p_memsz});
    if (header.p_type == PT_NOTE && is_program) {
      read_build_id({reinterpret_cast<const unsigned char*>(begin), header.p_memsz},
                    std::max<std::size_t>(header.p_align, 4), layout.build_id);
    }
  }
  return 0;
}

// Formats on the stack and bypasses the logger, whose thread may be the one that crashed.
template <class... Values>
void write_crash_line(fmt::format_string<Values...> format, Values&&... values) {
  std::array<char, 512> line{};
  char* end = fmt::format_to_n(line.data(), line.size() - 1, format, std::forward<Values>(values)...).out;
  *end++ = '\n';
  while (::write(STDERR_FILENO, line.data(), static_cast<std::size_t>(end - line.data())) < 0 && errno == EINTR) {
  }
}

// addr2line needs the offset in the file, because the load address is random.
void write_stack_frame(std::size_t number, std::uintptr_t address) {
  for (const auto& segment : crash_layout->segments) {
    if (address >= segment.begin && address < segment.end)
      return write_crash_line("  #{} {}+{:#x}", number, segment.file, address - segment.load_address);
  }
  write_crash_line("  #{} {:#x}", number, address);
}

std::uintptr_t interrupted_instruction([[maybe_unused]] const ucontext_t& context) {
#if defined(__x86_64__)
  return static_cast<std::uintptr_t>(context.uc_mcontext.gregs[REG_RIP]);
#elif defined(__aarch64__)
  return context.uc_mcontext.pc;
#else
  return 0;
#endif
}

void write_stack_trace(std::uintptr_t instruction) {
  write_stack_frame(0, instruction);  // first, because unwinding a corrupt stack can fail
  std::array<const void*, 128> frames{};
  boost::stacktrace::safe_dump_to(static_cast<void*>(frames.data()), sizeof frames);
  const auto end = std::ranges::find(frames, nullptr);
  // The frames before the interrupted one belong to this handler.
  const auto interrupted = std::find(frames.begin(), end, reinterpret_cast<const void*>(instruction));
  std::size_t number = 0;
  // A return address can lie in the next function. The byte before it is part of the call.
  for (auto frame = interrupted == end ? frames.begin() : interrupted + 1; frame != end; ++frame)
    write_stack_frame(++number, reinterpret_cast<std::uintptr_t>(*frame) - 1);
}

void write_crash_summary(const siginfo_t& info) {
  std::array<char, 17> thread{};
  ::prctl(PR_GET_NAME, thread.data());
  const void* address = info.si_code > 0 ? info.si_addr : nullptr;  // a signal that a process sent has none
  write_crash_line("Fatal signal SIG{} (code={} address={} thread={}) in jackdawd {}, build ID {}",
                   ::sigabbrev_np(info.si_signo), info.si_code, address, thread.data(), crash_layout->version,
                   crash_layout->build_id);
  write_crash_line("To report this crash, see docs/operations/reporting-a-bug.md. Stack trace:");
}

void restore_default_crash_actions() {
  for (const int number : crash_signals) ::signal(number, SIG_DFL);
}

void unblock_signal(int number) {
  sigset_t set;
  ::sigemptyset(&set);
  ::sigaddset(&set, number);
  ::pthread_sigmask(SIG_UNBLOCK, &set, nullptr);
}

// A full pipe on standard error must not keep a crashed broker alive.
void on_crash_log_timeout(int) {
  restore_default_crash_actions();
  unblock_signal(first_crash_signal);
  ::raise(first_crash_signal);
  ::_exit(128 + first_crash_signal);  // PID 1 of a container ignores the signals that it sends to itself
}

void on_crash(int number, siginfo_t* info, void* context) {
  if (::getpid() == 1 && info->si_code == SI_USER) return;  // kill() with this signal cannot terminate PID 1
  if (int none = 0; first_crash_signal.compare_exchange_strong(none, number)) {
    ::signal(SIGALRM, on_crash_log_timeout);
    unblock_signal(SIGALRM);  // the parent process may have blocked it
    ::alarm(crash_log_timeout_seconds);
    write_crash_summary(*info);
    write_stack_trace(interrupted_instruction(*static_cast<const ucontext_t*>(context)));
    ::alarm(0);
  } else {
    ::sleep(2 * crash_log_timeout_seconds);  // the thread that crashed first terminates the process
  }
  restore_default_crash_actions();
  // Delivered when this handler returns, so the core dump has the original registers and fault address.
  if (::syscall(SYS_rt_tgsigqueueinfo, ::getpid(), ::gettid(), number, info) != 0) ::raise(number);
}

}  // namespace

void install_crash_handler(const build_info& build) {
  auto* layout = new program_layout{build.text()};
  ::dl_iterate_phdr(add_loaded_file, layout);
  crash_layout = layout;
  disk::install_signal_stack();
  struct sigaction action {};
  action.sa_sigaction = on_crash;
  action.sa_flags = SA_SIGINFO | SA_ONSTACK;
  ::sigemptyset(&action.sa_mask);
  for (const int number : crash_signals) ::sigaddset(&action.sa_mask, number);
  for (const int number : crash_signals) {
    struct sigaction previous {};
    // Keeps the handler of a preloaded tool.
    if (::sigaction(number, nullptr, &previous) == 0 && previous.sa_handler == SIG_DFL)
      ::sigaction(number, &action, nullptr);
  }
}

bool has_crash_handler() noexcept { return true; }

}  // namespace jackdaw::app

#endif
