// jackdaw reassign run|cancel
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/replication_throttle.hpp"
#include "jackdaw/base/counted.hpp"
#include "kit/terminal.hpp"
#include "reassign.hpp"

namespace jackdaw::cli {

namespace {

struct run_options {
  plan_options plan;
  std::string throttle;
  bool no_wait = false;
};

// Where the order of replicas changed the leader is another one now.
void lead_as_planned(context& ctx, const std::vector<partition_move>& moves) {
  std::vector<topic_partition> changed;
  for (const auto& m : moves)
    if (m.to.front() != m.from.front()) changed.emplace_back(m.topic, m.id);
  if (!changed.empty()) elect(ctx.client(), election::preferred, changed);
}

void check_arrival(context& ctx, const std::vector<partition_move>& moves) {
  auto& client = ctx.client();
  need(client.refresh_metadata(std::nullopt));
  for (const auto& m : moves) {
    const auto* now = client.metadata().partition(m.topic, m.id);
    if (now == nullptr || now->replicas == m.to) continue;  // deleted meanwhile, or as planned
    throw failure{
        exit_status::failed,
        "partition " + m.topic + ":" + std::to_string(m.id.value()) +
            " does not match the plan: its reassignment was cancelled or changed; see: jackdaw topic describe " +
            m.topic};
  }
}

void run(context& ctx, const run_options& o) {
  const auto rate = parse_throttle(o.throttle);
  auto moves = make_plan(ctx, o.plan);
  if (moves.empty()) {
    ctx.note("no reassignment needed");
    if (!o.no_wait) wait_for_removal(ctx, o.plan.remove);
    return;
  }
  ctx.note(summary_of(ctx, moves));
  const bool changes_factor = o.plan.replicas != 0;
  move_throttle own{rate};
  try {
    if (changes_factor) {
      for (const auto& note : own.apply(ctx.client(), moves)) ctx.note(note);
    } else if (rate != 0) {
      throttle_moves(ctx.client(), moves, rate);
    }
    start_moves(ctx, moves);
  } catch (const failure&) {
    attempt([&] { return changes_factor ? own.remove(ctx.client()) : remove_idle_throttle(ctx.client()); });
    throw;
  }
  if (o.no_wait) {
    ctx.note("reassignment started; wait for it and remove throttles with: jackdaw reassign status --wait");
    return;
  }
  std::set<topic_partition> these;
  for (const auto& m : moves) these.insert({m.topic, m.id});
  if (changes_factor) {
    wait_keeping_throttles(ctx, these);
    if (!own.remove(ctx.client()))
      ctx.note("other partitions are still being reassigned; remove the throttle with: jackdaw reassign status --wait");
  } else {
    wait_for_moves(ctx, these);
  }
  lead_as_planned(ctx, moves);
  check_arrival(ctx, moves);
  wait_for_removal(ctx, o.plan.remove);
  ctx.note("done");
}

struct cancel_options {
  std::vector<std::string> topics;
};

void cancel(context& ctx, const cancel_options& o) {
  auto selection = parse_selection(o.topics);
  auto& client = ctx.client();
  const auto back = plan_cancellation(client, selection);
  if (back.empty()) {
    ctx.note("no reassignments in progress" + std::string(o.topics.empty() ? "" : " for these partitions"));
  } else
    start_moves(ctx, back);
  remove_idle_throttle(client);
  if (!back.empty()) ctx.note(counted(back.size(), "partition") + " reverted to the original replicas");
}

}  // namespace

void add_reassign_run(command noun, context& ctx) {
  add_verb<run_options>(
      noun, ctx, "run", "Start a reassignment and wait for it to complete",
      [](command verb, run_options& o) {
        declare_plan(verb, o.plan);
        verb.add_option("--throttle", o.throttle,
                        "Replication throttle in bytes per second per broker, removed on completion: 50M");
        verb.add_flag("--no-wait", o.no_wait, "Start the reassignment and exit");
      },
      run);
}

void add_reassign_cancel(command noun, context& ctx) {
  add_verb<cancel_options>(
      noun, ctx, "cancel", "Cancel reassignments and keep the original replicas",
      [](command verb, cancel_options& o) {
        verb.add_option("topics", o.topics, "Topics or partitions: topic or topic:0,2-4 (default: all)");
      },
      cancel);
}

void start_moves(context& ctx, const std::vector<partition_move>& moves) {
  const auto refusals = ask_for_moves(ctx.client(), moves, true);
  if (refusals.empty()) return;
  for (std::size_t i = 0; i + 1 < refusals.size(); ++i) ctx.note(refusals[i].why.text);
  throw refusals.back().why;
}

std::uint64_t parse_throttle(const std::string& text) {
  if (text.empty()) return 0;
  const std::uint64_t bytes = need(parse_bytes(text));
  if (bytes == 0) throw usage("--throttle must be greater than 0; omit it for no limit");
  return bytes;
}

}  // namespace jackdaw::cli
