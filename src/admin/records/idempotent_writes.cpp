// The requests of idempotent writes. write_plan.hpp has the decisions.
#include <charconv>

#include "jackdaw/admin/configs.hpp"
#include "jackdaw/protocol/messages/init_producer_id.hpp"
#include "jackdaw/protocol/messages/produce.hpp"
#include "record_requests.hpp"
#include "write_plan.hpp"

namespace jackdaw::admin {
namespace {

// Repeating an old step returns a state with a new time, for up to five steps. An eighth leaves a margin for that.
std::int64_t write_state_max_age(net::client& client, broker_id broker) {
  constexpr std::int64_t without_describe_configs_ms = 3'600'000;
  constexpr std::string_view key = "producer.id.expiration.ms";
  if (broker.value() < 0) return without_describe_configs_ms;
  for (const auto& [id, values] : read_broker_configs(client, {broker}, {key})) {
    if (!values || !values->contains(std::string(key))) continue;
    const auto text = values->at(std::string(key)).text.value_or("");
    std::int32_t expiration_ms = 0;
    std::from_chars(text.data(), text.data() + text.size(), expiration_ms);
    if (expiration_ms > 0) return expiration_ms / 8;
  }
  return without_describe_configs_ms;
}

const net::topic_metadata& load_written_topic(net::client& client, const topic_write_state& expected) {
  const auto& topic = load_record_topic(client, expected.name);
  if (topic.id == expected.id) return topic;
  throw failure(failure_kind::already_exists,
                "Topic '" + expected.name + "' was recreated, so the records written so far are gone. Start again.");
}

// Indexes into `batches`, in ascending order.
std::map<broker_id, std::vector<std::size_t>> writes_by_leader(net::client& client, const write_state& state,
                                                               const std::vector<planned_write>& batches) {
  std::map<broker_id, std::vector<std::size_t>> by_leader;
  const net::topic_metadata* topic = nullptr;
  for (std::size_t i = 0; i < batches.size(); ++i) {
    const auto& batch = batches[i];
    if (i == 0 || batch.topic != batches[i - 1].topic) topic = &load_written_topic(client, state.topics[batch.topic]);
    const auto leader = record_leader(*topic, batch.partition);
    if (leader.value() < 0) {
      throw failure(
          failure_kind::unreachable,
          "Cannot produce to " + record_partition_name(topic->name, batch.partition) + ": the partition has no leader");
    }
    by_leader[leader].push_back(i);
  }
  return by_leader;
}

std::vector<std::string> encode_planned_writes(producer_id producer, const std::vector<planned_write>& batches,
                                               std::span<const step_record> records) {
  std::vector<std::string> encoded;
  protocol::batch_builder builder;
  for (const auto& batch : batches) {
    protocol::batch_options options;
    options.producer_id = producer;
    options.producer_epoch = producer_epoch{batch.from.epoch};
    options.base_sequence = batch.from.next_sequence;
    for (const auto i : batch.records) {
      if (records[i].codec != protocol::codec::none) options.compression.type = records[i].codec;
    }
    builder.reset(options);
    for (const auto i : batch.records) builder.add(records[i].content);
    encoded.emplace_back(as_text(need(builder.finish()).bytes()));
  }
  return encoded;
}

write_response find_write_response(const result<net::answer<protocol::produce_response>>& response,
                                   const topic_write_state& topic, partition_id partition) {
  if (!response) return {.message = response.error().detail};
  for (const auto& entry : response->body.responses) {
    if (entry.name.empty() ? entry.topic_id != topic.id : entry.name != topic.name) continue;
    for (const auto& got : entry.partition_responses) {
      if (got.index != partition) continue;
      write_response out{got.error_code, std::string(got.error_message.value_or(""))};
      for (const auto& e : got.record_errors)
        out.record_errors.emplace(static_cast<std::size_t>(e.batch_index), e.batch_index_error_message.value_or(""));
      return out;
    }
  }
  return {.message = "the response lacks the partition"};
}

std::vector<write_response> send_planned_writes(net::client& client, const write_state& state,
                                                const std::vector<planned_write>& batches,
                                                const std::vector<std::string>& encoded) {
  const auto by_leader = writes_by_leader(client, state, batches);
  std::vector<broker_id> leaders;
  for (const auto& entry : by_leader) leaders.push_back(entry.first);
  const auto make = [&](broker_id to, std::int16_t) {
    protocol::produce_request request;
    request.transactional_id.reset();
    request.acks = -1;
    request.timeout_ms = timeout_of(client);
    for (const auto i : by_leader.at(to)) {
      const auto& topic = state.topics[batches[i].topic];
      if (request.topic_data.empty() || request.topic_data.back().name != topic.name) {
        request.topic_data.emplace_back().name = topic.name;
        request.topic_data.back().topic_id = topic.id;
      }
      auto& data = request.topic_data.back().partition_data.emplace_back();
      data.index = batches[i].partition;
      data.records = protocol::records_view::of(as_bytes(encoded[i]));
    }
    return request;
  };
  std::vector<write_response> responses(batches.size());
  for (const auto& [leader, response] : call_each<protocol::produce_response>(client, leaders, make)) {
    if (!response && response.error().code == errc::unsupported) throw failure(response.error());
    for (const auto i : by_leader.at(leader))
      responses[i] = find_write_response(response, state.topics[batches[i].topic], batches[i].partition);
  }
  return responses;
}

}  // namespace

write_state begin_writes(net::client& client, const std::vector<std::string>& topics) {
  if (topics.empty() || topics.size() > write_topics_max)
    throw usage("Specify between 1 and " + std::to_string(write_topics_max) + " destination topics");
  write_state state;
  broker_id leader{-1};
  for (const auto& name : topics) {
    if (std::ranges::count(topics, name) > 1) throw usage("Destination topic '" + name + "' is specified twice");
    const auto& topic = load_record_topic(client, name);
    state.topics.push_back({name, topic.id, static_cast<std::int32_t>(topic.partitions.size())});
    for (const auto& p : topic.partitions) leader = std::max(leader, p.leader);
  }
  state.max_age_ms = write_state_max_age(client, leader);
  return renew_writes(client, std::move(state));
}

write_state renew_writes(net::client& client, write_state state) {
  constexpr int attempts_max = 20;
  protocol::init_producer_id_request request;
  request.transactional_id.reset();
  for (int attempts = 1;; ++attempts) {
    const auto response = need(client.call<protocol::init_producer_id_response>(request));
    const auto code = response.body.error_code;
    state.producer = response.body.producer_id;
    state.epoch = response.body.producer_epoch;
    if (code == protocol::error_code::none) break;
    auto why = refused("Cannot get a producer ID", code);
    if (is_retriable(code)) why.status = failure_kind::unreachable;
    if (!is_retriable(code) || attempts == attempts_max || client.has_expired()) throw failure(why);
    client.poll(retry_pause);
  }
  state.issued_ms = wall_clock_ms();
  for (auto& topic : state.topics) {
    for (auto& [id, partition] : topic.partitions) partition = {state.epoch.value(), 0, partition.done, 0};
  }
  return state;
}

write_result write_step(net::client& client, const write_state& state, std::span<const step_record> records,
                        record_memory& memory) {
  constexpr std::size_t bytes_per_entry = 512;
  const auto held = memory.held(record_memory::results);
  std::size_t bytes = records.size() * bytes_per_entry;
  for (const auto& topic : state.topics) bytes += topic.partitions.size() * bytes_per_entry;
  // The builder, the batches, the request and the broker each have a copy.
  for (const auto& record : records) bytes += 4 * protocol::batch_builder::size_bound(record.content);
  memory.hold(record_memory::results, held + bytes);
  const auto batches = plan_writes(state, records);
  const auto now_ms = wall_clock_ms();
  write_result out{.next = state, .uncertain = write_risk(state, batches, now_ms)};
  if (!out.uncertain) {
    const auto responses =
        send_planned_writes(client, state, batches, encode_planned_writes(state.producer, batches, records));
    out = apply_write_responses(state, batches, responses, now_ms);
  }
  memory.shrink(record_memory::results, held);
  return out;
}

}  // namespace jackdaw::admin
