// The facts that the production checks need, and the survey that reads them from a cluster.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/admin/configs.hpp"
#include "jackdaw/metadata/acl_records.hpp"

namespace jackdaw::admin {

// A fact, or the reason why it could not be read.
template <class T>
struct surveyed {
  std::optional<T> value = {};
  std::string error = {};
};

struct production_host {
  std::int64_t file_descriptor_limit = 0;
  std::int64_t connections = 0;
  std::map<std::string, std::string> file_systems = {};  // by directory; an empty type is unknown
  std::vector<std::string> unsigned_token_listeners = {};
};

struct production_broker {
  broker_id id;
  std::string host;  // as advertised to the caller
  std::string rack = {};
  std::int64_t replicas = 0;
  surveyed<config_values> configs = {};
  surveyed<production_host> machine = {};
};

struct production_voter {
  broker_id id;
  std::string host;  // empty: unknown
};

struct production_topic {
  std::string name;
  surveyed<std::size_t> replication_factor = {};  // the lowest of its partitions
  surveyed<config_values> configs = {};           // only those that the checks read
};

struct production_facts {
  std::vector<production_broker> brokers;  // including fenced ones
  surveyed<std::vector<production_voter>> voters;
  std::vector<production_topic> topics;              // those that the caller may describe
  surveyed<std::vector<metadata::acl>> public_acls;  // of User:* and User:ANONYMOUS
  surveyed<std::size_t> quota_count;
  surveyed<std::vector<std::string>> health_problems;
};

// Throws if the cluster is unreachable or the caller lacks DESCRIBE on it. Other failures are recorded in the facts.
production_facts survey_production(net::client& client);

}  // namespace jackdaw::admin
