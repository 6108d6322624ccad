#include "disk_trial.hpp"

#include <algorithm>
#include <cstring>
#include <vector>

#include "jackdaw/base/random.hpp"

namespace jackdaw::broker {
namespace {

constexpr std::uint64_t little_bytes = 64 << 10;
constexpr std::uint64_t much_bytes = 1 << 20;
constexpr std::uint64_t spare_bytes_max = 1 << 30;

// Random, so that a file system can't compress them.
std::vector<std::byte> random_bytes(std::uint64_t count) {
  random_source random(count);
  std::vector<std::byte> bytes(count);
  for (std::size_t at = 0; at < bytes.size(); at += sizeof(std::uint64_t)) {
    const auto next = random.next();
    std::memcpy(bytes.data() + at, &next, std::min(sizeof next, bytes.size() - at));
  }
  return bytes;
}

// Where the log's next record would be written in its file.
std::uint64_t end_of_last_segment(log::disk& d, const std::string& directory) {
  const auto entries = d.list(directory);
  if (!entries) return 0;
  std::string last;
  for (const auto& e : *entries) {
    if (!e.is_directory && e.name.ends_with(".log")) last = std::max(last, e.name);
  }
  const auto size = last.empty() ? result<std::uint64_t>(0) : d.file_size(directory + '/' + last);
  return size ? *size : 0;
}

}  // namespace

bool has_room_to_spare(log::disk& d, const std::string& directory, std::uint64_t after_bytes) {
  const auto free = d.free_bytes(directory);
  const auto total = d.total_bytes(directory);
  return free && total && *free >= after_bytes + std::min(*total / 100, spare_bytes_max);
}

disk_verdict disk_trial::run(log::disk& d) const {
  // If a crash leaves this file, the next start removes it.
  const auto path = directory + "/write-trial-" + std::to_string(requester.value()) + ".tmp";
  const auto verdict = [&] {
    const auto f = d.open(path, log::open_mode::truncate);
    if (!f) return f.error().code == errc::busy ? disk_verdict::refuses_some : disk_verdict::refuses_all;
    const auto takes = [&f](std::uint64_t count, std::uint64_t position) {
      const auto bytes = random_bytes(count);
      const bytes_view parts[] = {bytes};
      return (*f)->write_at(parts, position) && (*f)->sync();
    };
    if (!takes(little_bytes, 0)) return disk_verdict::refuses_all;
    if (!has_room_to_spare(d, directory)) return disk_verdict::refuses_some;
    const auto end = end_of_last_segment(d, log);
    const auto left = segment_bytes > end ? segment_bytes - end : 1;
    return takes(std::min(left, much_bytes), end) ? disk_verdict::takes_writes : disk_verdict::refuses_some;
  }();
  static_cast<void>(d.remove(path));
  return verdict;
}

}  // namespace jackdaw::broker
