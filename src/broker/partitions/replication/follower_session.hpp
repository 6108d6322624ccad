// The partitions of one replica fetcher, named by an incremental fetch session (KIP-227): a request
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
#include "follower_position.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/protocol/messages/fetch.hpp"

namespace jackdaw::broker {

class follower_session {
 public:
  using request_number = std::uint64_t;

  explicit follower_session(std::size_t named_max) : named_max_(named_max) {}

  // Fetches the partition from `at` on; leave() ends that.
  void follow(const partition_key& key, const fetch_position& at);
  void leave(const partition_key& key);
  // The owner has records to append. The partition is not named again until it has a new fetch ID.
  void hold(const partition_key& key);
  // The leader continues after the records that the owner has to append, so this fetch's next positions only
  // acknowledge them.
  void stream(const partition_key& key);
  // Leaves the matching partitions that are not held, and returns their positions.
  using positions = std::vector<std::pair<partition_key, fetch_position>>;
  positions leave_if(unique_function<bool(const partition_key&)> matches);

  // No partition is wanted.
  bool is_empty() const noexcept { return wanted_ == 0; }
  bool is_established() const noexcept { return id_ != 0; }
  // The next request would say something that the leader doesn't know.
  bool has_news() const noexcept { return !news_.empty(); }

  // Names in `request` the partitions that changed, at most as many as one request may, each with
  // `partition_max_bytes`. Returns the request's number. Encode the request before the next call.
  request_number next(protocol::fetch_request& request, std::int32_t partition_max_bytes);
  // An answer without an error was handled. The answers of one session come in the order of its requests.
  void answered(std::int32_t session_id);
  // The partition's current fetch, if the leader knew of it after that request; otherwise null.
  const fetch_position* awaited_fetch(const partition_key& key, request_number number) const noexcept;
  // The leader has forgotten the session, or may know another state of it: the next request begins a new one.
  void lost();

 private:
  struct entry {
    fetch_position at;
    bool is_wanted = false;
    bool is_held = false;
    bool is_streaming = false;
    bool is_known = false;                // to the leader, perhaps with another position
    bool is_listed = false;               // in news_
    request_number requested_in = never;  // the first request that named `at.fetch_id`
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
  std::vector<std::byte> orders_;  // the last request has a view of it
  std::vector<std::byte> stored_;  // the same
};

}  // namespace jackdaw::broker
