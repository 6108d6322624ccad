#include "jackdaw/admin/offsets.hpp"

#include "common/offset_lookup.hpp"
#include "jackdaw/admin/available_offsets.hpp"
#include "jackdaw/admin/requests.hpp"
#include "jackdaw/admin/stable_offsets.hpp"

namespace jackdaw::admin {

using protocol::error_code;
using clock = std::chrono::steady_clock;

namespace {

constexpr int tries_max = 20;

struct pending_lookups {
  partitions_by_topic partitions;
  topic_failures disconnected{};  // the topics with a leader that closed the connection
  topic_failures causes{};        // for each topic in `partitions`
};

void record_or_throw(topic_failures* failed, const std::string& topic, const failure& cause) {
  if (failed == nullptr) throw failure(cause);
  failed->try_emplace(topic, cause);
}

// Returns the partitions to retry.
pending_lookups ask_leaders(net::client& client, const partitions_by_topic& partitions, std::int64_t timestamp,
                            bool is_read_committed, offsets_by_topic& found, topic_failures* failed) {
  std::vector<offset_lookup> lookups;
  for (const auto& [topic, ids] : partitions) {
    for (const partition_id p : ids) {
      if (client.metadata().partition(topic, p) == nullptr) {
        record_or_throw(failed, topic, usage("topic '" + topic + "' has no partition " + std::to_string(p.value())));
      } else {
        lookups.push_back({topic, p});
      }
    }
  }
  look_up_offsets(client, lookups, timestamp, is_read_committed);
  pending_lookups again;
  for (const auto& lookup : lookups) {
    const std::string topic(lookup.topic);
    if (const auto& cause = lookup.transport_error) {
      // A leader that closed the connection may be stopping, and then gets a successor.
      if (cause->code == errc::closed) {
        again.disconnected.try_emplace(topic, *cause);
      } else {
        record_or_throw(failed, topic, failure(*cause));
        continue;
      }
    }
    if (lookup.code == error_code::none) {
      found[topic][lookup.partition] = lookup.at;
      continue;
    }
    const auto partition = "topic '" + topic + "' partition " + std::to_string(lookup.partition.value());
    if (is_retriable(lookup.code)) {
      again.partitions[topic].push_back(lookup.partition);
      again.causes.try_emplace(
          topic,
          lookup.code != error_code::offset_not_available
              ? no_leader(topic, lookup.partition)
              : failure(failure_kind::failed, partition + " has a new leader that is waiting for its in-sync replicas",
                        "see: jackdaw cluster explain"));
    } else {
      record_or_throw(failed, topic, refused(partition, lookup.code));
    }
  }
  return again;
}

// Throws the first failure unless `failed` is set. A failed topic can have some offsets in the result.
offsets_by_topic list_offsets_with_retries(net::client& client, const partitions_by_topic& partitions,
                                           std::int64_t timestamp, bool is_read_committed,
                                           topic_failures* failed = nullptr) {
  offsets_by_topic found;
  pending_lookups left{partitions};
  const auto until = clock::now() + succession_time;
  for (int tries = 0; !left.partitions.empty();) {
    left = ask_leaders(client, left.partitions, timestamp, is_read_committed, found, failed);
    if (left.partitions.empty()) break;
    const bool is_disconnected = !left.disconnected.empty();
    if (is_disconnected ? clock::now() >= until : ++tries == tries_max) break;
    client.poll(retry_pause);
    if (is_disconnected && client.has_expired()) break;
    const auto fresh = client.refresh_metadata(topic_names_in(left.partitions));
    if (fresh || fresh.error().code == errc::closed) continue;
    for (const auto& [topic, ids] : left.partitions) record_or_throw(failed, topic, failure(fresh.error()));
    break;
  }
  for (const auto& [topic, cause] : left.disconnected) record_or_throw(failed, topic, cause);
  for (const auto& [topic, cause] : left.causes) record_or_throw(failed, topic, cause);
  return found;
}

// Omits the partitions that fail.
std::map<partition_id, offset> available_end_offsets(net::client& client, std::string_view topic,
                                                     const std::vector<partition_id>& partitions,
                                                     bool is_read_committed) {
  std::vector<offset_lookup> lookups;
  for (const partition_id p : partitions) lookups.push_back({topic, p});
  look_up_offsets(client, lookups, latest_offset, is_read_committed);
  std::map<partition_id, offset> found;
  for (const auto& lookup : lookups) {
    if (lookup.code == error_code::none) found[lookup.partition] = lookup.at;
  }
  return found;
}

}  // namespace

std::map<partition_id, offset> list_offsets(net::client& client, std::string_view topic,
                                            const std::vector<partition_id>& partitions, std::int64_t timestamp) {
  const std::string name(topic);
  auto found = list_offsets(client, partitions_by_topic{{name, partitions}}, timestamp);
  return std::move(found[name]);
}

offsets_by_topic list_offsets(net::client& client, const partitions_by_topic& partitions, std::int64_t timestamp) {
  return list_offsets_with_retries(client, partitions, timestamp, /*is_read_committed=*/false);
}

offsets_by_topic list_available_offsets(net::client& client, const partitions_by_topic& partitions,
                                        std::int64_t timestamp, topic_failures& failed) {
  return list_offsets_with_retries(client, partitions, timestamp, /*is_read_committed=*/false, &failed);
}

offsets_by_topic last_stable_offsets(net::client& client, const partitions_by_topic& partitions) {
  return list_offsets_with_retries(client, partitions, latest_offset, /*is_read_committed=*/true);
}

bool await_open_transactions(net::client& client, const std::string& topic, std::vector<partition_id> partitions,
                             std::optional<offset> until, const std::function<bool()>& keeps_waiting) {
  const auto* known = find_topic(client, topic);
  if (partitions.empty()) partitions = all_partitions(*known);
  std::ranges::sort(partitions);
  partitions.erase(std::unique(partitions.begin(), partitions.end()), partitions.end());
  const auto ends = available_end_offsets(client, topic, partitions, /*is_read_committed=*/false);
  if (ends.size() != partitions.size()) return false;
  while (true) {
    const auto stable = available_end_offsets(client, topic, partitions, /*is_read_committed=*/true);
    if (stable.size() != partitions.size()) return false;
    std::erase_if(partitions,
                  [&](partition_id p) { return stable.at(p) >= std::min(ends.at(p), until.value_or(ends.at(p))); });
    if (partitions.empty()) return true;
    if (!keeps_waiting()) return false;
    client.poll(retry_pause);
  }
}

std::vector<partition_id> all_partitions(const net::topic_metadata& topic) {
  std::vector<partition_id> out;
  for (const auto& p : topic.partitions) out.push_back(p.id);
  return out;
}

const net::topic_metadata* find_topic(net::client& client, std::string_view name) {
  auto found = client.topic(name, std::chrono::milliseconds(0));
  if (found) return *found;
  failure f(found.error());
  if (f.status == failure_kind::not_found) f = {f.status, f.text, "see: jackdaw topic list"};
  if (const auto* known = client.metadata().topic(name)) f.code = known->error;
  f.message = f.text;  // the kafka-* tools would otherwise print a generic sentence for the code
  throw f;
}

const net::topic_metadata* loaded_topic(net::client& client, const std::string& name) {
  const auto* topic = client.metadata().topic(name);
  return topic != nullptr && topic->error == error_code::none ? topic : find_topic(client, name);
}

void find_topics(net::client& client, const std::vector<std::string>& names) {
  if (!names.empty()) need(client.refresh_metadata(names));
  for (const auto& name : names) loaded_topic(client, name);
}

failure no_leader(std::string_view topic, partition_id p) {
  return {failure_kind::failed,
          "topic '" + std::string(topic) + "' partition " + std::to_string(p.value()) + " has no leader",
          "see: jackdaw topic describe " + std::string(topic)};
}

}  // namespace jackdaw::admin
