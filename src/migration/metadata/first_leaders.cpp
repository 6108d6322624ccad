// Which replicas may lead when the other program first starts.
#include <algorithm>
#include <map>
#include <set>

#include "jackdaw/controller/features.hpp"
#include "jackdaw/metadata/registry_changes.hpp"
#include "jackdaw/metadata/replica_places.hpp"
#include "jackdaw/migration/kafka_metadata.hpp"
#include "jackdaw/registry/topic_view.hpp"
#include "metadata/conversion.hpp"

namespace jackdaw::migration {
namespace kraft {
namespace {

using metadata::broker_list;
using metadata::partition_state;

bool has_directory(const metadata::image& image, const partition_state& s, broker_id id) {
  const auto* broker = image.find_broker(id);
  return broker != nullptr && metadata::has_its_directory(s, *broker);
}

class first_election {
 public:
  first_election(const metadata::image& kafka, std::span<const node_inventory> nodes)
      : kafka_(kafka), has_elr_(controller::keeps_eligible_replicas(kafka)) {
    for (const auto& node : nodes) {
      if (node.is_broker) present_.insert(node.node);
      if (node.is_broker && node.was_clean_shutdown) clean_.insert(node.node);
      for (const auto& high : node.high_epochs) {
        const auto* topic = kafka.find_topic(high.topic);
        if (topic == nullptr) continue;
        auto& highest = logged_epochs_[{topic->id(), high.partition}];
        highest = std::max(highest, high.epoch);
      }
    }
  }

  partition_state prepare(const metadata::partition_created& partition) const {
    const auto& before = partition.state;
    auto s = before;
    // Followers reject batches from above the leader's epoch, and consumers would detect a truncation.
    if (const auto logged = logged_epochs_.find({partition.topic, partition.partition}); logged != logged_epochs_.end())
      s.leader_epoch = std::max(s.leader_epoch, logged->second);
    s.leader = broker_id{};
    s.isr = s.elr = s.last_known_elr = {};
    if (s.leader_epoch.value() < INT32_MAX) ++s.leader_epoch;
    const auto eligible = eligible_leaders(before);
    const auto present = among(present_, eligible, before);
    const auto clean = among(clean_, eligible, before);
    const bool is_trusted = !before.isr.empty() || !before.elr.empty();
    if (s.replicas.size() == 1) {
      allow(s, s.replicas);
    } else if (is_trusted && !clean.empty()) {
      // Only the leader is certain to have the last acks=1 records.
      allow(s, clean.contains(before.leader) ? broker_list{before.leader} : clean);
    } else if (eligible.empty() || (!is_trusted && among(present_, s.replicas.all(), before) == s.replicas)) {
      // No replica is known to be in sync. With no eligible replica, the controller compares all logs.
      return s;
    } else {
      // A power failure can have shortened any log. In this state, the controller waits until all remaining members are
      // online, and compares their logs with the others that are online. The ELR cannot make it wait for several
      // members, because a broker leaves the ELR when it registers, before its log can be measured.
      if (is_trusted && present.size() <= 1) s.elr = present.empty() ? broker_list(eligible) : present;
      s.last_known_elr = present.empty() ? broker_list{eligible[0]} : present;
      s.leader_recovering = true;
    }
    return s;
  }

 private:
  broker_list among(const std::set<broker_id>& brokers, std::span<const broker_id> replicas,
                    const partition_state& s) const {
    std::vector<broker_id> kept(replicas.begin(), replicas.end());
    std::erase_if(kept, [&](broker_id id) { return !brokers.contains(id) || !has_directory(kafka_, s, id); });
    return broker_list(kept);
  }

  // The state that Jackdaw's controller leaves when these replicas shut down.
  void allow(partition_state& s, const broker_list& leaders) const {
    (has_elr_ ? s.elr : s.isr) = leaders;
    if (has_elr_) s.last_known_elr = {leaders[0]};
  }

  const metadata::image& kafka_;
  bool has_elr_;
  std::set<broker_id> present_;
  std::set<broker_id> clean_;
  std::map<std::pair<uuid, partition_id>, leader_epoch> logged_epochs_;
};

}  // namespace

std::vector<broker_id> leaders_for_export(const metadata::image& image, const partition_state& state) {
  if (state.replicas.size() == 1) return {state.replicas[0]};
  auto leaders = eligible_leaders(state);
  if (leaders == std::vector{state.leader}) return leaders;
  if (state.is_unallocated)
    return leaders.empty() ? std::vector(state.replicas.begin(), state.replicas.end()) : leaders;
  const bool is_last_known = state.isr.empty() && state.elr.empty();
  if (is_last_known && state.leader_recovering) return {};  // Jackdaw would compare the logs, which Kafka cannot
  std::erase_if(leaders, [&](broker_id id) {
    // A lost replica in the ELR is read-only, and complete.
    return (state.lost_replicas.contains(id) && !state.elr.contains(id)) || !has_directory(image, state, id);
  });
  // Such a broker's clean-shutdown marker would hide its earlier crash from Kafka.
  const auto has_crashed = [&](broker_id id) { return image.find_broker(id)->unclean_end; };
  if (leaders.empty()) return leaders;
  if (std::ranges::all_of(leaders, has_crashed)) return {leaders[0]};
  std::erase_if(leaders, has_crashed);
  // Only the leader is certain to have the last acks=1 records.
  if (leaders[0] == state.leader && image.find_broker(state.leader)->shutting_down) leaders.resize(1);
  return leaders;
}

}  // namespace kraft

std::vector<broker_id> eligible_leaders(const metadata::partition_state& state) {
  std::vector<broker_id> all(state.isr.begin(), state.isr.end());
  all.insert(all.end(), state.elr.begin(), state.elr.end());
  if (all.empty()) all.assign(state.last_known_elr.begin(), state.last_known_elr.end());
  const auto last_leader = state.isr.empty() && !state.last_known_elr.empty() ? state.last_known_elr[0] : state.leader;
  if (const auto at = std::ranges::find(all, last_leader); at != all.end()) std::rotate(all.begin(), at, at + 1);
  return all;
}

std::vector<broker_id> replica_hosts(const metadata::image& image) {
  std::set<broker_id> hosts;
  for (const auto& [id, topic] : image.topics()) {
    for (std::int32_t p = 0; p < topic->partition_count(); ++p) {
      const auto& replicas = topic->partition(partition_id{p}).replicas;
      hosts.insert(replicas.begin(), replicas.end());
    }
  }
  return {hosts.begin(), hosts.end()};
}

std::vector<metadata::record> initial_records(const metadata::image& kafka, std::span<const node_inventory> nodes) {
  const kraft::first_election election(kafka, nodes);
  std::vector<metadata::record> records;
  kafka.for_each_record([&](metadata::record r) {
    if (!std::holds_alternative<metadata::partitions_stored>(r)) records.push_back(std::move(r));
  });
  for (const auto& [id, topic] : kafka.topics()) {
    for (std::int32_t p = 0; p < topic->partition_count(); ++p) {
      metadata::partition_created partition{id, partition_id{p}, topic->partition(partition_id{p})};
      partition.state = election.prepare(partition);
      records.emplace_back(std::move(partition));
    }
  }
  if (kafka.find_topic(registry::schemas_topic) != nullptr) {
    // The empty registry must not assign schema IDs that existing records use.
    const metadata::registry_change read_only{metadata::registry_mode_stored{"", "READONLY"}};
    records.emplace_back(metadata::registry_changed{std::make_shared<const metadata::registry_change>(read_only)});
  }
  return records;
}

}  // namespace jackdaw::migration
