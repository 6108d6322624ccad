// Variables of Kafka's container images that are no settings: the users and topics that a cluster begins with.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "jackdaw/base/config_providers.hpp"
#include "jackdaw/base/result.hpp"

namespace jackdaw {

struct image_user {
  std::string name;
  std::string password;
};

// Bitnami's variables. That image has a default password, which everybody knows; here a user needs a given one.
struct image_users {
  std::vector<image_user> clients;       // KAFKA_CLIENT_USERS, KAFKA_CLIENT_PASSWORDS
  std::optional<image_user> broker;      // KAFKA_INTER_BROKER_USER and _PASSWORD; else the first of `clients`
  std::optional<image_user> controller;  // KAFKA_CONTROLLER_USER and _PASSWORD; else `broker`
};

// An entry of KAFKA_CREATE_TOPICS: NAME:PARTITIONS:REPLICAS[:CLEANUP_POLICY].
struct image_topic {
  std::string name;
  std::int32_t partitions = -1;  // -1: as the broker is configured
  std::int16_t replicas = -1;    // the same
  std::string cleanup_policy;    // empty: the same
};

struct image_variables {
  image_users users;
  bool has_scram_users = true;  // KAFKA_KRAFT_BOOTSTRAP_SCRAM_USERS
  std::vector<image_topic> topics;
};

// Empty outside of Jackdaw's image. An error names the variable, and no password.
result<image_variables> read_image_variables(const std::vector<std::pair<std::string, std::string>>& environment,
                                             read_file_function read_file);

// The startup script evaluates and removes the _COMMAND variables. Fails if it was bypassed: the node would be node 1.
result<void> check_command_variables(const std::vector<std::pair<std::string, std::string>>& environment);

// An empty file in the metadata directory: the node has started under the image's current configuration rules.
inline constexpr const char* image_rules_file = "/.image-rules-0.2";

}  // namespace jackdaw
