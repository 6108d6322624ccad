#include "jackdaw/admin/record_writes.hpp"

#include "jackdaw/admin/seeded_random.hpp"
#include "jackdaw/protocol/messages/produce.hpp"
#include "jackdaw/protocol/murmur2.hpp"
#include "jackdaw/protocol/record_builder.hpp"
#include "jackdaw/security/base64.hpp"
#include "json_scan.hpp"
#include "record_formatter.hpp"
#include "record_requests.hpp"

namespace jackdaw::admin {
namespace {

std::optional<std::string> encode_record_input(const record_input& input, const std::string& what) {
  if (!input.text || input.format == input_format::text) return input.text;
  if (input.format == input_format::registry) throw usage("Invalid " + what + ": it cannot have a schema");
  const bool is_hex = input.format == input_format::hex;
  auto bytes = is_hex ? bytes_from_hex(*input.text) : security::from_base64(*input.text);
  if (!bytes)
    throw usage("Invalid " + what + ": expected " + (is_hex ? "pairs of hexadecimal digits" : "padded base64"));
  return bytes;
}

// `part` is "key" or "value".
std::optional<std::string> encode_record_part(net::client& client, const std::string& topic, const std::string& part,
                                              const record_input& input, record_memory& memory) {
  constexpr std::size_t json_tree_factor = 40;
  constexpr std::size_t depth_max = 64;
  const bool has_schema = input.format == input_format::registry;
  if (input.schema_id && !has_schema) throw usage("A schema ID for the " + part + " requires the format \"registry\"");
  if (!input.text || !has_schema) return encode_record_input(input, part);
  if (!memory.try_hold(record_memory::decoding, json_tree_factor * input.text->size()))
    throw usage("The " + part + " is too large to encode within the memory limit");
  // Protobuf's parser does not limit the depth of arrays, and takes time that grows with the depth for each value.
  if (!is_json_text(*input.text, depth_max))
    throw usage("Invalid " + part + ": expected JSON with at most " + std::to_string(depth_max) + " levels");
  auto registry = cluster_registry(client);
  const auto id = input.schema_id ? *input.schema_id : fetch_version(registry, topic + '-' + part, "latest").id;
  const auto bytes = encode_registered(find_schema(registry, id, schema_charge(memory)), *input.text);
  if (!bytes)
    throw usage("The " + part + " is not valid against schema " + std::to_string(id) + ": " + bytes.error().detail);
  return std::string(as_text(*bytes));
}

std::optional<bytes_view> nullable_bytes(const std::optional<std::string>& bytes) {
  return bytes ? std::optional(as_bytes(*bytes)) : std::nullopt;
}

partition_id default_partition(const net::topic_metadata& topic, const std::optional<bytes_view>& key) {
  if (key) return protocol::partition_of_key(*key, static_cast<std::int32_t>(topic.partitions.size()));
  std::vector<partition_id> online;
  for (const auto& p : topic.partitions) {
    if (p.leader.value() >= 0) online.push_back(p.id);
  }
  return online.empty() ? partition_id{0} : online[seeded_random().below(online.size())];
}

// A leader can return these errors after it has appended the record.
bool may_have_appended(protocol::error_code code) {
  using enum protocol::error_code;
  return code == request_timed_out || code == not_enough_replicas_after_append || code == not_leader_or_follower ||
         code == kafka_storage_error || code == network_exception || code == unknown_server_error;
}

produce_outcome send_one_record(net::client& client, const std::string& name, std::optional<partition_id> partition,
                                const protocol::new_record& record, protocol::codec codec) {
  const auto& topic = load_record_topic(client, name);
  record_address address{name, partition ? *partition : default_partition(topic, record.key), no_offset};
  const auto what = "Cannot produce to " + record_partition_name(name, address.partition);
  const broker_id leader = record_leader(topic, address.partition);
  if (leader.value() < 0) throw failure(failure_kind::unreachable, what + ": the partition has no leader");
  protocol::batch_options options;
  options.compression.type = codec;
  protocol::batch_builder batch(options);
  batch.add(record);
  protocol::produce_request request;
  request.transactional_id.reset();
  request.acks = -1;
  request.timeout_ms = timeout_of(client);
  auto& entry = request.topic_data.emplace_back();
  entry.name = name;
  entry.topic_id = topic.id;
  auto& data = entry.partition_data.emplace_back();
  data.index = address.partition;
  data.records = protocol::records_view::of(need(batch.finish()).bytes());
  const auto response = client.call<protocol::produce_response>(request, leader);
  // A node's transport reports a lost response to a change as a timeout, so `closed` means that it was not executed.
  if (!response && (response.error().code == errc::unsupported || response.error().code == errc::closed))
    throw failure(response.error());
  if (!response) return {address, response.error().detail};
  const auto& topics = response->body.responses;
  if (topics.empty() || topics.front().partition_responses.empty()) return {address, "the response is empty"};
  const auto& got = topics.front().partition_responses.front();
  if (may_have_appended(got.error_code)) return {address, std::string(name_of(got.error_code))};
  if (got.error_code != protocol::error_code::none) throw refused(what, got.error_code, got.error_message);
  address.at = got.base_offset;
  return {address};
}

}  // namespace

produce_outcome produce_record(net::client& client, const produce_input& input, record_memory& memory) {
  const auto key = encode_record_part(client, input.topic, "key", input.key, memory);
  const auto value = encode_record_part(client, input.topic, "value", input.value, memory);
  std::vector<std::optional<std::string>> header_values;
  header_values.reserve(input.headers.size());  // `headers` points into it
  std::vector<protocol::record_header> headers;
  for (const auto& [name, content] : input.headers)
    headers.push_back({name, nullable_bytes(header_values.emplace_back(encode_record_input(content, "header value")))});
  const protocol::new_record record{
      {input.timestamp.value_or(wall_clock_ms())}, nullable_bytes(key), nullable_bytes(value), headers};
  memory.hold(record_memory::results, 4 * protocol::batch_builder::size_bound(record));
  return send_one_record(client, input.topic, input.partition, record, protocol::codec::none);
}

produce_outcome resend_record(net::client& client, const record_address& source, const resend_target& target,
                              record_memory& memory) {
  const auto topic = target.topic.value_or(source.topic);
  const auto partition = !target.partition && topic == source.topic ? source.partition : target.partition;
  produce_outcome sent;
  with_record(client, source, memory, [&](const protocol::record_view& record, const record_origin& origin) {
    if (target.expected_timestamp && *target.expected_timestamp != record.timestamp.value)
      throw failure(failure_kind::failed, "Another record is now at this offset. The topic may have been recreated.");
    if (origin.transaction && origin.transaction != record_transaction::committed && !target.allows_uncommitted)
      throw failure(failure_kind::failed,
                    "The record's transaction is aborted or open. Set allow_uncommitted to resend it.");
    // Following the headers here would let their author choose what is copied under the caller's permissions.
    if (const auto letter = find_dead_letter_source(record); letter && !letter->has_copy) {
      throw usage("This dead-letter record has no copy of the key or value. Resend the original record from topic '" +
                  letter->topic + "' instead.");
    }
    const auto bytes = 2 * record.size_bytes + record.headers.size() * sizeof(protocol::record_header);
    if (!memory.try_hold(record_memory::decoding, bytes))
      throw failure(failure_kind::failed, "The record is too large to resend within the memory limit");
    std::vector<protocol::record_header> headers;
    headers.reserve(record.headers.size());
    for (const auto& header : record.headers) {
      if (!target.removes_dead_letter_headers || !is_dead_letter_header(header.key)) headers.push_back(header);
    }
    // Without its codec, the record could exceed max.message.bytes.
    sent =
        send_one_record(client, topic, partition, {{wall_clock_ms()}, record.key, record.value, headers}, origin.codec);
  });
  return sent;
}

}  // namespace jackdaw::admin
