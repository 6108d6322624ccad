// jackdaw reassign run|cancel
#include "jackdaw/base/counted.hpp"
#include "jackdaw/cli/arguments.hpp"
#include "jackdaw/cli/terminal.hpp"
#include "reassign.hpp"
#include "replication_throttle.hpp"

namespace jackdaw::cli {

namespace {

struct run_options {
  plan_options plan;
  std::string throttle;
  bool no_wait = false;
};

// Where the order of replicas changed the leader is another one now.
outcome<void> lead_as_planned(context& ctx, const std::vector<partition_move>& moves) {
  std::vector<topic_partition> changed;
  for (const auto& m : moves) {
    if (m.to.front() != m.from.front()) changed.emplace_back(m.topic, m.id);
  }
  auto client = ctx.client();
  if (changed.empty() || !client) return boost::system::in_place_value;
  auto results = elect(**client, election::preferred, changed);
  if (!results) return results.error();
  return boost::system::in_place_value;
}

outcome<void> check_arrival(context& ctx, const std::vector<partition_move>& moves) {
  auto client = ctx.client();
  if (!client) return client.error();
  if (auto fresh = (*client)->refresh_metadata(std::nullopt); !fresh) return failure(fresh.error());
  for (const auto& m : moves) {
    const auto* now = (*client)->metadata().partition(m.topic, m.id);
    if (now == nullptr || now->replicas == m.to) continue;  // deleted meanwhile, or as planned
    return failure{exit_status::failed, "partition " + m.topic + ":" + std::to_string(m.id.value()) +
                                            " isn't where it should be, somebody cancelled or changed its move; see: "
                                            "jackdaw topic describe " +
                                            m.topic};
  }
  return boost::system::in_place_value;
}

outcome<void> give_up(context& ctx, const failure& why) {
  auto client = ctx.client();
  auto others = client ? list_moves(**client) : client.error();
  if (!others || !others->empty()) return why;
  if (auto set = find_throttle(ctx); set && set->is_set()) (void)remove_throttle(ctx, *set);
  return why;
}

outcome<void> run(context& ctx, const run_options& o) {
  std::uint64_t rate = 0;
  if (!o.throttle.empty()) {
    auto parsed = parse_bytes(o.throttle);
    if (!parsed) return failure(parsed.error());
    rate = *parsed;
    if (rate == 0) return usage("a throttle of 0 would stop everything; leave it out for none");
  }
  auto moves = make_plan(ctx, o.plan);
  if (!moves) return moves.error();
  if (moves->empty()) {
    ctx.note("nothing has to move");
    return boost::system::in_place_value;
  }
  ctx.note(summary_of(ctx, *moves));
  if (rate != 0) {
    if (auto set = throttle_moves(ctx, *moves, rate); !set) return give_up(ctx, set.error());
  }
  if (auto started = start_moves(ctx, *moves); !started) return give_up(ctx, started.error());
  if (o.no_wait) {
    ctx.note("it goes on by itself; see how far it is, and end it, with: jackdaw reassign status --wait");
    return boost::system::in_place_value;
  }
  std::set<topic_partition> these;
  for (const auto& m : *moves) these.insert({m.topic, m.id});
  if (auto done = wait_for_moves(ctx, these); !done) return done;
  if (auto led = lead_as_planned(ctx, *moves); !led) return led;
  if (auto there = check_arrival(ctx, *moves); !there) return there;
  ctx.note("done");
  return boost::system::in_place_value;
}

struct cancel_options {
  std::vector<std::string> topics;
};

outcome<void> cancel(context& ctx, const cancel_options& o) {
  auto selection = parse_selection(o.topics);
  if (!selection) return selection.error();
  auto client = ctx.client();
  if (!client) return client.error();
  auto all = list_moves(**client);
  if (!all) return all.error();
  std::vector<partition_move> back;
  for (const auto& m : *all) {
    if (is_selected(*selection, m.partition)) back.push_back({m.partition.first, m.partition.second, {}, {}});
  }
  if (back.empty()) {
    ctx.note("nothing is under way" + std::string(o.topics.empty() ? "" : " there"));
  } else if (auto done = start_moves(ctx, back); !done) {
    return done;
  }
  if (back.size() == all->size()) {
    auto set = find_throttle(ctx);
    if (!set) return set.error();
    if (auto removed = remove_throttle(ctx, *set); !removed) return removed;
  }
  if (!back.empty()) ctx.note(counted(back.size(), "partition") + " back where they were");
  return boost::system::in_place_value;
}

}  // namespace

void add_reassign_run(command noun, context& ctx) {
  add_verb<run_options>(
      noun, ctx, "run", "Moves replicas, and waits until they are there",
      [](command verb, run_options& o) {
        declare_plan(verb, o.plan);
        verb.add_option("--throttle", o.throttle,
                        "Bytes per second that each broker copies at most: 50M; none once all is done");
        verb.add_flag("--no-wait", o.no_wait, "Only start it");
      },
      run);
}

void add_reassign_cancel(command noun, context& ctx) {
  add_verb<cancel_options>(
      noun, ctx, "cancel", "Takes back what is under way: replicas stay where they were",
      [](command verb, cancel_options& o) {
        verb.add_option("topics", o.topics, "Only these: topic, or topic:0,2-4; else all");
      },
      cancel);
}

}  // namespace jackdaw::cli
