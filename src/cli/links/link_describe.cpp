// jackdaw link list|describe
#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/admin/broker_ids.hpp"
#include "link.hpp"

namespace jackdaw::cli {
namespace {

struct link_list_options {};

struct link_describe_options {
  std::string name;
  bool partitions = false;
};

std::string link_state(const link_description& one) { return one.is_paused ? "paused" : "active"; }

void note_unreachable_brokers(const context& ctx, const link_listing& listing) {
  if (listing.unreachable_brokers.empty()) return;
  ctx.warn("The lag is incomplete, because these brokers did not respond: " +
           to_text(numbers(listing.unreachable_brokers)));
}

void run_link_list(context& ctx, const link_list_options&) {
  ctx.use = "describe cluster kafka-cluster";
  const auto listing = describe_links(ctx.client(), std::nullopt, link::detail_level::topics);
  std::vector<column> columns{{"name"},
                              {"state"},
                              {"source"},
                              {"mirroring"},
                              {"stopped"},
                              {"promoted"},
                              {"lag_records", true},
                              {ctx.is_json() ? "lag_ms" : "lag", true}};
  if (ctx.is_json()) columns.insert(columns.end(), {{"source_cluster_id"}, {"sync_error"}});
  table rows(std::move(columns));
  for (const auto& one : listing.links) {
    const auto totals = total_mirrors(listing, one.name);
    std::vector<cell> row{one.name,
                          link_state(one),
                          one.setting(link::key::bootstrap_servers),
                          totals.mirroring,
                          totals.stopped,
                          totals.promoted,
                          if_known(totals.lag_records),
                          ctx.is_json() ? if_known(totals.lag_ms) : lag_in_seconds(totals.lag_ms)};
    if (ctx.is_json()) row.insert(row.end(), {one.source_cluster_id, one.sync_error});
    rows.add(std::move(row));
  }
  if (rows.empty()) ctx.note("No cluster links; create one with: jackdaw link create NAME --from HOST:PORT");
  if (!rows.empty() || ctx.is_json()) ctx.print(rows);
  if (ctx.is_json()) return;
  for (const auto& one : listing.links) {
    if (!one.sync_error.empty()) context::print(fmt::format("{}: {}\n", one.name, one.sync_error));
  }
  note_unreachable_brokers(ctx, listing);
}

table skip_rows(const std::vector<mirror_description>& mirrors) {
  table rows({{"topic"}, {"partition"}, {"skipped_offsets"}, {"last_skipped"}});
  for (const auto& mirror : mirrors) {
    for (const auto& [p, s] : mirror.skips)
      rows.add({mirror.topic, std::int64_t{p.value()}, s.offsets,
                fmt::format("{} to {}", s.first.value(), s.end.value() - 1)});
  }
  return rows;
}

void put_skips_json(protocol::json_printer& json, const mirror_description& mirror) {
  table rows({{"partition"}, {"offsets"}, {"first_offset"}, {"last_offset"}, {"timestamp_ms"}});
  for (const auto& [p, s] : mirror.skips)
    rows.add({std::int64_t{p.value()}, s.offsets, s.first.value(), s.end.value() - 1, s.at.value});
  json.key("skipped_records");
  rows.print(json);
}

void put_mirror_json(protocol::json_printer& json, const mirror_description& mirror) {
  table partitions({{"partition"},
                    {"leader"},
                    {"high_watermark"},
                    {"log_end_offset"},
                    {"last_stable_offset"},
                    {"source_high_watermark"},
                    {"lag_records"},
                    {"lag_ms"},
                    {"idle_ms"},
                    {"error"}});
  for (const auto& p : mirror.partitions) {
    partitions.add({std::int64_t{p.index.value()}, if_known(p.leader.value()), if_known(p.high_watermark.value()),
                    if_known(p.log_end.value()), if_known(p.last_stable.value()),
                    if_known(p.source_high_watermark.value()), if_known(p.lag_records()), if_known(p.lag_ms),
                    if_known(p.idle_ms), p.error});
  }
  json.begin_object();
  put_json(json, "topic", mirror.topic);
  put_json(json, "state", name_of(mirror.state));
  put_json(json, "detail", mirror.detail);
  put_json(json, "partition_count", std::int64_t{mirror.partition_count});
  put_json(json, "lag_records", if_known(mirror.lag_records));
  put_json(json, "lag_ms", if_known(mirror.lag_ms));
  put_json(json, "unknown_partitions", std::int64_t{mirror.unknown_partitions});
  put_json(json, "error", mirror.fetch_error);
  put_skips_json(json, mirror);
  json.key("partitions");
  partitions.print(json);
  json.end_object();
}

void print_link_description_json(const link_listing& listing, const link_description& one) {
  const auto totals = total_mirrors(listing, one.name);
  protocol::json_printer json;
  json.begin_object();
  put_json(json, "name", one.name);
  put_json(json, "state", link_state(one));
  put_json(json, "source_cluster_id", one.source_cluster_id);
  put_json(json, "coordinator", if_known(listing.coordinator.value()));
  put_json(json, "unreachable_brokers", numbers(listing.unreachable_brokers));
  put_json(json, "sync_age_ms", if_known(one.sync_age_ms));
  put_json(json, "sync_error", one.sync_error);
  put_json(json, "lag_records", if_known(totals.lag_records));
  put_json(json, "lag_ms", if_known(totals.lag_ms));
  json.key("settings");
  json.begin_object();
  for (const auto& [key, value] : one.settings) put_json(json, key, value ? cell(*value) : cell());
  json.end_object();
  table skipped({{"topic"}, {"reason"}});
  for (const auto& topic : one.skipped_topics) skipped.add({topic.topic, topic.reason});
  json.key("skipped_topics");
  skipped.print(json);
  put_report_json(json, one.report);
  json.key("topics");
  json.begin_array();
  for (const auto& mirror : listing.mirrors) put_mirror_json(json, mirror);
  json.end_array();
  json.end_object();
  context::print(json);
}

std::string last_sync_text(const link_description& one) {
  if (one.sync_age_ms < 0) return one.is_paused ? "unknown" : "none since the coordinator started";
  return age_text(one.sync_age_ms);
}

std::string link_heading(const link_listing& listing, const link_description& one) {
  auto text = fmt::format("Link:            {} ({})\n", one.name, link_state(one));
  text += fmt::format("Source cluster:  {}\n", one.source_cluster_id);
  text += fmt::format("Coordinator:     {}\n",
                      listing.coordinator.value() < 0 ? "none" : fmt::format("broker {}", listing.coordinator.value()));
  text += fmt::format("Last sync:       {}\n", last_sync_text(one));
  if (!one.sync_error.empty()) text += fmt::format("Sync error:      {}\n", one.sync_error);
  text += "Settings:\n";
  for (const auto& [key, value] : one.settings) text += fmt::format("  {}={}\n", key, value.value_or("[hidden]"));
  return text;
}

table mirror_topic_rows(const link_listing& listing) {
  table rows({{"topic"}, {"state"}, {"partitions"}, {"lag_records", true}, {"lag", true}});
  for (const auto& m : listing.mirrors)
    rows.add({m.topic, name_of(m.state), std::int64_t{m.partition_count}, if_known(m.lag_records),
              lag_in_seconds(m.lag_ms)});
  return rows;
}

table mirror_partition_rows(const link_listing& listing) {
  table rows({{"topic"},
              {"partition"},
              {"leader"},
              {"log_end_offset"},
              {"source_high_watermark"},
              {"lag_records"},
              {"lag", true},
              {"error"}});
  for (const auto& mirror : listing.mirrors) {
    for (const auto& p : mirror.partitions) {
      rows.add({mirror.topic, std::int64_t{p.index.value()}, if_known(p.leader.value()), if_known(p.log_end.value()),
                if_known(p.source_high_watermark.value()), if_known(p.lag_records()), lag_in_seconds(p.lag_ms),
                p.error.empty() ? cell() : cell(p.error)});
    }
  }
  return rows;
}

std::string mirror_problems(const mirror_description& mirror, bool is_paused) {
  if (is_stopped(mirror.state)) {
    auto text = fmt::format("{} is stopped ({}). {}\n", mirror.topic, name_of(mirror.state), stop_cause(mirror.state));
    if (!mirror.detail.empty()) text += fmt::format("  Detail: {}\n", mirror.detail);
    for (const auto& remedy : stop_remedies(mirror)) text += fmt::format("  - {}\n", remedy);
    return text;
  }
  if (mirror.state != metadata::mirror_state::mirroring) return {};
  if (!mirror.fetch_error.empty()) return fmt::format("{}: {}\n", mirror.topic, mirror.fetch_error);
  if (mirror.unknown_partitions == 0 || is_paused) return {};
  return fmt::format("{}: the lag of {} of {} partitions is unknown\n", mirror.topic, mirror.unknown_partitions,
                     mirror.partition_count);
}

// A failover pauses the link on purpose, so resuming is not suggested then.
std::string link_next_step(const link_listing& listing, const link_description& one) {
  const auto totals = total_mirrors(listing, one.name);
  if (totals.promoted != 0 && totals.mirroring + totals.stopped == 0) {
    const bool may_lack_records = std::ranges::any_of(one.report.entries, link::is_about_source_only_records);
    return fmt::format("All topics are promoted. {}: jackdaw link delete {}\n",
                       may_lack_records ? "Keep the link until you have recovered the records that exist only at the "
                                          "source, or the source is lost. Then run"
                                        : "The link reports later writes at the source. Once that is shut down, run",
                       one.name);
  }
  if (!one.is_paused) return {};
  return fmt::format(
      "The link is paused, so the lag in records is the last known one. To continue: jackdaw link resume {}\n",
      one.name);
}

void run_link_describe(context& ctx, const link_describe_options& o) {
  ctx.use = "describe cluster kafka-cluster";
  const auto listing =
      describe_links(ctx.client(), o.name, o.partitions ? link::detail_level::partitions : link::detail_level::topics);
  const auto& one = listing.links.front();
  if (ctx.is_json()) return print_link_description_json(listing, one);
  context::print(link_heading(listing, one));
  if (listing.mirrors.empty()) context::print("\nNo mirror topics.\n");
  for (const auto& rows : {mirror_topic_rows(listing), mirror_partition_rows(listing), skip_rows(listing.mirrors)}) {
    if (rows.empty()) continue;
    context::print("\n");
    ctx.print(rows);
  }
  std::string notes;
  for (const auto& mirror : listing.mirrors) notes += mirror_problems(mirror, one.is_paused);
  context::print("\n" + notes);
  print_report(one.report);
  context::print(link_next_step(listing, one));
  note_unreachable_brokers(ctx, listing);
}

}  // namespace

void add_link_describe(command noun, context& ctx) {
  add_verb<link_list_options>(
      noun, ctx, "list", "List links with their state and lag", [](command, link_list_options&) {}, run_link_list);
  add_verb<link_describe_options>(
      noun, ctx, "describe", "Show the settings of a link, and the state and lag of its mirror topics",
      [](command verb, link_describe_options& o) {
        add_link_name(verb, o.name);
        verb.add_flag("--partitions", o.partitions, "Include the offsets and lag of each partition");
      },
      run_link_describe);
}

}  // namespace jackdaw::cli
