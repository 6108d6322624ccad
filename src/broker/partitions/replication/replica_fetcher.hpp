// One connection and fetch session to a leader, shared by a group of owner shards (replica_fetcher_placement.hpp).
//
// The fetcher lends each response to the owners of its partitions, and waits briefly for their next positions so that
// one request carries them all. The leader delays its response until it has data. A position that arrives later goes
// into a second request, which ends that wait. If the leader offers a window, several requests wait there instead.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "context/node_pools.hpp"
#include "context/shard_context.hpp"
#include "follower_quota_queue.hpp"
#include "follower_session.hpp"
#include "jackdaw/base/backoff.hpp"
#include "jackdaw/metrics/recent_sum.hpp"
#include "jackdaw/protocol/fetch_window.hpp"
#include "write_load.hpp"

namespace jackdaw::broker {

// A response and the resources reserved for it. The last shard to finish with it releases them.
struct replica_response {
  std::shared_ptr<node_pools> pools;  // outlives the reservations
  budget_lease memory;
  std::vector<shared_rate::reservation> quota;
  std::shared_ptr<buffer> frame;
  protocol::fetch_response body;
};

struct fetched_partition {
  partition_key key;
  std::uint64_t fetch_id;
  const protocol::fetch_response::partition_data* data;
  // The entry has records, an error or a diverging epoch. The owner must fetch again or leave.
  bool ends_fetch;
  protocol::stream_position position;
};

// One owner's part of a response.
struct fetch_delivery {
  broker_id leader;
  std::shared_ptr<const replica_response> response;
  std::vector<fetched_partition> partitions;
};

// Used only by the shard that hosts it.
class replica_fetcher {
 public:
  using deliver_function = unique_function<void(shard_id owner, fetch_delivery)>;

  replica_fetcher(shard_context& shard, broker_id leader, deliver_function deliver);
  replica_fetcher(const replica_fetcher&) = delete;
  replica_fetcher& operator=(const replica_fetcher&) = delete;
  ~replica_fetcher();

  // Without `fetch`, removes the partition.
  void update(shard_id owner, const partition_key& key, const std::optional<partition_fetch>& fetch);
  // Another shard has finished with a response of this size.
  void released(shard_id owner, std::size_t response_bytes);
  void send_if_due(std::uint32_t fetchers_per_leader);
  bool is_unused() const noexcept;
  double requests_per_second(time_point now) { return requests_.per_second(now); }

 private:
  // Another shard that still holds responses.
  struct borrower {
    std::size_t bytes = 0;
    bool is_awaited = true;
    std::optional<follower_session::positions> suspended;
  };

  bool can_send() const noexcept;
  std::size_t window() const noexcept;
  std::vector<shared_rate::reservation> admit_throttled(std::size_t response_bytes);
  void suspend_backlogged_owners();
  void resume(borrower& owner);
  std::size_t response_bytes_max() const noexcept;
  std::size_t guaranteed_bytes(std::uint32_t fetchers_per_leader) const noexcept;
  void send(std::vector<shared_rate::reservation> quota, std::size_t guaranteed);
  void on_response(follower_session::request_number number, const std::shared_ptr<replica_response>& response);
  void distribute(follower_session::request_number number, const std::shared_ptr<replica_response>& response);
  void lend(shard_id owner, std::size_t bytes);
  void reset_session();
  void failed();
  void arm_request_timeout();
  void schedule_timeout_check();
  void check_request_timeout();
  void start_delay(timer_queue::handle& timer, duration length);

  shard_context& shard_;
  broker_id leader_;
  deliver_function deliver_;
  follower_session session_;
  follower_quota_queue throttled_;
  std::map<shard_id, borrower> borrowers_;
  // Requests in flight. Replaced with the session, which invalidates their callbacks.
  std::shared_ptr<std::size_t> in_flight_ = std::make_shared<std::size_t>(0);
  bool holds_quota_ = false;  // the latest request does
  bool is_window_offered_ = false;
  bool has_window_ = false;         // the latest request is part of one
  bool is_session_denied_ = false;  // the leader has no slot for it
  std::size_t last_response_bytes_ = 0;
  std::optional<time_point> response_deadline_;  // while a request is in flight
  backoff retries_ = backoff::up_to(duration_of_ms(shard_.config().replica_fetch_backoff_ms));
  broker_epoch epoch_{};  // of this broker's registration when the session began
  timer_queue::handle backoff_{};
  timer_queue::handle request_timeout_{};  // due no later than response_deadline_, and outlives many requests
  timer_queue::handle owner_timeout_{};
  timer_queue::handle quota_delay_{};
  metrics::recent_sum requests_;
  write_load load_;
};

}  // namespace jackdaw::broker
