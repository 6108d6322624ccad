#include "audit_files.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <filesystem>
#include <fstream>
#include <optional>
#include <system_error>
#include <utility>

namespace jackdaw::app {
namespace {

constexpr std::uint64_t audit_files_per_series = 16;
constexpr std::size_t audit_write_bytes = 16 * 1024;
constexpr std::uint64_t audit_tail_bytes = 64 * 1024;

error audit_io_error(const std::string& path, int code = errno) {
  return fail(errc::io, path + ": " + std::generic_category().message(code));
}

struct audit_tail {
  std::optional<audit::stored_record> last;
  bool is_complete = true;  // the file is empty, or ends with a record and a line feed
};

result<audit_tail> read_audit_tail(const std::string& path, std::uint64_t from) {
  std::ifstream in(path, std::ios::binary);
  if (!in.seekg(static_cast<std::streamoff>(from))) return audit_io_error(path);
  audit_tail tail;
  for (std::string line; std::getline(in, line);) {
    auto stored = audit::parse_line(line);
    tail.is_complete = stored && !in.eof();
    if (stored) tail.last = std::move(stored);
  }
  if (in.bad()) return audit_io_error(path, EIO);
  if (!tail.last && from > 0) return read_audit_tail(path, from - std::min(from, std::max(from / 2, audit_tail_bytes)));
  return tail;
}

}  // namespace

audit_files::audit_files(std::string directory, audit::origin source, std::uint64_t max_bytes)
    : directory_(std::move(directory)), source_(std::move(source)), max_bytes_(max_bytes) {}

std::string audit_files::name_prefix() const { return fmt::format("{}-{}-", source_.log_name, source_.node.value()); }

std::string audit_files::path_of(const file& one) const {
  return fmt::format("{}/{}{:020}.jsonl", directory_, name_prefix(), one.first_sequence);
}

result<std::deque<audit_files::file>> audit_files::list() const {
  std::deque<file> found;
  std::error_code failed;
  const auto prefix = name_prefix();
  for (std::filesystem::directory_iterator it(directory_, failed), end; !failed && it != end; it.increment(failed)) {
    const auto name = it->path().filename().string();
    if (!name.starts_with(prefix)) continue;
    file one;
    std::from_chars(name.data() + prefix.size(), name.data() + name.size(), one.first_sequence);
    if (one.first_sequence < 1 || path_of(one) != directory_ + '/' + name) continue;
    one.size = it->file_size(failed);
    if (failed) break;
    found.push_back(one);
  }
  if (failed && failed != std::errc::no_such_file_or_directory) return audit_io_error(directory_, failed.value());
  if (failed && !found.empty()) return audit_io_error(directory_, failed.value());
  std::ranges::sort(found, {}, &file::first_sequence);
  return found;
}

result<void> audit_files::recover() {
  auto found = list();
  if (!found) return found.error();
  if (found->empty()) {
    files_.push_back({next_sequence_, 0});
    return {};
  }
  const file newest = found->back();
  const auto tail = read_audit_tail(path_of(newest), newest.size - std::min(newest.size, audit_tail_bytes));
  if (!tail) return tail.error();
  next_sequence_ = std::max(newest.first_sequence, tail->last ? tail->last->sequence + 1 : 0);
  was_interrupted_ = !tail->is_complete || !tail->last || tail->last->entry.operation != audit::stop_operation;
  files_ = std::move(*found);
  if (tail->is_complete) return {};
  // The torn line stays at the end of its file.
  next_sequence_ = std::max(next_sequence_, newest.first_sequence + 1);
  files_.push_back({next_sequence_, 0});
  return {};
}

result<void> audit_files::write(std::deque<audit::record>& records) {
  while (!buffer_.empty() || !records.empty()) {
    if (buffer_.empty() && files_.back().size >= max_bytes_ / audit_files_per_series) {
      if (auto synced = sync(); !synced) return synced;
      newest_.reset();
      files_.push_back({next_sequence_, 0});
    }
    if (buffer_.empty()) {
      for (; !records.empty() && buffer_.size() < audit_write_bytes; records.pop_front(), ++buffered_records_)
        audit::append_line(buffer_, records.front(), source_, next_sequence_++);
    }
    if (auto done = write_buffer(); !done) {
      newest_.reset();
      return done;
    }
  }
  return newest_ ? delete_oldest() : result<void>();
}

std::uint64_t audit_files::size_bytes() const noexcept {
  std::uint64_t total = 0;
  for (const auto& one : files_) total += one.size;
  return total;
}

audit::series_extent audit_files::read_extent() const {
  audit::series_extent extent{.has_deleted = next_sequence_ > 1, .size_bytes = size_bytes()};
  for (const auto& one : files_) {
    std::ifstream in(path_of(one), std::ios::binary);
    std::string line;
    if (const auto stored = std::getline(in, line) ? audit::parse_line(line) : std::nullopt) {
      extent.oldest = stored->entry.last_time;
      extent.has_deleted = stored->sequence > 1;
      break;
    }
    extent.size_bytes -= one.size;
  }
  return extent;
}

result<void> audit_files::open_newest() {
  struct stat status {};
  // An operator may have deleted the open file to free disk space.
  if (newest_ && ::fstat(newest_.get(), &status) == 0 && status.st_nlink > 0) return {};
  // A missing parent may be a disk that is not mounted, so only the last component is created.
  if (::mkdir(directory_.c_str(), 0750) != 0 && errno != EEXIST) return audit_io_error(directory_);
  const auto path = path_of(files_.back());
  newest_.reset(::open(path.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0640));
  if (!newest_ || ::fstat(newest_.get(), &status) != 0) return audit_io_error(path);
  files_.back().size = static_cast<std::uint64_t>(status.st_size);
  const net::unique_fd directory(::open(directory_.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!directory || (::fsync(directory.get()) != 0 && errno != EINVAL)) return audit_io_error(directory_);
  return {};
}

result<void> audit_files::delete_oldest() {
  auto total = shared_bytes_ + size_bytes() + buffer_.size();
  for (; total > max_bytes_ && files_.size() > 1; files_.pop_front()) {
    const auto path = path_of(files_.front());
    if (::unlink(path.c_str()) != 0 && errno != ENOENT) return audit_io_error(path);
    total -= files_.front().size;
  }
  return {};
}

result<void> audit_files::write_buffer() {
  // The newest file is created first, because its name preserves the sequence number.
  if (auto opened = open_newest(); !opened) return opened;
  if (auto deleted = delete_oldest(); !deleted) return deleted;
  while (!buffer_.empty()) {
    const auto size = ::write(newest_.get(), buffer_.data(), buffer_.size());
    const int code = size < 0 ? errno : EIO;
    if (code == EINTR) continue;
    if (size <= 0) return audit_io_error(path_of(files_.back()), code);
    files_.back().size += static_cast<std::uint64_t>(size);
    buffer_.erase(0, static_cast<std::size_t>(size));
    needs_sync_ = true;
  }
  written_ += std::exchange(buffered_records_, 0);
  return {};
}

result<void> audit_files::sync() {
  if (!std::exchange(needs_sync_, false) || !newest_ || ::fdatasync(newest_.get()) == 0) return {};
  const int code = errno;
  newest_.reset();
  return audit_io_error(path_of(files_.back()), code);
}

}  // namespace jackdaw::app
