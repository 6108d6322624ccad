#include "record_output.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <climits>
#include <thread>

#include "kit/terminal.hpp"
#include "stop_signals.hpp"

namespace jackdaw::cli {
namespace {

constexpr std::size_t file_write_bytes = 64 * 1024;
// A writable pipe accepts this much atomically and without blocking.
constexpr std::size_t pipe_write_bytes = PIPE_BUF;
constexpr std::chrono::milliseconds keep_alive_interval{50};

}  // namespace

record_output::record_output(context& ctx, const reading_options& options, record_sink& sink,
                             std::function<void()> keep_alive)
    : ctx_(ctx), options_(options), sink_(sink), keep_alive_(std::move(keep_alive)) {
  struct stat status {};
  if (options.member.group.empty()) {
    polls_output_ = false;  // nothing to keep alive or commit, and large writes take half the CPU time
  } else if (::isatty(STDOUT_FILENO) != 0) {
    // Setting O_NONBLOCK on standard output itself would also affect the shell that shares it.
    std::array<char, PATH_MAX> path{};
    if (::ttyname_r(STDOUT_FILENO, path.data(), path.size()) == 0)
      terminal_ = net::unique_fd(::open(path.data(), O_WRONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC));
  } else if (::fstat(STDOUT_FILENO, &status) == 0) {
    polls_output_ = S_ISFIFO(status.st_mode) || S_ISSOCK(status.st_mode);
    is_pipe_ = S_ISFIFO(status.st_mode);
  }
}

void record_output::add(const read_record& record) {
  const auto before = sink_.text.size();
  const auto added = attempt([&] { sink_.add(record); });
  if (!added) sink_.text.resize(before);
  if (is_pipe_ && sink_.text.size() != before) track(record);
  ++added_records_;
  // Writes end at record boundaries, so that a consumer that stops knows exactly what it has written.
  if (sink_.text.size() > (polls_output_ ? pipe_write_bytes : file_write_bytes)) write_prefix(before);
  ++unwritten_records_;
  if (!added) throw failure(added.error());
}

void record_output::flush() {
  sink_.flush();
  write_prefix(sink_.text.size());
  update_unread();
  next_keep_alive_ = net::client::clock::time_point::max();
  if (is_open_) return;
  sink_.text.clear();
  sink_.discarded_records = unwritten_records_;
  if (failure_) throw failure(*failure_);
}

void record_output::track(const read_record& record) {
  auto topic = topics_.find(record.topic);
  if (topic == topics_.end()) topic = topics_.emplace(record.topic).first;
  unread_.push_back(
      {added_records_, taken_bytes_ + sink_.text.size(), &*topic, record.partition, record.record.offset});
}

// True if the pipe still holds a record. Bytes from other writers can only cause redelivery, not loss.
bool record_output::update_unread() {
  int bytes = 0;
  if (unread_.empty() || ::ioctl(STDOUT_FILENO, FIONREAD, &bytes) != 0) return false;
  while (!unread_.empty() && unread_.front().end_byte + static_cast<std::size_t>(bytes) <= written_bytes_)
    unread_.pop_front();
  return bytes != 0 && !unread_.empty();
}

void record_output::drain_pipe() {
  // poll() has no event for an empty pipe.
  std::chrono::microseconds backoff{20};
  for (auto before = unread_.size(); update_unread() && !is_output_abandoned() && !has_shutdown_timed_out();) {
    if (std::exchange(before, unread_.size()) != unread_.size()) last_progress_ = net::client::clock::now();
    keep_alive_if_due();
    std::this_thread::sleep_for(backoff);
    backoff = std::min<std::chrono::microseconds>(backoff * 2, keep_alive_interval);
  }
  update_unread();  // the reader may have emptied the pipe just before closing it
}

void record_output::rewind_to_unread(net::group_positions& positions) const {
  for (const auto& record : unread_) {
    const auto found = positions.find({*record.topic, record.partition});
    if (found != positions.end()) found->second = std::min(found->second, record.at);
  }
}

void record_output::write_prefix(std::size_t bytes) {
  if (is_open_ && bytes != 0) {
    const auto written = attempt([&] { return write_text(std::string_view(sink_.text).substr(0, bytes)); });
    if (!written) failure_ = written.error();
    is_open_ = written && *written;
    sink_.text.erase(0, bytes);
    taken_bytes_ += bytes;
  }
  if (is_open_) unwritten_records_ = 0;
}

// False if the consumer was stopped first.
bool record_output::write_text(std::string_view text) {
  last_progress_ = net::client::clock::now();
  is_poll_expired_ = false;
  for (std::size_t done = 0; done < text.size();) {
    const auto bytes = write_some(text.substr(done));
    done += bytes;
    written_bytes_ += bytes;
    if (bytes != 0) last_progress_ = net::client::clock::now();
    if (done == 0 ? options_.is_stopped() : done < text.size() && has_shutdown_timed_out()) return false;
    keep_alive_if_due();
  }
  return true;
}

bool record_output::has_shutdown_timed_out() {
  if (!options_.is_stopped()) return false;
  const auto now = net::client::clock::now();
  if (!shutdown_deadline_) shutdown_deadline_ = now + shutdown_timeout;
  return now >= *shutdown_deadline_;
}

void record_output::keep_alive_if_due() {
  const auto now = net::client::clock::now();
  next_keep_alive_ = std::min(next_keep_alive_, now + keep_alive_interval);
  if (now < next_keep_alive_ || is_poll_expired_ || options_.member.group.empty()) return;
  next_keep_alive_ = now + keep_alive_interval;
  const auto limit = options_.max_poll_interval.value_or(options_.member.rebalance_timeout);
  is_poll_expired_ = now - last_progress_ >= limit && !options_.is_stopped();
  if (!is_poll_expired_) return keep_alive_();
  ctx_.warn(
      fmt::format("poll timeout expired: standard output is blocked (max.poll.interval.ms={}). Heartbeats "
                  "are suspended, so uncommitted records may be delivered again",
                  limit.count()));
}

std::size_t record_output::write_some(std::string_view text) const {
  pollfd output{terminal_ ? terminal_.get() : STDOUT_FILENO, POLLOUT, 0};
  if (polls_output_) {
    if (::poll(&output, 1, static_cast<int>(keep_alive_interval.count())) <= 0) return 0;
    text = text.substr(0, pipe_write_bytes);
  }
  const auto bytes = ::write(output.fd, text.data(), text.size());
  if (bytes >= 0) return static_cast<std::size_t>(bytes);
  if (errno == EAGAIN || errno == EINTR) return 0;
  sink_.has_write_failed = true;
  throw output_lost();
}

}  // namespace jackdaw::cli
