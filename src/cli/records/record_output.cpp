#include "record_output.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <climits>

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
  }
}

void record_output::add(const read_record& record) {
  const auto before = sink_.text.size();
  const auto added = attempt([&] { sink_.add(record); });
  if (!added) sink_.text.resize(before);
  // Writes end at record boundaries, so that a consumer that stops knows exactly what it has written.
  if (sink_.text.size() > (polls_output_ ? pipe_write_bytes : file_write_bytes)) write_prefix(before);
  ++unwritten_records_;
  if (!added) throw failure(added.error());
}

void record_output::flush() {
  sink_.flush();
  write_prefix(sink_.text.size());
  next_keep_alive_ = net::client::clock::time_point::max();
  if (is_open_) return;
  sink_.text.clear();
  sink_.discarded_records = unwritten_records_;
  if (failure_) throw failure(*failure_);
}

void record_output::write_prefix(std::size_t bytes) {
  if (is_open_ && bytes != 0) {
    const auto written = attempt([&] { return write_text(std::string_view(sink_.text).substr(0, bytes)); });
    if (!written) failure_ = written.error();
    is_open_ = written && *written;
    sink_.text.erase(0, bytes);
  }
  if (is_open_) unwritten_records_ = 0;
}

// False if the consumer was stopped first.
bool record_output::write_text(std::string_view text) {
  auto last_progress = net::client::clock::now();
  auto last_running = last_progress;
  next_keep_alive_ = std::min(next_keep_alive_, last_progress + keep_alive_interval);
  bool is_expired = false;
  for (std::size_t done = 0; done < text.size();) {
    const auto bytes = write_some(text.substr(done));
    const auto now = net::client::clock::now();
    done += bytes;
    if (bytes != 0) last_progress = now;
    if (!options_.is_stopped()) {
      last_running = now;
    } else if (done == 0 || (done < text.size() && now - last_running >= shutdown_timeout)) {
      return false;
    }
    if (now < next_keep_alive_ || is_expired || options_.member.group.empty()) continue;
    next_keep_alive_ = now + keep_alive_interval;
    is_expired = now - last_progress >= options_.member.rebalance_timeout;
    if (is_expired) {
      ctx_.note(
          fmt::format("poll timeout expired: standard output is blocked (max.poll.interval.ms={}). Heartbeats "
                      "are suspended, so uncommitted records may be delivered again",
                      options_.member.rebalance_timeout.count()));
    } else {
      keep_alive_();
    }
  }
  return true;
}

std::size_t record_output::write_some(std::string_view text) const {
  pollfd output{terminal_ ? terminal_.get() : STDOUT_FILENO, POLLOUT, 0};
  if (polls_output_) {
    if (::poll(&output, 1, static_cast<int>(keep_alive_interval.count())) <= 0) return 0;
    text = text.substr(0, pipe_write_bytes);
  }
  const auto bytes = ::write(output.fd, text.data(), text.size());
  if (bytes >= 0) return static_cast<std::size_t>(bytes);
  if (errno != EAGAIN && errno != EINTR) throw output_lost();
  return 0;
}

}  // namespace jackdaw::cli
