// jackdaw reassign plan
#include "reassign.hpp"

#include <algorithm>
#include <iterator>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/cordon.hpp"
#include "jackdaw/admin/offsets.hpp"
#include "jackdaw/base/counted.hpp"
#include "kit/text_input.hpp"

namespace jackdaw::cli {

namespace {

using state = plan_broker::state;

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

// Every broker that serves or holds a replica.
std::map<broker_id, plan_broker> all_brokers(const net::cluster_metadata& metadata) {
  std::map<broker_id, plan_broker> out;
  for (const auto& b : metadata.brokers()) out[b.id] = {b.id, b.rack};
  for (const auto& [name, topic] : metadata.topics()) {
    for (const auto& p : topic.partitions) {
      for (const broker_id id : p.replicas) out.try_emplace(id, plan_broker{id, {}, state::down});
    }
  }
  return out;
}

void check_topics(net::client& client, const partition_selection& selection) {
  for (const auto& [topic, partitions] : selection) {
    find_topic(client, topic);
    for (const partition_id id : partitions.value_or(std::vector<partition_id>{})) {
      if (client.metadata().partition(topic, id) != nullptr) continue;
      throw failure{exit_status::not_found, "topic '" + topic + "' has no partition " + std::to_string(id.value())};
    }
  }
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
  check_topics(client, selection);
  const auto all = partitions_to_plan(client);
  auto brokers = all_brokers(client.metadata());
  for (const broker_id id : cordoned_brokers(client)) brokers.at(id).is = state::cordoned;
  for (const std::int32_t id : o.remove) {
    const auto at = brokers.find(broker_id{id});
    if (at == brokers.end()) {
      throw failure{exit_status::not_found,
                    "unknown broker " + std::to_string(id) +
                        ": it is not live and holds no replicas; see: jackdaw cluster describe"};
    }
    at->second.is = state::leaving;
  }
  std::vector<plan_partition> partitions;
  for (const auto& p : all) {
    for (const broker_id id : p.replicas) brokers.try_emplace(id, plan_broker{id, {}, state::down});
    if (is_selected(selection, {p.topic, p.id})) {
      partitions.push_back(p);
    } else if (!o.is_even) {  // topics that are named get spread among themselves
      for (const broker_id id : p.replicas) ++brokers[id].other_replicas;
      ++brokers[p.replicas.front()].other_leaderships;
    }
  }
  std::vector<plan_broker> list;
  for (auto& [id, b] : brokers) list.push_back(std::move(b));
  auto moves = plan_moves(list, partitions, {o.replicas == 0 ? std::nullopt : std::optional(o.replicas), o.is_even});
  if (!moves) throw failure{exit_status::failed, moves.error().detail};
  return std::move(*moves);
}

std::vector<partition_move> spread_topics(const net::cluster_metadata& metadata, const std::vector<std::string>& topics,
                                          const broker_ids& over, bool by_racks) {
  std::vector<plan_broker> brokers;
  std::set<bool> has_rack;
  for (const auto& [id, b] : all_brokers(metadata)) {
    brokers.push_back({id, by_racks ? b.rack : "", contains(over, id) ? state::serves : state::leaving});
    if (contains(over, id)) has_rack.insert(!brokers.back().rack.empty());
  }
  if (has_rack.size() > 1) throw usage("only some brokers have a rack; use --disable-rack-aware to ignore racks");
  std::vector<plan_partition> partitions;
  std::map<topic_partition, partition_move> all;
  for (const auto& [name, topic] : metadata.topics()) {
    if (std::ranges::count(topics, name) == 0) continue;
    for (const auto& p : topic.partitions) {
      if (p.replicas.empty()) continue;
      partitions.push_back({name, p.id, p.replicas, p.in_sync});
      all[{name, p.id}] = {name, p.id, p.replicas, p.replicas};
    }
  }
  for (const auto& m : need(plan_moves(brokers, partitions, {std::nullopt, true}))) all[{m.topic, m.id}] = m;
  std::vector<partition_move> out;
  for (auto& [partition, m] : all) out.push_back(std::move(m));
  return out;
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
  std::set<topic_partition> copied;
  std::size_t replicas = 0;
  for (const auto& m : moves) {
    if (m.added().empty()) continue;
    copied.insert({m.topic, m.id});
    replicas += m.added().size();
  }
  std::string text = counted(moves.size(), "partition") + (moves.size() == 1 ? " changes" : " change");
  if (copied.empty()) return text + ", no data to copy";
  const replica_sizes sizes = sizes_in_bytes(ctx.client(), copied);
  double bytes = 0;
  for (const auto& m : moves) {
    const auto* now = ctx.client().metadata().partition(m.topic, m.id);
    const auto size = now == nullptr ? sizes.end() : sizes.find({{m.topic, m.id}, now->leader});
    if (size != sizes.end()) bytes += static_cast<double>(size->second) * static_cast<double>(m.added().size());
  }
  return text + ", " + counted(replicas, "replica") + " with " + format_bytes(bytes) + " to copy";
}

void add_reassign(command app, context& ctx) {
  const command noun = add_noun(app, "reassign", "Reassign partition replicas between brokers");
  add_verb<plan_options>(noun, ctx, "plan", "Show a reassignment plan without applying it", declare_plan, plan);
  add_reassign_run(noun, ctx);
  add_reassign_status(noun, ctx);
  add_reassign_cancel(noun, ctx);
}

}  // namespace jackdaw::cli
