// jackdaw reassign plan
#include "reassign.hpp"

#include <algorithm>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/decommission_survey.hpp"
#include "jackdaw/base/counted.hpp"
#include "kit/text_input.hpp"

namespace jackdaw::cli {

namespace {

bool is_forced(const plan_options& o) { return !o.remove.empty() || o.replicas != 0; }

std::vector<partition_move> read_plan(net::client& client, const std::string& file) {
  const auto text = read_text(file);
  auto moves = parse_moves(text);
  if (!moves) throw failure{exit_status::usage, file + ": " + moves.error().detail};
  need(client.refresh_metadata(std::nullopt));
  std::vector<partition_move> out;
  for (auto& m : *moves) {
    const auto* now = client.metadata().partition(m.topic, m.id);
    if (now == nullptr) {
      throw failure{exit_status::not_found,
                    file + ": unknown partition " + m.topic + ":" + std::to_string(m.id.value())};
    }
    m.from = now->replicas;
    if (m.from != m.to) out.push_back(std::move(m));
  }
  std::sort(out.begin(), out.end(),
            [](const auto& a, const auto& b) { return std::tie(a.topic, a.id) < std::tie(b.topic, b.id); });
  return out;
}

void plan(context& ctx, const plan_options& o) {
  auto moves = make_plan(ctx, o);
  if (ctx.is_json()) {
    context::print(format_moves(moves) + "\n");
    return;
  }
  if (moves.empty()) {
    ctx.note("no reassignment needed");
    return;
  }
  ctx.print(plan_table(moves));
  ctx.note(summary_of(ctx, moves) + "; to apply it, pass the same arguments to: jackdaw reassign run");
}

}  // namespace

void declare_plan(command verb, plan_options& o) {
  verb.add_option("topics", o.topics, "Topics or partitions: topic or topic:0,2-4 (default: all)");
  verb.add_flag("--balance", o.is_even, "Balance replicas and leaders across all brokers, including new ones");
  verb.add_option("--remove", o.remove, "Move all replicas off these brokers: 3,4").delimiter(',');
  verb.add_option("-r,--replicas", o.replicas, "New replication factor").positive();
  verb.add_option("-f,--file", o.file,
                  "Plan in Kafka's JSON format, as printed by plan -o json (- for standard input)");
  verb.footer("Plans are rack-aware, skip cordoned brokers and copy as little data as possible.");
}

std::vector<partition_move> make_plan(context& ctx, const plan_options& o) {
  const bool is_planned = is_forced(o) || o.is_even;
  if (is_planned == !o.file.empty()) {
    throw usage("specify either a goal (--balance, --remove BROKERS, --replicas N) or --file PLAN");
  }
  if (!o.file.empty() && !o.topics.empty()) throw usage("topics cannot be specified with --file");
  auto selection = parse_selection(o.topics);
  auto& client = ctx.client();
  if (!o.file.empty()) return read_plan(client, o.file);
  if (!o.remove.empty() && selection.empty() && may_hide_topics(client, broker_ids(o.remove.begin(), o.remove.end())))
    ctx.note("warning: replicas may remain on the brokers, because you lack DESCRIBE permission on some topics");
  return plan_reassignment(client, selection, o);
}

table plan_table(const std::vector<partition_move>& moves) {
  table rows({{"topic"}, {"partition"}, {"replicas"}, {"new_replicas"}, {"copy_to"}, {"delete_from"}});
  for (const auto& m : moves) {
    rows.add({m.topic, std::int64_t{m.id.value()}, numbers(m.from), numbers(m.to), numbers(m.added()),
              numbers(m.removed())});
  }
  return rows;
}

std::string summary_of(context& ctx, const std::vector<partition_move>& moves) {
  const auto copy = estimate_copy(ctx.client(), moves);
  const auto text = counted(moves.size(), "partition") + (moves.size() == 1 ? " changes" : " change");
  if (copy.replicas == 0) return text + ", no data to copy";
  return text + ", " + counted(copy.replicas, "replica") + " with " + format_bytes(static_cast<double>(copy.bytes)) +
         " to copy";
}

void add_reassign(command app, context& ctx) {
  const command noun = add_noun(app, "reassign", "Reassign partition replicas between brokers");
  add_verb<plan_options>(noun, ctx, "plan", "Show a reassignment plan without applying it", declare_plan, plan);
  add_reassign_run(noun, ctx);
  add_reassign_status(noun, ctx);
  add_reassign_cancel(noun, ctx);
}

}  // namespace jackdaw::cli
