#include "mapped_file.hpp"

#include <setjmp.h>
#include <signal.h>
#include <sys/mman.h>

#include <atomic>
#include <mutex>

#include "posix_file.hpp"

namespace jackdaw::disk {
namespace {

// The kernel reports a failed store with SIGBUS: the disk has failed, a copy-on-write file system is full, or another
// program has truncated the file. None of these may terminate the process.
struct guarded_store {
  const void* address;
  sigjmp_buf on_failure;
};
thread_local constinit std::atomic<guarded_store*> current_store = nullptr;
struct sigaction previous_action {};

void on_bus_error(int number, siginfo_t* info, void* context) {
  if (auto* store = current_store.load(); store != nullptr && info->si_code > 0 && info->si_addr == store->address) {
    ::pthread_sigmask(SIG_SETMASK, &static_cast<ucontext_t*>(context)->uc_sigmask, nullptr);
    ::siglongjmp(store->on_failure, 1);
  }
  if ((previous_action.sa_flags & SA_SIGINFO) != 0) return previous_action.sa_sigaction(number, info, context);
  ::sigaction(number, &previous_action, nullptr);
  ::raise(number);
}

void handle_bus_errors() {
  ::sigaction(SIGBUS, nullptr, &previous_action);
  struct sigaction action {};
  action.sa_sigaction = on_bus_error;
  action.sa_flags = SA_SIGINFO | SA_ONSTACK;
  action.sa_mask = previous_action.sa_mask;
  ::sigaction(SIGBUS, &action, nullptr);
}

bool store_guarded(std::int64_t* at, std::int64_t value) {
  guarded_store store;  // not zeroed, because every append comes here
  store.address = at;
  // Saving the signal mask would need a system call.
  if (sigsetjmp(store.on_failure, 0) != 0) {
    current_store = nullptr;
    return false;
  }
  current_store.store(&store, std::memory_order_relaxed);
  std::atomic_signal_fence(std::memory_order_seq_cst);
  *static_cast<volatile std::int64_t*>(at) = value;
  std::atomic_signal_fence(std::memory_order_seq_cst);
  current_store.store(nullptr, std::memory_order_relaxed);
  return true;
}

class mapped_file final : public posix_file {
 public:
  mapped_file(int descriptor, const std::string& path, void* memory, std::uint64_t size)
      : posix_file(descriptor, path), words_(static_cast<std::int64_t*>(memory)), size_(size) {}
  ~mapped_file() override { ::munmap(words_, size_); }

  bool store(std::int64_t value, std::uint64_t position) override {
    if (position >= size_) return posix_file::store(value, position);
    return store_guarded(words_ + position / sizeof value, value);
  }

 private:
  std::int64_t* const words_;
  const std::uint64_t size_;
};

}  // namespace

std::shared_ptr<log::file> map_file(int descriptor, const std::string& path, std::uint64_t size_max) {
  void* const memory = ::mmap(nullptr, size_max, PROT_READ | PROT_WRITE, MAP_SHARED, descriptor, 0);
  if (memory == MAP_FAILED) return std::make_shared<posix_file>(descriptor, path);
  static std::once_flag is_handled;
  std::call_once(is_handled, handle_bus_errors);
  return std::make_shared<mapped_file>(descriptor, path, memory, size_max);
}

}  // namespace jackdaw::disk
