// Metadata: brokers, topics and their leaders, as the committed image has them; creates unknown topics when asked to.
#include "jackdaw/protocol/messages/metadata.hpp"

#include <algorithm>
#include <chrono>
#include <set>

#include "auto_create.hpp"
#include "entry/forwarding.hpp"
#include "entry/kafkajs.hpp"
#include "handlers/cluster_view.hpp"
#include "handlers/handler_waits.hpp"
#include "handlers/handlers.hpp"
#include "handlers/quota_section.hpp"
#include "internal_topics.hpp"
#include "jackdaw/base/assert.hpp"
#include "large_metadata.hpp"

namespace jackdaw::broker {
namespace {

using protocol::error_code;
using protocol::metadata_request;
using protocol::metadata_response;

bool has_ids(const metadata_request& asked) {
  return std::any_of(asked.topics->begin(), asked.topics->end(), [](const auto& t) { return !t.topic_id.is_zero(); });
}

bool wants_creation(const request& r, const metadata_request& asked) {
  return r.home().config().auto_create_topics_enable && asked.allow_auto_topic_creation && !r.is_delegated();
}

bool may_create(const request& r, std::string_view topic) {
  return is_allowed(r, acl_operation::create, resource_type::cluster, metadata::cluster_resource) ||
         authorize(r, acl_operation::create, resource_type::topic, topic);
}

// With port 0, this address fails immediately and without a DNS lookup, so librdkafka treats the broker as crashed.
constexpr std::string_view unresponsive_host = "0.0.0.0";

class metadata_answer {
 public:
  metadata_answer(const request& r, const metadata_request& asked, std::string_view listener)
      : r_(r), image_(r.home().image), request_(asked), listener_(listener), version_(r.version()) {
    const auto& shard = r.home();
    add_brokers(shard);
    message_.cluster_id = shard.options.server->cluster_id;
    // Every broker forwards requests for the controller, so clients may send them to this one.
    message_.controller_id = shard.node_id();
    if (asked.include_cluster_authorized_operations)
      message_.cluster_authorized_operations = operations_on(r, resource_type::cluster, metadata::cluster_resource);
  }

  void add_all() {
    for (const auto& [name, id] : image_->names()) {
      if (!is_allowed(r_, acl_operation::describe, resource_type::topic, name)) continue;
      const auto* topic = image_->find_topic(id);
      JD_ASSERT(topic != nullptr, name);
      add(*topic);
    }
  }

  // A topic that is named more than once has one row. If the request has ids, its names are ignored.
  void add_asked() {
    const bool by_id = has_ids(request_);
    std::set<std::pair<uuid, std::string_view>> named;
    for (const auto& t : *request_.topics) {
      if (by_id && t.topic_id.is_zero()) continue;
      const auto name = by_id ? std::string_view() : t.name.value_or("");
      if (!named.emplace(t.topic_id, name).second) continue;
      by_id ? add_by_id(t.topic_id) : add_by_name(name);
    }
  }

  // Its topics have no partitions yet.
  metadata_response take_message() { return std::move(message_); }

  void add_partitions(metadata_response::metadata_response_topic& row) {
    if (row.error_code != error_code::none) return;
    const auto& topic = *image_->find_topic(row.topic_id);
    row.partitions.reserve(static_cast<std::size_t>(topic.partition_count()));
    for (partition_id p{0}; topic.has(p); p = partition_id{p.value() + 1}) add_partition(row, p, topic.partition(p));
  }

 private:
  void add_by_id(const uuid& id) {
    if (const auto* found = image_->find_topic(id)) return add(*found);
    auto& row = add_error(error_code::unknown_topic_id);
    row.topic_id = id;
    row.name.reset();
  }

  void add_by_name(std::string_view name) {
    if (const auto* found = image_->find_topic(name)) return add(*found);
    const bool is_denied = is_legal_topic_name(name) && wants_creation(r_, request_) && !may_create(r_, name);
    auto& row = add_error(!is_legal_topic_name(name) ? error_code::invalid_topic_exception
                          : is_denied                ? error_code::topic_authorization_failed
                                                     : error_code::unknown_topic_or_partition);
    row.name = name;
    row.is_internal = is_internal_topic(name);
  }

  void add_brokers(const shard_state& shard) {
    for (const auto& [id, b] : image_->brokers()) {
      const auto* endpoint = shard.is_named(*b) ? endpoint_of(*b, listener_) : nullptr;
      const bool may_coordinate = !b->shutting_down && needs_stable_coordinator(r_);
      const bool is_omitted = b->is_omitted() && (b->fenced || (id != shard.node_id() && !may_coordinate));
      if (endpoint == nullptr || (is_omitted && !needs_placeholder_address(*r_.client()))) continue;
      auto& row = message_.brokers.emplace_back();
      row.node_id = id;
      row.host = is_omitted ? unresponsive_host : std::string_view(endpoint->host);
      row.port = is_omitted ? 0 : endpoint->port;
      row.rack = b->rack;
    }
  }

  metadata_response::metadata_response_topic& add_error(error_code code) {
    auto& row = message_.topics.emplace_back();
    row.error_code = code;
    return row;
  }

  void add(const metadata::topic& topic) {
    auto& row = message_.topics.emplace_back();
    row.name = topic.name();
    row.topic_id = topic.id();
    row.is_internal = is_internal_topic(topic.name());
    if (request_.include_topic_authorized_operations)
      row.topic_authorized_operations = operations_on(r_, resource_type::topic, topic.name());
  }

  void add_partition(metadata_response::metadata_response_topic& row, partition_id id,
                     const metadata::partition_state& state) {
    auto& p = row.partitions.emplace_back();
    p.partition_index = id;
    p.leader_id = state.leader;
    p.leader_epoch = state.leader_epoch;
    p.replica_nodes = to_vector(state.replicas);
    p.isr_nodes = to_vector(state.isr);
    p.offline_replicas = offline_replicas(*image_, state);
    const auto* leader = state.leader.value() < 0 ? nullptr : image_->find_broker(state.leader);
    if (leader == nullptr) {
      p.error_code = error_code::leader_not_available;
    } else if (leader->is_omitted()) {
      // The response omits this broker, and its partitions get new leaders in later metadata records.
      p.error_code = error_code::leader_not_available;
      p.leader_id = broker_id{};
    } else if (endpoint_of(*leader, listener_) == nullptr) {
      p.error_code = version_ >= 6 ? error_code::listener_not_found : error_code::leader_not_available;
      p.leader_id = broker_id{};
    }
  }

  const request& r_;
  metadata::image_ptr image_;
  const metadata_request& request_;
  std::string listener_;
  std::int16_t version_;
  metadata_response message_;
};

// Version 0 has no null: its empty list means all topics. In later versions an empty list means none.
bool is_about_all(const request& r, const metadata_request& asked) {
  return !asked.topics || (r.version() == 0 && asked.topics->empty() && !r.has_denied_rows());
}

bool has_large_response(const request& r, const metadata_request& asked) {
  const auto& image = *r.home().image;
  if (image.partition_count() <= metadata_partitions_per_turn) return false;
  if (is_about_all(r, asked)) return true;
  std::size_t count = 0;
  for (const auto& t : *asked.topics) {
    if (const auto* topic = topic_of(image, t.topic_id, t.name.value_or("")))
      count += static_cast<std::size_t>(topic->partition_count());
  }
  return count > metadata_partitions_per_turn;
}

task<> answer_large(request_ptr r) {
  const auto slot = co_await wait_for_metadata_slot(r->home());
  const auto* c = r->client();
  std::optional<quota_section> section(std::in_place, *r);
  metadata_request asked;
  if (c == nullptr || !r->decode(asked)) co_return;
  metadata_answer a(*r, asked, c->info.listener);
  is_about_all(*r, asked) ? a.add_all() : a.add_asked();
  section.reset();
  auto responding = respond_in_turns(r.get(), a.take_message(), [&a](auto& row) { a.add_partitions(row); });
  co_await std::move(responding);
}

void answer(request_ptr r, const metadata_request& asked) {
  auto& shard = r->home();
  const auto* c = r->client();
  if (c == nullptr) return;
  if (has_large_response(*r, asked)) return shard.tasks.spawn(answer_large(std::move(r)));
  metadata_answer a(*r, asked, c->info.listener);
  is_about_all(*r, asked) ? a.add_all() : a.add_asked();
  auto message = a.take_message();
  for (auto& row : message.topics) a.add_partitions(row);
  r->respond(message);
}

// A topic needs a name or an id. Versions 10 and 11 have ids in the answer only.
bool is_answerable(const request& r, const metadata_request& asked) {
  if (!asked.topics) return true;
  if (has_ids(asked)) return r.version() >= 12;
  return std::all_of(asked.topics->begin(), asked.topics->end(), [](const auto& t) { return t.name.has_value(); });
}

void refuse(request& r, const metadata_request& asked) {
  metadata_response message;
  message.error_code = error_code::invalid_request;
  for (const auto& t : *asked.topics) {
    auto& row = message.topics.emplace_back();
    row.error_code = error_code::invalid_request;
    row.name = t.name.value_or("");
    row.topic_id = t.topic_id;
  }
  r.respond(message);
}

// Topics of the request that don't exist, and that this client may create.
std::vector<std::string> missing_topics(const request& r, const metadata_request& asked) {
  const auto& image = *r.home().image;
  std::vector<std::string> missing;
  if (!asked.topics || has_ids(asked)) return missing;
  for (const auto& t : *asked.topics) {
    const auto name = t.name.value_or("");
    if (is_legal_topic_name(name) && !is_internal_topic(name) && image.find_topic(name) == nullptr &&
        may_create(r, name))
      missing.emplace_back(name);
  }
  return missing;
}

bool has_lost_leader(const shard_state& shard, const metadata::topic& topic) {
  for (partition_id p{0}; p.value() < topic.partition_count(); p = partition_id{p.value() + 1}) {
    if (shard.forwarding->leaders().is_lost(topic.partition(p).leader)) return true;
  }
  return false;
}

// Whether a partition of the requested topics has lost its leader, so that another broker is about to lead it.
bool will_have_other_leaders(const shard_state& shard, const metadata_request& asked) {
  if (!shard.forwarding->leaders().are_any()) return false;
  const auto& image = *shard.image;
  const auto is_it = [&](const metadata::topic* topic) { return topic != nullptr && has_lost_leader(shard, *topic); };
  if (!asked.topics) {
    return std::any_of(image.names().begin(), image.names().end(),
                       [&](const auto& named) { return is_it(image.find_topic(named.value)); });
  }
  return std::any_of(asked.topics->begin(), asked.topics->end(),
                     [&](const auto& t) { return is_it(topic_of(image, t.topic_id, t.name.value_or(""))); });
}

// The leaders of the topics that the request names. A client that asks for all topics doesn't look for a leader.
std::set<broker_id> leaders_of(const metadata::image& image, const metadata_request& asked) {
  std::set<broker_id> leaders;
  if (!asked.topics) return leaders;
  for (const auto& t : *asked.topics) {
    const auto* topic = topic_of(image, t.topic_id, t.name.value_or(""));
    if (topic == nullptr) continue;
    for (partition_id p{0}; p.value() < topic->partition_count(); p = partition_id{p.value() + 1}) {
      leaders.insert(topic->partition(p).leader);
    }
  }
  return leaders;
}

// A request waits no longer for a topic to be created: there may be no active controller.
constexpr duration created_within = std::chrono::seconds(1);

// The answer waits for the new topics. A producer would else pause before it asks again, librdkafka for a tenth of a
// second, and some clients ask only once (kafka-go's groups).
task<> create_and_answer(request_ptr r, std::vector<std::string> missing) {
  auto& shard = r->home();
  co_await wait_no_longer_than(shard, created_within, auto_create_topics(shard, asker_of(*r), std::move(missing)));
  const quota_section section(*r);
  metadata_request asked;
  if (r->decode(asked)) answer(std::move(r), asked);
}

void answer_when_led(request_ptr r, const metadata_request& asked);

// Only the request itself can wait, so its message is decoded again afterwards.
void read_again(request_ptr r) {
  const quota_section section(*r);
  metadata_request asked;
  if (r->decode(asked)) answer_when_led(std::move(r), asked);
}

void answer_when_led(request_ptr r, const metadata_request& asked) {
  auto& shard = r->home();
  if (will_have_other_leaders(shard, asked)) return shard.forwarding->leaders().wait(std::move(r), read_again);
  std::vector<std::string> missing;
  if (wants_creation(*r, asked)) missing = missing_topics(*r, asked);
  if (missing.empty()) return answer(std::move(r), asked);
  shard.tasks.spawn(create_and_answer(std::move(r), std::move(missing)));
}

}  // namespace

task<> handle_metadata(request_ptr r) {
  metadata_request asked;
  if (!r->decode(asked)) co_return;
  if (!is_answerable(*r, asked)) co_return refuse(*r, asked);
  std::optional<std::vector<std::string_view>> names;
  if (!is_about_all(*r, asked)) {
    names.emplace();
    for (const auto& t : *asked.topics) names->push_back(t.name.value_or(""));
  }
  const bool creates = names && wants_creation(*r, asked);
  auto& shard = r->home();
  co_await ensure_internal_topics(*r, names, creates);
  const quota_section section(*r);
  if (!decode_again(*r, asked)) co_return;
  if (shard.image->brokers().size() <= 1) co_return answer_when_led(std::move(r), asked);
  const auto leaders = leaders_of(*shard.image, asked);
  shard.forwarding->leaders().make_sure(std::move(r), leaders, read_again);
}

}  // namespace jackdaw::broker
