// The verbs of `reassign` that have a file of their own, and what they share.
#pragma once

#include "jackdaw/admin/reassignment_plans.hpp"
#include "jackdaw/admin/reassignment_progress.hpp"
#include "kit/verbs.hpp"

namespace jackdaw::cli {

void add_reassign_run(command noun, context& ctx);
void add_reassign_status(command noun, context& ctx);
void add_reassign_cancel(command noun, context& ctx);

// What shall be moved: the same words for `plan` and `run`.
struct plan_options : reassignment_goal {
  std::vector<std::string> topics;
  std::string file;
  std::string throttle;
};
void declare_plan(command verb, plan_options& o);
void declare_disk_limit(command verb, std::int32_t& percent);
void check_disk_limit(std::int32_t percent);
struct resumable_plan : reassignment_plan {
  std::vector<partition_move> in_progress;  // toward the same goal, as after an interrupted run
};
resumable_plan make_plan(context& ctx, const plan_options& o);
void add_throttle_warnings(context& ctx, reassignment_plan& plan, std::uint64_t bytes_per_second);

table plan_table(const context& ctx, const reassignment_plan& plan);
// One row for each broker, and for each of its log directories if it has several.
table usage_table(const context& ctx, const reassignment_plan& plan);
void print_plan(const context& ctx, const reassignment_plan& plan);
// Kafka's format, with additional fields that Kafka's tool ignores.
void print_plan_file(const context& ctx, const reassignment_plan& plan);
// Adds the usage, obstacles and warnings to an open JSON object.
void print_plan_details(const context& ctx, protocol::json_printer& json, const reassignment_plan& plan);
void note_plan_warnings(const context& ctx, const reassignment_plan& plan);

struct stage_options {
  std::uint64_t bytes_per_second = 0;  // 0: no throttle
  bool replaces_rates = false;         // see move_throttle
  std::int32_t disk_limit_percent = default_disk_limit_percent;
  bool waits = true;  // for the last stage too
};
// Throws if a reassignment was cancelled or changed.
void check_arrival(net::client& client, const std::vector<partition_move>& moves);
// Checks the free space before each stage.
void run_stages(context& ctx, const reassignment_plan& plan, const stage_options& options);

std::string summary_of(const reassignment_plan& plan);
// The note for a plan without moves.
std::string describe_empty_plan(const reassignment_plan& plan);
// How much has to be copied, and who leads elsewhere: "2 partitions change: 3 replicas to copy, 1.2 GiB".
std::string summary_of(context& ctx, const std::vector<partition_move>& moves);

// Waits until nothing is under way of `these`, or of all where that is nothing, and tells how far it is meanwhile.
// Then, if nobody else's moves are under way, removes their throttles.
void wait_for_moves(context& ctx, const std::optional<std::set<topic_partition>>& these);
// Only waits. Returns whether other reassignments are in progress.
bool wait_keeping_throttles(context& ctx, const std::optional<std::set<topic_partition>>& these);
// As wait_for_moves, for reassignments that remove replicas from these brokers. A plan omits those that were already in
// progress.
void wait_for_removal(context& ctx, const std::vector<std::int32_t>& brokers);

// Starts these moves. Where `to` is empty the move that is under way is taken back. One refusal: the failure names it,
// the others go on.
void start_moves(context& ctx, const std::vector<partition_move>& moves);

// A pause between two looks; false when the user wants to end.
bool pause(net::client& client);

// The value of --throttle in bytes per second; 0 if it is empty.
std::uint64_t parse_throttle(const std::string& text);

}  // namespace jackdaw::cli
