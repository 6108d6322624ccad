// The partitions that one shard fetches from one leader, named by an incremental fetch session (KIP-227): a request
// names only those that changed since the last one. Pure.
//
//   none --full request--> beginning --answer with an id--> established --what changed--> established
//     ^                        | without an id: the leader has no room    | the leader forgets the session, or answers
//     '------------------------'<-----------------------------------------' are lost
//
// A first request that would be too large names a part of the partitions; the rest follows as changes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <unordered_map>
#include <vector>

#include "context/partition_key.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/protocol/messages/fetch.hpp"

namespace jackdaw::broker {

// From which offset a follower fetches a partition, and what the leader learns of the follower's log.
struct fetch_position {
  leader_epoch epoch;  // the leader's
  offset from;         // this broker has all records before it
  leader_epoch last_fetched;
  offset log_start;
  bool operator==(const fetch_position&) const noexcept = default;
};

class follower_session {
 public:
  using request_number = std::uint64_t;

  explicit follower_session(std::size_t named_max) : named_max_(named_max) {}

  // Fetches the partition from `at` on; leave() ends that.
  void follow(const partition_key& key, const fetch_position& at);
  void leave(const partition_key& key);

  // No partition is wanted.
  bool is_empty() const noexcept { return wanted_ == 0; }
  bool is_established() const noexcept { return id_ != 0; }
  // The next request would say something that the leader doesn't know.
  bool has_news() const noexcept { return !news_.empty(); }

  // Names in `request` the partitions that changed, at most as many as one request may, each with
  // `partition_max_bytes`. Returns the request's number.
  request_number next(protocol::fetch_request& request, std::int32_t partition_max_bytes);
  // An answer without an error was handled. The answers of one session come in the order of its requests.
  void answered(std::int32_t session_id);
  // Whether the answer to that request is about the position from which the partition is wanted.
  bool is_awaited(const partition_key& key, request_number number) const noexcept;
  // The leader has forgotten the session, or may know another state of it: the next request begins a new one.
  void lost();

 private:
  struct entry {
    fetch_position at;
    bool is_wanted = false;
    bool is_known = false;                // to the leader, perhaps with another position
    bool is_listed = false;               // in news_
    request_number requested_in = never;  // the request that named `at`
  };
  static constexpr request_number never = UINT64_MAX;

  void list(const partition_key& key, entry& e);
  void name(protocol::fetch_request& request, std::vector<partition_key>& wanted, std::int32_t partition_max_bytes);

  std::size_t named_max_;
  std::int32_t id_ = 0;     // 0: none
  std::int32_t epoch_ = 0;  // of the next request; 0: a full one
  request_number last_ = 0;
  std::size_t wanted_ = 0;
  std::unordered_map<partition_key, entry, partition_key_hash> entries_;
  std::deque<partition_key> news_;
};

}  // namespace jackdaw::broker
