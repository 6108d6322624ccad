#include "missing_topics.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/coordinator/views/state_records.hpp"
#include "jackdaw/metadata/image_builder.hpp"

namespace jackdaw::migration::exporting {
namespace {

constexpr std::size_t default_partitions = 50;
constexpr std::size_t default_replicas = 3;

// Alternates between racks, so that consecutive brokers are in different ones.
std::vector<broker_id> placement_order(const metadata::image& image) {
  std::map<std::string, std::size_t> in_rack;
  std::map<std::pair<std::size_t, std::string>, broker_id> sorted;
  for (const auto& [id, b] : image.brokers()) {
    const auto rack = b->rack.value_or("");
    sorted.emplace(std::pair(in_rack[rack]++, rack), id);
  }
  std::vector<broker_id> order;
  order.reserve(sorted.size());
  for (const auto& [key, id] : sorted) order.push_back(id);
  return order;
}

std::vector<metadata::record> new_topic_records(coordinator::state_topic which, const metadata::image& image) {
  const std::string name(coordinator::name_of(which));
  const uuid id{(std::uint64_t{0x25a72475} << 32U) | crc32c(as_bytes(name)), crc32c(as_bytes(image.cluster_id()))};
  const auto brokers = placement_order(image);
  std::vector<broker_id> replicas(std::min(default_replicas, brokers.size()));
  std::vector<metadata::record> records{metadata::topic_created{name, id}};
  for (std::size_t p = 0; p < default_partitions; ++p) {
    for (std::size_t i = 0; i < replicas.size(); ++i) replicas[i] = brokers[(p + i) % brokers.size()];
    metadata::partition_state state;
    state.replicas = state.isr = metadata::broker_list(replicas);
    state.leader = replicas.front();
    records.emplace_back(metadata::partition_created{id, partition_id{static_cast<std::int32_t>(p)}, state});
  }
  const auto set = [&](const char* key, const char* value) {
    records.emplace_back(metadata::config_changed{metadata::config_resource::topic, name, key, value});
  };
  const bool is_of_transactions = which == coordinator::state_topic::transactions;
  set("cleanup.policy", "compact");
  set("compression.type", is_of_transactions ? "uncompressed" : "producer");
  set("segment.bytes", "104857600");
  if (is_of_transactions) set("unclean.leader.election.enable", "false");
  if (which != coordinator::state_topic::offsets) set("min.insync.replicas", replicas.size() > 1 ? "2" : "1");
  return records;
}

}  // namespace

result<metadata::image_ptr> add_missing_topics(const cluster_copy& copy, findings& found) {
  using coordinator::state_topic;
  const auto& image = *copy.image;
  metadata::image_builder builder(copy.image);
  for (const auto which : coordinator::state_topics) {
    // A transaction lists the partitions of __consumer_offsets that it writes to.
    const bool is_needed = has_records(which, copy.groups) ||
                           (which == state_topic::offsets && has_records(state_topic::transactions, copy.groups));
    if (!is_needed || image.brokers().empty() || image.find_topic(name_of(which)) != nullptr) continue;
    for (const auto& r : new_topic_records(which, image)) {
      if (auto applied = builder.apply(r); !applied) return applied.error();
    }
    found.push_back(
        {severity::warning, "internal_topic_created",
         fmt::format("{} does not exist yet. It is created with {} partitions and replication factor {}",
                     name_of(which), default_partitions, std::min(default_replicas, image.brokers().size())),
         "To use the brokers' settings instead, run `jackdaw topic list` before you stop Jackdaw"});
  }
  return builder.finish(image.position()).after;
}

}  // namespace jackdaw::migration::exporting
