// Automatic balancing: moves replicas and leadership onto new brokers (docs/operations/balancing.md).
//
// The durable state is two flags: broker_registered::is_new and partition_state::is_balancing. The plan is only a
// cache, so another controller continues by planning again. Replicas move only onto new brokers, and a broker stops
// being new when the plan is complete, so balancing terminates and cannot oscillate.
#pragma once

#include <cstdint>
#include <list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/controller/disk_samples.hpp"
#include "jackdaw/metadata/image.hpp"
#include "jackdaw/placement/planner.hpp"

namespace jackdaw::controller {

inline constexpr std::string_view auto_balance_key = "jackdaw.auto.balance.enable";

bool is_auto_balance_enabled(const metadata::image& image, const broker_config& config);
// Whether balancing is enabled and a new broker can receive replicas, so that its disk usage matters.
bool has_balance_targets(const metadata::image& image, const broker_config& config);

struct balance_action {
  enum class kind : std::uint8_t { reassign, cancel, elect };
  kind what = kind::elect;
  uuid topic;
  partition_id partition;
  metadata::partition_epoch epoch;  // the action is dropped if the partition has changed since
  metadata::broker_list target{};
};

struct balance_status {
  enum class phase : std::uint8_t { running, paused, completed, stopped };
  phase is = phase::stopped;
  std::vector<broker_id> brokers{};
  std::string reason{};
  bool operator==(const balance_status&) const = default;
};

struct balance_step {
  std::vector<balance_action> actions;
  std::vector<broker_id> balanced;       // these brokers are no longer new
  std::optional<balance_status> status;  // set if it has changed
  std::size_t remaining = 0;             // partitions of the plan that have yet to change
  bool is_idle = false;                  // nothing can happen until a broker or `auto_balance_key` changes
};

struct balance_survey;

class balancer {
 public:
  // Reads every partition and sometimes plans, so it belongs on a worker. A step that was not applied is repeated.
  // A broker without a sample is filled without a check of its disks.
  balance_step next(const metadata::image& image, const broker_config& config, const disk_samples& samples = {});

 private:
  class space_budget;

  balance_status decide(const metadata::image& image, std::size_t moves_max, space_budget& space, balance_step& step);
  balance_status without_targets(const metadata::image& image) const;
  void take_moves(const metadata::image& image, std::size_t free_slots, space_budget& space, balance_step& step);
  result<void> update_plan(const metadata::image& image, const balance_survey& survey);

  std::optional<std::list<jackdaw::placement::partition_move>> plan_;
  std::vector<jackdaw::placement::plan_broker> planned_for_;
  std::vector<broker_id> completing_;  // `balanced` of the previous step
  balance_status status_;
};

// The records for the parts of a step that are still valid in `image`, which can be newer than the step's.
std::vector<metadata::record> apply_balance_step(const metadata::image& image, const broker_config& config,
                                                 const balance_step& step);

}  // namespace jackdaw::controller
