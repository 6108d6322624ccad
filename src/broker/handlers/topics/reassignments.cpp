// ElectLeaders, AlterPartitionReassignments, ListPartitionReassignments: leaders and replicas of partitions.
#include "handlers/cluster_view.hpp"
#include "handlers/decisions.hpp"
#include "jackdaw/controller/partitions.hpp"
#include "jackdaw/metadata/partition_visits.hpp"
#include "jackdaw/protocol/messages/list_partition_reassignments.hpp"
#include "jackdaw/protocol/partition_rows.hpp"
#include "replica_logs.hpp"

namespace jackdaw::broker {
namespace {

using protocol::error_code;
using decided = std::vector<controller::decided_topic>;
struct election_change : change<protocol::elect_leaders_request, decided> {
  controller::log_extents extents;  // of what has no leader
};
using reassignment_change = change<protocol::alter_partition_reassignments_request, decided>;
using moving_partitions = protocol::list_partition_reassignments_response;

void answer_elections(election_change& c) {
  protocol::elect_leaders_response message;
  if (!controller::is_election_type(c.asked.election_type)) message.error_code = error_code::invalid_request;
  for (const auto& topic : c.reply) {
    auto& row = message.replica_election_results.emplace_back();
    row.topic = topic.name;
    for (const auto& p : topic.partitions) {
      auto& result = row.partition_result.emplace_back();
      result.partition_id = p.partition;
      result.error_code = p.outcome.code;
      result.error_message = sentence_of(*c.r, p.outcome);
    }
  }
  c.r->respond(message);
}

void answer_reassignments(reassignment_change& c) {
  protocol::alter_partition_reassignments_response message;
  message.allow_replication_factor_change = c.asked.allow_replication_factor_change;
  message.error_message.reset();
  for (const auto& topic : c.reply) {
    auto& row = message.responses.emplace_back();
    row.name = topic.name;
    for (const auto& p : topic.partitions) {
      auto& result = row.partitions.emplace_back();
      result.partition_index = p.partition;
      result.error_code = p.outcome.code;
      result.error_message = sentence_of(*c.r, p.outcome);
    }
  }
  c.r->respond(message);
}

// Adds the partition if it is being moved; a topic has a row once it has such a partition.
void list_if_moving(moving_partitions& message, const metadata::topic* topic, partition_id p) {
  if (topic == nullptr || !topic->has(p)) return;
  const auto& state = topic->partition(p);
  if (state.adding_replicas.empty() && state.removing_replicas.empty()) return;
  auto& row = protocol::add_partition(message, topic->name(), p);
  row.replicas = to_vector(state.replicas);
  row.adding_replicas = to_vector(state.adding_replicas);
  row.removing_replicas = to_vector(state.removing_replicas);
}

std::vector<controller::partition_number> leaderless(const metadata::image& image,
                                                     const protocol::elect_leaders_request& asked) {
  std::vector<controller::partition_number> found;
  const auto add_if_leaderless = [&found](const metadata::topic& topic, partition_id p, const auto&...) {
    if (topic.has(p) && topic.partition(p).leader == broker_id{}) found.emplace_back(topic.id(), p);
  };
  if (static_cast<controller::election_type>(asked.election_type) != controller::election_type::unclean) return found;
  if (!asked.topic_partitions) visit_partitions(image, add_if_leaderless);
  protocol::for_each_partition(asked, [&](const protocol::named_partition& name, partition_id p) {
    if (const auto* topic = image.find_topic(name.topic)) add_if_leaderless(*topic, p);
  });
  return found;
}

}  // namespace

task<> handle_elect_leaders(request_ptr r) {
  auto c = decode_change<election_change>(std::move(r));
  if (!c) co_return;
  auto& shard = c->r->home();
  if (!c->r->is_refused()) c->extents = co_await measure_logs(shard, leaderless(*shard.image, c->asked));
  run_change(
      std::move(c),
      [](election_change& it, const metadata::image& image, random_source&) {
        return controller::elect_leaders(image, it.asked, it.config(), it.extents);
      },
      answer_elections);
}

void handle_alter_partition_reassignments(request_ptr r) {
  auto c = decode_change<reassignment_change>(std::move(r));
  if (!c) return;
  run_change(
      std::move(c),
      [](reassignment_change& it, const metadata::image& image, random_source&) {
        return controller::alter_reassignments(image, it.asked, it.config());
      },
      answer_reassignments);
}

task<> handle_list_partition_reassignments(request_ptr r) {
  protocol::list_partition_reassignments_request asked;
  if (!r->decode(asked)) co_return;
  bool is_current = false;
  if (!r->is_refused()) {
    is_current = co_await is_leadership_confirmed(r->home());
  }
  if (!is_current && r->can_requeue()) co_return request::requeue(std::move(r));
  const auto image = r->home().image;
  moving_partitions message;
  message.error_message.reset();
  if (!is_current) {
    message.error_code = error_code::not_controller;
    co_return r->respond(message);
  }
  if (!asked.topics) {
    for (const auto& [name, id] : image->names()) {
      const auto* topic = image->find_topic(id);
      for (std::int32_t p = 0; p < topic->partition_count(); ++p) list_if_moving(message, topic, partition_id{p});
    }
  }
  protocol::for_each_partition(asked, [&](const protocol::named_partition& name, partition_id p) {
    list_if_moving(message, image->find_topic(name.topic), p);
  });
  r->respond(message);
}

}  // namespace jackdaw::broker
