// StreamsGroupHeartbeat, StreamsGroupTopologyDescriptionUpdate: members of streams groups (KIP-1071, KIP-1331).
#include <algorithm>
#include <memory>

#include "group_answers.hpp"
#include "handlers/ask_coordinator.hpp"
#include "handlers/cluster_view.hpp"
#include "handlers/topics/auto_create.hpp"
#include "jackdaw/controller/features.hpp"
#include "jackdaw/coordinator/streams/wire_topology.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/messages/streams_group_heartbeat.hpp"
#include "jackdaw/protocol/messages/streams_group_topology_description_update.hpp"
#include "local_heartbeat.hpp"

namespace jackdaw::broker {
namespace {

using coordinator::streams_answer;
using coordinator::streams_heartbeat;
using metadata::task_role;
using protocol::error_code;
using streams_request = protocol::streams_group_heartbeat_request;
using streams_response = protocol::streams_group_heartbeat_response;

constexpr std::int16_t heartbeat_version_tells_offsets = 1;

bool are_legal(const metadata::streams_subtopology& s) {
  const auto is_legal = [](const std::string& name) { return is_legal_topic_name(name); };
  const auto is_named_well = [](const metadata::streams_topic& t) { return is_legal_topic_name(t.name); };
  return std::all_of(s.source_topics.begin(), s.source_topics.end(), is_legal) &&
         std::all_of(s.repartition_sinks.begin(), s.repartition_sinks.end(), is_legal) &&
         std::all_of(s.repartition_sources.begin(), s.repartition_sources.end(), is_named_well) &&
         std::all_of(s.changelogs.begin(), s.changelogs.end(), is_named_well);
}

// Returns the refusal if the topology can't be coordinated here.
std::optional<streams_answer> take_topology(const streams_request::topology_entry& from, streams_heartbeat& to) {
  const auto wrong = [](error_code code, const std::string& id, const char* why) {
    return coordinator::refused_heartbeat(code, "Subtopology " + id + why);
  };
  metadata::streams_topology t;
  t.epoch = from.epoch;
  for (const auto& s : from.subtopologies) {
    const std::string id(s.subtopology_id);
    auto& sub = t.subtopologies.emplace_back(coordinator::subtopology_of(s));
    if (!s.source_topic_regex.empty())
      return wrong(error_code::invalid_request, id,
                   " uses a source topic pattern, which is not supported; list the topics explicitly.");
    if (!are_legal(sub)) return wrong(error_code::streams_invalid_topology, id, " contains an invalid topic name.");
    if (!coordinator::add_copartitioned(s, sub))
      return wrong(error_code::streams_invalid_topology, id,
                   " has a copartition group that refers to a topic outside the subtopology.");
  }
  std::sort(t.subtopologies.begin(), t.subtopologies.end(), [](const auto& a, const auto& b) { return a.id < b.id; });
  to.topology = std::make_shared<const metadata::streams_topology>(std::move(t));
  return std::nullopt;
}

// The member's tasks, if it names them for all roles: else it may have more.
std::optional<metadata::task_list> owned_tasks(const streams_request& asked) {
  if (!asked.active_tasks || !asked.standby_tasks || !asked.warmup_tasks) return std::nullopt;
  metadata::task_list all;
  const auto add = [&all](const std::vector<streams_request::task_ids>& tasks, task_role role) {
    for (const auto& t : tasks) {
      for (const auto p : t.partitions) all.push_back({{std::string(t.subtopology_id), p}, role, 0});
    }
  };
  add(*asked.active_tasks, task_role::active);
  add(*asked.standby_tasks, task_role::standby);
  add(*asked.warmup_tasks, task_role::warmup);
  std::sort(all.begin(), all.end(), [](const auto& a, const auto& b) { return a.id < b.id; });
  return all;
}

std::optional<coordinator::task_offsets> offsets_of(
    const std::optional<std::vector<streams_request::task_offset>>& asked) {
  if (!asked) return std::nullopt;
  coordinator::task_offsets all;
  for (const auto& o : *asked) all.push_back({{std::string(o.subtopology_id), o.partition}, o.offset.value()});
  return all;
}

streams_heartbeat core_heartbeat(const request& r, const streams_request& asked) {
  streams_heartbeat h;
  h.member_id = asked.member_id;
  h.member_epoch = asked.member_epoch;
  h.instance_id = text_of(asked.instance_id);
  h.rack = text_of(asked.rack_id);
  h.client_id = r.client_id();
  h.client_host = client_host_of(r);
  h.rebalance_timeout_ms = asked.rebalance_timeout_ms;
  h.owned = owned_tasks(asked);
  h.process_id = text_of(asked.process_id);
  if (asked.user_endpoint)
    h.endpoint = metadata::streams_endpoint{std::string(asked.user_endpoint->host), asked.user_endpoint->port};
  if (asked.client_tags) h.client_tags = coordinator::ascending_pairs(*asked.client_tags);
  h.offsets = offsets_of(asked.task_offsets);
  h.end_offsets = offsets_of(asked.task_end_offsets);
  h.endpoint_epoch = asked.endpoint_information_epoch;
  h.asks_shutdown = asked.shutdown_application;
  h.tells_offsets = r.version() >= heartbeat_version_tells_offsets;
  return h;
}

// ---- the answer

// Partitions of a subtopology follow each other.
std::vector<streams_response::task_ids> tasks_in_role(const metadata::task_list& tasks, task_role role) {
  std::vector<streams_response::task_ids> all;
  for (const auto& t : tasks) {
    if (t.role != role) continue;
    if (all.empty() || all.back().subtopology_id != t.id.subtopology)
      all.emplace_back().subtopology_id = t.id.subtopology;
    all.back().partitions.push_back(t.id.partition);
  }
  return all;
}

std::vector<streams_response::topic_partition> partitions_to_ask(const std::vector<coordinator::topic_share>& shares) {
  std::vector<streams_response::topic_partition> all;
  for (const auto& s : shares) {
    auto& row = all.emplace_back();
    row.topic = s.topic;
    row.partitions = s.partitions;
  }
  return all;
}

void add_status(request& r, const streams_answer& a, streams_response& message) {
  auto& rows = message.status.emplace();
  for (const auto& s : a.status) {
    auto& row = rows.emplace_back();
    row.status_code = static_cast<std::int8_t>(s.code);
    row.status_detail = s.detail;
    if (s.code != coordinator::streams_status::missing_internal_topics) continue;
    const auto why = why_not_created(r.home(), a.to_create);
    if (!why.empty()) row.status_detail = r.keep(s.detail + " Failed to create them: " + why);
  }
}

void answer_streams_heartbeat(request& r, const streams_answer& a) {
  if (!a.to_create.empty()) create_internal_topics(r, a.to_create);
  streams_response message;
  message.error_code = a.error;
  if (!a.message.empty()) message.error_message = a.message;
  message.member_id = a.member_id;
  message.member_epoch = a.member_epoch;
  message.heartbeat_interval_ms = a.heartbeat_interval_ms;
  if (r.version() < heartbeat_version_tells_offsets) {
    message.acceptable_recovery_lag_legacy =
        static_cast<std::int32_t>(std::min<std::int64_t>(a.acceptable_recovery_lag, INT32_MAX));
  } else {
    message.acceptable_recovery_lag = a.acceptable_recovery_lag;
    message.topology_description_required = a.wants_description;
  }
  message.task_offset_interval_ms = a.task_offset_interval_ms;
  if (a.error == error_code::none) add_status(r, a, message);
  if (a.tasks) {
    message.active_tasks = tasks_in_role(*a.tasks, task_role::active);
    message.standby_tasks = tasks_in_role(*a.tasks, task_role::standby);
    message.warmup_tasks = tasks_in_role(*a.tasks, task_role::warmup);
  }
  message.endpoint_information_epoch = a.endpoint_epoch;
  if (a.endpoints) {
    auto& rows = message.partitions_by_user_endpoint.emplace();
    for (const auto& e : *a.endpoints) {
      auto& row = rows.emplace_back();
      row.user_endpoint.host = e.endpoint.host;
      row.user_endpoint.port = e.endpoint.port;
      row.active_partitions = partitions_to_ask(e.active);
      row.standby_partitions = partitions_to_ask(e.standby);
    }
  }
  r.respond(message);
}

bool may_see_topics(const request& r, const streams_request::topology_entry& topology) {
  const auto may_see = [&r](std::string_view name) {
    return authorize(r, acl_operation::describe, resource_type::topic, name);
  };
  const auto may_see_each = [&may_see](const auto& topics) {
    return std::all_of(topics.begin(), topics.end(), [&may_see](const auto& t) { return may_see(t.name); });
  };
  return std::all_of(topology.subtopologies.begin(), topology.subtopologies.end(), [&](const auto& s) {
    return std::all_of(s.source_topics.begin(), s.source_topics.end(), may_see) &&
           std::all_of(s.repartition_sink_topics.begin(), s.repartition_sink_topics.end(), may_see) &&
           may_see_each(s.state_changelog_topics) && may_see_each(s.repartition_source_topics);
  });
}

// The cluster may be at an older feature level, or its brokers set to serve other protocols only.
bool serves_streams(const metadata::image& image) {
  const auto& features = image.features();
  const auto level = features.find(controller::streams_feature);
  if (level == features.end() || level->second < controller::streams_level) return false;
  const auto protocols = coordinator::setting_of_brokers(image, "group.coordinator.rebalance.protocols");
  return protocols.find("streams") != std::string::npos;
}

}  // namespace

void handle_streams_group_heartbeat(request_ptr r) {
  streams_request asked;
  if (!r->decode(asked)) return;
  if (!serves_streams(*r->home().image))
    return answer_streams_heartbeat(
        *r, coordinator::refused_heartbeat(error_code::unsupported_version,
                                           "Streams groups require streams.version 1 (see kafka-features) and streams "
                                           "in group.coordinator.rebalance.protocols."));
  const int kinds =
      int{asked.active_tasks.has_value()} + int{asked.standby_tasks.has_value()} + int{asked.warmup_tasks.has_value()};
  if (kinds != 0 && kinds != 3)
    return answer_streams_heartbeat(
        *r, coordinator::refused_heartbeat(error_code::invalid_request,
                                           "Active, standby and warm-up tasks must be all set or all null."));
  if (asked.topology && !may_see_topics(*r, *asked.topology))
    return answer_streams_heartbeat(
        *r, coordinator::refused_heartbeat(error_code::topic_authorization_failed,
                                           "Not authorized to describe some of the topology's topics."));
  auto core = core_heartbeat(*r, asked);
  if (asked.topology) {
    if (const auto wrong = take_topology(*asked.topology, core)) return answer_streams_heartbeat(*r, *wrong);
  }
  if (is_local_heartbeat(*r))
    return answer_locally<streams_answer>(std::move(r), asked.group_id, std::move(core), answer_streams_heartbeat);
  fence_by_member(*r, fence_rule::exclusive, "heartbeat", asked.group_id, asked.member_id);
  ask_of<&coordinator::group_coordinator::streams, streams_answer>(
      std::move(r),
      [group = std::string(asked.group_id), core = std::move(core)](
          coordinator::streams_requests& streams, coordinator::waiter w, now_t now, auto& out) mutable {
        streams.heartbeat(group, std::move(core), w, now, out);
      },
      answer_streams_heartbeat);
}

// ---- the topology, for people

void handle_streams_group_topology_description_update(request_ptr r) {
  protocol::streams_group_topology_description_update_request asked;
  if (!r->decode(asked)) return;
  std::string group(asked.group_id);
  std::string member(asked.member_id);
  // The stored description doesn't name the member that sent it: all members send the same.
  asked.group_id = {};
  asked.member_id = {};
  metadata::streams_description description{asked.topology_epoch, protocol::encode_message(asked, r->version())};
  ask_of<&coordinator::group_coordinator::streams, coordinator::rows_answer>(
      std::move(r),
      [group = std::move(group), member = std::move(member), description = std::move(description)](
          coordinator::streams_requests& streams, coordinator::waiter w, now_t now, auto& out) mutable {
        streams.describe_topology(group, member, std::move(description), w, now, out);
      },
      [](request& it, const coordinator::rows_answer& a) {
        protocol::streams_group_topology_description_update_response message;
        message.error_code = a.error;
        it.respond(message);
      });
}

}  // namespace jackdaw::broker
