// Writes a sink's text to standard output without blocking, so that a consumer stays in its group behind a slow pipe.
#pragma once

#include <deque>
#include <functional>
#include <set>

#include "jackdaw/net/unique_fd.hpp"
#include "topic_reader.hpp"

namespace jackdaw::cli {

class record_output {
 public:
  // `keep_alive` is called regularly during a slow write, until the output has accepted nothing for
  // max.poll.interval.ms. The other arguments outlive this object.
  record_output(context& ctx, const reading_options& options, record_sink& sink, std::function<void()> keep_alive);

  // Passes the record to the sink, and throws only if the sink does. May write the preceding records.
  void add(const read_record& record);
  // Throws if a write has failed. After a stop signal, discards the records that the output does not accept.
  void flush();

  // How many of the most recently added records are not completely written.
  std::size_t unwritten_records() const noexcept { return unwritten_records_; }
  // False after a failed write, or once records were discarded.
  bool is_open() const noexcept { return is_open_; }

  // Waits until the pipe is empty or closed, but at most `shutdown_timeout` after a stop signal.
  void drain_pipe();
  // How many of the most recently added records had not been read from the pipe at the last flush or drain.
  std::size_t unread_records() const noexcept { return unread_.empty() ? 0 : added_records_ - unread_.front().index; }
  // Moves each position back to its partition's first unread record.
  void rewind_to_unread(net::group_positions& positions) const;
  void forget_unread() noexcept { unread_.clear(); }

 private:
  struct piped_record {
    std::size_t index;
    std::size_t end_byte;
    const std::string* topic;  // in topics_
    partition_id partition;
    offset at;
  };

  void track(const read_record& record);
  bool update_unread();
  bool has_shutdown_timed_out();
  void keep_alive_if_due();
  void write_prefix(std::size_t bytes);
  bool write_text(std::string_view text);
  std::size_t write_some(std::string_view text) const;

  context& ctx_;
  const reading_options& options_;
  record_sink& sink_;
  std::function<void()> keep_alive_;
  net::unique_fd terminal_;  // a non-blocking descriptor, if the output is a terminal
  bool polls_output_ = true;
  bool is_open_ = true;
  bool is_pipe_ = false;
  bool is_poll_expired_ = false;
  std::deque<piped_record> unread_;
  std::set<std::string, std::less<>> topics_;
  std::size_t added_records_ = 0;
  std::size_t taken_bytes_ = 0;  // from the sink
  std::size_t written_bytes_ = 0;
  net::client::clock::time_point last_progress_;
  std::optional<net::client::clock::time_point> shutdown_deadline_;
  std::size_t unwritten_records_ = 0;
  net::client::clock::time_point next_keep_alive_ = net::client::clock::time_point::max();
  std::optional<failure> failure_;
};

}  // namespace jackdaw::cli
