// kafka-verifiable-consumer: a member of a group that prints a line of JSON for each thing that happens to it.
#include "record_tools.hpp"
#include "records/record_properties.hpp"
#include "records/stop_signals.hpp"

namespace jackdaw::cli::kafka_verifiable_consumer {
namespace {

// The list `key` with an object for each entry of `by_partition`, to which `add_fields` adds the entry's value.
template <class Map, class Fields>
json_event& add_partitions(json_event& event, std::string_view key, const Map& by_partition, const Fields& add_fields) {
  event.json.key(key);
  event.json.begin_array();
  for (const auto& [place, value] : by_partition) {
    event.json.begin_object();
    event.add_text("topic", place.first).add("partition", place.second);
    add_fields(value);
    event.json.end_object();
  }
  event.json.end_array();
  return event;
}

class event_sink : public record_sink {
 public:
  event_sink(bool is_verbose, bool tells_commits) : is_verbose_(is_verbose), tells_commits_(tells_commits) {}

  void add(const read_record& r) override {
    auto& range = round_[{std::string(r.topic), r.partition}];
    if (range.count++ == 0) range.first = r.record.offset;
    range.last = r.record.offset;
    if (!is_verbose_) return;
    const auto text_of = [](std::optional<bytes_view> bytes) {
      return bytes ? std::optional(as_text(*bytes)) : std::nullopt;
    };
    json_event("record_data")
        .add_text("key", text_of(r.record.key))
        .add_text("value", text_of(r.record.value))
        .add("topic", r.topic)
        .add("partition", r.partition)
        .add("offset", r.record.offset)
        .append_to(text);
  }

  void flush() override {
    std::int64_t count = 0;
    for (const auto& [place, range] : round_) count += range.count;
    if (count != 0) {
      json_event event("records_consumed");
      add_partitions(event.add("count", count), "partitions", round_, [&](const offset_range& range) {
        event.add("count", range.count).add("minOffset", range.first).add("maxOffset", range.last);
      }).append_to(text);
    }
    round_.clear();
  }

  void on_assigned(const net::assigned_partitions& assigned) override {
    const bool is_revoking = !owned_.empty();
    revoke();
    if (assigned.empty() && is_revoking) return;
    for (const auto& [topic, partitions] : assigned) {
      for (const partition_id p : partitions) owned_[{topic, p}] = no_offset;
    }
    print_owned("partitions_assigned");
  }

  void revoke() {
    if (!owned_.empty()) print_owned("partitions_revoked");
    owned_.clear();
  }

  void on_committed(const net::group_positions& positions) override {
    if (!tells_commits_) return;
    json_event event("offsets_committed");
    add_partitions(event, "offsets", positions, [&](offset at) { event.add("offset", at); })
        .add("success", true)
        .append_to(text);
  }

 private:
  struct offset_range {
    std::int64_t count = 0;
    offset first;
    offset last;
  };

  void print_owned(std::string_view name) {
    json_event event(name);
    add_partitions(event, "partitions", owned_, [](offset) {}).append_to(text);
  }

  bool is_verbose_;
  bool tells_commits_;
  std::map<std::pair<std::string, partition_id>, offset_range> round_;
  net::group_positions owned_;
};

void consume(context& ctx, const given_flags& given) {
  auto all = prepare_client(ctx, given, "consumer-" + given.value("--group-id") + "-1",
                            {{"--group-id", "group.id"},
                             {"--group-instance-id", "group.instance.id"},
                             {"--group-protocol", "group.protocol"},
                             {"--group-remote-assignor", "group.remote.assignor"},
                             {"--session-timeout", "session.timeout.ms"},
                             {"--assignment-strategy", "partition.assignment.strategy"}});
  all["auto.offset.reset"] = given.find("--reset-policy").value_or("earliest");
  auto options = reading_options_of(all);
  if (options.member.group.empty()) throw misuse("--group-id is empty");
  options.member.topics = {given.value("--topic")};
  options.commits = given.has("--enable-autocommit") ? commit_policy::by_interval : commit_policy::each_round;
  if (const auto count = given.number("--max-messages"); count >= 0) options.count = static_cast<std::uint64_t>(*count);
  options.farewell_time = std::chrono::milliseconds(given.number("--close-timeout", 0, java_int_max).value_or(30'000));
  event_sink sink(given.has("--verbose"), options.commits == commit_policy::each_round);
  json_event("startup_complete").print();
  write_out("");
  const auto end = attempt([&] { return read_topics(ctx, options, sink); });
  // Kafka's tool reports this when the process begins to exit, which without a signal is after the consumer has closed.
  const bool is_signalled = is_stop_signalled();
  if (is_signalled) json_event("shutdown_requested").append_to(sink.text);
  sink.revoke();
  context::print(sink.text);
  json_event("shutdown_complete").print();
  if (!is_signalled) json_event("shutdown_requested").print();
  if (!end) throw failure(end.error());
  exit_if_signalled();
}

}  // namespace

tool declare() {
  return {.summary = "Consume in a group and print assignments, records and commits as JSON lines",
          .syntax = flag_syntax::words,
          .flags = {bootstrap_server,
                    {"--topic", "TOPIC", "Topic to consume"},
                    {"--group-id", "GROUP", "Group ID"},
                    {"--group-instance-id", "ID", "Instance ID for static membership (group.instance.id)"},
                    {"--group-protocol", "PROTOCOL", "classic or consumer"},
                    {"--group-remote-assignor", "NAME", "Server-side assignor for the consumer protocol"},
                    {"--assignment-strategy", "CLASS",
                     "In org.apache.kafka.clients.consumer: RangeAssignor or RoundRobinAssignor"},
                    {"--max-messages", "COUNT", "Exit after this many records"},
                    {"--session-timeout", "MS", "Session timeout"},
                    {"--close-timeout", "MS", "Timeout for the final commit and leaving the group"},
                    {"--reset-policy", "POLICY", "Offset reset policy: earliest, latest or none"},
                    {"--enable-autocommit", "", "Commit periodically instead of after each fetch"},
                    {"--verbose", "", "Print each record"},
                    {"--command-config --consumer.config", "FILE", command_config.help, flag_role::client_file}},
          .actions = {{"", "", "", consume, "--topic --group-id"}}};
}

}  // namespace jackdaw::cli::kafka_verifiable_consumer
