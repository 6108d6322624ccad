// jackdaw reassign plan
#include "reassign.hpp"

#include <algorithm>
#include <cstdio>
#include <utility>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/decommission_survey.hpp"
#include "jackdaw/admin/directory_moves.hpp"
#include "jackdaw/base/counted.hpp"
#include "kit/text_input.hpp"

namespace jackdaw::cli {

namespace {

bool is_forced(const plan_options& o) { return !o.remove.empty() || o.replicas != 0; }

// A saved plan must not undo a later change of the replication factor, which could delete all replicas but one.
void check_replication_factors(net::client& client, const std::string& file,
                               const std::vector<std::vector<partition_move>>& stages) {
  std::map<topic_partition, std::set<std::size_t>> planned;
  for (const auto& stage : stages) {
    for (const auto& m : stage) {
      if (!m.from.empty()) planned[{m.topic, m.id}].insert({m.from.size(), m.to.size()});
    }
  }
  if (planned.empty()) return;
  for (const auto& p : partitions_to_plan(client)) {
    const auto factors = planned.find({p.topic, p.id});
    if (factors == planned.end() || factors->second.contains(p.replicas.size())) continue;
    throw failure{exit_status::failed, file + ": the plan is outdated: the replication factor of partition " + p.topic +
                                           ":" + std::to_string(p.id.value()) + " has changed to " +
                                           std::to_string(p.replicas.size()) + "; create a new plan"};
  }
}

// A partition that already has its final replicas skips the intermediate ones, so that a plan can be resumed.
void resolve_stages(net::client& client, const std::string& file, std::vector<std::vector<partition_move>>& stages) {
  need(client.refresh_metadata(std::nullopt));
  std::map<topic_partition, broker_ids> last;
  for (const auto& stage : stages) {
    for (const auto& m : stage) last[{m.topic, m.id}] = m.to;
  }
  std::map<topic_partition, broker_ids> current;
  for (auto& stage : stages) {
    for (auto& m : stage) {
      const topic_partition partition{m.topic, m.id};
      const auto* now = client.metadata().partition(m.topic, m.id);
      if (now == nullptr) {
        throw failure{exit_status::not_found,
                      file + ": unknown partition " + m.topic + ":" + std::to_string(m.id.value())};
      }
      if (now->replicas == last[partition] && m.to != now->replicas) m = {m.topic, m.id, {}, now->replicas};
      m.from = std::exchange(current.try_emplace(partition, now->replicas).first->second, m.to);
    }
    std::erase_if(stage, [](const auto& m) { return m.from == m.to && directory_targets_of({m}).empty(); });
    std::sort(stage.begin(), stage.end(),
              [](const auto& a, const auto& b) { return std::tie(a.topic, a.id) < std::tie(b.topic, b.id); });
  }
  std::erase_if(stages, [](const auto& stage) { return stage.empty(); });
}

// The reassignments in progress, each from its original replicas to its target replicas.
std::vector<partition_move> moves_in_progress(net::client& client) {
  std::vector<partition_move> moves;
  const auto listed = attempt([&] { return list_moves(client); });
  // A user without cluster permissions can preview a plan.
  if (!listed && listed.error().code == protocol::error_code::cluster_authorization_failed) return moves;
  if (!listed) throw failure(listed.error());
  for (const auto& ongoing : *listed) {
    partition_move m{ongoing.partition.first, ongoing.partition.second, ongoing.replicas, ongoing.replicas};
    std::erase_if(m.from, [&](broker_id id) { return contains(ongoing.adding, id); });
    std::erase_if(m.to, [&](broker_id id) { return contains(ongoing.removing, id); });
    moves.push_back(std::move(m));
  }
  return moves;
}

bool serves_goal(const partition_move& m, const plan_options& o) {
  const auto is_removed = [&m](std::int32_t id) {
    return contains(m.from, broker_id{id}) && !contains(m.to, broker_id{id});
  };
  return (std::ssize(m.to) == o.replicas && m.from.size() != m.to.size()) || std::ranges::any_of(o.remove, is_removed);
}

void keep_planned_moves(std::vector<partition_move>& moves, const std::vector<std::vector<partition_move>>& stages) {
  std::set<std::tuple<std::string_view, partition_id, broker_ids>> targets;
  for (const auto& stage : stages) {
    for (const auto& m : stage) targets.emplace(m.topic, m.id, m.to);
  }
  std::erase_if(moves, [&](const auto& m) { return !targets.contains({m.topic, m.id, m.to}); });
}

resumable_plan read_plan(net::client& client, const plan_options& o) {
  auto stages = parse_stages(read_text(o.file));
  if (!stages) throw failure{exit_status::usage, o.file + ": " + stages.error().detail};
  check_replication_factors(client, o.file, *stages);
  resumable_plan out{{}, moves_in_progress(client)};
  keep_planned_moves(out.in_progress, *stages);
  resolve_stages(client, o.file, *stages);
  out.is_from_file = true;
  if (stages->empty()) return out;
  const auto disks = survey_disks(client, std::nullopt);
  out.warnings = disks.warnings;
  for (const auto& stage : *stages) {
    auto& planned = out.stages.emplace_back();
    for (const auto& m : stage) {
      const auto size = disks.size_of({m.topic, m.id});
      const auto copies = std::max(m.added().size(), directory_targets_of({m}).size());
      planned.push_back({.move = m,
                         .bytes = size.value_or(0) * static_cast<std::int64_t>(copies),
                         .is_size_known = size.has_value()});
    }
  }
  return out;
}

resumable_plan plan_for_goal(net::client& client, const partition_selection& selection, const plan_options& o) {
  resumable_plan out{plan_reassignment(client, selection, o), moves_in_progress(client)};
  std::erase_if(out.in_progress, [&](const auto& m) {
    return !serves_goal(m, o) || !(selection.empty() || is_selected(selection, {m.topic, m.id}));
  });
  return out;
}

void plan(context& ctx, const plan_options& o) {
  auto planned = make_plan(ctx, o);
  if (planned.stages.size() > 1) {
    planned.warnings.emplace_back(
        "this plan has several stages and is not safe for kafka-reassign-partitions, which starts all moves together "
        "and can fill a disk; use: jackdaw reassign run --file");
    // The plan file often goes straight to a file, where the warning would not be seen.
    if (ctx.is_json()) std::fputs(("warning: " + planned.warnings.back() + "\n").c_str(), stderr);
  }
  if (ctx.is_json()) return print_plan_file(ctx, planned);
  if (!planned.stages.empty()) print_plan(ctx, planned);
  note_plan_warnings(ctx, planned);
  ctx.note(planned.stages.empty()
               ? describe_empty_plan(planned)
               : summary_of(planned) + "; to apply it, pass the same arguments to: jackdaw reassign run");
}

}  // namespace

void declare_plan(command verb, plan_options& o) {
  verb.add_option("topics", o.topics, "Topics or partitions: topic or topic:0,2-4 (default: all)");
  verb.add_flag("--balance", o.is_even, "Balance disk usage, replicas and leaders across all brokers");
  verb.add_option("--remove", o.remove, "Move all replicas off these brokers: 3,4").delimiter(',');
  verb.add_option("-r,--replicas", o.replicas, "New replication factor").positive();
  verb.add_option("-f,--file", o.file,
                  "Plan in Kafka's JSON format, as printed by plan -o json (- for standard input)");
  verb.add_option("--throttle", o.throttle,
                  "Replication throttle in bytes per second per broker, removed on completion: 50M");
  declare_disk_limit(verb, o.disk_limit_percent);
  verb.footer("Plans are rack-aware, skip cordoned brokers, fill no disk and copy as little data as possible.");
}

void declare_disk_limit(command verb, std::int32_t& percent) {
  verb.add_option("--disk-limit", percent, "Maximum usage of a destination volume, in percent").positive();
}

void check_disk_limit(std::int32_t percent) {
  if (percent > 100) throw usage("--disk-limit must be a percentage from 1 to 100");
}

void add_throttle_warnings(context& ctx, reassignment_plan& plan, std::uint64_t bytes_per_second) {
  for (auto& warning : throttle_warnings(ctx.client(), plan.all_moves(), bytes_per_second))
    plan.warnings.push_back(std::move(warning));
}

resumable_plan make_plan(context& ctx, const plan_options& o) {
  const auto rate = parse_throttle(o.throttle);
  check_disk_limit(o.disk_limit_percent);
  const bool is_planned = is_forced(o) || o.is_even;
  if (is_planned == !o.file.empty()) {
    throw usage("specify either a goal (--balance, --remove BROKERS, --replicas N) or --file PLAN");
  }
  if (!o.file.empty() && !o.topics.empty()) throw usage("topics cannot be specified with --file");
  auto selection = parse_selection(o.topics);
  auto& client = ctx.client();
  if (!o.remove.empty() && selection.empty() && may_hide_topics(client, broker_ids(o.remove.begin(), o.remove.end())))
    ctx.warn("warning: replicas may remain on the brokers, because you lack DESCRIBE permission on some topics");
  auto out = o.file.empty() ? plan_for_goal(client, selection, o) : read_plan(client, o);
  add_throttle_warnings(ctx, out, rate);
  return out;
}

std::string describe_empty_plan(const reassignment_plan& plan) {
  return plan.obstacles.empty() ? "no reassignment needed" : "no reassignment can improve the cluster";
}

std::string summary_of(const reassignment_plan& plan) {
  const auto count = plan.net_moves().size();
  auto text = counted(count, "partition") + (count == 1 ? " changes" : " change");
  if (plan.stages.size() > 1) text += " in " + counted(plan.stages.size(), "stage");
  const auto bytes = plan.copy_bytes();
  if (!bytes) return text + ", an unknown amount of data to copy";
  return text + (*bytes == 0 ? ", no data" : ", " + format_bytes(static_cast<double>(*bytes))) + " to copy";
}

std::string summary_of(context& ctx, const std::vector<partition_move>& moves) {
  const auto copy = estimate_copy(ctx.client(), moves);
  const auto text = counted(moves.size(), "partition") + (moves.size() == 1 ? " changes" : " change");
  if (copy.replicas == 0) return text + ", no data to copy";
  return text + ", " + counted(copy.replicas, "replica") + " with " +
         (copy.is_complete ? format_bytes(static_cast<double>(copy.bytes)) : "an unknown amount of data") + " to copy";
}

void add_reassign(command app, context& ctx) {
  const command noun = add_noun(app, "reassign", "Reassign partition replicas between brokers");
  add_verb<plan_options>(noun, ctx, "plan", "Show a reassignment plan without applying it", declare_plan, plan);
  add_reassign_run(noun, ctx);
  add_reassign_status(noun, ctx);
  add_reassign_cancel(noun, ctx);
}

}  // namespace jackdaw::cli
