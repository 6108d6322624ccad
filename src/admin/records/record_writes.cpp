#include "jackdaw/admin/record_writes.hpp"

#include <list>

#include "jackdaw/admin/seeded_random.hpp"
#include "jackdaw/protocol/messages/produce.hpp"
#include "jackdaw/protocol/record_builder.hpp"
#include "record_requests.hpp"
#include "resend_offsets.hpp"

namespace jackdaw::admin {
namespace {

std::optional<bytes_view> nullable_bytes(const std::optional<std::string>& bytes) {
  return bytes ? std::optional(as_bytes(*bytes)) : std::nullopt;
}

// The parts of a record. They point into the original record, into the request, or into `encoded`.
struct record_draft {
  std::optional<bytes_view> key{};
  std::optional<bytes_view> value{};
  std::vector<protocol::record_header> headers{};
  std::list<std::optional<std::string>> encoded{};

  std::optional<bytes_view> keep(std::optional<std::string> bytes) {
    return nullable_bytes(encoded.emplace_back(std::move(bytes)));
  }
  void add_header(std::string_view name, const record_input& input) {
    headers.push_back({name, keep(encode_header_value(input))});
  }
  // Call this after the headers are complete, because one of them can hold the schema ID.
  void set(protocol::record_part part, const record_input& input, record_encoder& encoder) {
    const auto last = std::ranges::find(headers.rbegin(), headers.rend(), protocol::schema_header_of(part),
                                        &protocol::record_header::key);
    std::vector<encoded_header> schema_header;
    if (last != headers.rend() && last->value)
      schema_header.push_back({std::string(last->key), std::string(as_text(*last->value))});
    (part == protocol::record_part::key ? key : value) = keep(encoder.encode(part, input, schema_header));
    if (!schema_header.empty()) last->value = keep(std::move(schema_header.front().value));
  }
};

void apply_record_edits(record_draft& draft, const protocol::record_view& original, const record_edits& edits,
                        record_encoder& encoder) {
  if (edits.headers) {
    const auto originals = std::exchange(draft.headers, {});
    for (const auto& header : *edits.headers) {
      if (header.source_index && *header.source_index >= originals.size())
        throw invalid_record_input("The record has no header with index " + std::to_string(*header.source_index),
                                   "headers");
      if (header.source_index)
        draft.headers.push_back(originals[*header.source_index]);
      else
        draft.add_header(header.key, header.value);
    }
  }
  for (const auto part : {protocol::record_part::key, protocol::record_part::value}) {
    auto input = part == protocol::record_part::key ? edits.key : edits.value;
    if (!input) continue;
    const auto& bytes = part == protocol::record_part::key ? original.key : original.value;
    if (const auto use = protocol::find_schema(part, bytes.value_or(bytes_view()), original.headers))
      encoder.inherit_schema(*input, *use);
    draft.set(part, *input, encoder);
  }
}

partition_id random_online_partition(const net::topic_metadata& topic) {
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

produce_outcome send_one_record(net::client& client, const std::string& name, partition_id partition,
                                const protocol::new_record& record, protocol::codec codec) {
  const auto& topic = load_record_topic(client, name);
  record_address address{name, partition, no_offset};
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

// A `requested` partition must exist, but an `original` one is only a preference.
produce_outcome place_one_record(net::client& client, const std::string& name, std::optional<partition_id> requested,
                                 std::optional<partition_id> original, const protocol::new_record& record,
                                 protocol::codec codec, record_memory& memory) {
  if (requested) return send_one_record(client, name, *requested, record, codec);
  const auto& topic = load_record_topic(client, name);
  partitioner placement{static_cast<std::int32_t>(topic.partitions.size())};
  const auto position = static_cast<std::uint64_t>(random_online_partition(topic).value());
  auto check = record.key && !placement.has(original) ? check_key_hash(client, name, memory) : key_hash_check{};
  placement.hash = check.hash;
  auto sent = send_one_record(client, name, placement.choose(original, record.key, position), record, codec);
  sent.warning = std::move(check.warning);
  return sent;
}

}  // namespace

produce_outcome produce_record(net::client& client, const produce_input& input, record_memory& memory) {
  record_encoder encoder(cluster_registry(client), input.topic, memory, input.proto_file);
  record_draft draft;
  for (const auto& [name, content] : input.headers) draft.add_header(name, content);
  draft.set(protocol::record_part::key, input.key, encoder);
  draft.set(protocol::record_part::value, input.value, encoder);
  const protocol::new_record record{{input.timestamp.value_or(wall_clock_ms())}, draft.key, draft.value, draft.headers};
  memory.hold(record_memory::results, 4 * protocol::batch_builder::size_bound(record));
  return place_one_record(client, input.topic, input.partition, std::nullopt, record, protocol::codec::none, memory);
}

produce_outcome resend_record(net::client& client, const record_address& source, const resend_target& target,
                              record_memory& memory, const record_edits& edits) {
  const auto topic = target.topic.value_or(source.topic);
  produce_outcome sent;
  bool is_returned = false;
  with_record(client, source, memory, [&](const protocol::record_view& record, const record_origin& origin) {
    if (target.expected_timestamp && *target.expected_timestamp != record.timestamp.value)
      throw failure(failure_kind::failed, "Another record is now at this offset. The topic may have been recreated.");
    if (const auto obstacle = resend_obstacle(record, origin, target.allows_uncommitted)) throw failure(*obstacle);
    const auto bytes = 2 * record.size_bytes + record.headers.size() * sizeof(protocol::record_header);
    if (!memory.try_hold(record_memory::decoding, bytes))
      throw failure(failure_kind::failed, "The record is too large to resend within the memory limit");
    record_draft draft{record.key, record.value};
    draft.headers.reserve(record.headers.size());
    for (const auto& header : record.headers) draft.headers.push_back(header);
    record_encoder encoder(edits.registry != nullptr ? *edits.registry : cluster_registry(client), topic, memory,
                           edits.proto_file);
    apply_record_edits(draft, record, edits, encoder);
    if (target.removes_dead_letter_headers)
      std::erase_if(draft.headers, [](const auto& header) { return is_dead_letter_header(header.key); });
    const protocol::new_record copy{{wall_clock_ms()}, draft.key, draft.value, draft.headers};
    if (edits.key || edits.value || edits.headers)
      memory.hold(record_memory::results, 4 * protocol::batch_builder::size_bound(copy));
    // A new key belongs in its own partition, or compaction and ordering by key would miss the record.
    const bool has_same_key = draft.key && record.key ? same_bytes(*draft.key, *record.key) : !draft.key && !record.key;
    const auto original =
        has_same_key ? original_partition_in(topic, source.topic, source.partition, record) : std::nullopt;
    // Without its codec, the record could exceed max.message.bytes.
    sent = place_one_record(client, topic, target.partition, original, copy, origin.codec, memory);
    is_returned = is_original_topic(topic, record);
  });
  const bool is_edited = edits.key || edits.value || edits.headers;
  if (target.commits_progress && is_returned && !is_edited && !sent.unknown_because) {
    if (const auto notice = commit_resent_record(client, source))
      sent.warning = sent.warning ? *sent.warning + ' ' + *notice : *notice;
  }
  return sent;
}

}  // namespace jackdaw::admin
