// A link's source that deletes records during the copy. It can also throttle the link's Fetch requests and change the
// leader epochs of its batches. It notes which offsets the link has been sent, and reports both clusters' log start
// offsets to the checkers.
#pragma once

#include <set>
#include <vector>

#include "jackdaw/protocol/messages/fetch.hpp"
#include "log_summary.hpp"
#include "world.hpp"

namespace jackdaw::sim {

class aged_source {
 public:
  explicit aged_source(world& source);
  ~aged_source();
  aged_source(const aged_source&) = delete;
  aged_source& operator=(const aged_source&) = delete;

  // The highest log start offset that any replica has had.
  offset log_start(log_number log) const { return logs_[log].start; }
  // Gives the source's batches the epochs that a mirror must store: the running maximum of those that were sent.
  void translate_epochs(log_summary& source, const log_summary& mirror) const;
  void report_skips(world& destination, const mirror_watch& watch) const;

  bool throttles_all = false;
  bool has_retention = true;  // false once every broker has the config that ends it

 private:
  struct source_log {
    offset start{0};
    offset mirror_start{0};
    std::set<offset> sent;
  };

  void check_log_starts(world& cluster);
  frame_ptr rewrite(broker_id node, const frame_ptr& request, frame_ptr frame);
  bool withhold(broker_id node, const protocol::fetch_request& request, protocol::fetch_response& response);
  void send_batches(source_log& log, mutable_bytes records);
  leader_epoch sent_epoch(offset base, leader_epoch stored) const;

  world& world_;
  random_source random_;
  bool has_old_epochs_;
  offset restored_end_;  // the batches below it were written in another cluster
  std::vector<source_log> logs_;
  std::set<std::pair<broker_id, std::int32_t>> outdated_sessions_;
};

}  // namespace jackdaw::sim
