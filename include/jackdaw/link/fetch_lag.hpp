// How far a mirror partition is behind, in time. It uses only this broker's clock, because record timestamps are the
// producers' choice.
#pragma once

#include <optional>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::link {

class fetch_lag {
 public:
  // An idle fetch waits at the source, which would respond as soon as it had a record. So a mirror that was up to date
  // this recently counts as up to date.
  static constexpr duration idle_fetch_time = std::chrono::seconds(2);

  explicit fetch_lag(time_point now) : complete_at_(now) {}

  void source_ends_at(offset end, time_point now);
  // The source's end was still the same at this time.
  void confirm(time_point at);
  void mirror_ends_at(offset end);

  offset source_end() const noexcept { return source_end_; }  // -1: unknown
  // The time since the mirror last had everything that the source had.
  duration lag(time_point now) const noexcept;
  // False while the mirror has not caught up since this object was created, so that its lag may be older.
  bool is_exact() const noexcept { return is_exact_; }
  // Whether the mirror has reached an end of the source since this object was created.
  bool has_caught_up() const noexcept { return has_caught_up_; }
  duration idle_time(time_point now) const noexcept { return now - moved_at_; }

 private:
  struct sample {
    offset end;
    time_point at;
  };
  bool is_caught_up() const noexcept { return source_end_ != no_offset && mirror_end_ >= source_end_; }
  void advance();

  offset source_end_ = no_offset;
  offset mirror_end_ = no_offset;
  time_point moved_at_{};
  time_point confirmed_at_{};
  time_point complete_at_;
  bool is_exact_ = false;
  bool has_caught_up_ = false;
  std::optional<sample> goal_;  // so that the lag is bounded even if the mirror never catches up completely
};

}  // namespace jackdaw::link
