// kafka-verifiable-producer: writes numbers, and a line of JSON for what became of each.
#include "kit/terminal.hpp"
#include "record_tools.hpp"
#include "records/record_outcomes.hpp"
#include "records/stop_signals.hpp"

namespace jackdaw::cli::kafka_verifiable_producer {
namespace {

using std::chrono::steady_clock;

struct numbered_record {
  std::optional<std::string> key;
  std::string value;
};

// Relative to the package org.apache.kafka.common.
std::string exception_class(protocol::error_code code) {
  using enum protocol::error_code;
  switch (code) {
    case cluster_authorization_failed: return "errors.ClusterAuthorizationException";
    case corrupt_message: return "errors.CorruptRecordException";
    case invalid_timestamp: return "errors.InvalidTimestampException";
    case invalid_topic_exception: return "errors.InvalidTopicException";
    case kafka_storage_error: return "errors.KafkaStorageException";
    case leader_not_available: return "errors.LeaderNotAvailableException";
    case message_too_large: return "errors.RecordTooLargeException";
    case network_exception: return "errors.NetworkException";
    case not_enough_replicas: return "errors.NotEnoughReplicasException";
    case not_enough_replicas_after_append: return "errors.NotEnoughReplicasAfterAppendException";
    case not_leader_or_follower: return "errors.NotLeaderOrFollowerException";
    case out_of_order_sequence_number: return "errors.OutOfOrderSequenceException";
    case record_list_too_large: return "errors.RecordBatchTooLargeException";
    case request_timed_out: return "errors.TimeoutException";
    case sasl_authentication_failed: return "errors.SaslAuthenticationException";
    case topic_authorization_failed: return "errors.TopicAuthorizationException";
    case unknown_server_error: return "errors.UnknownServerException";
    case unknown_topic_id: return "errors.UnknownTopicIdException";
    case unknown_topic_or_partition: return "errors.UnknownTopicOrPartitionException";
    case unsupported_version: return "errors.UnsupportedVersionException";
    case invalid_record: return "InvalidRecordException";
    default: return "KafkaException";
  }
}

void print_outcome(std::string_view topic, const numbered_record& sent, offset at, partition_id partition,
                   const failure* why) {
  json_event event(why == nullptr ? "producer_send_success" : "producer_send_error");
  if (why == nullptr) {
    event.add_text("key", sent.key).add_text("value", sent.value);
    event.add("offset", at).add("topic", topic).add("partition", partition);
  } else {
    event.add("topic", topic).add_text("key", sent.key).add_text("value", sent.value);
    event.add_text("exception", "class org.apache.kafka.common." + exception_class(why->code))
        .add_text("message", why->text);
  }
  event.print();
  std::fflush(stdout);
}

writing_options options_of(context& ctx, const given_flags& given) {
  auto all = prepare_client(ctx, given, "producer-1", {});
  all.try_emplace("acks", given.find("--acks").value_or("-1"));
  all.try_emplace("retries", "0");  // so that a checker sees each failure
  if (all.contains("transactional.id")) throw usage("this tool does not support transactions; remove transactional.id");
  auto options = writing_options_of(all);
  // Without idempotence a retry could overtake, and an outcome be told of the wrong record.
  if (!options.producer.is_idempotent) options.producer.in_flight_max = 1;
  return options;
}

void produce(context& ctx, const given_flags& given) {
  const auto topic = given.value("--topic");
  const auto count = given.number("--max-messages").value_or(-1);
  const auto rate = given.number("--throughput").value_or(-1);
  const auto keys = given.number("--repeating-keys", 1);
  const auto prefix = given.has("--value-prefix") ? std::to_string(*given.number("--value-prefix")) + '.' : "";
  const auto first_time =
      given.number("--message-create-time", -1, std::numeric_limits<std::int64_t>::max() / 2).value_or(-1);
  topic_writer writer(ctx, topic, options_of(ctx, given));
  record_outcomes<numbered_record> outcomes(writer, [&](const auto&... outcome) { print_outcome(topic, outcome...); });
  json_event("startup_complete").print();
  const auto start = steady_clock::now();
  const auto time_shift = first_time < 0 ? 0 : first_time - wall_clock_ms();
  std::int64_t sent = 0;
  for (; sent != count && !is_stop_signalled(); ++sent) {
    write_out("");
    const numbered_record next{keys ? std::optional(std::to_string(sent % *keys)) : std::nullopt,
                               prefix + std::to_string(sent)};
    const protocol::new_record record{{wall_clock_ms() + time_shift},
                                      next.key ? std::optional(as_bytes(*next.key)) : std::nullopt,
                                      as_bytes(next.value),
                                      {}};
    if (const auto taken = attempt([&] { outcomes.send(record, next); }); !taken) {
      const failure why = taken.error();
      print_outcome(topic, next, no_offset, {}, &why);
    }
    if (sent + 1 != count) writer.pace(start, static_cast<std::uint64_t>(sent + 1), static_cast<double>(rate));
  }
  writer.producer().flush();
  json_event("shutdown_complete").print();
  const auto acked = static_cast<std::int64_t>(writer.producer().records_delivered());
  const double average =
      static_cast<double>(acked) / std::chrono::duration<double>(steady_clock::now() - start).count();
  json_event("tool_data")
      .add("sent", sent)
      .add("acked", acked)
      .add("target_throughput", rate)
      .add("avg_throughput", average)
      .print();
  exit_if_signalled();
}

}  // namespace

tool declare() {
  return {.summary = "Produce sequential integers from 0 and print each result as a JSON line",
          .syntax = flag_syntax::words,
          .flags = {bootstrap_server,
                    {"--topic", "TOPIC", "Destination topic"},
                    {"--max-messages", "COUNT", "Number of records (default: unlimited)"},
                    {"--throughput", "RATE", "Maximum records per second (-1: unlimited)"},
                    {"--acks", "ACKS", "Required acknowledgments: 0 (none), 1 (leader), -1 (ISR)"},
                    {"--message-create-time", "MS", "Timestamp of the first record, in epoch milliseconds"},
                    {"--value-prefix", "NUMBER", "Prefix each value with this number and a dot"},
                    {"--repeating-keys", "COUNT", "Cycle through keys from 0 to COUNT - 1"},
                    {"--command-config --producer.config", "FILE", command_config.help, flag_role::client_file}},
          .actions = {{"", "", "", produce, "--topic"}}};
}

}  // namespace jackdaw::cli::kafka_verifiable_producer
