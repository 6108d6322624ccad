// jackdaw reassign run|cancel
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/directory_moves.hpp"
#include "jackdaw/admin/replication_throttle.hpp"
#include "jackdaw/base/counted.hpp"
#include "kit/terminal.hpp"
#include "reassign.hpp"

namespace jackdaw::cli {

namespace {

struct run_options {
  plan_options plan;
  bool no_wait = false;
};

// `-r 1` is easily mistaken for `--remove 1`.
void reject_replica_deletion(const reassignment_plan& plan) {
  std::set<std::string> topics;
  for (const auto& m : moves_of(plan.net_moves())) {
    if (m.to.size() < m.from.size()) topics.insert(m.topic);
  }
  if (topics.empty()) return;
  throw usage("--replicas would delete replicas of " + counted(topics.size(), "topic") + ", such as '" +
              *topics.begin() + "'; name the topics to change. To move replicas off a broker, use --remove");
}

void await_resumed_moves(context& ctx, const resumable_plan& plan, const move_throttle& throttle) {
  auto moves = plan.in_progress;
  const auto replanned = admin::partitions_of(plan.all_moves());
  std::erase_if(moves, [&](const auto& m) { return replanned.contains({m.topic, m.id}); });
  wait_keeping_throttles(ctx, admin::partitions_of(moves));
  throttle.remove(ctx.client());
  ctx.note("to remove the throttle of an earlier run, use: jackdaw reassign status --wait");
  check_arrival(ctx.client(), moves);
}

void run(context& ctx, const run_options& o) {
  const auto plan = make_plan(ctx, o.plan);
  note_plan_warnings(ctx, plan);
  if (o.plan.replicas != 0 && o.plan.topics.empty()) reject_replica_deletion(plan);
  const stage_options options{parse_throttle(o.plan.throttle), o.plan.replicas == 0, o.plan.disk_limit_percent,
                              !o.no_wait};
  const bool is_resumed = !plan.in_progress.empty();
  if (plan.stages.empty() && !is_resumed) {
    ctx.note(describe_empty_plan(plan));
    if (!o.no_wait) wait_for_removal(ctx, o.plan.remove);
    return;
  }
  move_throttle throttle{.bytes_per_second = options.bytes_per_second, .replaces_rates = options.replaces_rates};
  if (is_resumed) {
    ctx.note(counted(plan.in_progress.size(), "reassignment") + " already in progress");
    for (const auto& note : throttle.apply(ctx.client(), plan.in_progress)) ctx.note(note);
  }
  if (!plan.stages.empty()) {
    ctx.note(summary_of(plan));
    run_stages(ctx, plan, options);
  }
  if (o.no_wait) {
    ctx.note("reassignment started; wait for it and remove throttles with: jackdaw reassign status --wait");
    return;
  }
  wait_for_removal(ctx, o.plan.remove);
  if (is_resumed) await_resumed_moves(ctx, plan, throttle);
  ctx.note("done");
}

struct cancel_options {
  std::vector<std::string> topics;
};

void cancel(context& ctx, const cancel_options& o) {
  auto selection = parse_selection(o.topics);
  auto& client = ctx.client();
  const auto back = plan_cancellation(client, selection);
  if (!back.empty()) start_moves(ctx, back);
  const auto sources = list_directory_moves(client, selection);
  request_directories(client, sources);
  if (back.empty() && sources.empty())
    ctx.note("no reassignments in progress" + std::string(o.topics.empty() ? "" : " for these partitions"));
  remove_idle_throttle(client);
  if (!sources.empty()) ctx.note(counted(sources.size(), "move") + " between log directories cancelled");
  if (!back.empty()) ctx.note(counted(back.size(), "partition") + " reverted to the original replicas");
}

}  // namespace

void add_reassign_run(command noun, context& ctx) {
  add_verb<run_options>(
      noun, ctx, "run", "Start a reassignment and wait for it to complete",
      [](command verb, run_options& o) {
        declare_plan(verb, o.plan);
        verb.add_flag("--no-wait", o.no_wait, "Exit when the last stage of the plan has started");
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
  std::vector<failure> errors;
  for (const auto& rejected : ask_for_moves(ctx.client(), moves, true)) errors.push_back(rejected.why);
  context::report_failures(std::move(errors));
}

std::uint64_t parse_throttle(const std::string& text) {
  if (text.empty()) return 0;
  const std::uint64_t bytes = need(parse_bytes(text));
  if (bytes == 0) throw usage("--throttle must be greater than 0; omit it for no limit");
  return bytes;
}

}  // namespace jackdaw::cli
