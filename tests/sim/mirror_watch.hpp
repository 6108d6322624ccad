// Samples the mirror topics of a link's destination every few milliseconds, and checks their states and epochs.
#pragma once

#include <algorithm>
#include <optional>
#include <set>
#include <vector>

#include "jackdaw/metadata/link_records.hpp"
#include "partitions/partition.hpp"
#include "world.hpp"

namespace jackdaw::sim {

class mirror_watch final : public checker {
 public:
  explicit mirror_watch(world& destination);
  using checker::on;
  std::string_view rule() const override { return "a mirror accepts no writes"; }
  void on(const records_acknowledged& f) override;

  void sample();
  // Any other reason for stopping is a violation.
  void allow(metadata::mirror_state stopped) { allowed_.push_back(stopped); }
  // After a recopy has emptied every replica. The new copy can be shorter than the old one.
  void forget_committed() {
    for (auto& log : logs_) log.committed = offset{0};
  }
  void note_failover_requested() {
    for (auto& log : logs_) log.failover_at = std::max(log.committed, offset{0});
  }
  // From now on, the source's topics are not the ones that were mirrored.
  void ignore_source() noexcept { compares_epochs_ = false; }

  // In the newest committed metadata. Null until the topic is a mirror.
  const metadata::mirror_topic* mirror_of(log_number log) const;
  bool is_stopped() const;
  // The highest values that any leader has had: the high watermark while it was a mirror, and the others at any time.
  offset committed(log_number log) const { return logs_[log].committed; }
  offset log_start(log_number log) const { return logs_[log].start; }
  offset log_end(log_number log) const { return logs_[log].end; }
  // The first high watermark above 0. A first copy starts wherever the source does, which is not a skip.
  offset first_committed(log_number log) const { return logs_[log].first_committed; }
  // log_end() in the first sample after the topic became writable, and until then its current value.
  offset mirrored_end(log_number log) const { return logs_[log].end_at_switch.value_or(logs_[log].end); }
  // committed() when a failover was requested, or -1.
  offset failover_at(log_number log) const { return logs_[log].failover_at; }
  // The metadata keeps only the last range.
  const std::set<offset>& skipped(log_number log) const { return logs_[log].skipped; }

  bool is_promoted = false;  // an operator's promotion, not a failover, has succeeded

 private:
  struct progress {
    offset committed;
    offset first_committed;
    offset failover_at = no_offset;
    std::set<offset> skipped;
    metadata::mirror_skips skips;
    offset start;
    offset end;
    std::optional<offset> end_at_switch;
    leader_epoch epoch;
    bool was_writable = false;
  };

  void sample_later();
  void check_state(log_number log, const metadata::mirror_topic& mirror, const metadata::partition_state& state);
  void sample_replica(log_number log, sim_node& n, const uuid& topic, partition_id p);

  world& world_;
  std::vector<progress> logs_;
  std::vector<metadata::mirror_state> allowed_;
  bool compares_epochs_ = true;
};

// The partition in the cluster's newest committed metadata; null if it does not exist.
const metadata::partition_state* partition_state_of(const world& w, log_number log);
// The log at that partition's leader; null if it is not open.
const broker::partition* leader_log_of(world& w, log_number log);
// Whether every running broker has the newest topics, and optionally knows them as mirrors.
bool all_nodes_know(world& w, bool as_mirrors);

}  // namespace jackdaw::sim
