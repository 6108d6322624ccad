#include "jackdaw/admin/record_deletion.hpp"
#include <algorithm>
#include "jackdaw/admin/configs.hpp"
#include "jackdaw/admin/offsets.hpp"
#include "jackdaw/admin/reassignments.hpp"
#include "jackdaw/admin/topic_requests.hpp"
#include "jackdaw/base/deletion_protection.hpp"
#include "jackdaw/protocol/messages/delete_records.hpp"

namespace jackdaw::admin {

namespace {

class record_deleter {
 public:
  record_deleter(net::client& client, const std::string& topic, std::map<partition_id, offset> before)
      : client_(client), topic_(topic), pending_(std::move(before)) {}

  deletion_results run() {
    const auto done = attempt([this] { retry_until_done(); });
    if (!done) {
      for (const auto& [id, before] : pending_) results_.insert_or_assign(id, done.error());
    }
    return std::move(results_);
  }

 private:
  using code = protocol::error_code;

  void retry_until_done() {
    const auto until = net::client::clock::now() + succession_time;
    if (client_.metadata().topic(topic_) == nullptr) need(client_.refresh_metadata(std::vector{topic_}));
    if (const auto* known = client_.metadata().topic(topic_)) topic_id_ = known->id;
    for (;;) {
      send_to_leaders();
      if (pending_.empty() || net::client::clock::now() >= until || client_.has_expired()) return;
      client_.poll(retry_pause);
      const auto fresh = client_.refresh_metadata(std::vector{topic_});
      if (!fresh && fresh.error().code != errc::closed) throw failure(fresh.error());
    }
  }

  void send_to_leaders() {
    std::map<broker_id, protocol::delete_records_request> requests;
    std::vector<broker_id> brokers;
    for (const auto& [id, before] : std::map(pending_)) {
      const auto leader = select_leader(id);
      if (!leader) continue;
      auto& request = requests[*leader];
      if (request.topics.empty()) {
        brokers.push_back(*leader);
        request.timeout_ms = timeout_of(client_);
        request.topics.emplace_back().name = topic_;
      }
      request.topics.back().partitions.push_back({id, before, {}});
    }
    const auto make = [&](broker_id to, std::int16_t) { return requests.at(to); };
    for (const auto& [leader, response] : call_each<protocol::delete_records_response>(client_, brokers, make)) {
      if (response) {
        record_response(response->body);
        continue;
      }
      for (const auto& p : requests.at(leader).topics.back().partitions)
        record(p.partition_index, failure(response.error()), response.error().code == errc::closed);
    }
  }

  std::optional<broker_id> select_leader(partition_id id) {
    const auto* topic = client_.metadata().topic(topic_);
    const auto* partition = client_.metadata().partition(topic_, id);
    if (topic != nullptr && topic->error != code::none) {
      record(id, rejection(id, topic->error), false);
    } else if (topic == nullptr || partition == nullptr || topic->id != topic_id_) {
      record(id, rejection(id, code::unknown_topic_or_partition), false);
    } else {
      record(id, no_leader(topic_, id), true);  // until a leader responds
      if (partition->leader.value() >= 0) return partition->leader;
    }
    return std::nullopt;
  }

  void record_response(const protocol::delete_records_response& response) {
    for (const auto& t : response.topics) {
      for (const auto& p : t.partitions) {
        if (p.error_code == code::none) {
          record(p.partition_index, offset{p.low_watermark}, false);
        } else {
          record(p.partition_index, rejection(p.partition_index, p.error_code), wants_metadata_refresh(p.error_code));
        }
      }
    }
  }

  void record(partition_id id, outcome<offset> first, bool should_retry) {
    results_.insert_or_assign(id, std::move(first));
    if (!should_retry) pending_.erase(id);
  }

  failure rejection(partition_id id, code why) const {
    const auto partition = topic_named(topic_) + " partition " + std::to_string(id.value());
    if (why != code::policy_violation) return refused(partition, why);
    auto out =
        refused(partition, why,
                "the topic has jackdaw.deletion.protection=true, is a mirror, or lacks delete in cleanup.policy");
    out.message.clear();  // the broker sent none, so kafka-delete-records prints Kafka's text
    return out;
  }

  net::client& client_;
  const std::string& topic_;
  uuid topic_id_;
  std::map<partition_id, offset> pending_;
  deletion_results results_;
};

// The leader's rejection has no message.
void require_delete_policy(net::client& client, const std::string& topic) {
  const auto settings = settings_of(client, {topic}, {"cleanup.policy"}, true)[topic];
  if (!settings.empty() && settings.begin()->second.find("delete") == std::string::npos)
    throw refused(topic_named(topic), protocol::error_code::policy_violation,
                  "records can be deleted only if cleanup.policy includes delete");
}

void require_no_protection(net::client& client, const std::string& topic) {
  const auto response = describe_topic_configs(client, {topic}, {std::string(topic_protection_key)});
  config_map own;
  config_map defaults;
  for (const auto& described : response.body.results) {
    for (const auto& c : described.configs) {
      if (c.name != topic_protection_key || !c.value) continue;
      defaults.emplace(default_protection_key, *c.value);
      if (c.config_source == source_topic) own.emplace(topic_protection_key, *c.value);
    }
  }
  const config_layers layers{.resource = &own, .dynamic_default = &defaults};
  if (const auto violation = find_protection_violation(topic, topic_operation::delete_records, layers))
    throw refused(topic_named(topic), protocol::error_code::policy_violation, violation->message);
}

}  // namespace

std::vector<planned_deletion> plan_deletion(net::client& client, const std::string& topic, const deletion_goal& goal) {
  if (goal.before_offset && goal.before_timestamp) throw usage("specify an offset or a timestamp, not both");
  auto partitions = goal.partitions.value_or(all_partitions(*find_topic(client, topic)));
  std::ranges::sort(partitions);
  if (std::ranges::adjacent_find(partitions) != partitions.end()) throw usage("a partition is listed twice");
  require_delete_policy(client, topic);
  require_no_protection(client, topic);
  auto firsts = list_offsets(client, topic, partitions, earliest_offset);
  // Before the timestamp lookup: if that finds nothing, all records below this end are older.
  auto ends = list_offsets(client, topic, partitions, latest_offset);
  auto limits = goal.before_timestamp ? list_offsets(client, topic, partitions, *goal.before_timestamp) : ends;
  std::vector<planned_deletion> out;
  for (const partition_id id : partitions) {
    const auto limit = goal.before_offset.value_or(limits[id].value() < 0 ? ends[id] : limits[id]);
    out.push_back({id, firsts[id], ends[id], std::max(firsts[id], std::min(limit, ends[id]))});
  }
  return out;
}

deletion_results delete_records(net::client& client, const std::string& topic,
                                const std::map<partition_id, offset>& before) {
  return record_deleter(client, topic, before).run();
}

}  // namespace jackdaw::admin
