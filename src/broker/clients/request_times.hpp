// How many requests of each API were answered on a shard, with which errors, and what their time went into.
//
//   arrived --queued--> begun --local--> answered --answer queued--> sent at the end of the batch of events
//                         '--remote--> (another batch)--^
//
// Counting a request costs no look at the clock: its work ends when that of the next one begins, or with the batch.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "jackdaw/base/time.hpp"
#include "jackdaw/broker/reply.hpp"
#include "jackdaw/metrics/time_histogram.hpp"

namespace jackdaw::broker {

// The error codes of one answer, or of many. Nearly all are `none`.
class error_counts {
 public:
  void add(std::int16_t code, std::uint64_t count = 1) {
    if (code == 0) {
      none_ += count;
    } else {
      add_error(code, count);
    }
  }
  error_counts& operator+=(const error_counts& other) {
    none_ += other.none_;
    for (const auto& [code, count] : other.others_) add_error(code, count);
    return *this;
  }
  // `f(code, count)` for each code that occurred.
  template <class F>
  void for_each(F&& f) const {
    if (none_ != 0) f(std::int16_t{0}, none_);
    for (const auto& [code, count] : others_) f(code, count);
  }

 private:
  void add_error(std::int16_t code, std::uint64_t count) {
    const auto found = std::find_if(others_.begin(), others_.end(), [code](const auto& o) { return o.first == code; });
    if (found != others_.end()) {
      found->second += count;
    } else {
      others_.emplace_back(code, count);
    }
  }

  std::uint64_t none_ = 0;
  std::vector<std::pair<std::int16_t, std::uint64_t>> others_;
};

class request_times {
 public:
  static constexpr std::size_t api_keys = 128;
  // In place of an API's key: followers wait for records all the time, so their fetches are told apart.
  static constexpr std::uint16_t followers_fetch = api_keys;
  static constexpr std::size_t rows = api_keys + 1;

  enum part : std::uint8_t {
    total,
    queued,         // behind other requests of the same batch of events
    local,          // worked on here
    remote,         // from its turn to the batch in which it was answered
    answer_queued,  // until that batch ended; and behind answers to earlier requests of its connection
    answer_sent,    // until the peer took it, if it didn't at once
  };
  static constexpr std::size_t parts = 6;

  struct api {
    static constexpr std::size_t versions = 32;
    std::array<std::uint64_t, versions> by_version{};  // the last one has those beyond it, too
    error_counts errors;
    std::array<metrics::time_histogram, parts> times;
  };

  // When the whole request had arrived, when its turn came, and when the batch began in which it was answered.
  struct moments {
    time_point arrived;
    time_point begun;
    time_point resumed;  // `arrived` if that was the same batch
    duration waited{};   // at the client's request, as in a long poll
  };

  void answered(std::size_t row, std::int16_t version, const error_counts& errors, const moments& m) {
    if (row >= rows || version < 0) return;
    auto& a = all_[row];
    if (!a) a = std::make_unique<api>();
    ++a->by_version[std::min(static_cast<std::size_t>(version), api::versions - 1)];
    a->errors += errors;
    untimed_.push_back({a.get(), m, {}});
  }
  // Another request has its turn: the work for those that were answered before has ended.
  void begins(time_point now) noexcept {
    for (; unfinished_ < untimed_.size(); ++unfinished_) untimed_[unfinished_].finished = now;
  }
  void batch_ended(time_point now) {
    if (untimed_.empty()) return;
    begins(now);
    const auto minute = metrics::minute_of(now);
    for (const auto& one : untimed_) {
      time(one, now, minute);
      if (sampled_) sample(one, now, minute);
    }
    untimed_.clear();
    unfinished_ = 0;
  }
  // An answer left after the end of the batch that it was ready in.
  void left_late(const late_answer& a) {
    if (a.about.row >= rows || !all_[a.about.row]) return;
    using metrics::counted_us;
    auto& t = all_[a.about.row]->times;
    const auto minute = metrics::minute_of(a.left);
    t[total].correct(counted_us(a.ready - a.about.arrived), counted_us(a.left - a.about.arrived), minute);
    t[answer_queued].correct(0, counted_us(a.next - a.ready), minute);
    t[answer_sent].add(counted_us(a.left - a.next), minute);
  }

  std::uint64_t answers_to(std::int16_t api_key) const noexcept {
    constexpr std::int16_t fetch = 1;
    const auto count = [this](std::size_t row) {
      std::uint64_t all = 0;
      if (all_[row]) {
        for (const auto of_version : all_[row]->by_version) all += of_version;
      }
      return all;
    };
    return count(static_cast<std::size_t>(api_key)) + (api_key == fetch ? count(followers_fetch) : 0);
  }
  // Latencies of clients' Produce and Fetch requests, by API key, since the previous call. The first call starts the
  // measurement.
  using latency_sample = std::array<metrics::time_distribution, 2>;
  latency_sample take_sample() {
    const auto taken = std::exchange(sampled_, std::make_unique<latency_histograms>());
    return taken ? latency_sample{taken->front().read_all(), taken->back().read_all()} : latency_sample{};
  }
  // Null if no such request was answered.
  const api* find(std::size_t row) const noexcept { return all_[row].get(); }

 private:
  struct untimed {
    api* of;
    moments at;
    time_point finished;
  };

  using latency_histograms = std::array<metrics::time_histogram, 2>;
  void sample(const untimed& one, time_point ended, metrics::clock_minute minute) {
    for (std::size_t key = 0; key < sampled_->size(); ++key) {
      if (one.of == all_[key].get())
        (*sampled_)[key].add(metrics::counted_us(ended - one.at.arrived - one.at.waited), minute);
    }
  }

  static void time(const untimed& one, time_point ended, metrics::clock_minute minute) {
    using metrics::counted_us;
    const auto& m = one.at;
    auto& t = one.of->times;
    t[total].add(counted_us(ended - m.arrived), minute);
    t[queued].add(counted_us(m.begun - m.arrived), minute);
    if (m.resumed == m.arrived) {
      t[local].add(counted_us(one.finished - m.begun), minute);
      t[answer_queued].add(counted_us(ended - one.finished), minute);
    } else {
      t[remote].add(counted_us(m.resumed - m.begun), minute);
      t[answer_queued].add(counted_us(ended - m.resumed), minute);
    }
  }

  std::array<std::unique_ptr<api>, rows> all_;
  std::unique_ptr<latency_histograms> sampled_;
  std::vector<untimed> untimed_;  // answered in this batch
  std::size_t unfinished_ = 0;    // of those, the first whose work isn't known to have ended
};

}  // namespace jackdaw::broker
