// A member of a classic group, as Java's consumer is one: it asks who coordinates, heartbeats whatever else it does,
// has several commits on their way, and takes its time to give partitions back.
//
//   find -> join -> sync -> fetch offsets -> own partitions -> give back -> join ...
//                                              commits, beats
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "client.hpp"
#include "jackdaw/base/random.hpp"
#include "jackdaw/protocol/messages/join_group.hpp"
#include "jackdaw/protocol/messages/offset_commit.hpp"
#include "jackdaw/protocol/messages/offset_fetch.hpp"
#include "jackdaw/protocol/messages/sync_group.hpp"
#include "world.hpp"

namespace jackdaw::sim {

// Options: heartbeat, commits, gives_back, leaves, sleeps.
class classic_member {
 public:
  classic_member(world& w, const option_values& options, std::uint64_t seed, std::uint32_t group);

  void start() { find(); }
  void finish() {
    is_finishing_ = true;
    must_leave_ = true;
  }
  // After faults it was given a share, and has committed for it.
  bool is_finished() const { return is_shown_; }

 private:
  using next_function = void (classic_member::*)();

  // `next` in a while, unless the member has begun something new by then.
  void later(duration most, next_function next);
  void tell(std::string_view what, protocol::error_code code);
  void find();
  // Connections to it are given up, and whatever waits on them.
  void lose_coordinator();
  void join();
  void joined(const protocol::join_group_response* r, duration asked);
  void sync(const std::vector<std::string>& members);
  void synced(const protocol::sync_group_response* r);
  void fetch_offsets();
  void offsets_fetched(const protocol::offset_fetch_response* r);

  void beat_later();
  void beat();
  void commit_later();
  void commit(unique_function<void()> then);
  // Of whatever it asked as a member.
  void take(protocol::error_code code);
  void give_back();
  void leave();
  // Nobody has a reason to forget who was heard of a moment ago.
  void check_reason(protocol::error_code code);
  bool is_asleep() const { return world_.time().now() < sleeps_until_; }
  void heard(duration sent) { heard_ = std::max(heard_, sent); }

  world& world_;
  const option_values& options_;
  random_source random_;
  client client_;
  std::uint32_t group_;
  std::string group_name_;
  broker_id coordinator_;
  std::string id_;
  bool is_stored_ = false;  // with that id
  std::int32_t generation_ = -1;
  std::uint64_t round_ = 0;  // what was begun in an earlier one leads to nothing any more
  duration joined_{};        // when the answer to its last join came
  duration heard_{};         // when that question left which was answered last
  duration calm_{};          // the same, and there was no rebalance
  duration sleeps_until_{};
  std::vector<log_number> logs_;
  std::map<log_number, offset> next_;
  std::uint64_t link_ = 0;  // counts the times that connections were given up
  int commits_in_flight_ = 0;
  bool has_offsets_ = false;  // it knows where to go on in its partitions
  bool is_finding_ = false;   // nobody knows who coordinates
  bool is_giving_back_ = false;
  bool is_finishing_ = false;
  bool must_leave_ = false;
  bool is_shown_ = false;
};

}  // namespace jackdaw::sim
