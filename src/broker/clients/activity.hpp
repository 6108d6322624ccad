// What a shard does, as `jackdaw top` shows it (docs/development/formats/activity.md).
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "jackdaw/base/corrupt_replica.hpp"
#include "jackdaw/base/disk_problem.hpp"
#include "jackdaw/base/memory_use.hpp"
#include "jackdaw/base/store_problems.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/base/unready_leader.hpp"
#include "jackdaw/broker/environment.hpp"
#include "jackdaw/broker/shard_options.hpp"
#include "jackdaw/metrics/recent_sum.hpp"
#include "request_times.hpp"

namespace jackdaw::broker {

struct slow_request {
  timestamp_ms began;  // when the whole request had arrived
  duration took{};     // until its answer was handed over, without what request::did_wait() was told
  std::int16_t api_key = 0;
  std::int16_t api_version = 0;
  std::string client_id;  // its beginning, if it is very long
  std::string peer_address;
  std::uint64_t request_bytes = 0;
  std::uint64_t answer_bytes = 0;
};

// The slowest requests of the last few minutes. Once it is full of slower ones, looking at a request costs two
// comparisons.
class slowest_requests {
 public:
  static constexpr std::size_t capacity = 32;
  static constexpr duration kept_for = std::chrono::minutes(5);
  // Faster requests are of no interest.
  static constexpr duration least = std::chrono::milliseconds(1);

  // Whether add() would keep a request that took so long.
  bool wants(duration took, time_point now) const noexcept {
    return took >= least && (rows_.size() < capacity || took > fastest_ || now - oldest_ >= kept_for);
  }
  // To make room, requests that ended before `kept_for` go first, then the fastest.
  void add(slow_request r, time_point now);
  // The slowest first.
  std::vector<slow_request> list(time_point now) const;

 private:
  struct row {
    slow_request request;
    time_point ended;
  };
  std::vector<row> rows_;
  duration fastest_{};   // of rows_
  time_point oldest_{};  // of rows_
};

// The long process pauses of the last few minutes (node/process_pause.hpp).
class recent_pauses {
 public:
  static constexpr duration kept_for = std::chrono::minutes(5);
  // An overloaded machine causes shorter ones.
  static constexpr duration least = std::chrono::seconds(1);

  void add(duration pause, time_point now);
  std::vector<duration> list(time_point now) const;

 private:
  std::vector<std::pair<time_point, duration>> rows_;  // by the end of the pause
};

// Answers of each api, by key.
class answer_counts {
 public:
  static constexpr std::size_t keys = 128;

  void add(std::int16_t key, std::uint64_t count = 1) noexcept {
    if (const auto at = static_cast<std::size_t>(key); at < keys) counts_[at] += count;
  }
  std::uint64_t of(std::int16_t key) const noexcept {
    const auto at = static_cast<std::size_t>(key);
    return at < keys ? counts_[at] : 0;
  }

 private:
  std::array<std::uint64_t, keys> counts_{};
};

// Each shard has one. Answers that close their connection don't count.
struct activity {
  std::uint64_t accepted = 0;  // connections, since the start
  slowest_requests slowest;
  recent_pauses pauses;  // only on shard 0
  request_times times;
  metrics::recent_sum busy;  // seconds in which the shard worked
  struct connection_changes {
    metrics::recent_sum opened;
    metrics::recent_sum closed;
    std::uint64_t refused_logins = 0;
  };
  std::map<std::string, connection_changes, std::less<>> connections;  // by listener
  std::set<std::string> confirmed_listeners;                           // a client has used their advertised address
};

// The activity of one shard, or of several together, at one time.
struct activity_report {
  std::uint64_t connections = 0;
  std::uint64_t accepted = 0;
  std::uint64_t received_bytes = 0;
  std::uint64_t sent_bytes = 0;
  answer_counts answered;
  std::vector<std::pair<std::string_view, memory_use>> memory;  // by kind of work; names are literals
  std::vector<slow_request> slowest;                            // the slowest first, at most `capacity`
  std::vector<shown_certificate> certificates;                  // of the process
  store_problems store;
  delayed_uploads delayed;
  bool lacks_shards = false;  // a stalled shard did not report
  std::set<std::string> confirmed_listeners;
  std::vector<corrupt_replica> corrupt;
  std::vector<unready_leader> unready_leaders;
  std::vector<duration> pauses;
  std::vector<disk_problem> disks;

  void add(activity_report other);
};

// A client id as it is kept: at most so many bytes of whole characters.
std::string_view cut_client_id(std::string_view id) noexcept;

}  // namespace jackdaw::broker
