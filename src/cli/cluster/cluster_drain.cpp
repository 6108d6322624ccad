// jackdaw cluster drain
#include <algorithm>

#include "cluster.hpp"
#include "jackdaw/admin/brokers_up.hpp"
#include "jackdaw/admin/decommission_survey.hpp"
#include "jackdaw/admin/reassignments.hpp"
#include "jackdaw/base/counted.hpp"
#include "kit/terminal.hpp"
#include "replicas/reassign.hpp"

namespace jackdaw::cli {

namespace {

struct drain_options {
  std::int32_t broker = 0;
  bool replicas = false;
  bool wait = false;
};

std::string named(broker_id id) { return "broker " + std::to_string(id.value()); }

void move_leaders(context& ctx, net::client& client, broker_id from) {
  auto moves = plan_leaders(client, from);
  if (!moves.empty()) start_moves(ctx, moves);
  std::vector<topic_partition> led;
  for (const auto& [name, topic] : client.metadata().topics()) {
    for (const auto& p : topic.partitions)
      if (p.leader == from) led.emplace_back(name, p.id);
  }
  if (led.empty()) return;
  // Where no other replica can lead, the look that follows says so.
  elect(client, election::preferred, led);
}

struct drained {
  std::size_t leads = 0;
  std::size_t holds = 0;
  std::vector<partition_finding> findings;
  bool may_omit_topics = false;

  bool is_drained() const { return leads == 0 && findings.empty(); }
  bool is_safe() const { return is_drained() && !may_omit_topics; }
};

drained look(net::client& client, broker_id at) {
  auto partitions = partition_states(client, {}, {});
  drained out;
  for (const auto& p : partitions) {
    if (p.leader == at) ++out.leads;
    if (std::find(p.replicas.begin(), p.replicas.end(), at) != p.replicas.end()) ++out.holds;
  }
  out.findings = if_stopped(partitions, at);
  return out;
}

void give_replicas_away(context& ctx, broker_id from) {
  plan_options o;
  o.remove = {from.value()};
  const auto plan = make_plan(ctx, o);
  note_plan_warnings(ctx, plan);
  if (!plan.stages.empty()) {
    ctx.note(summary_of(plan));
    run_stages(ctx, plan, {.waits = false});
  }
  wait_for_removal(ctx, o.remove);
}

void report(context& ctx, broker_id at, const drained& now) {
  if (ctx.is_json()) {
    protocol::json_printer json;
    json.begin_object();
    json.key("broker");
    json.value(at);
    json.key("may_be_stopped");
    json.value(now.is_safe());
    json.key("leads");
    json.value(static_cast<std::int64_t>(now.leads));
    json.key("holds");
    json.value(static_cast<std::int64_t>(now.holds));
    json.end_object();
    context::print(json);
  } else {
    context::print(named(at) + " leads " + counted(now.leads, "partition") + " and holds " +
                   counted(now.holds, "replica") + "\n");
    if (now.is_safe()) {
      context::print(
          named(at) +
          " is safe to stop. After it restarts, rebalance leadership with: jackdaw reassign run --balance\n");
    } else if (!now.findings.empty()) {
      context::print("\nStopping it now would leave:\n\n");
      print_findings(ctx, now.findings);
    }
  }
  if (now.is_safe()) return;
  if (now.may_omit_topics) {
    throw failure{exit_status::failed, "cannot verify that " + named(at) +
                                           " is safe to stop: DESCRIBE permission on all its topics is required"};
  }
  throw failure{exit_status::failed, named(at) + " is not safe to stop yet; use --wait to wait until it is"};
}

void drain(context& ctx, const drain_options& o) {
  const broker_id at{o.broker};
  auto& client = ctx.client();
  need(client.refresh_metadata(std::nullopt));
  // Metadata omits a broker that does not respond, which is a good reason to drain it.
  if (client.metadata().broker(at) == nullptr && !brokers_up(client).contains(at)) {
    throw failure{exit_status::not_found,
                  "cannot drain " + named(at) + ": not a live broker; see: jackdaw cluster describe"};
  }
  if (o.replicas) give_replicas_away(ctx, at);
  catch_interrupts();
  progress shown;
  for (;;) {
    move_leaders(ctx, client, at);
    auto now = look(client, at);
    if (!o.wait || now.is_drained() || interrupted()) {
      now.may_omit_topics = may_hide_topics(client, {at});
      shown.clear();
      return report(ctx, at, now);
    }
    if (shown.is_due()) shown.show(named(at) + " still leads " + counted(now.leads, "partition"));
    pause(client);
  }
}

}  // namespace

void add_cluster_drain(command noun, context& ctx) {
  add_verb<drain_options>(
      noun, ctx, "drain", "Move leadership off a broker and report whether it is safe to stop",
      [](command verb, drain_options& o) {
        verb.add_option("broker", o.broker, "ID of the broker to drain").required().non_negative();
        verb.add_flag("--replicas", o.replicas, "Also reassign its replicas to other brokers");
        verb.add_flag("-w,--wait", o.wait, "Wait until the broker is safe to stop");
      },
      drain);
}

}  // namespace jackdaw::cli
