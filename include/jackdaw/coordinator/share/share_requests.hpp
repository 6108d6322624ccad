// Requests about share groups, on top of the runtime of all groups: of members, of partition leaders, which store a
// group's progress here, and of administrators.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/coordinator/runtime/group_runtime.hpp"
#include "jackdaw/coordinator/runtime/sweep.hpp"

namespace jackdaw::coordinator {

// A share group as ShareGroupDescribe shows it.
struct share_description {
  struct member {
    metadata::share_member who;
    std::int32_t epoch = 0;
    std::vector<metadata::topic_partitions> assignment{};
  };
  protocol::error_code error = protocol::error_code::none;
  std::string message{};
  std::string state{};
  std::int32_t group_epoch = 0;
  std::int32_t assignment_epoch = 0;
  std::vector<member> members{};
};

// Lives no longer than its runtime. Requests with a waiter are answered through the effects of this call or a later
// one.
class share_requests {
 public:
  explicit share_requests(group_runtime& runtime) : runtime_(runtime) {}

  void heartbeat(const std::string& group, share_heartbeat request, waiter w, now_t now, coordinator_effects& out);

  // ---- for leaders. Each row has a partition and the leader's epoch; once it is answered, leaders of older epochs are
  // refused. A partition that the group never read has a start of -1.
  void begin_to_lead(const std::string& group, const std::vector<metadata::share_partition_change>& partitions,
                     waiter w, coordinator_effects& out);
  // Stores a leader's progress since its last write. The changes are of kind `written`; the answer has a row for each.
  void write(const std::string& group, std::vector<metadata::share_partition_change> partitions, waiter w,
             coordinator_effects& out);

  // ---- for administrators: a row for each; the group must have no members
  void alter_offsets(const std::string& group, const std::vector<share_offset>& offsets, waiter w, now_t now,
                     coordinator_effects& out);
  // The row of a topic in which the group has no progress is unknown_topic_or_partition.
  void remove_offsets(const std::string& group, const std::vector<uuid>& topics, waiter w, coordinator_effects& out);
  // Describes the committed state.
  share_description describe(const std::string& group) const;

  // Adds a record that starts the partitions from `first` to `end` at offset 0, except those that the group has.
  void start_at_zero(const std::string& group, const uuid& topic, partition_id first, partition_id end,
                     std::vector<metadata::record>& records) const;

  // One step of the sweep that removes the progress in deleted topics.
  sweep_progress forget_topics(const metadata::image& image, const sweep_position& from, waiter w,
                               coordinator_effects& out);

 private:
  const stored_share_group* newest(std::string_view group) const noexcept;
  std::optional<protocol::error_code> why_not_administer(const std::string& group) const;
  void initialize_partitions(const std::string& group, const std::vector<metadata::topic_partitions>& assigned,
                             group_effects& effects) const;
  std::int32_t next_state_epoch(const metadata::share_partition_change* before) const noexcept;

  group_runtime& runtime_;
};

}  // namespace jackdaw::coordinator
