// kafka-topics
#include <fmt/format.h>

#include <boost/algorithm/string/trim.hpp>

#include "given_flags.hpp"
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/brokers_up.hpp"
#include "jackdaw/admin/configs.hpp"
#include "jackdaw/admin/eligible_replicas.hpp"
#include "jackdaw/admin/reassignments.hpp"
#include "jackdaw/admin/topic_requests.hpp"
#include "java_forms.hpp"
#include "topic_arguments.hpp"

namespace jackdaw::cli::kafka_topics {
namespace {

using protocol::error_code;

constexpr std::int64_t count_max = std::numeric_limits<std::int32_t>::max();
constexpr std::string_view partition_filters[] = {"--under-replicated-partitions", "--unavailable-partitions",
                                                  "--under-min-isr-partitions", "--at-min-isr-partitions"};

bool has_partition_filter(const given_flags& given) {
  return std::ranges::any_of(partition_filters, [&](auto name) { return given.has(name); });
}

// The table's `refuses` can't say where settings are changed now, and would repeat the flags of --describe four times.
void check_flags(const given_flags& given) {
  if (given.has("--delete-config") && given.has("--create"))
    std::fputs("ignoring --delete-config: a new topic has no configuration to delete\n", stderr);
  if ((given.has("--config") || given.has("--delete-config")) && !given.has("--create"))
    throw misuse(
        "to change a topic's configuration, use kafka-configs --alter --topic NAME with --add-config or "
        "--delete-config");
  const bool has_overrides = given.has("--topics-with-overrides");
  if ((has_overrides || has_partition_filter(given)) && !given.has("--describe"))
    throw misuse("partition filters and --topics-with-overrides require --describe");
  if (has_overrides && has_partition_filter(given))
    throw misuse("--topics-with-overrides cannot be used with partition filters");
}

std::vector<std::string> all_names(context& ctx, const given_flags& given) {
  need(ctx.client().refresh_metadata(std::nullopt));
  std::vector<std::string> names;
  for (const auto& [name, topic] : ctx.client().metadata().topics()) {
    if (!topic.is_internal || !given.has("--exclude-internal")) names.push_back(name);
  }
  return names;
}

std::vector<std::string> matching_names(context& ctx, const given_flags& given) {
  const auto pattern = given.find("--topic");
  return pattern ? names_matching_list(*pattern, all_names(ctx, given)) : all_names(ctx, given);
}

std::vector<std::string> existing_names(context& ctx, const given_flags& given) {
  auto names = matching_names(ctx, given);
  const auto pattern = given.find("--topic").value_or("");
  if (names.empty() && !pattern.empty() && !given.has("--if-exists"))
    throw failure(exit_status::not_found, fmt::format("Topic '{}' does not exist as expected", pattern));
  return names;
}

void list(context& ctx, const given_flags& given) {
  check_flags(given);
  context::print(fmt::format("{}\n", fmt::join(matching_names(ctx, given), "\n")));
}

topic_layout layout_of(const given_flags& given) {
  topic_layout layout;
  layout.partitions = static_cast<std::int32_t>(given.number("--partitions", 1, count_max).value_or(-1));
  layout.replicas = static_cast<std::int16_t>(
      given.number("--replication-factor", 1, std::numeric_limits<std::int16_t>::max()).value_or(-1));
  if (const auto text = given.find("--replica-assignment")) {
    if (layout.partitions != -1 || layout.replicas != -1)
      throw misuse("--replica-assignment cannot be used with --partitions or --replication-factor");
    if (!text->empty()) layout.assignment = parse_replica_assignment(*text);
  }
  std::map<std::string, std::string> configs;  // the last value of a key counts
  for (const auto& text : given.values("--config")) {
    const auto [key, value] = need(parse_pair(text));
    // An unset variable in a script would give the topic an empty cleanup.policy, which keeps all records for good.
    if (boost::trim_copy(value).empty()) throw usage(fmt::format("--config {} has no value; expected key=value", text));
    configs[boost::trim_copy(key)] = boost::trim_copy(value);
  }
  layout.configs.assign(configs.begin(), configs.end());
  return layout;
}

void create(context& ctx, const given_flags& given) {
  check_flags(given);
  const auto name = given.value("--topic");
  const auto layout = layout_of(given);
  if (name.find_first_of("._") != std::string::npos) {
    // Scripts filter this line out by its words.
    context::print(
        "WARNING: Due to limitations in metric names, topics with a period ('.') or underscore ('_') could collide. "
        "To avoid issues it is best to use either, but not both.\n");
  }
  const auto answered = create_topics(ctx.client(), {name}, layout, false);
  for (const auto& t : answered.body.topics) {
    if (t.error_code == error_code::topic_already_exists && given.has("--if-not-exists")) continue;
    if (t.error_code != error_code::none) throw refused(topic_named(name), t.error_code, t.error_message);
    context::print(fmt::format("Created topic {}.\n", name));
  }
}

void alter(context& ctx, const given_flags& given) {
  check_flags(given);
  const auto total = given.number("--partitions", 1, count_max);
  if (!total) throw misuse("--partitions is required");
  const auto text = given.find("--replica-assignment").value_or("");
  const auto assignment = text.empty() ? std::vector<broker_ids>() : parse_replica_assignment(text);
  std::vector<topic_growth> topics;
  for (const auto& name : existing_names(ctx, given)) {
    topics.push_back({name, static_cast<std::int32_t>(*total)});
    if (assignment.empty()) continue;
    const auto old = std::min(ctx.client().metadata().topic(name)->partitions.size(), assignment.size());
    topics.back().assignment.emplace(assignment.begin() + static_cast<std::ptrdiff_t>(old), assignment.end());
  }
  if (!topics.empty()) create_partitions(ctx.client(), topics, false);
}

void remove(context& ctx, const given_flags& given) {
  check_flags(given);
  const auto names = existing_names(ctx, given);
  if (names.empty()) return;
  const auto answered = delete_topics(ctx.client(), names);
  for (const auto& t : answered.body.responses) {
    const bool is_gone = t.error_code == error_code::unknown_topic_or_partition && given.has("--if-exists");
    if (t.error_code != error_code::none && !is_gone)
      throw refused(topic_named(t.name.value_or("")), t.error_code, t.error_message);
  }
}

// ---- describe

// What the cluster says beside Metadata.
struct cluster_facts {
  std::set<broker_id> up;
  std::map<topic_partition, ongoing_move> moves;
  eligible_by_partition eligible;

  const ongoing_move* move_of(const std::string& topic, partition_id id) const {
    const auto at = moves.find({topic, id});
    return at == moves.end() ? nullptr : &at->second;
  }
  std::size_t replication_factor(const std::string& topic, const net::partition_metadata& p) const {
    const auto* move = move_of(topic, p.id);
    return move != nullptr ? move->replicas.size() - move->adding.size() : p.replicas.size();
  }
};

std::string joined(const broker_ids& ids) { return fmt::format("{}", fmt::join(numbers(ids), ",")); }

std::string overrides_of(const described_resource& described) {
  constexpr std::uint32_t buckets = 64;  // of a map with all settings of a topic
  std::vector<const described_config*> set;
  for (const auto& c : described.configs) {
    if (c.config_source != source_default) set.push_back(&c);
  }
  std::ranges::sort(set, [](const auto* a, const auto* b) {
    return std::pair(java_bucket_of(a->name, buckets), b->name) < std::pair(java_bucket_of(b->name, buckets), a->name);
  });
  std::string text;
  for (const auto* c : set) text += fmt::format("{}{}={}", text.empty() ? "" : ",", c->name, c->value.value_or("null"));
  return text;
}

std::size_t min_in_sync_of(const described_resource& described) {
  const auto at = std::ranges::find(described.configs, "min.insync.replicas", &described_config::name);
  if (at == described.configs.end()) return 1;
  return std::strtoul(std::string(at->value.value_or("1")).c_str(), nullptr, 10);
}

std::string line_of(const std::string& topic, const net::partition_metadata& p, const cluster_facts& facts) {
  auto line = fmt::format("\tTopic: {}\tPartition: {}\tLeader: {}\tReplicas: {}\tIsr: {}", topic, p.id.value(),
                          facts.up.contains(p.leader) ? std::to_string(p.leader.value()) : "none", joined(p.replicas),
                          joined(p.in_sync));
  if (const auto* move = facts.move_of(topic, p.id))
    line += fmt::format("\tAdding Replicas: {}\tRemoving Replicas: {}", joined(move->adding), joined(move->removing));
  const auto at = facts.eligible.find({topic, p.id});
  const bool is_known = at != facts.eligible.end();
  return line + fmt::format("\tElr: {}\tLastKnownElr: {}\n", is_known ? joined(at->second.eligible) : "N/A",
                            is_known ? joined(at->second.last_known) : "N/A");
}

void print_topic(const given_flags& given, const net::topic_metadata& topic, const described_resource& described,
                 const cluster_facts& facts) {
  const bool is_filtered = has_partition_filter(given);
  const bool wants_overrides = given.has("--topics-with-overrides");
  const auto overrides = overrides_of(described);
  if (!is_filtered && (!wants_overrides || !overrides.empty())) {
    context::print(fmt::format("Topic: {}\tTopicId: {}\tPartitionCount: {}\tReplicationFactor: {}\tConfigs: {}\n",
                               topic.name, to_string(topic.id), topic.partitions.size(),
                               topic.partitions.empty() ? 0 : facts.replication_factor(topic.name, topic.partitions[0]),
                               overrides));
  }
  if (wants_overrides) return;
  const auto least = min_in_sync_of(described);
  for (const auto& p : topic.partitions) {
    const auto in_sync = p.in_sync.size();
    const bool has_leader = facts.up.contains(p.leader);
    const bool is_chosen =
        (given.has("--under-replicated-partitions") && in_sync < facts.replication_factor(topic.name, p)) ||
        (given.has("--unavailable-partitions") && !has_leader) ||
        (given.has("--under-min-isr-partitions") && (!has_leader || in_sync < least)) ||
        (given.has("--at-min-isr-partitions") && in_sync == least);
    if (!is_filtered || is_chosen) context::print(line_of(topic.name, p, facts));
  }
}

// Nothing where the flag is missing or the id is zero: then --topic counts.
std::optional<uuid> topic_id_of(const given_flags& given) {
  const auto text = given.find("--topic-id");
  if (!text) return std::nullopt;
  const auto id = parse_uuid(*text);
  if (!id) throw usage(fmt::format("invalid topic ID '{}': expected 22 base64 characters", *text));
  return *id == uuid{} ? std::nullopt : id;
}

std::vector<std::string> names_with_id(context& ctx, const given_flags& given, const uuid& id) {
  auto names = all_names(ctx, given);
  std::erase_if(names, [&](const auto& name) { return ctx.client().metadata().topic(name)->id != id; });
  if (names.empty() && !given.has("--if-exists"))
    throw failure(exit_status::not_found, fmt::format("TopicId '{}' does not exist as expected", to_string(id)));
  return names;
}

void describe(context& ctx, const given_flags& given) {
  check_flags(given);
  if (given.has("--if-exists") && !given.has("--topic") && !given.has("--topic-id"))
    throw misuse("--if-exists requires --topic or --topic-id");
  const auto page_size = given.number("--partition-size-limit-per-response", 1, count_max);
  const auto id = topic_id_of(given);
  const auto names = id ? names_with_id(ctx, given, *id) : existing_names(ctx, given);
  if (names.empty()) return;
  auto& client = ctx.client();
  cluster_facts facts;
  facts.up = brokers_up(client);
  // Describing a topic takes no right on the cluster, which the list of moves does.
  if (const auto moves = attempt([&] { return list_moves(client); })) {
    for (const auto& move : *moves) facts.moves.emplace(move.partition, move);
  }
  // By id, Kafka's tool prints N/A for the eligible replicas.
  if (!id)
    facts.eligible =
        describe_eligible(client, names, static_cast<std::int32_t>(page_size.value_or(partitions_per_response)));
  const auto configs = describe_topic_configs(client, names);
  for (const auto& described : configs.body.results) {
    const auto* topic = client.metadata().topic(described.resource_name);
    // A topic that is deleted meanwhile doesn't spoil the list of the others.
    if (topic == nullptr || (described.error_code == error_code::unknown_topic_or_partition && names.size() > 1))
      continue;
    if (described.error_code != error_code::none)
      throw refused(topic_named(topic->name), described.error_code, described.error_message);
    print_topic(given, *topic, described, facts);
  }
}

int report(const failure& why) {
  auto said = why.message;
  if (said.empty())
    said = why.code == error_code::topic_authorization_failed ? "Topic authorization failed." : why.text;
  context::print(fmt::format("Error while executing topic command : {}\n", said));
  std::fflush(stdout);
  fmt::print(stderr, "kafka-topics: {}\n", why.text);
  return 1;
}

std::vector<flag> flags() {
  return {
      bootstrap_server,
      command_config,
      {"--topic", "TOPIC", "Topic name; except with --create, a list of regular expressions that match whole names"},
      {"--topic-id", "ID", "ID of the topic to describe; overrides --topic"},
      {"--partitions", "COUNT", "Total number of partitions (default: the cluster's num.partitions)"},
      {"--replication-factor", "COUNT", "Replication factor (default: the cluster's default.replication.factor)"},
      {"--replica-assignment", "1:2,2:3", "Broker IDs for each partition, starting with partition 0"},
      {"--config", "KEY=VALUE", "Topic configuration: key=value (repeatable)"},
      {"--delete-config", "KEY", "Obsolete: use kafka-configs --alter --delete-config"},
      {"--if-exists", "", "Do not fail if no topic matches"},
      {"--if-not-exists", "", "Do not fail if the topic already exists"},
      {"--exclude-internal", "", "Omit internal topics"},
      {"--topics-with-overrides", "", "Only topics with configuration overrides; omits partitions"},
      {"--under-replicated-partitions", "", "Only partitions with an out-of-sync replica"},
      {"--unavailable-partitions", "", "Only partitions without a leader"},
      {"--under-min-isr-partitions", "", "Only partitions whose ISR is smaller than min.insync.replicas"},
      {"--at-min-isr-partitions", "", "Only partitions whose ISR size equals min.insync.replicas"},
      {"--partition-size-limit-per-response", "COUNT", "The page size of DescribeTopicPartitions"}};
}

}  // namespace

tool declare() {
  return {.summary = "Manage topics and partitions",
          .flags = flags(),
          .actions = {{"--list", "List topics", "topic list", list, "--bootstrap-server",
                       "--partitions --replication-factor --replica-assignment --if-exists --if-not-exists"},
                      {"--describe", "Show partitions, leaders, replicas and configuration", "topic describe", describe,
                       "--bootstrap-server", "--partitions --replication-factor --replica-assignment --if-not-exists"},
                      {"--create", "Create a topic", "topic create", create, "--bootstrap-server --topic",
                       "--if-exists --exclude-internal --topic-id"},
                      {"--alter", "Add partitions", "topic add-partitions", alter, "--bootstrap-server --topic",
                       "--replication-factor --if-not-exists --exclude-internal --topic-id"},
                      {"--delete", "Delete topics and all their records", "topic delete", remove,
                       "--bootstrap-server --topic",
                       "--partitions --replication-factor --replica-assignment --if-not-exists --exclude-internal "
                       "--topic-id"}},
          .retired = {{"--force", "omit it; the tool does not prompt"},
                      {"--disable-rack-aware", "omit it, or place the replicas with --replica-assignment"}},
          .report = report};
}

}  // namespace jackdaw::cli::kafka_topics
