// What the metadata quorum did on this node, in numbers. Shard 0's.
#pragma once

#include <algorithm>
#include <cstddef>
#include <deque>

#include "jackdaw/base/time.hpp"
#include "jackdaw/metrics/counters.hpp"
#include "jackdaw/metrics/recent_sum.hpp"
#include "jackdaw/metrics/time_histogram.hpp"
#include "jackdaw/raft/raft_node.hpp"

namespace jackdaw::broker {

class quorum_activity {
 public:
  using metric = metrics::metric;

  void sent(std::size_t bytes) noexcept {
    messages.add<metric::quorum_requests>();
    messages.add<metric::quorum_bytes_out>(bytes);
  }
  void received(std::size_t bytes) noexcept {
    messages.add<metric::quorum_responses>();
    messages.add<metric::quorum_bytes_in>(bytes);
  }
  void note(const raft::ready& r, bool leads, time_point now) {
    if (r.hard_state) voted_for = r.hard_state->voted_for;
    const auto is_data = [](const raft::entry& e) { return e.kind == raft::entry_kind::data; };
    if (r.reset_log || std::ranges::any_of(r.append, is_data)) last_data = now;
    if (!r.append.empty()) {
      const auto count = static_cast<double>(r.append.size());
      (leads ? appended : fetched).add(count, now);
      if (leads) uncommitted_.push_back({r.append.back().index, count, now});
    }
    if (r.leadership && r.leadership->role != raft::node_role::leader) uncommitted_.clear();
    if (r.leadership && r.leadership->leader != broker_id{} && r.leadership->term != term_) {
      term_ = r.leadership->term;
      messages.add<metric::quorum_elections>();
    }
    while (!r.committed.empty() && !uncommitted_.empty() && uncommitted_.front().last <= r.committed.back().index) {
      const auto& first = uncommitted_.front();
      waited_ms_.add(first.count * std::chrono::duration<double, std::milli>(now - first.since).count(), now);
      committed_.add(first.count, now);
      uncommitted_.pop_front();
    }
  }
  // How long an entry of this node took to be committed while it led, on average over the last minute.
  double commit_ms(time_point now) noexcept {
    const auto count = committed_.per_second(now);
    return count > 0 ? waited_ms_.per_second(now) / count : 0;
  }

  metrics::counters_of<metric::quorum_bytes_in, metric::quorum_bytes_out, metric::quorum_requests,
                       metric::quorum_responses, metric::quorum_elections>
      messages;
  broker_id voted_for;                       // in this term; -1: no vote
  time_point last_data = time_point::min();  // every data entry in the log was appended by then
  metrics::recent_sum appended;
  metrics::recent_sum fetched;
  metrics::time_histogram syncs;

 private:
  struct group_of_entries {
    raft_index last;
    double count;
    time_point since;
  };
  std::deque<group_of_entries> uncommitted_;
  metrics::recent_sum waited_ms_;
  metrics::recent_sum committed_;
  raft_term term_;  // whose leader was counted
};

}  // namespace jackdaw::broker
