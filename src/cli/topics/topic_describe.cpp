// jackdaw topic list|describe
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/available_offsets.hpp"
#include "jackdaw/admin/broker_ids.hpp"
#include "jackdaw/admin/configs.hpp"
#include "jackdaw/admin/data_directories.hpp"
#include "jackdaw/admin/links.hpp"
#include "jackdaw/protocol/messages/describe_cluster.hpp"
#include "topic.hpp"

namespace jackdaw::cli {

namespace {

struct list_topics_options {
  bool internal = false;
  bool with_usage = false;
};

void list_topics(context& ctx, const list_topics_options& o) {
  auto& client = ctx.client();
  need(client.refresh_metadata(std::nullopt));
  if (o.with_usage) return print_topic_usage(ctx, o.internal);
  table rows({{"topic"}, {"partitions"}, {"replicas"}, {"under_replicated"}, {"id"}});
  for (const auto& [name, topic] : client.metadata().topics()) {
    if (topic.is_internal && !o.internal) continue;
    const auto lagging = std::count_if(topic.partitions.begin(), topic.partitions.end(),
                                       [](const auto& p) { return p.in_sync.size() < p.replicas.size(); });
    const std::size_t replicas = topic.partitions.empty() ? 0 : topic.partitions.front().replicas.size();
    rows.add({name, static_cast<std::int64_t>(topic.partitions.size()), static_cast<std::int64_t>(replicas),
              std::int64_t{lagging}, to_string(topic.id)});
  }
  if (rows.empty()) ctx.note("no topics that you are authorized to see; create one with: jackdaw topic create NAME");
  if (!rows.empty() || ctx.is_json()) ctx.print(rows);
}

struct describe_topics_options {
  std::vector<std::string> names;
  bool offsets = false;
  bool internal = false;
};

cell leader_of(const net::partition_metadata& p) {
  if (p.leader.value() < 0) return {};
  return std::int64_t{p.leader.value()};
}

struct tier_sizes {
  cell local_bytes;
  cell remote_bytes;
};

using settings = std::vector<std::pair<std::string, std::string>>;

struct described_topic {
  net::topic_metadata metadata;
  settings own;
  std::map<partition_id, offset> first;
  std::map<partition_id, offset> end;
  std::map<partition_id, tier_sizes> sizes;

  bool is_tiered() const { return std::ranges::count(own, settings::value_type{"remote.storage.enable", "true"}) != 0; }
};
using described_topics = std::map<std::string, described_topic>;

// These require DESCRIBE on the cluster and a reachable leader, which the rest of the output does not.
void add_tier_sizes(context& ctx, described_topics& topics) {
  const auto size = [&ctx](std::int64_t bytes) {
    return ctx.is_json() ? cell{bytes} : cell{format_bytes(static_cast<double>(bytes))};
  };
  std::set<broker_id> leaders;
  std::map<topic_partition, broker_id> leader_by_partition;
  std::set<topic_partition> partitions;
  for (const auto& [name, topic] : topics) {
    if (!topic.is_tiered()) continue;
    for (const auto& p : topic.metadata.partitions) {
      if (p.leader.value() >= 0) leaders.insert(p.leader);
      leader_by_partition[{name, p.id}] = p.leader;
      partitions.emplace(name, p.id);
    }
  }
  if (leaders.empty()) return;
  for (const auto& [broker, directories] : read_directories(ctx.client(), leaders, partitions)) {
    if (!directories) {
      ctx.warn("sizes are unavailable: " + directories.error().text);
      continue;
    }
    for (const auto& directory : *directories) {
      for (const auto& replica : directory.replicas) {
        const partition_id id{replica.partition};
        if (replica.is_future || leader_by_partition[{replica.topic, id}] != broker) continue;
        auto& sizes = topics[replica.topic].sizes[id];
        sizes.local_bytes = size(replica.size_bytes);
        if (replica.remote_bytes) sizes.remote_bytes = size(*replica.remote_bytes);
      }
    }
  }
}

// Returns the offsets of the topics that work, and moves the others from `topics` to `failed`.
offsets_by_topic read_offsets(net::client& client, described_topics& topics, std::int64_t timestamp,
                              topic_failures& failed) {
  partitions_by_topic partitions;
  for (const auto& [name, topic] : topics) partitions[name] = all_partitions(topic.metadata);
  auto found = list_available_offsets(client, partitions, timestamp, failed);
  for (const auto& [name, cause] : failed) {
    topics.erase(name);
    found.erase(name);
  }
  return found;
}

// Each topic is either in the result or added to `failed`.
described_topics read_descriptions(context& ctx, const std::vector<std::string>& names, bool with_offsets,
                                   topic_failures& failed) {
  auto& client = ctx.client();
  described_topics topics;
  for (const auto& name : names) topics[name].metadata = *client.metadata().topic(name);
  const auto add_settings = [&](const described_resource& described) {
    const resource topic{resource_type::topic, std::string(described.resource_name)};
    if (described.error_code != protocol::error_code::none) {
      failed.emplace(topic.name, refused(topic.describe(), described.error_code, described.error_message));
      topics.erase(topic.name);
      return;
    }
    auto& own = topics[topic.name].own;
    for (const auto& config : described.configs) {
      if (config.config_source == source_topic) own.emplace_back(config.name, config.value.value_or(""));
    }
  };
  describe_each_resource(client, resource_type::topic, topic_names_in(topics), /*with_synonyms=*/false, add_settings);
  if (with_offsets) {
    for (auto& [name, at] : read_offsets(client, topics, earliest_offset, failed)) topics[name].first = std::move(at);
    for (auto& [name, at] : read_offsets(client, topics, latest_offset, failed)) topics[name].end = std::move(at);
  }
  add_tier_sizes(ctx, topics);
  return topics;
}

table partition_rows(described_topic& topic, bool with_offsets) {
  std::vector<column> columns{{"partition"}, {"leader"}, {"epoch"}, {"replicas"}, {"in_sync"}, {"offline"}};
  if (with_offsets) columns.insert(columns.end(), {{"first"}, {"end"}, {"records"}});
  const bool is_tiered = topic.is_tiered();
  if (is_tiered) columns.insert(columns.end(), {{"local_size"}, {"remote_size"}});
  table rows(std::move(columns));
  for (const auto& p : topic.metadata.partitions) {
    std::vector<cell> row{std::int64_t{p.id.value()}, leader_of(p),       std::int64_t{p.epoch.value()},
                          numbers(p.replicas),        numbers(p.in_sync), numbers(p.offline)};
    if (with_offsets) {
      const offset first = topic.first[p.id];
      const offset end = topic.end[p.id];
      row.insert(row.end(), {first.value(), end.value(), end - first});
    }
    if (is_tiered) row.insert(row.end(), {topic.sizes[p.id].local_bytes, topic.sizes[p.id].remote_bytes});
    rows.add(std::move(row));
  }
  return rows;
}

// Unlike a denied request, this check is not logged as an authorization failure.
bool is_authorized_for_links(net::client& client) {
  protocol::describe_cluster_request request;
  request.include_cluster_authorized_operations = true;
  const auto response = client.call<protocol::describe_cluster_response>(request);
  constexpr std::int32_t describe_bit = 1 << static_cast<int>(metadata::acl_operation::describe);
  return response && (response->body.cluster_authorized_operations & describe_bit) != 0;
}

// Empty for a Kafka cluster, and for a caller without DESCRIBE on the cluster.
std::vector<mirror_description> read_only_mirrors(net::client& client) {
  if (!is_authorized_for_links(client)) return {};
  auto listing = attempt([&] { return describe_links(client, std::nullopt, link::detail_level::metadata); });
  if (!listing) return {};
  std::erase_if(listing->mirrors, [](const auto& m) { return m.state == metadata::mirror_state::promoted; });
  return std::move(listing->mirrors);
}

void print_people(context& ctx, const net::topic_metadata& topic, const settings& own, const table& rows,
                  const mirror_description* mirror) {
  std::string text = "topic " + topic.name + "  id " + to_string(topic.id);
  for (const auto& [key, value] : own) text += "  " + key + "=" + value;
  if (mirror != nullptr)
    text += "\nMirror: link " + mirror->link + ", state " + name_of(mirror->state) + " (read-only)";
  context::print(text + "\n");
  ctx.print(rows);
}

void append_json(protocol::json_printer& json, const net::topic_metadata& topic, const settings& own, const table& rows,
                 const mirror_description* mirror) {
  json.begin_object();
  json.key("topic");
  json.value(std::string_view(topic.name));
  json.key("id");
  json.value(topic.id);
  json.key("internal");
  json.value(topic.is_internal);
  json.key("configs");
  json.begin_object();
  for (const auto& [key, value] : own) {
    json.key(key);
    json.value(std::string_view(value));
  }
  json.end_object();
  if (mirror != nullptr) {
    json.key("mirror");
    json.begin_object();
    json.key("link");
    json.value(std::string_view(mirror->link));
    json.key("state");
    json.value(std::string_view(name_of(mirror->state)));
    json.end_object();
  }
  json.key("partitions");
  rows.print(json);
  json.end_object();
}

// Omits the topics that are missing or not authorized, and adds their failures to `errors`.
std::vector<std::string> names_to_describe(net::client& client, const describe_topics_options& o,
                                           std::vector<failure>& errors) {
  if (o.names.empty()) {
    need(client.refresh_metadata(std::nullopt));
    std::vector<std::string> all;
    for (const auto& [name, topic] : client.metadata().topics()) {
      if (!topic.is_internal || o.internal) all.push_back(name);
    }
    return all;
  }
  need(client.refresh_metadata(o.names));
  std::vector<std::string> found;
  for (const auto& name : o.names) {
    if (const auto topic = attempt([&] { return loaded_topic(client, name); })) {
      found.push_back(name);
    } else {
      errors.push_back(topic.error());
    }
  }
  return found;
}

void describe(context& ctx, const describe_topics_options& o) {
  auto& client = ctx.client();
  std::vector<failure> errors;
  const auto names = names_to_describe(client, o, errors);
  const auto mirrors = read_only_mirrors(client);
  topic_failures failed;
  auto topics = read_descriptions(ctx, names, o.offsets, failed);
  protocol::json_printer json;
  json.begin_array();
  bool first = true;
  for (const auto& name : names) {
    if (failed.contains(name)) {
      errors.push_back(failed.at(name));
      continue;
    }
    auto& topic = topics[name];
    const auto rows = partition_rows(topic, o.offsets);
    const auto found = std::ranges::lower_bound(mirrors, name, {}, &mirror_description::topic);
    const auto* mirror = found != mirrors.end() && found->topic == name ? &*found : nullptr;
    if (ctx.is_json()) {
      append_json(json, topic.metadata, topic.own, rows, mirror);
    } else {
      if (!std::exchange(first, false)) context::print("\n");
      print_people(ctx, topic.metadata, topic.own, rows, mirror);
    }
  }
  json.end_array();
  // An empty array would mean that there are no topics.
  if (ctx.is_json() && (!topics.empty() || errors.empty())) context::print(json);
  context::report_failures(std::move(errors));
}

}  // namespace

void add_topic_list(command noun, context& ctx) {
  add_verb<list_topics_options>(
      noun, ctx, "list", "List topics",
      [](command verb, list_topics_options& o) {
        verb.add_flag("--internal", o.internal, "Include internal topics");
        verb.add_flag("--usage", o.with_usage, "Show the last write and the last read");
      },
      list_topics);
}

void add_topic_describe(command noun, context& ctx) {
  add_verb<describe_topics_options>(
      noun, ctx, "describe", "Show partitions, leaders, replicas and configuration",
      [](command verb, describe_topics_options& o) {
        verb.add_option("names", o.names, "Topic names (default: all)");
        verb.add_flag("--offsets", o.offsets, "Include start and end offsets");
        verb.add_flag("--internal", o.internal, "Include internal topics");
      },
      describe);
}

}  // namespace jackdaw::cli
