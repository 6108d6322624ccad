// What the brokers' configuration files say of groups and transactions. Apache Kafka's brokers coordinate both, so that
// is where its users write these settings; here the active controller coordinates, which may be no broker. Each
// broker's registration carries its part, and the coordinator uses one value for the whole cluster.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/config.hpp"
#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/coordinator/runtime/effects.hpp"
#include "jackdaw/metadata/image.hpp"

namespace jackdaw::coordinator {

// The part of a broker's configuration (broker_config::settings) that its registration carries: what is set there of
// groups, offsets and transactions, and whether and how ACLs are enforced.
config_map settings_to_register(const config_map& configuration);

// The value of each key for the whole cluster, as far as any broker sets it. Where brokers differ, nothing is refused
// and nothing expires that one of them allows: of an upper limit and of a retention the highest value counts, of a
// lower limit the lowest; protocols and assignors are those of all brokers. Of every other key it is the value of the
// broker that started last. Brokers that are away count until they are unregistered.
config_map settings_of_brokers(const metadata::image& image);

// One such key, as text; the default if no broker sets it. O(brokers).
std::string setting_of_brokers(const metadata::image& image, std::string_view key);

// super.users and allow.everyone.if.no.acl.found of the broker with an authorizer that started last. Nothing: no
// registered broker has an authorizer.
struct acl_settings {
  std::string super_users;
  bool is_open_without_acls = false;
};
std::optional<acl_settings> acl_settings_of_brokers(const metadata::image& image);

// Whether a registered broker with an authorizer sets jackdaw.oauth.groups.claim for any listener. O(brokers).
bool has_groups_claim(const metadata::image& image);

// A setting on which the registered brokers don't agree.
struct differing_setting {
  std::string key;
  std::string used;                            // by the coordinator
  std::map<broker_id, std::string> by_broker;  // of each broker that said it
};
std::vector<differing_setting> differing_settings(const metadata::image& image);

// What the node on which the coordinator runs adds. Up to format version 2 a controller's own file said how long
// offsets and transactional ids are kept; where it says longer than the brokers' do, they still are.
struct node_limits {
  std::size_t memory_max_bytes = 0;
  std::int64_t offsets_retention_min_ms = 0;
  std::int64_t id_expiration_min_ms = 0;
};
node_limits limits_of_node(const broker_config& config);

// `brokers` is what settings_of_brokers() returned, and outlives the result. `is_complete`: some broker has registered
// its settings. Before, nothing expires, no limit holds, and ACLs count: what the brokers have isn't known yet.
coordinator_settings settings_from(const config_map& brokers, bool is_complete, const node_limits& node);

// Whether any registered broker has said its settings: programs up to format version 2 don't.
bool have_brokers_settings(const metadata::image& image) noexcept;

}  // namespace jackdaw::coordinator
