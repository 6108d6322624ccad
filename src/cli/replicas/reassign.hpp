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
};
void declare_plan(command verb, plan_options& o);
std::vector<partition_move> make_plan(context& ctx, const plan_options& o);

table plan_table(const std::vector<partition_move>& moves);
// How much has to be copied, and who leads elsewhere: "2 partitions change: 3 replicas to copy, 1.2 GiB".
std::string summary_of(context& ctx, const std::vector<partition_move>& moves);

// Waits until nothing is under way of `these`, or of all where that is nothing, and tells how far it is meanwhile.
// Then, if nobody else's moves are under way, takes throttles away.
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
