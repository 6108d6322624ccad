// One attempt of the coordinator: collects the selected parts and stages the snapshot that is built from them.
#pragma once

#include "import_messages.hpp"
#include "selection.hpp"

namespace jackdaw::migration {

class snapshot_builder {
 public:
  // `options`, `parts` and `log` outlive it.
  snapshot_builder(const import_session_options& options, part_assembler& parts, staged_log& log, const uuid& log_id)
      : options_(options), parts_(parts), log_(log), log_id_(log_id) {}

  // Builds the snapshot once all selected parts have arrived. After an error, the builder cannot be used.
  result<void> advance(const import_roster& roster, const member_map& present);
  void receive(broker_id from, const protocol::import_report& report);
  void add_requests(broker_id to, protocol::import_directive& directive) const;
  std::vector<broker_id> pending_nodes() const;

  // Null until the snapshot is staged.
  const protocol::import_manifest* manifest() const noexcept { return encoded_.empty() ? nullptr : &manifest_; }
  bytes_view encoded_manifest() const noexcept { return encoded_; }

 private:
  // Whether the part is complete. If not, it is requested.
  result<bool> collect(const part_source& source, const member_map& present);
  result<void> build(const import_roster& roster, const member_map& present, const state_selection& selection);

  const import_session_options& options_;
  part_assembler& parts_;
  staged_log& log_;
  uuid log_id_;
  std::map<part_source, collected_part> collected_;
  std::vector<part_source> requested_;
  broker_id partitions_source_;  // the node whose metadata lists `partitions_`
  std::vector<internal_partition> partitions_;
  protocol::import_manifest manifest_;
  std::vector<std::byte> encoded_;
};

}  // namespace jackdaw::migration
