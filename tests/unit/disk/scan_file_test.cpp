#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <string>
#include <vector>

#include "jackdaw/disk/posix_disk.hpp"

namespace jackdaw::disk {
namespace {

class scan_file_test : public ::testing::TestWithParam<log::scan_source> {
 protected:
  scan_file_test() {
    ::close(::mkstemp(path.data()));
    for (std::size_t i = 0; i < content.size(); ++i) content[i] = static_cast<std::byte>(i % 251);
    file = disk.open(path, log::open_mode::write_existing).value();
    const bytes_view parts[] = {content};
    EXPECT_TRUE(file->write_at(parts, 0));
  }
  ~scan_file_test() override { std::filesystem::remove(path); }

  void expect_scan(std::size_t position, std::size_t size) {
    std::vector<std::byte> into(size);
    into.resize(disk.open_for_scan(path, GetParam()).value()->read_at(into, position).value());
    const auto rest = bytes_view(content).subspan(std::min(position, content.size()));
    EXPECT_TRUE(std::ranges::equal(into, rest.first(std::min(size, rest.size())))) << position << ' ' << size;
  }
  std::ptrdiff_t cached_pages() {
    const auto page_bytes = static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
    std::vector<unsigned char> pages((content.size() + page_bytes - 1) / page_bytes);
    void* const mapped = ::mmap(nullptr, content.size(), PROT_READ, MAP_SHARED, file->native_handle(), 0);
    EXPECT_EQ(::mincore(mapped, content.size(), pages.data()), 0);
    ::munmap(mapped, content.size());
    return std::ranges::count_if(pages, [](unsigned char page) { return (page & 1U) != 0; });
  }

  std::string path = (std::filesystem::temp_directory_path() / "jackdaw-scan-XXXXXX").string();
  std::vector<std::byte> content = std::vector<std::byte>(1'000'003);
  posix_disk disk;
  std::shared_ptr<log::file> file;
};

TEST_P(scan_file_test, reads_any_range_also_of_unflushed_data) {
  for (const std::size_t position : {0U, 1U, 4095U, 4096U, 999'990U, 1'000'003U, 2'000'000U}) {
    for (const std::size_t size : {0U, 1U, 4096U, 70'001U}) expect_scan(position, size);
  }
  EXPECT_EQ(disk.open_for_scan(path + ".missing", GetParam()).error().code, errc::not_found);
}

TEST_P(scan_file_test, leaves_the_page_cache_unchanged) {
  ASSERT_TRUE(file->sync());
  const auto all_pages = cached_pages();
  expect_scan(0, content.size());
  EXPECT_EQ(cached_pages(), all_pages);
  ::posix_fadvise(file->native_handle(), 0, 0, POSIX_FADV_DONTNEED);
  if (cached_pages() != 0) GTEST_SKIP() << "this file system does not evict pages";
  expect_scan(100, 300'000);
  expect_scan(300'100, content.size());
  EXPECT_EQ(cached_pages(), 0);
}

INSTANTIATE_TEST_SUITE_P(sources, scan_file_test,
                         ::testing::Values(log::scan_source::device, log::scan_source::cache_or_device));

}  // namespace
}  // namespace jackdaw::disk
