#include "write_plan.hpp"

#include "record_requests.hpp"
#include "token_text.hpp"

namespace jackdaw::admin {
namespace {

constexpr std::int64_t write_state_version = 1;
// Below the default of max.message.bytes. A lower limit is found by halving rejected batches.
constexpr std::size_t write_batch_bytes_max = 1'000'000;

bool rejects_batch_content(protocol::error_code code) {
  using enum protocol::error_code;
  return code == message_too_large || code == record_list_too_large || code == invalid_record ||
         code == invalid_timestamp || code == corrupt_message;
}

bool rejects_batch_sequence(protocol::error_code code) {
  using enum protocol::error_code;
  return code == out_of_order_sequence_number || code == duplicate_sequence_number || code == invalid_producer_epoch ||
         code == unknown_producer_id;
}

failure failed_write(const std::string& partition, const write_response& response) {
  using enum protocol::error_code;
  auto why = refused("Cannot produce to " + partition, response.error, response.message);
  if (is_retriable(response.error) || response.error == throttling_quota_exceeded)
    why.status = failure_kind::unreachable;
  return why;
}

// Drops the invalid records at the start of the batch, or else makes the next batch smaller.
void apply_batch_rejection(const planned_write& batch, const write_response& response, partition_write_state& next,
                           std::vector<rejected_record>& rejected) {
  const auto size = batch.records.size();
  const auto& errors = response.record_errors;
  std::size_t count = 0;
  for (; count < size && (size == 1 || errors.contains(count)); ++count) {
    const auto& message = errors.contains(count) ? errors.at(count) : response.message;
    rejected.push_back(
        {batch.records[count], std::string(name_of(response.error)) + (message.empty() ? "" : ": " + message)});
  }
  if (count == 0) {
    const bool has_index = !errors.empty() && errors.begin()->first < size;
    next.batch_max = static_cast<std::int32_t>(has_index ? errors.begin()->first : size / 2);
    return;
  }
  next = {static_cast<std::int16_t>(next.epoch + 1), 0, next.done + static_cast<std::int32_t>(count), 0};
}

}  // namespace

std::vector<planned_write> plan_writes(const write_state& state, std::span<const step_record> records) {
  struct partition_plan {
    planned_write batch;
    std::int32_t seen = 0;
  };
  std::map<std::pair<std::size_t, partition_id>, partition_plan> plans;
  for (std::size_t i = 0; i < records.size(); ++i) {
    const auto& record = records[i];
    if (record.topic >= state.topics.size()) throw state_token_reader::invalid();
    const auto& topic = state.topics[record.topic];
    const auto partition =
        partitioner{topic.partition_count, topic.hash}.choose(record.partition, record.content.key, record.position);
    const auto known = topic.partitions.find(partition);
    const auto from = known != topic.partitions.end() ? known->second : partition_write_state{state.epoch.value()};
    auto& [batch, seen] =
        plans.try_emplace({record.topic, partition}, partition_plan{{record.topic, partition, from}}).first->second;
    if (seen++ < from.done || batch.has_more) continue;
    const auto bytes = protocol::batch_builder::size_bound(record.content);
    batch.has_more = !batch.records.empty() &&
                     (std::ssize(batch.records) == from.batch_max || batch.bytes + bytes > write_batch_bytes_max);
    if (batch.has_more) continue;
    batch.records.push_back(i);
    batch.bytes += bytes;
  }
  std::vector<planned_write> batches;
  for (auto& [key, plan] : plans) {
    if (!plan.batch.records.empty()) batches.push_back(std::move(plan.batch));
  }
  return batches;
}

std::optional<std::string> write_risk(const write_state& state, std::span<const planned_write> batches,
                                      std::int64_t now_ms) {
  if (!batches.empty() && std::abs(now_ms - state.issued_ms) > state.max_age_ms) {
    return "The token is too old: the brokers may have expired its producer ID (producer.id.expiration.ms). If the "
           "token was used before, its records may already have been written.";
  }
  for (const auto& batch : batches) {
    if (batch.from.epoch == INT16_MAX) return "The producer epoch is exhausted because too many records were rejected.";
  }
  return std::nullopt;
}

write_result apply_write_responses(const write_state& state, std::span<const planned_write> batches,
                                   std::span<const write_response> responses, std::int64_t now_ms) {
  write_result out{state, true};
  std::optional<failure> failed;
  for (std::size_t i = 0; i < batches.size(); ++i) {
    const auto& batch = batches[i];
    const auto& response = responses[i];
    auto& topic = out.next.topics[batch.topic];
    const auto name = record_partition_name(topic.name, batch.partition);
    auto& next = topic.partitions[batch.partition] = batch.from;
    if (response.error == protocol::error_code::none) {
      next.next_sequence = static_cast<std::int32_t>((next.next_sequence + std::ssize(batch.records)) & INT32_MAX);
      next.done += static_cast<std::int32_t>(batch.records.size());
      out.written += batch.records.size();
    } else if (rejects_batch_content(response.error)) {
      apply_batch_rejection(batch, response, next, out.rejected);
    } else if (rejects_batch_sequence(response.error)) {
      return {.next = state,
              .uncertain = "The token is out of date: " + name + " returned " + std::string(name_of(response.error)) +
                           ". Another run has probably written these and later records, or the partition has lost "
                           "records. Use the latest token."};
    } else if (!failed || failed->status == failure_kind::unreachable) {
      failed = failed_write(name, response);
    }
    out.is_complete &= !batch.has_more && next.done - batch.from.done == std::ssize(batch.records);
  }
  if (failed) throw failure(*failed);
  // A call that wrote nothing does not show that the leaders still know the producer.
  if (out.written != 0) out.next.issued_ms = now_ms;
  if (!out.is_complete) return out;
  for (auto& topic : out.next.topics) {
    for (auto& [id, partition] : topic.partitions) partition.done = partition.batch_max = 0;
  }
  return out;
}

std::string encode_write_state(const write_state& state) {
  state_token_writer out;
  out.numbers({write_state_version, state.producer.value(), state.epoch.value(), state.issued_ms, state.max_age_ms,
               std::ssize(state.topics)});
  for (const auto& topic : state.topics) {
    out.text(topic.name);
    out.text(jackdaw::to_string(topic.id));
    out.numbers({topic.partition_count, std::ssize(topic.partitions)});
    for (const auto& [id, p] : topic.partitions)
      out.numbers({id.value(), p.epoch, p.next_sequence, p.done, p.batch_max});
  }
  for (const auto& topic : state.topics) out.numbers({static_cast<int>(topic.hash)});
  return out.finish();
}

write_state decode_write_state(std::string_view text) {
  if (text.size() > write_state_bytes_max) throw state_token_reader::invalid();
  state_token_reader in(text);
  in.number(write_state_version, write_state_version);
  write_state state{producer_id{in.number(0, INT64_MAX)}, producer_epoch{in.number<std::int16_t>(0, INT16_MAX)},
                    in.number(0, INT64_MAX / 2), in.number(0, INT32_MAX)};
  for (auto topics = in.number(1, write_topics_max); topics > 0; --topics) {
    topic_write_state topic{std::string(in.text(249)), in.topic_id(), in.number<std::int32_t>(1, INT32_MAX)};
    for (auto left = in.number(0, INT32_MAX); left > 0; --left) {
      const partition_id id{in.number<std::int32_t>(0, INT32_MAX)};
      topic.partitions[id] = {in.number<std::int16_t>(0, INT16_MAX), in.number<std::int32_t>(0, INT32_MAX),
                              in.number<std::int32_t>(0, INT32_MAX / 2), in.number<std::int32_t>(0, INT32_MAX)};
    }
    // Two entries for one topic would give different records the same sequence numbers.
    if (std::ranges::count(state.topics, topic.name, &topic_write_state::name) != 0)
      throw state_token_reader::invalid();
    state.topics.push_back(std::move(topic));
  }
  if (!in.is_at_end()) {
    for (auto& topic : state.topics) topic.hash = in.number<key_hash>(0, static_cast<int>(key_hash::last));
  }
  in.finish();
  return state;
}

}  // namespace jackdaw::admin
