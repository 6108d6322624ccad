// CreateTopics, DeleteTopics, CreatePartitions, and topics that are created because clients asked for them.
#include <algorithm>

#include "auto_create.hpp"
#include "handlers/decisions.hpp"
#include "handlers/handler_waits.hpp"
#include "handlers/records/dead_letter_queue.hpp"
#include "jackdaw/controller/replication_defaults.hpp"
#include "jackdaw/controller/topics.hpp"
#include "jackdaw/coordinator/broker_settings.hpp"
#include "member/cluster_member.hpp"
#include "new_partitions.hpp"
#include "partitions/topic_settings.hpp"

namespace jackdaw::broker {
namespace {

using create_change = mutating_change<protocol::create_topics_request, std::vector<controller::created_topic>, 6>;
using delete_change = mutating_change<protocol::delete_topics_request, std::vector<controller::deleted_topic>, 5>;
using grow_change = mutating_change<protocol::create_partitions_request, std::vector<controller::grown_topic>, 3>;

// All settings of the new topic (KIP-525). As in Kafka, a setting in hours counts as a source here, which it doesn't in
// DescribeConfigs.
void add_configs(request& r, const controller::created_topic& topic,
                 protocol::create_topics_response::creatable_topic_result& row) {
  auto layers = layers_for_broker(*r.home().image, r.home().config());
  layers.resource = &topic.configs;
  auto& configs = row.configs.emplace();
  for (const auto* key : keys_of(config_scope::topic)) {
    auto value = effective(config_scope::topic, *key, layers);
    if (key->name == min_isr_key) {
      if (auto raised =
              controller::raised_min_isr(*r.home().image, layers, static_cast<std::size_t>(topic.replication_factor)))
        value = {std::move(raised), config_source::default_config};
    }
    if (value.source == config_source::default_config && (key->internal || is_unused_queue_key(*key, layers))) continue;
    auto& c = configs.emplace_back();
    c.name = key->name;
    c.value = value.text && !key->is_sensitive() ? std::optional<std::string_view>(r.keep(*value.text)) : std::nullopt;
    c.config_source = static_cast<std::int8_t>(value.source);
    c.is_sensitive = key->is_sensitive();
  }
}

void answer_created(create_change& c) {
  protocol::create_topics_response message;
  for (const auto& topic : c.reply) {
    auto& row = message.topics.emplace_back();
    row.name = topic.name;
    row.error_code = topic.outcome.code;
    row.error_message = sentence_of(*c.r, topic.outcome);
    row.configs.reset();
    if (!topic.outcome.ok()) continue;
    row.topic_id = topic.id;
    if (!is_allowed(*c.r, acl_operation::describe_configs, resource_type::topic, topic.name)) {
      row.topic_config_error_code = protocol::error_code::topic_authorization_failed;
      continue;
    }
    row.num_partitions = topic.partition_count;
    row.replication_factor = topic.replication_factor;
    add_configs(*c.r, topic, row);
    for (const auto& note : topic.notes)
      c.r->home().log(log_level::warning, "Configuration warning for topic " + topic.name + ": " + note);
  }
  c.r->respond(message);
}

void answer_deleted(delete_change& c) {
  protocol::delete_topics_response message;
  for (const auto& topic : c.reply) {
    auto& row = message.responses.emplace_back();
    row.name = topic.name;
    if (!topic.name && c.r->version() < 6) row.name = "";
    row.topic_id = topic.id;
    row.error_code = topic.outcome.code;
    row.error_message = sentence_of(*c.r, topic.outcome);
  }
  c.r->respond(message);
}

void add_partitions(request_ptr r) {
  auto c = decode_change<grow_change>(std::move(r));
  if (!c) return;
  run_change(
      std::move(c),
      [](grow_change& it, const metadata::image& image, random_source& random) {
        return controller::create_partitions(image, it.asked, random, it.quota(),
                                             it.config().lazy_partitions_threshold);
      },
      [](grow_change& it) { respond_grown(*it.r, it.reply); });
}

// The file of a controller apart from brokers may say nothing of new topics: then the brokers' files count.
void take_sizes_of_brokers(const shard_state& shard, protocol::create_topics_request& asked) {
  constexpr std::string_view key = "num.partitions";
  if (shard.config().is_broker || shard.config().settings.contains(key)) return;
  const auto configured =
      parse(key_named(config_scope::broker, key), coordinator::setting_of_brokers(*shard.image, key));
  if (!configured) return;
  for (auto& t : asked.topics) {
    if (t.assignments.empty() && t.num_partitions == -1)
      t.num_partitions = static_cast<std::int32_t>(configured->integer());
  }
}

}  // namespace

void handle_create_topics(request_ptr r) {
  guard_queues<protocol::create_topics_request>(*r);
  auto c = decode_change<create_change>(std::move(r));
  if (!c) return;
  take_sizes_of_brokers(c->r->home(), c->asked);
  run_change(
      std::move(c),
      [](create_change& it, const metadata::image& image, random_source& random) {
        return controller::create_topics(image, it.asked, it.config(), random, it.quota());
      },
      answer_created);
}

void handle_delete_topics(request_ptr r) {
  auto c = decode_change<delete_change>(std::move(r));
  if (!c) return;
  run_change(
      std::move(c),
      [](delete_change& it, const metadata::image& image, random_source&) {
        return controller::delete_topics(image, it.asked, it.config(), it.quota());
      },
      answer_deleted);
}

void handle_create_partitions(request_ptr r) { store_initial_offsets(std::move(r), add_partitions); }

namespace {

// Limit of topics that are being created at a time; clients whose topics are left out ask again.
constexpr std::size_t auto_created_max = 1000;

void end_creation(shard_state& shard, const std::vector<std::string>& names) {
  for (const auto& name : names) {
    if (auto ended = shard.topics_in_creation.extract(name)) ended.mapped().wake_all();
  }
}

task<std::vector<std::string>> unreserved_topics(shard_state& shard, std::vector<std::string> names) {
  for (const auto& feature : shard.features) co_await feature->remove_reserved_topics(&names);
  co_return names;
}

task<> create_with_defaults(shard_state& shard, asker client, std::vector<std::string> names) {
  const auto unreserved = co_await unreserved_topics(shard, names);
  protocol::create_topics_request message;
  for (const auto& name : unreserved) {
    auto& t = message.topics.emplace_back();
    t.name = name;
    t.num_partitions = shard.config().num_partitions;
    const bool is_configured = shard.config().settings.contains(replication_factor_key);
    t.replication_factor = is_configured ? shard.config().default_replication_factor : std::int16_t{-1};
  }
  if (!unreserved.empty()) co_await call(shard, to_this_node(client), message);
  end_creation(shard, names);
}

}  // namespace

task<> auto_create_topics(shard_state& shard, asker client, std::vector<std::string> names) {
  std::vector<task<>> creations;
  std::vector<std::string> new_names;
  for (auto& name : names) {
    if (const auto begun = shard.topics_in_creation.find(name); begun != shard.topics_in_creation.end()) {
      creations.push_back(begun->second.wait());
    } else if (shard.topics_in_creation.size() < auto_created_max) {
      shard.topics_in_creation.try_emplace(name);
      new_names.push_back(std::move(name));
    }
  }
  // The last part, because it may end at once, and remove lists that the other parts wait in.
  if (!new_names.empty()) creations.push_back(create_with_defaults(shard, std::move(client), std::move(new_names)));
  co_await when_all(std::move(creations));
}

namespace {

using wanted_topics = std::vector<metadata::streams_topic>;

void note_refusals(shard_state& shard, const std::vector<std::string>& names,
                   const call_result<protocol::create_topics_response>& answer) {
  for (const auto& name : names) shard.refused_topics.erase(name);
  end_creation(shard, names);
  if (!answer) return;
  for (const auto& t : answer->body.topics) {
    using protocol::error_code;
    if (t.error_code == error_code::none || t.error_code == error_code::topic_already_exists) continue;
    if (t.error_code == error_code::not_controller || shard.refused_topics.size() >= auto_created_max) continue;
    const std::string name(t.name);
    const std::string why(t.error_message.value_or(protocol::name_of(t.error_code)));
    shard.log(log_level::warning, "Failed to create a Kafka Streams internal topic (topic=" + name + "): " + why);
    shard.refused_topics.emplace(name, why);
  }
}

task<> create_streams_topics(shard_state& shard, asker client, wanted_topics topics) {
  std::vector<std::string> names;
  for (const auto& wanted : topics) names.push_back(wanted.name);
  const auto unreserved = co_await unreserved_topics(shard, names);
  if (unreserved.empty()) co_return end_creation(shard, names);
  protocol::create_topics_request request;
  for (const auto& wanted : topics) {
    if (std::ranges::count(unreserved, wanted.name) == 0) continue;
    auto& t = request.topics.emplace_back();
    t.name = wanted.name;
    t.num_partitions = wanted.partitions;
    t.replication_factor = wanted.replication_factor > 0 ? wanted.replication_factor : std::int16_t{-1};
    for (const auto& [key, value] : wanted.configs) t.configs.push_back({key, value, {}});
  }
  const auto response = co_await call(shard, to_this_node(client), request);
  note_refusals(shard, names, response);
}

}  // namespace

void create_internal_topics(const request& r, const wanted_topics& topics) {
  auto& shard = r.home();
  wanted_topics missing;
  for (const auto& wanted : topics) {
    if (shard.topics_in_creation.size() >= auto_created_max) break;
    if (shard.image->find_topic(wanted.name) != nullptr || !shard.topics_in_creation.try_emplace(wanted.name).second) {
      continue;
    }
    missing.push_back(wanted);
  }
  if (!missing.empty()) shard.tasks.spawn(create_streams_topics(shard, asker_of(r), std::move(missing)));
}

std::string why_not_created(const shard_state& shard, const wanted_topics& topics) {
  std::string all;
  for (const auto& t : topics) {
    const auto found = shard.refused_topics.find(t.name);
    if (found != shard.refused_topics.end()) all += (all.empty() ? "" : " ") + t.name + ": " + found->second;
  }
  return all;
}

}  // namespace jackdaw::broker
