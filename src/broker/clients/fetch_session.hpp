// Incremental fetch sessions (KIP-227): what a client fetches is remembered, so that a request names only what
// changed and an answer only what is new. Pure state; one cache per shard.
//
// A fetch looks only at partitions that are *due*: the client named them, it hasn't seen or got all that there was, or
// their owners say that there is news. So a fetch costs what changed, whatever the size of the session.
#pragma once

#include <cstdint>
#include <list>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "context/fetch_target.hpp"
#include "context/session_pools.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/memory_use.hpp"
#include "jackdaw/base/random.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/base/unique_function.hpp"

namespace jackdaw::broker {

class fetch_session {
 public:
  static constexpr std::int32_t epoch_final = -1;   // no session wanted; ends the one named
  static constexpr std::int32_t epoch_initial = 0;  // start one
  // A partition's place in the session; a forgotten partition's place is given to another one.
  using slot = std::uint32_t;

  // What the client last saw of a partition: an incremental answer leaves out what didn't change.
  struct entry {
    fetch_target target;
    offset high_watermark_sent{-1};
    offset log_start_sent{-1};
    // A follower got records of this partition, and hasn't named its next offset since.
    bool was_given = false;
  };

  // `number` names it for the owners of its partitions.
  fetch_session(std::int32_t id, bool by_topic_id, std::uint64_t number)
      : id_(id), by_topic_id_(by_topic_id), number_(number) {}

  std::int32_t id() const noexcept { return id_; }
  bool by_topic_id() const noexcept { return by_topic_id_; }
  std::uint64_t number() const noexcept { return number_; }
  std::size_t size() const noexcept { return index_.size(); }
  // About what it takes of memory.
  std::size_t bytes() const noexcept { return bytes_; }
  // The epoch that the client's next request must carry.
  std::int32_t next_epoch() const noexcept { return next_epoch_; }
  void advance_epoch() noexcept { next_epoch_ = next_epoch_ == INT32_MAX ? 1 : next_epoch_ + 1; }

  // Its newest fetch that isn't answered yet, 0 if none. A follower that wants more asks again before it is answered.
  std::uint64_t fetch = 0;
  bool had_late_read = false;  // a read returned after its fetch had been completed
  duration linger{};           // jackdaw.replica.linger.ms for a follower, else zero
  time_point records_sent_at{};

  // The shards that watch partitions for this session.
  std::set<shard_id> owners;

  // The partition is due then.
  void put(fetch_target target, bool by_replica = false);
  // Returns what the session had of the partition, if it had it.
  std::optional<fetch_target> forget(const uuid& topic_id, const std::string& topic_name, partition_id partition);
  // Null when the partition was forgotten meanwhile.
  entry* find(slot at, const fetch_target& target);

  // Puts the partition behind those that are due already.
  void set_due(slot at);
  // The session's fetches wait for so many bytes. Owners of partitions know the most that was ever wanted; when it
  // grows they have to hear of it, so all partitions are due.
  void want_bytes(std::int64_t bytes);
  // Owners of partitions also know which records the session waits for: when that changes, all partitions are due.
  void want_committed(bool read_committed);
  std::int64_t wanted_bytes() const noexcept { return wanted_bytes_; }
  // Returns the partitions that are due, in their order. They aren't due afterwards.
  std::vector<slot> take_due();
  const entry& at(slot s) const { return places_[s].value; }

 private:
  void set_all_due();

  struct key {
    uuid topic_id;
    std::string topic_name;  // only when fetched by name
    partition_id partition;
    bool operator==(const key&) const = default;
  };
  struct key_hash {
    std::size_t operator()(const key& k) const noexcept {
      return std::hash<uuid>{}(k.topic_id) * 31 + std::hash<std::string>{}(k.topic_name) * 7 +
             std::hash<partition_id>{}(k.partition);
    }
  };
  struct place {
    entry value;
    bool is_used = false;
    bool is_due = false;  // in due_, perhaps for an earlier partition of this place
  };
  key key_of(const uuid& topic_id, const std::string& topic_name, partition_id partition) const {
    return by_topic_id_ ? key{topic_id, {}, partition} : key{{}, topic_name, partition};
  }

  static std::size_t cost_of(const fetch_target& target) noexcept;

  std::int32_t id_;
  bool by_topic_id_;
  std::uint64_t number_;
  std::int32_t next_epoch_ = 1;
  bool read_committed_ = false;
  std::int64_t wanted_bytes_ = 1;
  std::size_t bytes_ = sizeof(fetch_session);
  std::vector<place> places_;
  std::vector<slot> free_;
  std::vector<slot> due_;
  std::unordered_map<key, slot, key_hash> index_;
};

// One shard's sessions, within the node's pools. If a pool is full, a new session replaces one that was unused for
// `idle`; otherwise the fetch is served without a session, as in Kafka. Idle sessions on other shards are evicted
// asynchronously, so the client gets its session with a later fetch.
class fetch_session_cache {
 public:
  struct callbacks {
    unique_function<void(const fetch_session&)> ended;
    unique_function<void()> evict_on_all_shards;  // must not call evict_idle synchronously
  };
  fetch_session_cache(fetch_session_pools& pools, shard_id shard, duration idle, callbacks notify)
      : pools_(pools),
        idle_(idle),
        use_{0, shard == shard_id{0} ? pools.consumers.bytes.limit() : 0, 0},
        notify_(std::move(notify)) {}

  // Null when there is no such session.
  std::shared_ptr<fetch_session> find(std::int32_t id, time_point now);
  // Null when no session has that number.
  fetch_session* find_numbered(std::uint64_t number) const noexcept;
  struct wanted {
    bool by_topic_id = false;
    bool is_replica = false;
    std::uint64_t number = 0;
  };
  // Null when the cache is full of sessions in use.
  std::shared_ptr<fetch_session> create(const wanted& w, random_source& random, time_point now);
  // Called after partitions were put into a session or forgotten. False when all sessions together are too large, and
  // none can make room: then this one is removed.
  bool keep(const fetch_session& session, time_point now);
  void evict_idle(time_point now);
  void remove(std::int32_t id);
  void remove_numbered(std::uint64_t number);
  std::size_t size() const noexcept { return sessions_.size(); }
  // Metrics sum over the shards, so only shard 0 reports the limit.
  const memory_use& use() const noexcept { return use_; }
  // Sessions that had to make room for others, since the start.
  std::uint64_t evicted() const noexcept { return evicted_; }

 private:
  bool evict_oldest_if_idle(time_point now);
  // Evicts idle sessions as needed.
  budget_lease acquire(shared_budget& from, std::size_t amount, time_point now);

  struct slot {
    std::shared_ptr<fetch_session> session;
    budget_lease place;
    budget_lease bytes;
    time_point last_used;
    fetch_session_pools::pool* pool;
    std::list<std::int32_t>::iterator by_use;
  };
  fetch_session_pools& pools_;
  duration idle_;
  memory_use use_;
  std::uint64_t evicted_ = 0;
  std::unordered_map<std::int32_t, slot> sessions_;
  std::list<std::int32_t> by_use_;  // least recently used first
  std::unordered_map<std::uint64_t, fetch_session*> by_number_;
  callbacks notify_;
};

}  // namespace jackdaw::broker
