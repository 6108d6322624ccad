// Writes a sink's text to standard output without blocking, so that a consumer stays in its group behind a slow pipe.
#pragma once

#include <functional>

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

 private:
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
  std::size_t unwritten_records_ = 0;
  net::client::clock::time_point next_keep_alive_ = net::client::clock::time_point::max();
  std::optional<failure> failure_;
};

}  // namespace jackdaw::cli
