// jackdaw topic restore
#include "jackdaw/admin/topic_restore.hpp"

#include <fmt/format.h>

#include <chrono>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/offsets.hpp"
#include "jackdaw/admin/topic_requests.hpp"
#include "topic.hpp"

namespace jackdaw::cli {
namespace {

struct topic_restore_options {
  std::string name;
  std::string at;
  std::string since;
  std::string new_name;
  std::int16_t replicas = -1;
  std::vector<std::string> configs;
  std::vector<std::string> groups;
  bool all_groups = false;
  bool allow_incomplete = false;
  bool execute = false;
  bool no_wait = false;
  bool list = false;
  bool has_at = false;
  bool has_since = false;
};

void print_deleted_topics(context& ctx) {
  table rows({{"topic"}, {"deleted"}, {"partitions"}, {"id"}});
  for (const auto& t : list_deleted_topics(ctx.client()))
    rows.add({t.topic, format_time(t.deleted_ms), std::int64_t{t.partitions}, to_string(t.id)});
  if (rows.empty()) ctx.note("no deleted topic can be restored");
  if (!rows.empty() || ctx.is_json()) ctx.print(rows);
}

std::int64_t deletion_time_of(context& ctx, const std::string& topic) {
  auto deleted = list_deleted_topics(ctx.client());
  std::erase_if(deleted, [&topic](const deleted_topic& t) { return t.topic != topic; });
  if (deleted.size() == 1) return deleted.front().deleted_ms;
  if (deleted.empty()) {
    throw failure{
        exit_status::usage, "the bucket has no deleted " + topic_named(topic),
        "see --list, and retry if the topic was just deleted. For a topic that still exists, specify --since or --at"};
  }
  std::vector<std::string> times;
  for (const auto& t : deleted) times.push_back(format_time(t.deleted_ms));
  throw failure{exit_status::usage, topic_named(topic) + " was deleted more than once",
                fmt::format("specify one of these times with --at: {}", fmt::join(times, ", "))};
}

topic_restore_order restore_order_of(context& ctx, const topic_restore_options& o) {
  if (o.name.empty()) throw usage("specify the topic's name, or --list");
  if (o.has_at && o.has_since) throw usage("specify only one of --at and --since");
  const auto& time = o.has_since ? o.since : o.at;
  topic_restore_order order{o.has_at || o.has_since ? need(parse_time_ms(time, wall_clock_ms()))
                                                    : deletion_time_of(ctx, o.name)};
  order.through_newest = o.has_since;
  if (!o.new_name.empty()) order.new_name = o.new_name;
  if (o.replicas > 0) order.replication_factor = o.replicas;
  for (const auto& text : o.configs) {
    const auto [key, value] = need(parse_setting(text));
    order.configs[key] = value;
  }
  order.groups = o.groups;
  order.all_groups = o.all_groups;
  order.allow_incomplete = o.allow_incomplete;
  return order;
}

void print_topic_restore_json(const topic_restore& plan, const std::map<std::string, const table*>& tables) {
  protocol::json_printer json;
  const auto add = [&json](std::string_view key, const cell& value) {
    json.key(key);
    print(json, value);
  };
  const auto add_list = [&json](std::string_view key, const std::vector<std::string>& texts) {
    json.key(key);
    json.begin_array();
    for (const auto& text : texts) json.value(std::string_view(text));
    json.end_array();
  };
  json.begin_object();
  add("topic", plan.topic);
  add("id", plan.id ? cell(to_string(*plan.id)) : cell());
  add("restore_point", format_time(plan.restore_point_ms));
  add("replicas", std::int64_t{plan.replication_factor});
  for (const auto& [key, rows] : tables) {
    json.key(key);
    rows->print(json);
  }
  add_list("losses", plan.losses);
  add_list("warnings", plan.warnings);
  json.end_object();
  context::print(json);
}

void print_topic_restore(const context& ctx, const topic_restore& plan) {
  table partitions({{"partition"}, {"start"}, {"end"}, {"bytes"}});
  for (const auto& p : plan.partitions)
    partitions.add({std::int64_t{p.partition.value()}, p.start.value(), p.end.value(), p.size_bytes});
  table configs({{"config"}, {"value"}});
  for (const auto& [key, value] : plan.configs) configs.add({key, value});
  table offsets({{"group"}, {"partition"}, {"offset"}});
  for (const auto& entry : plan.offsets)
    offsets.add({entry.group, std::int64_t{entry.partition.value()}, entry.committed.value()});
  if (ctx.is_json())
    return print_topic_restore_json(plan, {{"partitions", &partitions}, {"configs", &configs}, {"offsets", &offsets}});
  context::print(fmt::format("Topic {}, replication factor {}, as of {}\n", plan.topic, plan.replication_factor,
                             format_time(plan.restore_point_ms)));
  for (const auto* rows : {&partitions, &configs, &offsets}) {
    if (rows->empty()) continue;
    context::print("\n");
    ctx.print(*rows);
  }
  for (const auto& text : plan.losses) ctx.note("Incomplete: " + text);
  for (const auto& text : plan.warnings) ctx.note("Warning: " + text);
}

std::string restored_size_of(const std::vector<restored_partition>& partitions) {
  std::int64_t bytes = 0;
  for (const auto& p : partitions) bytes += p.size_bytes;
  return format_bytes(static_cast<double>(bytes));
}

// Leaders and brokers can restart meanwhile, so only a deleted topic or a denied request ends the wait early.
void wait_for_restored_topic(context& ctx, const topic_restore& started) {
  using clock = std::chrono::steady_clock;
  auto& client = ctx.client();
  auto loading = started.partitions;
  const auto is_propagated_at = clock::now() + succession_time;
  auto report_at = clock::now() + std::chrono::seconds(2);
  for (;; client.poll(std::chrono::milliseconds(250))) {
    if (auto found = attempt([&] { return loading_partitions(client, started); })) loading = std::move(*found);
    if (loading.empty()) return;
    const auto* topic = client.metadata().topic(started.topic);
    const auto code = topic != nullptr ? topic->error : protocol::error_code::none;
    if (code == protocol::error_code::topic_authorization_failed ||
        (code == protocol::error_code::unknown_topic_or_partition && clock::now() > is_propagated_at))
      throw refused("the restore has started, but the progress of " + topic_named(started.topic) + " is unknown", code);
    if (clock::now() < report_at) continue;
    report_at = clock::now() + std::chrono::seconds(10);
    ctx.note(fmt::format(
        "loading {} of {} partitions ({} of {}); the leaders log offsets and errors as "
        "\"restored records\"",
        loading.size(), started.partitions.size(), restored_size_of(loading), restored_size_of(started.partitions)));
  }
}

void run_topic_restore(context& ctx, const topic_restore_options& o) {
  // The broker reads the index of each backup object before it responds.
  if (ctx.timeout == context().timeout) ctx.timeout = "15m";
  if (o.list && (o.execute || !o.name.empty())) throw usage("--list takes neither a topic nor --execute");
  if (o.list) return print_deleted_topics(ctx);
  const auto order = restore_order_of(ctx, o);
  if (!o.execute) {
    const auto plan = preview_topic_restore(ctx.client(), o.name, order);
    print_topic_restore(ctx, plan);
    return ctx.note(fmt::format("dry run: nothing changed; add --execute{} to restore",
                                plan.losses.empty() ? "" : " --allow-incomplete"));
  }
  coordinators directory(ctx.client());
  const auto started = start_topic_restore_when_ready(
      directory, o.name, order, [&ctx](const failure& cause) { ctx.note("waiting: " + std::string(cause.reason())); });
  print_topic_restore(ctx, started);
  if (!started.failures.empty()) {
    throw failure{exit_status::failed,
                  fmt::format("{} is being restored, but offsets were not committed: {}", topic_named(started.topic),
                              fmt::join(started.failures, "; ")),
                  "set them with: jackdaw group reset"};
  }
  if (!o.no_wait) wait_for_restored_topic(ctx, started);
  ctx.note(topic_named(started.topic) + (o.no_wait ? " is being restored" : " restored"));
}

void declare_topic_restore(command verb, topic_restore_options& o) {
  verb.add_option("name", o.name, "Name that the topic had at that time");
  verb.add_flag("--list", o.list, "List the deleted topics that can be restored");
  verb.add_option(
          "--at", o.at,
          "The topic as it was at this time: 2026-05-01T10:20:30Z, epoch milliseconds, -1h (default: its deletion)")
      .notes_given(o.has_at);
  verb.add_option("--since", o.since, "All records from this time to the newest checkpoint, deleted or not")
      .notes_given(o.has_since);
  verb.add_option("--as", o.new_name, "Name of the new topic, which must not exist (default: the original name)");
  verb.add_option("-r,--replicas", o.replicas, "Replication factor (default: the original one)").positive();
  verb.add_option("-c,--config", o.configs, "Override a restored config: key=value (repeatable)").repeatable();
  verb.add_option("-g,--group", o.groups, "Also restore the offsets of this inactive group (repeatable)").repeatable();
  verb.add_flag("--all-groups", o.all_groups, "Also restore the offsets of all groups that you can read");
  verb.add_flag("--allow-incomplete", o.allow_incomplete, "Restore even if records are lost or transactions are split");
  verb.add_flag("--execute", o.execute, "Create the topic (default: dry run)");
  verb.add_flag("--no-wait", o.no_wait, "Exit without waiting until the records are loaded");
  verb.footer("The restore continues if this command is interrupted. See docs/operations/undoing-mistakes.md.");
}

}  // namespace

void add_topic_restore(command noun, context& ctx) {
  add_verb<topic_restore_options>(noun, ctx, "restore", "Restore a topic from the bucket (a dry run without --execute)",
                                  declare_topic_restore, run_topic_restore);
}

}  // namespace jackdaw::cli
