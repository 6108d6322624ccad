// The records that wait for the writer. Each series has its own memory and files, so that reads cannot displace
// changes, and a client without permissions can displace neither. Not thread-safe.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <tuple>

#include "jackdaw/audit/record.hpp"
#include "jackdaw/audit/sink.hpp"

namespace jackdaw::audit {

enum class series : std::uint8_t {
  changes,  // admin changes, and the sign-ons that identify their principals
  activity,
  attempts,  // denials, failures, and anonymous or excess requests without a resource
};

class record_queue {
 public:
  static constexpr std::size_t max_resources_per_record = 100;
  // The rate limits apply between two calls of reset_rate_limits. A large record counts once per KiB.
  static constexpr std::size_t max_attempts_per_client = 1000;
  static constexpr std::size_t max_attempts = 5000;
  // A client can record this many attempts even if other clients have reached `max_attempts`.
  static constexpr std::size_t min_attempts_per_client = 3;
  // A principal's further authentications and requests without a resource are attempts, because they need no
  // permission.
  static constexpr std::size_t max_unprivileged_per_principal = 50;
  // Further clients share one limit and one count.
  static constexpr std::size_t max_clients = 1000;

  explicit record_queue(std::size_t max_bytes_per_series) : max_bytes_(max_bytes_per_series) {}

  // Splits a record that has many resources.
  void push(record entry);
  // Ends with a count of the records that were dropped since the previous call. Dropped attempts count as activity.
  std::deque<record> take(series which);
  bool empty() const noexcept;

  // Queues a count for each client that exceeded a rate limit.
  void report_suppressed();
  void reset_rate_limits();
  const sink_statistics& statistics() const noexcept { return statistics_; }

 private:
  struct waiting {
    std::deque<record> records;
    std::size_t bytes = 0;
    record dropped{.count = 0};
  };
  struct client {
    std::size_t used = 0;
    record suppressed{.count = 0};
  };
  // Whether the attempt is an authentication, its result, the principal and the host.
  using client_key = std::tuple<bool, outcome, std::string, std::string>;

  waiting& waiting_in(series which) noexcept { return waiting_[static_cast<std::size_t>(which)]; }
  void enqueue(series which, record entry);
  bool exceeds_unprivileged_limit(const record& entry);
  bool admit_attempt(const record& entry);

  std::size_t max_bytes_;
  std::array<waiting, 3> waiting_;
  std::map<client_key, client> clients_;
  std::map<std::string, std::size_t> unprivileged_used_;  // by principal
  std::size_t attempts_used_ = 0;
  sink_statistics statistics_;
};

}  // namespace jackdaw::audit
