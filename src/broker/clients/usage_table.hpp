// The heaviest clients of a shard, in bounded memory. Pure: the caller passes the time.
//
// This is Space-Saving with batch eviction. An entry's rank is its load, plus the highest rank that had been evicted
// when it was added. A full table evicts its lower half, so an update takes amortized constant time.
//
// Error bound: counts are never too high. An entry's load is too low by at most max_error(), and a key without an entry
// had at most that load. max_error() is 0 while the keys fit, and at most 4 / capacity of the table's load in the last
// three windows.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/time.hpp"
#include "jackdaw/protocol/usage_tag.hpp"
#include "usage_counts.hpp"

namespace jackdaw::broker {

struct usage_counts {
  std::uint64_t bytes_in = 0;
  std::uint64_t bytes_out = 0;
  std::uint64_t requests = 0;
  std::uint64_t throttle_ms = 0;
  // Byte rate quotas limit only records.
  std::uint64_t record_bytes_in = 0;
  std::uint64_t record_bytes_out = 0;
  std::uint64_t other_load = 0;  // of requests that transferred no records

  std::uint64_t load() const noexcept { return bytes_in + bytes_out + requests * protocol::load_per_request; }
  usage_counts& operator+=(const usage_counts& more) noexcept {
    bytes_in += more.bytes_in;
    bytes_out += more.bytes_out;
    requests += more.requests;
    throttle_ms += more.throttle_ms;
    record_bytes_in += more.record_bytes_in;
    record_bytes_out += more.record_bytes_out;
    other_load += more.other_load;
    return *this;
  }
};

struct usage_key {
  std::string_view principal;
  std::string_view client_id;
  uuid topic{};  // zero in a table of totals

  bool operator==(const usage_key&) const = default;
};

// The connection that a request came from.
struct usage_source {
  const std::string& address;
  const std::string& software_name;
  const std::string& software_version;
};

struct usage_entry {
  std::string principal;
  std::string client_id;
  uuid topic;
  bool is_truncated = false;  // the principal or the client ID is only a prefix
  // Of the most recent connection.
  std::string address;
  std::string software_name;
  std::string software_version;
  usage_counts current;
  usage_counts previous;
  // In any window. Meaningful only with a topic, where every request is a write or a read.
  bool has_written = false;
  bool has_read = false;
  time_point last_seen{};

  usage_key key() const noexcept { return {principal, client_id, topic}; }
  usage_counts recent() const noexcept { return usage_counts(current) += previous; }
};

class usage_table {
 public:
  static constexpr std::size_t default_capacity = 1024;
  static constexpr std::size_t name_bytes_max = 255;
  static constexpr duration window = std::chrono::seconds(10);

  explicit usage_table(std::size_t capacity = default_capacity) : capacity_(capacity) {}

  void add(const usage_key& key, const usage_source& source, const usage_counts& more, time_point now,
           usage_hint& hint);
  // Idle entries stay until their space is needed. The pointers are valid until the next add().
  std::vector<const usage_entry*> entries(time_point now);
  // Applies to the last result of entries().
  std::uint64_t max_error() const noexcept { return evicted_rank_ + previous_evicted_rank_; }
  // The period that usage_entry::recent() covers: the previous window and the elapsed part of the current one.
  static duration covered(time_point now) noexcept { return window + now.time_since_epoch() % window; }

 private:
  struct slot {
    usage_entry entry;
    std::uint64_t rank = 0;
    std::size_t hash = 0;
    bool is_used = false;
  };
  static constexpr std::uint32_t no_slot = UINT32_MAX;

  void start_window(time_point now);
  std::uint32_t find_or_insert(const usage_key& key, const usage_source& source);
  std::uint32_t& bucket_of(const usage_key& key, std::size_t hash) noexcept;
  std::uint32_t take_slot();
  void evict_lower_half();

  std::size_t capacity_;
  std::vector<slot> slots_;
  std::vector<std::uint32_t> free_;
  // Linear probing, rebuilt after each eviction, so that a stream of new clients allocates nothing.
  std::vector<std::uint32_t> index_;
  time_point window_end_{};
  std::uint64_t evicted_rank_ = 0;
  std::uint64_t previous_evicted_rank_ = 0;
};

// Totals have their own tables. They find a client that spreads its load over many topics, and a principal that spreads
// its load over many client IDs.
struct shard_usage {
  usage_table principals;
  usage_table clients;
  usage_table topics;
  time_point started{};

  // Counts one request. The record bytes in `total` are taken from `by_topic`.
  void count(const usage_key& client, const usage_source& source, usage_counts total, request_topics& by_topic,
             time_point now, usage_hints& hints);
};

}  // namespace jackdaw::broker
