#include "jackdaw/admin/corrupt_records.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "common/jackdaw_only.hpp"
#include "jackdaw/protocol/messages/discard_corrupt_records.hpp"

namespace jackdaw::admin {
namespace {

finding describe_corruption(broker_id broker, const corrupt_replica& range) {
  const auto partition = fmt::format("{}-{}", range.topic, range.partition.value());
  auto what = fmt::format("Offsets {} to {} of {} are corrupt on broker {}", range.first_offset.value(),
                          range.last_offset.value(), partition, broker.value());
  if (!range.lacks_copy) {
    return {std::move(what), "the broker is repairing them",
            "if this persists, check its disk space, and its server log for Log repair failed"};
  }
  return {
      std::move(what), "no available replica or bucket has an intact and equally compacted copy",
      fmt::format("start any replica or object store that is down, or start to decommission a lost broker. Otherwise, "
                  "accept any copy, and give up the other records permanently: jackdaw log "
                  "discard-corrupt {} --broker {} --first {} --last {}",
                  partition, broker.value(), range.first_offset.value(), range.last_offset.value())};
}

}  // namespace

std::vector<node_problem> corruption_problems(const std::map<broker_id, broker_activity>& brokers) {
  std::map<std::tuple<std::string, partition_id, offset, offset>, node_problem> problems;
  for (const auto& [id, activity] : brokers) {
    for (const auto& range : activity.corrupt) {
      const std::tuple key(range.topic, range.partition, range.first_offset, range.last_offset);
      if (problems.contains(key) && !range.is_leader) continue;
      node_problem problem{"corrupt_records", describe_corruption(id, range)};
      problem.broker = id;
      problems.insert_or_assign(key, std::move(problem));
    }
  }
  std::vector<node_problem> out;
  out.reserve(problems.size());
  for (auto& [key, problem] : problems) out.push_back(std::move(problem));
  return out;
}

void note_corrupt_leaders(const std::map<broker_id, broker_activity>& brokers,
                          std::vector<partition_state>& partitions) {
  for (auto& p : partitions) {
    const auto leader = brokers.find(p.leader);
    if (leader == brokers.end()) continue;
    const auto& ranges = leader->second.corrupt;
    const auto range = std::ranges::find_if(
        ranges, [&p](const corrupt_replica& r) { return r.lacks_copy && r.partition == p.id && r.topic == p.topic; });
    if (range != ranges.end()) p.corruption = describe_corruption(p.leader, *range);
  }
}

void discard_corrupt_records(net::client& client, broker_id broker, const corrupt_replica& range,
                             bool allows_partial_transactions) {
  protocol::discard_corrupt_records_request request;
  request.allow_partial_transactions = allows_partial_transactions;
  auto& topic = request.topics.emplace_back();
  topic.name = range.topic;
  topic.partitions.push_back({range.partition, range.first_offset, range.last_offset, {}});
  need(client.refresh_metadata(std::vector<std::string>{}));
  const auto results = need_jackdaw("discarding corrupt records",
                                    client.call<protocol::discard_corrupt_records_response>(request, broker));
  if (results.body.topics.size() != 1 || results.body.topics[0].partitions.size() != 1)
    throw failure(failure_kind::failed, "the broker's response has no result for the partition");
  const auto& entry = results.body.topics[0].partitions[0];
  if (entry.error_code != protocol::error_code::none)
    throw refused("failed to discard corrupt records", entry.error_code, entry.error_message);
}

}  // namespace jackdaw::admin
