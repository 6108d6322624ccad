// An operator's AlterClusterLink request and its result, in a form that can move between shards.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "controller_calls.hpp"
#include "jackdaw/link/completeness.hpp"
#include "jackdaw/link/switchover.hpp"
#include "source_client.hpp"

namespace jackdaw::broker {

struct link_command {
  std::string name;
  link::action what = link::action::sync;
  bool validate_only = false;
  time_point deadline;
  asker sender;
  std::vector<link::setting_change> settings{};
  std::optional<link::name_pattern> topics{};
  duration quiet{};
  std::int32_t skipped_checks = 0;

  bool skips(link::promotion_check check) const { return (skipped_checks & static_cast<std::int32_t>(check)) != 0; }
  bool fences() const { return !skips(link::promotion_check::fence); }
  bool selects(std::string_view topic) const { return !topics || topics->matches(topic); }
};

struct topic_result {
  std::string name;
  link::topic_verdict verdict;
  std::int32_t partitions = 0;
  link::topic_lag lag{};
};

struct link_result {
  controller::verdict outcome;
  std::string source_cluster_id{};
  std::vector<topic_result> topics{};
  std::vector<std::string> warnings{};
  link::completeness_report report{};

  bool has(link::topic_outcome wanted) const;
  // Gives this verdict to the topics that are ready.
  void hold_ready_topics(const link::topic_verdict& verdict);
};

link_result link_failure(protocol::error_code code, std::string message);
// The source cannot be reached, or denies access.
inline link_result source_failure(std::string message) {
  return link_failure(protocol::error_code::invalid_request, std::move(message));
}

// What the link coordinator's steps work with.
struct link_session {
  shard_context& shard;
  link_identity link;
  source_client& source;
  bool is_dry_run = false;  // a round only reads, and reports its omissions

  // The controller rejects it once another broker is the coordinator.
  protocol::update_cluster_link_request request(link::action what) const;
};

// Cancels `work` at the deadline.
task<link_result> run_until(shard_context& shard, time_point deadline, task<link_result> work);

// Sends `request`, which has one update for each ready topic of `into`, in order, and records the results.
task<> apply_to_ready_topics(shard_context& shard, const link_command* command,
                             protocol::update_cluster_link_request request, link_result* into);

// "a, b, c and 7 more"
std::string some_names(const std::vector<std::string>& names);

}  // namespace jackdaw::broker
