// StreamsGroupDescribe: streams groups as an administrator sees them.
#include <memory>

#include "group_answers.hpp"
#include "group_lookups.hpp"
#include "handlers/ask_coordinator.hpp"
#include "handlers/cluster_view.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/messages/streams_group_describe.hpp"
#include "jackdaw/protocol/messages/streams_group_topology_description_update.hpp"

namespace jackdaw::broker {
namespace {

using metadata::task_role;
using protocol::error_code;
using describe_response = protocol::streams_group_describe_response;
using stored_description = protocol::streams_group_topology_description_update_request;

// Kafka's numbers for whether the answer has a description of the topology (KIP-1331).
enum class description_status : std::int8_t { not_requested = 0, not_stored = 1, failed = 2, available = 3 };

struct found_member {
  std::shared_ptr<const metadata::streams_member> stored_member;
  coordinator::streams_group::copies copies{};
};

// A copy of a group's committed state, because the coordinator's table changes meanwhile.
struct found_group {
  std::string name;
  bool is_there = false;
  bool is_streams = false;
  std::string state{};
  metadata::streams_group_head head{};
  std::shared_ptr<const metadata::streams_topology> topology{};
  std::shared_ptr<const metadata::streams_description> description{};
  std::vector<found_member> members{};
  stored_description graph{};  // decoded, with views into `description`
};

struct found_groups {
  error_code error = error_code::none;
  std::vector<found_group> groups;
};

found_group look_at(const active_coordinator& host, std::string_view name) {
  found_group f{std::string(name)};
  f.is_there = host.groups().exists(name);
  const auto* stored = coordinator::stored_as<coordinator::stored_streams_group>(host.groups().committed().find(name));
  if (stored == nullptr) return f;
  f.is_streams = true;
  f.state = state_name(*stored);
  f.head = stored->head();
  f.topology = stored->topology();
  f.description = stored->description();
  const auto* kind = host.groups().find(name);
  const auto* live = kind ? std::get_if<coordinator::streams_group>(kind) : nullptr;
  for (const auto& [id, m] : stored->members()) {
    const auto* copies = live ? live->find_copies(id) : nullptr;
    f.members.push_back({m, copies ? *copies : coordinator::streams_group::copies{}});
  }
  return f;
}

// ---- into the message

void add_topics(const metadata::image* image, const std::vector<metadata::streams_topic>& topics,
                std::vector<describe_response::topic_info>& to) {
  for (const auto& t : topics) {
    auto& row = to.emplace_back();
    row.name = t.name;
    const auto* there = image != nullptr ? image->find_topic(t.name) : nullptr;
    row.partitions = partition_id{there != nullptr ? there->partition_count() : t.partitions};
    row.replication_factor = t.replication_factor;
    for (const auto& [key, value] : t.configs) row.topic_configs.push_back({key, value, {}});
  }
}

// `image` is null until the topology is resolved. As in Kafka, the declared partition counts are returned until then.
void add_topology(const metadata::image* image, const metadata::streams_topology& topology,
                  describe_response::described_group& to) {
  auto& t = to.topology.emplace(describe_response::topology_entry{});
  t.epoch = topology.epoch;
  auto& rows = t.subtopologies.emplace();
  for (const auto& s : topology.subtopologies) {
    auto& row = rows.emplace_back();
    row.subtopology_id = s.id;
    row.source_topics.assign(s.source_topics.begin(), s.source_topics.end());
    row.repartition_sink_topics.assign(s.repartition_sinks.begin(), s.repartition_sinks.end());
    add_topics(image, s.changelogs, row.state_changelog_topics);
    add_topics(image, s.repartition_sources, row.repartition_source_topics);
  }
}

void add_tasks(const metadata::task_list& tasks, describe_response::assignment_entry& to) {
  for (const auto& t : tasks) {
    auto& list = t.role == task_role::active    ? to.active_tasks
                 : t.role == task_role::standby ? to.standby_tasks
                                                : to.warmup_tasks;
    if (list.empty() || list.back().subtopology_id != t.id.subtopology)
      list.emplace_back().subtopology_id = t.id.subtopology;
    list.back().partitions.push_back(t.id.partition);
  }
}

void add_offsets(const coordinator::task_offsets& offsets, std::vector<describe_response::task_offset>& to) {
  for (const auto& o : offsets) to.push_back({o.task.subtopology, o.task.partition, offset{o.offset}, {}});
}

void add_member(const found_member& found, describe_response::described_group& to) {
  const auto& m = *found.stored_member;
  auto& row = to.members.emplace_back();
  row.member_id = m.member_id;
  row.member_epoch = m.epoch;
  row.instance_id = m.instance_id;
  row.rack_id = m.rack;
  row.client_id = m.client_id;
  row.client_host = m.client_host;
  row.topology_epoch = m.topology_epoch;
  row.process_id = m.process_id;
  if (m.endpoint) {
    auto& endpoint = row.user_endpoint.emplace(describe_response::endpoint{});
    endpoint.host = m.endpoint->host;
    endpoint.port = m.endpoint->port;
  }
  for (const auto& [key, value] : m.client_tags) row.client_tags.push_back({key, value, {}});
  add_offsets(found.copies.offsets, row.task_offsets);
  add_offsets(found.copies.end_offsets, row.task_end_offsets);
  add_tasks(m.assigned, row.assignment);
  add_tasks(m.target, row.target_assignment);
}

describe_response::topology_description_node node_of(const stored_description::topology_description_node& n) {
  describe_response::topology_description_node to;
  to.name = n.name;
  to.node_type = n.node_type;
  to.source_topics = n.source_topics;
  to.sink_topic = n.sink_topic;
  to.stores = n.stores;
  to.successors = n.successors;
  return to;
}

description_status add_description(found_group& found, describe_response::described_group& to) {
  const auto& d = found.description;
  if (!d || d->message.empty() || !found.topology || d->topology_epoch != found.topology->epoch)
    return description_status::not_stored;
  auto graph = protocol::decode_message<stored_description>(d->message, 0);
  if (!graph) return description_status::failed;
  found.graph = std::move(*graph);
  auto& t = to.topology_description.emplace();
  for (const auto& s : found.graph.topology_description.subtopologies) {
    auto& row = t.subtopologies.emplace_back();
    row.subtopology_id = s.subtopology_id;
    for (const auto& n : s.nodes) row.nodes.push_back(node_of(n));
  }
  for (const auto& g : found.graph.topology_description.global_stores) {
    auto& row = t.global_stores.emplace_back();
    row.source = node_of(g.source);
    row.processor = node_of(g.processor);
  }
  return description_status::available;
}

std::set<std::string_view> topics_of(const describe_response::topology_entry& topology) {
  std::set<std::string_view> names;
  if (!topology.subtopologies) return names;
  for (const auto& s : *topology.subtopologies) {
    names.insert(s.source_topics.begin(), s.source_topics.end());
    names.insert(s.repartition_sink_topics.begin(), s.repartition_sink_topics.end());
    for (const auto* infos : {&s.state_changelog_topics, &s.repartition_source_topics}) {
      for (const auto& t : *infos) names.insert(t.name);
    }
  }
  return names;
}

void fill_streams_group(request& r, const protocol::streams_group_describe_request& asked, found_group& found,
                        describe_response::described_group& row) {
  row.group_id = found.name;
  if (!found.is_streams) {
    row.error_code = found.name.empty() ? error_code::invalid_group_id : error_code::group_id_not_found;
    row.error_message = r.keep("Group " + found.name + (found.is_there ? " is not a streams group." : " not found."));
    return;
  }
  row.group_state = found.state;
  row.group_epoch = found.head.group_epoch;
  row.assignment_epoch = found.head.assignment_epoch;
  if (found.topology) add_topology(found.head.sizes.empty() ? nullptr : r.home().image.get(), *found.topology, row);
  for (const auto& m : found.members) add_member(m, row);
  if (asked.include_authorized_operations)
    row.authorized_operations = operations_on(r, resource_type::group, found.name);
  if (row.topology) hide_members(r, row, topics_of(*row.topology));
  if (r.version() == 0) return;
  row.assignor_name = "sticky";
  const auto status =
      asked.include_topology_description ? add_description(found, row) : description_status::not_requested;
  row.topology_description_status = static_cast<std::int8_t>(status);
}

}  // namespace

void handle_streams_group_describe(request_ptr r) {
  protocol::streams_group_describe_request asked;
  if (!r->decode(asked)) return;
  keep_first_of_each(asked.group_ids);
  ask_coordinator<found_groups>(
      std::move(r),
      [asked](active_coordinator& host, request&, auto done) mutable {
        look_up_each(
            host, found_groups{}, asked.group_ids,
            [&host](found_groups& to, std::string_view name) { to.groups.push_back(look_at(host, name)); },
            std::move(done));
      },
      [asked](request& it, found_groups& found) {
        describe_response message;
        for (auto& g : found.groups) fill_streams_group(it, asked, g, message.groups.emplace_back());
        add_failed_groups(message, asked.group_ids, found.error);
        it.respond(message);
      });
}

}  // namespace jackdaw::broker
