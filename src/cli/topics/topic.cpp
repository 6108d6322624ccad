// jackdaw topic create|alter|delete|add-partitions
#include "topic.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/configs.hpp"
#include "jackdaw/admin/groups.hpp"
#include "jackdaw/admin/links.hpp"
#include "jackdaw/admin/offsets.hpp"
#include "jackdaw/admin/topic_requests.hpp"
#include "jackdaw/admin/topic_safeguards.hpp"
#include "jackdaw/base/counted.hpp"
#include "kit/terminal.hpp"

namespace jackdaw::cli {

using protocol::error_code;

namespace {

struct create_options {
  std::vector<std::string> names;
  std::int32_t partitions = -1;
  std::int16_t replicas = -1;
  std::vector<std::string> configs;
  bool if_not_exists = false;
  bool validate_only = false;
};

void report_created(context& ctx, const create_options& o, const protocol::create_topics_response& response) {
  std::vector<failure> errors;
  table rows({{"topic"}, {"id"}, {"partitions"}, {"replicas"}});
  for (const auto& t : response.topics) {
    if (t.error_code == error_code::topic_already_exists && o.if_not_exists) {
      ctx.note(topic_named(t.name) + " already exists");
    } else if (t.error_code != error_code::none) {
      errors.push_back(refused(topic_named(t.name), t.error_code, t.error_message));
    } else {
      ctx.note(topic_named(t.name) + (o.validate_only ? " can be created (dry run)" : " created") + ", partitions " +
               std::to_string(t.num_partitions) + ", replication factor " + std::to_string(t.replication_factor));
      rows.add({std::string(t.name), to_string(t.topic_id), std::int64_t{t.num_partitions},
                std::int64_t{t.replication_factor}});
    }
  }
  if (ctx.is_json()) ctx.print(rows);
  context::report_failures(std::move(errors));
}

void create(context& ctx, const create_options& o) {
  auto& client = ctx.client();
  topic_layout layout{o.partitions, o.replicas};
  for (const auto& text : o.configs) layout.configs.push_back(need(parse_setting(text)));
  const auto answered = create_topics(client, o.names, layout, o.validate_only);
  report_created(ctx, o, answered.body);
  for (const auto& [key, value] : layout.configs) warn_of_backup_without_store(client, key, value);
}

struct delete_topics_options {
  std::vector<std::string> names;
  bool if_exists = false;
  bool yes = false;
};

// A deleted mirror returns with the source's offsets, which can be far behind those of consumers that have moved here.
void warn_of_mirror_offsets(net::client& client, const std::vector<std::string>& names) {
  std::set<std::string> mirrors;
  for (const auto& m : describe_links(client, std::nullopt, link::detail_level::metadata).mirrors) {
    if (m.state != metadata::mirror_state::promoted && std::ranges::count(names, m.topic) != 0) mirrors.insert(m.topic);
  }
  if (mirrors.empty()) return;
  std::vector<std::string> groups;
  for (const auto& group : list_groups(client, {}, {})) groups.push_back(group.name);
  coordinators directory(client);
  for (const auto& [group, offsets] : fetch_committed(directory, groups)) {
    std::vector<std::string> deleted;
    for (const auto& [tp, at] : offsets) {
      if (mirrors.contains(tp.first))
        deleted.push_back(fmt::format("{}-{}={}", tp.first, tp.second.value(), at.value()));
    }
    if (deleted.empty()) continue;
    fmt::print(stderr,
               "Warning: this also deletes offsets of {} ({}). `jackdaw link recopy` repairs a mirror without deleting "
               "them.\n",
               group_named(group), fmt::join(deleted, ", "));
  }
}

std::string describe_records(net::client& client, const net::topic_metadata& topic) {
  const auto partitions = all_partitions(topic);
  const auto name = topic.name;
  auto starts = list_offsets(client, name, partitions, earliest_offset);
  std::int64_t records = 0;
  for (const auto& [p, end] : list_offsets(client, name, partitions, latest_offset)) records += end - starts[p];
  return counted(static_cast<std::uint64_t>(std::max<std::int64_t>(records, 0)), "record");
}

// The broker reports the topics that do not exist or are protected.
void confirm_deletion(net::client& client, const std::vector<std::string>& names) {
  std::uint64_t count = 0;
  for (const auto& name : names) {
    const auto records = attempt([&] { return describe_records(client, *find_topic(client, name)); });
    if (!records && records.error().status == exit_status::not_found) continue;
    const auto safeguards = attempt([&] { return read_topic_safeguards(client, name); });
    if (safeguards && safeguards->is_protected == true) continue;
    ++count;
    fmt::print(stderr, "Warning: this deletes {}, its {}, and its groups' offsets. {}\n", topic_named(name),
               records ? *records : "records", describe_undo(safeguards ? *safeguards : topic_safeguards{}));
  }
  if (count > 0 && !confirm("Delete " + counted(count, "topic") + '?').value_or(false))
    throw failure{exit_status::failed, "cancelled; nothing was changed"};
}

void remove(context& ctx, const delete_topics_options& o) {
  // The cluster may not support links, and the user may not be allowed to describe them.
  static_cast<void>(attempt([&] { warn_of_mirror_offsets(ctx.client(), o.names); }));
  if (is_interactive() && !o.yes) confirm_deletion(*ctx.advisory_client(), o.names);
  const auto answered = delete_topics(ctx.client(), o.names);
  std::vector<failure> errors;
  for (const auto& t : answered.body.responses) {
    const std::string_view name = t.name.value_or("");
    if (t.error_code == error_code::none) {
      ctx.note(topic_named(name) + " deleted");
    } else if (t.error_code == error_code::unknown_topic_or_partition && o.if_exists) {
      ctx.note(topic_named(name) + " does not exist");
    } else {
      errors.push_back(refused(topic_named(name), t.error_code, t.error_message));
    }
  }
  context::report_failures(std::move(errors));
}

struct partitions_options {
  std::string name;
  std::int32_t total = 0;
  std::int32_t more = 0;
  bool validate_only = false;
};

void add_partitions(context& ctx, const partitions_options& o) {
  if ((o.total == 0) == (o.more == 0)) throw usage("specify exactly one of --total and --add");
  auto& client = ctx.client();
  std::int32_t total = o.total;
  if (total == 0) {
    auto topic = find_topic(client, o.name);
    total = static_cast<std::int32_t>(topic->partitions.size()) + o.more;
  }
  create_partitions(client, {{o.name, total}}, o.validate_only);
  ctx.note(topic_named(o.name) + (o.validate_only ? " would have " : " has ") +
           counted(static_cast<std::uint64_t>(total), "partition"));
}

struct alter_options {
  std::string name;
  std::vector<std::string> set;
  std::vector<std::string> unset;
  bool validate_only = false;
  bool yes = false;
};

void alter(context& ctx, const alter_options& o) {
  auto changes = parse_changes(o.set, o.unset);
  confirm_and_change_configs(ctx, {resource_type::topic, o.name}, changes, o.validate_only, o.yes);
  ctx.note(topic_named(o.name) + (o.validate_only ? " can be changed (dry run)" : " changed"));
}

void declare_create(command verb, create_options& o) {
  verb.add_option("names", o.names, "Names of the new topics").required();
  verb.add_option("-p,--partitions", o.partitions, "Number of partitions (default: the cluster's num.partitions)")
      .positive();
  verb.add_option("-r,--replicas", o.replicas, "Replication factor (default: the cluster's default.replication.factor)")
      .positive();
  verb.add_option("-c,--config", o.configs, "Topic configuration: key=value (repeatable)").repeatable();
  verb.add_flag("--if-not-exists", o.if_not_exists, "Do not fail if the topic already exists");
  verb.add_flag("--dry-run", o.validate_only, "Validate the change without applying it");
}

}  // namespace

void add_topic(command app, context& ctx) {
  const command noun = add_noun(app, "topic", "Manage topics and partitions");
  add_verb<create_options>(noun, ctx, "create", "Create topics", declare_create, create);
  add_topic_list(noun, ctx);
  add_topic_describe(noun, ctx);
  add_topic_clients(noun, ctx);
  add_verb<alter_options>(
      noun, ctx, "alter", "Change a topic's configuration",
      [](command verb, alter_options& o) {
        verb.add_option("name", o.name, "Topic name").required();
        verb.add_option("-s,--set", o.set, "key=value; key+=item and key-=item for lists").repeatable();
        verb.add_option("-u,--unset", o.unset, "Key to reset to its default").repeatable();
        verb.add_flag("--dry-run", o.validate_only, "Validate the change without applying it");
        verb.add_flag("--yes", o.yes, "Skip the confirmation prompt");
      },
      alter);
  add_verb<delete_topics_options>(
      noun, ctx, "delete", "Delete topics and all their records",
      [](command verb, delete_topics_options& o) {
        verb.add_option("names", o.names, "Topic names").required();
        verb.add_flag("--if-exists", o.if_exists, "Do not fail if the topic does not exist");
        verb.add_flag("--yes", o.yes, "Skip the confirmation prompt");
      },
      remove);
  add_verb<partitions_options>(
      noun, ctx, "add-partitions", "Add partitions to a topic (changes how keys map to partitions)",
      [](command verb, partitions_options& o) {
        verb.add_option("name", o.name, "Topic name").required();
        verb.add_option("-t,--total", o.total, "New total number of partitions").positive();
        verb.add_option("--add", o.more, "Number of partitions to add").positive();
        verb.add_flag("--dry-run", o.validate_only, "Validate the change without applying it");
      },
      add_partitions);
  add_topic_elect(noun, ctx);
  add_topic_restore(noun, ctx);
}

}  // namespace jackdaw::cli
