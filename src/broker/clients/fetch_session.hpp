// The partitions that a client fetches, with what it last saw of each. Pure state; one cache per shard.
//
// A session with an ID is incremental (KIP-227). Any other fetch has a session with ID 0, which its connection keeps
// for the next one if there is memory.
//
// A fetch reads only the partitions that are *due*: the client has changed them or lacks some of their data, or their
// cursors report news. So a fetch costs what changed, whatever the size of the session.
#pragma once

#include <algorithm>
#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "context/fetch_target.hpp"
#include "context/session_pools.hpp"
#include "follower_window.hpp"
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
  struct topic {
    std::string key;                                  // its ID or its name, as in the requests
    std::string name;                                 // empty for an unknown ID
    std::map<partition_id, std::uint32_t> entries{};  // not hashed, because the client chooses the keys
  };
  struct entry {
    topic* of = nullptr;  // null while the entry is free
    session_slot slot = 0;
    fetch_target target;
    // As in the last response that had this partition.
    offset high_watermark_sent = no_offset;
    offset last_stable_sent = no_offset;
    offset log_start_sent = no_offset;
    // The end of the records in that response, while the cursor has reported no later ones.
    offset given_end = no_offset;
    // The follower's own position, from the first row that `target` has moved past until the follower seeks.
    std::unique_ptr<fetch_target> acknowledged{};
    std::uint32_t rank = 0;  // its position in the last full request
    bool is_due = false;
    bool is_armed = false;   // the cursor is, so its row can be used
    bool was_given = false;  // a follower got records, and has not sent its next offset
  };

  // `number` identifies it for the owners of its partitions.
  fetch_session(std::int32_t id, bool by_topic_id, std::uint64_t number)
      : id_(id), by_topic_id_(by_topic_id), number_(number) {}

  std::int32_t id() const noexcept { return id_; }
  bool by_topic_id() const noexcept { return by_topic_id_; }
  std::uint64_t number() const noexcept { return number_; }
  std::size_t size() const noexcept { return entries_.size() - free_.size(); }
  // An estimate of its memory, with that of its cursors and free entries.
  std::size_t bytes() const noexcept { return bytes_; }
  // The epoch that the client's next request must carry.
  std::int32_t next_epoch() const noexcept { return next_epoch_; }
  void advance_epoch() noexcept { next_epoch_ = next_epoch_ == INT32_MAX ? 1 : next_epoch_ + 1; }

  std::uint64_t fetch = 0;  // the one that gets the next records, or 0
  follower_window window;
  bool had_late_read = false;  // a read returned after its fetch had been completed
  duration linger{};           // jackdaw.replica.linger.ms for a follower, else zero
  time_point records_sent_at{};
  time_point next_usage_report{};
  std::set<shard_id> owners;  // the shards that may have its cursors

  // ---- partitions. References to entries are valid until the next put().
  // The caller then puts at least one partition.
  topic& topic_of(const uuid& id, std::string_view name);
  // The partition is then due, unless a full request has repeated it.
  entry& put(topic& of, fetch_target target, bool by_replica);
  entry* find(const uuid& topic_id, std::string_view topic_name, partition_id partition);
  // Null if the partition was forgotten meanwhile.
  entry* find(session_slot slot) noexcept {
    const auto index = static_cast<std::uint32_t>(slot);
    return index < entries_.size() && entries_[index].slot == slot ? &entries_[index] : nullptr;
  }
  // Has free entries too.
  std::span<entry> entries() noexcept { return entries_; }
  void forget(entry& e);

  // ---- what must be read
  const read_terms& terms() const noexcept { return terms_; }
  // The cursors have a copy, so a change makes all partitions due.
  void set_terms(read_terms terms);
  // False if no fetch can read the partition now.
  bool set_due(session_slot slot);
  void set_all_due();
  // New offsets without records can wait for a refresh.
  void set_changed(session_slot slot) { changed_.push_back(slot); }
  void set_changes_due();
  // Does that twice a second. A session without an ID then reads all partitions, because its responses repeat old rows.
  void refresh(time_point now);
  // A response has records of the partition, up to `end` if a cursor listens there. `holds`: until it is put again.
  void gave(entry& e, offset end, bool holds);
  // The partition's next row starts at `end`.
  static void move_ahead(entry& e, offset end);
  bool has_due() const noexcept { return !due_.empty(); }
  // Calls `f(entry)` for the due partitions, in the order in which they became due, or else by their rank.
  template <class F>
  void take_due(bool by_rank, F f) {
    if (by_rank) std::ranges::sort(due_, {}, [this](std::uint32_t i) { return entries_[i].rank; });
    for (const auto index : due_) {
      auto& e = entries_[index];
      e.is_due = false;
      if (e.of != nullptr && !e.was_given) f(e);
    }
    due_.clear();
  }

 private:
  std::string_view key_of(const uuid& id, std::string_view name) const noexcept;
  void queue(entry& e);

  std::int32_t id_;
  bool by_topic_id_;
  std::uint64_t number_;
  std::int32_t next_epoch_ = 1;
  read_terms terms_;
  time_point refresh_at_{};
  std::size_t bytes_ = sizeof(fetch_session);
  std::map<std::string, topic, std::less<>> topics_;
  std::vector<entry> entries_;  // a slot has the index in its lower half, and counts reuses in the upper
  std::vector<std::uint32_t> free_;
  std::vector<std::uint32_t> due_;
  std::vector<session_slot> changed_;
};

// One shard's sessions, within the node's pools. If a pool is full, a new session replaces one that was unused for
// `idle`; otherwise the fetch gets no session ID, as in Kafka. Idle sessions on other shards are evicted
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
  // Sessions without an ID. They take no slot and are never evicted, so they get only half of the consumers' memory.
  std::shared_ptr<fetch_session> create_unlisted(bool by_topic_id, std::uint64_t number);
  std::shared_ptr<fetch_session> find_unlisted(std::uint64_t number) const;
  // False if there is no memory for it, or most of it is free. The caller then removes it after its fetch.
  bool keep_unlisted(fetch_session& session);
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
  struct unlisted {
    std::shared_ptr<fetch_session> session;
    budget_lease bytes;
  };
  std::unordered_map<std::uint64_t, unlisted> unlisted_;
  std::list<std::int32_t> by_use_;  // least recently used first
  std::unordered_map<std::uint64_t, fetch_session*> by_number_;
  callbacks notify_;
};

}  // namespace jackdaw::broker
