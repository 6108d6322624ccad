// kafka-log-dirs
#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/broker_ids.hpp"
#include "jackdaw/admin/data_directories.hpp"
#include "node_flags.hpp"

namespace jackdaw::cli::kafka_log_dirs {
namespace {

template <class Value>
void field(protocol::json_printer& json, std::string_view key, const Value& value) {
  json.key(key);
  json.value(value);
}

// Scripts that cut this text count on the order of Kafka's keys.
void print_directory(protocol::json_printer& json, data_directory d) {
  std::ranges::sort(d.replicas, {}, [](const auto& r) { return std::tie(r.topic, r.partition); });
  json.begin_object();
  json.key("partitions");
  json.begin_array();
  for (const auto& r : d.replicas) {
    json.begin_object();
    field(json, "partition", std::string_view(fmt::format("{}-{}", r.topic, r.partition)));
    field(json, "size", r.size_bytes);
    field(json, "offsetLag", r.offset_lag);
    field(json, "isFuture", r.is_future);
    json.end_object();
  }
  json.end_array();
  json.key("error");
  if (d.error == protocol::error_code::none) {
    json.null();
  } else {
    json.value(std::string_view(d.error == protocol::error_code::kafka_storage_error
                                    ? "org.apache.kafka.common.errors.KafkaStorageException"
                                    : name_of(d.error)));
  }
  field(json, "logDir", std::string_view(d.path));
  json.end_object();
}

void describe(context& ctx, const given_flags& given) {
  partition_selection selection;
  for (const auto& topic : split_list(given.find("--topic-list").value_or(""))) selection[topic] = std::nullopt;
  const auto wanted = broker_list_of(given);
  auto brokers = brokers_to_ask(ctx.client(), wanted);
  std::ranges::sort(brokers);
  brokers.erase(std::unique(brokers.begin(), brokers.end()), brokers.end());
  context::print("Querying brokers for log directories information\n");
  protocol::json_printer json;
  json.begin_object();
  json.key("brokers");
  json.begin_array();
  for (const broker_id broker : brokers) {
    json.begin_object();
    field(json, "broker", broker);
    json.key("logDirs");
    json.begin_array();
    for (auto& d : directories_of_brokers(ctx.client(), {broker}, selection)) print_directory(json, std::move(d));
    json.end_array();
    json.end_object();
  }
  json.end_array();
  field(json, "version", std::int32_t{1});
  json.end_object();
  context::print(fmt::format("Received log directory information from brokers {}\n", fmt::join(numbers(brokers), ",")));
  context::print(json);
}

}  // namespace

tool declare() {
  return {
      .summary = "Show log directories and replica sizes",
      .flags = {bootstrap_server,
                command_config,
                {"--broker-list", "IDS", "Filter by broker ID: 1,2"},
                {"--topic-list", "TOPICS", "Filter by topic (comma-separated)"}},
      .actions = {{"--describe", "Print log directories as JSON", "cluster log-dirs", describe, "--bootstrap-server"}}};
}

}  // namespace jackdaw::cli::kafka_log_dirs
