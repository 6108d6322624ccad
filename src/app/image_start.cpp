#include "image_start.hpp"

#include <algorithm>
#include <future>
#include <thread>

#include <unistd.h>
#include "jackdaw/base/environment_variables.hpp"
#include "jackdaw/disk/posix_disk.hpp"
#include "jackdaw/log/kafka_directories.hpp"
#include "jackdaw/net/log.hpp"
#include "jackdaw/net/outlets.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/messages/create_topics.hpp"
#include "jackdaw/security/access.hpp"
#include "jackdaw/security/first_users.hpp"
#include "jackdaw/security/sasl.hpp"
#include "jackdaw/security/scram.hpp"
#include "process.hpp"

namespace jackdaw::app {
namespace {

constexpr std::int16_t create_topics_version = 7;

// The users of nodes only where nodes log in by SCRAM: its users can log in on every listener.
std::vector<image_user> scram_users(const broker_config& config, const image_users& users) {
  auto all = users.clients;
  for (const auto& [user, key] : {std::pair(users.broker, "sasl.mechanism.inter.broker.protocol"),
                                  {users.controller, "sasl.mechanism.controller.protocol"}}) {
    const bool is_needed = user && value_of_listener(config, {}, key).text().starts_with("SCRAM");
    if (is_needed && std::ranges::count(all, user->name, &image_user::name) == 0) all.push_back(*user);
  }
  return all;
}

// The operator wrote the variable, so the first super user asks where ACLs count.
broker::outside_caller creator_of_topics(const broker_config& config) {
  broker::outside_caller identity;
  identity.address = "127.0.0.1:0";
  identity.client_id = "KAFKA_CREATE_TOPICS";
  const auto supers = security::parse_super_users(config.super_users);
  if (supers.empty()) return identity;
  const std::string& first = *supers.begin();
  identity.type = first.substr(0, first.find(':'));
  identity.name = first.substr(first.find(':') + 1);
  return identity;
}

protocol::create_topics_request request_for_topics(const std::vector<image_topic>& topics) {
  protocol::create_topics_request request;
  request.timeout_ms = 5000;
  for (const auto& topic : topics) {
    auto& entry = request.topics.emplace_back();
    entry.name = topic.name;
    entry.num_partitions = topic.partitions;
    entry.replication_factor = topic.replicas;
    if (topic.cleanup_policy.empty()) continue;
    auto& setting = entry.configs.emplace_back();
    setting.name = "cleanup.policy";
    setting.value = topic.cleanup_policy;
  }
  return request;
}

// A decoded response only points into its reply, which ends on the shard.
struct topic_result {
  std::string name;
  protocol::error_code code;
  std::string message;
};

result<std::vector<topic_result>> results_in_reply(const broker::reply& reply) {
  if (reply.what != broker::reply::action::send) return fail(errc::closed, reply.reason);
  const auto frame = reply.bytes.view().subspan(sizeof(std::int32_t));
  const auto response = protocol::decode_response<protocol::create_topics_response>(frame, create_topics_version);
  if (!response) return response.error();
  std::vector<topic_result> results;
  for (const auto& topic : response->body.topics) {
    results.push_back({std::string(topic.name), topic.error_code,
                       std::string(topic.error_message.value_or("the controller returned no error message"))});
  }
  return results;
}

// An error: there is no answer now.
result<std::vector<topic_result>> ask_for_topics(broker::node_host& host, broker::node& node,
                                                 const std::vector<image_topic>& topics) {
  const auto promise = std::make_shared<std::promise<result<std::vector<topic_result>>>>();
  auto answer = promise->get_future();
  host.run_at(shard_id{0}, [&node, promise, topics] {
    const auto request = request_for_topics(topics);
    auto on_reply = [promise](const broker::reply& reply) { promise->set_value(results_in_reply(reply)); };
    auto& shard = node.at(shard_id{0});
    shard.ask(creator_of_topics(node.info().config), create_topics_version, protocol::message_ref::of(request),
              std::move(on_reply), net::system_now());
  });
  if (answer.wait_for(std::chrono::seconds(6)) != std::future_status::ready)
    return fail(errc::unreachable, "no active controller responded");
  return answer.get();
}

}  // namespace

result<void> write_first_users(const broker_config& config, const image_variables& variables) {
  const auto users = scram_users(config, variables.users);
  if (users.empty() || !variables.has_scram_users || !config.is_controller) return {};
  disk::posix_disk disk;
  const std::string path = config.metadata_log_dir + std::string(security::first_users_file);
  const auto has_log = [&disk](const std::string& directory) {
    return disk.exists(directory + "/__cluster_metadata-0");
  };
  if (has_log(config.metadata_log_dir) || std::ranges::any_of(config.log_dirs, has_log)) {
    net::server_log().info(
        "SCRAM users are created from environment variables only at the first start. Use `jackdaw user` to change or "
        "remove them");
    return {};
  }
  if (auto usable = log::refuse_kafka_directories(disk, config.log_dirs); !usable) return usable;
  std::vector<security::first_user> credentials;
  if (const auto formatted = log::read_whole(disk, path, 1 << 20)) {
    auto of_format = security::decode_first_users(*formatted);
    if (!of_format) return fail(errc::corrupt, path + " is corrupt: " + of_format.error().detail);
    credentials = std::move(*of_format);
  }
  for (const auto& user : users) {
    for (const char* name : {"SCRAM-SHA-256", "SCRAM-SHA-512"}) {
      const auto mechanism = *security::scram_mechanism_named(name);
      const metadata::scram_user identity{user.name, mechanism};
      std::erase_if(credentials, [&identity](const auto& other) { return other.first == identity; });
      const auto salt = random_secret();
      const auto salted = security::salted_password_of(mechanism, user.password, salt, metadata::scram_iterations_min);
      credentials.emplace_back(identity,
                               security::credential_of(mechanism, salted, salt, metadata::scram_iterations_min));
    }
  }
  if (auto made = disk.create_directories(config.metadata_log_dir); !made) return made;
  return log::replace_file(disk, path, security::encode_first_users(credentials), true);
}

std::vector<image_topic> create_first_topics(broker::node_host& host, broker::node& node,
                                             const std::vector<image_topic>& topics, bool is_last_try) {
  using protocol::error_code;
  if (topics.empty()) return {};
  const auto response = ask_for_topics(host, node, topics);
  if (!response && !is_last_try) return topics;
  if (!response) {
    net::server_log().error("KAFKA_CREATE_TOPICS: failed to create topics: {}", response.error().detail);
    return {};
  }
  std::vector<image_topic> waiting;
  for (const auto& topic : *response) {
    const auto code = topic.code;
    const bool may_pass = code == error_code::invalid_replication_factor || code == error_code::not_controller ||
                          code == error_code::request_timed_out;
    if (code == error_code::none) {
      net::server_log().info("KAFKA_CREATE_TOPICS: created topic {}", topic.name);
    } else if (may_pass && !is_last_try) {
      std::ranges::copy_if(topics, std::back_inserter(waiting), [&](const auto& t) { return t.name == topic.name; });
    } else if (code != error_code::topic_already_exists) {
      net::server_log().error("KAFKA_CREATE_TOPICS: failed to create topic {}: {}", topic.name, topic.message);
    }
  }
  return waiting;
}

void await_first_topics(broker::node_host& host, broker::node& node, std::vector<image_topic> topics,
                        bool (*is_stop_wanted)()) {
  for (const auto& topic : topics)
    net::server_log().info("KAFKA_CREATE_TOPICS: waiting for more nodes to create topic {}", topic.name);
  const auto deadline = net::system_now().steady + std::chrono::minutes(5);
  while (!topics.empty() && (is_stop_wanted == nullptr || !is_stop_wanted())) {
    std::this_thread::sleep_for(std::chrono::milliseconds(200));
    topics = create_first_topics(host, node, topics, net::system_now().steady > deadline);
  }
}

void record_image_rules(const std::string& metadata_directory) {
  disk::posix_disk disk;
  const std::string path = metadata_directory + image_rules_file;
  if (!is_in_container(environment_variables(environ)) || disk.exists(path)) return;
  const auto created = disk.open(path, log::open_mode::create);
  const auto stored = created ? disk.sync_directory(metadata_directory) : result<void>(created.error());
  if (!stored) net::server_log().warn("Failed to create {}: {}", path, stored.error().detail);
}

}  // namespace jackdaw::app
