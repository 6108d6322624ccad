// A controller's side of the import. Every controller tracks the reports, so each can tell whom the cluster waits for.
#pragma once

#include "jackdaw/base/random.hpp"
#include "snapshot_builder.hpp"

namespace jackdaw::migration {

class import_coordinator {
 public:
  // The arguments outlive it.
  import_coordinator(const import_session_options& options, part_assembler& parts, staged_log& log)
      : options_(options), parts_(parts), log_(log), random_(options.random_seed) {}

  std::vector<std::byte> handle(bytes_view payload, time_point now);
  void advance(time_point now);
  // The node is about to cut over, so the staged log must not change any more.
  void stop() noexcept { is_stopped_ = true; }

  broker_id coordinator() const noexcept { return roster_.coordinator; }
  bool is_coordinator() const noexcept { return coordinator() == options_.self.inventory.node; }
  // Every required node has staged this node's snapshot.
  bool may_commit() const noexcept { return may_commit_; }
  const import_status& status() const noexcept { return status_; }
  // The voters that have reported.
  const std::vector<endpoint_config>& live_voters() const noexcept { return live_voters_; }

 private:
  struct reporter {
    import_member member;
    time_point heard;
    broker_id coordinator;
    uuid staged_log_id;
  };

  result<broker_id> accept(const protocol::import_report& report, time_point now);
  std::optional<import_status> find_disagreement() const;
  bool is_snapshot_outdated(const member_map& present) const;
  import_status coordinate(const member_map& present, time_point now);
  void abandon(const error& why, time_point now);

  const import_session_options& options_;
  part_assembler& parts_;
  staged_log& log_;
  random_source random_;
  std::map<broker_id, reporter> reporters_;
  import_roster roster_;
  std::vector<endpoint_config> live_voters_;
  std::optional<snapshot_builder> builder_;
  import_status status_;
  import_status failure_;
  time_point retry_at_ = time_point::min();
  bool may_commit_ = false;
  bool is_stopped_ = false;
};

}  // namespace jackdaw::migration
