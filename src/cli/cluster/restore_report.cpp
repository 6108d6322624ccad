#include "restore_report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <span>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/base/config_broker.hpp"

namespace jackdaw::cli {
namespace {

struct restore_section {
  std::string_view key;
  std::string_view heading;
  table rows;
};

using restore_point_visitor = std::function<void(const std::string&, std::int64_t, const restore::restore_point&)>;

// In the order of topic names.
void visit_restore_points(const restore_report& report, const restore_point_visitor& visit) {
  const auto& points = report.bucket.partitions;
  for (const auto& [name, id] : report.source.image->names()) {
    for (auto at = points.lower_bound({id, partition_id{0}}); at != points.end() && at->first.first == id; ++at)
      visit(name, at->first.second.value(), at->second);
  }
}

table restore_points(const restore_report& report) {
  table rows({{"topic"}, {"partition"}, {"start"}, {"end"}, {"bytes"}, {"max_timestamp"}});
  visit_restore_points(report, [&rows](const std::string& topic, std::int64_t p, const restore::restore_point& point) {
    std::int64_t latest = -1;
    for (const auto& range : point.log.ranges) latest = std::max(latest, range.max_timestamp.value);
    auto bytes = point.log.size_bytes();
    std::span<const tier::tail_plan::source> sources;
    if (point.tail) sources = point.tail->sources;
    for (const auto& source : sources) {
      for (const auto& chunk : source.chunks) {
        bytes += chunk.size_bytes;
        latest = std::max(latest, chunk.max_timestamp.value);
      }
    }
    rows.add({topic, p, point.start().value(), point.end().value(), bytes,
              latest < 0 ? cell() : cell(admin::format_time(latest))});
  });
  return rows;
}

table missing_remote_offsets(const restore_report& report) {
  table rows({{"topic"}, {"partition"}, {"start"}, {"end"}, {"position"}});
  visit_restore_points(report, [&rows](const std::string& topic, std::int64_t p, const restore::restore_point& point) {
    for (const auto& span : point.missing) {
      const auto* position = span.end <= point.start() ? "start" : span.base >= point.end() ? "end" : "hole";
      rows.add({topic, p, span.base.value(), span.end.value(), std::string(position)});
    }
  });
  return rows;
}

table omitted_uploads(const restore_report& report) {
  table rows({{"topic"}, {"partition"}, {"start"}, {"end"}});
  visit_restore_points(report, [&rows](const std::string& topic, std::int64_t p, const restore::restore_point& point) {
    if (point.uploaded_end > point.end()) rows.add({topic, p, point.end().value(), point.uploaded_end.value()});
  });
  return rows;
}

table kept_backup_objects(const restore_report& report) {
  table rows({{"topic"}, {"partition"}, {"start"}, {"end"}, {"prefix"}});
  for (const auto& [key, offsets, prefix] : report.bucket.kept_backups) {
    rows.add({std::string(report.source.image->find_topic(key.first)->name()), std::int64_t{key.second.value()},
              offsets.base.value(), offsets.end.value(), prefix});
  }
  return rows;
}

table backed_up_topics(const restore_report& report) {
  std::set<std::pair<std::string, std::string>> backups;
  visit_restore_points(report, [&backups](const std::string& topic, std::int64_t, const restore::restore_point& point) {
    if (!point.backup_root.empty()) backups.emplace(topic, point.backup_root);
  });
  table rows(std::vector<column>{{"topic"}, {"root"}});
  for (const auto& [topic, root] : backups) rows.add({topic, root});
  return rows;
}

// Clients choose group IDs, and the operator pastes the command into a shell.
std::string group_reset_command(const std::string& group) {
  const auto is_plain = [](unsigned char c) { return std::isalnum(c) != 0 || c == '.' || c == '_' || c == '-'; };
  if (!group.empty() && group.front() != '-' && std::ranges::all_of(group, is_plain))
    return fmt::format("jackdaw group reset {} --to-earliest --execute", group);
  std::string quoted;
  for (const char c : group) quoted += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return fmt::format("jackdaw group reset --to-earliest --execute -- '{}'", quoted);
}

table skipping_groups(const restore::plan& plan) {
  constexpr std::array reasons = {"no checkpoint", "records not restored", "offset moved forward"};
  table rows({{"group"}, {"reason"}, {"command"}});
  for (const auto& [group, reason] : plan.skipping_groups)
    rows.add({group, std::string(reasons.at(static_cast<std::size_t>(reason))), group_reset_command(group)});
  return rows;
}

bool has_incomplete_transactions(const restore_report& report) {
  return !report.bucket.checkpoint || !report.bucket.torn_partitions.empty() ||
         report.bucket.omits_transactional_topics;
}

// A checkpoint completes up to one objective after it is taken, and is used until the next one completes.
bool is_checkpoint_stale(const restore_report& report) {
  const auto& bucket = report.bucket;
  return bucket.checkpoint &&
         report.source.taken_at > add_ms(bucket.checkpoint->taken_at, 2 * bucket.checkpoint_objective_ms) &&
         !omitted_uploads(report).empty();
}

table secured_listeners(const metadata::image& image) {
  std::set<std::pair<std::string, security_protocol>> listeners;
  for (const auto& [id, registration] : image.brokers()) {
    for (const auto& e : registration->endpoints) listeners.emplace(e.listener, security_protocol{e.security_protocol});
  }
  table rows(std::vector<column>{{"listener"}, {"security_protocol"}});
  for (const auto& [name, kind] : listeners) {
    if (has_tls(kind) || has_sasl(kind)) rows.add({name, std::string(name_of(kind))});
  }
  return rows;
}

template <class Names>
table one_column_table(const char* key, const Names& names) {
  table rows(std::vector<column>{{key}});
  for (const auto& name : names) rows.add({name});
  return rows;
}

table moved_group_offsets(const restore::plan& plan) {
  table rows({{"group"}, {"topic"}, {"partition"}, {"from"}, {"to"}});
  for (const auto& m : plan.moved_offsets)
    rows.add({m.group, m.topic, std::int64_t{m.partition.value()}, m.from.value(), m.to.value()});
  return rows;
}

// The most serious come last, where they stay on the screen.
std::vector<restore_section> restore_sections(const restore_report& report) {
  const auto& plan = report.plan;
  table unknown({{"topic"}, {"topic_id"}, {"bytes"}});
  for (const auto& [id, objects] : report.bucket.unknown)
    unknown.add({objects.topic_name, to_string(id), static_cast<std::int64_t>(objects.size_bytes)});
  return {
      {"partitions", "Restore point. Records at or after END are not restored", restore_points(report)},
      {"backed_up_topics", "Topics that are restored from backups", backed_up_topics(report)},
      {"skipped_checkpoints", "Newer checkpoints that are incomplete",
       one_column_table("reason", report.bucket.skipped_checkpoints)},
      {"omitted_offsets", "Uploaded records that are newer than the checkpoint. Only --latest restores them",
       omitted_uploads(report)},
      {"kept_backup_objects",
       "Backup objects below the log start offset, which are not restored. Their records were deleted or lost",
       kept_backup_objects(report)},
      {"moved_offsets", "Group offsets that are moved into the restored range", moved_group_offsets(plan)},
      {"open_transactions",
       report.bucket.checkpoint ? "Transactions that were open at the checkpoint. Their pending offsets are discarded"
                                : "Transactions that were open in the snapshot. Their pending offsets are discarded",
       one_column_table("transactional_id", plan.open_transactions)},
      {"omitted_configs", "Dynamic configs that are not restored", one_column_table("config", plan.omitted_configs)},
      {"paused_links", "Cluster links that are restored paused and without credentials",
       one_column_table("link", plan.paused_links)},
      {"static_retention_topics",
       "Topics whose retention time depends on the new brokers' configuration files (default: 7 days)",
       one_column_table("topic", plan.static_retention_topics)},
      {"reduced_topics", "Topics whose replication factor is reduced", one_column_table("topic", plan.reduced_topics)},
      {"empty_topics", "Topics that are restored EMPTY because they are neither tiered nor backed up",
       one_column_table("topic", plan.empty_topics)},
      {"secured_listeners",
       "Secured listeners. Their settings and the authorizer's are NOT restored; configure them on each node",
       secured_listeners(*report.source.image)},
      {"skipped_snapshots", "Warning: newer snapshots are unreadable",
       one_column_table("error", report.source.skipped)},
      {"unknown_objects", "Warning: objects that the snapshot does not describe are not restored", unknown},
      {"missing_offsets",
       "Warning: objects are missing or corrupt. Below feature level 4, those at the start may have expired. "
       "Consumers cannot read past a hole",
       missing_remote_offsets(report)},
      {"incomplete_topics", "Warning: topics that can lack records that existed at the checkpoint",
       one_column_table("topic", report.bucket.incomplete_topics)},
      {"incomplete_transaction_partitions", "Warning: partitions that can lack part of a committed transaction",
       one_column_table("partition", report.bucket.torn_partitions)},
      {"skipping_groups", "Warning: groups that can skip input. To process the restored input again, run the command",
       skipping_groups(plan)}};
}

std::vector<std::pair<std::string, cell>> restore_summary(const restore_report& report) {
  const auto& image = *report.source.image;
  const auto& checkpoint = report.bucket.checkpoint;
  const auto count = [](std::size_t n) { return static_cast<std::int64_t>(n); };
  std::vector<std::int64_t> brokers;
  brokers.reserve(report.plan.brokers.size());
  for (const auto id : report.plan.brokers) brokers.push_back(id.value());
  return {{"url", report.url},
          {"root", image.remote_roots().back()},
          {"snapshot_time", admin::format_time(report.source.taken_at.value)},
          {"checkpoint_time", checkpoint ? cell(admin::format_time(checkpoint->taken_at.value)) : cell()},
          {"brokers", brokers},
          {"topics", report.plan.topics},
          {"groups", count(report.plan.groups.size())},
          {"schema_versions", report.plan.schema_versions},
          {"scram_credentials", count(image.credentials().size())},
          {"acls", count(image.acls().size())},
          {"quotas", count(image.quotas().size())}};
}

}  // namespace

std::string restore_text(const restore_report& report) {
  std::string text;
  for (auto [key, value] : restore_summary(report)) {
    std::ranges::replace(key, '_', ' ');
    text += fmt::format("{:<19}{}\n", key, to_text(value));
  }
  for (const auto& section : restore_sections(report)) {
    if (!section.rows.empty()) text += fmt::format("\n{}:\n{}", section.heading, section.rows.text(0));
  }
  if (report.bucket.partitions.empty())
    text += "\nWarning: the snapshot has no tiered topics or backups. No records are restored.\n";
  if (has_incomplete_transactions(report)) {
    text += fmt::format(
        "\nWarning: committed transactions can be incomplete, because {}.\n",
        report.bucket.checkpoint ? "some topics are not restored to the checkpoint" : "no checkpoint is used");
  }
  if (report.bucket.are_checkpoints_outdated) text += fmt::format("{}.\n", outdated_checkpoints_advice);
  if (!report.bucket.torn_partitions.empty()) text += "--execute requires --allow-incomplete-transactions.\n";
  if (const auto& roots = report.source.image->remote_roots(); !report.bucket.checkpoint && roots.size() > 1) {
    text += fmt::format(
        "\nThis cluster continued an earlier root. Unless it has taken that over, --root {} may give a consistent\n"
        "state, without this cluster's changes.\n",
        roots[roots.size() - 2]);
  }
  if (is_checkpoint_stale(report)) {
    text += fmt::format(
        "\nWarning: the checkpoint is {} seconds older than the snapshot, and uploaded records are NOT restored.\n"
        "To restore them, at the risk of incomplete transactions, add --latest.\n",
        (report.source.taken_at.value - report.bucket.checkpoint->taken_at.value) / 1000);
  }
  return text;
}

protocol::json_printer restore_json(const restore_report& report, const std::string& cluster_id) {
  protocol::json_printer out;
  out.begin_object();
  out.key("cluster_id");
  print(out, cluster_id.empty() ? cell() : cell(cluster_id));
  for (const auto& [key, value] : restore_summary(report)) {
    out.key(key);
    print(out, value);
  }
  out.key("transactions_can_be_incomplete");
  print(out, cell(has_incomplete_transactions(report)));
  out.key("checkpoint_is_stale");
  print(out, cell(is_checkpoint_stale(report)));
  for (const auto& section : restore_sections(report)) {
    out.key(section.key);
    section.rows.print(out);
  }
  out.end_object();
  return out;
}

}  // namespace jackdaw::cli
