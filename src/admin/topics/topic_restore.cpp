#include "jackdaw/admin/topic_restore.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "common/jackdaw_only.hpp"
#include "jackdaw/admin/group_changes.hpp"
#include "jackdaw/admin/offsets.hpp"
#include "jackdaw/admin/topic_requests.hpp"
#include "jackdaw/protocol/messages/list_deleted_topics.hpp"
#include "jackdaw/protocol/messages/restore_topic.hpp"

namespace jackdaw::admin {
namespace {

topic_restore topic_restore_of(std::string name, const protocol::restore_topic_response& response) {
  topic_restore out;
  out.topic = std::move(name);
  if (!response.topic_id.is_zero()) out.id = response.topic_id;
  out.restore_point_ms = response.restore_point_ms;
  out.replication_factor = response.replication_factor;
  for (const auto& entry : response.configs) out.configs.emplace(entry.name, entry.value);
  for (const auto& p : response.partitions) {
    const partition_id index{static_cast<std::int32_t>(out.partitions.size())};
    out.partitions.push_back({index, p.start_offset, p.end_offset, p.size_bytes});
  }
  for (const auto& entry : response.offsets)
    out.offsets.push_back({std::string(entry.group_id), entry.partition_index, entry.committed_offset});
  for (const auto text : response.losses) out.losses.emplace_back(text);
  for (const auto text : response.warnings) out.warnings.emplace_back(text);
  return out;
}

// Records that were deleted after the restore point would be in neither topic.
void report_later_deletions(net::client& client, const std::string& topic, const uuid& source,
                            const topic_restore_order& order, topic_restore& plan) {
  const auto starts = attempt([&] {
    need(client.refresh_metadata(std::vector{topic}));
    const auto* live = client.metadata().topic(topic);
    if (live == nullptr || live->id != source) return std::map<partition_id, offset>();
    return list_offsets(client, topic, all_partitions(*live), earliest_offset);
  });
  if (!starts) {
    return plan.losses.push_back("Cannot check whether records were deleted after the restore point: " +
                                 std::string(starts.error().reason()));
  }
  for (const auto& [p, start] : *starts) {
    const auto index = static_cast<std::size_t>(p.value());
    const offset end = index < plan.partitions.size() ? plan.partitions[index].end : offset{0};
    if (start <= end) continue;
    const char* explanation =
        order.through_newest ? "in no checkpoint yet. Correct the retention, and try again after the next checkpoint"
                             : "from after the restore point. To restore them too, use --since instead of --at";
    plan.losses.push_back(fmt::format("Offsets {} to {} of {}-{} are deleted, and {}", end.value(), start.value() - 1,
                                      topic, p.value(), explanation));
  }
}

topic_restore send_topic_restore(net::client& client, const std::string& topic, const topic_restore_order& order,
                                 bool validate_only) {
  const auto name = order.new_name.value_or(topic);
  protocol::restore_topic_request request;
  request.topic = topic;
  request.at_ms = order.at_ms;
  request.new_name = name;
  request.replication_factor = order.replication_factor.value_or(-1);
  for (const auto& [key, value] : order.configs) request.configs.push_back({key, value, {}});
  request.groups.assign(order.groups.begin(), order.groups.end());
  request.all_groups = order.all_groups;
  request.allow_incomplete = order.allow_incomplete;
  request.validate_only = validate_only;
  request.through_newest = order.through_newest;
  const auto response = need_jackdaw("restoring a topic", client.call<protocol::restore_topic_response>(request));
  const auto code = response.body.error_code;
  if (code == protocol::error_code::topic_already_exists) {
    failure exists(failure_kind::already_exists, topic_named(name) + " exists, and a restore never overwrites a topic",
                   "choose another name with --as. If a producer has created the topic again, it has records that the "
                   "restore lacks: see docs/operations/undoing-mistakes.md before you delete it");
    exists.code = code;
    throw failure(exists);
  }
  if (code == protocol::error_code::coordinator_load_in_progress) {
    // The general advice for this code is about coordinators.
    failure not_ready(failure_kind::failed, std::string(response.body.error_message.value_or("")));
    not_ready.code = code;
    throw failure(not_ready);
  }
  if (code != protocol::error_code::none)
    throw refused("failed to restore " + topic_named(topic), code, response.body.error_message);
  auto plan = topic_restore_of(name, response.body);
  if (validate_only) report_later_deletions(client, topic, response.body.source_topic_id, order, plan);
  return plan;
}

}  // namespace

std::vector<deleted_topic> list_deleted_topics(net::client& client) {
  const auto response =
      need_jackdaw("listing deleted topics",
                   client.call<protocol::list_deleted_topics_response>(protocol::list_deleted_topics_request{}));
  if (response.body.error_code != protocol::error_code::none)
    throw refused("failed to list deleted topics", response.body.error_code, response.body.error_message);
  std::vector<deleted_topic> topics;
  for (const auto& t : response.body.topics)
    topics.push_back({std::string(t.name), t.topic_id, t.partition_count, t.deleted_ms});
  std::ranges::stable_sort(topics, std::greater{}, &deleted_topic::deleted_ms);
  return topics;
}

topic_restore preview_topic_restore(net::client& client, const std::string& topic, const topic_restore_order& order) {
  return send_topic_restore(client, topic, order, true);
}

topic_restore start_topic_restore(coordinators& directory, const std::string& topic, const topic_restore_order& order) {
  std::set<std::string> groups(order.groups.begin(), order.groups.end());
  if (order.all_groups || !order.allow_incomplete) {
    const auto preview = preview_topic_restore(directory.client(), topic, order);
    for (const auto& entry : preview.offsets) groups.insert(entry.group);
    // The broker does not know of the losses that report_later_deletions() finds.
    if (!preview.losses.empty() && !order.allow_incomplete) {
      throw refused("failed to restore " + topic_named(topic), protocol::error_code::invalid_request,
                    "The restore would be incomplete, so nothing was changed. " + preview.losses.front() +
                        ". The preview lists all losses. To accept them, allow an incomplete restore");
    }
  }
  for (const auto& [name, group] : describe_groups_or_none(directory, {groups.begin(), groups.end()})) {
    if (!group) throw failure(group.error());
    if (!group->is_inactive()) throw group_is_active(*group);
  }
  auto started = send_topic_restore(directory.client(), topic, order, false);
  std::map<std::string, committed_offsets> commits;
  for (const auto& entry : started.offsets) commits[entry.group][{started.topic, entry.partition}] = entry.committed;
  for (const auto& commit : commits) {
    const auto committed = attempt([&] {
      const auto rejected = write_positions(directory, commit.first, false, commit.second);
      if (!rejected.empty()) throw failure(rejected.front().cause);
    });
    if (!committed) started.failures.emplace_back(committed.error().reason());
  }
  return started;
}

topic_restore start_topic_restore_when_ready(coordinators& directory, const std::string& topic,
                                             const topic_restore_order& order,
                                             const std::function<void(const failure&)>& on_wait) {
  const auto deadline = net::client::clock::now() + std::chrono::minutes(2);
  for (bool is_first = true;; is_first = false) {
    auto started = attempt([&] { return start_topic_restore(directory, topic, order); });
    if (started) return std::move(*started);
    if (started.error().code != protocol::error_code::coordinator_load_in_progress ||
        net::client::clock::now() >= deadline)
      throw failure(started.error());
    if (is_first) on_wait(started.error());
    // Each attempt reads the checkpoint from the store.
    for (const auto retry_at = net::client::clock::now() + std::chrono::seconds(2);
         net::client::clock::now() < retry_at;)
      directory.pause();
  }
}

std::vector<restored_partition> loading_partitions(net::client& client, const topic_restore& started) {
  std::set<topic_partition> all;
  for (const auto& p : started.partitions) all.emplace(started.topic, p.partition);
  omissions unreachable;
  const auto ends = log_ends(client, all, &unreachable);
  auto loading = started.partitions;
  std::erase_if(loading, [&](const restored_partition& p) {
    const auto end = ends.find({started.topic, p.partition});
    return end != ends.end() && end->second >= p.end;
  });
  return loading;
}

}  // namespace jackdaw::admin
