// Groups the partition changes of one decision into few events: one per topic and kind of change.
#pragma once

#include <map>
#include <unordered_map>
#include <vector>

#include "derive.hpp"

namespace jackdaw::broker {

class partition_transitions {
 public:
  explicit partition_transitions(const cluster_before& before) noexcept : before_(before) {}

  // `change` must outlive this object.
  void add(const metadata::partition_changed& change);
  void append_events(events::event_list& out) const;

 private:
  // If more topics have the same transition, one event stands for all of them.
  static constexpr std::size_t topics_max = 20;

  struct transition {
    events::event_type type;
    std::string previous;  // broker lists; their field names depend on the type
    std::string next;
    std::string_view reason;
    auto operator<=>(const transition&) const = default;
  };
  struct topic_partitions {
    const metadata::topic* topic;
    std::vector<partition_id> partitions;
  };
  using state = metadata::partition_state;
  // The result of a comparison, reused for partitions that share the old state.
  struct comparison {
    const state* now = nullptr;
    std::size_t min_isr = 0;
    bool stores_records = false;
    std::vector<std::vector<topic_partitions>*> transitions;  // in `found_`
  };

  void note(events::event_type type, std::string previous, std::string next, std::string_view reason = {});
  void compare_replicas(const state& old, const state& now);
  void compare_leaders(const state& old, const state& now);
  void compare_isr(const state& old, const state& now);
  bool is_under_min_isr(const state& s) const noexcept;
  // Why a replica can't lead or be in the ISR; `otherwise` if it can.
  std::string_view why_unavailable(broker_id id, const state& now, std::string_view otherwise) const;

  const cluster_before& before_;
  std::map<transition, std::vector<topic_partitions>> found_;
  std::unordered_map<const state*, comparison> by_old_state_;
  // The partition that is being added.
  const metadata::topic* topic_ = nullptr;
  comparison* comparison_ = nullptr;
  std::size_t min_isr_ = 1;
  bool stores_records_ = true;  // false for the internal topics whose state is in the metadata log
};

}  // namespace jackdaw::broker
