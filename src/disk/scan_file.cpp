#include "scan_file.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <optional>
#include <utility>
#include <vector>

#include "errors.hpp"
#include "posix_file.hpp"

namespace jackdaw::disk {
namespace {

// Whole pages, which also satisfies the alignment that O_DIRECT usually requires.
struct page_range {
  page_range(std::uint64_t position, std::size_t size)
      : skipped(position % page_bytes),
        start(static_cast<off_t>(position - skipped)),
        pages((skipped + size + page_bytes - 1) / page_bytes) {}
  std::size_t size_bytes() const noexcept { return pages * page_bytes; }

  std::size_t page_bytes = static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
  std::size_t skipped;
  off_t start;
  std::size_t pages;
};

// One byte per page, whose lowest bit is set if the page is cached. Empty: unknown.
std::vector<unsigned char> page_residency(int descriptor, const page_range& range) {
  void* const mapped = ::mmap(nullptr, range.size_bytes(), PROT_READ, MAP_SHARED, descriptor, range.start);
  if (mapped == MAP_FAILED) return {};
  std::vector<unsigned char> pages(range.pages);
  if (::mincore(mapped, range.size_bytes(), pages.data()) != 0) pages.clear();
  ::munmap(mapped, range.size_bytes());
  return pages;
}

class scan_file final : public posix_file {
 public:
  scan_file(int descriptor, std::string path, bool is_direct) noexcept
      : posix_file(descriptor, std::move(path)), is_direct_(is_direct) {}

  result<std::size_t> read_at(mutable_bytes into, std::uint64_t position) override {
    if (into.empty()) return std::size_t{0};
    if (is_direct_) {
      if (auto got = read_direct(into, position)) return std::move(*got);
      is_direct_ = false;
      ::fcntl(native_handle(), F_SETFL, 0);
    }
    return read_and_evict(into, position);
  }

 private:
  // Nothing if the file system rejects the read, although it has accepted O_DIRECT.
  std::optional<result<std::size_t>> read_direct(mutable_bytes into, std::uint64_t position) {
    const page_range range(position, into.size());
    const std::unique_ptr<std::byte, decltype(&std::free)> aligned(
        static_cast<std::byte*>(std::aligned_alloc(range.page_bytes, range.size_bytes())), &std::free);
    if (!aligned) return std::nullopt;
    std::size_t done = 0;
    while (done < range.size_bytes()) {
      const ssize_t got = ::pread(native_handle(), aligned.get() + done, range.size_bytes() - done,
                                  range.start + static_cast<off_t>(done));
      if (got < 0 && errno == EINTR) continue;
      if (got < 0 && errno == EINVAL) return std::nullopt;
      if (got < 0) return result<std::size_t>(system_error(errno, "read", path()));
      done += static_cast<std::size_t>(got);
      if (got == 0 || done % range.page_bytes != 0) break;  // the end of the file
    }
    const std::size_t size = std::min(into.size(), done - std::min(done, range.skipped));
    std::copy_n(aligned.get() + range.skipped, size, into.begin());
    return result<std::size_t>(size);
  }

  // Evicts only the pages that this read has loaded.
  result<std::size_t> read_and_evict(mutable_bytes into, std::uint64_t position) {
    const page_range range(position, into.size());
    const auto pages = page_residency(native_handle(), range);
    auto got = posix_file::read_at(into, position);
    const auto is_cached_page = [](unsigned char page) { return (page & 1U) != 0; };
    const auto page_bytes = static_cast<off_t>(range.page_bytes);
    for (auto last = pages.begin(); last != pages.end();) {
      const auto first = std::find_if_not(last, pages.end(), is_cached_page);
      last = std::find_if(first, pages.end(), is_cached_page);
      if (first == last) break;
      ::posix_fadvise(native_handle(), range.start + (first - pages.begin()) * page_bytes, (last - first) * page_bytes,
                      POSIX_FADV_DONTNEED);
    }
    return got;
  }

  bool is_direct_;
};

}  // namespace

result<std::shared_ptr<log::file>> open_scan_file(const std::string& path, log::scan_source source) {
  const int descriptor = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (descriptor < 0) return system_error(errno, "open", path);
  ::posix_fadvise(descriptor, 0, 0, POSIX_FADV_RANDOM);  // disables read-ahead
  const bool is_direct = source == log::scan_source::device && ::fcntl(descriptor, F_SETFL, O_DIRECT) == 0;
  return std::shared_ptr<log::file>(std::make_shared<scan_file>(descriptor, path, is_direct));
}

}  // namespace jackdaw::disk
