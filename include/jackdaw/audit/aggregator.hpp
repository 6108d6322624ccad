// Counts repeated data access, so that the size of the audit log depends on time and not on the number of requests.
// Each shard has its own aggregator. It is not thread-safe.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>

#include "jackdaw/audit/record.hpp"
#include "jackdaw/audit/sink.hpp"

namespace jackdaw::audit {

// Accesses that are equal in all fields share a count. The views only need to stay valid during the call.
struct access {
  std::string_view principal{};
  std::span<const std::string> groups{};
  std::string_view token_id{};
  std::string_view host{};
  std::string_view listener{};
  std::string_view client_id{};
  std::string_view mechanism{};
  access_path path = access_path::kafka;
  std::string_view operation{};
  activity action = activity::other;
  std::string_view resource_type{};  // empty: the request has no resource
  std::string_view resource_name{};
  outcome result = outcome::success;
  std::string_view error{};
  std::string_view detail{};
};

// The caller adds the resources, because a record can have several.
record record_of(const access& key, timestamp_ms time);

class aggregator {
 public:
  // The ranges of reads are exact: a count is submitted early when a partition has this many.
  static constexpr std::size_t max_read_ranges = 64;
  // Producers that share a partition would need a range for each request, so further ones are widened.
  static constexpr std::size_t max_write_ranges = 8;

  // `out` must outlive the aggregator. `max_bytes` is the approximate memory limit. At the limit, each new kind of
  // access is submitted without aggregation. Requests that need no permission, denials and failures can use only a
  // quarter of the memory.
  explicit aggregator(sink& out, std::size_t max_bytes = 16 << 20) : out_(out), max_bytes_(max_bytes) {}

  // Submits the first access immediately. A repeated access only updates a count and the ranges, and allocates memory
  // only if it has more ranges than any earlier interval.
  void add(const access& key, timestamp_ms now, std::span<const offset_range> ranges = {});
  // Submits the counts, and forgets the accesses that did not occur since the previous call. Call it every
  // sink::aggregation_interval() while !empty(), and when the shard stops.
  void flush();
  bool empty() const noexcept { return entries_.empty(); }

 private:
  struct entry {
    record pending;  // its count is 0 if everything was submitted
    std::size_t bytes = 0;
    bool is_active = true;
  };

  void remember(std::size_t hash, const record& first);
  std::size_t& bytes_of(const record& kind) noexcept;
  bool has_space(const record& kind, std::size_t bytes) noexcept;

  sink& out_;
  std::size_t max_bytes_;
  std::size_t success_bytes_ = 0;
  std::size_t other_bytes_ = 0;
  std::unordered_multimap<std::size_t, entry> entries_;  // by the hash of the access
};

}  // namespace jackdaw::audit
