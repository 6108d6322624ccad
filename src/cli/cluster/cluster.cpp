// jackdaw cluster describe|brokers|unregister
#include "cluster.hpp"

#include "jackdaw/admin/brokers_up.hpp"
#include "jackdaw/base/counted.hpp"
#include "nodes.hpp"

namespace jackdaw::cli {

namespace {

// Fenced and unresponsive brokers are known to DescribeCluster only, which old brokers don't offer.
void add_unlisted_brokers(net::client& client, table& rows, const partition_totals& t) {
  const auto listed = attempt([&] { return list_nodes(client, node_kind::broker, true); });
  if (!listed) return;
  for (const auto& b : listed->nodes) {
    if (!b.is_fenced && client.metadata().broker(b.id) != nullptr) continue;
    rows.add({std::int64_t{b.id.value()}, b.at.host, std::int64_t{b.at.port}, b.rack.value_or(""),
              std::string(b.is_fenced ? "fenced" : "unresponsive"), std::int64_t{0}, t.load_of(b.id).replicas});
  }
}

void print_people(context& ctx, std::size_t live_brokers, const net::cluster_metadata& metadata,
                  const partition_totals& t, const table& rows) {
  std::string text = "cluster " + metadata.cluster_id() + ", " + counted(live_brokers, "broker") + ", " +
                     counted(static_cast<std::uint64_t>(t.topics), "topic") + ", " +
                     counted(static_cast<std::uint64_t>(t.partitions), "partition");
  if (t.under_replicated != 0) text += ", " + std::to_string(t.under_replicated) + " under-replicated";
  if (t.without_leader != 0) text += ", " + std::to_string(t.without_leader) + " without a leader";
  context::print(text + "\n\n");
  ctx.print(rows);
}

void print_json(const net::cluster_metadata& metadata, const partition_totals& t, const table& rows) {
  protocol::json_printer json;
  const auto number = [&](std::string_view key, std::int64_t value) {
    json.key(key);
    json.value(value);
  };
  json.begin_object();
  json.key("cluster_id");
  json.value(std::string_view(metadata.cluster_id()));
  number("controller", metadata.controller().value());
  number("topics", t.topics);
  number("partitions", t.partitions);
  number("under_replicated", t.under_replicated);
  number("without_leader", t.without_leader);
  json.key("brokers");
  rows.print(json);
  json.end_object();
  context::print(json);
}

struct no_options {};

void describe(context& ctx, const no_options&) {
  auto& client = ctx.client();
  need(client.refresh_metadata(std::nullopt));
  const auto& metadata = client.metadata();
  const auto t = count_partitions(metadata);
  const auto up = brokers_up(client);
  table rows({{"id"}, {"host"}, {"port"}, {"rack"}, {"state"}, {"leads"}, {"holds"}});
  for (const auto& b : metadata.brokers()) {
    if (!up.contains(b.id)) continue;
    const auto of = t.load_of(b.id);
    rows.add({std::int64_t{b.id.value()}, b.at.host, std::int64_t{b.at.port}, b.rack,
              std::string(b.id == metadata.controller() ? "controller" : "up"), of.leaders, of.replicas});
  }
  add_unlisted_brokers(client, rows, t);
  if (ctx.is_json()) {
    print_json(metadata, t, rows);
  } else {
    print_people(ctx, up.size(), metadata, t, rows);
  }
}

// One small question: also whether the cluster answers at all.
void list_brokers(context& ctx, const no_options&) {
  table rows({{"id"}, {"host"}, {"port"}, {"rack"}, {"state"}});
  for (const auto& b : list_nodes(ctx.client(), node_kind::broker, true).nodes) {
    rows.add({std::int64_t{b.id.value()}, b.at.host, std::int64_t{b.at.port}, b.rack.value_or(""),
              std::string(b.is_fenced ? "fenced" : "up")});
  }
  ctx.print(rows);
}

struct unregister_options {
  std::int32_t broker = 0;
};

void unregister(context& ctx, const unregister_options& o) {
  unregister_node(ctx.client(), node_kind::broker, broker_id{o.broker});
  ctx.note("broker " + std::to_string(o.broker) + " unregistered");
}

}  // namespace

void add_cluster(command app, context& ctx) {
  const command noun = add_noun(app, "cluster", "Inspect and manage the cluster");
  add_verb<no_options>(
      noun, ctx, "describe", "Show brokers and their partition counts", [](command, no_options&) {}, describe);
  add_verb<no_options>(
      noun, ctx, "brokers", "List brokers and their states", [](command, no_options&) {}, list_brokers);
  add_verb<unregister_options>(
      noun, ctx, "unregister", "Unregister a stopped broker without moving its replicas",
      [](command verb, unregister_options& o) {
        verb.add_option("broker", o.broker, "Broker ID").required().non_negative();
      },
      unregister);
  add_cluster_log_dirs(noun, ctx);
  add_cluster_explain(noun, ctx);
  add_cluster_events(noun, ctx);
  add_cluster_report(noun, ctx);
  add_cluster_features(noun, ctx);
  add_cluster_drain(noun, ctx);
  add_cluster_decommission(noun, ctx);
  add_cluster_check_migration(noun, ctx);
}

}  // namespace jackdaw::cli
