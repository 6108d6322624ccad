// A limit to what moving replicas takes of the network: Kafka's settings for it, on brokers and on topics.
#pragma once

#include "jackdaw/admin/reassignments.hpp"

namespace jackdaw::admin {

// Throttles these moves and those in progress on the brokers that take part, as Kafka's tool does. The topics' lists
// contain no other replicas afterwards.
void throttle_beside_ongoing(net::client& client, const std::vector<partition_move>& moves,
                             std::uint64_t bytes_per_second);

enum class copying { between_brokers, between_directories, both };
// Nothing takes the limit away.
void limit_copying(net::client& client, broker_id id, copying what, std::optional<std::uint64_t> bytes_per_second);

struct throttle {
  std::vector<broker_id> brokers;
  std::vector<std::string> topics;
  std::int64_t bytes_per_second = 0;  // the lowest of the brokers'
  std::map<broker_id, std::int64_t> by_broker = {};
  bool is_set() const noexcept { return !brokers.empty() || !topics.empty(); }
};
throttle find_throttle(net::client& client);
// Leaves `topics` empty, and so reads no topic's configuration. The client must know the brokers.
// With `omitted`, tolerates brokers that do not respond.
throttle find_throttle_rates(net::client& client, omissions* omitted = nullptr);
void remove_throttle(net::client& client, const throttle& found);
// Returns false, and keeps the throttle, while a reassignment is in progress.
bool remove_idle_throttle(net::client& client);
// The same, but keeps a permanent throttle: the lists that are "*", which no reassignment sets, and the rates that they
// use.
bool remove_reassignment_throttle(net::client& client);

// The throttle for emptying the brokers `sources`. Its partitions are recognized by a source in their leader list, so
// any process can take it over. A broker has only one rate, which is kept if other throttled replicas depend on it.
struct drain_throttle {
  broker_ids sources;
  std::uint64_t bytes_per_second = 0;  // 0: sets no throttle

  // Replaces its partitions with those of `moves`. Both return a note for each rate that is kept.
  std::vector<std::string> apply(net::client& client, const std::vector<partition_move>& moves) const;
  std::vector<std::string> remove(net::client& client) const;
};

// The throttle of one plan. It adds to the existing configuration, and removes only its own additions, so an operator's
// throttle stays as it is.
struct move_throttle {
  std::uint64_t bytes_per_second = 0;  // 0: sets no throttle
  topic_settings replicas = {};        // the entries that were added to the topics' lists
  std::set<broker_id> brokers = {};    // whose rate was set
  bool replaces_rates = false;         // unless a permanent throttle uses them

  // Returns a note for each broker that keeps another rate. Call remove() if this throws.
  std::vector<std::string> apply(net::client& client, const std::vector<partition_move>& moves);
  // Returns false, and keeps the throttle, while one of its topics is being reassigned. Keeps the rates if another
  // throttled reassignment depends on them.
  bool remove(net::client& client) const;
};

// The topic's lists of throttled replicas. Empty if it has none.
topic_settings read_throttled_replicas(net::client& client, const std::string& topic);

// A sentence about automatic balancing's own throttle if it can apply to these moves, or an empty string.
std::string describe_balancing_throttle(net::client& client, const std::vector<ongoing_move>& moves);

}  // namespace jackdaw::admin
