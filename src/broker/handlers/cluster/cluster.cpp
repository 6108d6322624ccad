// DescribeCluster, DescribeTopicPartitions: the cluster as an administrator sees it.
#include <algorithm>
#include <chrono>
#include <set>

#include "entry/forwarding.hpp"
#include "handlers/cluster_view.hpp"
#include "handlers/decisions.hpp"
#include "handlers/handler_waits.hpp"
#include "handlers/monitoring/activity.hpp"
#include "handlers/monitoring/cluster_events.hpp"
#include "handlers/monitoring/usage.hpp"
#include "handlers/topics/internal_topics.hpp"
#include "jackdaw/protocol/hidden_replicas_tag.hpp"
#include "jackdaw/protocol/messages/describe_cluster.hpp"
#include "jackdaw/protocol/messages/describe_topic_partitions.hpp"
#include "jackdaw/protocol/wire.hpp"
#include "member/cluster_member.hpp"

namespace jackdaw::broker {

using protocol::error_code;

namespace {

void add_activity(request& r, protocol::describe_cluster_response& answer, const protocol::broker_activity& message) {
  const auto kept = r.keep(std::string(message.encoded_size(0), '\0'));
  const std::span<std::byte> into(reinterpret_cast<std::byte*>(const_cast<char*>(kept.data())), kept.size());
  protocol::writer out(into);
  message.encode(out, 0);
  answer.unknown_tags.add({addition_tag, into});
}

enum class endpoint_type : std::int8_t { broker = 1, controller = 2 };

controller::verdict check_endpoint_type(std::int8_t asked, bool is_controller) {
  const auto type = static_cast<endpoint_type>(asked);
  if (type != endpoint_type::broker && type != endpoint_type::controller) {
    return controller::refuse(error_code::unsupported_endpoint_type,
                              "Unsupported endpoint type " + std::to_string(asked));
  }
  if ((type == endpoint_type::controller) == is_controller) return {};
  return controller::refuse(
      error_code::mismatched_endpoint_type,
      is_controller
          ? "The request was sent to an endpoint of type CONTROLLER, but we wanted an endpoint of type BROKER"
          : "The request was sent to an endpoint of type BROKER, but we wanted an endpoint of type CONTROLLER");
}

void add_brokers(protocol::describe_cluster_response& answer, const metadata::image& image, std::string_view listener,
                 bool with_fenced) {
  for (const auto& [id, b] : image.brokers()) {
    const auto* endpoint = endpoint_of(*b, listener);
    if (endpoint == nullptr || (b->fenced && !with_fenced)) continue;
    auto& row = answer.brokers.emplace_back();
    row.broker_id = id;
    row.host = endpoint->host;
    row.port = endpoint->port;
    row.rack = b->rack;
    row.is_fenced = b->fenced;
  }
}

// Elections take milliseconds. Kafka's AdminClient never looks for the active controller again once it was told that
// there is none, and what it was asked to do there fails when its time is over.
constexpr duration controller_awaited_at_most = std::chrono::seconds(2);
constexpr duration look_again_after = std::chrono::milliseconds(10);

// Names the voters of the metadata quorum, with their endpoints for the quorum, whichever listener was asked.
task<> answer_controllers(request_ptr r, protocol::describe_cluster_response answer) {
  auto& shard = r->home();
  const auto until = shard.now.steady + controller_awaited_at_most;
  while (shard.controller.id == broker_id() && shard.now.steady < until && !shard.forwarding->has_stopped()) {
    co_await pause(shard, look_again_after);
  }
  const auto voters =
      co_await on_shard(shard, control_shard_id, [](shard_state& there) { return there.metadata->controllers(); });
  answer.controller_id = shard.controller.id;
  for (const auto& v : voters) {
    auto& row = answer.brokers.emplace_back();
    row.broker_id = v.id;
    row.host = v.host;
    row.port = v.port;
  }
  r->respond(answer);
}

void respond_with_hidden_replicas(request& r, protocol::describe_cluster_response response) {
  if (!is_allowed(r, acl_operation::describe, resource_type::cluster, metadata::cluster_resource))
    return r.respond(response);
  const auto& image = *r.home().image;
  std::set<broker_id> holders;
  for (const auto& [name, id] : image.names()) {
    if (is_allowed(r, acl_operation::describe, resource_type::topic, name)) continue;
    const auto& topic = *image.find_topic(id);
    for (partition_id p{0}; topic.has(p); p = partition_id{p.value() + 1})
      for (const broker_id holder : topic.partition(p).replicas) holders.insert(holder);
  }
  std::vector<std::byte> bytes(holders.size() * sizeof(std::int32_t));
  protocol::writer out(bytes);
  for (const broker_id holder : holders) out.fixed<std::int32_t>(holder.value());
  response.unknown_tags.add({protocol::hidden_replicas_tag, bytes});
  r.respond(response);
}

task<> respond_with_events(request_ptr r, protocol::describe_cluster_response response, result<events::query> wanted) {
  if (!wanted) co_return r->close_connection("invalid cluster events query: " + wanted.error().detail);
  const auto found = co_await find_events(r.get(), std::move(*wanted));
  const auto encoded = events::encode(found);
  response.unknown_tags.add({events::describe_cluster_tag, encoded});
  r->respond(response);
}

}  // namespace

task<> handle_describe_cluster(request_ptr r) {
  protocol::describe_cluster_request asked;
  if (!r->decode(asked)) co_return;
  const auto* c = r->client();
  if (c == nullptr) co_return;
  protocol::describe_cluster_response answer;
  answer.endpoint_type = asked.endpoint_type;
  if (const auto v = check_endpoint_type(asked.endpoint_type, c->is_for_controller); !v.ok()) {
    answer.error_code = v.code;
    answer.error_message = sentence_of(*r, v);
    co_return r->respond(answer);
  }
  answer.cluster_id = r->home().options.server->cluster_id;
  if (asked.include_cluster_authorized_operations)
    answer.cluster_authorized_operations = operations_on(*r, resource_type::cluster, metadata::cluster_resource);
  if (c->is_for_controller) co_return co_await answer_controllers(std::move(r), std::move(answer));
  const auto image = r->home().image;  // the answer has views of it
  answer.controller_id = r->home().node_id();
  add_brokers(answer, *image, c->info.listener, asked.include_fenced_brokers);
  if (const auto* tag = asked.unknown_tags.find(events::describe_cluster_tag))
    co_return co_await respond_with_events(std::move(r), std::move(answer), events::decode_query(tag->value));
  if (const auto* tag = asked.unknown_tags.find(protocol::usage_tag)) {
    auto query = protocol::decode_message<protocol::usage_query>(tag->value, 0);
    if (!query) co_return r->close_connection("malformed usage query in a DescribeCluster request");
    co_return co_await respond_with_usage(std::move(r), std::move(answer), std::move(*query));
  }
  if (asked.unknown_tags.find(protocol::hidden_replicas_tag) != nullptr)
    co_return respond_with_hidden_replicas(*r, std::move(answer));
  if (!asks_for_addition(asked) || !may_see_addition(*r)) co_return r->respond(answer);
  confirm_listener(*r);
  const auto report = co_await gather_activity(r->home());
  auto activity = to_message(report);
  add_production_facts(r->home().server(), activity);
  co_await add_sick_brokers(r->home(), &activity);
  add_activity(*r, answer, activity);
  r->respond(answer);
}

namespace {

// Fills one answer of DescribeTopicPartitions (KIP-966) up to a number of partitions; the cursor says where to go on.
class topic_partitions_page {
 public:
  topic_partitions_page(const request& r, const protocol::describe_topic_partitions_request& asked, std::int32_t limit)
      : r_(r), image_(r.home().image), cursor_(asked.cursor), left_(limit) {}

  // False when the page is full.
  bool add(std::string_view name) {
    if (cursor_ && name < cursor_->topic_name) return true;
    const auto* topic = image_->find_topic(name);
    if (topic == nullptr) {
      auto& row = message.topics.emplace_back();
      row.name = name;
      row.error_code =
          is_legal_topic_name(name) ? error_code::unknown_topic_or_partition : error_code::invalid_topic_exception;
      return true;
    }
    const std::int32_t first = cursor_ && name == cursor_->topic_name ? cursor_->partition_index.value() : 0;
    if (left_ == 0) return stop_at(name, first);
    auto& row = message.topics.emplace_back();
    row.name = topic->name();
    row.topic_id = topic->id();
    row.is_internal = is_internal_topic(name);
    row.topic_authorized_operations = operations_on(r_, resource_type::topic, name);
    for (std::int32_t p = first; p < topic->partition_count(); ++p) {
      if (left_ == 0) return stop_at(name, p);
      add_partition(row, partition_id{p}, topic->partition(partition_id{p}));
      --left_;
    }
    return true;
  }

  protocol::describe_topic_partitions_response message;

 private:
  bool stop_at(std::string_view name, std::int32_t partition) {
    auto& next = message.next_cursor.emplace(protocol::describe_topic_partitions_response::cursor{});
    next.topic_name = name;
    next.partition_index = partition_id{partition};
    return false;
  }

  template <class Row>
  void add_partition(Row& row, partition_id id, const metadata::partition_state& state) {
    auto& p = row.partitions.emplace_back();
    p.partition_index = id;
    p.leader_id = state.leader;
    p.leader_epoch = state.leader_epoch;
    p.replica_nodes = to_vector(state.replicas);
    p.isr_nodes = to_vector(state.isr);
    p.eligible_leader_replicas = to_vector(state.elr);
    // Kafka lists none while the partition has a leader.
    p.last_known_elr = to_vector(state.leader == broker_id{} ? state.last_known_elr : metadata::broker_list{});
    p.offline_replicas = offline_replicas(*image_, state);
    if (state.leader.value() < 0) p.error_code = error_code::leader_not_available;
  }

  const request& r_;
  metadata::image_ptr image_;
  const decltype(protocol::describe_topic_partitions_request::cursor)& cursor_;
  std::int32_t left_;
};

// Whether the cursor names a place where a page can begin: a partition of a topic that is asked for.
bool is_possible_cursor(const protocol::describe_topic_partitions_request& asked) {
  if (!asked.cursor) return true;
  if (asked.cursor->partition_index.value() < 0) return false;
  return asked.topics.empty() || std::any_of(asked.topics.begin(), asked.topics.end(),
                                             [&asked](const auto& t) { return t.name == asked.cursor->topic_name; });
}

void refuse_page(request& r, const protocol::describe_topic_partitions_request& asked) {
  protocol::describe_topic_partitions_response message;
  for (const auto& t : asked.topics) {
    auto& row = message.topics.emplace_back();
    row.name = t.name;
    row.error_code = error_code::invalid_request;
  }
  r.respond(message);
}

void answer_page(request& r, const protocol::describe_topic_partitions_request& asked) {
  const auto image = r.home().image;
  const auto limit = std::min(r.home().config().max_request_partition_size_limit, asked.response_partition_limit);
  topic_partitions_page page(r, asked, std::max(limit, 1));
  if (asked.topics.empty() && !r.has_denied_rows()) {
    for (auto at = image->names().lower_bound(asked.cursor ? std::string(asked.cursor->topic_name) : std::string());
         at != image->names().end(); ++at) {
      if (is_allowed(r, acl_operation::describe, resource_type::topic, at.key()) && !page.add(at.key())) break;
    }
  } else {
    std::vector<std::string_view> names;
    for (const auto& t : asked.topics) names.push_back(t.name);
    std::sort(names.begin(), names.end());
    names.erase(std::unique(names.begin(), names.end()), names.end());
    for (const auto name : names) {
      if (!page.add(name)) break;
    }
  }
  r.respond(page.message);
}

}  // namespace

task<> handle_describe_topic_partitions(request_ptr r) {
  protocol::describe_topic_partitions_request asked;
  if (!r->decode(asked)) co_return;
  if (!is_possible_cursor(asked)) co_return refuse_page(*r, asked);
  std::optional<std::vector<std::string_view>> names;
  if (!asked.topics.empty()) {
    names.emplace();
    for (const auto& t : asked.topics) names->push_back(t.name);
  }
  co_await ensure_internal_topics(*r, names, false);
  if (decode_again(*r, asked)) answer_page(*r, asked);
}

}  // namespace jackdaw::broker
